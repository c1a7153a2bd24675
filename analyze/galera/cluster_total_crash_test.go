package galera

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/feature/nodestate"
	"github.com/lastwrite/lastwrite/parse"
)

func TestRecoveredClusterIsDoubtedOnlyAfterABoot(t *testing.T) {
	const early, between, late = -time.Hour, 15 * time.Minute, 35 * time.Minute
	moment := func(event string, minutes time.Duration) analyze.Moment {
		return analyze.Moment{Event: event, Time: journalStart.Add(minutes * time.Minute).Format(time.RFC3339)}
	}
	twoCrashes := []analyze.Moment{moment("view", 10), moment("started", 20), moment("view", 30), moment("started", 40), moment("view", 41)}

	for _, tt := range []struct {
		name, options, log string
		moments            []analyze.Moment
		lastBoot           time.Duration // of one host; the others boot early
		isDoubted          bool
	}{
		{"killed", "log_bin\n", analyze.JournalLog, twoCrashes, early, false},
		{"killed with a late flush", "innodb_flush_log_at_trx_commit = 2\n", analyze.JournalLog, twoCrashes, early, false},
		{"killed with a late write", "innodb_flush_log_at_trx_commit = 0\n", analyze.JournalLog, twoCrashes, early, true},
		{"one host booted", "log_bin\n", analyze.JournalLog, twoCrashes, late, true},
		{"one host booted with a late flush", "innodb_flush_log_at_trx_commit = 2\n", analyze.JournalLog, twoCrashes, late, true},
		{"killed after a power cut", "log_bin\n", analyze.JournalLog, twoCrashes, between, true},
		{"the log may have another clock", "log_bin\n", "error.log", twoCrashes, early, true},
		{"the journal begins after the crash", "log_bin\n", analyze.JournalLog, twoCrashes[3:], early, true},
	} {
		nodes := crashedTogether(t)
		for _, n := range nodes {
			n.with(running(analyze.StateServing)).with(options(tt.options))
			n.Log.Restored = true
			for _, m := range tt.moments {
				m.Evidence = []analyze.Evidence{{Span: parse.Span{File: tt.log}}}
				n.Log.Moments = append(n.Log.Moments, m)
			}
			n.Node.Observed.Facts = &nodestate.Facts{Time: journalStart.Add(time.Hour), Booted: journalStart.Add(early)}
		}
		nodes[2].Node.Observed.Facts.Booted = journalStart.Add(tt.lastBoot)

		plan := judged(t, analyze.Options{}, nodes...)[0].Plans[0]
		assert.Equal(t, tt.isDoubted, slices.Contains(weakPremises(plan), analyze.CommitsDurable), tt.name)
	}
}
