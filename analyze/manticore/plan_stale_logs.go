package manticore

import (
	"fmt"
	"maps"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// hasStaleWritesBeyond reports whether the stale binlogs of m have transactions that none of the others has in its tables.
func (m *member) hasStaleWritesBeyond(others ...*member) bool {
	return slices.ContainsFunc(analyze.Gather(m.Tables, m.Host.supersededLogs), func(l tableLog) bool {
		hasCopy := func(o *member) bool { return m.hasCopyOn(o.part, l) }
		return int64(l.Last) > m.Host.Tables[l.Name].Meta.TID && !slices.ContainsFunc(others, hasCopy)
	})
}

// staleLogSaves selects the members whose stale binlogs a plan offers to extract. Of several with the same records it takes one.
func staleLogSaves(g *group, base *member) (saves []analyze.Loss) {
	var saved []*member
	for _, m := range g.members {
		if !m.hasStaleWritesBeyond(g.counted()...) || slices.ContainsFunc(saved, m.hasStaleLogsWithin) {
			continue
		}
		saved = append(lists.Where(saved, func(o *member) bool { return !o.hasStaleLogsWithin(m) }), m)
	}

	for _, m := range saved {
		saves = append(saves, analyze.Loss{Node: m.name(), Select: prose.Either(m == base, analyze.SelectSalvage, "")})
	}
	return saves
}

// hasStaleLogsWithin reports whether the superseded binlogs of another member have all the records that those of m have.
func (m *member) hasStaleLogsWithin(o *member) bool {
	return !slices.ContainsFunc(analyze.Gather(m.Tables, m.Host.supersededLogs), func(l tableLog) bool {
		return !slices.ContainsFunc(o.Host.supersededLogs(l.Name), l.isWithin)
	})
}

func (l tableLog) isWithin(other tableLog) bool {
	theirs := maps.Collect(other.Digests.All)
	for tid, digest := range l.Digests.All {
		if theirs[tid] != digest {
			return false
		}
	}
	return len(theirs) > 0 && other.First <= l.First && other.Last >= l.Last
}

// nextStaleNode returns a serving member whose next start would replay a stale binlog, nil if there is none or it cannot be spared.
func (r *joinProcedure) nextStaleNode(g *group) *member {
	// The service comes first, and each cluster of the host has to go on without it.
	if len(r.dirs) > 0 || !g.verdict.Decided {
		return nil
	}
	for _, o := range r.groups {
		if c := o.componentOf(r.begin[o]); !c.hasQuorum || len(c.members) < 2 || len(r.cutOff(o)) > 0 {
			return nil
		}
	}

	return lists.First(g.componentOf(r.begin[g]).members, func(m *member) bool { return len(m.Host.staleLogs(m.Tables)) > 0 })
}

// nextShortNode returns a serving member that has skipped transactions, nil if there is none or a cluster needs its host.
func (b begin) nextShortNode(g *group, clusters []*group) *member {
	if !g.verdict.Decided {
		return nil
	}

	return lists.First(g.componentOf(b[g]).members, func(m *member) bool {
		needsHost := func(o *group) bool {
			c := o.componentOf(b[o])
			return !c.hasQuorum || !slices.ContainsFunc(c.members, func(peer *member) bool { return peer.Host != m.Host && !peer.isShort() })
		}
		return m.isShort() && !slices.ContainsFunc(clusters, needsHost)
	})
}

// askToStopForReset makes the draft the first half of a reset. The stop saves the tables and rewrites binlog.meta, so
// only the next analysis can name the files to set aside.
func (r *joinProcedure) askToStopForReset(g *group, m *member, reason string) {
	d, on := r.draft, m.Host.onHost()
	d.ID, d.Kind, d.Manual = "stop-"+m.name(), analyze.Edit, true
	d.Title = plan.Title{Lead: "Move the clients away from it, stop searchd there, and collect again"}
	d.Title.Tell(fmt.Sprintf("%s needs a reset, because %s", m.name(), reason))
	d.Actions = []recovery.Action{do.Stop{Why: "stop searchd on this node only. The next analysis has the steps of its reset"}.On(on)}

	others := lists.Where(g.componentOf(m).members, func(o *member) bool { return o != m })
	d.Never = []analyze.Command{
		{Why: "restart " + m.name() + " before its reset: its documents would differ from those of the other nodes"},
		plan.NeverStop(lists.Map(others, func(o *member) *analyze.Node { return o.Host.Node }), "start any node with --new-cluster"),
	}
}
