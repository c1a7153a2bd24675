package galera

import (
	"cmp"
	"fmt"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/logs/serverlog"
)

// A logHistory is what earlier starts in a log mean for the data, whatever became of the last one.
type logHistory struct {
	ahead *aheadOfGroup // the last time

	primary      galera.UUID // of the last Primary Component
	primarySeqno int64       // the last that is known in it
	abandoned    galera.UUID // of an earlier Primary Component that had got further than its successor began
	abandonedAt  int64
	renewal      serverlog.Event    // with the UUID of that successor
	local        serverlog.Position // before the current state transfer
}

// An aheadOfGroup is a join of a node whose seqno was above that of the group.
type aheadOfGroup struct {
	event         serverlog.Event
	own, group    int64
	isOtherUUID   bool
	isOverwritten bool // by an SST since
	overwrite     serverlog.Event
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
			h.ahead.isOverwritten, h.ahead.overwrite = true, *e
		}
	case serverlog.Synced:
		if h.ahead != nil && !h.ahead.isOverwritten && end.seqno >= h.ahead.own { // the cluster continued from its data
			h.ahead = nil
		}
	}
	isPrimary := e.Kind == serverlog.Synced || e.Kind == serverlog.ClusterView && e.To == "primary"
	if isPrimary && !end.uuid.IsZero() && end.uuid != h.primary {
		if !h.primary.IsZero() && h.primarySeqno > max(end.seqno, 1) {
			h.abandoned, h.abandonedAt, h.renewal = h.primary, h.primarySeqno, end.source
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

// quoteEarlierLoss quotes what the history in the node's log means for its data, and returns that as a sentence, or "".
func (r *remnant) quoteEarlierLoss(logs *recovery.LogReading) string {
	h, a := r.history, r.history.ahead
	subject := cmp.Or(prose.Join(logs.Labels(r.Excerpt)), "A node")
	switch {
	case a == nil && h.abandoned.IsZero():
		return ""
	case a == nil:
		r.quoteLine(logs, h.renewal.Span, h.renewal.Time, "Earlier lines have the cluster UUID "+h.abandoned.String()+".", false)
		return fmt.Sprintf("%s changed its cluster UUID after %s: check that the earlier data is still there.", subject, prose.Seqno(h.abandonedAt))
	}

	positions := fmt.Sprintf("The node was at %s, and the group at %s.", prose.Seqno(a.own), prose.Seqno(a.group))
	r.quoteLine(logs, a.event.Span, a.event.Time, positions, false)

	lead := fmt.Sprintf("%s was %s ahead of the cluster", subject, prose.Count(a.own-a.group, "transaction"))
	if a.isOtherUUID {
		lead = fmt.Sprintf("%s was at %s, and met another cluster UUID at %s", subject, prose.Seqno(a.own), prose.Seqno(a.group))
	}
	if !a.isOverwritten {
		return lead + ". Copy its data directory before it starts again: an SST would overwrite it."
	}

	r.quoteLine(logs, a.overwrite.Span, a.overwrite.Time, "An SST replaced the node's data.", false)
	return lead + ", and an SST has overwritten it: look for its writes in backups and binary logs."
}

// quoteHistories quotes the lines with a lasting effect on the data, adds findings about earlier starts, and returns sentences for the headline.
func quoteHistories(c *analyze.Cluster, nodes []*remnant, logs *recovery.LogReading) (sentences []string) {
	const mostShown = 2
	for _, r := range nodes {
		if s := r.log.Inconsistent; s != nil {
			r.quoteLine(logs, s.Span, time.Time{}, "The node left the cluster as inconsistent. Do not bootstrap it.", false)
		}
		if u := r.log.Unreplicated; u != nil {
			r.quoteLine(logs, u.Span, time.Time{}, "This run shows no replication. No seqno counts what was written in it.", false)
		}

		text := r.quoteEarlierLoss(logs)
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
	return sentences
}
