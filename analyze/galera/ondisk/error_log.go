package ondisk

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/logs/serverlog"
)

// NewErrorLog collects what an error log says of its node. What tells in which state
// the node was left (expelled, without a quorum, with a full disk) counts only if
// the last run says it; names, positions and views count from every run.
func NewErrorLog(log *serverlog.Log) ErrorLog {
	j := ErrorLog{File: log.File, Coverage: coverageOf(log), BeforeZero: lastHistoryBeforeZero(log), Founding: lastFounding(log)}
	run := lastRun(log)
	for _, e := range log.Of(serverlog.Version, serverlog.Start) {
		j.Version = cmp.Or(e.Text, j.Version)
	}
	for _, e := range log.Of(serverlog.Bootstrapping) {
		j.ClusterName = cmp.Or(e.Name, j.ClusterName)
	}
	for _, e := range log.Of(serverlog.ArbitratorConfig) {
		for _, o := range e.Options {
			switch o.Key {
			case "group":
				j.ClusterName = cmp.Or(o.Value, j.ClusterName)
			case "name":
				j.Name = cmp.Or(o.Value, j.Name)
			}
		}
	}
	for _, e := range log.Of(serverlog.Connected) {
		j.Name = cmp.Or(e.Name, j.Name)
		if u, ok := galera.ParseUUID(e.Other.UUID); ok {
			j.UUID = u
		}
	}
	j.Offered = offeredPosition(log)
	j.positions(log)
	j.views(log)
	for _, e := range log.Of(serverlog.Inconsistent, serverlog.InconsistencyOther, serverlog.MarkedCorrupt) {
		if e.Line >= run && (j.Inconsistent == nil || e.Position.Set) { // the line that names the write set, if one does
			j.Inconsistent = newStatement(e, e.Position)
		}
	}
	j.votes(log, run)
	if e, ok := log.LastOf(serverlog.DiskFull); ok && e.Line >= run {
		j.FullDisk = newStatement(e, serverlog.Position{})
	}
	for _, e := range log.Of(serverlog.HistoryAhead) {
		if e.First > 0 {
			j.AbortedAhead = &LogLine{Span: e.Span, Seqno: e.First, Quote: string(e.Kind)}
		}
	}
	j.quorum(log, run)
	j.unfinished(log)
	j.servedAlone(log)
	j.diedOfOption(log)
	j.moments(log)
	return j
}

// votes reads the consistency votes. The code 0 stands for success, and any other for an error
// (codership/galera galera/src/replicator_smm.cpp process_vote and process_apply_error).
func (j *ErrorLog) votes(log *serverlog.Log, run int64) {
	for _, e := range log.Of(serverlog.VoteInitiated, serverlog.VoteResponded) {
		if e.Line >= run {
			s := newStatement(e, e.Position)
			s.Quote = fmt.Sprintf("%s votes %s on %s %s", e.Member.Name, e.Code, prose.Seqno(e.Position.Seqno), e.Text)
			j.Votes = append(j.Votes, *s)
		}
	}

	for _, e := range log.Of(serverlog.VoteTally, serverlog.Inconsistent) {
		hasErrorWon := strings.Trim(e.Code, "0") != ""
		if e.Kind == serverlog.Inconsistent { // it has the code of the loser, and none if that was an error
			hasErrorWon = e.Code == "0"
		}

		switch {
		case !e.Position.Set:
		case hasErrorWon:
			j.Rollbacks = append(j.Rollbacks, *newStatement(e, e.Position))
		case e.Kind == serverlog.Inconsistent && e.Line >= run:
			j.Unapplied = newStatement(e, e.Position)
		}
	}
	j.Rollbacks = j.Rollbacks[max(len(j.Rollbacks)-MaxMoments, 0):]
}

// offeredPosition returns the position that the last start has given to the group communication, nil if it has not come that far.
// The members compare these positions to elect the most advanced (codership/galera gcs/src/gcs_group.cpp, gcs_group_init_history).
func offeredPosition(log *serverlog.Log) *LogLine {
	e, ok := log.LastOf(serverlog.Start, serverlog.SavedState, serverlog.GCSPosition)
	if !ok || e.Kind != serverlog.GCSPosition {
		return nil
	}
	return newStatement(e, e.Position)
}

// unfinished looks for a state transfer to this node that began and did not
// end well, in whatever run: what it left is there until another one succeeds.
func (j *ErrorLog) unfinished(log *serverlog.Log) {
	var group serverlog.Position
	for _, e := range log.Of(serverlog.TransferRequired, serverlog.SSTScript, serverlog.SSTReceived, serverlog.SSTInstalled, serverlog.Synced) {
		switch {
		case e.Kind == serverlog.TransferRequired:
			group = e.Other
		case e.Kind != serverlog.SSTScript:
			j.Unfinished = nil
		case e.From == "joiner":
			j.Unfinished = newStatement(e, group)
			j.Unfinished.Quote = "wsrep_sst_" + e.Text + " --role joiner"
		}
	}
}

