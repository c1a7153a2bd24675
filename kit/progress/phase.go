package progress

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/kit/prose"
)

// A Phase is a part of a command's work with a name. The meter names the one that was started last.
type Phase struct {
	meter *Meter // its lock guards the fields; nil if nothing is drawn
	what  string
	total int64
	done  int64
}

// Phase returns a phase that a word or two describe.
func (m *Meter) Phase(what string) *Phase { return &Phase{meter: m, what: what} }

// Start begins to count. totalBytes is 0 if it is not known.
func (p *Phase) Start(totalBytes int64) {
	p.meter.update(func() {
		p.total = totalBytes
		p.done = 0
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

// label names the phase, with its own share if that is known.
func (p *Phase) label() string {
	if p.total <= 0 || p.done > p.total { // not known, or the inputs grew
		return p.what
	}
	return fmt.Sprintf("%s (%d%% of %s)", p.what, int(100*float64(p.done)/float64(p.total)), prose.Size(p.total))
}

// fit joins parts while they fit into width.
func fit(width int, parts ...string) string {
	line := ""
	for i, part := range parts {
		if i > 0 && part != "" {
			part = "  " + part
		}
		if len(line)+len(part) > width {
			break
		}
		line += part
	}
	return line
}
