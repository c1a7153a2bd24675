// Package progress shows on a terminal that a command is at work, and how far it is.
package progress

import (
	"io"
	"slices"
	"sync"
	"time"

	"github.com/lastwrite/lastwrite/kit/prose"
)

const (
	delay     = time.Second            // after the start and after other output, in which nothing is drawn
	interval  = 100 * time.Millisecond // between two drawings
	eraseLine = "\r\x1b[K"
)

// A Meter is the one progress line of a command. A timer draws it, so it also covers work that counts no bytes.
// Its methods may be called from several goroutines, and do nothing on a nil Meter.
type Meter struct {
	out   io.Writer
	width func() int

	mu         sync.Mutex
	timer      *time.Timer // nil unless it runs
	activity   string      // shown between phases
	totals     totals
	phases     []*Phase
	started    time.Time
	quietUntil time.Time
	pauses     int
	writeBegan time.Time // of the write to a pipe that is in progress, or zero
	isMidLine  bool      // other output has left the cursor after its text
	shown      string
}

// New returns a meter for a terminal that can erase a line.
func New(out io.Writer, width func() int) *Meter { return &Meter{out: out, width: width} }

func (m *Meter) update(change func()) {
	if m == nil {
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	change()
}

// Start begins to draw. activity is shown while there is no phase.
func (m *Meter) Start(activity string) {
	m.update(func() {
		m.activity = activity
		m.started = time.Now()
		m.timer = time.AfterFunc(delay, func() { m.update(m.tick) })
	})
}

// Stop erases the line, and draws no other.
func (m *Meter) Stop() {
	m.update(func() {
		m.draw("")
		if m.timer != nil {
			m.timer.Stop()
			m.timer = nil
		}
	})
}

// Pause erases the line until resume is called, for a prompt or for typed input.
func (m *Meter) Pause() (resume func()) {
	m.update(func() {
		m.pauses++
		m.draw("")
	})
	return sync.OnceFunc(func() {
		m.update(func() {
			m.pauses--
			m.quietUntil = time.Now().Add(delay)
		})
	})
}

func (m *Meter) tick() {
	if m.timer == nil {
		return
	}
	m.timer.Reset(interval)
	isBlocked := !m.writeBegan.IsZero() && time.Since(m.writeBegan) > delay/2 // the reader may be a pager
	if m.pauses == 0 && !m.isMidLine && !isBlocked && !time.Now().Before(m.quietUntil) {
		m.draw(m.line())
	}
}

func (m *Meter) line() string {
	width := m.width() - 1 // some terminals wrap at their last column
	clock := time.Since(m.started).Truncate(time.Second).String()
	p := &Phase{what: m.activity}
	if len(m.phases) > 0 {
		p = m.phases[len(m.phases)-1]
	}

	if m.totals.left > 0 {
		return fit(width, slices.Concat([]string{clock}, m.totals.bar(), []string{p.what})...)
	}
	return fit(width, clock, p.label(), prose.If(m.totals.read > 0, "%s read", prose.Size(m.totals.read)))
}

func (m *Meter) draw(line string) {
	if line != m.shown {
		m.shown = line
		_, _ = io.WriteString(m.out, eraseLine+line) // a meter is not worth an error
	}
}
