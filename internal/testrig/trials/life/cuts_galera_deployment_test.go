//go:build trials

package life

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
	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
	"github.com/lastwrite/lastwrite/internal/testrig/trials/operator"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// addReplica adds a server without Galera that replicates from the first node, and never loses power.
func (g *cutGalera) addReplica() {
	source := g.members[0]
	h := g.addAuxiliary(map[string]string{settingsFile: "[mysqld]\nserver_id = 99\n"})
	require.NoError(g, g.exec(g.ctx, source, "CREATE USER replica; GRANT ALL ON *.* TO replica"))
	g.on(h, fmt.Sprintf(`systemctl start mariadb &&
		mariadb -e "CHANGE MASTER TO MASTER_HOST = '%[1]s', MASTER_USER = 'replica', MASTER_SSL = 0" &&
		mariadb-dump --host %[1]s --user replica --single-transaction --master-data --databases shop | mariadb &&
		mariadb -e 'START SLAVE'`, source.Address))

	dumped := time.Now().UnixNano() // later writes reach it only by replication
	g.startCutLoad(g.members)()
	require.NoError(g, testhost.Retry(g.ctx, time.Minute, func(ctx context.Context) error {
		return g.connect(ctx, h, func(conn *sql.Conn) error {
			return conn.QueryRowContext(ctx, "SELECT id FROM writes WHERE id > ?", dumped).Scan(new(int64))
		})
	}), "the replica receives nothing")
	g.replicaPID = g.unitProperty(h, "MainPID")
	g.tally("clusters with a replica")
}

func (g *cutGalera) unitProperty(h *host, name string) string {
	value, err := h.Output(g.ctx, "systemctl show --value --property "+name+" mariadb")
	require.NoError(g, err)
	return value
}

// startUnits returns when each server has been up, down or waiting for a while, as an operator would find them.
func (g *cutGalera) startUnits() (hasStarted, hasFormed bool) {
	if g.random.IntN(100) >= *bootShare {
		return false, false
	}
	g.tally("outages after which the units started at boot")
	for _, h := range lists.Where(g.members, func(h *host) bool { return h != g.disabled }) {
		g.on(h, "systemctl start --no-block mariadb")
		if h == g.early {
			require.Eventually(g, func() bool { return h.Run(g.ctx, "ss -ltn | grep -q :4567") == nil }, serviceTimeout, time.Second)
		}
	}
	if g.site.has(withArbitrator) {
		g.on(g.auxiliary[0], "systemctl start garb")
	}
	const steadyRounds = 4
	var states []string
	deadline := time.Now().Add(serviceTimeout)
	for steady := 0; steady < steadyRounds && time.Now().Before(deadline); steady++ {
		pause(g.ctx, 3*time.Second)
		if states = lists.Map(g.members, g.startState); slices.Contains(states, "activating") {
			steady = 0
		}
	}
	g.notef("the units have started at boot: %v", states)
	return true, slices.Contains(states, "active")
}

