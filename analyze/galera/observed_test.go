package galera

import (
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/pipeline"
)

// Lines of a journal, without their time.
const (
	logConnecting = "systemd[1]: Starting mariadb.service - MariaDB 11.8.9 database server...\n" +
		"mariadbd[7]: [Note] WSREP: gcomm: connecting to group 'shop', peer 'n1:,n2:'\n"
	logRestored = "mariadbd[7]: [Note] WSREP: promote to primary component\n"
	logPrimary  = "mariadbd[7]: [Note] WSREP: New COMPONENT: primary = yes, bootstrap = yes, my_idx = 0, memb_num = 2\n"
	logCutOff   = "mariadbd[7]: [Note] WSREP: New COMPONENT: primary = no, bootstrap = no, my_idx = 0, memb_num = 2\n"
	logServing  = logPrimary + "mariadbd[7]: [Note] WSREP: Synchronized with group, ready for connections\n"
	logShutdown = "mariadbd[7]: [Note] /usr/sbin/mariadbd: Shutdown complete\n"
	logAborted  = "mariadbd[7]: [ERROR] Aborting\n"
)

var journalStart = time.Date(2026, 3, 1, 4, 0, 0, 0, time.UTC)

type journalSource struct {
	analyzetest.Source
	journal []byte
}

func (s journalSource) Observe(string, string) analyze.Host {
	return analyze.Host{Stopped: true, Logs: map[string][]byte{analyze.JournalLog: s.journal}}
}

// withJournal gives a stopped node a journal whose lines are a second apart.
func (m maker) withJournal(lines string) maker {
	source := journalSource{Source: analyzetest.Source{Node: m.Name(), Dir: fstest.MapFS{"grastate.dat": {}, "ibdata1": {}}}}
	for i, line := range slices.Collect(strings.Lines(lines)) {
		source.journal = append(source.journal, journalStart.Add(time.Duration(i)*time.Second).Format(time.RFC3339)+" host "+line...)
	}
	result, err := pipeline.Run(m.t.Context(), []analyze.Source{source}, []analyze.System{System{}}, analyze.Options{})
	require.NoError(m.t, err)
	require.Len(m.t, result.Read, 1)
	m.Node.Observed = result.Read[0].Node.Observed
	return m
}

func hostFacts(address, dataDir string) *nodestate.Facts {
	return &nodestate.Facts{
		Time: journalStart.Add(time.Hour), Addresses: []string{address}, Storage: &nodestate.Storage{Path: dataDir},
		Manager: &nodestate.Manager{Kind: nodestate.Systemd, State: nodestate.Inactive},
	}
}

func TestAbortedJoinIsNoSchemaChange(t *testing.T) {
	for ending, want := range map[string]bool{"": true, logShutdown: false} {
		m := node(t, "n1", 1, writes("common", 20), schema("alter")).crashed(21).in(3, 0, 3).state(zero, -1, false)
		c := judged(t, analyze.Options{}, m.withJournal(logConnecting+logServing+ending+logConnecting+logAborted))[0]
		assert.Equal(t, want, slices.Contains(findingIDs(c, "n1"), "LWG008"), ending)
	}
}

func TestRestoredViewIsNotForced(t *testing.T) {
	for log, want := range map[string]bool{logServing: true, logRestored + logServing: false, logRestored + logServing + logCutOff + logPrimary: true} {
		n := crashedTogether(t)
		n[0].in(9, 0, 2).withJournal(logConnecting + log).View.Bootstrap = true
		n[1].in(9, 1, 2).View.Bootstrap = true
		assert.Equal(t, want, slices.Contains(findingIDs(judged(t, analyze.Options{}, n...)[0], "n2"), "LWG033"), log)
	}
}

func TestBootOfAHeldHostIsNoOutage(t *testing.T) {
	const boot = "systemd[1]: mariadb.service: Starting requested but asserts failed.\n" +
		"systemd[1]: Assertion failed for mariadb.service - MariaDB 11.8.9 database server.\n"
	n := crashedTogether(t)
	before := n[0].withJournal(logConnecting + logServing).Node.Observed.Last
	require.NotNil(t, before.Served)
	assert.Equal(t, before, n[1].withJournal(logConnecting+logServing+boot).Node.Observed.Last)
}

func TestFormerDataDirectoryIsNotStarted(t *testing.T) {
	for address, want := range map[string]analyze.Fate{"10.0.0.2": analyze.FateUnused, "10.0.0.3": analyze.FateKept} {
		n := crashedTogether(t)
		n[0].with(running(analyze.StateServing))
		n[1].Node.Observed.Facts = hostFacts("10.0.0.2", "/srv/mysql")
		n[1].Node.Observed.Settings = &nodestate.Settings{Options: map[string]string{"datadir": "/srv/mysql/"}}
		n[2].Node.Observed.Facts = hostFacts(address, "/var/lib/mysql")
		assert.Equal(t, want, judged(t, analyze.Options{}, n...)[0].Plans[0].FateOf("n3"))
	}
}

func TestWaitingNodeGetsAConnectionTest(t *testing.T) {
	n := crashedTogether(t)
	n[0].with(running(analyze.StateServing))
	n[1].with(running(analyze.StateServing))
	seen := &n[2].withJournal(logConnecting).Node.Observed
	seen.Running, seen.Stopped, seen.Facts = true, false, hostFacts("10.0.0.3", "/var/lib/mysql")
	seen.Settings = &nodestate.Settings{Options: map[string]string{"wsrep_cluster_address": "gcomm://n1, [fd00::2]:5567,10.0.0.3,$(id)?pc.wait_prim=no"}}
	step := answer.Answer(&judged(t, analyze.Options{}, n...)[0], nil, "", false).Now[0]
	assert.Equal(t, "n3", step.Node)
	assert.Contains(t, step.Run, "for p in n1/4567 fd00::2/5567;")
}

func TestFormerDataDirectoryLosesATie(t *testing.T) {
	n := crashedTogether(t)[1:]
	n[0].Node.Observed.Facts, n[1].Node.Observed.Facts = hostFacts("10.0.0.2", "/var/lib/mysql"), hostFacts("10.0.0.2", "/srv/mysql")
	n[0].Node.Observed.Facts.Storage.ServerPath = "/srv/mysql"
	assert.Equal(t, "n3", judged(t, analyze.Options{}, n...)[0].Verdict.Recommended)
}

func TestNodeIsNotKeptAfterAFailedSST(t *testing.T) {
	const joiner = logPrimary + "mariadbd[7]: [Note] WSREP: Shifting PRIMARY -> JOINER (TO: 21)\n"
	for reached, want := range map[string]analyze.Fate{"": analyze.FateKept, joiner: analyze.FateEmptied} {
		n := crashedTogether(t)
		n[0].with(running(analyze.StateServing))
		n[2].state(zero, -1, false).withJournal(logConnecting + logServing + logShutdown + logConnecting + reached + logAborted)
		assert.Equal(t, want, judged(t, analyze.Options{}, n...)[0].Plans[0].FateOf("n3"))
	}
}

func TestStepsFromCopiesWaitForPerconasUnit(t *testing.T) {
	for product, waits := range map[string]bool{"percona-xtradb-cluster": true, "mariadb": false} {
		nodes := crashedTogether(t)
		for _, m := range nodes {
			m.Node.Product = product
		}

		p := judged(t, analyze.Options{}, nodes...)[0].Plans[0]
		assert.Equal(t, waits, indexOfCommand(p, "check-grastate") >= 0, product)
		assert.NotContains(t, transcript(p.Never), "check-grastate")
	}
}
