//go:build trials

package backups

import (
	"bytes"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
)

var (
	rounds      = flag.Int("nights", 0, "number of rounds; each simulates 60 nights for every layout with one, two and three servers")
	onlyLayouts = flag.String("layouts", "", "simulate only the layouts that match this expression")
)

const (
	nightsOfFolder      = 60
	nightsUntilAccepted = 3 // after a loss
)

// What the check of a night has to report.
const (
	healthyNight = "healthy"
	stoppedNight = "stopped"
	lossNight    = "lost a database"
)

// TestNights lets the jobs of backup programs fill a folder night by night, and runs the manual's cron line after each.
func TestNights(t *testing.T) {
	if *rounds == 0 {
		t.Skip("a long trial that runs only with -nights: see docs/dev/trials-backups.md")
	}
	t.Logf("seed %d", *seed)
	s := takeSamples(t)

	for number, l := range layouts {
		if !regexp.MustCompile(*onlyLayouts).MatchString(l.name) {
			continue
		}
		nights := map[string]int{}
		wrong := map[string]int{}
		for round := range *rounds * 3 {
			random := rand.New(rand.NewPCG(*seed, uint64(round*len(layouts)+number)))
			drawHistory(s, l, random, 1+round%3).run(nights, wrong)
		}
		t.Logf("%-22s nights %v, wrong %v", l.name, nights, wrong)
	}
}

// A history is what happens to the jobs of one folder. The nights count from 0.
type history struct {
	t     *testing.T
	root  string
	first time.Time
	jobs  []*nightlyJob

	changed    *nightlyJob // has one database, two from gain, and one again from loss
	gain, loss int

	stopped    *nightlyJob // writes nothing from stop; at end it runs again, or is retired
	stop, end  int
	retirement string // "resumed", "excluded" or "moved"
}

func drawHistory(s *samples, l layout, random *rand.Rand, servers int) *history {
	h := &history{t: s.t, root: s.dir + "/folder", first: time.Date(2025, 1, 1+random.IntN(365), 0, 0, 0, 0, time.Local)}
	isShared := l.namesServer && random.IntN(2) == 0
	haveSameDatabases := l.isPhysical || random.IntN(2) == 0
	names := oneOf(random, []string{"db1", "db2", "db3"}, []string{"east", "west", "north"}, []string{"mail", "web1.example.com", "shop-eu"})

	for i, name := range names[:servers] {
		j := &nightlyJob{samples: s, layout: l, number: i, server: name, dir: h.root + "/" + name, keeps: 2 + random.IntN(13), variant: random.IntN(4)}
		if isShared {
			j.dir = h.root
		}
		if !haveSameDatabases {
			j.prefix = []string{"", "my", "our"}[i]
		}
		h.jobs = append(h.jobs, j)
	}

	h.changed = oneOf(random, h.jobs...)
	h.gain = 2 + random.IntN(5)
	h.loss = nightsOfFolder
	if l.isOneFile { // otherwise its last dump is a job that has stopped
		h.loss = h.gain + 2 + random.IntN(5)
	}

	h.stopped = oneOf(random, h.jobs...)
	h.stop = 15 + random.IntN(10)
	h.end = h.stop + 5 + random.IntN(26)
	h.retirement = oneOf(random, []string{"resumed", "excluded", "moved"}[:min(2*servers-1, 3)]...)
	return h
}

func (h *history) run(nights, wrong map[string]int) {
	require.NoError(h.t, os.MkdirAll(h.root, 0o755))
	args := cronLine(h.t, h.root)

	for night := range nightsOfFolder {
		day := h.first.AddDate(0, 0, night)
		h.runJobs(night, day)
		if night == h.end {
			args = append(args, h.retire()...)
		}

		if night == h.loss+nightsUntilAccepted {
			args = append(args, "--baseline", h.first.AddDate(0, 0, h.loss).UTC().Format("2006-01-02T15:04"))
		}

		want := h.expectation(night)
		status, output := checkAt(day.Add(5*time.Hour+30*time.Minute), args)
		nights[want]++
		if status == map[string]int{healthyNight: 0, stoppedNight: 1, lossNight: 1}[want] {
			continue
		}

		wrong[want]++
		if wrong[want] <= 2 {
			assert.Fail(h.t, "wrong status", "%s, night %d (%s): %s, but status %d\n%s", h.stopped.layout.name, night, day.Format(time.DateOnly), want, status, output)
			keep(h.t, h.root, fmt.Sprintf("%s-%d-%d", h.stopped.layout.name, len(h.jobs), night))
		}
	}
	require.NoError(h.t, os.RemoveAll(h.root))
}

func (h *history) runJobs(night int, day time.Time) {
	for _, j := range h.jobs {
		if j == h.stopped && night >= h.stop && (night < h.end || h.retirement != "resumed") {
			continue
		}
		j.hasBoth = j != h.changed || night >= h.gain && night < h.loss
		j.run(day.Add(time.Duration(1+j.number)*time.Hour + time.Duration(night%50)*time.Second))
	}
}

// retire follows the manual, and returns the further arguments of the check.
func (h *history) retire() []string {
	j := h.stopped
	switch {
	case h.retirement == "excluded" && j.dir == h.root:
		return []string{"--exclude", "*" + j.server + "*"}
	case h.retirement == "excluded":
		return []string{"--exclude", j.server}
	case h.retirement == "moved" && j.dir == h.root:
		j.removeAll()
	case h.retirement == "moved":
		require.NoError(h.t, os.RemoveAll(j.dir))
	}
	return nil
}

func (h *history) expectation(night int) string {
	switch {
	case night >= h.stop && night < h.end:
		return stoppedNight
	case night >= h.loss && night < h.loss+min(nightsUntilAccepted, h.changed.keeps-1): // while a complete run is kept
		return lossNight
	}
	return healthyNight
}

// cronLine returns the arguments of the manual's check for a folder. The flags let failures heal, and cover jobs that keep a single file.
func cronLine(t *testing.T, root string) []string {
	manual, err := os.ReadFile("../../../../docs/verify-nightly.md")
	require.NoError(t, err)
	m := regexp.MustCompile(`out=\$\(lastwrite (verify) /backup (.*prometheus=)`).FindSubmatch(manual)
	require.NotNil(t, m)
	return strings.Fields(fmt.Sprintf("%s --latest --max-backup-age 26h %s %s%s.prom", m[1], root, m[2], root))
}

func checkAt(now time.Time, args []string) (status int, output string) {
	var out bytes.Buffer
	env := invocation.System()
	env.Root = ""
	env.Stdout = &out
	env.Stderr = &out
	env.Now = func() time.Time { return now }
	return command.Main(args, env), out.String()
}
