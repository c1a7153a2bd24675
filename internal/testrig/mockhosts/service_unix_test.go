//go:build unix

package mockhosts

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
)

// An sshSite is a mocked cluster, seen from the machine that reaches its hosts.
type sshSite struct {
	*scriptHost
	host func(string) *scriptHost
}

// withSite runs a test with the script of a case. Its password prompt needs no terminal.
func withSite(t *testing.T, name, plan string, test func(sshSite)) {
	text, nodes := scriptOf(t, name, append(sshTargets(), "--plan", plan)...)
	text = strings.Replace(text, " && [ -t 3 ] && [ -t 1 ]", "", 1)
	withShells(t, []string{"sh"}, text, nodes, func(host func(string) *scriptHost) {
		s := sshSite{withSSH(host("node1")), host}
		s.program("systemctl", failingStart+waitingStart+hostPrograms()["systemctl"])
		test(s)
	})
}

// waitingStart hangs while no node is Primary, if the host has the file "waits".
const waitingStart = `if [ "$1" = start ] && [ -f "$HOST/waits" ] && [ -z "$(members)" ]; then
` + restarts + `; sed -i 's/^seqno:.*/seqno:   -1/' "$DATA/grastate.dat"
while [ -f "$HOST/unit" ]; do (command -p sleep 0.2); done; exit 1
fi
`

// restarts leaves a server in a start that has written to its files.
const restarts = `echo start | dd of="$DATA/ib_logfile0" conv=notrunc 2>/dev/null; echo activating >"$HOST/unit"`

// assertServing demands that exactly these nodes are Primary, and that all others are held.
func (s sshSite) assertServing(names string) {
	s.Helper()
	for _, name := range []string{"node1", "node2", "node3"} {
		serves := strings.Contains(names, name)
		assert.Equal(s, serves, s.host(name).sh(`[ -e "$HOST/primary" ]`) == nil, name)
		assert.Equal(s, !serves, s.host(name).held(), name)
	}
}

const allNodes, jointStart = "node1 node2 node3", "restore-primary-component"

// A server restarts and writes, a unit that was down is starting, root has a password, and the donor is non-Primary for a moment.
func TestOrdinaryTroubleNeedsOneRun(t *testing.T) {
	fixtures.FullTier(t)
	t.Parallel()
	withSite(t, "all-killed-under-load", "continue-from-node1", func(s sshSite) {
		s.host("node2").do(restarts)
		s.host("node3").do(`echo activating >"$HOST/unit"`)
		s.program("stty", "")
		s.program("mariadb", `if [ "${HOST##*/}" = node1 ] && [ -e "$HOST/../node2/primary" ] && mkdir "$DIR/blinked" 2>/dev/null; then
exec echo wsrep_cluster_status non-Primary
fi
`+hostPrograms()["mariadb"])

		s.env, s.answers = append(s.env, "PASSWORD=secret"), "yes\nsecret\n"
		out := s.runBeside(0)
		s.assertServing(allNodes)
		assert.Equal(t, 1, strings.Count(out, "[q] quit:"))
		assert.Equal(t, 1, strings.Count(s.calls(), "bootstrap"))
		assert.DirExists(t, filepath.Join(s.dir, "blinked"))
	})
}

// The step's own limits allow that seqno, as TestTheServerHasTheLastWord shows.
func TestARestartingServerAtAnotherPositionEndsThePlan(t *testing.T) {
	fixtures.FullTier(t)
	t.Parallel()
	withSite(t, "all-killed-under-load", jointStart, func(s sshSite) {
		s.host("node2").do(restarts + `; sed -i 's/:949/:950/' "$DATA/measured-position"`)
		s.runBeside(4, "--yes")
		s.runBeside(4, "--yes")
		s.assertServing("")
	})
}

func TestANodeThatReceivesATransferIsNotStopped(t *testing.T) {
	t.Parallel()
	withSite(t, "all-killed-under-load", jointStart, func(s sshSite) {
		s.host("node3").do(restarts + `; : >"$HOST/receiving"`)
		s.runBeside(4, "--yes")
		assert.Empty(t, s.calls())
		assert.False(t, s.held())
	})
}

