package galera

import (
	"fmt"

	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
)

// checkUnreplicatedWrites reports writes that a node took without replication and that others lack.
func checkUnreplicatedWrites(g *comparison, m *model) (found check.Problems) {
	if !g.wroteAlone(m) {
		return found
	}
	u := m.Log.Unreplicated
	text := "The other nodes do not have these writes."
	if lacking := names(lists.Where(g.usable(), func(o *model) bool { return g.missesWritesOf(o, m) })); len(lacking) > 0 {
		text = fmt.Sprintf("%s %s these writes.", prose.Join(lacking), prose.Verb(len(lacking), "does not have", "do not have"))
	}
	found = append(found, check.New("LWG069", m.name(), m.at(u.Span, u.Quote),
		"On %s, %s %s without replication (wsrep_on=OFF, or no provider) and committed %s. "+
			"%s No seqno counts them, so an IST would leave the nodes permanently different. "+
			"Continue from %s, and give every other node a full state transfer (SST).",
		u.Time.Format("2006-01-02 15:04"), m.name(), u.Wrote(), u.Amount(), text, m.name()).
		With(check.NeedsFix|unreplicatedWrites))
	return found
}
