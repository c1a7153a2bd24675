package cowsql_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/fixtures/raftlog"
	"github.com/lastwrite/lastwrite/kit/lists"
)

func withoutSegment(t *testing.T) fstest.MapFS {
	files := standalone(t)
	delete(files, globalDir+"db.bin")
	delete(files, globalDir+raftlog.ClosedName(980, 1026))
	return files
}

func poolStep(p analyze.Plan) analyze.Command {
	return lists.First(p.Commands, func(c analyze.Command) bool { return strings.Contains(c.Run, "storage-pools") })
}

func TestARebuiltStateIsOnlyAnOption(t *testing.T) {
	c := judge(t, map[string]fstest.MapFS{"n": withoutSegment(t)})
	assert.Equal(t, []string{"restore-intact-state", "mend"}, []string{c.Plans[0].ID, c.Plans[1].ID})
	assert.Equal(t, analyze.Choose, c.Plans[0].Kind)
	assert.Contains(t, c.Plans[0].Unproven, "rebuilt from its readable rows")
}

func TestAPlanWithALossComparesTheDatabaseWithThePools(t *testing.T) {
	assert.Empty(t, poolStep(judge(t, map[string]fstest.MapFS{"n": standalone(t)}).Plans[0]).Run)

	home := t.TempDir()
	for _, name := range []string{"containers/web", "containers/web2", "virtual-machines/lab_vm", "custom/default_data", "custom/default_web"} {
		require.NoError(t, os.MkdirAll(filepath.Join(home, "storage-pools", "default", name), 0o700))
	}
	const client = `incus() { [ "$2" = waitready ] || printf '| %s |\n' containers/web2 containers/deleted custom/default_data; }; `

	for _, p := range judge(t, map[string]fstest.MapFS{"n": withoutSegment(t)}).Plans[:2] {
		output, err := exec.CommandContext(t.Context(), "sh", "-c", client+strings.ReplaceAll(poolStep(p).Run, "/var/lib/incus", home)).Output()
		require.NoError(t, err, p.ID)
		importable, hasDeleted := strings.CutSuffix(string(output), "the database lists containers/deleted, but no storage pool has it\n")
		assert.True(t, hasDeleted, p.ID)
		listed := strings.Fields(strings.ReplaceAll(importable, "incus admin recover can import "+home+"/storage-pools/default/", ""))
		assert.Equal(t, []string{"containers/web", "virtual-machines/lab_vm", "custom/default_web"}, listed, p.ID)
	}
}
