package shapes

import (
	"cmp"
	"slices"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
)

// A Mistake is a transaction, or several of one shape, that an operator may want to take back.
type Mistake struct {
	Text        string // has no value of a row
	First, Last string // the bounds of its transactions
	Selection   string // the flags that select them within the bounds, "" for a single one

	IsStatement bool     // the log lacks the earlier rows
	IsDrop      bool     // the table or the column is gone
	Tables      []string // with IsDrop: as patterns, if they are known

	isOfDatabase bool
}

// Mistakes returns the marked and the large changes, and then the rare ones that overwrite rows. The list must not be in order.
func (l *List) Mistakes() (found []Mistake) {
	l.sortGroups()
	for _, g := range l.groups {
		isRare := g.count <= mostRare
		switch {
		case isRare && (g.mark != "" || g.overwrites()):
			newestFirst := slices.Clone(g.mistakes)
			slices.Reverse(newestFirst)
			found = append(found, newestFirst...)
		case g.mark == ddl.Drops: // a routine of the application; only the last can be meant
			found = append(found, g.mistake(columns("last of", g.summary()), g.last, g.last))
		case g.standsOut() && (g.mark != "" || g.overwrites()):
			m := g.mistake(g.summary(), g.first, g.last)
			m.Selection = g.selection()
			found = append(found, m)
		}
	}

	found = slices.DeleteFunc(found, func(m Mistake) bool { return l.isPart[m.First] && !m.isOfDatabase })

	// The statements of one transaction are taken back together.
	seen := map[[3]string]bool{}
	return slices.DeleteFunc(found, func(m Mistake) bool {
		key := [3]string{m.First, m.Last, m.Selection}
		isRepeated := seen[key]
		seen[key] = true
		return isRepeated
	})
}

// overwrites reports whether a statement changes or deletes rows that existed.
func (s *Statement) overwrites() bool {
	verb := ddl.Classify(string(s.text), s.database).Verb
	return s.overwritesRows() || s.isQuery && slices.Contains([]string{"UPDATE", "DELETE", "REPLACE"}, verb)
}

func (s *Statement) mistake(text string, first, last *Transaction) Mistake {
	m := Mistake{Text: text, First: first.Bound, Last: last.Bound, IsStatement: s.isQuery, IsDrop: s.mark == ddl.Drops}
	if m.IsDrop {
		m.Tables = lists.Map(s.Tables, func(p ddl.Place) string { return p.Database + "." + cmp.Or(p.Object, "*") })
	}
	if m.IsDrop && s.DroppedDatabase != "" {
		m.Tables, m.isOfDatabase = []string{s.DroppedDatabase + ".*"}, true
	}
	return m
}
