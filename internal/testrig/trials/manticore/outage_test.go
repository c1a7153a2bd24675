//go:build trials

package manticore

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
)

// An outage is the truth that a recovery is judged by.
type outage struct {
	sides  []*side   // two after a split brain
	before documents // at the fork
	fault  *fault    // keeps victim from starting or joining
	victim *host
}

type outageKind struct {
	name  string
	cause func(*trial) outage
}

var outageKinds = []outageKind{
	{"all nodes fail under load", (*trial).failUnderLoad},
	{"nodes fail one after another", (*trial).failInTurn},
	{"a node cannot start or join", (*trial).injectFault},
	{"split brain by pc.bootstrap", (*trial).splitByPartition},
	{"split brain by pc.bootstrap", (*trial).splitByPartition},
	{"split brain by pc.bootstrap", (*trial).splitByPartition},
	{"split brain by bootstrapping a stale node", func(tr *trial) outage { return tr.reviveStaleNode(false) }},
	{"split brain by starts in the wrong order", func(tr *trial) outage { return tr.reviveStaleNode(true) }},
}

// The ways in which a server ends.
const (
	cleanStop = "clean stop"
	kill      = "SIGKILL"
	powerCut  = "power cut" // it also empties shared memory
)

func (tr *trial) anyEnd() string { return pick(tr.random, cleanStop, cleanStop, kill, powerCut) }

func (tr *trial) end(how string, hosts ...*host) {
	tr.notef("%s of %v", how, names(hosts))
	ctx := tr.Context()
	require.NoError(tr, testhost.Each(hosts, func(h *host) error {
		switch how {
		case cleanStop:
			return tr.cluster.Stop(ctx, h)
		case kill:
			return tr.cluster.Crash(ctx, []string{h.Name})
		}
		cut := h.PowerOff
		if tr.cluster.HasImages {
			cut = func() error { return testhost.CutPower(ctx, h) }
		}
		if err := cut(); err != nil {
			return err
		}
		return h.Boot(ctx)
	}))
}

func (tr *trial) wholeCluster() *side {
	return &side{hosts: tr.hosts, documents: tr.documents(tr.hosts[0], "items", "orders")}
}

func (tr *trial) failUnderLoad() outage {
	s := tr.wholeCluster()
	tr.underLoad(func() { tr.end(pick(tr.random, kill, powerCut), tr.hosts...) })
	tr.maybeBlunder()
	return outage{sides: []*side{s}}
}

// leave ends one node of a side, whose others stay Primary and go on writing.
func (tr *trial) leave(s *side) *host {
	h, how := pick(tr.random, s.hosts...), tr.anyEnd()
	if len(s.hosts) == 2 {
		how = cleanStop
	}
	tr.end(how, h)
	if s.hosts = slices.DeleteFunc(slices.Clone(s.hosts), func(o *host) bool { return o == h }); len(s.hosts) > 0 {
		tr.commit(s, tr.random.IntN(6))
	}
	return h
}

func (tr *trial) failInTurn() outage {
	s := tr.wholeCluster()
	for len(s.hosts) > 0 {
		tr.leave(s)
	}
	tr.maybeBlunder()
	return outage{sides: []*side{s}}
}

// maybeBlunder does what operators try first on a cluster that is down. searchd then runs without having joined.
func (tr *trial) maybeBlunder() {
	if tr.oneIn(2) {
		return
	}
	h := pick(tr.random, tr.hosts...)
	command := pick(tr.random, "systemctl start manticore", "manticore_new_cluster", "manticore_new_cluster --force") +
		pick(tr.random, "", "", "; systemctl stop manticore")
	tr.notef("mistake on %s: %s", h.Name, command)
	tr.run(h, command)
	tr.totals["operator mistakes"]++
}

// A fault is a cause of a failed start. The answer has to match named.
type fault struct{ inject, remove, named string }

const (
	library       = "/usr/share/manticore/modules/libgalera_manticore.so"
	fallback      = "/usr/lib/galera/libgalera_smm.so" // manticoresearch src/replication/wsrep_cxx.cpp
	configuration = "/etc/manticoresearch/manticore.conf"
)

