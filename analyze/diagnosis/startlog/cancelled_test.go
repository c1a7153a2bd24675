package startlog

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestKillThatCompletesAStopIsNoFailedStart(t *testing.T) {
	const (
		at    = "Dec 29 03:00:09 n1 systemd[1]: "
		start = at + "Starting incus.service - Incus - Main daemon...\n"
		stop  = at + "incus.service: Control process exited, code=killed, status=15/TERM\n"
		kill  = at + "incus.service: Main process exited, code=killed, status=9/KILL\n" + at + "incus.service: Failed with result 'signal'.\n"
	)
	assert.Equal(t, Failed, NewHistory("cowsql", linesOf(t, "journal", start+kill)).Last().State)
	assert.Equal(t, Stopped, NewHistory("cowsql", linesOf(t, "journal", start+stop+kill)).Last().State)
}
