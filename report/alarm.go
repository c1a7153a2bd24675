package report

import (
	"time"

	"github.com/lastwrite/lastwrite/kit/prose"
)

// The words of alarms.
const (
	Late    = "late"    // the job is not fresh
	Changed = "changed" // it has lost what earlier backups had
	Gap     = "gap"     // the logs cannot be replayed at some place
	Doubt   = "warning" // anything else
)

// An Alarm fails the check of a job, although its backups may be good.
type Alarm struct {
	Word      string     `json:"word" redact:"keep"` // late, changed, gap, warning; bad for an earlier backup that cannot be restored
	Text      prose.Text `json:"text"`
	Accept    []string   `json:"accept,omitempty"`  // the lines for the file of accepted facts that end it
	IsWarning bool       `json:"warning,omitempty"` // --fail-on error lets it pass
}

// A LogDeadline says when the next archived log is due.
type LogDeadline struct {
	Last  string    `json:"last"`
	End   time.Time `json:"end"` // of that log
	Due   time.Time `json:"due"`
	Ahead string    `json:"ahead,omitempty"` // a backup with writes that the logs lack

	Retirement []string `json:"-"` // the line that accepts their end
}
