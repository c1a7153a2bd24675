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
	AlteredIn   string   // with IsDrop: the database of a table that still exists

	isOfDatabase bool
	number       int // of its last transaction in the list
}

// A suspect is a statement that may be a mistake.
type suspect struct {
	transaction *Transaction
	statement   *Statement
	key         string
}

// suspect keeps a statement until its shape turns out to be a routine of the application.
func (g *group) suspect(t *Transaction, s *Statement) {
	const mostMarked = 1000
	switch {
	case s.isRepair || g.isRoutine:
	case len(g.suspects) == mostMarked || len(g.suspects) == 2*mostRare && !g.standsOut():
		g.suspects, g.isRoutine = nil, true
	default:
		g.suspects = append(g.suspects, suspect{t, s, s.occurrence(t.XID).key(s.ID)})
	}
}

// settle forgets the statements that an undo has reversed. Both ends of a claim must be known: a key has no order.
func (l *List) settle(claims []claim) {
	for _, c := range claims {
		for _, g := range lists.Where(l.groups, func(g *group) bool { return g.ID == c.shape }) {
			first := slices.IndexFunc(g.suspects, func(s suspect) bool { return s.key == c.first })
			last := slices.IndexFunc(g.suspects, func(s suspect) bool { return s.key == c.last })
			if first >= 0 && last >= first {
				g.suspects = slices.Delete(g.suspects, first, last+1)
				l.Reversed += last + 1 - first
			}
		}
	}
}

// remainingGroups returns the groups without the repairs, and without what those have reversed.
func (l *List) remainingGroups() (groups []*group) {
	for _, g := range l.groups {
		if g.isRoutine {
			groups = append(groups, g)
		} else if len(g.suspects) > 0 {
			rest := newGroup(g.suspects[0].transaction, g.suspects[0].statement, g.isLarge)
			for _, s := range g.suspects {
				rest.add(s.transaction, s.statement)
			}
			rest.suspects = g.suspects
			groups = append(groups, rest)
		}
	}

	sortGroups(groups)
	return groups
}

// Likeliest returns at most n of some mistakes in their order. It always has the two newest, however much the older ones stand out.
func Likeliest(mistakes []Mistake, n int) []Mistake {
	const newest = 2
	numbers := slices.Sorted(slices.Values(lists.Map(mistakes, func(m Mistake) int { return m.number })))
	shown := slices.Clone(mistakes)
	for i := len(shown) - 1; i >= 0 && len(shown) > max(n, newest); i-- {
		if shown[i].number < numbers[len(numbers)-newest] {
			shown = slices.Delete(shown, i, i+1)
		}
	}
	return shown[:min(n, len(shown))]
}

// Mistakes returns the marked and the large changes, and then the rare ones that overwrite rows. The list must not be in order.
func (l *List) Mistakes() (found []Mistake) {
	for _, g := range l.remainingGroups() {
		isRare := g.count <= mostRare
		switch {
		case isRare && (g.mark != "" || g.overwrites()):
			for _, s := range slices.Backward(g.suspects) {
				t, st := s.transaction, s.statement
				found = append(found, st.mistake(columns(clock(t.Time), st.describe(), t.Remark, st.arrow()), t, t))
			}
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
	return s.overwritesRows() || s.changesRows
}

func (s *Statement) mistake(text string, first, last *Transaction) Mistake {
	m := Mistake{Text: text, First: first.Bound, Last: last.Bound, IsStatement: s.isQuery, IsDrop: s.mark == ddl.Drops, number: last.number}
	if m.IsDrop && s.isAlter && len(s.Tables) > 0 {
		m.AlteredIn = s.Tables[0].Database
	}
	if m.IsDrop {
		m.Tables = lists.Map(s.Tables, func(p ddl.Place) string { return p.Database + "." + cmp.Or(p.Object, "*") })
	}
	if m.IsDrop && s.DroppedDatabase != "" {
		m.Tables, m.isOfDatabase = []string{s.DroppedDatabase + ".*"}, true
	}
	return m
}
