package checks

import (
	"fmt"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// checkUnreplicatedWrites reports writes that a node took without replication and that others lack.
func checkUnreplicatedWrites(g *state.Comparison, m *state.Model) (found check.Problems) {
	u := m.Log.Unreplicated
	if g.WroteAloneWithoutEffect(m) {
		p := check.New("LWG069", m.Name(), m.At(u.Span, u.Quote), "On %s, %s %s without replication, but it has no rows, definitions or accounts of its own.",
			u.Time.Format("2006-01-02 15:04"), m.Name(), u.Wrote())
		p.Severity, p.Title = analyze.Info, "A node ran without replication, and its data is equal"
		return check.Problems{p}
	}
	if !g.WroteAlone(m) {
		return found
	}

	text := "The other nodes do not have these writes."
	if lacking := state.Names(lists.Where(g.Usable(), func(o *state.Model) bool { return g.MissesWritesOf(o, m) })); len(lacking) > 0 {
		text = fmt.Sprintf("%s %s these writes.", prose.Join(lacking), prose.Verb(len(lacking), "does not have", "do not have"))
	}
	found = append(found, check.New("LWG069", m.Name(), m.At(u.Span, u.Quote),
		"On %s, %s %s without replication (wsrep_on=OFF, or no provider) and committed %s. "+
			"%s No seqno counts them, so an IST would leave the nodes permanently different. "+
			"Continue from %s, and give every other node a full state transfer (SST).",
		u.Time.Format("2006-01-02 15:04"), m.Name(), u.Wrote(), u.Amount(), text, m.Name()).
		With(check.NeedsFix|state.UnreplicatedWrites))
	return found
}
