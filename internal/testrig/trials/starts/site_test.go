//go:build trials

package starts

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost/clusters"
)

// A product is a server with its faults. halt, probe and write are scripts.
type product struct {
	name, unit, dataDir string
	newCluster          func() *clusters.Cluster
	halt                string // stops the server in any state
	probe               string // succeeds if the running server is a working member
	write               string // leaves a stopped member behind
	plant               string // puts the markers into a new cluster; runs on each host
	faults              map[string][]fault
	controls            []control
}

// A site is a cluster of three hosts. The third is the victim.
type site struct {
	product
	program, results string
	cluster          *clusters.Cluster
	isClean          bool // the cluster exists, and has no injected cause
	totals           map[string]int
	markers          markers
}

// shellFunctions are available to the scripts of a fault. reset_settings undoes option and override.
const shellFunctions = `set -e
options=/etc/mysql/mariadb.conf.d/90-local.cnf dropin=/etc/systemd/system/$unit.service.d/override.conf
galera=/etc/mysql/mariadb.conf.d/70-real.cnf tuning=/etc/mysql/mariadb.conf.d/76-tuning.cnf
option() { printf '%s\n' '[mariadbd]' "$@" >>$options; }
override() { printf '%s\n' '[Service]' "$@" | install -D -m 644 /dev/stdin $dropin; systemctl daemon-reload; }
reset_settings() { rm -f $options; if [ -e $dropin ]; then rm $dropin; systemctl daemon-reload; fi; }
save() { cp -a "$1" "/root/${1##*/}.saved"; }
take() { mv "$1" "/root/${1##*/}.saved"; }
restore() { mv "/root/${1##*/}.saved" "$1"; }
intruder() { systemd-run --quiet --collect --unit=intruder "$@"; sleep 1; }
no_intruder() { systemctl stop intruder; }
listen() { intruder perl -MIO::Socket::INET -e 'my $s = IO::Socket::INET->new(LocalPort => shift, Listen => 9, ReuseAddr => 1) or die; sleep' $1; }
lock() {
	intruder perl -MFcntl -e 'for (@ARGV) { open(my $f, "+<", $_); fcntl($f, F_SETLK, my $l = pack("s x30", F_WRLCK)) or die; push @f, $f } sleep' "$@"
}
read_only() { mount --bind $data $data; mount -o remount,bind,ro $data; }
read_write() { mount -o remount,bind,rw $data; }
volume() {
	mountpoint -q /srv/volume && return
	mount --mkdir -t tmpfs -o size=300m,nr_inodes=2000 volume /srv/volume
	cp -ax $data /srv/volume/data; mount --bind /srv/volume/data $data
}
fill_blocks() { volume; cat /dev/zero >/srv/volume/filler || true; }
fill_inodes() { volume; touch /srv/volume/filler{1..2000} 2>/dev/null || true; }
free_space() { rm /srv/volume/filler*; }
# Packets go to a neighbour that does not exist, which needs no firewall in the kernel.
drop() {
	ip neigh replace 10.0.0.250 lladdr 02:00:00:00:00:fa dev eth0; ip route replace default via 10.0.0.250 table 9
	ip rule add pref 9 ipproto 6 "$@" table 9
}
no_drop() { while ip rule del pref 9 2>/dev/null; do :; done; }
throttle() { tc qdisc add dev eth0 root tbf rate 2mbit burst 32k latency 100ms; }
no_throttle() { tc qdisc del dev eth0 root; }
`

func (s *site) victim() *testhost.Host { return s.cluster.Host(3) }

func (tr *trial) runOn(h *testhost.Host, scripts []string) {
	ctx, cancel := context.WithTimeout(tr.Context(), 3*time.Minute)
	defer cancel()
	script := strings.Join(scripts, "\n")
	out, err := h.Command(ctx, fmt.Sprintf("unit=%s data=%s %s\n%s%s", tr.unit, tr.dataDir, tr.markers.variables(), shellFunctions, script)).CombinedOutput()
	require.NoError(tr, err, "on %s: %s\n%s", h.Name, script, out)
}

func (tr *trial) onVictim(scripts ...string) { tr.runOn(tr.victim(), scripts) }

