//go:build unix

package answer_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// overwritingDaemon is a service manager whose every command, but for a query, overwrites db.bin.
const overwritingDaemon = `case $1 in
show) echo ActiveState=$(cat state) ;;
services) echo Service; echo lxd.daemon enabled $(cat state) ;;
*) echo bad >db.bin; echo bad >db.bin-wal ;;
esac`

// stopDaemon runs a stop twice after a setup. It returns the content of all copies, and whether the daemon was stopped.
func stopDaemon(t *testing.T, product string, stop recovery.Action, setup string) (copies []string, isStopped bool) {
	h := newMockHost(t, map[string]string{"systemctl": overwritingDaemon, "snap": overwritingDaemon, "sync": "", "timeout": `shift; "$@"`})
	stop.Host = recovery.NewHost("n", product, "n", "", "")
	stop.Host.Live = h.dir
	command := recovery.Commands([]recovery.Action{stop})[0]

	h.run("echo good >db.bin; echo frames >db.bin-wal; echo active >state\n" + setup + "\n" + recovery.Pasted(command) + "\n" + command.Run)
	files, err := filepath.Glob(filepath.Join(h.dir, recovery.SavedDumpPrefix+"*"))
	require.NoError(t, err)
	for _, file := range files {
		copies = append(copies, strings.TrimSpace(h.read(filepath.Base(file))))
	}
	return copies, strings.Contains(h.read("db.bin"), "bad")
}

func TestEveryStopSavesTheDump(t *testing.T) {
	stops := []recovery.Action{
		{Op: recovery.Stop}, {Op: recovery.Stop, Force: true}, {Op: recovery.Restart}, {Op: recovery.Disable}, {Op: recovery.Disable, Later: true},
	}
	for _, product := range []string{"incus", "lxd"} {
		for _, stop := range stops {
			copies, isStopped := stopDaemon(t, product, stop, "")
			assert.ElementsMatch(t, []string{"good", "frames", "bad", "bad"}, copies, product)
			assert.True(t, isStopped)

			_, isStopped = stopDaemon(t, product, stop, "cp() { false; }")
			assert.Equal(t, stop.Later, isStopped, "only a lost host is stopped without the copy")
		}

		for setup, count := range map[string]int{"echo inactive >state": 0, "rm state": 4, "rm db.bin-wal": 3, "rm db.bin": 2} {
			copies, isStopped := stopDaemon(t, product, stops[0], setup)
			assert.Len(t, copies, count, "%s: %s", product, setup)
			assert.True(t, isStopped)
		}
	}
}