// lastRun returns the line at which the last run of the server begins.
// Position recoveries are runs of their own that never connect.
func lastRun(log *serverlog.Log) int64 {
	var at int64
	connected, ok := log.LastOf(serverlog.Connected, serverlog.Component)
	for _, e := range log.Of(serverlog.Start, serverlog.SavedState) {
		if ok && e.Line > connected.Line {
			break
		}
		at = e.Line
	}
	return at
}

// quorum looks at the last statement on quorum before the node left the
// group by itself: a stop prints a non-primary component too.
func (j *ErrorLog) quorum(log *serverlog.Log, run int64) {
	stop, shutsDown := int64(1)<<62, false
	if e, ok := log.LastOf(serverlog.ShutdownBegin); ok && e.Line >= run {
		stop, shutsDown = e.Line, true
	}
	if j.Inconsistent != nil {
		stop = min(stop, lineOf(log, j.Inconsistent))
	}
	for _, e := range log.Of(serverlog.Component) {
		if e.Line < run || e.Line > stop {
			continue
		}
		s := newStatement(e, serverlog.Position{})
		s.Quote = fmt.Sprintf("New COMPONENT: primary = %s, bootstrap = %s, memb_num = %d", yes(e.Flag), yes(e.Bootstrap), e.Last)
		j.LostQuorum, j.LeftPrimary = nil, shutsDown && e.Flag && e.Last > 1
		if !e.Flag {
			j.LostQuorum = s
		}
		if e.Flag && e.Bootstrap {
			j.Bootstrapped, j.Restored = s, promoted(log, e.Line)
			if j.Restored {
				j.Bootstrapped = nil
			}
		}
	}
}

// lineOf returns the number of the line that a statement quotes.
func lineOf(log *serverlog.Log, statement *LogLine) int64 {
	events := log.Kinds[serverlog.Kind(statement.Field)]
	return lists.First(events, func(e serverlog.Event) bool { return e.Span == statement.Span }).Line
}

// promoted reports whether a primary component came about by itself, because every
// member of the saved view was there again: it is marked like one that was made by
// hand, but each member says so before (galera gcomm/src/pc_proto.cpp).
func promoted(log *serverlog.Log, component int64) bool {
	before := lists.Where(log.Of(serverlog.PCPromoted, serverlog.Component), func(e serverlog.Event) bool {
		return e.Line < component && (e.Kind == serverlog.PCPromoted || e.Flag)
	})
	return len(before) > 0 && before[len(before)-1].Kind == serverlog.PCPromoted
}

func yes(b bool) string {
	if b {
		return "yes"
	}
	return "no"
}

// positions collects histories and lower bounds.
func (j *ErrorLog) positions(log *serverlog.Log) {
	kinds := []serverlog.Kind{
		serverlog.RecoveredPosition, serverlog.SavedState, serverlog.StartPosition, serverlog.Connected, serverlog.ClusterView, serverlog.ISTReceived,
		serverlog.SSTReceived, serverlog.SSTSent, serverlog.SSTInstalled, serverlog.ProviderPaused, serverlog.Inconsistent, serverlog.VotedConsistent,
		serverlog.NewGroup, serverlog.Quorum, serverlog.ApplyFailed, serverlog.TransferRequired,
	}
	for _, e := range log.Of(kinds...) {
		u, ok := galera.ParseUUID(e.Position.UUID)
		if !ok || u.IsZero() {
			continue
		}
		if !slices.Contains(j.Histories, u) {
			j.Histories = append(j.Histories, u)
		}
		switch e.Kind {
		case serverlog.RecoveredPosition, serverlog.ISTReceived, serverlog.SSTReceived, serverlog.SSTInstalled, serverlog.ProviderPaused:
			if e.Position.Seqno >= 0 { // what was committed when the line was written
				j.Bounds = append(j.Bounds, *newStatement(e, e.Position))
			}
		}
	}
}

// views collects the configurations that the server printed.
func (j *ErrorLog) views(log *serverlog.Log) {
	for _, e := range log.Of(serverlog.ClusterView) {
		u, ok := galera.ParseUUID(e.Position.UUID)
		if !ok || e.To != "primary" || e.Position.Seqno <= 0 || e.Incomplete {
			continue
		}
		s := Sighting{UUID: u, Seqno: uint64(e.Position.Seqno), Source: e.Span, ViewChange: ViewChange{Primary: true}}
		for _, m := range e.Members {
			if id, ok := galera.ParseUUID(m.UUID); ok {
				s.Members = append(s.Members, Peer{UUID: id, Name: m.Name, Address: UnknownAddress})
			}
		}
		j.Views = append(j.Views, s)
	}
}

