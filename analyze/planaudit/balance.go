package planaudit

import (
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/audit"
)

// A Scale makes the balances of the plans of one cluster.
type Scale struct {
	cluster *analyze.Cluster
	ledger  audit.Ledger
}

// NewScale reads the evidence of a cluster once.
func NewScale(c *analyze.Cluster) *Scale { return &Scale{cluster: c, ledger: ledgerOf(c, false)} }

// Weigh returns the balance of a plan, and those of its missing ranges for which the plan lists no loss.
func (s *Scale) Weigh(p *analyze.Plan) (balance, unlisted audit.Balance) {
	described := describe(s.cluster, p)
	balance = balanceOf(&s.ledger, p, &described)
	return balance, balance.Unlisted(&s.ledger, &described)
}

// balanceOf returns none for a plan that only asks for something: it has no result.
func balanceOf(l *audit.Ledger, p *analyze.Plan, described *audit.Plan) audit.Balance {
	if len(p.Fates) == 0 {
		return nil
	}
	return audit.BalanceOf(l, described)
}

// withLeftovers adds the directories that earlier recoveries have set aside on the host of a node.
// One that its family has read as a sibling is listed once, with what the comparison of the leftovers has found.
func withLeftovers(all []audit.Loose, n *analyze.Node) []audit.Loose {
	if n.Observed.Leftovers == nil {
		return all
	}

	for _, l := range n.Observed.Leftovers.Others {
		all = slices.DeleteFunc(all, func(x audit.Loose) bool { return x.Directory != "" && path.Base(x.Directory) == path.Base(l.Name) })
		all = append(all, audit.Loose{Holding: audit.Holding{
			Source: audit.Leftover, Name: l.Name, Directory: l.Name, History: l.Position.History, First: min(1, l.Position.Index), Last: l.Position.Index,
			Term: l.Position.Term, IsRedundant: l.IsRedundant,
		}})
	}
	return all
}
