package analyze

import (
	"fmt"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/parse"
)

// A StartFailure is a cause outside the data that will also end the next start.
type StartFailure struct {
	Nodes []string // on which the cause has to be removed
	Fix   string   // an imperative sentence
}

// A loggedCause is a cause with the node whose log has it.
type loggedCause struct {
	node *Node
	file string
	*Cause
}

// diagnoseStarts finds the causes of failed starts in the logs of all nodes. A certain cause
// in a node's own log counts most, then that in a donor's or a peer's log, then a probable one.
func (c *Cluster) diagnoseStarts() {
	if c.Unread != nil {
		return
	}
	var certain, probable, donors, peers []loggedCause
	for _, n := range c.Nodes {
		o := &n.Observed
		switch own := n.ownCause(); {
		case own == nil || c.hasLeadFromLog(n):
		case own.Probable:
			probable = append(probable, loggedCause{n, o.Last.File, own})
		default:
			certain = append(certain, loggedCause{n, o.Last.File, own})
		}
		if o.Backup != nil && o.Backup.Cause != nil && c.hasFailedJoiner() {
			donors = append(donors, loggedCause{n, o.Backup.File, o.Backup.Cause})
		}
		if o.Last != nil && o.Last.PeerCause != nil && !o.Last.PeerCause.Probable && c.hasFailedJoiner() {
			peers = append(peers, loggedCause{n, o.Last.File, o.Last.PeerCause})
		}
	}
	manual := lists.Where(c.Findings, func(f Finding) bool { return f.Remedy != "" })
	for _, fix := range lists.Distinct(manual, func(f Finding) string { return f.Remedy }) {
		same := lists.Where(manual, func(f Finding) bool { return f.Remedy == fix })
		c.StartFailures = append(c.StartFailures, StartFailure{Nodes: lists.Map(same, func(f Finding) string { return f.Node }), Fix: fix})
	}
	explained := slices.ContainsFunc(c.Findings, func(f Finding) bool { return f.Lead != "" })
	switch {
	case len(certain) > 0:
		c.addStartFailures(certain, "The last start of %s failed")
	case explained: // a check of the option files has the cause
	case len(donors) > 0:
		c.addStartFailures(donors, "The SST from %s failed")
	case len(peers) > 0:
		c.addStartFailures(peers, "A node could not join %s")
	default:
		c.addStartFailures(lists.Where(probable, c.hadPeersUp), "The last start of %s failed")
	}
}

// ownCause returns why the last start of a node failed, unless the forecast from its files
// explains that already.
func (n *Node) ownCause() *Cause {
	refused := n.Position.Bound != None && n.Start.Outcome != Clean && !n.Start.Joins
	if n.Observed.Last == nil || n.Observed.IsUp() || refused {
		return nil
	}
	return n.Observed.Last.Cause
}

// hasLeadFromLog reports whether a check has explained the line that ended a node's last start.
func (c *Cluster) hasLeadFromLog(n *Node) bool {
	return slices.ContainsFunc(c.Findings, func(f Finding) bool {
		return f.Node == n.Name && f.Lead != "" && slices.ContainsFunc(f.Evidence, func(e Evidence) bool { return e.File == n.Observed.Last.File })
	})
}

// hasFailedJoiner reports whether a node may still be unable to join. Otherwise a failure
// in a donor's log is history.
func (c *Cluster) hasFailedJoiner() bool {
	return c.Verdict.Provisional || slices.ContainsFunc(c.Nodes, func(n *Node) bool {
		last := n.Observed.Last
		return n.Position.Bound == None && n.Role != "arbitrator" || last != nil && !last.WasUp
	})
}

// hadPeersUp reports whether a probable cause is more than the silence of peers that were off.
func (c *Cluster) hadPeersUp(cause loggedCause) bool {
	if !cause.BlamesPeers || c.Verdict.Provisional {
		return true
	}
	return slices.ContainsFunc(c.Nodes, func(peer *Node) bool {
		last := peer.Observed.Last
		loggedLater := last != nil && last.WasUp && last.Start.Before(cause.Time) && last.End.After(cause.Time)
		return peer != cause.node && (peer.Observed.IsUp() && peer.Observed.State() != StateNoQuorum || loggedLater)
	})
}

// addStartFailures reports each distinct cause once. subject is a format for its nodes.
func (c *Cluster) addStartFailures(causes []loggedCause, subject string) {
	for _, clause := range lists.Distinct(causes, func(x loggedCause) string { return x.Clause }) {
		same := lists.Where(causes, func(x loggedCause) bool { return x.Clause == clause })
		nodes := lists.Map(same, func(x loggedCause) string { return x.node.Name })
		first := same[0]
		sentence := fmt.Sprintf(subject, prose.Join(nodes)) + prose.Either(first.Probable, ", probably", "") + " because " + clause
		evidence := Gather(same, func(x loggedCause) []Evidence {
			return Quote(x.node.Name, parse.Span{File: x.file, Offset: x.Offset}, x.Quote)
		})
		var found Findings
		found.Add("LWX007", "", evidence, "%s. %s", sentence, first.Fix)
		found.Found[0].Lead = fmt.Sprintf("%s (%s: \"%s\").", sentence, path.Base(first.file), first.Quote)
		if first.BlamesPeers { // the line of a timeout adds nothing
			found.Found[0].Lead = sentence + "."
		}
		c.Findings = append(c.Findings, found.Found...)
		c.StartFailures = append(c.StartFailures, StartFailure{Nodes: nodes, Fix: first.Fix})
	}
}
