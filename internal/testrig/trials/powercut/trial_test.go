package powercut

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost/clusters"
)

const (
	clusterSize    = 3
	serviceTimeout = 3 * time.Minute
)

type host = testhost.Host

// A family is the part of a trial that depends on the database. Its constructor sets the trial's cluster.
type family interface {
	form()
	kinds() []outageKind
	// drawSettings changes what a running server can change, and reports whether every acknowledged write is then synced.
	drawSettings() (isDurable bool)
	// write fills the ledger through a host, until the context ends or a write fails.
	write(ctx context.Context, h *host) error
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
	// startAtBoot may start the units of freshly booted hosts. It reports whether it did, and whether they have formed a cluster.
	startAtBoot() (hasStarted, hasFormed bool)
}

// A trial is one cluster on its way from outage to outage. It ends after the first outage that violates a property.
type trial struct {
	*testing.T
	*series
	family      family
	familyName  string
	seed        uint64
	outages     int
	cluster     *clusters.Cluster
	hosts       []*host
	auxiliary   []*host // an arbitrator or a replica: it is collected, and is no data node
	isEncrypted bool
	binDir      string // has the operator's ssh and lastwrite

	// Of the current outage:
	number      int
	random      *rand.Rand
	dir         string // the operator's working directory, which becomes the case of a failure
	isDurable   bool
	wasCut      bool
	useScript   bool
	useCopies   bool
	collections int

	givenUp         []string // acknowledged writes that earlier recoveries have lost
	confirmed       []string // writes that all members served after the last recovery
	hasAcceptedLoss bool     // a script has run that did not say "Nothing is lost"
	lastPastes      []paste  // the blocks of the last analysis
	story           []string
}

func newTrial(t *testing.T, s *series, q *quota, seed uint64, outages int) *trial {
	memory := newMemoryDir(t)
	tr := &trial{T: t, series: s, familyName: q.name, seed: seed, outages: outages, binDir: t.TempDir(), dir: filepath.Join(memory, "case")}
	tr.random = rand.New(rand.NewPCG(seed, 0))
	require.NoError(t, os.Mkdir(tr.dir, 0o700))
	require.NoError(t, os.Symlink(s.program, filepath.Join(tr.binDir, "lastwrite")))
	tr.family = q.newFamily(tr)
	tr.cluster.Relocate(filepath.Join(memory, "hosts"))
	tr.cluster.HasImages = true
	t.Cleanup(func() {
		defer func() { assert.NoError(t, tr.cluster.Destroy()) }()
		if t.Failed() && s.ctx.Err() == nil {
			tr.saveCase()
		}
	})
	tr.family.form()
	for _, h := range tr.allHosts() {
		tr.resetMarker(h)
		tr.run(h, "sync")
	}
	tr.count("clusters")
	return tr
}

// drawKinds deals the kinds of outages like cards, so that a short series has all of them. A final kind comes last.
func (tr *trial) drawKinds() (drawn []outageKind) {
	kinds := tr.family.kinds()
	if *hasMistakes {
		kinds = tr.mistakeKinds()
	}
	kinds = lists.Where(kinds, func(k outageKind) bool { return regexp.MustCompile(*only).MatchString(k.name) })
	require.NotEmpty(tr, kinds, "no outage of %s matches -only", tr.familyName)
	deck := shuffled(tr.random, lists.Where(kinds, func(k outageKind) bool { return !k.isFinal }))
	final := lists.Where(kinds, func(k outageKind) bool { return k.isFinal })
	for i := range tr.outages {
		if len(final) > 0 && (len(deck) == 0 || i > 0 && i == tr.outages-1) {
			return append(drawn, final[tr.seed%uint64(len(final))])
		}
		drawn = append(drawn, deck[i%len(deck)])
	}
	return drawn
}

