//go:build unix

package script

import (
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// restoredHost has installed a backup next to a file that the restore keeps. The drills of the backup trial run whole scripts.
const restoredHost = `
mkdir data work state && touch data/ibdata1 data/server.pem work/emptied state/edited || exit 99
echo server.pem >work/kept
echo 'DATA=data OLD=old' >work/paths
me=1 data=data state=state work=./work analyzed='' restore_members=3 restore_id=abc
say() { printf '%s\n' "$@"; }
stop() { exit "$1"; }
is_in() { case " $2 " in *" $1 "*) ;; *) false ;; esac; }
kept_originals() { echo data.before-recovery; }
for idle in select_work locate observe move_outside_files; do eval "$idle() { :; }"; done
`

// onRestoredHost runs a line with the functions of a restore, and returns its status and the directory of the host.
func onRestoredHost(t *testing.T, line string) (status int, dir string) {
	cmd := exec.CommandContext(t.Context(), "sh", "-c", source("backups")+source("restore")+restoredHost+line)
	cmd.Dir = t.TempDir()
	out, _ := cmd.CombinedOutput()
	t.Logf("%s: %s", line, out)
	return cmd.ProcessState.ExitCode(), cmd.Dir
}

func TestGuardsOfARestore(t *testing.T) {
	for line, want := range map[string]int{
		"first_stage=replace seen=serving size=3; check_old_server": 0,
		"first_stage=replace seen=serving size=4; check_old_server": 1,

		"phase=started seen=serving synced=yes history=abc-1; contradict_restore | grep UUID": 1,
		"phase=started seen=serving synced=yes history=def-1; contradict_restore | grep UUID": 0,

		"started=yes seen=down; require_restore_stopped":    0,
		"started=yes seen=serving; require_restore_stopped": 1,
		"started=yes seen=silent; require_restore_stopped":  1,
	} {
		status, _ := onRestoredHost(t, line)
		assert.Equal(t, want, status, line)
	}
}

func TestUndoOfARestoreNeedsTheOldData(t *testing.T) {
	status, dir := onRestoredHost(t, "kept_originals() { :; }; undo_restore")
	assert.Equal(t, 4, status)
	assert.FileExists(t, filepath.Join(dir, "data/ibdata1"))
}

func TestUndoOfARestoreKeepsWhatAServerHasUsed(t *testing.T) {
	for line, copies := range map[string]int{"undo_restore": 0, "touch state/started; undo_restore": 1} {
		status, dir := onRestoredHost(t, line)
		require.Zero(t, status)
		assert.NoFileExists(t, filepath.Join(dir, "data/ibdata1"))
		assert.FileExists(t, filepath.Join(dir, "data/server.pem"))

		kept, err := filepath.Glob(filepath.Join(dir, "work/abandoned-*/ibdata1"))
		require.NoError(t, err)
		assert.Len(t, kept, copies, line)
	}
}

func TestTheRestoreOfAnotherScriptIsNotTakenOver(t *testing.T) {
	const begun = `keep=$PWD id=1; select_work() { work=.; }
mkdir -p 2/1; : >2/1/edited; : >emptied; `
	for change, want := range map[string]int{"true": 1, "rm emptied": 0, ": >edited": 0, ": >2/1/finished": 0, "mv 2/1 2/1.undone-5": 0} {
		status, out := runEngine(t, onSystemd("galera"), begun+change+"; require_own_restore")
		assert.Equal(t, want, status, "%s: %s", change, out)
	}
}
