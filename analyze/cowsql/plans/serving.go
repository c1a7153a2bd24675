package plans

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

const quorumRecovery = "run a quorum recovery on any member"

// servingDrafts returns the plan for a cluster that has a leader, or may have one. It changes only the members that are down.
func servingDrafts(g *state.Group) []plan.Draft {
	nodes := state.NodesOf(g.Members)
	analyze.AssessServers(nodes, false)
	if wait, ok := plan.AskToWait(g.Verdict.Recommended, nodes); ok {
		return []plan.Draft{wait}
	}
	if d, ok := draftRejoin(g, g.Member(g.Verdict.Recommended)); ok {
		return []plan.Draft{d}
	}
	const title = "Remove the broken members from it with your application, and add them again"
	return []plan.Draft{plan.Ask("replace-members", title, "the members that are down cannot be repaired from these files").Because(servingLead(g))}
}

func servingLead(g *state.Group) string {
	if g.HasLeader() && len(g.Members) == 1 && g.Members[0].StandsAlone() {
		return "The server is up on " + g.Members[0].Name()
	}
	if g.HasLeader() {
		return "The cluster is up on " + prose.Join(state.Names(lists.Where(g.Serving, (*state.Member).MayServe)))
	}
	return prose.Verb(len(g.Serving), "A server is running on ", "Servers are running on ") + prose.Join(state.Names(g.Serving)) + ", but no query has shown a leader"
}

// askForElection is the answer for followers that receive nothing. A leader never goes back behind the entries that a follower has
// acknowledged to it (cowsql/raft src/progress.c progressMaybeDecrement), so a restart of a follower that has lost them changes nothing.
func askForElection(g *state.Group, p *draft) {
	stuck := prose.Join(state.Names(g.StuckFollowers()))
	p.Kind, p.Sought = analyze.Wait, true
	p.Title.Suffix = ". Let it elect a new leader, which sends " + stuck + " the missing entries"
	p.Never[0] = recovery.Never("stop several members at once, or " + quorumRecovery)
	p.Preface = []analyze.Command{
		{Node: stuck, Does: "check its disk and its port", Run: analyze.Task("Check that it has free disk space, and that the other members reach its port.")},
		{Node: strings.Join(state.Names(lists.Where(g.Serving, (*state.Member).Votes)), ", "), Does: "restart the leader's daemon", Run: analyze.Task(
			"Restart only the database daemon of the leader. If you do not know the leader, restart these one at a time, " +
				"and wait until each answers" + recovery.StopAdvice(p.base.Node) + ". Then collect again.")},
	}
}