// runOutage causes one outage and recovers from it. It reports whether the cluster is fit for another.
func (tr *trial) runOutage(kind outageKind) bool {
	began := time.Now()
	tr.number++
	tr.random = rand.New(rand.NewPCG(tr.seed, uint64(tr.number))) // the draws of an outage do not depend on earlier answers
	tr.useScript = tr.random.IntN(100) < *scriptShare
	tr.collections = 0
	tr.wasCut = false
	require.NoError(tr, os.RemoveAll(tr.dir))
	require.NoError(tr, os.Mkdir(tr.dir, 0o700))
	tr.notef("OUTAGE %d: %s", tr.number, kind.name)
	tr.count("outages")
	tr.count("outages: " + kind.name)
	tr.isDurable = *hasMistakes || tr.family.drawSettings()
	kind.run()
	if tr.Failed() {
		return false
	}
	tr.count("outages that passed")
	if tr.useScript {
		tr.count("outages that passed, recovered by recover.sh")
	}
	tr.notef("passed after %s", time.Since(began).Round(time.Second))
	return !kind.isFinal
}

// saveCase keeps the files after the cut, the collections, the reports and the servers' journals.
func (tr *trial) saveCase() {
	tr.count("FAILED clusters")
	for _, h := range lists.Where(tr.cluster.Hosts(), (*host).IsOn) {
		journal, _ := h.Output(tr.ctx, "journalctl --no-pager --lines 3000 --unit "+tr.family.unit())
		assert.NoError(tr, os.WriteFile(filepath.Join(tr.dir, h.Name+".journal"), []byte(journal), 0o644))
	}
	assert.NoError(tr, os.WriteFile(filepath.Join(tr.dir, "story.txt"), []byte(strings.Join(tr.story, "\n")+"\n"), 0o644))
	if *keep != "" {
		require.NoError(tr, os.MkdirAll(*keep, 0o755))
	}
	saved, err := os.MkdirTemp(*keep, fmt.Sprintf("%s-power-cut-%d-", tr.familyName, tr.seed))
	require.NoError(tr, err)
	require.NoError(tr, testhost.Copy(tr.ctx, tr.dir, saved))
	tr.Logf("The case is in %s. To repeat: make trials-power-cuts CUTS='-galera 0 -incus 0 -%s %d -outages %[3]d -seed %d -script %d -suite %s -only %q "+
		"-boot %d -copies %d -mistakes=%t'",
		saved, tr.familyName, tr.outages, tr.seed, *scriptShare, *suite, *only, *bootShare, *copyShare, *hasMistakes)
}

// Errorf records every failure in the story, also those of require.
func (tr *trial) Errorf(format string, args ...any) {
	tr.Helper()
	tr.story = append(tr.story, "FAILURE: "+fmt.Sprintf(format, args...))
	tr.T.Errorf(format, args...)
}

func (tr *trial) notef(format string, args ...any) {
	tr.Helper()
	line := time.Now().Format(time.TimeOnly) + " " + fmt.Sprintf(format, args...)
	tr.story = append(tr.story, line)
	tr.Log(line)
}

func (tr *trial) count(name string) { tr.add(tr.familyName+": "+name, 1) }

func (tr *trial) run(h *host, script string) {
	tr.Helper()
	ctx, cancel := context.WithTimeout(tr.ctx, serviceTimeout)
	defer cancel()
	require.NoError(tr, h.Run(ctx, script))
}

// sleep waits for a drawn time.
func (tr *trial) sleep(least, most time.Duration) {
	time.Sleep(least + time.Duration(tr.random.Int64N(int64(most-least))))
}

func (tr *trial) allHosts() []*host { return slices.Concat(tr.hosts, tr.auxiliary) }

func (tr *trial) oneIn(n int) bool { return tr.random.IntN(n) == 0 }

// divide returns count of the hosts and the others, in random order.
func (tr *trial) divide(count int) (some, others []*host) {
	all := shuffled(tr.random, tr.hosts)
	return all[:count:count], all[count:]
}

func pick[T any](random *rand.Rand, items ...T) T { return items[random.IntN(len(items))] }

func shuffled[T any](random *rand.Rand, items []T) []T {
	mixed := slices.Clone(items)
	random.Shuffle(len(mixed), func(i, j int) { mixed[i], mixed[j] = mixed[j], mixed[i] })
	return mixed
}

func names(hosts []*host) []string { return lists.Map(hosts, func(h *host) string { return h.Name }) }
