package ondisk

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse"
)

func (m *Model) At(span parse.Span, quote string) []analyze.Evidence {
	return analyze.Quote(m.Name, span, quote)
}

func (m *Model) File(name, quote string) []analyze.Evidence {
	return m.At(parse.Span{File: name}, quote)
}

func (m *Model) QuoteDamage(file string, kinds ...parse.Kind) []analyze.Evidence {
	return analyze.QuoteDamage(m.Name, lists.Where(m.Node.Damage, func(d parse.Damage) bool {
		return d.File == file && (len(kinds) == 0 || slices.Contains(kinds, d.Kind))
	}))
}

func (m *Model) End() []analyze.Evidence {
	if m.Layout == LayoutStore {
		if m.Store.Current != nil {
			return m.File(m.Store.Current.File, fmt.Sprintf("last archived entry (%d, %d)", m.Store.Term, m.Store.Last))
		}
		return nil
	}
	l := m.Log.LastFile
	if l == nil {
		return m.File(m.IndexPath, "no log file")
	}
	span := parse.Span{File: l.Path}
	if l.Ledger != nil && l.Ledger.Last.Index != 0 {
		span = l.Place(&l.Ledger.Last)
	}
	return m.At(span, "the last one: "+prose.Entry(m.Log.Term, m.Log.Index))
}

// Flag quotes the in-use flag of the last file.
func (m *Model) Flag() []analyze.Evidence {
	return m.At(parse.Span{File: m.Log.LastFile.Path, Offset: 21, Length: 1, Field: "flags"}, "BINLOG_IN_USE is set")
}

// MembersEvidence quotes the member string.
func (m *Model) MembersEvidence() []analyze.Evidence {
	x, file := m.Members()
	if r := m.RaftRows(); r != nil && r.Members == x.Text {
		return m.At(r.At, x.Text)
	}
	return m.File(file, x.Text)
}

func (m *Model) StoreEnd() []analyze.Evidence {
	s := m.Store
	if s.Current == nil {
		return m.File(s.Dir, "archive")
	}
	if n := len(s.Current.Slices); n > 0 {
		return m.At(s.Current.Slices[n-1].Span, fmt.Sprintf("archived up to entry %s", prose.Number(s.Listed)))
	}
	return m.File(s.Current.File, "empty")
}
