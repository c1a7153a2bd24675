package life

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost/clusters"
	"github.com/lastwrite/lastwrite/internal/testrig/trials/operator"
	"github.com/lastwrite/lastwrite/internal/testrig/trials/oracle"
)

const serviceTimeout = 4 * time.Minute

type host = testhost.Host

// A family is the part of a life that depends on the database. Its constructor sets life.cluster.
// Methods that take hosts also get clones, so only write may add to the ledger.
type family interface {
	// form creates the cluster, and sets life.members.
	form()
	// events are things that administrators do. Each leaves all of life.members serving.
	events() []step
	// outages end the service without destroying an acknowledged write. Each leaves all hosts powered on.
	outages() []step
	// write fills the ledger through a host, until the context ends or a write fails.
	write(ctx context.Context, h *host) error
	// unit returns the name of the server's systemd unit.
	unit() string
	// dataDir returns the directory that a bare copy has.
	dataDir() string
	// filesWithLogs returns the directories of a copy with logs and options. Those that do not exist are left out.
	filesWithLogs() []string
	// recoverByGuide brings freshly booted hosts back without lastwrite: by a plain start, or the vendor's guide.
	recoverByGuide(hosts []*host) error
	// awaitService waits until these hosts serve in one cluster.
	awaitService(hosts []*host) error
	read(h *host) (oracle.Contents, error)
}

// A step is an event or an outage.
type step struct {
	name string
	run  func()
}

// A life is one cluster on its way through events and outages. It ends at the first wrong answer.
type life struct {
	*testing.T
	*run
	family     family
	familyName string
	seed       uint64
	random     *rand.Rand
	dir        string
	cluster    *clusters.Cluster
	members    []*host

	number int            // of the present outage
	desk   *operator.Desk // new for each outage

	storyMutex sync.Mutex
	story      []string
}

func newLife(t *testing.T, r *run, familyName string, seed uint64) *life {
	require.NoError(t, os.MkdirAll(testhost.WorkDir(), 0o755))
	dir, err := os.MkdirTemp(testhost.WorkDir(), "life-")
	require.NoError(t, err)
	l := &life{T: t, run: r, familyName: familyName, seed: seed, random: rand.New(rand.NewPCG(seed, 0)), dir: dir}
	l.family = families[familyName](l)
	l.cluster.Relocate(filepath.Join(dir, "hosts"))

	t.Cleanup(func() {
		if t.Failed() && r.ctx.Err() == nil && l.desk != nil {
			l.keepEvidence()
		}
		assert.NoError(t, l.cluster.Destroy())
		assert.NoError(t, os.RemoveAll(dir))
	})
	return l
}

func (l *life) live() {
	l.family.form()
	nextEvent, nextOutage := l.deal(l.family.events()), l.deal(l.family.outages())
	for l.number < *outages && !l.Failed() {
		l.number++
		l.clearDesk()
		for range *events {
			l.perform("event", nextEvent())
			require.NoError(l, l.family.awaitService(l.members), "the cluster does not serve after the event")
			l.load(l.members...)
		}
		l.checkHealthy()

		l.perform(fmt.Sprint("OUTAGE ", l.number), nextOutage())
		l.gradeAnswers()
	}
}

// deal returns steps like cards from a shuffled deck, so that a short life has all of them.
func (l *life) deal(steps []step) (next func() step) {
	deck := shuffled(l.random, steps)
	dealt := 0
	return func() step {
		dealt++
		return deck[(dealt-1)%len(deck)]
	}
}

func (l *life) perform(what string, s step) {
	l.notef("%s: %s", what, s.name)
	s.run()
}

func (l *life) clearDesk() {
	dir := filepath.Join(l.dir, "desk")
	require.NoError(l, os.RemoveAll(dir))
	desk, err := operator.NewDesk(dir, l.program, l.record)
	require.NoError(l, err)
	l.desk = desk
}

// checkHealthy collects the cluster under load.
func (l *life) checkHealthy() {
	stop := l.startLoad(l.members...)
	require.NoError(l, l.desk.Connect(l.ctx, l.members))
	arguments := l.collect("healthy")
	stop()

	r := l.analyze(arguments)
	l.count(l.familyName + ": healthy collections")
	if alarm := oracle.Alarm(r.Answer, r.Findings); alarm != "" {
		l.count(l.familyName + ": healthy collections with an ALARM")
		l.notef("ALARM: %s", alarm)
		l.keepEvidence()
		l.Cleanup(l.Fail) // the life goes on
	}
}

// keepEvidence saves the desk, with the copies, the collections and the story so far.
func (l *life) keepEvidence() {
	l.storyMutex.Lock()
	story := strings.Join(l.story, "\n") + "\n"
	l.storyMutex.Unlock()
	assert.NoError(l, os.WriteFile(filepath.Join(l.desk.Dir, "story.txt"), []byte(story), 0o644))

	if *keep != "" {
		require.NoError(l, os.MkdirAll(*keep, 0o755))
	}
	saved, err := os.MkdirTemp(*keep, fmt.Sprintf("%s-life-%d-outage-%d-", l.familyName, l.seed, l.number))
	require.NoError(l, err)
	assert.NoError(l, testhost.Copy(l.ctx, l.desk.Dir, saved))
	l.Logf("The evidence is in %s", saved)
}

func (l *life) record(text string) {
	l.storyMutex.Lock()
	defer l.storyMutex.Unlock()
	l.story = append(l.story, time.Now().Format(time.TimeOnly)+" "+text)
}

func (l *life) notef(format string, args ...any) {
	l.Helper()
	l.record(fmt.Sprintf(format, args...))
	l.Logf("%s %s", time.Now().Format(time.TimeOnly), fmt.Sprintf(format, args...))
}

// on runs a script on a host, which must succeed.
func (l *life) on(h *host, script string) {
	l.Helper()
	ctx, cancel := context.WithTimeout(l.ctx, serviceTimeout)
	defer cancel()
	l.record(h.Name + "# " + script)
	require.NoError(l, h.Run(ctx, script))
}

// divide returns count of the members and the others, in random order.
func (l *life) divide(count int) (some, others []*host) {
	all := shuffled(l.random, l.members)
	return all[:count:count], all[count:]
}

func shuffled[T any](random *rand.Rand, items []T) []T {
	mixed := slices.Clone(items)
	random.Shuffle(len(mixed), func(i, j int) { mixed[i], mixed[j] = mixed[j], mixed[i] })
	return mixed
}

func names(hosts []*host) []string { return lists.Map(hosts, func(h *host) string { return h.Name }) }
