package cowsql

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

const quorumRecovery = "run a quorum recovery on any member"

// servingDrafts returns the plan for a cluster that has a leader, or may have one. It changes only the members that are down.
func servingDrafts(g *group) []plan.Draft {
	nodes := nodesOf(g.members)
	analyze.AssessServers(nodes, false)
	if wait, ok := plan.AskToWait(g.verdict.Recommended, nodes); ok {
		return []plan.Draft{wait}
	}
	if d, ok := draftRejoin(g, g.member(g.verdict.Recommended)); ok {
		return []plan.Draft{d}
	}
	const title = "Remove the broken members from it with your application, and add them again"
	return []plan.Draft{plan.Ask("replace-members", title, "the members that are down cannot be repaired from these files").Because(g.servingLead())}
}

func (g *group) servingLead() string {
	if g.hasLeader() && len(g.members) == 1 && g.members[0].standsAlone() {
		return "The server is up on " + g.members[0].name()
	}
	if g.hasLeader() {
		return "The cluster is up on " + prose.Join(names(lists.Where(g.serving, (*member).mayServe)))
	}
	return prose.Verb(len(g.serving), "A server is running on ", "Servers are running on ") + prose.Join(names(g.serving)) + ", but no query has shown a leader"
}

// askForElection is the answer for followers that receive nothing. A leader never goes back behind the entries that a follower has
// acknowledged to it (cowsql/raft src/progress.c progressMaybeDecrement), so a restart of a follower that has lost them changes nothing.
func askForElection(g *group, p *draft) {
	stuck := prose.Join(names(g.stuckFollowers()))
	p.Kind, p.Sought = analyze.Wait, true
	p.Title.Suffix = ". Let it elect a new leader, which sends " + stuck + " the missing entries"
	p.Never[0] = recovery.Never("stop several members at once, or " + quorumRecovery)
	p.Preface = []analyze.Command{
		{Node: stuck, Does: "check its disk and its port", Run: analyze.Task("Check that it has free disk space, and that the other members reach its port.")},
		{Node: strings.Join(names(lists.Where(g.serving, (*member).votes)), ", "), Does: "restart the leader's daemon", Run: analyze.Task(
			"Restart only the database daemon of the leader. If you do not know the leader, restart these one at a time, " +
				"and wait until each answers" + recovery.StopAdvice(p.base.Node) + ". Then collect again.")},
	}
}

func draftRejoin(g *group, base *member) (plan.Draft, bool) {
	p := newDraft(g, "rejoin", base)
	p.Strategy = "rejoin"
	p.Kind = analyze.Begin
	var fixes []fix
	for _, m := range g.members {
		switch isServing := slices.Contains(g.serving, m) || m.ReceivesNothing; {
		case isServing, m.Layout.Link != "", m.waitsToJoin() && m.Server == nil:
			p.Nodes = append(p.Nodes, plan.Node{Name: m.name(), Fate: analyze.FateKept, Comparison: g.ancestor(m, base)})
			if !isServing {
				p.started[m.name()], fixes = treatment{member: m}, append(fixes, fix{member: m})
			}
		case !m.takesPart():
			g.discard(p, m, base.Best)
		default:
			f, _, ok := repairMember(g, p, m)
			if !ok {
				return p.Draft, false
			}
			fixes = append(fixes, f)
		}
	}
	up := prose.Join(names(g.serving))
	p.Title.Lead = g.servingLead()
	p.Title.State = []string{p.Title.Lead}
	p.Never = append([]analyze.Command{plan.NeverStop(nodesOf(g.serving), quorumRecovery)}, g.traps(p, nil)...)
	p.Never = append(p.Never, g.forbidLeftOut()...)
	switch leftOut := g.called(lists.Where(g.absent, g.isLeftOut)); {
	case len(fixes) > 0:
		addRejoinSteps(g, p, fixes)
	case len(g.stuckFollowers()) > 0:
		askForElection(g, p)
	case len(leftOut) > 0:
		p.Never[0] = recovery.Never(quorumRecovery) // the recovery is over, so a restart does no harm
		them := prose.Verb(len(leftOut), "it", "them")
		p.Title.Suffix = fmt.Sprintf(". A recovery left out %s: keep %s down, remove %s from the cluster, and add %s again with an empty directory",
			prose.Join(leftOut), them, them, them)
	case slices.ContainsFunc(g.serving, (*member).failsOnlyWithOpenSegments):
		failing := prose.Join(names(lists.Where(g.serving, (*member).failsOnlyWithOpenSegments)))
		p.Title.Suffix = ". The database of " + failing + " fails SQLite's check, perhaps only because it was read during writes. " +
			"Collect or copy again. If that remains, see lastwrite explain LWC111"
		p.Doubts = append(p.Doubts, "the database of "+failing+" may be malformed")
	case g.isSoleVoter() && g.hasDroppedWrites(base): // no plan can restore them: see runsWithoutStoredWrites
		p.Never = nil
		p.Losses = append(p.Losses, g.earlierLosses(base)...)
		state := "The server is up. " + base.droppedSentence()
		p.Title = plan.Title{Lead: state + base.storageAdvice(), State: []string{state}}
	default:
		p.SetIdleTitle(nodesOf(g.serving), g.called(g.absent))
		if p.Kind == analyze.Fine && len(g.members) == 1 && g.members[0].standsAlone() {
			p.Title = plan.Title{Lead: "There is nothing to recover"}
			p.Title.Tell("The server is healthy: it is up on " + up)
		}
	}
	return p.complete()
}

func addRejoinSteps(g *group, p *draft, fixes []fix) {
	actions, takesCopies := g.inPlace(fixes)
	p.Actions = lists.Where(actions, func(a recovery.Action) bool { return !a.Later }) // members that were not analyzed may be running
	p.Title.After = []string{"start " + plan.NodeLabel(lists.Map(fixes, fix.name)...)}
	if repaired := lists.Where(fixes, func(f fix) bool { return f.needed() && f.From == nil }); len(repaired) > 0 {
		p.Kind, p.Title.Before = analyze.Edit, []string{repairTitle(lists.Map(repaired, fix.name))}
	}
	if removals := g.removeFormerEntries(p.base); len(removals) > 0 {
		for i := range removals {
			removals[i].Later = false
		}
		p.Actions = append(removals, p.Actions...)
		p.Title.Before = append(p.Title.Before, g.removalClause())
	}
	if takesCopies {
		p.Kind = analyze.Repair
	} else {
		p.Steps, p.Promise = nil, nil
	}
}

// needsRestart reports whether a start would do nothing, because the unit is still busy with an earlier one. In a cluster that is down,
// a daemon that waits for a leader only needs the others.
func (g *group) needsRestart(m *member) bool {
	return m.Node.Observed.NeedsStop() && (len(g.serving) > 0 || m.Node.Observed.State() != analyze.StateStarting)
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
