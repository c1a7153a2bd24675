package state

import (
	"strconv"

	"github.com/lastwrite/lastwrite/analyze/audit"
	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/parse/cowsql"
	"github.com/lastwrite/lastwrite/parse/cowsql/hostlayout"
)

// Testify implements audit.Directory. It states what was read, and uses nothing that the judge has concluded.
func (m *Model) Testify(string) (t audit.Testimony) {
	if id, own := m.Layout.Identity(); id != 0 {
		t.ID, t.Address = strconv.FormatUint(id, 10), own.Address
	}

	t.WritesDump = m.Layout.Product == hostlayout.Incus || m.Layout.Product == hostlayout.LXD
	for _, v := range m.Versions {
		if m.Layout.Product == hostlayout.Incus && !v.IsPending {
			t.Listed = append(t.Listed, v.Address)
		}
	}

	if s := m.NewestSnapshot(); s != nil {
		t.Witnesses = append(t.Witnesses, audit.Witness{Source: audit.Snapshot, Term: s.Term, Index: s.Index})
		t.Views = append(t.Views, viewOf(s.Meta.Meta.ConfigurationIndex, s.Meta.Meta.Configuration))
	}
	for _, c := range m.Log.Configurations() {
		if c.Damage == nil && (len(t.Views) == 0 || c.Index > t.Views[0].Index) {
			t.Views = append(t.Views, viewOf(c.Index, c.Configuration))
		}
	}
	t.Views = t.Views[max(0, len(t.Views)-2):]

	// After a missing segment, the indexes of the entries are guesses.
	if m.Log.Floating != "" {
		t.Unread = append(t.Unread, audit.RaftLog)
		return t
	}
	if m.Log.End > 0 {
		t.Witnesses = append(t.Witnesses, audit.Witness{Source: audit.RaftLog, Term: m.Log.EndTerm, Index: m.Log.End})
	}
	t.Entries = entriesOf(m.Log.Stretches)
	return t
}

func viewOf(index uint64, c cowsql.Configuration) audit.View {
	view := audit.View{Index: index}
	for _, s := range c.Servers {
		view.Members = append(view.Members, audit.Member{ID: strconv.FormatUint(s.ID, 10), Address: s.Address, Commits: s.Role == cowsql.Voter})
	}
	return view
}

func entriesOf(stretches []ondisk.Stretch) audit.Cursor {
	var index uint64
	return func() audit.Entry {
		for len(stretches) > 0 && stretches[0].Last() <= index {
			stretches = stretches[1:]
		}
		if len(stretches) == 0 {
			return audit.Entry{}
		}

		index = max(index+1, stretches[0].First)
		d := stretches[0].At(index)
		if d.Type != cowsql.Command { // their padding means nothing
			return audit.Entry{Index: index, Term: d.Term}
		}
		return audit.Entry{Index: index, Term: d.Term, Digest: uint64(d.Size)<<32 | uint64(d.CRC), IsWrite: true}
	}
}