func TestAFailedJointStartBecomesABootstrap(t *testing.T) {
	fixtures.FullTier(t)
	t.Parallel()
	withSite(t, "all-killed-under-load", jointStart, func(s sshSite) {
		s.do(`: >"$HOST/failure"; : >"$HOST/../node2/waits"; : >"$HOST/../node3/waits"`)
		s.answers = "\n\n"
		s.runBeside(1)
		s.assertServing("node2 node3")

		s.runBeside(4, "--yes", "--bootstrap", "node1")
		s.do(`rm "$HOST/failure"`)
		assert.Contains(t, s.runBeside(0, "--yes"), "(plan continue-from-node2)")
		s.assertServing(allNodes)
		assert.Equal(t, 1, strings.Count(s.calls(), "bootstrap"))
	})
}

func TestTheFallbackAvoidsANodeThatIsCutOff(t *testing.T) {
	fixtures.FullTier(t)
	t.Parallel()
	for cutOff, base := range map[string]string{"1": "node2", "2": "node1"} {
		withSite(t, "all-killed-under-load", jointStart, func(s sshSite) {
			s.do(`: >"$HOST/waits"; : >"$HOST/../node2/waits"
echo 'until [ -e "$HOST/../node1/unit" ] && [ -e "$HOST/../node2/unit" ]; do (command -p sleep 0.2); done' >"$HOST/../node3/failure"`)
			s.program("hostname", `echo "address${HOST##*node}"`)
			s.program("getent", `echo "address${2#node} STREAM"`)

			// The port probe is mocked: it opens no connection. A host always reaches itself.
			s.program("bash", `[ -e "$HOST/../$3/unit" ] && { [ "$3" != node`+cutOff+` ] || [ "$3" = "${HOST##*/}" ]; }`)

			s.answers = "\nq\n"
			assert.Contains(t, s.runBeside(5), "--bootstrap "+base)
		})
	}
}

func TestAStopThatDeletesTheViewLeadsToABootstrap(t *testing.T) {
	fixtures.FullTier(t)
	t.Parallel()
	withSite(t, "all-killed-under-load", jointStart, func(s sshSite) {
		s.do(`echo activating >"$HOST/unit"`)
		s.program("systemctl", `[ "$1.$(unit)" != stop.activating ] || rm "$DATA/gvwstate.dat" "$HOST/unit"; `+hostPrograms()["systemctl"])

		s.answers = "\nq\n"
		assert.Contains(t, s.runBeside(5), "--bootstrap node1")
		s.assertServing("")

		s.runBeside(0, "--yes", "--bootstrap", "node1")
		s.assertServing(allNodes)
	})
}

func TestNoBootstrapAfterAJointStartThatServed(t *testing.T) {
	t.Parallel()
	withSite(t, "all-killed-under-load", jointStart, func(s sshSite) {
		s.do(`echo 'until [ -e "$HOST/../node3/primary" ]; do (command -p sleep 0.2); done' >"$HOST/failure"`)
		assert.Contains(t, s.runBeside(4, "--yes"), "\n  node3: serving")
		assert.False(t, s.host("node3").held())
		assert.NotContains(t, s.calls(), "bootstrap")
		assert.Equal(t, 3, strings.Count(s.calls(), "stop"))
	})
}

// The first transfer also fails, and leaves half a copy.
func TestATransferInPlaceNeedsItsOwnConsent(t *testing.T) {
	t.Parallel()
	withSite(t, "node-voted-out-inconsistent", "continue-from-node1", func(s sshSite) {
		three := s.host("node3")
		s.program("df", `[ ! -d "$DATA.before-recovery" ] || FREE=70000; `+hostPrograms()["df"])
		s.program("du", "echo 120000 total")

		assert.Contains(t, s.runBeside(1, "--yes"), "--in-place node3")
		s.assertServing("node1 node2")
		require.DirExists(t, three.data+".before-recovery")

		three.do(`cp "$HOST/../node1/innodb" "$HOST"; echo 'touch "$DATA/grastate.dat" "$DATA/half"; rm "$HOST/failure"' >"$HOST/failure"`)
		s.runBeside(0, "--yes", "--in-place", "node3")
		s.assertServing(allNodes)
		assert.NoDirExists(t, three.data+".before-recovery")
		assert.NoFileExists(t, filepath.Join(three.data, "half"))
	})
}

