package galera

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/startlog"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/logs/serverlog"
)

// A logEnd is where the events of a log leave its node.
type logEnd struct {
	uuid      galera.UUID
	seqno     int64 // -1 if no line tells
	isExact   bool  // nothing was written after seqno
	isStopped bool  // the position is that of a clean stop
	leftAt    int64 // the seqno at which it left the group, -1 while it is a member
	isMember  bool  // it has joined a Primary Component in this run
	isSynced  bool  // since it last joined

	source  serverlog.Event // the message that has seqno
	leaving serverlog.Event // the one that has leftAt

	// isRecovered means that the log ends with the result of --wsrep-recover, and no start follows.
	isRecovered bool

	// views are the primary views since it last joined.
	views   []serverlog.Event
	moments []analyze.Moment
}

// readLog follows the positions that the server printed.
func (r *remnant) readLog() {
	log, _ := serverlog.Read(bytes.NewReader(r.Log), "log") // reading from memory does not fail
	r.log, r.end = ondisk.NewErrorLog(log), logEnd{seqno: -1, leftAt: -1}
	for _, e := range log.All() {
		uuid, seqno := r.end.uuid, r.end.seqno
		r.end.follow(&e)
		if hasMoved := r.end.uuid != uuid || r.end.seqno != seqno; hasMoved && e.Kind != serverlog.ShutdownComplete {
			r.end.source = e
		}
		r.end.addMoment(&e)
		r.history.follow(&e, &r.end)
	}
	if r.end.seqno >= 0 && !r.end.uuid.IsZero() {
		r.uuid, r.seqno, r.from = r.end.uuid, r.end.seqno, "the log"
	}
	r.ended = r.end.isExact && r.log.Inconsistent == nil && r.log.Unreplicated == nil && r.log.Unfinished == nil
	r.node.Identity.Name = r.log.Name
	if !r.log.UUID.IsZero() {
		r.node.Identity.UUID = r.log.UUID.String()
	}
	if s := r.log.Inconsistent; s != nil {
		r.Add("LWG007", r.Name, analyze.Quote(r.Name, s.Span, s.Quote), "It left the cluster as inconsistent. Do not bootstrap it; it needs an SST.")
	}
}

// reportUnreplicatedRun reports a run without Galera, which is a fault only in a member of a cluster.
func (r *remnant) reportUnreplicatedRun() {
	if u := r.log.Unreplicated; u != nil {
		r.Add("LWG069", r.Name, analyze.Quote(r.Name, u.Span, u.Quote), "It accepted clients without Galera, so it may have writes that no seqno counts.")
	}
}

func (l *logEnd) follow(e *serverlog.Event) {
	uuid, _ := galera.ParseUUID(e.Position.UUID)
	hasPosition := e.Position.Set && !uuid.IsZero() && e.Position.Seqno >= 0

	switch e.Kind {
	case serverlog.RecoveredPosition:
		l.isRecovered = hasPosition
	case serverlog.Start, serverlog.StartPosition, serverlog.SavedState, serverlog.Shift:
		l.isRecovered = false
	}

	switch e.Kind {
	case serverlog.Start:
		l.isMember, l.isSynced, l.leftAt = false, false, -1
	case serverlog.SavedState:
		if hasPosition {
			l.uuid, l.seqno, l.isExact, l.isStopped = uuid, e.Position.Seqno, true, true
		}
	case serverlog.RecoveredPosition, serverlog.StartPosition: // the start script passes the first as the second
		isSameStop := l.isStopped && l.uuid == uuid // InnoDB may trail grastate.dat by view changes
		switch {
		case l.isMember && e.Flag: // an IST may follow
		case hasPosition && !(isSameStop && e.Position.Seqno <= l.seqno):
			l.uuid, l.seqno, l.isExact, l.isStopped = uuid, e.Position.Seqno, true, false
		case e.Kind == serverlog.RecoveredPosition && !hasPosition && !l.isStopped:
			l.isExact = false
		}
	case serverlog.Component:
		if e.Flag {
			l.isMember, l.isExact, l.isStopped, l.leftAt = true, false, false, -1
		}
	case serverlog.Connected:
		l.isExact, l.isStopped, l.views = false, false, nil
		if uuid != l.uuid && !uuid.IsZero() {
			l.uuid, l.seqno = uuid, -1
		}
	case serverlog.ISTReceived, serverlog.SSTReceived, serverlog.SSTInstalled, serverlog.ProviderPaused:
		if l.isExact, l.isStopped = false, false; hasPosition {
			l.uuid, l.seqno = uuid, e.Position.Seqno
		}
	case serverlog.Quorum: // Galera 3 prints no other line with the group's UUID
		if !uuid.IsZero() && uuid != l.uuid {
			l.uuid, l.seqno = uuid, -1
		}
	case serverlog.Synced:
		l.isExact, l.isStopped, l.isSynced = false, false, true
	case serverlog.ClusterView, serverlog.RecoveredView:
		l.followView(e, uuid, hasPosition)
	case serverlog.Shift:
		l.followShift(e)
	case serverlog.ShutdownComplete:
		if l.isSynced && l.leftAt >= 0 && !l.uuid.IsZero() {
			l.seqno, l.isExact, l.isStopped = l.leftAt, true, true
			l.source = l.leaving
		}
		l.isMember = false
	case serverlog.Aborting, serverlog.Signal, serverlog.Assertion, serverlog.ApplyFailed:
		l.isSynced = false
	}
}

