package analyze

import (
	"github.com/lastwrite/lastwrite/analyze/diagnosis/catalogue"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/startlog"
)

// AnalyzeLog draws the conclusions from the stored lines, for a directory and for its bundle alike.
func (o *Observation) AnalyzeLog(family string) {
	if o.Log == nil {
		o.History = o.Last.history(family)
		return
	}
	o.History = o.Log.History(family)
	o.Last = lastRunOf(o.History)
}

var runStates = map[startlog.State]RunState{
	startlog.Starting: StateStarting, startlog.Running: StateServing, startlog.NonPrimary: StateNoQuorum,
	startlog.Disconnected: StateNotServing, startlog.Stopping: StateNotServing, startlog.Stopped: StateNotServing,
	startlog.Failed: StateNotServing, startlog.Crashed: StateNotServing,
}

// lastRunOf returns nil for a log that shows neither a state nor a cause.
func lastRunOf(h *startlog.History) *LastRun {
	r := h.LastRun()
	if r.State == startlog.UnknownState && r.Cause == nil && r.PeerCause == nil {
		return nil
	}
	last := &LastRun{
		File: h.Last().File, State: runStates[r.State], WasUp: r.WasUp, Start: r.Start, End: r.End,
		Cause: causeOf(r.Cause), PeerCause: causeOf(r.PeerCause), Served: servedRun(h.Served()),
	}
	if r.State == startlog.Failed && r.Error != nil {
		last.File, last.Error = r.Error.File, r.Error.Text
	}
	return last
}

// FailedBackup returns the run in the log of a donor's backup program, with its cause or else its first error; nil if it has neither.
func FailedBackup(h *startlog.History) *LastRun {
	if run := lastRunOf(h); run != nil && run.Cause != nil {
		return run
	}
	if found := h.Last().NewErrors; len(found) > 0 && found[0].IsError() {
		return &LastRun{File: found[0].File, State: StateNotServing, End: found[0].Time, Error: found[0].Text}
	}
	return nil
}

func causeOf(c *startlog.Cause) *Cause {
	if c == nil {
		return nil
	}
	return &Cause{
		ID: c.Answer.ID, Offset: c.Offset, Time: c.Time, Quote: c.Message(), Clause: c.Clause, Fix: c.Fix, Probable: c.Probable, BlamesPeers: c.BlamesPeers(),
	}
}

func LaterRun(a, b *LastRun) *LastRun {
	if b == nil || a != nil && !b.End.After(a.End) {
		return a
	}
	return b
}

// history rebuilds the last attempt from a bundle that has conclusions but no lines.
func (r *LastRun) history(family string) *startlog.History {
	if r == nil {
		return nil
	}
	a := &startlog.Attempt{File: r.File, Changed: r.End}
	a.Run = startlog.Run{Family: family, WasUp: r.WasUp, Start: r.Start, End: r.End, Cause: r.Cause.logged(family, r.File)}
	if family == "galera" {
		a.Reached = startlog.Joined // unknown; this admits the causes that peers logged
	}
	switch hasError := r.Error != "" || r.Cause != nil; {
	case r.State != StateNotServing:
		a.State = map[RunState]startlog.State{StateStarting: startlog.Starting, StateServing: startlog.Running, StateNoQuorum: startlog.NonPrimary}[r.State]
	case hasError && !r.WasUp:
		a.State, a.EndedBy = startlog.Failed, startlog.Server
	case r.Served != nil && r.Served.Ending == OutageLeft && r.WasUp:
		a.State = startlog.Disconnected
	default:
		a.State = startlog.Stopped
	}
	if r.Error != "" {
		a.Error = &startlog.Quote{Text: r.Error, File: r.File, Time: r.End, Answer: PageOf(family, r.Error)}
	}
	if r.PeerCause != nil {
		a.JoinFailures = []*startlog.Cause{r.PeerCause.logged(family, r.File)}
	}
	return &startlog.History{Attempts: []*startlog.Attempt{a}}
}

// logged is the inverse of causeOf.
func (c *Cause) logged(family, file string) *startlog.Cause {
	if c == nil {
		return nil
	}
	page := &catalogue.Page{ID: c.ID}
	if page.ID == "" {
		page.ID = PageOf(family, c.Quote).ID
	}
	if c.BlamesPeers {
		page.Stages = catalogue.Connecting
	}
	quote := startlog.Quote{Text: c.Quote, File: file, Offset: c.Offset, Time: c.Time, Answer: page}
	return &startlog.Cause{Quote: quote, Clause: c.Clause, Fix: c.Fix, Probable: c.Probable}
}

func PageOf(family, line string) *catalogue.Page {
	if found := catalogue.FindIn(family, line); len(found) > 0 {
		return found[0]
	}
	return &catalogue.Page{ID: nodestate.UnknownCause, Unknown: true}
}
