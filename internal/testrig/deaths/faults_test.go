//go:build trials

package deaths

import (
	"bytes"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/trials/operator"
)

// faultHook numbers the points before and after the script's commands on a host, and kills the
// script when it first reaches the one that the file fault-at names. /root is that of the test host.
const faultHook = `point="$count $(ls "$run/output" 2>/dev/null)"; if ! grep -qsxF "$point" /root/points; then echo "$point" >>/root/points; ` +
	`case $(cat /root/fault-at 2>/dev/null) in "$(wc -l </root/points)" | 0) kill -9 $$ ;; esac; fi`

var faultSample = flag.Int("fault-sample", 0, "number of single interruptions that TestScriptFaults draws for each cluster; 0 runs all")

// everyPoint in fault-at interrupts one recovery at all of its points.
const everyPoint = 0

// A faultSubject is a dead cluster whose script is interrupted.
type faultSubject struct {
	name, kind string
	up         []string // files that the hosts are made with, in the folder of the tools
	die        func(h hosts)
	options    []string // of plan
}

func faultSubjects() []faultSubject {
	killed := func(h hosts) { h.under(8*time.Second, func() { h.run("kill") }) }
	oneBehind := func(h hosts) {
		h.run("stop", h.names()[2])
		killed(h)
	}
	noDatabase := func(h hosts) {
		killed(h)
		h.run("on", h.names()[2], "rm -r /var/lib/incus/database/global/*")
	}
	redHat, joint, first := []string{"redhat-unit.conf"}, []string{"--plan", "restore-primary-component"}, []string{"--choose", "node1"}
	return []faultSubject{
		{"Debian bootstrap", "dead-galera trixie", nil, oneBehind, first},
		{"Debian joint start", "dead-galera trixie", nil, killed, joint},
		{"Red Hat bootstrap", "dead-galera trixie", redHat, oneBehind, first},
		{"Red Hat joint start", "dead-galera trixie", redHat, killed, joint},
		{"MariaDB 10.5 joint start", "dead-galera bullseye", redHat, killed, joint},
		{"Incus", "dead-incus", nil, noDatabase, nil},
	}
}

// TestScriptFaults kills recover.sh, or cuts the power of its host, before and after each
// of its commands on real hosts, and runs it again. Each run must end with every
// acknowledged write on every host. If the script asks for a new analysis, it must have changed
// nothing, and the next script must succeed.
//
// The runs named "everywhere" have all of these interruptions in one recovery.
//
// A run takes a minute or more. Like TestDeaths it needs -deaths:
//
//	go test -tags trials ./internal/testrig/deaths -deaths -run 'TestScriptFaults/Red_Hat_bootstrap/node1_6_power'
func TestScriptFaults(t *testing.T) {
	if !*deaths {
		t.Skip("clusters of real hosts die only with -deaths")
	}
	seed := drawFaultSeed(t)
	for number, subject := range faultSubjects() {
		t.Run(subject.name, func(t *testing.T) {
			h := hosts{T: t, program: hostsProgram(t, subject.kind), dir: t.TempDir()}
			h.told = subject.options
			t.Cleanup(h.down)
			up := []string{"up", "3"}
			for _, file := range subject.up {
				up = append(up, filepath.Join(filepath.Dir(h.program[0]), file))
			}
			h.run(up...)
			subject.die(h)
			h.writeScript(strings.Fields(h.run("copy", "copies")))
			file := filepath.Join(h.dir, "script/recover.sh")
			text, err := os.ReadFile(file)
			require.NoError(t, err)
			require.NoError(t, os.WriteFile(file, []byte(operator.WithFaults(t, string(text), faultHook)), 0o600))
			for _, f := range drawFaults(string(text), h.names(), rand.New(rand.NewPCG(seed, uint64(number)))) {
				t.Run(f.name+" "+f.kind, func(t *testing.T) {
					h := h
					h.T = t
					h.interrupted(f.victims, f.point, f.kind == "power")
				})
			}
		})
	}
}

// A scriptFault is one run of TestScriptFaults.
type scriptFault struct {
	name, kind string
	victims    []string
	point      int
}

// drawFaults returns the runs that are interrupted everywhere, then all others or a sample of them.
func drawFaults(script string, hosts []string, random *rand.Rand) []scriptFault {
	var everywhere, single []scriptFault
	for _, kind := range []string{"kill", "power"} {
		everywhere = append(everywhere, scriptFault{"everywhere", kind, hosts, everyPoint})
		for _, host := range hosts {
			for point := 1; point <= 2*commandsOf(script, host); point++ {
				single = append(single, scriptFault{fmt.Sprintf("%s %d", host, point), kind, []string{host}, point})
			}
		}
	}
	if *faultSample > 0 {
		random.Shuffle(len(single), func(i, j int) { single[i], single[j] = single[j], single[i] })
		single = single[:min(len(single), *faultSample)]
	}
	return append(everywhere, single...)
}

// commandsOf counts the commands of a node in a script.
func commandsOf(script, host string) (count int) {
	node := regexp.MustCompile(`(?m)^node (\d+) ` + host + " ").FindStringSubmatch(script)[1] // numbered in the order of their steps
	_, steps, _ := strings.Cut(script, "\nsteps() {\n")
	steps, _, _ = strings.Cut(steps, "\n}\n")
	mine := false
	for line := range strings.Lines(steps) {
		if rest, ok := strings.CutPrefix(line, "step "); ok {
			_, rest, _ = strings.Cut(rest, " ")
			numbers, _, _ := strings.Cut(rest, " ")
			if quoted, ok := strings.CutPrefix(rest, "'"); ok {
				numbers, _, _ = strings.Cut(quoted, "'")
			}
			mine = slices.Contains(strings.Fields(numbers), node)
		} else if mine && (strings.HasPrefix(line, "run ") || strings.HasPrefix(line, "shared_recovery_")) {
			count++
		}
	}
	return count
}

