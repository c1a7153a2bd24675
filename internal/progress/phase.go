package progress

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze/prose"
)

const barWidth = 16

// A Phase is a part of a command's work that counts bytes. The meter shows the one that was started last.
type Phase struct {
	meter   *Meter // its lock guards the fields; nil if nothing is drawn
	what    string
	total   int64
	done    int64
	started time.Time
}

// Phase returns a phase that a word or two describe.
func (m *Meter) Phase(what string) *Phase { return &Phase{meter: m, what: what} }

// Start begins to count. totalBytes is 0 if it is not known.
func (p *Phase) Start(totalBytes int64) {
	p.meter.update(func() {
		p.total = totalBytes
		p.done = 0
		p.started = time.Now()
		p.meter.phases = append(p.meter.phases, p)
	})
}

// Add counts n more bytes.
func (p *Phase) Add(n int64) { p.meter.update(func() { p.done += n }) }

// Done ends the phase.
func (p *Phase) Done() {
	p.meter.update(func() {
		p.meter.phases = slices.DeleteFunc(p.meter.phases, func(other *Phase) bool { return other == p })
	})
}

// line describes the phase in at most width columns.
func (p *Phase) line(elapsed time.Duration, width int) string {
	rate := float64(p.done) / max(elapsed, time.Millisecond).Seconds()
	speed := prose.Size(int64(rate)) + "/s"
	if p.total <= 0 || p.done > p.total { // not known, or the inputs grew
		return fit(width, p.what, prose.Size(p.done), speed)
	}
	part := float64(p.done) / float64(p.total)
	filled := int(part * barWidth)
	parts := []string{
		p.what,
		"[" + strings.Repeat("=", filled) + strings.Repeat(" ", barWidth-filled) + "]",
		fmt.Sprintf("%3d%%", int(part*100)),
		fmt.Sprintf("%s of %s", prose.Size(p.done), prose.Size(p.total)),
		speed,
	}
	if rate > 0 {
		left := time.Duration(float64(p.total-p.done) / rate * float64(time.Second))
		parts = append(parts, remaining(left)+" left")
	}
	return fit(width, parts...)
}

// fit joins parts while they fit into width.
func fit(width int, parts ...string) string {
	line := ""
	for i, part := range parts {
		if i > 0 {
			part = "  " + part
		}
		if len(line)+len(part) > width {
			break
		}
		line += part
	}
	return line
}

// remaining rounds d to what a person waits for.
func remaining(d time.Duration) string {
	if d < time.Hour {
		return d.Round(time.Second).String()
	}
	return strings.TrimSuffix(d.Round(time.Minute).String(), "0s")
}
