package wesql

import (
	"github.com/lastwrite/lastwrite/internal/audit"
)

// Testify implements audit.Directory. It states what was read, and uses nothing that the judge has concluded.
func (m *model) Testify(string) (t audit.Testimony) {
	switch m.Layout {
	case layoutPlain:
		t.IsOutsider = true
		return t
	case layoutStore:
		t.Witnesses = []audit.Witness{{Source: audit.ObjectStore, Term: m.Store.Term, Index: m.Store.Last}}
		return t
	}

	members, _ := m.members()
	t.ID = members.Own()
	t.Views = make([]audit.View, 1)
	for _, address := range members.Addresses() {
		t.Views[0].Members = append(t.Views[0].Members, audit.Member{ID: address, Commits: true})
	}

	if m.log.Index == 0 {
		t.Unread = []audit.Source{audit.RaftLog}
		return t
	}
	t.Witnesses = []audit.Witness{{Source: audit.RaftLog, Term: m.log.Term, Index: m.log.Index}}
	t.Entries = m.auditedEntries()
	return t
}

// auditedEntries takes every entry for a write, because its type is not kept.
func (m *model) auditedEntries() audit.Cursor {
	isDamaged := map[uint64]bool{}
	for _, e := range m.bad {
		isDamaged[e.Index] = true
	}

	runs := m.runs
	var index uint64
	return func() audit.Entry {
		for len(runs) > 0 && (len(runs[0].Digests) == 0 || runs[0].last() <= index) {
			runs = runs[1:]
		}
		if len(runs) == 0 {
			return audit.Entry{}
		}

		r := &runs[0]
		index = max(index+1, r.First)
		return audit.Entry{Index: index, Term: r.Term, Digest: r.Digests[index-r.First], IsWrite: true, IsVoid: isDamaged[index] || m.large[index]}
	}
}