// interrupted brings the hosts back with a script that is killed at a point on the victims.
// After a power cut the host tries to start its server, as a boot does.
func (h hosts) interrupted(victims []string, point int, power bool) {
	h.putBack("script").leave()
	for _, victim := range victims {
		h.run("on", victim, fmt.Sprintf("echo %d >/root/fault-at", point))
	}
	var powered sync.RWMutex // a refusal on one host cuts the power of all
	stateFiles := func(host string) string {
		powered.RLock()
		defer powered.RUnlock()
		_, text := h.on(host, "cat /var/lib/mysql/g*state.dat")
		return text
	}
	cut := func(names ...string) {
		powered.Lock()
		defer powered.Unlock()
		out, err := h.try(h.program[0], slices.Concat(h.program[1:], []string{"kill"}, names)...)
		assert.NoError(h, err, out)
	}
	var interruptions atomic.Int32
	var refused atomic.Bool
	p := operator.NewPerson(h.T, nil)
	p.On = func(host, command string) (int, string) {
		if refused.Load() {
			return 0, ""
		}
		status, out := h.on(host, command+"; exit $?")
		for status == 128+9 && !refused.Load() {
			interruptions.Add(1)
			if power {
				cut(host)
				h.on(host, "systemctl start --no-block "+h.unit())
			}
			before := stateFiles(host)
			var again string
			status, again = h.on(host, command+"; exit $?")
			out += "\n-- interrupted, and run again --\n" + again
			if status == 4 {
				assert.Equal(h, before, stateFiles(host), "a refusal changes nothing")
				_, log := h.on(host, "cat /var/lib/lastwrite/*/*/log")
				out += log
				refused.Store(true)
				cut() // the others may wait for this host
			}
		}
		if refused.Load() {
			status = 0
		}
		return status, out
	}
	for _, host := range h.names() {
		p.Next[host] = onHost + " --yes"
	}
	for p.Round() {
	}
	assert.NotZero(h, interruptions.Load())
	if refused.Load() {
		h.Log("the script asked for a new analysis")
		h.recoverFromNewCopies()
	}
	h.assertRecovered()
	if !h.Failed() {
		h.Logf("outcome: recovered after %d interruptions", interruptions.Load())
	}
}

// recoverFromNewCopies plans again, and runs the new script. The verb "copy" would replace the saved outage.
func (h hosts) recoverFromNewCopies() {
	h.dir, h.told = h.TempDir(), nil
	command := func(host, line string) *exec.Cmd {
		return exec.CommandContext(h.Context(), h.program[0], append(slices.Clone(h.program[1:]), "on", host, line)...)
	}
	var copies []string
	for _, host := range h.names() {
		archive, err := command(host, "cd / && tar --create --sparse --ignore-failed-read var/lib/mysql etc/mysql var/log/mysql var/lib/incus").Output()
		require.NoError(h, err)
		require.NoError(h, os.WriteFile(filepath.Join(h.dir, host+".tar"), archive, 0o600))
		copies = append(copies, host+".tar")
	}
	h.writeScript(copies)
	script, err := os.ReadFile(filepath.Join(h.dir, "script/recover.sh"))
	require.NoError(h, err)
	p := operator.NewPerson(h.T, h.on)
	for _, host := range h.names() {
		install := command(host, "cat >/root/OUT/recover.sh")
		install.Stdin = bytes.NewReader(script)
		require.NoError(h, install.Run())
		p.Next[host] = onHost + " --yes"
	}
	for p.Round() {
	}
}

// assertRecovered checks that the hosts are one cluster with every acknowledged write, and
// that no unit is held.
func (h hosts) assertRecovered() {
	cluster, rows := h.program[len(h.program)-1]+"-galera", "mariadb -NBe 'SELECT id FROM real_load.writes'"
	whole := `mariadb -NBe "SHOW STATUS LIKE 'wsrep_cluster_size'" | grep -qw 3`
	if filepath.Base(h.program[0]) == "dead-incus" {
		cluster, rows = "trixie-incus", "incus admin sql global 'SELECT name FROM profiles'"
		whole = `timeout 90 sh -c 'until [ "$(incus cluster list | grep -c ONLINE)" = 3 ]; do sleep 2; done'`
	}
	noted, err := os.ReadFile(filepath.Join(hostsFolder(), cluster, "acknowledged"))
	require.NoError(h, err)
	acknowledged := strings.Fields(string(noted))
	require.NotEmpty(h, acknowledged)
	for _, host := range h.names() {
		status, out := h.on(host, whole+" && ! ls /etc/systemd/system/*.d/zz-lastwrite-hold.conf 2>/dev/null && "+rows)
		assert.Zero(h, status, "%s: %.500s", host, out)
		there := map[string]bool{}
		for _, word := range strings.Fields(out) {
			there[word] = true
		}
		missing := slices.DeleteFunc(slices.Clone(acknowledged), func(write string) bool { return there[write] })
		assert.Zero(h, len(missing), "%s lacks some of %d acknowledged writes", host, len(acknowledged))
	}
}