// UnknownAddress stands for an address that a source does not name.
const UnknownAddress = "?"

func newStatement(e serverlog.Event, p serverlog.Position) *LogLine {
	s := &LogLine{Span: e.Span, Seqno: -1, Quote: string(e.Kind)}
	if u, ok := galera.ParseUUID(p.UUID); ok && p.Set {
		s.UUID, s.Seqno = u, p.Seqno
		s.Quote = fmt.Sprintf("%s %s:%d", e.Kind, p.UUID, p.Seqno)
	}
	return s
}

// MaxMoments is how many of the last events of a log are kept.
const MaxMoments = 64

// happenings are the events of a log that a timeline tells of.
var happenings = append([]serverlog.Kind{
	serverlog.ClusterView, serverlog.BootstrapByOperator, serverlog.Bootstrapping, serverlog.BootstrapRefused, serverlog.TransferDone, serverlog.Inconsistent,
	serverlog.ISTNotFound, serverlog.DiskFull,
}, analyze.Life...)

// moments collects what happened, and the state transfers that failed.
func (j *ErrorLog) moments(log *serverlog.Log) {
	var members []string
	full := false
	missing := int64(0) // from the last transfer that was prepared
	for _, e := range log.Of(happenings...) {
		event, text := analyze.Lived(&e)
		node := "" // the node of the log, unless it is about another one
		switch e.Kind {
		case serverlog.Start:
			members, full = nil, false
		case serverlog.DiskFull:
			if full { // once a run is enough
				continue
			}
			event, text, full = "failed", "runs out of disk space", true
		case serverlog.BootstrapByOperator:
			event, text = "bootstrapped", "is forced Primary (pc.bootstrap), or restores its saved view"
		case serverlog.Bootstrapping:
			event, text = "bootstrapped", "is bootstrapped"
		case serverlog.BootstrapRefused:
			event, text = "failed", "refuses a bootstrap: safe_to_bootstrap is 0"
		case serverlog.Inconsistent:
			event, text = "left", fmt.Sprintf("is voted out as inconsistent at %s", prose.Seqno(e.Position.Seqno))
		case serverlog.ISTNotFound:
			missing = e.First
			continue
		case serverlog.TransferDone:
			if e.Flag {
				missing = 0
				j.endFailures(e.Member.Name)
				if !slices.Contains(j.Transferred, e.Member.Name) {
					j.Transferred = append(j.Transferred, e.Member.Name)
				}
				continue
			}
			event, text, node = "failed", fmt.Sprintf("fails as the donor for %s", e.Member.Name), e.Donor.Name
			line := LogLine{Span: e.Span, Seqno: -1, Quote: fmt.Sprintf("State transfer from %s to %s failed", e.Donor.Name, e.Member.Name)}
			j.Failures = append(j.Failures, FailedTransfer{LogLine: line, Donor: e.Donor.Name, Joiner: e.Member.Name, Missing: missing})
		case serverlog.ClusterView:
			if e.To != "primary" || e.Incomplete {
				continue
			}
			now := lists.Map(e.Members, func(m serverlog.Member) string { return m.Name })
			slices.Sort(now)
			if slices.Equal(now, members) {
				continue
			}
			members = now
			event, text = "view", fmt.Sprintf("sees a new view: %s (%s)", prose.Join(now), prose.Seqno(e.Position.Seqno))
		}
		if e.Time.IsZero() {
			continue
		}
		j.Moments = append(j.Moments, analyze.Moment{
			Time: e.Time.UTC().Format(time.RFC3339), IsLocal: !e.HasZone, Node: node, Event: event, Text: text,
			Evidence: []analyze.Evidence{{Span: e.Span, Quote: string(e.Kind)}},
		})
	}
	j.Moments = slices.Clone(j.Moments[max(0, len(j.Moments)-MaxMoments):])
}

// MomentsOf returns what the log of a node tells.
func (j *ErrorLog) MomentsOf(node string) []analyze.Moment {
	return lists.Map(j.Moments, func(x analyze.Moment) analyze.Moment {
		x.Node = cmp.Or(x.Node, node)
		x.Evidence = lists.Map(x.Evidence, func(e analyze.Evidence) analyze.Evidence { return analyze.Quote(node, e.Span, e.Quote)[0] })
		return x
	})
}

// MomentOfView is the one at which the server printed the configuration that has a seqno. It has no time if it did not.
func (j *ErrorLog) MomentOfView(seqno uint64) analyze.Moment {
	for _, v := range j.Views {
		for _, x := range j.Moments {
			if v.Seqno == seqno && slices.ContainsFunc(x.Evidence, func(e analyze.Evidence) bool { return e.Span == v.Source }) {
				return x
			}
		}
	}
	return analyze.Moment{}
}
