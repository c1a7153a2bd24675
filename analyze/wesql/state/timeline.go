package state

import (
	"fmt"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/wesql/ondisk"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// Timeline is what the consensus logs and the error logs tell, oldest first.
// Every entry has the time and the server id of the leader that made it.
func (g *Group) Timeline() []analyze.Moment {
	leaders := map[uint32]string{} // names by server id, "" if two nodes have the same
	for _, m := range g.Servers() {
		if l := m.Log.LastFile; l != nil && l.Log != nil {
			if name, twice := leaders[l.Log.ServerID]; twice && name != m.Name {
				leaders[l.Log.ServerID] = ""
			} else {
				leaders[l.Log.ServerID] = m.Name
			}
		}
	}
	out := []analyze.Moment{}
	told := map[string]bool{} // an entry is in the logs of several nodes
	for _, m := range g.Servers() {
		out = append(out, m.Told...)
		for _, l := range m.Chain {
			if l.Ledger == nil {
				continue
			}
			for _, e := range l.Ledger.Turns {
				event, text := "leads", fmt.Sprintf("leads in term %d, from entry %s on", e.Term, prose.Number(e.Index))
				if e.Change != nil {
					event, text = "changed", "changes the membership: "+e.Change.String()
				}
				key := fmt.Sprint(e.Term, e.Index, e.Time, e.Leader)
				if told[key] || e.Time == 0 {
					continue
				}
				told[key] = true
				x := m.Moment(time.Unix(int64(e.Time), 0), event, text, l.Place(&e), fmt.Sprintf("server id %d", e.Leader))
				if x.Node = leaders[e.Leader]; x.Node == "" {
					x.Node = fmt.Sprintf("server %d", e.Leader)
				}
				out = append(out, x)
			}
		}
		if l := m.Log.LastFile; l != nil && l.Ledger != nil && l.Ledger.Last.Time != 0 {
			e := l.Ledger.Last
			event, text := "ended", "has its last entry: "
			if m.Log.InUse {
				event, text = "died", "writes its last entry as the leader: "
			}
			out = append(out, m.Moment(time.Unix(int64(e.Time), 0), event, text+prose.Entry(e.Term, e.Index), l.Place(&e), fmt.Sprintf("entry %s", prose.Number(e.Index))))
		}
	}
	if len(told) < 2 && !slices.ContainsFunc(g.Servers(), func(m *ondisk.Model) bool { return len(m.Told) > 0 }) {
		// One leader all the time: only its crash adds to the table of the nodes.
		return slices.DeleteFunc(out, func(x analyze.Moment) bool { return x.Event != "died" })
	}
	return out
}