var faults = []fault{
	{"tar -cPf /root/provider --remove-files " + library + " " + fallback, "tar -xPf /root/provider", "library|provider"},
	{"systemd-run --unit=other --socket-property=ListenStream=127.0.0.1:9400 true && sed -i '2i listen = 9400' " + configuration,
		"systemctl stop other.socket && sed -i 2d " + configuration, "in use|another process"},
	{"ip rule add ipproto 6 dport 9360-9370 blackhole", "ip rule del ipproto 6 dport 9360-9370 blackhole", "reach|replication ports"},
	{"chown -R root: /var/lib/manticore/items", "chown -R manticore: /var/lib/manticore/items", "permission|owner"},
	{"chown root: /var/lib/manticore/manticore.json", "chown manticore: /var/lib/manticore/manticore.json", "permission|owner"},
	{"sed -i '2i listen = 10.0.0.250:9400' " + configuration, "sed -i 2d " + configuration, "address"},
	{"sed -i '2i no_such_key = 1' " + configuration, "sed -i 2d " + configuration, "no_such_key"},
	{"sed -i.old 's/server_id = 1/server_id = 2/; t; s/server_id = .*/server_id = 1/' " + configuration,
		"mv " + configuration + ".old " + configuration, "server_id"},
}

func (tr *trial) injectFault() outage {
	s, f := tr.wholeCluster(), faults[(int(tr.seed%uint64(len(faults)))+tr.injected)%len(faults)]
	tr.injected++ // in turn, so that a short series has all of them
	h := tr.leave(s)
	tr.notef("fault on %s: %s", h.Name, f.inject)
	tr.run(h, f.inject+" && { systemctl start manticore || { sleep 3; systemctl stop manticore; }; }")
	tr.expectsStop = strings.HasSuffix(f.inject, "/items")
	return outage{sides: []*side{s}, fault: &f, victim: h}
}

func (tr *trial) awaitNonPrimary(hosts []*host) {
	require.NoError(tr, testhost.Retry(tr.Context(), time.Minute, func(ctx context.Context) error {
		if s := tr.cluster.Status(ctx, hosts[0]); s["status"] != "non-primary" || s["size"] != fmt.Sprint(len(hosts)) {
			return fmt.Errorf("%s is %s with %s members", hosts[0].Name, s["status"], s["size"])
		}
		return nil
	}))
}

func (tr *trial) splitByPartition() outage {
	cutOff, others := tr.divide(1 + tr.random.IntN(len(tr.hosts)/2))
	o := outage{sides: []*side{{hosts: cutOff}, {hosts: others}}, before: tr.wholeCluster().documents}
	tr.notef("%v are cut off", names(cutOff))
	require.NoError(tr, tr.cluster.Partition(tr.Context(), cutOff...))
	transactions := 1 + tr.random.IntN(8)
	for _, s := range o.sides {
		if 2*len(s.hosts) <= len(tr.hosts) {
			tr.awaitNonPrimary(s.hosts)
			tr.query(s.hosts[0], "SET CLUSTER posts GLOBAL 'pc.bootstrap' = 1")
		}
		tr.commit(s, transactions)
		if !tr.oneIn(3) { // else the seqnos are equal
			transactions = 1 + tr.random.IntN(8)
		}
	}
	stillServes := tr.random.IntN(5) // the number of a side, or none
	for i, s := range o.sides {
		if i != stillServes {
			tr.end(tr.anyEnd(), s.hosts...)
		}
	}
	require.NoError(tr, tr.cluster.Partition(tr.Context()))
	return o
}

// reviveStaleNode restarts a cluster from the node that left it first. The second of two plain starts does so with a new state UUID.
func (tr *trial) reviveStaleNode(byPlainStarts bool) outage {
	stale, others := tr.divide(1)
	o := outage{sides: []*side{{hosts: stale}, {hosts: others}}, before: tr.wholeCluster().documents}
	tr.end(cleanStop, stale...)
	tr.commit(o.sides[1], 1+tr.random.IntN(8))
	tr.end(tr.anyEnd(), others...)
	tr.notef("mistake: %s is bootstrapped", stale[0].Name)
	if byPlainStarts && len(others) > 1 { // a node that was last alone would bootstrap itself
		tr.run(others[0], "systemctl start manticore")
		tr.run(stale[0], "systemctl start manticore")
	} else {
		tr.run(stale[0], `sed -i 's/"nodes":\[[^]]*\]/"nodes":[]/' /var/lib/manticore/manticore.json && manticore_new_cluster --force`)
	}
	tr.totals["operator mistakes"]++
	tr.commit(o.sides[0], 1+tr.random.IntN(8))
	if !tr.oneIn(3) {
		tr.end(tr.anyEnd(), stale...)
	}
	return o
}
