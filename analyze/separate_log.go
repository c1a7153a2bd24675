package analyze

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/internal/diagnosis/startlog"
)

// adoptSeparateLogs takes the last start from a log that attachLogInputs could not place: its node is in a bundle, or
// only the node's files tell whose it is. Galera's logs hold positions, and remain nodes of their own.
func adoptSeparateLogs(nodes []*Node, excerpts []*Excerpt) {
	for _, e := range excerpts {
		if !e.isOnlyLog() || e.HasGaleraLog() || e.IsBackupLog() {
			continue
		}
		if n := e.ownerAmong(nodes); n != nil {
			n.Observed.adoptLog(n.System, path.Base(e.Path), e.Log)
			e.isAdopted = true
		}
	}
}

// ownerAmong returns the node after which a log or its file is named, or the only node for a log
// without a name; nil if there is none.
func (e *Excerpt) ownerAmong(nodes []*Node) *Node {
	names := []string{e.Host, e.Name, rotated.ReplaceAllString(path.Base(e.Path), "")}
	named := lists.Where(nodes, func(n *Node) bool {
		return slices.Contains(names, n.Name) || n.Identity.Name != "" && slices.Contains(names, n.Identity.Name)
	})
	switch {
	case len(named) == 1:
		return named[0]
	case len(nodes) == 1 && e.isUnplacedLog():
		return nodes[0]
	}
	return nil
}

// withoutUnplacedLogs returns the cluster without the nodes that are only a log of some member. Their
// findings become those of the cluster, and a failed start precedes the headline.
func (c Cluster) withoutUnplacedLogs(list []*Excerpt, directories *Cluster) *Cluster {
	for _, e := range lists.Where(list, func(e *Excerpt) bool { return e.isAdopted || e.isUnplacedLog() }) {
		c.Nodes = lists.Where(c.Nodes, func(n *Node) bool { return n.Name != e.Name })
		if e.isAdopted && directories.reportsFailureIn(path.Base(e.Path)) {
			c.Findings = lists.Where(c.Findings, func(f Finding) bool { return f.Node != e.Name })
		}
		c.Findings = lists.Map(c.Findings, func(f Finding) Finding {
			if f.Node == e.Name {
				f.Node, f.Detail, f.Lead = "", e.Name+": "+f.Detail, e.failedStartLead()
			}
			return f
		})
	}
	return &c
}

// reportsFailureIn reports whether the end of a log is explained for the node that it belongs to.
func (c *Cluster) reportsFailureIn(log string) bool {
	return slices.ContainsFunc(c.Nodes, func(n *Node) bool {
		last := n.Observed.Last
		return last != nil && last.File == log && (last.Cause != nil || last.Error != "")
	})
}

// failedStartLead returns the sentence about a failed start that ends the log, "" if there is none.
func (e *Excerpt) failedStartLead() string {
	run := e.Diagnosis().Run
	if run.State != startlog.Failed || run.Error == nil {
		return ""
	}
	return fmt.Sprintf("%s (%s: \"%s\").", strings.TrimSuffix(run.Summary(), "."), path.Base(e.Path), run.Error.Message())
}

// observeLogOnlyNodes gives a state to the members of a cluster of which only a log was provided, such as a host with an empty data directory.
func (r *run) observeLogOnlyNodes(c *Cluster) {
	for _, e := range r.excerpts[c.System] {
		n := lists.First(c.Nodes, func(n *Node) bool { return n.Name == e.Name })
		if n == nil || e.Log == nil || e.IsBackupLog() {
			continue
		}
		n.Observed.adoptLog(c.System, "log", e.Log)
		if e.isHost && e.facts == nil {
			e.facts = unmountedInCopy(r.sources[e.Input].FS(), e.dir, n.Observed.history.Failure())
		}
		n.Observed.Facts = e.facts
		n.Observed.isDirectoryEmpty = e.facts != nil
	}
}
