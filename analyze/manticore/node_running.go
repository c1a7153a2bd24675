package manticore

import (
	"path"
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/parse/manticore"
)

// observeServers corrects the forecasts of the hosts whose servers run: what counts there is what they serve.
func observeServers(hosts []*host) {
	parts := analyze.Gather(hosts, func(h *host) []*part { return h.Parts })
	for _, p := range parts {
		p.isLeftBehind = p.hasLostViewToNewHistory(parts)
	}

	for _, h := range lists.Where(hosts, func(h *host) bool { return h.Node.Observed.Running }) {
		h.markIfClosed()
		for name, t := range h.Tables {
			if r := t.Rewind; r != nil && (r.FirstAbsent == 0 || r.FirstAbsent > h.LastReplay[name].from) {
				t.Rewind = nil // the merge followed the start, so the documents are in memory
			}
		}
		for _, p := range lists.Where(h.Parts, (*part).isUp) {
			p.markSupersededLogs(parts)
		}
		h.replay()
	}
}

// hasLostViewToNewHistory reports whether half of the node's last Primary Component has a younger state UUID by now. The node
// cannot be Primary then: that would have rewritten its gvwstate.dat.
func (p *part) hasLostViewToNewHistory(all []*part) bool {
	if p.View == nil || p.Entry == nil {
		return false
	}

	peers := lists.Where(all, func(o *part) bool { return o.Name == p.Name && hasSameNodeList(p, o) })
	moved := lists.Where(peers, func(o *part) bool { return isYounger(o.uuid(), p.uuid()) })

	// A joiner has its old UUID until its SST ends.
	if slices.ContainsFunc(moved, func(o *part) bool { return sameView(p, o) }) {
		return false
	}
	remaining := max(len(peers), len(p.Entry.Nodes)) - len(moved)
	return len(moved) > 0 && 2*remaining <= len(p.View.Members)
}

// markIfClosed tells the model of running servers that searchd is in none of its clusters.
func (h *host) markIfClosed() {
	// The files of a cluster whose directory is not in the copy show nothing.
	mayBeOpen := func(p *part) bool { return p.whyClosed() == "" || p.State == nil && p.replied("status") == "" }
	if len(h.Parts) > 0 && h.Node.Observed.IsUp() && !slices.ContainsFunc(h.Parts, mayBeOpen) {
		h.Node.Observed.MarkStuck(h.Parts[0].whyClosed())
		h.Node.Running = false
	}
}

// markSupersededLogs finds the binlogs from before an SST. A joiner keeps them until its next flush (measured with 29.2.2).
func (p *part) markSupersededLogs(all []*part) {
	h := p.Host
	tookSST := p.tookSST()
	for _, name := range h.tablesWhere(p.Entry.Tables, func(t *table) bool { return len(t.Logs) > 0 }) {
		t := h.Tables[name]
		for _, l := range t.Logs {
			wasReplayed := h.LastReplay[name].files[path.Base(l.file.Path)] == int64(l.Last)
			if tookSST && wasReplayed || p.isFromEarlierHistory(l, all) {
				if l.file.Superseded == nil {
					l.file.Superseded = map[string]bool{}
				}
				l.file.Superseded[name] = true
				t.Rewind = nil
				t.Census = nil
			}
		}
	}
}

// isFromEarlierHistory needs no searchd.log: a node with another state UUID has the same records, and a running peer has the same .meta.
// That shows an SST, and the flush before it has deleted the binlogs of the donor.
func (p *part) isFromEarlierHistory(l tableLog, all []*part) bool {
	meta := p.Host.Tables[l.Name].Meta
	hasSameMeta := func(o *part) bool {
		t := o.Host.Tables[l.Name]
		isSame := t != nil && t.Meta != nil && t.Meta.TID == meta.TID && t.Meta.Created == meta.Created
		return isSame && o != p && runTogether(p, o)
	}
	hasSameRecords := func(o *part) bool { return o.Name == p.Name && o.uuid() != p.uuid() && l.sharesRecordWith(o.Host) }
	return slices.ContainsFunc(all, hasSameMeta) && slices.ContainsFunc(all, hasSameRecords)
}

func (l tableLog) sharesRecordWith(other *host) bool {
	digests := other.digests(l.Name)
	for tid, digest := range l.Digests.All {
		if digests[tid] == digest {
			return true
		}
	}
	return false
}

// supersededLogs returns the binlogs of a table that predate the SST of the running server.
func (h *host) supersededLogs(name string) []tableLog {
	if t := h.Tables[name]; t != nil {
		return lists.Where(t.Logs, func(l tableLog) bool { return l.file.Superseded[name] })
	}
	return nil
}

// The values of a cluster's status variable.
const (
	statusPrimary    = "primary"
	statusNonPrimary = "non-primary"
	statusClosed     = "recovery-required"
)

// replied returns what the running server answered for a status variable of the cluster, "" if it was not asked.
func (p *part) replied(variable string) string {
	seen := &p.Host.Node.Observed
	if !seen.Running || seen.Facts == nil || seen.Facts.Reply == nil || p.Entry == nil {
		return ""
	}
	return seen.Facts.Reply.Values["cluster_"+p.Name+"_"+variable]
}

// keptPower reports whether the host has not been rebooted since before the server's previous run.
func (h *host) keptPower() bool {
	facts := h.Node.Observed.Facts
	if facts == nil || facts.Booted.IsZero() || h.Journal == nil {
		return false
	}
	starts := lists.Where(h.Journal.Lines, func(l manticore.LogLine) bool { return strings.HasPrefix(l.Text, "starting daemon version") })
	if len(starts) < 2 {
		return false
	}
	previous, err := time.Parse(logTime, starts[len(starts)-2].Time)
	return err == nil && previous.After(facts.Booted)
}

// logTime is how searchd writes the time of a line, in the zone of its host.
const logTime = "Mon Jan _2 15:04:05.000 2006"
