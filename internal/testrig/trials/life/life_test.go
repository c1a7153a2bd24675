//go:build trials

package life

import (
	"cmp"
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

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost/clusters"
	"github.com/lastwrite/lastwrite/internal/testrig/trials/operator"
	"github.com/lastwrite/lastwrite/internal/testrig/trials/oracle"
	"github.com/lastwrite/lastwrite/kit/lists"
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
	// isUp reports whether an operator would say that the server of a host is up.
	isUp(h *host) bool
	// dataDir returns the directory that a bare copy has.
	dataDir() string
	// filesWithLogs returns the directories of a copy with logs and options. Those that do not exist are left out.
	filesWithLogs() []string
	// recoverByGuide brings freshly booted hosts back without lastwrite: by a plain start, or the vendor's guide.
	recoverByGuide(hosts []*host) error
	// awaitService waits until these hosts serve in one cluster.
	awaitService(hosts []*host) error
	read(h *host) (oracle.Contents, error)

	// The life has defaults for the other methods.

	// recoverControl follows the guide until a server shows the rows. It returns the hosts that it has started.
	recoverControl(clones []*host) ([]*host, error)
	// joinOthers follows the rest of the guide.
	joinOthers(serving, hosts []*host) error
	// stopServer shuts a server down cleanly.
	stopServer(h *host) error
	// killServers ends servers at once, and nothing starts them again.
	killServers(hosts []*host) error
	// startAtBoot does what the site does by itself on the members that have booted during an outage.
	startAtBoot()
	// keepDown completes the boot of hosts without a start of their servers.
	keepDown(hosts []*host)
	// isStarting reports whether a server runs that is not up.
	isStarting(h *host) bool
	// checkPositions compares the positions in an answer with those that the servers of the control have recovered.
	checkPositions(a answer) error
	// watchRecovery returns the check of what only the servers show after a plan has been executed on hosts.
	watchRecovery(a answer, hosts []*host) (check func() error)
}

func (l *life) recoverControl(clones []*host) ([]*host, error) {
	return clones, l.family.recoverByGuide(clones)
}

func (l *life) stopServer(h *host) error        { return l.cluster.Stop(l.ctx, h) }
func (l *life) killServers(hosts []*host) error { return l.cluster.Crash(l.ctx, names(hosts)) }
func (*life) joinOthers(_, _ []*host) error     { return nil }
func (*life) keepDown([]*host)                  {}
func (*life) isStarting(*host) bool             { return false }
func (*life) checkPositions(answer) error       { return nil }

func (*life) watchRecovery(answer, []*host) func() error { return func() error { return nil } }

func (l *life) isActive(h *host, unit string) bool {
	return h.Run(l.ctx, "systemctl --quiet is-active "+unit) == nil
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
	site       site
	random     *rand.Rand
	dir        string
	cluster    *clusters.Cluster
	members    []*host
	auxiliary  []*host // an arbitrator or a replica: it is collected, and is no data node

	number int            // of the present outage
	cloned int            // how often
	known  string         // a limit of lastwrite that the present outage has met, as the servers show
	desk   *operator.Desk // new for each outage

	storyMutex sync.Mutex
	story      []string
	lap        *lap // the timed recovery that is under way
}

func newLife(t *testing.T, r *run, familyName string, seed uint64, s site) *life {
	parent := testhost.WorkDir()
	if s.has(losesPageCache) {
		parent = *memoryDir
	}
	dir := newTempDir(t, parent)

	l := &life{T: t, run: r, familyName: familyName, seed: seed, site: s, random: rand.New(rand.NewPCG(seed, 0)), dir: dir}
	l.family = families[familyName](l)
	l.cluster.Relocate(filepath.Join(dir, "hosts"))
	l.cluster.HasImages = s.has(losesPageCache)
	l.clearDesk()

	t.Cleanup(func() {
		if t.Failed() && r.ctx.Err() == nil {
			l.saveLogs("final", l.members)
			l.keepEvidence()
		}
		assert.NoError(t, l.cluster.Destroy())
	})
	return l
}

// newTempDir returns a new directory that is removed after the test.
func newTempDir(t *testing.T, parent string) string {
	require.NoError(t, os.MkdirAll(parent, 0o755))
	dir, err := os.MkdirTemp(parent, "life-")
	require.NoError(t, err)
	t.Cleanup(func() { assert.NoError(t, os.RemoveAll(dir)) })
	return dir
}

