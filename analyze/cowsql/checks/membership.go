package checks

import (
	"fmt"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// checkMembership reports a directory that is a duplicate, belongs to no member, or holds no data.
func checkMembership(g *state.Parting, m *state.Member) check.Problems {
	identity := m.Itself(fmt.Sprintf("id %d, %s", m.ID, m.Node.Identity.Address))
	var p check.Problem
	switch clones := g.SameIdentity(); {
	case m.Layout.Link != "":
		return nil
	case len(clones) > 0 && m.ID == 0:
		return check.Problems{check.New("LWC050", m.Name(), identity,
			"All %d directories have the same log and the same identity file: one host's directory was copied to the others. No member is missing. "+
				"Restore each host's own ID and address.", len(clones))}
	case m.WaitsToJoin() && m.Server == nil:
		return nil
	case m.Layout.Stale:
		p = check.New("LWC067", m.Name(), identity, "This is a copy that the host keeps itself: %s. It does not count as a node.", m.Layout.Note)
	case m.Copy != "" && m.ID == 0:
		p = check.New("LWC050", m.Name(), identity,
			"Every member already has a directory. The owner of this one is unknown, and it has nothing that is not on %s. Do not use it: "+
				"two running nodes with the same ID never form a cluster.", m.Copy)
	case m.Copy != "":
		hint := prose.If(len(g.Absent) > 0, " If this host is another member, specify it with --id %s=MEMBER.", m.Name())
		p = check.New("LWC050", m.Name(), identity,
			"This directory has the same ID and address as %s, which is at %s. It is another copy of that node, or info.yaml was copied between nodes. "+
				"Use only %s. Never run both: they have the same ID.%s",
			prose.Name(m.Copy), state.Position(g.Member(m.Copy).Node.Position), prose.Name(m.Copy), hint)
	case m.IsHalfJoined:
		p = check.New("LWC055", m.Name(), g.RefNode.Itself("nodes: "+m.Node.Identity.Address+" is pending"),
			"Its join did not finish, so its daemon exits with \"No node registered with address\". It has no data of its own. "+
				"Once the cluster is up, remove it, reset this host and repeat the join.")
		p.Severity = analyze.Warning
	case m.Node.Member == "no" && g.HasJoinedAfterLogEnd(m):
		p = check.New("LWC100", m.Name(), m.Itself(fmt.Sprintf("id %d", m.ID)),
			"This node joined after the last entry that the logs still have. Unless the missing open segments are found, it has to join again.")
	case m.Node.Member == "no":
		p = check.New("LWC046", m.Name(), m.Itself(fmt.Sprintf("id %d", m.ID)),
			"This node's ID %d is missing from the member list in the log of %s (index %s). Its own log ends at %s, before its removal. "+
				"It must not come back into the cluster.",
			m.ID, g.RefNode.Name(), prose.Number(g.RefIndex), state.Position(m.Node.Position))
	case m.IsSpare():
		p = check.New("LWC047", m.Name(), m.Itself("role spare"),
			"A spare neither votes nor receives the log; its data dates from when it joined. It is never used as a source.")
	case m.IsEmptyStandby():
		p = check.New("LWC061", m.Name(), m.Itself("no entry, no snapshot"), "It is a standby, so it does not vote. The leader will send it all data.")
		p.Severity = analyze.Info
	case m.Node.Position.Index == 0 && m.Node.Position.Term == 0 && !m.Layout.OldLog:
		p = check.New("LWC061", m.Name(), m.Itself("no entry, no snapshot"),
			"The node never received data, or its files were lost. It would start empty and could vote.")
	default:
		return nil
	}
	return check.Problems{p.With(check.BlocksStart | NeedsMembership)}
}

// checkStaleSoleVoter finds a member whose log ends at a time when it was the only
// voter of a cluster that has other voters now: it would elect itself without the others.
func checkStaleSoleVoter(g *state.Parting, m *state.Member) check.Problems {
	if c := m.VotesIn(); c == nil || g.Reference == nil || c.Voters() > 1 {
		return nil
	}
	if isDemoted := m.Server != nil && !state.IsVoter(*m.Server); g.Reference.Voters() <= 1 && !isDemoted {
		return nil
	}
	start := do.Start{Within: "before the rebuild", Why: "it would serve a stale database on its own"}.On(nil)
	return check.Problems{unreported(m).With(check.NeedsResync).Forbids(start)}
}
