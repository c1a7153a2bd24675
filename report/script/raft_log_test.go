//go:build unix

package script

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestRaftPosition(t *testing.T) {
	const closed = "0000000000000001-0000000000000099 0000000000000100-0000000000000120 "
	for files, want := range map[string]string{
		"open-1 metadata1":                                           "",
		closed + "open-900 snapshot-2-64-7777.meta":                  "120",
		closed + "snapshot-2-1024-7777 snapshot-2-1024-7777.meta":    "1024",
		closed + "0000000000000121-0000000000000500.before-recovery": "120",
	} {
		dir := t.TempDir()
		for name := range strings.FieldsSeq(files) {
			require.NoError(t, os.WriteFile(filepath.Join(dir, name), nil, 0o600))
		}
		out, err := exec.CommandContext(t.Context(), "sh", "-c", `data=$1; say() { echo "$1"; }`+source("raft_log")+"raft_position", "sh", dir).Output()
		require.NoError(t, err)
		assert.Equal(t, want, regexp.MustCompile(`\d+`).FindString(string(out)), files)
	}
}

func TestWhatAPlannedStopRewrites(t *testing.T) {
	const running = ": >open-2; "
	for code, isExplained := range map[string]bool{
		"holds_no_entries db.bin":                            true, // somebody else has stopped it
		"holds_no_entries open-1":                            true,
		"holds_no_entries metadata1":                         false,
		"holds_no_entries 0000000000000001-0000000000000009": false,
		"first_stage=stop-running; holds_no_entries open-1":  false,
		running + "holds_no_entries db.bin":                  false, // it has been restarted
		running + "phase=stopped; holds_no_entries open-1":   true,
	} {
		const settings = `data=. first_stage=stop-serving phase=untouched lacked_quorum=no
is_in() { case " $2 " in *" $1 "*) ;; *) false ;; esac; }
`
		cmd := exec.CommandContext(t.Context(), "sh", "-c", settings+source("raft_log")+code)
		cmd.Dir = t.TempDir()
		assert.Equal(t, isExplained, cmd.Run() == nil, code)
	}
}
