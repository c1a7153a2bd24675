package manticore

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/lists"
)

// prove returns the proof for the cluster of a plan that bootstraps it from base. written
// are the hosts that get a directory. It adds to Plan.Unproven what the gate cannot see:
// the problems of discarded nodes, and tables that could not be compared.
func (g *group) prove(p *analyze.Plan, base *member, written []*directory) (proof analyze.Proof) {
	for _, m := range g.members {
		kept := slices.ContainsFunc(written, func(d *directory) bool { return d.host == m.Host })
		if kept {
			proof.Kept = append(proof.Kept, m.name())
		} else {
			proof.Discarded = append(proof.Discarded, m.name())
		}
		if !g.isCompared(p, base, m) {
			p.Unproven = cmp.Or(p.Unproven, fmt.Sprintf("the tables of %s and %s cannot be compared", m.name(), base.name()))
		}
		open := lists.Where(m.Problems, func(x check.Problem) bool { return !g.handles(x, m, base) })
		for _, x := range m.Problems {
			if !slices.ContainsFunc(open, func(o check.Problem) bool { return o.ID == x.ID }) {
				proof.Handle(m.name(), x.ID)
			}
		}
		if ahead := check.Problems(open).With(mayBeAhead); len(ahead) > 0 && !kept && m.Member != "no" {
			p.Unproven = cmp.Or(p.Unproven, ahead[0].Impact.LossUnknown)
		}
	}
	for _, x := range g.problems.With(rewritten | replacedByTransfer) {
		proof.Handle(x.Node, x.ID)
	}
	return proof
}

// isCompared reports whether the base holds all that a member holds, or Plan.Loses has the rest.
func (g *group) isCompared(p *analyze.Plan, base, m *member) bool {
	if m == base || m.Member == "no" || g.relate(base, m).OK {
		return true
	}
	counted := !slices.ContainsFunc(m.Tables, func(name string) bool { t := m.Host.Tables[name]; return t != nil && !t.Known })
	return counted && g.relate(base, m).Truncate == "" || slices.ContainsFunc(p.Loses, func(l analyze.Loss) bool { return l.Node == m.name() })
}

// handles reports whether a plan from base repairs a problem of m, or lists its loss.
func (g *group) handles(x check.Problem, m, base *member) bool {
	switch {
	case x.Has(check.NeedsFix | rewritten):
		return true
	case m == base:
		return x.Loss != nil || x.Has(unservedTable) // directory.short lists the table
	case x.Has(mayBeAhead):
		s, ok := g.surviving() // Plan.Loses has all that its cache received
		listed := ok && s.member != base && m.Cache != nil && m.Cache.Last <= s.last
		return listed && !x.Has(blocksVerdict)
	}
	return x.Has(replacedByTransfer)
}

// unknownLoss returns the first reason why the loss in this cluster is unknown, "" if there is
// none. The gate sees one cluster, and a plan also restarts the others on the same hosts.
func (g *group) unknownLoss(proof analyze.Proof) string {
	return lists.First(g.allProblems(), func(x check.Problem) bool {
		handled := slices.Contains(proof.Handled, analyze.FindingRef{ID: x.ID, Node: x.Node})
		return x.Impact.LossUnknown != "" && !handled && slices.Contains(proof.Kept, x.Node)
	}).Impact.LossUnknown
}
