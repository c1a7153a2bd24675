//go:build trials

package deaths

import (
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// A desk is the terminal of an operator on the first test host. Its clients reach only the test hosts.
type desk struct {
	hosts
	machines []string
	user     string
	targets  string // the option of collect
	objects  string // a command that lists the containers or pods
}

// deskDir is where the operator works.
const deskDir = "/srv/desk"

// newDesk starts a cluster of count nodes with boot, and installs the program on its first host.
func newDesk(t *testing.T, kind string, boot func(hosts), count int) *desk {
	d := &desk{hosts: hosts{T: t, program: hostsProgram(t, kind), dir: t.TempDir()}, machines: []string{"host1"}, user: "root"}
	t.Cleanup(d.down)
	switch {
	case d.pods():
		d.targets, d.objects = "--kubernetes shop/db", "kubectl get pods,pvc -A -o name"
		boot(d.hosts)
	case strings.HasPrefix(kind, "dead-containers"):
		d.targets, d.objects = "--docker", "docker ps -aq; docker volume ls -q; docker images -aq"
		boot(d.hosts)
	default:
		d.addSSH("sudo")
		boot(d.hosts)
		d.machines = nil
		for i := range count {
			d.machines = append(d.machines, fmt.Sprint(strings.TrimSuffix(d.names()[0], "1"), i+1))
		}
		d.user, d.targets = "ops", "--ssh "+strings.Join(d.machines, ",")
		d.addOperator()
	}
	program, err := exec.LookPath("lastwrite") // the one that hostsProgram built
	require.NoError(t, err)
	d.install(program, "lastwrite")
	return d
}

// install copies a program to the first host.
func (d *desk) install(program, name string) {
	file, err := os.Open(program)
	require.NoError(d, err)
	defer file.Close()
	install := fmt.Sprintf("cat >/usr/local/bin/%[1]s && chmod 755 /usr/local/bin/%[1]s && install -d -o %s %s", name, d.user, deskDir)
	cmd := exec.CommandContext(d.Context(), d.program[0], append(slices.Clone(d.program[1:]), "on", d.machines[0], install)...)
	cmd.Stdin = file
	out, err := cmd.CombinedOutput()
	require.NoError(d, err, "%s", out)
}

// addOperator gives each host a user with sudo, who can log in from the first one.
func (d *desk) addOperator() {
	const add = `useradd -m -s /bin/bash -p '*' ops && echo 'ops ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/ops && install -d -o ops -m 700 ~ops/.ssh`
	config := "StrictHostKeyChecking no\nUserKnownHostsFile /dev/null\nLogLevel ERROR\n"
	for i, name := range d.machines {
		d.run("on", name, add+" && echo 127.0.1.1 $(uname -n) >>/etc/hosts")
		config += fmt.Sprintf("Host %s\nHostName 10.0.0.%d\n", name, i+1)
	}
	key := d.run("on", d.machines[0], recovery.Line("runuser -l ops -c %s", recovery.Line(
		`printf %%s %s >.ssh/config && ssh-keygen -q -t ed25519 -N "" -f .ssh/id_ed25519 && cat .ssh/id_ed25519.pub`, config)))
	for _, name := range d.machines {
		d.run("on", name, recovery.Line("echo %s >~ops/.ssh/authorized_keys", strings.TrimSpace(key)))
	}
	d.wake(d.machines...)
}

// wake switches hosts on, with sshd and without their database.
func (d *desk) wake(machines ...string) {
	for _, name := range machines {
		d.run("on", name, "systemctl start systemd-user-sessions ssh")
	}
}

// enter types a line, and returns its status and output.
func (d *desk) enter(line string) (int, string) {
	d.Helper()
	begin := time.Now()
	status, out := d.on(d.machines[0], recovery.Line("runuser -l %s -c %s", d.user, "cd "+deskDir+"; "+line))
	d.Logf("$ %s\n%s(status %d, %s)", line, out, status, time.Since(begin).Round(100*time.Millisecond))
	return status, out
}

// interrupt types a line, and presses Ctrl-C three times as soon as a condition holds on the first host.
func (d *desk) interrupt(line, condition string) {
	d.Helper()
	for range 5 { // the condition can pass unnoticed
		status, _ := d.enter(fmt.Sprintf(`set -m; %s & job=$!; until %s >/dev/null || ! kill -0 $job; do :; done 2>/dev/null
			for press in 1 2 3; do kill -INT -$job 2>/dev/null; sleep 0.05; done; wait $job`, line, condition))
		if status == 130 {
			require.Empty(d, d.run("on", d.machines[0], "find "+deskDir+" -name interrupted -o -name '.lastwrite*'"))
			return
		}
		d.run("on", d.machines[0], "rm -rf "+deskDir+"/interrupted")
	}
	require.Fail(d, "collect was never interrupted")
}

// state describes the hosts once no agent runs: every file with its change time, the content of
// the data directories, and the containers or pods. Logs and the engines' own records do not count.
func (d *desk) state(machines []string) (all string) {
	const files = `find / /dev/shm -xdev \( -path /var/log -o -path /var/lib/wtmpdb -o -path ` + deskDir + ` -o -path /root/.kube/cache -o -path /var/lib/etcd \
		-o -path /var/lib/kubelet -o -path /var/lib/cni \) -prune -o -type d -printf '%p %m %U:%G\n' -o -printf '%p %m %U:%G %s %C@\n' | sort >/run/state
	grep -v '^/usr/' /run/state; sha256sum </run/state
	find /var/lib/mysql /var/lib/incus /var/lib/docker/volumes/*/_data /opt/local-path-provisioner -type f -exec cksum {} + 2>/dev/null | sort
	`
	for _, name := range machines {
		d.run("on", name, "systemctl stop '*.timer'") // apt's daily jobs would change files meanwhile
		all += d.run("on", name, retried(`! pgrep -f 'collect --agen[t]'`)+"; "+files+d.objects)
	}
	return all
}

// retried returns a command that waits for a condition, for two minutes at most.
func retried(condition string) string {
	return recovery.Line("timeout 120 sh -c %s", "until "+condition+"; do sleep 1; done >/dev/null 2>&1")
}