func (tr *trial) onPeers(scripts ...string) {
	for _, h := range tr.cluster.Hosts()[:2] {
		tr.runOn(h, scripts)
	}
}

// isServing reports whether all members serve within a time. It activates no unit.
func (tr *trial) isServing(limit time.Duration) bool {
	return testhost.Each(tr.cluster.Hosts(), func(h *testhost.Host) error {
		return testhost.Retry(tr.Context(), limit, func(context.Context) error {
			return h.Run(tr.Context(), "systemctl is-active "+tr.unit+" && timeout 20 "+tr.probe)
		})
	}) == nil
}

const joinTimeout = 90 * time.Second

// ensureHealthy restarts the victim if an earlier trial left it down, and forms a new cluster if that does not help.
func (tr *trial) ensureHealthy() {
	if tr.isClean {
		if tr.isServing(time.Second) {
			return
		}
		tr.onVictim(tr.halt, "systemctl start --no-block "+tr.unit)
		if tr.isServing(joinTimeout) {
			return
		}
	}
	tr.Log("forming a cluster")
	require.NoError(tr, tr.cluster.Destroy())
	require.NoError(tr, tr.cluster.Up(tr.Context(), 3))
	tr.onPeers(tr.plant)
	tr.onVictim(tr.plant)
	// A key and a certificate that no other member knows.
	pem, err := exec.CommandContext(tr.Context(), "openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:secp384r1",
		"-nodes", "-subj", "/CN=other", "-keyout", "-").Output()
	require.NoError(tr, err)
	require.NoError(tr, tr.victim().WriteFiles(map[string]string{"/etc/other.pem": string(pem)}))
	tr.isClean = true
}

// writeSSH writes a stand-in for ssh that enters the test hosts directly, and returns its directory.
func (tr *trial) writeSSH() string {
	script := "#!/bin/sh\nwhile [ \"$1\" != -- ]; do shift; done\ncase $2 in\n"
	for _, h := range tr.cluster.Hosts() {
		shell := h.Command(tr.Context(), "")
		words := slices.Concat(shell.Env, shell.Args[:len(shell.Args)-1])
		script += fmt.Sprintf("%s) exec env -i %s \"$3\" ;;\n", h.Name, strings.Join(words, " "))
	}
	dir := tr.TempDir()
	require.NoError(tr, os.WriteFile(filepath.Join(dir, "ssh"), []byte(script+"esac\nexit 255\n"), 0o755))
	return dir
}

// collect runs lastwrite collect. It keeps the collection, the screen and the victim's journal under a name.
func (tr *trial) collect(name string) *answer {
	var hosts []string
	for _, h := range tr.cluster.Hosts() {
		hosts = append(hosts, h.Name)
	}
	out := filepath.Join(tr.dir, name)
	require.NoDirExists(tr, out, "collect would add to an earlier collection")
	a := &answer{}
	a.screen, a.exitStatus = tr.lastwrite("collect", "--ssh", strings.Join(hosts, ","), "--out", out)
	journal, err := tr.victim().Output(tr.Context(), "journalctl --no-pager -o short-iso -n 2000 -u "+tr.unit)
	require.NoError(tr, errors.Join(err, os.WriteFile(out+".journal", []byte(journal+"\n"), 0o644), os.WriteFile(out+".txt", []byte(a.screen), 0o644)))
	a.screen = strings.ReplaceAll(a.screen, tr.dir, "DIR") // its name would pass for evidence
	report, _ := tr.lastwrite("analyze", "-o", "json", out)
	require.NoError(tr, json.Unmarshal([]byte(report), a), a.screen)
	return a
}

func (tr *trial) lastwrite(args ...string) (stdout string, exitStatus int) {
	cmd := exec.CommandContext(tr.Context(), tr.program, args...)
	cmd.Dir, cmd.Env = tr.dir, append(os.Environ(), "PATH="+tr.writeSSH()+":"+os.Getenv("PATH"))
	out, err := cmd.Output()
	require.NotNil(tr, cmd.ProcessState, "%v", err)
	if exit := new(exec.ExitError); errors.As(err, &exit) && exit.ExitCode() > 2 {
		tr.Logf("lastwrite %s: %v\n%s", args[0], err, exit.Stderr)
	}
	return string(out), cmd.ProcessState.ExitCode()
}
