package galera

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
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

// withoutLog makes a server that replies, and whose log was not found.
func withoutLog(observed nodestate.State, values map[string]string) func(*state.Model) {
	return func(m *state.Model) {
		answering(m)
		m.Node.Observed.Last = nil
		m.Node.Observed.Facts.Reply = &nodestate.Reply{State: observed, Values: values}
	}
}

func TestSurvivorWithoutALogIsNotTakenForRestarted(t *testing.T) {
	for _, tt := range []struct {
		name      string
		change    func(*state.Model)
		isDoubted bool
	}{
		{"the crashed members list its run", func(*state.Model) {}, false},
		{"it has started since", func(m *state.Model) { m.View.MyUUID = process(t, 7); m.View.Members[0].UUID = m.View.MyUUID }, true},
		{"it was bootstrapped", func(m *state.Model) { m.View.Bootstrap = true }, true},
		{"it does not reply", func(m *state.Model) { m.Node.Observed.Facts.Reply = nil }, true},
		{"it has no saved view", func(m *state.Model) { m.View = nil }, true},
	} {
		nodes := crashedTogether(t)
		for _, n := range nodes {
			n.with(options("log_bin\n"))
		}
		nodes[0].with(withoutLog(nodestate.NoQuorum, nil)).with(tt.change)

		plan := judged(t, analyze.Options{}, nodes...)[0].Plans[0]
		assert.Equal(t, tt.isDoubted, slices.Contains(weakPremises(plan), analyze.CommitsDurable), tt.name)
	}
}

func TestReplyStandsInForUnknownOptions(t *testing.T) {
	const flush = "innodb_flush_log_at_trx_commit"
	for _, tt := range []struct {
		name, options string
		replied       map[string]string
		isDoubted     bool
	}{
		{"nothing is known", "", nil, true},
		{"it flushes each commit", "", map[string]string{flush: "1"}, false},
		{"it flushes late", "", map[string]string{flush: "2"}, true},
		{"the value is no number", "", map[string]string{flush: "x"}, true},
		{"it started with a late flush", flush + " = 2\n", map[string]string{flush: "1"}, true},
		{"only this run flushes late", "port = 3306\n", map[string]string{flush: "2"}, false},
	} {
		nodes := crashedTogether(t)
		for _, n := range nodes {
			n.with(withoutLog(nodestate.Serving, tt.replied))
			n.Log.Restored = true
			if tt.options != "" {
				n.with(options(tt.options))
			}
		}

		plan := judged(t, analyze.Options{}, nodes...)[0].Plans[0]
		assert.Equal(t, tt.isDoubted, slices.Contains(weakPremises(plan), analyze.CommitsDurable), tt.name)
	}
}

func TestFinishedScriptSettlesOnlyTheCrashBeforeIt(t *testing.T) {
	at := func(minutes time.Duration) time.Time { return journalStart.Add(minutes * time.Minute) }
	moment := func(event string, minutes time.Duration) analyze.Moment {
		return analyze.Moment{Event: event, Time: at(minutes).Format(time.RFC3339)}
	}
	restarted := func(minutes time.Duration) []analyze.Moment {
		return []analyze.Moment{moment("stopped", minutes-1), moment("started", minutes), moment("view", minutes)}
	}
	crashedAgain := []analyze.Moment{moment("started", 50), moment("view", 51)}
	rolling := [3][]analyze.Moment{restarted(30), restarted(40), restarted(50)}
	script := nodestate.Record{Script: "a", System: "galera", Started: true, Begun: at(15), Finished: at(25)}
	inContainer := func(uptime uint32) func(*nodestate.Facts) {
		return func(f *nodestate.Facts) {
			f.Time, f.Booted, f.Reply.Uptime = time.Time{}, time.Time{}, uptime
			f.EngineTimes = &nodestate.EngineTimes{Read: at(60), Started: at(20)}
		}
	}
	allCrashedAgain := [3][]analyze.Moment{crashedAgain, crashedAgain, crashedAgain}

	for _, tt := range []struct {
		name      string
		later     [3][]analyze.Moment // of each node, after the power cut and the script
		change    func(*nodestate.Facts)
		isDoubted bool
	}{
		{name: "nothing since"},
		{name: "one restart", later: [3][]analyze.Moment{restarted(30)}},
		{name: "a rolling restart", later: rolling},
		{"another crash", allCrashedAgain, nil, true},
		{name: "nothing since, in containers", change: inContainer(40 * 60)},
		{"another crash inside the containers", allCrashedAgain, inContainer(10 * 60), true},
		{"the same without an uptime", allCrashedAgain, inContainer(0), true},
		{"no script", rolling, func(f *nodestate.Facts) { f.Records = nil }, true},
		{"an unfinished script", rolling, func(f *nodestate.Facts) { f.Records[0].Finished = time.Time{} }, true},
		{"a log of unknown zone", rolling, func(f *nodestate.Facts) { f.UTCOffset = 60 }, true},
	} {
		nodes := crashedTogether(t)
		for i, n := range nodes {
			n.with(answering).with(options("log_bin\n"))
			n.Log.Moments = append([]analyze.Moment{moment("view", 10), moment("started", 20), moment("view", 21)}, tt.later[i]...)

			seen := &n.Node.Observed
			seen.Last.Start, _ = time.Parse(time.RFC3339, n.Log.Moments[len(n.Log.Moments)-2].Time)
			seen.Facts.Time, seen.Facts.Booted, seen.Facts.Records = at(60), at(12), []nodestate.Record{script}
			n.Node.System = "galera"
			if tt.change != nil {
				tt.change(seen.Facts)
			}
		}

		plan := judged(t, analyze.Options{}, nodes...)[0].Plans[0]
		assert.Equal(t, tt.isDoubted, slices.Contains(weakPremises(plan), analyze.CommitsDurable), tt.name)
	}
}
