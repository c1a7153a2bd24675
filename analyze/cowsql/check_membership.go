package cowsql

import (
	"fmt"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// checkMembership reports a directory that is a duplicate, belongs to no member, or holds no data.
func checkMembership(g *parting, m *member) check.Problems {
	identity := m.itself(fmt.Sprintf("id %d, %s", m.ID, m.Node.Identity.Address))
	var p check.Problem
	switch clones := g.sameIdentity(); {
	case m.Layout.Link != "":
		return nil
	case len(clones) > 0 && m.ID == 0:
		return check.Problems{check.New("LWC050", m.name(), identity,
			"All %d directories have the same data, and the same file that says which member they are: "+
				"the directory of one host was copied to the others. Nobody is missing. Give each host its own id and address back.", len(clones))}
	case m.waitsToJoin() && m.Server == nil:
		return nil
	case m.Layout.Stale:
		p = check.New("LWC067", m.name(), identity, "The host keeps this copy itself: %s. It is never a node of its own.", m.Layout.Note)
	case m.Copy != "" && m.ID == 0:
		p = check.New("LWC050", m.name(), identity,
			"Every member of the cluster has a directory without this one, nothing tells whose it is, and it has nothing that %s lacks. "+
				"Leave it out: two running nodes with one id never form a cluster.", m.Copy)
	case m.Copy != "":
		hint := prose.If(len(g.absent) > 0, " If this is the host of another member, say so with --id %s=MEMBER.", m.name())
		p = check.New("LWC050", m.name(), identity,
			"Id and address are those of %s, which reaches %s: another copy of the same node, or the info.yaml of one node was copied to the other. "+
				"Only that one counts here; two running nodes with one id never form a cluster.%s",
			m.Copy, position(g.member(m.Copy).Node.Position), hint)
	case m.Node.Member == "no":
		p = check.New("LWC046", m.name(), m.itself(fmt.Sprintf("id %d", m.ID)),
			"The configuration at index %s of %s does not list id %d. Its own log ends at %s and does not know about the removal. "+
				"It must not come back into the cluster.",
			prose.Number(g.refIndex), g.refNode.name(), m.ID, position(m.Node.Position))
	case m.isSpare():
		p = check.New("LWC047", m.name(), m.itself("role spare"),
			"A spare neither votes nor gets the log; what it holds is from the time when it joined. It is never a source of data.")
	case m.isEmptyStandby():
		p = check.New("LWC061", m.name(), m.itself("no entry, no snapshot"), "It is a standby, so it does not vote. The leader sends it all data.")
		p.Severity = analyze.Info
	case m.Node.Position.Index == 0 && m.Node.Position.Term == 0 && !m.Layout.OldLog:
		p = check.New("LWC061", m.name(), m.itself("no entry, no snapshot"),
			"Either the node never got data, or the files were lost. It would start empty, and could vote.")
	default:
		return nil
	}
	return check.Problems{p.With(check.BlocksStart)}
}

// checkStaleSoleVoter finds a member whose log ends at a time when it was the only
// voter of a cluster that has more now: it would elect itself without the others.
func checkStaleSoleVoter(g *parting, m *member) check.Problems {
	if c := m.votesIn(); c == nil || g.reference == nil || c.Voters() > 1 || g.reference.Voters() <= 1 {
		return nil
	}
	start := recovery.Action{Op: recovery.Start, Why: "it would serve an old database, alone"}
	return check.Problems{m.unreported().With(check.NeedsResync).Forbids(start)}
}
