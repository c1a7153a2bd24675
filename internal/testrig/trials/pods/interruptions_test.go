//go:build trials

package pods

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// changes are those of a script under the operator, each as a pattern for the arguments of the kubectl that makes it.
var changes = []struct{ name, pattern string }{
	{"suspend", `*'"suspend"':*true*`},
	{"old-files", `*-lastwrite*' rm -f '*1-bootstrap.cnf`},
	{"joiner-seqno", `*storage-db-0-lastwrite*wsrep-recover*`},
	{"base-seqno", `*wsrep-recover*'safe_to_bootstrap: 1'*`},
	{"bootstrap-file", `*wsrep_new_cluster=ON*`},
	{"bootstrap", `*'patch sts'*'"replicas":1'*`},
	{"end-bootstrap", `*'exec db-'*1-bootstrap.cnf`},
	{"join", `*'patch sts'*'"replicas":3'*`},
	{"resume", `*'"op":"remove"'*`},
}

// firstWithBootstrap is the first change after which a start of all pods forms a cluster.
const firstWithBootstrap = 4

// interruptingKubectl acts like Ctrl-C after one change: it signals the script, and fails.
const interruptingKubectl = `#!/bin/sh
/usr/local/bin/kubectl "$@" || exit
case "$*" in %s) kill -s TERM "$(cat %s/script.pid)"; exit 130 ;; esac
`

// runUntil runs a script up to a change.
func (c *cluster) runUntil(script, pattern string) (screen string, status int) {
	c.t.Helper()
	require.NoError(c.t, c.Host.WriteFiles(map[string]string{c.dir() + "/interrupting/kubectl": fmt.Sprintf(interruptingKubectl, pattern, c.dir())}))
	return c.enter("PATH=$PWD/interrupting:$PATH sh -c 'echo $$ >script.pid; exec " + script + "'")
}

// interrupt returns the screen of a script that has reached a change.
func (c *cluster) interrupt(script, pattern string) string {
	c.t.Helper()
	screen, status := c.runUntil(script, pattern)
	require.Equal(c.t, 130, status, screen)
	require.Contains(c.t, screen, " is still set")
	return screen
}

// takeOver causes an outage, and returns the script that recovers it instead of the operator.
func (c *cluster) takeOver() string {
	c.setRecovery(`"enabled":false`)
	c.killWithStalePod("db-0")
	return c.writeScript(c.analyze())
}

// surviveNextOutage leaves the former base behind, which any leftover would favour. Only the operator recovers.
func (c *cluster) surviveNextOutage() {
	c.t.Helper()
	require.NoError(c.t, c.AwaitReady(c.t.Context(), 12*time.Minute))
	c.requireNoLeftovers()
	require.Zero(c.t, c.lostWrites())

	c.killWithStalePod("db-1")
	served := <-c.timeService(12 * time.Minute)
	require.NotZero(c.t, served)
	c.t.Logf("the operator alone had a pod serving after %s", served)
	require.NoError(c.t, c.AwaitReady(c.t.Context(), 12*time.Minute))
	require.Zero(c.t, c.lostWrites())
}

// TestInterruptions follows both offers in the last lines of an interrupted script.
func TestInterruptions(t *testing.T) {
	s := startSite(t)
	t.Run("run-again", func(t *testing.T) {
		c := s.cluster(t, true)
		uuid, script := c.uuid(), c.takeOver()
		for _, change := range changes {
			c.interrupt(script, change.pattern)
			c.setRecovery(`"enabled":true`)

			// The script cannot tell the writes of an interrupted crash recovery from those of a server, so it asks for a new analysis.
			if strings.HasSuffix(change.name, "-seqno") {
				screen, status := c.runUntil(script, change.pattern)
				require.Equal(t, 4, status, screen)
				require.Contains(t, screen, "lastwrite collect --kubernetes")
				script = c.writeScript(c.analyze())
			}
		}

		c.must(script)
		assert.Equal(t, uuid, c.uuid())
		c.surviveNextOutage()
	})

	for _, change := range changes[firstWithBootstrap:] {
		t.Run("give-up-"+change.name, func(t *testing.T) {
			c := s.cluster(t, true)
			script := c.takeOver()
			_, warning, _ := strings.Cut(c.interrupt(script, change.pattern), "resume the operator:\n")
			remedy, _, _ := strings.Cut(warning, "\n")
			c.setRecovery(`"enabled":true`)

			if change.name == "bootstrap-file" { // no pod has been started
				screen, status := c.enter(remedy)
				require.Equal(t, 1, status, screen)
				c.must(script)
			} else {
				isReady := c.Kubectl("get sts db -o jsonpath={.status.readyReplicas}") + " | grep -q '[1-9]'"
				c.must("for i in $(seq 150); do " + isReady + " && break; sleep 2; done")
				c.must(remedy)
				assert.Contains(t, c.must("find / -xdev -name handed-over"), "/pods/handed-over")
			}
			c.surviveNextOutage()
		})
	}
}

// TestFailedStart lets the bootstrap fail after the provider has reset the seqno.
func TestFailedStart(t *testing.T) {
	s := startSite(t)
	t.Run("wrong-names", func(t *testing.T) {
		c := s.cluster(t, false)
		uuid := c.uuid()
		c.killWithStalePod("db-0")
		script := c.writeScript(c.analyze())
		editOptions := func(edit string) { c.kubectl("get configmap db -o json | sed " + edit + " | kubectl replace -f -") }

		editOptions("s/db-/absent-/g")
		screen, status := c.enter(script)
		require.Equal(t, 1, status, screen)
		require.Contains(t, c.must("cat "+c.DataDir("db-1")+"/grastate.dat"), "seqno:   -1")

		editOptions("s/absent-/db-/g")
		c.must(script)
		assert.Equal(t, uuid, c.uuid())
		assert.Zero(t, c.lostWrites())
		c.requireNoLeftovers()
	})
}

// TestNewAnalysis abandons a script while the base serves alone. The next plan must not stop that pod.
func TestNewAnalysis(t *testing.T) {
	s := startSite(t)
	for name, hasOperator := range map[string]bool{"plain": false, "operator": true} {
		t.Run(name, func(t *testing.T) {
			c := s.cluster(t, hasOperator)
			if hasOperator {
				c.setRecovery(`"enabled":false`)
			}
			c.killWithStalePod("db-0")
			c.interrupt(c.writeScript(c.analyze()), `*'exec db-'*wsrep_last_committed*`)

			base := c.kubectl("get pods -o name | grep -o 'db-.$'")
			c.write(base)
			c.must("sed -i 's/^safe_to_bootstrap:.*/safe_to_bootstrap: 1/' " + c.DataDir("db-0") + "/grastate.dat") // so that the plan stops and edits it
			identity := "get pod " + base + " -o jsonpath='{.metadata.uid} {.status.containerStatuses[*].restartCount}'"
			before := c.kubectl(identity)

			t.Log(c.follow())
			c.requireNoLeftovers()
			assert.Equal(t, before, c.kubectl(identity))
			assert.Zero(t, c.lostWrites())
		})
	}
}
