//go:build trials

package life

import (
	"flag"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/testrig/trials/operator"
	"github.com/lastwrite/lastwrite/internal/testrig/trials/oracle"
	"github.com/lastwrite/lastwrite/kit/lists"
)

var (
	isLong  = flag.Bool("long", false, "long lives: collect and recover.sh bring one cluster through all outages of a fixed list")
	release = flag.String("release", "", "a static lastwrite of an earlier release, whose first answers a long life grades too")
)

// longOutages is how many of its ordinary outages a family has, unless it is a longLiver.
const longOutages = 5

// operatorDelay is how long clients meet an outage before the operator collects.
const operatorDelay = 3 * time.Second

// A longLiver is a family with outages that an operator causes or has to think about.
type longLiver interface {
	longOutages() []longOutage
}

// A longOutage is a step with what the trial knows about it.
type longOutage struct {
	name string
	run  func() outageFacts
}

// outageFacts are known without lastwrite.
type outageFacts struct {
	hasControl bool // the vendor's guide applies. Otherwise the ledger is the only oracle

	keeps   []*host // after a split brain: the side with the acknowledged writes. The other one has writes too
	mayLose bool    // a node has rows of its own, which no client has written

	cause       string // what the first page must name
	removeCause func() // as the operator does after reading it

	tidy func() // undoes what the trial needed for the outage, after the last word
}

func withControl(s step) longOutage {
	return longOutage{s.name, func() outageFacts {
		s.run()
		return outageFacts{hasControl: true}
	}}
}

// liveLong runs all long lives of TestLives.
func (r *run) liveLong(t *testing.T, familyName string, seed uint64, s site) {
	// No server starts by itself, so that a script recovers each outage. The outages edit the files of a host.
	s = lists.Map(s, func(t trait) trait {
		switch t {
		case startsAtBoot:
			return startsByHand
		case inContainer:
			return redHatUnit
		}
		return t
	})

	t.Run(fmt.Sprintf("%s/long/seed=%d", familyName, seed), func(t *testing.T) { newLife(t, r, familyName, seed, s).liveLong() })
	if familyName == "galera" {
		s = append(lists.Where(s, func(t trait) bool { return t != tlsAccess }), withArbitrator) // this garbd has no certificate
		t.Run(fmt.Sprintf("%s/arbitrator/seed=%d", familyName, seed), func(t *testing.T) { newLife(t, r, familyName, seed, s).liveLong() })
	}
}

func (l *life) liveLong() {
	l.notef("site: %s", l.site)
	l.family.form()

	all := lists.Map(shuffled(l.random, l.family.outages())[:longOutages], withControl)
	if family, ok := l.family.(longLiver); ok {
		all = family.longOutages()
	}

	selected := regexp.MustCompile(*only)
	for _, outage := range all {
		if l.number++; selected.MatchString(outage.name) {
			l.clearDesk()
			l.load(l.members...)
			l.notef("OUTAGE %d: %s", l.number, outage.name)
			l.recoverLong(outage.run())
		}
	}
}

// recoverLong grades the first answer, the questions of the script, and the last word.
func (l *life) recoverLong(facts outageFacts) {
	var expected expectation
	if facts.hasControl {
		expected = l.runControl()
	}
	l.family.startAtBoot()

	// The ledger must not have the writes of a side that is to be discarded.
	writers := l.members
	if facts.keeps != nil {
		writers = facts.keeps
	}
	stopWriters := l.startWriters(writers...)
	time.Sleep(operatorDelay)

	wasRight := l.gradeRelease(facts)
	require.NoError(l, l.desk.Connect(l.ctx, l.allHosts()))
	a := answer{"collect", l.analyze(l.collect("incident"))}
	flaw := flawOf(a, facts)
	l.countGrade("first answers", flaw)
	assert.False(l, wasRight && flaw != "", "the release's answer was right, and this one is not: %s", flaw)

	if facts.removeCause != nil {
		facts.removeCause()
		a.Report = l.analyze(l.collect("after-the-fix"))
	}
	incident := a.Arguments
	if facts.keeps != nil { // a script never stops a server that accepts writes, so plan asks for this
		l.stop(lists.Where(l.members, func(h *host) bool { return !slices.Contains(facts.keeps, h) })...)
		incident = l.collect("incident-stopped")
		a.Report = l.analyze(incident + " --choose " + facts.keeps[0].Name)
	}
	require.True(l, a.hasPlan(), a.Answer.Headline)
	if a.CarriesFiles() { // plan asks for this too
		l.desk.Shell(l.ctx, "lastwrite collect --data --ssh "+strings.Join(names(l.members), ",")+" --out incident-data")
		a.Report = l.analyze(strings.Replace(a.Arguments, incident, "incident-data", 1))
	}

	if !a.isFine() { // otherwise the outage has ended with its cause
		l.countGrade("scripts", l.runScript(a, facts))
	}
	require.NoError(l, l.family.awaitService(l.members))
	lastFlaw := l.flawOfLastWord(incident, facts.keeps != nil || facts.mayLose)
	stopWriters()

	l.requireRecovered(facts, expected)
	l.countGrade("last words", lastFlaw)
	if facts.tidy != nil {
		facts.tidy()
	}
}

