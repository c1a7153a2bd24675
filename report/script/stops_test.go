//go:build unix

package script

import (
	"os/exec"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// runAroundStop runs commands with the engine's steps and tasks, on a host whose other checks all pass.
func runAroundStop(t *testing.T, uses features, commands string) string {
	const host = `
stop() { echo "stopped $1"; exit; }
record() { echo "$2" >"$1"; }
is_in() { false; }
require_unused() { echo undone; exit; }
stop_hung_units() { echo signal; }
bystanders() { :; }
state=. forming_stop=0
`
	cmd := exec.Command("sh", "-c", selectLines(source("steps")+source("tasks")+source("incus"), uses)+host+commands)
	cmd.Dir = t.TempDir()
	out, err := cmd.CombinedOutput()
	require.NoError(t, err, "%s", out)
	return string(out)
}

func TestNoUndoAfterTheStopThatFormsTheCluster(t *testing.T) {
	uses := features{}
	assert.Equal(t, "undone\n", runAroundStop(t, uses, "at=1 forming_stop=2; before_stop; undo"))
	assert.Equal(t, "stopped 4\n", runAroundStop(t, uses, "at=2 forming_stop=2; before_stop; undo"))
}

func TestDumpIsCopiedBeforeAHungUnitGetsASignal(t *testing.T) {
	uses := features{"incus": true, "systemd": true}
	assert.Equal(t, "copy\nsignal\n", runAroundStop(t, uses, "dump_copy='echo copy'; before_stop"))
	assert.Equal(t, "stopped 1\n", runAroundStop(t, uses, "dump_copy=false; before_stop"))
	assert.Equal(t, "signal\n", runAroundStop(t, uses, "dump_copy=false order=whenever; before_stop"), "a lost host")
}