// startState returns the ActiveState of the unit, or "waiting" for a start that finds no Primary Component or no donor.
func (g *cutGalera) startState(h *host) string {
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
func (g *cutGalera) survey() operator.Report {
	require.NoError(g, g.desk.Connect(g.ctx, g.allHosts()))
	g.desk.Shell(g.ctx, "rm -rf survey; lastwrite collect --ssh "+strings.Join(names(g.allHosts()), ",")+" --out survey")
	return g.analyze("survey")
}

func (g *cutGalera) collectUnderLoad() {
	defer g.startCutLoad(g.members)()
	for range *healthChecks {
		g.requireNoAlarm(g.survey())
		g.tally("collections of a healthy cluster under load")
	}
}

func (g *cutGalera) requireNoAlarm(r operator.Report) {
	p := past{hasCrashedUnsynced: g.number > 1 && !g.isDurable, hasAcceptedLoss: g.number > 1 && g.hasAcceptedLoss}
	if p.isFalseAlarm(r) {
		g.violatef("a false alarm", "%s %v", r.Answer.Headline, r.Findings)
		g.FailNow()
	}
}

// holdCommits collects while a long schema change holds all commits, which is no fault. The power fails afterwards.
func (g *cutGalera) holdCommits() {
	origin := g.members[0]
	require.NoError(g, g.exec(g.ctx, origin, "CREATE TABLE slow (id INT PRIMARY KEY); INSERT INTO slow SELECT seq FROM seq_1000_to_1300"))
	stop := g.startCutLoad(slices.Repeat(g.members, 3))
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
	g.cut(g.members...)
	stop()
	g.recoverAll(truth{mayHaveDamage: true})
}

// damageOnMountPoint damages a node whose data directory is a mount point. Its old files must survive the SST, and stay behind when it is the donor.
func (g *cutGalera) damageOnMountPoint() {
	damaged, others := g.divide(1)
	h := damaged[0]
	g.stop(h)
	g.startCutLoad(others)()
	g.on(h, "mount --bind "+hostDataDir+" "+hostDataDir+" && cd "+hostDataDir+" && rm shop/writes.ibd && cksum <ibdata1 >/run/original")
	if g.oneIn(2) { // as on ext4; otherwise no copy shows the mount point
		g.on(h, "mkdir -m 700 "+hostDataDir+"/lost+found")
	}
	g.recover(truth{present: g.members})
	const originals = "$(find " + hostDataDir + " -path '*.before-recovery*' -name ibdata1)"
	if err := h.Run(g.ctx, "cksum <"+originals+" | cmp - /run/original"); err != nil {
		g.violatef("the SST has deleted the original", "%v", err)
	}
	g.on(h, "mariadb-dump --all-databases --no-data --skip-lock-tables >/dev/null")
	g.stop(others...)
	g.on(others[0], "rm "+hostDataDir+"/grastate.dat && systemctl start mariadb && ! ls -A "+hostDataDir+" | grep ^before-recovery")
	g.on(others[1], "systemctl start mariadb")
	require.NoError(g, g.awaitService(g.members))
	g.requireNoAlarm(g.survey())
	if g.useScript {
		out, _ := g.desk.Shell(g.ctx, "sh recover-1.sh cleanup --yes")
		require.NoError(g, h.Run(g.ctx, "! find "+hostDataDir+" -type d | grep before-recovery"), out)
	}
	g.on(h, "rm -rf "+hostDataDir+"/lost+found "+hostDataDir+"/before-recovery-*")
	g.stop(h)
	g.on(h, "umount "+hostDataDir+" && systemctl start mariadb")
	for _, h := range g.members {
		g.on(h, "sync")
	}
}

// fillDisk fills one disk under load. The power fails just after the operator has freed it.
func (g *cutGalera) fillDisk() {
	stop := g.startCutLoad(g.members)
	h := pick(g.random, g.members...)
	g.on(h, "fallocate --length $(($(df --output=avail / | tail -n 1) + 4096))K /filler")
	g.sleep(2*time.Second, 4*time.Second)
	if a := g.survey().Answer; a.Kind == analyze.Fine || !strings.Contains(a.Headline, h.Name) || !strings.Contains(a.Headline, "disk") {
		g.violatef("a full disk went unnoticed", "%s", a.Headline)
	}
	g.on(h, "rm /filler && sync")
	g.cut(g.members...)
	stop()
	g.recoverAll(truth{mayHaveDamage: true})
}

// leaveNoRoom damages a node that is also a replica, on a disk that cannot hold a second copy.
// Without consent the script must keep the old data and not start the node. Once there is room, a second run must finish.
func (g *cutGalera) leaveNoRoom() {
	damaged, others := g.divide(1)
	h := damaged[0]
	require.NoError(g, g.exec(g.ctx, h, "CHANGE MASTER TO MASTER_HOST = '"+others[0].Address+"'"))
	g.stop(h)
	g.startCutLoad(others)()
	g.on(h, "rm "+hostDataDir+"/shop/writes.ibd && fallocate --length $(($(df --output=avail / | tail -n 1) - 40960))K /filler")
	g.on(h, "cksum <"+hostDataDir+"/ibdata1 >/run/original")

	out, status := g.desk.Shell(g.ctx, "lastwrite plan "+g.gather(g.members)+sshTargets(g.members)+" -o full.sh >/dev/null; sh full.sh --yes")
	if status != 1 || !strings.Contains(out, "MiB free") || g.server.hasProcess(h) {
		g.violatef("an SST without room", "%s", out)
	}
	require.NoError(g, g.awaitService(others))

	g.on(h, "rm /filler")
	require.NoError(g, g.desk.RunScript(g.ctx, "exec sh full.sh --yes"))
	if err := h.Run(g.ctx, "cksum <"+hostDataDir+".before-recovery/ibdata1 | cmp - /run/original"); err != nil {
		g.violatef("an original deleted without consent", "%v", err)
	}
	g.recover(truth{present: g.members})
	g.on(h, "rm "+hostDataDir+".replication/master.info && rm -r "+hostDataDir+".replication")
}

// cutAfterDrop lets the others continue without the first host. If all start at boot, its server keeps them from forming.
func (g *cutGalera) cutAfterDrop() {
	stop := g.startCutLoad(g.members)
	g.cut(g.members[0])
	require.NoError(g, g.awaitService(g.members[1:]))
	g.sleep(time.Second, 2*time.Second)
	g.cut(g.members[1:]...)
	stop()
	g.early = g.members[0]
	g.recoverAll(truth{keepsPlainSentence: g.isDurable})
	g.early = nil
}

func (g *cutGalera) cutWithDisabledUnit() {
	g.disabled = pick(g.random, g.members...)
	g.cutUnderLoad()
	g.disabled = nil
}