// live goes on after the outage l.number.
func (l *life) live() {
	l.notef("site: %s", l.site)
	l.family.form()

	nextEvent := l.deal(l.family.events(), *events)
	nextOutage := l.deal(l.family.outages(), 1)
	for l.number < *outages && !l.Failed() {
		l.number++
		l.known = ""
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

// deal returns steps like cards from a shuffled deck. A life continues where that of the previous seed ends, so that a short run has all steps.
func (l *life) deal(steps []step, perOutage int) (next func() step) {
	deck := shuffled(rand.New(rand.NewPCG(*draw, 1)), steps)
	dealt := (int(l.seed%1e6)**outages + l.number) * perOutage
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

// startClients lets the clients of a busy site write through the servers that serve, until stop is called.
func (l *life) startClients() (stop func()) {
	if !l.site.has(busyClients) {
		return func() {}
	}

	// A server without a quorum is up too.
	up := l.runningMembers()
	if len(up) < 2 || l.family.awaitService(up) != nil {
		return func() {}
	}
	return l.startLoad(up...)
}

// checkHealthy collects the cluster while it serves.
func (l *life) checkHealthy() {
	stop := l.startClients()
	require.NoError(l, l.desk.Connect(l.ctx, l.members))
	arguments := l.collect("healthy")
	stop()

	r := l.analyze(arguments)
	l.count(l.familyName + ": healthy collections")

	if alarm := l.alarmOf(r); alarm != "" {
		l.count(l.familyName + ": healthy collections with an ALARM")
		l.notef("ALARM: %s", alarm)
		l.keepEvidence()
		l.Cleanup(l.Fail) // the life goes on
	}
}

// alarmOf returns what is alarming in the report on a healthy cluster, or "".
func (l *life) alarmOf(r operator.Report) string {
	// That site does discard its cache at every start.
	findings := lists.Where(r.Findings, func(f analyze.Finding) bool { return f.ID != "LWG045" || !l.site.has(byOpenStackOperator) })
	return oracle.Alarm(r.Answer, findings)
}

// saveLogs puts the logs of hosts on the desk. They only explain a failure.
func (l *life) saveLogs(name string, hosts []*host) {
	const logs = "journalctl --no-pager; cat /var/log/mysql/error.log; ! pgrep dockerd || docker logs db"
	for _, h := range lists.Where(hosts, (*host).IsOn) {
		out, _ := h.Command(l.ctx, logs).CombinedOutput() // no host has all of them
		assert.NoError(l, os.WriteFile(filepath.Join(l.desk.Dir, name+"-"+h.Name+".log"), out, 0o644))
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
	if l.lap != nil {
		l.lap.transcribe(text)
	}
}

// Errorf records every failure in the story, also those of require.
func (l *life) Errorf(format string, args ...any) {
	l.Helper()
	l.record("FAILURE: " + fmt.Sprintf(format, args...))
	l.T.Errorf(format, args...)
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

// enter types one command of a guide on a host, and returns its output.
func (l *life) enter(h *host, command string) (string, error) {
	ctx, cancel := context.WithTimeout(l.ctx, serviceTimeout)
	defer cancel()
	l.countCommands(1)
	l.record(h.Name + "# " + command)

	out, err := l.desk.Enter(ctx, h, command)
	if err != nil {
		l.record(lastLines(err.Error(), 8))
	} else {
		l.record(h.Name + ": " + cmp.Or(lastLines(out, 8), "done"))
	}
	return out, err
}

// enterOnAll types commands in the terminals of several hosts at once, up to the first that fails on each.
func (l *life) enterOnAll(hosts []*host, commands ...string) error {
	return testhost.Each(hosts, func(h *host) error {
		for _, command := range commands {
			if _, err := l.enter(h, command); err != nil {
				return err
			}
		}
		return nil
	})
}

func (l *life) addAuxiliary(files map[string]string) *host {
	h, err := l.cluster.AddHost()
	require.NoError(l, err)
	require.NoError(l, h.Boot(l.ctx))
	require.NoError(l, h.WriteFiles(files))
	l.auxiliary = append(l.auxiliary, h)
	return h
}

func (l *life) allHosts() []*host { return slices.Concat(l.members, l.auxiliary) }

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
