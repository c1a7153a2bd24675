package startlog

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/catalogue"
)

// A Diagnosis is the line of a log that matters most.
type Diagnosis struct {
	Run    *Run
	Family string // of the server, "" if nothing tells
	Quote  *Quote // nil if no known error is current
	Line   int64  // the number of the quote's line
	Cause  *Cause // of the quote, nil if its page names none
	// Past is a failure that a later start or success superseded; nil if there is a Quote.
	Past *Event
	// Remark is a line of a short excerpt that a page explains, although it shows no failure of a server; nil if there is a Quote or a Past.
	Remark *Event
	// StateLine shows the state of Run; nil if no single line does.
	StateLine *StateLine
}

// Diagnose returns why the last run failed. For a run that did not fail it returns why another
// node could not join, or else the first error of the last burst.
func (l *Log) Diagnose() *Diagnosis {
	run := l.Run
	d := &Diagnosis{Run: run, Family: run.Family, Quote: run.Error, Cause: run.Cause, StateLine: l.stateLine}
	if run.PeerCause != nil && run.Cause == nil && (run.Error == nil || run.State == NonPrimary) {
		d.Quote, d.Cause = &run.PeerCause.Quote, run.PeerCause
	}
	e := l.Cause
	if e != nil && d.Quote == nil && l.isSuperseded(e) {
		e = cmp.Or(l.persistingError(), e)
	}
	switch {
	case d.Quote != nil:
		d.Line = l.Lines - int64(bytes.Count(bytes.TrimSuffix(l.tail[d.Quote.Offset:], []byte("\n")), []byte("\n")))
	case e == nil:
		l.addRemark(d)
		return d
	case l.isSuperseded(e):
		d.Past = e
		return d
	default:
		d.Quote, d.Line = &Quote{Text: Redact(e.Text), Time: e.Time, Answer: e.Answer}, e.Line
	}
	l.unwrap(d)
	d.Family = cmp.Or(d.Family, familyOfPage(d.Quote.Text, d.Quote.Answer))
	return d
}

// familyOfPage returns the family of a line's page, or "" if several families print that line.
func familyOfPage(line string, page *catalogue.Page) string {
	if len(catalogue.Find(line)) > 1 {
		return ""
	}
	return page.Family
}

// persistingError returns the last error of the last run that a successful start does not cure, or nil.
func (l *Log) persistingError() *Event {
	for i, e := range slices.Backward(l.Events) {
		if e.isStart {
			break
		}
		if e.Answer.Persists && e.Level != Note && !l.isSuperseded(&e) {
			return &l.Events[i]
		}
	}
	return nil
}

// isSuperseded reports whether a later start follows an event, or a success that cures it. Only an SST cures an error that persists.
func (l *Log) isSuperseded(e *Event) bool {
	at := bytes.LastIndex(l.tail, []byte(e.Text))
	for line := range bytes.Lines(l.tail[max(at, 0):]) {
		if m := milestoneOf(line); m == stateReceived || m.supersedesErrors() && !m.isStart() && !e.Answer.Persists {
			return true
		}
	}
	return slices.ContainsFunc(l.Events, func(later Event) bool { return later.Line > e.Line && later.isStart })
}

// Weight orders the diagnoses of several logs of one host: the higher, the more it explains.
func (d *Diagnosis) Weight() int {
	switch {
	case d.Quote == nil:
		return 0
	case d.Quote.Answer.Consequence, d.Quote.Answer.Unknown:
		return 1
	case d.Run.Error == nil:
		return 2
	}
	return 3
}
