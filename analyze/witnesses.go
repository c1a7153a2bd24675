package analyze

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/internal/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/parse"
)

// ServesAlone reports whether the server answered that it runs without replication.
func (o *Observation) ServesAlone() bool {
	e := o.evidence()
	return e.ServesAlone()
}

// CommitBlocker returns what keeps a server that has a quorum from committing, or nil.
func (o *Observation) CommitBlocker() *nodestate.Cause {
	e := o.evidence()
	return e.CommitBlocker()
}

// WitnessPremise returns the premise that a running node serves, according to its reply, its unit and its log.
func (n *Node) WitnessPremise() Premise {
	claim := WitnessesAgree.Of(n.Name)
	e := n.Observed.evidence()
	var evidence []Evidence
	if said := e.Witnesses(); len(said) > 0 {
		evidence = Quote(n.Name, parse.Span{File: ".", Field: "server"}, strings.Join(said, "; "))
	}

	switch gaps := HealthEvidence(n)[0].CheckService(); {
	case len(gaps) == 0:
		return claim.Shown(n.Name+" serves ("+strings.Join(e.Witnesses(), "; ")+")", evidence)
	case gaps[0].IsUnseen, !e.Running:
		return claim.Unknown(gaps.String(), evidence...)
	default:
		return claim.Contradicted(gaps.String(), evidence...)
	}
}

// ServesApart reports whether a Galera server answered that its Primary Component has no other member, while another of the nodes serves.
func (n *Node) ServesApart(nodes []*Node) bool {
	e := n.Observed.evidence()
	return e.IsOnlyMember() && slices.ContainsFunc(nodes, func(peer *Node) bool {
		return peer != n && peer.Observed.IsUp() && peer.Observed.State() == StateServing
	})
}

// reportDisagreements reports the servers that serve according to one witness, and not according to another.
func (c *Cluster) reportDisagreements() {
	for _, n := range c.Nodes {
		if e := n.Observed.evidence(); e.Disagreement() != "" {
			p := n.WitnessPremise()
			c.addLead("LWX016", p.Text+".", "Collect again in a minute. If nothing has changed, read the journal of its unit.", p.Evidence)
			c.Findings[len(c.Findings)-1].Impact.Harmless = "it concerns the server, not the data"
		}
		if n.ServesApart(c.Nodes) && len(c.Histories) <= 1 { // a fork has findings of its own
			evidence := Quote(n.Name, parse.Span{File: ".", Field: "wsrep_cluster_size"}, "1")
			c.addLead("LWX016", n.Name+" serves as a cluster of its own, apart from the other serving nodes.", "Keep clients away from it.", evidence)
			c.Findings[len(c.Findings)-1].Impact.Harmless = "the plan states what the running servers may have committed"
		}
	}
}