func TestAFailedEditAfterAnAcceptedStopResumes(t *testing.T) {
	fixtures.FullTier(t)
	t.Parallel()
	withSite(t, "all-killed-under-load", "continue-from-node1", func(s sshSite) {
		s.do(restarts)
		s.env = append(s.env, "RECOVERS=nothing", "REWRITES=yes")
		s.runBeside(1, "--yes")

		s.env = append(s.env, "RECOVERS=")
		s.runBeside(0, "--yes")
		s.assertServing(allNodes)
	})
}

// Each look at the joiner takes 20 minutes, and its transfer needs nine of them.
func TestALongTransferIsAwaited(t *testing.T) {
	fixtures.FullTier(t)
	t.Parallel()
	withSite(t, "node-voted-out-inconsistent", "continue-from-node1", func(s sshSite) {
		date, err := exec.LookPath("date")
		require.NoError(t, err)
		const chunks = `chunks=$(cat "$DATA/received" 2>/dev/null | wc -l); `
		s.program("date", chunks+`[ "$1" = +%s ] || exec `+date+` "$@"; echo $(($(`+date+` +%s) + chunks * 1200))`)
		s.program("sleep", `[ "${HOST##*/}.$(unit)" != node3.active ] || echo >>"$DATA/received"`)
		s.program("mariadb", chunks+`step=Synced; [ "${HOST##*/}" != node3 ] || [ $chunks -ge 9 ] || step=Joined
`+strings.ReplaceAll(hostPrograms()["mariadb"], "Synced", "'$step'"))

		s.host("node3").do(`cp "$DATA/measured-position" "$HOST/innodb"`)
		assert.Regexp(t, `node3: +waiting for 9\d{3} s`, s.runBeside(0, "--yes"))
		s.assertServing(allNodes)
	})
}

func TestAnOldCauseIsShownOnlyIfTheStartFails(t *testing.T) {
	fixtures.FullTier(t)
	t.Parallel()
	directories := openMeasured(t, "galera", "grastate-deleted")
	const failedStart = `2027-01-01 10:00:00 0 [Note] Starting MariaDB 10.11.14-MariaDB source revision 1 as process 7
2027-01-01 10:00:01 0 [ERROR] mariadbd: unknown variable 'max_conections=9'
2027-01-01 10:00:01 0 [ERROR] Aborting
`
	require.NoError(t, os.WriteFile(filepath.Join(directories[2].Path, "node3.err"), []byte(failedStart), 0o600))
	text, nodes := scriptOfNodes(t, directories)

	withShells(t, []string{"sh"}, text, nodes, func(host func(string) *scriptHost) {
		three, advice := host("node3"), "An earlier start of node3 failed too"
		host("node2").serveAt(700)
		three.program("systemctl", failingStart+hostPrograms()["systemctl"])

		three.do(`: >"$HOST/failure"`)
		assert.Contains(t, three.run(1, "--yes", "--after", "9"), advice)
		three.do(`rm "$HOST/failure"`)
		three.env = []string{"SIZE=3"}
		assert.NotContains(t, three.run(0, "--yes"), advice)
	})
}

func TestAllPlansOfASiteHaveOneEngine(t *testing.T) {
	t.Parallel()
	engine := regexp.MustCompile(`has the SHA-256 \w+`)
	first, _ := deadScript(t)
	require.Regexp(t, engine, first)

	for name, options := range map[string][]string{
		"all-killed-under-load":             {"--plan", jointStart},
		"node-voted-out-inconsistent":       {"--plan", "continue-from-node1"},
		"split-brain-isolated-pc-bootstrap": {"--choose", "node1"},
	} {
		text, _ := scriptOf(t, name, append(sshTargets(), options...)...)
		assert.Equal(t, engine.FindString(first), engine.FindString(text), name)
	}
}
