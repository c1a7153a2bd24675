package backups

import (
	"fmt"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/sqldump"
)

// inexactTexts has a clause for each kind, and the noun for what it names.
var inexactTexts = []struct{ format, noun string }{
	sqldump.OmittedValues:    {"the dump lacks the values of %s: its program omits invisible columns", "column"},
	sqldump.OmittedHistory:   {"the dump lacks the past rows of %s, and the times of the current ones; an SQL dump with --dump-history has them", "table"},
	sqldump.RoundedFloats:    {"the dump has the FLOAT values of %s with only six digits; a physical backup is exact", "column"},
	sqldump.MaskedDefinition: {"a question mark in the members or the default of %s may stand for an emoji, which the server cannot print there", "column"},
	sqldump.AmbiguousNull:    {"--tab writes the number 23630 in %s as it writes NULL, so a load takes it for NULL", "column"},
	sqldump.MisspelledName:   {"the server has printed the name of %s in the wrong character set, so rename it after a load", "event"},
}

// Inexactness returns clauses about what no load of a dump brings back exactly. database is "" for all. With nil for names, it names nothing.
func (b *Backup) Inexactness(database string, names *analyze.Names) (clauses []string) {
	if b.Summary == nil {
		return nil
	}

	for kind, text := range inexactTexts {
		found := lists.Where(b.Summary.Inexact, func(x sqldump.Inexactness) bool {
			return int(x.Kind) == kind && (database == "" || x.Table.Database == database)
		})
		if len(found) == 0 {
			continue
		}

		subject := prose.Count(len(found), text.noun)
		if names != nil {
			subject = prose.JoinFirst(lists.Map(found, func(x sqldump.Inexactness) string { return quoteInexact(x, names) }), maxListed)
		}
		clauses = append(clauses, fmt.Sprintf(text.format, subject))
	}
	return clauses
}

func quoteInexact(x sqldump.Inexactness, names *analyze.Names) string {
	if x.Column == "" {
		return prose.If(x.Kind == sqldump.MisspelledName, "the event ") + quoteTable(x.Table, names)
	}

	names.Add(analyze.ColumnName, x.Column)
	return quoteTable(x.Table, names) + "." + x.Column
}
