package powercut

import (
	"context"
	"database/sql"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
)

func (g *galera) addAuxiliary(files map[string]string) *host {
	h, err := g.cluster.AddHost()
	require.NoError(g, err)
	require.NoError(g, h.Boot(g.ctx))
	require.NoError(g, h.WriteFiles(files))
	g.auxiliary = append(g.auxiliary, h)
	return h
}

// addReplica adds a server without Galera that replicates from the first node, and never loses power.
func (g *galera) addReplica() {
	source := g.hosts[0]
	h := g.addAuxiliary(map[string]string{settingsFile: "[mysqld]\nserver_id = 99\n"})
	require.NoError(g, g.exec(g.ctx, source, "CREATE USER replica; GRANT ALL ON *.* TO replica"))
	g.run(h, fmt.Sprintf(`systemctl start mariadb &&
		mariadb -e "CHANGE MASTER TO MASTER_HOST = '%[1]s', MASTER_USER = 'replica', MASTER_SSL = 0" &&
		mariadb-dump --host %[1]s --user replica --single-transaction --master-data --databases real_load | mariadb &&
		mariadb -e 'START SLAVE'`, source.Address))
	g.startLoad(g.hosts)()
	require.NoError(g, testhost.Retry(g.ctx, time.Minute, func(ctx context.Context) error {
		return g.connect(ctx, h, func(conn *sql.Conn) error { return conn.QueryRowContext(ctx, "SELECT id FROM writes").Scan(new(int64)) })
	}), "the replica receives nothing")
	g.replicaPID = g.unitProperty(h, "MainPID")
	g.count("clusters with a replica")
}

func (g *galera) unitProperty(h *host, name string) string {
	value, err := h.Output(g.ctx, "systemctl show --value --property "+name+" mariadb")
	require.NoError(g, err)
	return value
}

// startAtBoot returns when each server has been up, down or waiting for a while, as an operator would find them.
func (g *galera) startAtBoot() (hasStarted, hasFormed bool) {
	if g.random.IntN(100) >= *bootShare {
		return false, false
	}
	g.count("outages after which the units started at boot")
	for _, h := range lists.Where(g.hosts, func(h *host) bool { return h != g.disabled }) {
		g.run(h, "systemctl start --no-block mariadb")
		if h == g.early {
			require.Eventually(g, func() bool { return h.Run(g.ctx, "ss -ltn | grep -q :4567") == nil }, serviceTimeout, time.Second)
		}
	}
	if g.hasArbitrator {
		g.run(g.auxiliary[0], "systemctl start garb")
	}
	const steadyRounds = 4
	var states []string
	deadline := time.Now().Add(serviceTimeout)
	for steady := 0; steady < steadyRounds && time.Now().Before(deadline); steady++ {
		pause(g.ctx, 3*time.Second)
		if states = lists.Map(g.hosts, g.startState); slices.Contains(states, "activating") {
			steady = 0
		}
	}
	g.notef("the units have started at boot: %v", states)
	return true, slices.Contains(states, "active")
}

// startState returns the ActiveState of the unit, or "waiting" for a start that finds no Primary Component or no donor.
func (g *galera) startState(h *host) string {
	state := g.unitProperty(h, "ActiveState")
	const isWaiting = `journalctl --output cat _PID=$(systemctl show --value --property MainPID mariadb) \
		_SYSTEMD_INVOCATION_ID=$(systemctl show --value --property InvocationID mariadb) |
		grep -E 'New COMPONENT|impossible to select|-> JOINER' | tail -n 1 | grep -qE 'primary = no|impossible'`
	if state == "activating" && h.Run(g.ctx, isWaiting) == nil {
		return "waiting"
	}
	return state
}

// survey analyzes a collection without data, which replaces the last one.
func (g *galera) survey() report {
	g.installSSH()
	g.shell("rm -rf survey; lastwrite collect --ssh " + strings.Join(names(g.allHosts()), ",") + " --out survey")
	return g.analyze("survey")
}

func (g *galera) collectUnderLoad() {
	defer g.startLoad(g.hosts)()
	for range *healthChecks {
		g.requireNoAlarm(g.survey())
		g.count("collections of a healthy cluster under load")
	}
}

func (g *galera) requireNoAlarm(r report) {
	p := past{hasCrashedUnsynced: g.number > 1 && !g.isDurable, hasAcceptedLoss: g.number > 1 && g.hasAcceptedLoss}
	if p.isFalseAlarm(r) {
		g.violatef("a false alarm", "%s %v", r.Answer.Headline, r.Findings)
		g.FailNow()
	}
}

