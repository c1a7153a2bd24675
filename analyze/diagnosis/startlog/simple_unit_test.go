package startlog

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestFailuresOfASimpleUnitCountUntilItServes(t *testing.T) {
	const (
		unit    = "snap.microk8s.daemon-k8s-dqlite.service"
		started = "systemd[1]: Started " + unit + "\n"
		stopped = "systemd[1]: Stopping " + unit + "\nsystemd[1]: Stopped " + unit + "\n"
		begun   = started + `k8s-dqlite[7]: level=info msg="configure dqlite failure domain"` + "\n"
		served  = begun + `k8s-dqlite[7]: level=info msg="started k8s-dqlite server"` + "\n"
		failed  = begun + `k8s-dqlite[7]: level=fatal msg="failed to create server" error="listen tcp 10.0.0.1:19001: bind: cannot assign requested address"` +
			"\nsystemd[1]: " + unit + ": Failed with result 'exit-code'.\n"
	)

	for name, x := range map[string]struct {
		log      string
		state    State
		failures int
	}{
		"in the wrapper's pause":   {failed + failed + started, Starting, 2},
		"stopped in that pause":    {failed + started + stopped, Stopped, 1},
		"in the next start":        {failed + begun, Starting, 1},
		"cured":                    {failed + served, Running, 0},
		"alive without milestones": {failed + started + strings.Repeat("k8s-dqlite[7]: compacted\n", 70), UnknownState, 0},
		"after a power cut":        {served + begun, Starting, 0},
	} {
		t.Run(name, func(t *testing.T) {
			text, at := "", time.Date(2026, 3, 1, 4, 0, 0, 0, time.UTC)
			for line := range strings.Lines(x.log) {
				at = at.Add(time.Second)
				text += at.Format(time.RFC3339) + " host " + line
			}

			whole := NewHistory("cowsql", linesOf(t, "journal", text))
			for _, h := range []*History{whole, whole.Excerpt().History("cowsql")} {
				assert.Equal(t, x.state, h.Last().State)
				assert.Len(t, h.FailedStarts(), x.failures)
				assert.Equal(t, x.failures > 0, h.Failure() != nil && h.Failure().Cause != nil)
			}
		})
	}
}
