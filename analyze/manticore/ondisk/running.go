package ondisk

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// ObserveServers corrects the forecasts of the hosts whose servers run: what counts there is what they serve.
func ObserveServers(hosts []*Host) {
	parts := analyze.Gather(hosts, func(h *Host) []*Part { return h.Parts })
	for _, p := range parts {
		p.IsLeftBehind = p.hasLostViewToNewHistory(parts)
	}

	for _, h := range lists.Where(hosts, func(h *Host) bool { return h.Node.Observed.Running }) {
		h.completeReply()
		h.markIfClosed()
		for name, t := range h.Tables {
			if r := t.Rewind; r != nil && (r.FirstAbsent == 0 || r.FirstAbsent > h.LastReplay[name].from) {
				t.Rewind = nil // the merge followed the start, so the documents are in memory
			}
		}
		h.ReplayLogs()
	}
}

// hasLostViewToNewHistory reports whether half of the node's last Primary Component has a younger state UUID by now. The node
// cannot be Primary then: that would have rewritten its gvwstate.dat.
func (p *Part) hasLostViewToNewHistory(all []*Part) bool {
	if p.View == nil || p.Entry == nil {
		return false
	}

	peers := lists.Where(all, func(o *Part) bool { return o.Name == p.Name && HasSameNodeList(p, o) })
	moved := lists.Where(peers, func(o *Part) bool { return IsYounger(o.HistoryUUID(), p.HistoryUUID()) })

	// A joiner has its old UUID until its SST ends.
	if slices.ContainsFunc(moved, func(o *Part) bool { return SameView(p, o) }) {
		return false
	}
	remaining := max(len(peers), len(p.Entry.Nodes)) - len(moved)
	return len(moved) > 0 && 2*remaining <= len(p.View.Members)
}

// markIfClosed tells the model of running servers that searchd is in none of its clusters.
func (h *Host) markIfClosed() {
	// The files of a cluster whose directory is not in the copy show nothing.
	mayBeOpen := func(p *Part) bool { return p.whyClosed() == "" || p.State == nil && p.Replied("status") == "" }
	if len(h.Parts) > 0 && h.Node.Observed.IsUp() && !slices.ContainsFunc(h.Parts, mayBeOpen) {
		h.Node.Observed.MarkStuck(h.Parts[0].whyClosed())
		h.Node.Running = false
	}
}

// The values of a cluster's status variable.
const (
	StatusPrimary    = "primary"
	StatusNonPrimary = "non-primary"
	StatusClosed     = "recovery-required"
)

// Replied returns what the running server answered for a status variable of the cluster, "" if it was not asked.
func (p *Part) Replied(variable string) string {
	seen := &p.Host.Node.Observed
	if !seen.Running || seen.Facts == nil || seen.Facts.Reply == nil || p.Entry == nil {
		return ""
	}
	return seen.Facts.Reply.Values["cluster_"+p.Name+"_"+variable]
}

// LogTime is how searchd writes the time of a line, in the zone of its host.
const LogTime = "Mon Jan _2 15:04:05.000 2006"
