package galera

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/serverlog"
)

// A logHistory is what earlier starts in a log mean for the data, whatever became of the last one.
type logHistory struct {
	ahead *aheadOfGroup // the last time

	primary      galera.UUID // of the last Primary Component
	primarySeqno int64       // the last that is known in it
	abandoned    galera.UUID // of an earlier Primary Component that had got further than its successor began
	abandonedAt  int64
	local        serverlog.Position // before the current state transfer
}

// An aheadOfGroup is a join of a node whose seqno was above that of the group.
type aheadOfGroup struct {
	event         serverlog.Event
	own, group    int64
	isOtherUUID   bool
	isOverwritten bool // by an SST since
}

// follow takes the next event, and the node's position after it.
func (h *logHistory) follow(e *serverlog.Event, end *logEnd) {
	switch e.Kind {
	case serverlog.HistoryAhead:
		if e.First > e.Last {
			h.ahead = &aheadOfGroup{event: *e, own: e.First, group: e.Last}
		}
	case serverlog.TransferRequired:
		h.local = e.Position
		if e.Other.Set && e.Other.Seqno >= 0 && e.Position.Seqno > e.Other.Seqno {
			h.ahead = &aheadOfGroup{event: *e, own: e.Position.Seqno, group: e.Other.Seqno, isOtherUUID: e.Position.UUID != e.Other.UUID}
		}
	case serverlog.SSTReceived, serverlog.SSTInstalled: // for an IST, the script reports the node's own position
		if h.ahead != nil && e.Position.Seqno >= 0 && e.Position != h.local {
			h.ahead.isOverwritten = true
		}
	case serverlog.Synced:
		if h.ahead != nil && !h.ahead.isOverwritten && end.seqno >= h.ahead.own { // the cluster continued from its data
			h.ahead = nil
		}
	}
	isPrimary := e.Kind == serverlog.Synced || e.Kind == serverlog.ClusterView && e.To == "primary"
	if isPrimary && !end.uuid.IsZero() && end.uuid != h.primary {
		if !h.primary.IsZero() && h.primarySeqno > max(end.seqno, 1) {
			h.abandoned, h.abandonedAt = h.primary, h.primarySeqno
		}
		h.primary, h.primarySeqno = end.uuid, end.seqno
	}
	if end.uuid == h.primary {
		h.primarySeqno = max(h.primarySeqno, end.seqno)
	}
}

// hasUnsharedWrites reports whether the node was ahead of its cluster, and still has that data.
func (r *remnant) hasUnsharedWrites() bool {
	return r.history.ahead != nil && !r.history.ahead.isOverwritten
}

// earlierLoss returns what the history in the node's log means for its data, or "".
func (r *remnant) earlierLoss() string {
	h, a := r.history, r.history.ahead
	if a == nil {
		return prose.If(!h.abandoned.IsZero(), "The cluster UUID of %s changed after %s: check that the earlier data is still there.",
			r.Name, prose.Seqno(h.abandonedAt))
	}
	lead := fmt.Sprintf("%s was %s ahead of the cluster", r.Name, prose.Count(a.own-a.group, "transaction"))
	if a.isOtherUUID {
		lead = fmt.Sprintf("%s was at %s, and joined another cluster UUID at %s", r.Name, prose.Seqno(a.own), prose.Seqno(a.group))
	}
	lead += prose.If(!a.event.Time.IsZero(), " on %s", a.event.Time.Format("2006-01-02"))
	if a.isOverwritten {
		return lead + ", and an SST has overwritten it: look for its writes in backups and binary logs."
	}
	return lead + ". Copy its data directory before it starts again: an SST would overwrite it."
}

// reportHistory adds the findings about earlier starts and separate Primary Components, and returns them as sentences for the headline.
func reportHistory(c *analyze.Cluster, nodes []*remnant) string {
	var sentences []string
	if text := separatePrimaries(nodes); text != "" {
		sentences = append(sentences, text)
	}
	const mostShown = 2
	for _, r := range nodes {
		text := r.earlierLoss()
		if text == "" {
			continue
		}
		f := analyze.Finding{ID: "LWG110", Node: r.Name, Detail: text, IsOfLog: true, Severity: analyze.Warning}
		f.Impact.Harmless = "it concerns an earlier start, not data that a plan keeps"
		if a := r.history.ahead; a != nil {
			f.Evidence = analyze.Quote(r.Name, a.event.Span, fmt.Sprintf("the node at %s, the group at %s", prose.Seqno(a.own), prose.Seqno(a.group)))
		}
		c.Findings = append(c.Findings, f)
		if len(sentences) < mostShown || r.hasUnsharedWrites() {
			sentences = append(sentences, text)
		}
	}
	return strings.Join(sentences, " ")
}

// separatePrimaries returns a sentence if the logs end in Primary Components of several cluster UUIDs, or "".
func separatePrimaries(nodes []*remnant) string {
	serving := lists.Where(nodes, func(r *remnant) bool { return !r.history.primary.IsZero() && r.mayServe(nodes) })
	if !slices.ContainsFunc(serving, func(r *remnant) bool { return r.history.primary != serving[0].history.primary }) {
		return ""
	}
	return fmt.Sprintf("The logs show a split brain: %s were Primary under different cluster UUIDs, and each side may have writes of its own. "+
		"Copy the data of each side before a node joins another.", remnantNames(serving))
}
