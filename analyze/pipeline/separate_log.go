package pipeline

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/startlog"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// adoptSeparateLogs takes the last start from a log that attachLogInputs could not place: its node is in a bundle, or
// only the node's files tell whose it is. Galera's logs hold positions, and remain nodes of their own.
func adoptSeparateLogs(nodes []*analyze.Node, excerpts []*analyze.Excerpt) {
	for _, e := range excerpts {
		if !e.IsOnlyLog() || e.HasGaleraLog() || e.IsBackupLog() {
			continue
		}
		if n := ownerAmong(e, nodes); n != nil {
			adoptLog(&n.Observed, n.System, path.Base(e.Path), e.Log)
			e.IsAdopted = true
		}
	}
}

// ownerAmong returns the node after which a log or its file is named, or the only node for a log
// without a name; nil if there is none.
func ownerAmong(e *analyze.Excerpt, nodes []*analyze.Node) *analyze.Node {
	names := []string{e.Host, e.Name, analyze.Rotated.ReplaceAllString(path.Base(e.Path), "")}
	named := lists.Where(nodes, func(n *analyze.Node) bool {
		return slices.Contains(names, n.Name) || n.Identity.Name != "" && slices.Contains(names, n.Identity.Name)
	})
	switch {
	case len(named) == 1:
		return named[0]
	case len(nodes) == 1 && isUnplacedLog(e):
		return nodes[0]
	}
	return nil
}

// withoutUnplacedLogs returns the cluster without the nodes that are only a log of some member. Their
// findings become those of the cluster, and a failed start precedes the headline.
func withoutUnplacedLogs(c analyze.Cluster, list []*analyze.Excerpt, directories *analyze.Cluster) *analyze.Cluster {
	for _, e := range lists.Where(list, func(e *analyze.Excerpt) bool { return e.IsAdopted || isUnplacedLog(e) }) {
		c.Nodes = lists.Where(c.Nodes, func(n *analyze.Node) bool { return n.Name != e.Name })
		if e.IsAdopted && reportsFailureIn(directories, path.Base(e.Path)) {
			c.Findings = lists.Where(c.Findings, func(f analyze.Finding) bool { return f.Node != e.Name })
		}
		c.Findings = lists.Map(c.Findings, func(f analyze.Finding) analyze.Finding {
			if f.Node == e.Name {
				f.Node, f.Detail, f.Lead = "", e.Name+": "+f.Detail, failedStartLead(e)
			}
			return f
		})
	}
	return &c
}

// reportsFailureIn reports whether the end of a log is explained for the node that it belongs to.
func reportsFailureIn(c *analyze.Cluster, log string) bool {
	return slices.ContainsFunc(c.Nodes, func(n *analyze.Node) bool {
		last := n.Observed.Last
		return last != nil && last.File == log && (last.Cause != nil || last.Error != "")
	})
}

// failedStartLead returns the sentence about a failed start that ends the log, "" if there is none.
func failedStartLead(e *analyze.Excerpt) string {
	run := e.Diagnosis().Run
	if run.State != startlog.Failed || run.Error == nil {
		return ""
	}
	return fmt.Sprintf("%s (%s: \"%s\").", strings.TrimSuffix(run.Summary(), "."), path.Base(e.Path), run.Error.Message())
}

// observeLogOnlyNodes gives a state to the members of a cluster of which only a log was provided, such as a host with an empty data directory.
func (r *run) observeLogOnlyNodes(c *analyze.Cluster) {
	for _, e := range r.excerpts[c.System] {
		n := lists.First(c.Nodes, func(n *analyze.Node) bool { return n.Name == e.Name })
		if n == nil || e.Log == nil || e.IsBackupLog() {
			continue
		}
		adoptLog(&n.Observed, c.System, "log", e.Log)
		if e.IsHost && e.Facts == nil {
			e.Facts = unmountedInCopy(r.sources[e.Input].FS(), e.Dir, n.Observed.History.Failure())
		}
		n.Observed.Facts = e.Facts
		n.Observed.IsDirectoryEmpty = e.Facts != nil
	}
}
