package checks

import (
	"fmt"
	"path"

	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// checkLeftovers reports files of earlier schema changes, state transfers and failed write sets.
func checkLeftovers(_ *state.Comparison, m *state.Model) (found check.Problems) {
	isUnused := func(name string) bool { return !m.IsOfStaleTable(name) }
	if tables := lists.Where(m.AlterLeftovers(), isUnused); len(tables) > 0 {
		found = append(found, check.New("LWG041", m.Name(), m.Whole(tables[0], ""),
			"%s from an interrupted schema change %s left: %s. The server does not use them. "+
				"Drop them once the cluster is running, and run the statement again.",
			prose.Count(len(tables), "file"), prose.Verb(len(tables), "is", "are"), prose.Join(tables[:min(len(tables), 4)])))
	}
	if len(m.Transfers) > 0 && m.Condition != state.Incomplete {
		t := m.Transfers[len(m.Transfers)-1]
		found = append(found, check.New("LWG039", m.Name(), m.Whole(t.File, fmt.Sprintf("%s:%d", t.UUID, t.Seqno)),
			"%s records the position at which the data was copied, %s. The node has advanced since, so this is only a lower bound.",
			path.Base(t.File), prose.Number(t.Seqno)))
	}
	if len(m.Unread) > 0 && !m.Engine.Exact { // else nobody needs it
		d := m.Unread[0]
		found = append(found, check.New("LWG039", m.Name(), state.DamageEvidence(m, m.Unread),
			"%s should record the position at which the data was copied, but cannot be read: %s. Look for another copy of the file.",
			d.File, d.Quote()))
	}
	if len(m.Failed) > 0 && m.Condition != state.Inconsistent {
		f := m.Failed[len(m.Failed)-1]
		found = append(found, check.New("LWG040", m.Name(), m.Whole(f.File, fmt.Sprintf("write set %s", prose.Number(f.Seqno))),
			"%s %s saved because applying %s failed on this node (the last one is %s). %s row data.",
			prose.Count(len(m.Failed), "write set"), prose.Verb(len(m.Failed), "was", "were"), prose.Verb(len(m.Failed), "it", "them"), prose.Seqno(f.Seqno), prose.Verb(len(m.Failed), "It contains", "They contain")))
	}
	return found
}
