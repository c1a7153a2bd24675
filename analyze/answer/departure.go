package answer

import (
	"cmp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// A guideRule is a rule of a vendor's guide that a finding shows to be wrong for this outage.
type guideRule struct {
	id      string
	reason  string // NODE stands for the node of the finding
	applies func(c *analyze.Cluster, n *analyze.Node) bool
}

// guideRules are ordered by what following the guide would cost. The guides are Manticore's "Cluster recovery" and
// "Restarting a cluster", doc/restore-db.md of cowsql/go-cowsql (A.3, C.1.1), and Galera's flag safe_to_bootstrap.
var guideRules = []guideRule{
	{"LWM024", "Manticore's manual would pick NODE, but its seqno is from an earlier stop.", isNotBase},
	{"LWM026", "Ignore safe_to_bootstrap: 1 on NODE: the tables decide.", isNotBase},
	{"LWG018", "Ignore safe_to_bootstrap: 1 on NODE: that node is behind.", isBehind},
	{"LWG018", "Ignore safe_to_bootstrap: 1 on NODE: its position is unknown.", hasNoPosition},
	{"LWG018", "Ignore safe_to_bootstrap: 1 on NODE: the flag does not show that fault.", hasFault},
	{"LWC062", "Do not go by the highest index: on NODE it belongs to an older term.", isNotBase},
	{"LWC011", "Deleting the segment that the server rejects would not close the gap.", repairsWithoutLoss},
	{"LWM038", "Do not use --new-cluster-force: it can reset the cluster UUID.", keepsSeqno},
	{"LWM046", "Without an edit of manticore.json, others could bootstrap themselves.", editsOthers},
}

func isNotBase(c *analyze.Cluster, n *analyze.Node) bool { return c.Plans[0].Base != n.Name }

func isBehind(c *analyze.Cluster, n *analyze.Node) bool {
	base := nodeOrEmpty(c, c.Plans[0].Base).Position
	return n.Position.Bound == analyze.Exact && n.Position.History == base.History && n.Position.Index < base.Index
}

func hasNoPosition(c *analyze.Cluster, n *analyze.Node) bool {
	return isNotBase(c, n) && n.Position.Bound != analyze.Exact
}

func hasFault(c *analyze.Cluster, n *analyze.Node) bool {
	_, ok := faultOf(c, n)
	return ok && isNotBase(c, n)
}

func repairsWithoutLoss(c *analyze.Cluster, n *analyze.Node) bool {
	p := &c.Plans[0]
	return len(p.Loses) == 0 && p.FateOf(n.Name) != analyze.FateUnused && !p.FateOf(n.Name).IsReplaced()
}

// keepsSeqno reports whether the steps write the seqno of a crashed base, without which no start keeps the cluster UUID.
func keepsSeqno(c *analyze.Cluster, n *analyze.Node) bool {
	p := &c.Plans[0]
	isSeqno := func(line string) bool { return strings.HasPrefix(line, "seqno:") && !strings.HasSuffix(line, "-1") }
	return p.Base == n.Name && slices.ContainsFunc(p.Commands, func(c analyze.Command) bool {
		return c.On(n.Name) && c.Work != nil && slices.ContainsFunc(c.Spec.Object.Sets, isSeqno)
	})
}

func editsOthers(c *analyze.Cluster, _ *analyze.Node) bool {
	p := &c.Plans[0]
	isRegistry := func(file string) bool { return strings.HasSuffix(file, "manticore.json") }
	return slices.ContainsFunc(p.Commands, func(c analyze.Command) bool {
		return !c.On(p.Base) && c.Work != nil && slices.ContainsFunc(c.Spec.Object.Files, isRegistry)
	})
}

// departure returns why the plan of an answer does not follow the vendor's guide, "" if no finding speaks against the guide.
func departure(c *analyze.Cluster) string {
	if !c.Answer.Kind.HasPlan() || len(c.Plans) == 0 || c.Plans[0].Restored {
		return ""
	}

	for _, rule := range guideRules {
		for _, f := range c.Findings {
			if f.ID == rule.id && rule.applies(c, nodeOrEmpty(c, f.Node)) {
				return strings.Replace(rule.reason, "NODE", prose.Name(f.Node), 1)
			}
		}
	}
	return ""
}

// nodeOrEmpty returns an empty node if there is none, as for a finding about the whole cluster.
func nodeOrEmpty(c *analyze.Cluster, name string) *analyze.Node {
	return cmp.Or(recovery.NodeNamed(c, name), &analyze.Node{Name: name})
}
