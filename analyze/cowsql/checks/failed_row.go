package checks

import (
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

var (
	// rowFailure matches the errors of a start that come from the content of a database.
	rowFailure = regexp.MustCompile(`(?i)apply update \d+|constraint failed|Scan error on column|Missing updates|no such (?:table|column)|` +
		`Failed applying patch.*(?:database|record|config|option|\brows?\b|invalid|not valid)`)
	// localFailure marks those of local.db (lxc/incus cmd/incusd/daemon.go initializeDbObject).
	localFailure = regexp.MustCompile(`Error creating database`)
	// patchFailure marks a statement of the operator's own file (lxc/incus internal/server/db/schema/schema.go Ensure).
	patchFailure = regexp.MustCompile(`(?i)failed to execute queries from \S*(patch\.(?:global|local)\.sql)`)
	schemaHole   = regexp.MustCompile(`Missing updates`)
	schemaWords  = regexp.MustCompile(`(?i)ensure schema`)
	// configWords matches prose such as "volume config", which does not mean the table config.
	configWords = regexp.MustCompile(`(\w+) config\b`)
)

// tablesIn returns the tables that an error names. The name of an index, or of a table's copy, starts with that of the table.
func (db globalTables) tablesIn(line string) []string {
	if schemaHole.MatchString(line) {
		return []string{"schema"}
	}
	var named []string
	line = configWords.ReplaceAllStringFunc(line, db.configTablesOf)
	for _, word := range identifier.FindAllString(schemaWords.ReplaceAllString(line, ""), -1) {
		for word != "" {
			if _, isTable := db.tables[word]; isTable {
				named = append(named, word)
				break
			}
			word = word[:max(0, strings.LastIndexByte(word, '_'))]
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(named)))
}

// configTablesOf returns the tables for words such as "volume config", separated by spaces.
func (db globalTables) configTablesOf(words string) string {
	owner, _, _ := strings.Cut(strings.ToLower(words), " ")
	if owner == "table" {
		return words
	}
	isOfOwner := func(table string) bool {
		return strings.HasSuffix("_"+table, "_"+strings.TrimSuffix(owner, "s")+"s_config")
	}
	return strings.Join(lists.Where(slices.Sorted(maps.Keys(db.tables)), isOfOwner), " ")
}

// withRowInspection gives a start that failed on a row the general remedy: inspect a copy of the database, and let the daemon run a patch.
func withRowInspection(m *state.Member, p check.Problem, base *state.Member) check.Problem {
	line := m.Node.Observed.Last.Error
	var db globalTables
	database := "a copy of local.db"
	patch := m.Live(m.Host(), path.Join(path.Dir(m.Data), "patch.local.sql"))
	if !localFailure.MatchString(line) {
		database = "the extracted db.bin"
		patch = GlobalPatch(m)
		base.Node.Rows.StopServer = true
		if image, _, err := base.Image(state.AtEnd); err == nil {
			db = readGlobalTables(image)
		}
	}
	tables := db.tablesIn(line)
	where := prose.If(len(tables) > 0, " The error points to the %s %s.", prose.Verb(len(tables), "table", "tables"), prose.Join(tables))
	p.Severity = analyze.Error
	p.Detail += where
	return p.Titled("Correct the rows").FixedBy(manualFix(m, "Open "+database+" with sqlite3, and find the rows that the error describes."+where+
		" Write the statements that correct them into "+patch+". The daemon runs that file once, before its updates."))
}

// withPatchCorrection gives a start that failed in a patch file its remedy. The rows are not at fault.
func withPatchCorrection(m *state.Member, p check.Problem, name string) check.Problem {
	file := m.Live(m.Host(), path.Join(path.Dir(m.Data), name))
	p.Severity = analyze.Error
	return p.Titled("Correct " + name).FixedBy(manualFix(m, "Correct the statement in "+file+" that the error describes, or move that file away."))
}