func draftRejoin(g *state.Group, base *state.Member) (plan.Draft, bool) {
	p := newDraft(g, "rejoin", base)
	p.Strategy = "rejoin"
	p.Kind = analyze.Begin
	var fixes []fix
	for _, m := range g.Members {
		switch isServing := slices.Contains(g.Serving, m) || m.ReceivesNothing; {
		case isServing, m.Layout.Link != "", m.WaitsToJoin() && m.Server == nil:
			p.Nodes = append(p.Nodes, plan.Node{Name: m.Name(), Fate: analyze.FateKept, Comparison: ancestor(g, m, base)})
			if !isServing {
				p.started[m.Name()], fixes = treatment{Member: m}, append(fixes, fix{Member: m})
			}
		case !m.TakesPart():
			discard(g, p, m, base.Best)
		default:
			f, _, ok := repairMember(g, p, m)
			if !ok {
				return p.Draft, false
			}
			fixes = append(fixes, f)
		}
	}
	up := prose.Join(state.Names(g.Serving))
	p.Title.SetOpening("")
	p.Title.Tell(servingLead(g))
	p.Never = append([]analyze.Command{plan.NeverStop(state.NodesOf(g.Serving), quorumRecovery)}, traps(g, p, nil)...)
	p.Never = append(p.Never, forbidLeftOut(g)...)
	switch leftOut := g.Called(lists.Where(g.Absent, g.IsLeftOut)); {
	case len(fixes) > 0:
		addRejoinSteps(g, p, fixes)
	case len(g.StuckFollowers()) > 0:
		askForElection(g, p)
	case len(g.Problems) > 0: // beside running members, only broken links are a problem of the cluster
		p.Title.Suffix = ". Once the members reach each other, check that clients can write"
	case len(leftOut) > 0:
		p.Never[0] = recovery.Never(quorumRecovery) // the recovery is over, so a restart does no harm
		them := prose.Verb(len(leftOut), "it", "them")
		p.Title.Suffix = fmt.Sprintf(". A recovery left out %s: keep %s down, remove %s from the cluster, and add %s again with an empty directory",
			prose.Join(leftOut), them, them, them)
	case slices.ContainsFunc(g.Serving, (*state.Member).FailsOnlyWithOpenSegments):
		failing := prose.Join(state.Names(lists.Where(g.Serving, (*state.Member).FailsOnlyWithOpenSegments)))
		p.Title.Suffix = ". The database of " + failing + " fails SQLite's check, perhaps only because it was read during writes. " +
			"Collect or copy again. If that remains, see lastwrite explain LWC111"
		p.Doubts = append(p.Doubts, "the database of "+failing+" may be malformed")
	case g.IsSoleVoter() && hasDroppedWrites(g, base): // no plan can restore them: see runsWithoutStoredWrites
		p.Never = nil
		p.Losses = append(p.Losses, earlierLosses(g, base)...)
		state := "The server is up. " + droppedSentence(base)
		p.Title = plan.Title{Lead: storageAdvice(base)}.Told(state)
	default:
		p.SetIdleTitle(state.NodesOf(g.Serving), g.Called(g.Absent))
		if p.Kind == analyze.Fine && len(g.Members) == 1 && g.Members[0].StandsAlone() {
			p.Title = plan.Title{Lead: "There is nothing to recover"}
			p.Title.Tell("The server is healthy: it is up on " + up)
		}
	}
	return p.complete()
}

func addRejoinSteps(g *state.Group, p *draft, fixes []fix) {
	actions, takesCopies := inPlace(g, fixes)
	p.Actions = lists.Where(actions, func(a recovery.Action) bool { return !a.Later }) // members that were not analyzed may be running
	p.Title.After = []string{"start " + plan.NodeLabel(lists.Map(fixes, fix.Name)...)}
	if repaired := lists.Where(fixes, func(f fix) bool { return f.needed() && f.From == nil }); len(repaired) > 0 {
		p.Kind, p.Title.Before = analyze.Edit, []string{repairTitle(lists.Map(repaired, fix.Name))}
	}
	if removals := removeFormerEntries(g, p.base); len(removals) > 0 {
		for i := range removals {
			removals[i].Later = false
		}
		p.Actions = append(removals, p.Actions...)
		p.Title.Before = append(p.Title.Before, removalClause(g))
	}
	if takesCopies {
		p.Kind = analyze.Repair
	} else {
		p.Steps, p.Promise = nil, nil
	}
}

// needsRestart reports whether a start would do nothing, because the unit is still busy with an earlier one. In a cluster that is down,
// a daemon that waits for a leader only needs the others.
func needsRestart(g *state.Group, m *state.Member) bool {
	return m.Node.Observed.NeedsStop() && (len(g.Serving) > 0 || m.Node.Observed.State() != analyze.StateStarting)
}

// forceStuckStops kills the daemons that have no leader, because they do not react to a stop.
func (d *draft) forceStuckStops() {
	for i, a := range d.Actions {
		if t, ok := d.started[a.Host.Node]; ok && (a.Op == recovery.Stop || a.Op == recovery.Disable) {
			seen := &t.Node.Observed
			d.Actions[i].Force = seen.Running && (seen.NeedsStop() || seen.Facts.IsUnanswered())
		}
	}
}
