package html

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/report"
)

// The geometry of the time axis, in a picture that is 1000 units wide.
const (
	axisMargin = 110.0 // left of it are the names of the lanes
	axisEnd    = 950.0
	laneHeight = 34.0
	markWidth  = 6.0
)

// A timeAxis draws backups, logs and gaps by time, in one lane for each kind.
type timeAxis struct {
	Height, Baseline float64
	Lanes            []axisLabel
	Ticks            []axisLabel
	Marks            []axisMark
	Newest           *axisLabel

	from, to time.Time
}

type axisLabel struct {
	X, Y float64
	Text string
}

type axisMark struct {
	X, Y, Width float64
	Class       string
	Title       prose.Text
}

// newTimeAxis returns nil if nothing has a time.
func newTimeAxis(b *report.Backups) *timeAxis {
	a := &timeAxis{}
	for _, e := range b.Entries {
		a.include(e.Time)
	}
	for _, l := range b.Logs {
		a.include(l.From, l.To)
	}
	if a.from.IsZero() {
		return nil
	}
	for _, kind := range []string{"full", "incremental", "dump", "copy", "missing", "encrypted", "unread"} {
		for _, e := range slices.Backward(b.Entries) {
			if e.Kind == kind {
				a.mark(kind, e.Time, e.Time, "backup-"+e.Verdict, e.Name+", "+backupTime(e.Moment)+": "+cmp.Or(e.Reason, e.Verdict))
			}
		}
	}
	for _, l := range b.Logs {
		a.mark("binary logs", l.From, l.To, "backup-log", l.First+prose.If(l.Count > 1, " to %s", l.Last))
	}
	for _, g := range b.Gaps {
		a.mark("binary logs", g.From, g.To, "backup-gap", g.Text)
	}
	a.Baseline = float64(len(a.Lanes))*laneHeight + 24
	a.Height = a.Baseline + 26
	if b.Newest != nil && !b.Newest.Time.IsZero() {
		a.Newest = &axisLabel{X: a.x(b.Newest.Time), Text: strings.ToLower(b.PointHeading())}
	}
	a.addTicks()
	return a
}

func (a *timeAxis) include(times ...time.Time) {
	for _, t := range times {
		if !t.IsZero() && (a.from.IsZero() || t.Before(a.from)) {
			a.from = t
		}
		if t.After(a.to) {
			a.to = t
		}
	}
}

func (a *timeAxis) x(t time.Time) float64 {
	share := 0.5
	if a.to.After(a.from) {
		share = min(max(t.Sub(a.from).Seconds()/a.to.Sub(a.from).Seconds(), 0), 1)
	}
	return float64(int(axisMargin + share*(axisEnd-axisMargin)))
}

func (a *timeAxis) mark(lane string, from, to time.Time, class, title string) {
	if from.IsZero() {
		return
	}
	if len(a.Lanes) == 0 || a.Lanes[len(a.Lanes)-1].Text != lane {
		a.Lanes = append(a.Lanes, axisLabel{Y: float64(len(a.Lanes))*laneHeight + 40, Text: lane})
	}
	y := a.Lanes[len(a.Lanes)-1].Y - 15
	a.Marks = append(a.Marks, axisMark{X: a.x(from) - markWidth/2, Y: y, Width: max(a.x(to)-a.x(from), 0) + markWidth, Class: class, Title: title})
}

// tickSteps are the distances between ticks that are shorter than a day, the longest first.
var tickSteps = []time.Duration{
	12 * time.Hour, 6 * time.Hour, 2 * time.Hour, time.Hour, 15 * time.Minute, 5 * time.Minute, time.Minute, 10 * time.Second, time.Second,
}

// addTicks labels round times, at most seven.
func (a *timeAxis) addTicks() {
	const day = 24 * time.Hour
	span := a.to.Sub(a.from)
	step := (span/(6*day) + 1) * day
	for _, finer := range tickSteps {
		if span/finer < 7 {
			step = finer
		}
	}
	layout := time.DateOnly
	if step < day {
		layout = prose.Either(step < time.Minute, time.TimeOnly, "01-02 15:04")
	}
	for t := a.from.Truncate(min(step, day)); !t.After(a.to); t = t.Add(step) {
		if !t.Before(a.from) {
			a.Ticks = append(a.Ticks, axisLabel{X: a.x(t), Text: t.UTC().Format(layout)})
		}
	}
}

func backupTime(m report.Moment) string {
	if m.Time.IsZero() {
		return "unknown"
	}
	return m.Clock().String()
}

func logTime(t time.Time) string { return backupTime(report.Moment{Time: t}) }