// followView takes the position of a view, which an applier prints once it has committed all before it.
func (l *logEnd) followView(e *serverlog.Event, uuid galera.UUID, hasPosition bool) {
	if !hasPosition {
		return
	}
	if e.To == "primary" {
		l.views = append(l.views, *e)
		l.isExact, l.isStopped = false, false
	}
	if e.To == "primary" || l.isSynced {
		l.uuid, l.seqno = uuid, e.Position.Seqno
	}
}

// followShift notes the last seqno that a member received before it left. A clean stop applies
// all of them, and writes this seqno into grastate.dat.
func (l *logEnd) followShift(e *serverlog.Event) {
	switch e.To {
	case "SYNCED":
		l.isSynced = true
	case "PRIMARY", "JOINER":
		l.isSynced = false
	case "CLOSED":
		l.leftAt, l.leaving = e.First, *e
	}
}

// addMoment adds the events that only matter where logs are all the evidence.
func (l *logEnd) addMoment(e *serverlog.Event) {
	m := analyze.Moment{Time: e.Time.UTC().Format(time.RFC3339), IsLocal: !e.HasZone, Evidence: []analyze.Evidence{{Span: e.Span, Quote: string(e.Kind)}}}
	switch {
	case e.Time.IsZero():
		return
	case e.Kind == serverlog.Shift && e.To == "OPEN" && e.From != "CLOSED":
		m.Event, m.Text = "left", "is non-Primary at "+prose.Seqno(e.First)
	case e.Kind == serverlog.Shift && e.To == "CLOSED" && e.First > 0:
		m.Event, m.Text = "left", "leaves the cluster at "+prose.Seqno(e.First)
		if n := len(l.moments); n > 0 && l.moments[n-1].Event == "left" && l.moments[n-1].Time == m.Time {
			l.moments = l.moments[:n-1] // a stop passes through a non-primary view
		}
	case e.Kind == serverlog.Shift && e.To == "SYNCED" && e.From == "JOINED":
		m.Event, m.Text = "joined", "is Synced at "+prose.Seqno(e.First)
	case e.Kind == serverlog.TransferDone && e.Flag:
		m.Event, m.Text, m.Node = "joined", "completes a state transfer to "+e.Member.Name, e.Donor.Name
	case e.Kind == serverlog.VoteInitiated:
		m.Event, m.Text, m.Node = "failed", fmt.Sprintf("cannot apply %s and starts a vote", prose.Seqno(e.Position.Seqno)), e.Member.Name
	default:
		return
	}
	l.moments = append(l.moments, m)
}

// moments returns the node's part of the timeline, in the order of its log.
func (r *remnant) moments(nodes []*remnant) []analyze.Moment {
	j := ondisk.ErrorLog{Moments: slices.Concat(r.log.Moments, r.end.moments[max(0, len(r.end.moments)-ondisk.MaxMoments):])}
	slices.SortStableFunc(j.Moments, func(a, b analyze.Moment) int { return cmp.Compare(a.Evidence[0].Offset, b.Evidence[0].Offset) })
	for i, m := range j.Moments { // a log calls other nodes by their wsrep_node_name
		if at := slices.IndexFunc(nodes, func(o *remnant) bool { return m.Node != "" && o.log.Name == m.Node }); at >= 0 {
			j.Moments[i].Node = nodes[at].Name
		}
	}
	return j.MomentsOf(r.Name)
}

// lastView returns the last primary view of the log, or nil.
func (r *remnant) lastView() *serverlog.Event {
	if len(r.end.views) == 0 {
		return nil
	}
	return &r.end.views[len(r.end.views)-1]
}

// endsAsPrimary reports whether the log ends in a Primary Component with a known UUID.
func (r *remnant) endsAsPrimary() bool {
	return !r.history.primary.IsZero() && !r.ended && r.Diagnosis().Run.State == startlog.Running
}

// absentMembers returns the members of the node's last primary view of which there is no evidence.
func (r *remnant) absentMembers(nodes []*remnant) []string {
	view := r.lastView()
	if view == nil {
		return nil
	}
	absent := lists.Where(lists.Map(view.Members, func(m serverlog.Member) string { return m.Name }), func(name string) bool {
		isArbitrator := strings.HasPrefix(name, "garb")
		return !isArbitrator && !slices.ContainsFunc(nodes, func(o *remnant) bool { return o.log.Name == name || o.Name == name })
	})
	unidentified := lists.Where(nodes, func(o *remnant) bool {
		if slices.ContainsFunc(absent, func(name string) bool { return state.IsPrefixOf(name, o.log.Name) }) {
			return true
		}
		return o.log.Name == "" && !slices.ContainsFunc(view.Members, func(m serverlog.Member) bool { return m.Name == o.Name })
	})
	if len(absent) <= len(unidentified) {
		return nil
	}
	slices.Sort(absent)
	return absent
}

// divergedLogs returns two nodes of one state UUID that were in different Primary Components at
// one seqno: one logged a view there, and the other passed it without that view.
func divergedLogs(nodes []*remnant) (a, b *remnant, unshared serverlog.Event) {
	for _, a := range nodes {
		for _, b := range nodes {
			if a == b || a.uuid != b.uuid || len(b.end.views) == 0 || len(b.end.views) > ondisk.MaxMoments {
				continue
			}
			for _, view := range a.end.views {
				at := view.Position.Seqno
				isShared := slices.ContainsFunc(b.end.views, func(v serverlog.Event) bool {
					return v.Position == view.Position && (v.Incomplete || view.Incomplete || slices.Equal(v.Members, view.Members))
				})
				if b.end.views[0].Position.Seqno <= at && at <= b.seqno && !isShared {
					return a, b, view
				}
			}
		}
	}
	return nil, nil, unshared
}
