//go:build trials

package life

import (
	"math/rand/v2"
	"regexp"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/kit/lists"
)

// A cutFamily is what power cuts need of a database besides its family.
type cutFamily interface {
	form()
	kinds() []outageKind
	// drawSettings changes what a running server can change, and reports whether every acknowledged write is then synced.
	drawSettings() (isDurable bool)
	// files returns the directories of a host that make up a case.
	files() []string
	// unit returns the name of the server's systemd unit.
	unit() string
	// memberName returns the name by which --lost knows a host.
	memberName(h *host) string
	// measurePosition returns the position that the server recovers from a copy of a host's files, if it can tell.
	measurePosition(h *host) (position int64, isKnown bool)
	// startsInTurn reports whether the nodes that join are started one at a time.
	startsInTurn() bool
	// awaitService waits until these hosts serve in one cluster.
	awaitService(hosts []*host) error
	// read returns the IDs of the writes that a host has, and a description of all its tables that is equal for equal tables.
	read(h *host) (ids []string, tables map[string]string, err error)
	// hasOriginal reports whether a recovery has set the data of a host aside.
	hasOriginal(h *host) bool
	// damages returns command lines that damage the files of a stopped server, or change nothing.
	damages() []string
	// tidy removes the originals and whatever else would make the next outage more expensive.
	tidy(hosts []*host)
}

// A selfStarter is a family whose units may be enabled.
type selfStarter interface {
	// startUnits may start the units of freshly booted hosts. It reports whether it did, and whether they have formed a cluster.
	startUnits() (hasStarted, hasFormed bool)
}

// A cutLife is a life on hosts that lose their page cache. They may really lose writes, so
// each outage is graded by its truth. The life ends after the first outage that violates a property.
type cutLife struct {
	*life
	database cutFamily
	outages  int

	// Of the current outage:
	isDurable   bool
	wasCut      bool
	useScript   bool
	useCopies   bool
	collections int

	givenUp         []string // acknowledged writes that earlier recoveries have lost
	confirmed       []string // writes that all members served after the last recovery
	hasAcceptedLoss bool     // a script has run that did not say "Nothing is lost"
	lastPastes      []paste  // the blocks of the last analysis
}

func newCutLife(t *testing.T, r *run, familyName string, seed uint64, outages int) *cutLife {
	s, newDatabase := site{losesPageCache}, newCutIncus
	if familyName == "galera" {
		s, newDatabase = drawCutSite(seed), newCutGalera
	}
	l := &cutLife{life: newLife(t, r, familyName, seed, s), outages: outages}
	l.database = newDatabase(l)
	t.Cleanup(l.reportFailure)

	l.notef("site: %s", s)
	l.database.form()
	for _, h := range l.allHosts() {
		l.resetMarker(h)
		l.on(h, "sync")
	}
	l.tally("clusters")
	return l
}

// drawKinds deals the kinds of outages like cards, so that a short series has all of them. A final kind comes last.
func (l *cutLife) drawKinds() (drawn []outageKind) {
	kinds := l.database.kinds()
	if *hasMistakes {
		kinds = l.mistakeKinds()
	}
	kinds = lists.Where(kinds, func(k outageKind) bool { return regexp.MustCompile(*only).MatchString(k.name) })
	require.NotEmpty(l, kinds, "no outage of %s matches -only", l.familyName)
	deck := shuffled(l.random, lists.Where(kinds, func(k outageKind) bool { return !k.isFinal }))
	final := lists.Where(kinds, func(k outageKind) bool { return k.isFinal })
	for i := range l.outages {
		if len(final) > 0 && (len(deck) == 0 || i > 0 && i == l.outages-1) {
			return append(drawn, final[l.seed%uint64(len(final))])
		}
		drawn = append(drawn, deck[i%len(deck)])
	}
	return drawn
}

// runOutage causes one outage and recovers from it. It reports whether the cluster is fit for another.
func (l *cutLife) runOutage(kind outageKind) bool {
	began := time.Now()
	l.number++
	l.random = rand.New(rand.NewPCG(l.seed, uint64(l.number))) // the draws of an outage do not depend on earlier answers
	l.useScript = l.random.IntN(100) < *scriptShare
	l.collections = 0
	l.wasCut = false
	l.clearDesk()
	l.notef("OUTAGE %d: %s", l.number, kind.name)
	l.tally("outages")
	l.tally("outages: " + kind.name)
	l.isDurable = *hasMistakes || l.database.drawSettings()
	kind.run()
	if l.Failed() {
		return false
	}
	l.tally("outages that passed")
	if l.useScript {
		l.tally("outages that passed, recovered by recover.sh")
	}
	l.notef("passed after %s", time.Since(began).Round(time.Second))
	return !kind.isFinal
}

func (l *cutLife) reportFailure() {
	if !l.Failed() || l.ctx.Err() != nil {
		return
	}
	l.tally("FAILED clusters")
	l.saveLogs("final", l.auxiliary)
	l.Logf("To repeat: make trials NAME=power-cuts ARGS='-galera 0 -incus 0 -%s %d -outages %[2]d -seed %d -script %d -suite %s -only %q -boot %d -copies %d -mistakes=%t'",
		l.familyName, l.outages, l.seed, *scriptShare, *suite, *only, *bootShare, *copyShare, *hasMistakes)
}

func (l *cutLife) tally(name string) { l.add(l.familyName+": "+name, 1) }

// sleep waits for a drawn time.
func (l *cutLife) sleep(least, most time.Duration) {
	time.Sleep(least + time.Duration(l.random.Int64N(int64(most-least))))
}

func (l *cutLife) oneIn(n int) bool { return l.random.IntN(n) == 0 }

func pick[T any](random *rand.Rand, items ...T) T { return items[random.IntN(len(items))] }
