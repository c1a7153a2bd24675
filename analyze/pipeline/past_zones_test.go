package pipeline

import (
	"fmt"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/kit/secret"
	"github.com/lastwrite/lastwrite/kit/wallclock"
	"github.com/lastwrite/lastwrite/parse/logs/loghistory"
	"github.com/lastwrite/lastwrite/parse/logs/logline"
)

// A logForm is one way in which a server's lines reach an analysis.
type logForm struct {
	file          string
	stamp         func(at time.Time) string // at is in the server's zone
	isHostInUTC   bool                      // only the server has the zone
	keepsFileTime bool
}

func localStamp(at time.Time) string { return at.Format(time.DateTime) }

func journalStamp(at time.Time) string {
	return at.Format("2006-01-02T15:04:05-0700") + " db1 mariadbd[7]: " + localStamp(at)
}

func utcStamp(at time.Time) string { return at.UTC().Format("2006-01-02T15:04:05.000000Z") }

func offsetStamp(at time.Time) string { return at.Format("2006-01-02T15:04:05.000000-07:00") }

func runtimeStamp(at time.Time) string { return utcStamp(at) + " " + localStamp(at) }

var logForms = map[string]logForm{
	"the journal":                    {file: analyze.JournalLog, stamp: journalStamp},
	"a file in local time":           {file: "error.log", stamp: localStamp},
	"a file in UTC":                  {file: "error.log", stamp: utcStamp},
	"a file with offsets":            {file: "error.log", stamp: offsetStamp},
	"a file in the server's zone":    {file: "error.log", stamp: localStamp, isHostInUTC: true, keepsFileTime: true},
	"a container in a different one": {file: "error.log", stamp: runtimeStamp, isHostInUTC: true},
}

// observe returns a node whose server started at noon in UTC, and that start as both readers of logs have it.
func (form logForm) observe(t *testing.T, zone *time.Location, age time.Duration, records []nodestate.Record) (*analyze.Node, []wallclock.Time) {
	started, ready := noon.In(zone), noon.Add(10*time.Second).In(zone)
	first := form.stamp(started) + " 0 [Note] Starting MariaDB 10.11.19-MariaDB source revision 1 as process 7"
	text := first + "\n" + form.stamp(ready) + " 0 [Note] /usr/sbin/mariadbd: ready for connections.\n"

	logs := &loghistory.History{}
	if form.keepsFileTime {
		files := fstest.MapFS{form.file: {Data: []byte(text), ModTime: ready}}
		logs = loghistory.Find(loghistory.Node{FS: files, Dir: "."}, loghistory.Places{Files: []string{form.file}})
	} else {
		logs.Set(loghistory.InMemory(form.file, []byte(text)), form.file == analyze.JournalLog)
	}

	n := observedAfter(age, records...)
	seen := &n.Observed
	if _, offset := started.Zone(); !form.isHostInUTC {
		seen.Facts.Time, seen.Facts.UTCOffset = seen.Facts.Time.Add(time.Duration(offset)*time.Second), offset
	}
	seen.Log = analyze.ExcerptOfLogs("galera", logs, &secret.Set{})
	seen.AnalyzeLog("galera")
	require.NotNil(t, seen.Last)

	header, _ := logline.Split([]byte(first))
	return n, []wallclock.Time{seen.EventTime(form.file, header.Stamp.UTC()), seen.RunTime(seen.Last.Start)}
}

