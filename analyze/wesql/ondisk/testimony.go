package ondisk

import (
	"github.com/lastwrite/lastwrite/analyze/audit"
)

// Testify implements audit.Directory. It states what was read, and uses nothing that the judge has concluded.
func (m *Model) Testify(string) (t audit.Testimony) {
	switch m.Layout {
	case LayoutPlain:
		t.IsOutsider = true
		return t
	case LayoutStore:
		t.Witnesses = []audit.Witness{{Source: audit.ObjectStore, Term: m.Store.Term, Index: m.Store.Last}}
		return t
	}

	members, _ := m.Members()
	t.ID = members.Own()
	t.Views = make([]audit.View, 1)
	for _, address := range members.Addresses() {
		t.Views[0].Members = append(t.Views[0].Members, audit.Member{ID: address, Commits: true})
	}

	if m.Log.Index == 0 {
		t.Unread = []audit.Source{audit.RaftLog}
		return t
	}
	t.Witnesses = []audit.Witness{{Source: audit.RaftLog, Term: m.Log.Term, Index: m.Log.Index}}
	t.Entries = m.auditedEntries()
	return t
}

// auditedEntries takes every entry for a write, because its type is not kept.
func (m *Model) auditedEntries() audit.Cursor {
	isDamaged := map[uint64]bool{}
	for _, e := range m.Bad {
		isDamaged[e.Index] = true
	}

	runs := m.Runs
	var index uint64
	return func() audit.Entry {
		for len(runs) > 0 && (len(runs[0].Digests) == 0 || runs[0].Last() <= index) {
			runs = runs[1:]
		}
		if len(runs) == 0 {
			return audit.Entry{}
		}

		r := &runs[0]
		index = max(index+1, r.First)
		return audit.Entry{Index: index, Term: r.Term, Digest: r.Digests[index-r.First], IsWrite: true, IsVoid: isDamaged[index] || m.Large[index]}
	}
}
