//go:build trials

package deaths

import (
	"flag"
	"regexp"
	"strings"
	"sync"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// The cases of TestScriptSurprises in which a host is in an unusual condition.

var releasedPrograms = flag.String("released", "", "programs of released versions, separated by commas, whose scripts the trials undo or finish")

const (
	slowNetwork     = "tc qdisc replace dev eth0 root tbf rate 10mbit burst 64k latency 50ms"
	transferRunning = `timeout 900 sh -c 'until [ $(pgrep -cx rsync) -gt 1 ]; do sleep 1; done'`
	holdFile        = "/etc/systemd/system/mariadb.service.d/zz-lastwrite-hold.conf"
	overflowCache   = `mariadb real_load -e 'CREATE OR REPLACE TABLE big (id SERIAL, b TEXT)' &&
		for i in $(seq 12); do mariadb real_load -e "INSERT INTO big (b) SELECT REPEAT('y', 1000) FROM seq_1_to_1000"; done`
)

// collect makes the collection "incident", and returns its screen in one line.
func (d *desk) collect() string {
	_, out := d.enter("rm -rf incident recover.sh; lastwrite collect " + d.targets + " --out incident")
	return strings.Join(strings.Fields(out), " ")
}

// healthyTransfer collects during an SST. The steps must leave the joiner alone.
func (s *surprised) healthyTransfer() {
	s.run("stop", "node1")
	s.run("on", "node2", overflowCache)
	for _, donor := range s.machines[1:] {
		s.asRoot(donor, slowNetwork, 0)
	}
	s.asRoot("node1", "systemctl start --no-block mariadb && "+transferRunning, 0)
	screen := s.collect()
	s.asRoot("node1", "systemctl is-active mariadb | grep activating", 0)
	assert.Regexp(s, `(?i)\bwait\b`, screen)
	assert.NotRegexp(s, `systemctl (kill|stop)|mv -T`, screen)
	s.everywhere("tc qdisc del dev eth0 root 2>/dev/null; true")
	s.asRoot("node1", rejoin, 0)
}

// votedOut recovers a node that runs outside its cluster, with an active unit.
func (s *surprised) votedOut() {
	victim, _ := s.others()
	s.asRoot(victim, `mariadb real_load -e 'CREATE OR REPLACE TABLE vote (id INT PRIMARY KEY); SET wsrep_on = 0; INSERT INTO vote VALUES (1)'`, 0)
	s.asRoot("node1", `mariadb real_load -e 'SET wsrep_sync_wait = 7; INSERT INTO vote VALUES (1)'`, 0)
	s.asRoot(victim, retried(`mariadb -e "SHOW STATUS LIKE 'wsrep_cluster_status'" | grep Disconnected`), 0)
	s.plan("")
	status, _ := s.runScript("sh recover.sh", 0, nil)
	require.Zero(s, status)
}

// mountDataDirectory moves the data of a stopped node to a small file system of its own.
func (d *desk) mountDataDirectory(host string) (unmount func()) {
	d.asRoot(host, `cd /var/lib && cp -aT mysql/ moving && mount -t tmpfs -o size=600m tmpfs mysql && cp -aT moving mysql/ && rm -r moving`, 0)
	return func() {
		d.asRoot(host, `cd /var/lib && systemctl stop mariadb && cp -aT mysql/ moving && umount mysql && find mysql/ -mindepth 1 -delete && `+
			`cp -aT moving mysql/ && rm -rf moving mysql/lost*found && `+rejoin, 0)
	}
}

// fullDisk fills the disk of a joiner during its SST. The operator frees it when the script says so.
func (s *surprised) fullDisk() {
	a, b := s.others()
	s.dieInTurn("node1", a, b)
	unmount := s.mountDataDirectory("node1")
	s.plan("")
	s.everywhere(slowNetwork)
	var status int
	var out string
	var script sync.WaitGroup
	script.Go(func() { status, out = s.enter("sh recover.sh --yes") })
	s.asRoot("node1", transferRunning+"; sleep 2; cd /var/lib/mysql && mkdir -p lost+found && ! cat /dev/zero >lost+found/filler", 0)
	s.everywhere("tc qdisc del dev eth0 root")
	script.Wait()
	require.NotZero(s, status)
	assert.Regexp(s, `No space left|has \d MiB free|is full`, out)
	s.asRoot("node1", "rm /var/lib/mysql/lost+found/filler", 0)
	if status == 1 {
		status, out = s.enter("sh recover.sh --yes")
	}
	s.followScreens(status, out)
	s.asRoot("node1", "ls -d /var/lib/mysql/lost*found/.before-recovery-*/grastate.dat", 0) // MariaDB may encode the +
	unmount()
}

// releasedScripts abandons the scripts of versions up to 0.21.0, which ask before each step, after their edits. They undo themselves,
// and today's script releases their holds, also when it completes the recovery.
func (s *surprised) releasedScripts() {
	if *releasedPrograms == "" {
		s.Skip("missing prerequisite: -released")
	}
	s.dieUnderLoad(0)
	const stateFiles = "for host in node1 node2 node3; do ssh $host sudo cat /var/lib/mysql/grastate.dat; done"
	before := s.must(0, stateFiles)
	abandon := func() {
		s.must(5, `printf '\n\nq\n' | sh old.sh`)
		s.everywhere("test -f " + holdFile)
		require.NotEqual(s, before, s.must(0, stateFiles))
	}
	s.plan("")
	for program := range strings.SplitSeq(*releasedPrograms, ",") {
		s.install(program, "released")
		s.must(0, "rm -rf old old.sh; released collect "+s.targets+" --out old >/dev/null; released plan old --plan restore-primary-component -o old.sh")
		abandon()
		s.must(0, "sh recover.sh release")
		s.everywhere("test ! -e " + holdFile)
		s.must(0, "sh old.sh undo")
		require.Equal(s, before, s.must(0, stateFiles))
	}
	abandon()
	s.plan("")
	s.must(0, "sh recover.sh --yes")
}

// masks: the script removes a mask that another script has recorded, and names the line for any other.
func (s *surprised) masks() {
	recorded, foreign := s.others()
	s.run("stop", recorded, foreign)
	s.asRoot(recorded, "systemctl mask mariadb && mkdir -p /var/lib/lastwrite/masks && touch /var/lib/lastwrite/masks/mariadb.service", 0)
	s.asRoot(foreign, "systemctl mask mariadb", 0)
	assert.Contains(s, s.collect(), "systemctl unmask")
	s.must(0, "lastwrite plan incident -o recover.sh")
	unmask := regexp.MustCompile(`systemctl unmask .*`).FindString(s.must(1, "sh recover.sh --yes"))
	require.NotEmpty(s, unmask)
	s.asRoot(foreign, unmask, 0)
	s.must(0, "sh recover.sh --yes")
	s.everywhere("test ! -L /etc/systemd/system/mariadb.service")
}

// sudoPassword types the lines that collect and the script print for a host on which sudo asks.
func (s *surprised) sudoPassword() {
	s.run("stop", "node3")
	s.asRoot("node3", "echo ops:secret | chpasswd && sed -i s/NOPASSWD:/PASSWD:/ /etc/sudoers.d/ops", 0)
	defer s.asRoot("node3", "sed -i s/PASSWD:/NOPASSWD:/ /etc/sudoers.d/ops", 0)
	typeLine := func(screen string) {
		line := regexp.MustCompile(`scp .*node3.*`).FindString(screen)
		require.NotEmpty(s, line)
		const keys = "until grep -qs 'password for' typed; do sleep 1; done; echo secret; while sleep 1; do echo; done"
		s.must(0, recovery.Line("rm -f typed; timeout 200 sh -c %s | script -qfec %s typed", keys, line))
	}
	_, screen := s.enter("rm -f recover.sh node3.tar.zst; lastwrite collect " + s.targets + " --out incident")
	typeLine(screen)
	s.must(0, "lastwrite plan incident node3.tar.zst --ssh node3=node3 -o recover.sh")
	typeLine(s.must(1, "sh recover.sh"))
}

// dynamicProgram sends a program whose loader the hosts lack.
func (s *surprised) dynamicProgram() {
	_, out := s.enter("sed s/ld-linux/ld-other/ /bin/true >dynamic && lastwrite collect --program dynamic --ssh node2 --out incident")
	assert.Contains(s, out, "CGO_ENABLED=0")
}

// wrongPermissions has the data of one node behind a symbolic link. Its chown and chmod steps have no script.
func (s *surprised) wrongPermissions() {
	s.run("stop", "node3", "node2")
	s.asRoot("node2", "cd /var/lib && mv mysql linked && ln -s linked mysql && chown root:root mysql/ibdata1 mysql/ib_logfile0", 0)
	s.asRoot("node3", "chmod 400 /var/lib/mysql/ibdata1", 0)
	screen := s.collect()
	assert.Contains(s, screen, "chown -R")
	assert.Contains(s, screen, "chmod -R")
	s.typeSteps("incident")
	s.asRoot("node2", "cd /var/lib && systemctl stop mariadb && rm mysql && mv linked mysql && "+rejoin, 0)
}

// backupOnMountPoint restores the only backup into a data directory that cannot be renamed.
func (s *surprised) backupOnMountPoint() {
	s.run("stop", "node3", "node2")
	s.asRoot("node1", "mariadb-backup --backup --galera-info -u root --target-dir="+deskDir+"/node1 2>&1 | tail -n 1", 0)
	s.asRoot("node1", "chown -R ops "+deskDir+"/node1", 0)
	s.run("stop", "node1")
	unmount := s.mountDataDirectory("node1")
	s.typeSteps("node1")
	s.asRoot("node1", "mountpoint /var/lib/mysql && ls /var/lib/mysql/lost*found/.before-recovery-*/ibdata1", 0)
	s.everywhere(rejoin)
	unmount()
}