func TestEveryZoneGivesTheSameSettlement(t *testing.T) {
	const announced, step, old, open = "that announced it", "a step of recover.sh", "That was more than", ""
	const day, week = analyze.UnflushedLossNotice, analyze.PossibleLossNotice
	const words = "an SST has already erased them, and an SST may have erased newer data"

	for name, c := range map[string]struct {
		kind        analyze.PastKind
		age         time.Duration
		script      int // the minute after the event at which it began; 0 for none
		loss        string
		hasKey      bool
		wantedWords string
	}{
		"trouble in a script":             {kind: analyze.Trouble, age: 2 * week, script: -1, wantedWords: open},
		"a possible loss":                 {kind: analyze.PossibleLoss, age: week - time.Minute, wantedWords: open},
		"a week later":                    {kind: analyze.PossibleLoss, age: week, wantedWords: old},
		"in a script":                     {kind: analyze.PossibleLoss, age: day, script: -1, wantedWords: step},
		"by hand, five hours after one":   {kind: analyze.PossibleLoss, age: day, script: -301, wantedWords: open},
		"by hand, two hours before one":   {kind: analyze.PossibleLoss, age: day, script: 119, wantedWords: open},
		"accepted":                        {kind: analyze.PossibleLoss, age: day, script: 30, loss: "x", hasKey: true, wantedWords: announced},
		"accepted in an early record":     {kind: analyze.PossibleLoss, age: day, script: 30, loss: words, wantedWords: announced},
		"after an early record":           {kind: analyze.PossibleLoss, age: day, script: -30, loss: words, wantedWords: open},
		"unflushed commits":               {kind: analyze.UnflushedLoss, age: day, wantedWords: open},
		"a day later":                     {kind: analyze.UnflushedLoss, age: day + time.Minute, wantedWords: old},
		"a proven loss, a year later":     {kind: analyze.ProvenLoss, age: 52 * week, script: -1, wantedWords: open},
		"proven and accepted":             {kind: analyze.ProvenLoss, age: 52 * week, script: 30, loss: "x", hasKey: true, wantedWords: announced},
		"proven, in an early record":      {kind: analyze.ProvenLoss, age: 52 * week, script: 30, loss: words, wantedWords: announced},
		"proven, after that early record": {kind: analyze.ProvenLoss, age: 52 * week, script: -30, loss: words, wantedWords: open},
	} {
		for offset := -8 * time.Hour; offset <= 9*time.Hour; offset += 30 * time.Minute {
			for formName, form := range logForms {
				var records []nodestate.Record
				if c.script != 0 {
					records = append(records, scriptFrom(c.script, c.loss))
				}
				n, times := form.observe(t, time.FixedZone("", int(offset.Seconds())), c.age, records)

				for _, logged := range times {
					event := analyze.PastEvent{Kind: c.kind, Node: n, Logged: logged, Cause: nodestate.Erasure}
					if c.kind == analyze.ProvenLoss {
						event.Cause = nodestate.Overwrite
					}
					if c.hasKey {
						records[0].LossKeys = []analyze.LossKey{event.Key()}
					}

					where, got := fmt.Sprint(name, ", ", formName, ", ", offset), event.Settlement()
					require.Equal(t, "2027-01-04 12:00:00 UTC", logged.String(), where)
					require.True(t, strings.Contains(got, c.wantedWords) && (got == open) == (c.wantedWords == open), "%s: %q", where, got)
				}
			}
		}
	}
}

func TestAnUnknownZoneSettlesNothingAndSaysSo(t *testing.T) {
	n, _ := logForms["a file in local time"].observe(t, time.UTC, time.Hour, []nodestate.Record{scriptFrom(-1, "")})
	n.Observed.Facts.Time = time.Time{}
	event := analyze.PastEvent{Kind: analyze.PossibleLoss, Node: n, Logged: n.Observed.RunTime(noon), Cause: nodestate.Erasure}
	assert.Equal(t, "2027-01-04 12:00:00 local time", event.Logged.String())

	f := analyze.Finding{Severity: analyze.Warning}
	f.Settle(event)
	assert.Equal(t, analyze.Warning, f.Severity)
	assert.Contains(t, f.Detail, "time zone of the log is unknown")

	// A key needs no zone.
	n.Observed.Facts.Records[0].LossKeys = f.Events
	assert.NotEmpty(t, event.Settlement())

	// The uptime of its server shows the zone of a container.
	n.Observed.Facts.EngineTimes = &nodestate.EngineTimes{Read: noon.Add(3 * time.Hour)}
	n.Observed.Facts.Reply = &nodestate.Reply{Uptime: 3590}
	assert.Equal(t, "2027-01-04 14:00:00 UTC", n.Observed.RunTime(noon).String())
}
