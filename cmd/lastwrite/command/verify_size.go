package command

import (
	"fmt"

	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/internal/input/source"
)

// longRead is the size from which a check takes long enough to announce it.
const longRead = 1 << 30

// announce states the size of a deep check before it starts.
// Standard error stays empty in a nightly job, where any output becomes a mail.
func (o *verifyOptions) announce(env Env, activity string, bytes int64) {
	isWanted := o.NoRows || bytes >= longRead && env.isTerminal(env.Stderr)
	if o.Deep && !o.Quiet && bytes > 0 && isWanted {
		fmt.Fprintf(env.Stderr, "%s: %s\n", activity, prose.Size(bytes))
	}
}

// An announcedProgress reports the size of a pass over an input before it starts.
type announcedProgress struct {
	source.Progress
	announce func(bytes int64)
}

func (p announcedProgress) Start(bytes int64) {
	p.announce(bytes)
	p.Progress.Start(bytes)
}

// readingProgress returns the display for the pass over one of so many inputs.
func (o *inputOptions) readingProgress(env Env, number, inputs int) source.Progress {
	activity := nth("reading", number+1, inputs)
	phase := env.meter.Phase(activity)
	if o.beforeReading == nil {
		return phase
	}
	return announcedProgress{phase, func(bytes int64) { o.beforeReading(activity, bytes) }}
}