// holdCommits collects while a long schema change holds all commits, which is no fault. The power fails afterwards.
func (g *galera) holdCommits() {
	origin := g.hosts[0]
	require.NoError(g, g.exec(g.ctx, origin, "CREATE TABLE slow (id INT PRIMARY KEY); INSERT INTO slow SELECT seq FROM seq_1000_to_1300"))
	stop := g.startLoad(slices.Repeat(g.hosts, 3))
	var client sync.WaitGroup
	client.Go(func() {
		assert.NoError(g, g.exec(g.ctx, origin, "/* migration */ ALTER TABLE slow ADD digest TEXT DEFAULT (MD5(REPEAT(id, 3000000))), ALGORITHM = COPY"))
	})
	pause(g.ctx, time.Second)
	r := g.survey()
	client.Wait()
	g.requireNoAlarm(r)
	require.Contains(g, r.Answer.Headline, "schema change")
	require.NoError(g, g.exec(g.ctx, origin, "DROP TABLE slow"))
	g.cut(g.hosts...)
	stop()
	g.recoverAll(truth{mayHaveDamage: true})
}

// damageOnMountPoint damages a node whose data directory is a mount point. Its old files must survive the SST, and stay behind when it is the donor.
func (g *galera) damageOnMountPoint() {
	damaged, others := g.divide(1)
	h := damaged[0]
	g.stop(h)
	g.startLoad(others)()
	g.run(h, "mount --bind "+dataDir+" "+dataDir+" && cd "+dataDir+" && rm real_load/writes.ibd && cksum <ibdata1 >/run/original")
	if g.oneIn(2) { // as on ext4; otherwise no copy shows the mount point
		g.run(h, "mkdir -m 700 "+dataDir+"/lost+found")
	}
	g.recover(truth{present: g.hosts})
	const originals = "$(find " + dataDir + " -path '*.before-recovery*' -name ibdata1)"
	if err := h.Run(g.ctx, "cksum <"+originals+" | cmp - /run/original"); err != nil {
		g.violatef("the SST has deleted the original", "%v", err)
	}
	g.run(h, "mariadb-dump --all-databases --no-data --skip-lock-tables >/dev/null")
	g.stop(others...)
	g.run(others[0], "rm "+dataDir+"/grastate.dat && systemctl start mariadb && ! ls -A "+dataDir+" | grep ^before-recovery")
	g.run(others[1], "systemctl start mariadb")
	require.NoError(g, g.awaitService(g.hosts))
	g.requireNoAlarm(g.survey())
	if g.useScript {
		out, _ := g.shell("sh recover-1.sh cleanup --yes")
		require.NoError(g, h.Run(g.ctx, "! find "+dataDir+" -type d | grep before-recovery"), out)
	}
	g.run(h, "rm -rf "+dataDir+"/lost+found "+dataDir+"/before-recovery-*")
	g.stop(h)
	g.run(h, "umount "+dataDir+" && systemctl start mariadb")
	for _, h := range g.hosts {
		g.run(h, "sync")
	}
}

// fillDisk fills one disk under load. The power fails just after the operator has freed it.
func (g *galera) fillDisk() {
	stop := g.startLoad(g.hosts)
	h := pick(g.random, g.hosts...)
	g.run(h, "fallocate --length $(($(df --output=avail / | tail -n 1) + 4096))K /filler")
	g.sleep(2*time.Second, 4*time.Second)
	if a := g.survey().Answer; a.Kind == analyze.Fine || !strings.Contains(a.Headline, h.Name) || !strings.Contains(a.Headline, "disk") {
		g.violatef("a full disk went unnoticed", "%s", a.Headline)
	}
	g.run(h, "rm /filler && sync")
	g.cut(g.hosts...)
	stop()
	g.recoverAll(truth{mayHaveDamage: true})
}

// leaveNoRoom damages a node that is also a replica, on a disk that cannot hold a second copy. The script must stop before it changes anything.
func (g *galera) leaveNoRoom() {
	damaged, others := g.divide(1)
	h := damaged[0]
	require.NoError(g, g.exec(g.ctx, h, "CHANGE MASTER TO MASTER_HOST = '"+others[0].Address+"'"))
	g.stop(h)
	g.startLoad(others)()
	g.run(h, "rm "+dataDir+"/real_load/writes.ibd && fallocate --length $(($(df --output=avail / | tail -n 1) - 40960))K /filler")
	out, status := g.shell("lastwrite plan " + g.collect(g.hosts) + sshTargets(g.hosts) + " -o full.sh >/dev/null; sh full.sh --yes")
	if status != 1 || !strings.Contains(out, "MiB free") || g.hasOriginal(h) {
		g.violatef("an SST without room", "%s", out)
	}
	g.run(h, "rm /filler")
	g.recover(truth{present: g.hosts})
	g.run(h, "rm "+dataDir+".replication/master.info && rm -r "+dataDir+".replication")
}

// cutAfterDrop lets the others continue without the first host. If all start at boot, its server keeps them from forming.
func (g *galera) cutAfterDrop() {
	stop := g.startLoad(g.hosts)
	g.cut(g.hosts[0])
	require.NoError(g, g.awaitService(g.hosts[1:]))
	g.sleep(time.Second, 2*time.Second)
	g.cut(g.hosts[1:]...)
	stop()
	g.early = g.hosts[0]
	g.recoverAll(truth{keepsPlainSentence: g.isDurable})
	g.early = nil
}

func (g *galera) cutWithDisabledUnit() {
	g.disabled = pick(g.random, g.hosts...)
	g.cutUnderLoad()
	g.disabled = nil
}
