//go:build unix

package recovery_test

import (
	"os/exec"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/recovery"
)

func TestJoinWaitsOnlyWhileTheServerRuns(t *testing.T) {
	join := recovery.Action{
		Op: recovery.Join, Host: recovery.NewHost("n1", "manticore", "", "", ""),
		Expect: recovery.Said{Query: "SHOW STATUS", Value: "primary", Closed: "recovery-required"},
	}
	loop := recovery.Commands([]recovery.Action{join})[0].Run

	for isActive, want := range map[string]string{"true": `^\.{60}`, "false": `^STOP`} {
		out, err := exec.Command("sh", "-c", "mysql() { false; }; sleep() { printf .; }; systemctl() { "+isActive+"; }; "+loop).Output()
		require.NoError(t, err)
		assert.Regexp(t, want, string(out))
	}
}
