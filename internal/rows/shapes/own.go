package shapes

import (
	"bytes"
	"regexp"
	"slices"

	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
)

// The load of an undo or a dump fills and drops staging tables. Those statements are rare and large, like a mistake.

var stagingName = regexp.MustCompile(`^lastwrite_[0-9a-f]{8}_`)

func isStaging(database, table string) bool {
	return stagingName.MatchString(database) || stagingName.MatchString(table)
}

// writesOnlyStaging is false for the RENAME TABLE that gives a table its final name.
func writesOnlyStaging(w ddl.Write) bool {
	names := w.Tables
	if w.Schema != nil {
		names = slices.Concat(names, w.Schema.Targets)
	}
	return len(names) > 0 && !slices.ContainsFunc(names, func(n ddl.Name) bool { return !isStaging(n.Database, n.Object) })
}

// isRepair recognizes the statements with which such a load changes live rows, by a variable that all of them use.
func isRepair(text []byte) bool { return bytes.Contains(text, []byte("@lastwrite_run")) }