// gradeRelease lets the earlier release collect and answer. It reports whether that answer had no flaw.
func (l *life) gradeRelease(facts outageFacts) bool {
	if *release == "" {
		return false
	}

	desk, err := operator.NewDesk(filepath.Join(l.desk.Dir, "release"), *release, l.record)
	require.NoError(l, err)
	require.NoError(l, desk.Connect(l.ctx, l.allHosts()))
	desk.Shell(l.ctx, "lastwrite collect --ssh "+strings.Join(names(l.allHosts()), ",")+" --out incident") // its status is that of the answer

	r, err := desk.Analyze(l.ctx, "incident")
	flaw := fmt.Sprint(err)
	if err == nil {
		flaw = flawOf(answer{"collect", r}, facts)
	}
	l.countGrade("first answers of the release", flaw)
	return flaw == ""
}

// flawOf returns what keeps a first answer from being right and free of needless doubt, "" if nothing does.
func flawOf(a answer, facts outageFacts) string {
	switch {
	case facts.keeps != nil:
		if oracle.FormOf(a.Answer.Loses) == oracle.NothingLost {
			return "it denies the loss of a split brain: " + a.Answer.Headline
		}
		return ""
	case facts.cause != "":
		page := a.Answer.Headline + fmt.Sprint(lists.Map(a.Answer.Now, func(c analyze.Command) string { return c.Run }))
		if !strings.Contains(page, facts.cause) {
			return "it does not name " + facts.cause + ": " + a.Answer.Headline
		}
		if strings.Contains(a.Answer.Headline, "Wait until") {
			return "it waits for a start that must fail: " + a.Answer.Headline
		}
		if a.Answer.Kind == analyze.Wait || facts.mayLose { // for the fix; or the doubt is justified
			return ""
		}
	}

	if grade, reason := gradeOf(a, nil); grade != oracle.Plain {
		return reason
	}
	return ""
}

// runScript answers each question with yes, and returns the one that was needless, or "".
func (l *life) runScript(a answer, facts outageFacts) string {
	targets := lists.Map(l.allHosts(), func(h *host) string { return " --ssh " + h.Name + "=" + h.Name })
	require.NoError(l, l.desk.Run(l.ctx, "lastwrite plan "+a.Arguments+strings.Join(targets, "")+" -o recover.sh"))
	screen, status := l.desk.Shell(l.ctx, "yes yes | sh recover.sh")
	require.Zero(l, status, screen)

	asksForYes := strings.Contains(screen, "This plan loses data, or may")
	assert.False(l, facts.keeps != nil && !asksForYes, "the script has discarded a side without asking")
	switch {
	case asksForYes && facts.keeps == nil && !facts.mayLose:
		return "it asks to accept a loss: " + a.Answer.Loses.Text
	case strings.Contains(screen, "Another recovery script is unfinished"):
		return "it calls another script unfinished"
	}
	return ""
}

func (l *life) requireRecovered(facts outageFacts, expected expectation) {
	if facts.hasControl {
		require.NoError(l, l.compare(l.members, expected))
		return
	}

	contents, err := l.readAll(l.members)
	require.NoError(l, err)
	require.Empty(l, contents.Lacks(l.acknowledged()), "acknowledged writes are missing")
}

var comparison = regexp.MustCompile(`(?m)^lastwrite plan .*--compare.*`)

// flawOfLastWord collects the recovered cluster, which has to be confirmed without an alarm, at the latest after the comparison that it prints.
func (l *life) flawOfLastWord(incident string, wasLossAccepted bool) string {
	page, _ := l.desk.Shell(l.ctx, "lastwrite analyze "+l.collect("recovered")+" --previous "+incident)
	recovered := "recovered"
	if command := comparison.FindString(page); command != "" {
		l.count(l.familyName + ", long: last words that ask for a comparison")
		require.NoError(l, l.desk.Run(l.ctx, command))
		recovered = l.collect("compared")
	}

	r := l.analyze(recovered + " --previous " + incident)
	if r.Incident == nil || r.Incident.Recovery == nil {
		return "the recovery was not checked"
	}
	if !r.Incident.Recovery.Confirmed {
		return r.Incident.Recovery.Text
	}
	if wasLossAccepted { // the page repeats that loss, and only its findings count
		r.Answer.Loses = analyze.Losses{}
	}
	return l.alarmOf(r)
}

func (l *life) countGrade(what, flaw string) {
	if flaw == "" {
		l.count(l.familyName + ", long: " + what + " without a flaw")
		return
	}

	l.count(l.familyName + ", long: " + what + " with a FLAW")
	l.notef("FLAW in %s: %s", what, flaw)
	l.keepEvidence()
}
