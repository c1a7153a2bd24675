package plans

import (
	"fmt"
	"maps"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/manticore/ondisk"
	"github.com/lastwrite/lastwrite/analyze/manticore/state"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// HasStaleWritesBeyond reports whether the stale binlogs of m have transactions that none of the others has in its tables.
func HasStaleWritesBeyond(m *state.Member, others ...*state.Member) bool {
	return slices.ContainsFunc(analyze.Gather(m.Tables, m.Host.SupersededLogs), func(l ondisk.TableLog) bool {
		hasCopy := func(o *state.Member) bool { return m.HasCopyOn(o.Part, l) }
		return int64(l.Last) > m.Host.Tables[l.Name].Meta.TID && !slices.ContainsFunc(others, hasCopy)
	})
}

// staleLogSaves selects the members whose stale binlogs a plan offers to extract. Of several with the same records it takes one.
func staleLogSaves(g *state.Group, base *state.Member) (saves []analyze.Loss) {
	var saved []*state.Member
	for _, m := range g.Members {
		if !HasStaleWritesBeyond(m, g.Counted()...) || slices.ContainsFunc(saved, func(o *state.Member) bool { return hasStaleLogsWithin(m, o) }) {
			continue
		}
		saved = append(lists.Where(saved, func(o *state.Member) bool { return !hasStaleLogsWithin(o, m) }), m)
	}

	for _, m := range saved {
		saves = append(saves, analyze.Loss{Node: m.NodeName(), Select: prose.Either(m == base, analyze.SelectSalvage, "")})
	}
	return saves
}

// hasStaleLogsWithin reports whether the superseded binlogs of another member have all the records that those of m have.
func hasStaleLogsWithin(m *state.Member, o *state.Member) bool {
	return !slices.ContainsFunc(analyze.Gather(m.Tables, m.Host.SupersededLogs), func(l ondisk.TableLog) bool {
		return !slices.ContainsFunc(o.Host.SupersededLogs(l.Name), func(other ondisk.TableLog) bool { return isWithin(l, other) })
	})
}

func isWithin(l ondisk.TableLog, other ondisk.TableLog) bool {
	theirs := maps.Collect(other.Digests.All)
	for tid, digest := range l.Digests.All {
		if theirs[tid] != digest {
			return false
		}
	}
	return len(theirs) > 0 && other.First <= l.First && other.Last >= l.Last
}

// nextStaleNode returns a serving member whose next start would replay a stale binlog, nil if there is none or it cannot be spared.
func (r *joinProcedure) nextStaleNode(g *state.Group) *state.Member {
	// The service comes first, and each cluster of the host has to go on without it.
	if len(r.dirs) > 0 || !g.Verdict.Decided {
		return nil
	}
	for _, o := range r.groups {
		if c := o.ComponentOf(r.begin[o]); !c.HasQuorum || len(c.Members) < 2 || len(r.cutOff(o)) > 0 {
			return nil
		}
	}

	return lists.First(g.ComponentOf(r.begin[g]).Members, func(m *state.Member) bool { return len(m.Host.StaleLogs(m.Tables)) > 0 })
}

// nextShortNode returns a serving member that has skipped transactions, nil if there is none or a cluster needs its host.
func (b begin) nextShortNode(g *state.Group, clusters []*state.Group) *state.Member {
	if !g.Verdict.Decided {
		return nil
	}

	return lists.First(g.ComponentOf(b[g]).Members, func(m *state.Member) bool {
		needsHost := func(o *state.Group) bool {
			c := o.ComponentOf(b[o])
			return !c.HasQuorum || !slices.ContainsFunc(c.Members, func(peer *state.Member) bool { return peer.Host != m.Host && !peer.IsShort() })
		}
		return m.IsShort() && !slices.ContainsFunc(clusters, needsHost)
	})
}

// askToStopForReset makes the draft the first half of a reset. The stop saves the tables and rewrites binlog.meta, so
// only the next analysis can name the files to set aside.
func (r *joinProcedure) askToStopForReset(g *state.Group, m *state.Member, reason string) {
	d, on := r.draft, m.Host.OnHost()
	d.ID, d.Kind, d.Manual = "stop-"+m.NodeName(), analyze.Edit, true
	d.Title = plan.Title{Lead: "Move the clients away from it, stop searchd there, and collect again"}
	d.Title.Tell(fmt.Sprintf("%s needs a reset, because %s", m.NodeName(), reason))
	d.Actions = []recovery.Action{do.Stop{Why: "stop searchd on this node only. The next analysis has the steps of its reset"}.On(on)}

	others := lists.Where(g.ComponentOf(m).Members, func(o *state.Member) bool { return o != m })
	d.Never = []analyze.Command{
		{Why: "restart " + m.NodeName() + " before its reset: its documents would differ from those of the other nodes"},
		plan.NeverStop(lists.Map(others, func(o *state.Member) *analyze.Node { return o.Host.Node }), "start any node with --new-cluster"),
	}
}
