package cowsql_test

import (
	"fmt"
	"path"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures/raftlog"
)

// Commands name the directories in which the programs of all layouts look.
func TestCommandsNameLiveDirectories(t *testing.T) {
	for _, dir := range []string{
		"var/lib/incus/database/global",
		"var/lib/lxd/database/global",
		"var/snap/lxd/common/lxd/database/global",
		"var/snap/microk8s/current/var/kubernetes/backend",
		"var/snap/k8s/common/var/lib/k8s-dqlite",
		"var/snap/k8s/common/var/lib/k8sd/state/database",
		"var/snap/microceph/common/state/database",
		"var/lib/juju/dqlite",
		"var/lib/rancher/k3s/server/db/state.dqlite",
	} {
		t.Run(dir, func(t *testing.T) {
			dirs := map[string]fstest.MapFS{}
			for i := 1; i <= 3; i++ {
				dirs[fmt.Sprintf("n%d", i)] = below(dir, healthy(i))
			}
			dirs["n1"][dir+"/"+middleSegment] = file(nil)
			c := judge(t, dirs)
			require.NotEmpty(t, c.Plans)
			var lines []string
			for _, x := range append(c.Plans[0].Commands, c.Plans[0].Placement...) {
				if strings.Contains(x.Run, "mv ") {
					lines = append(lines, x.Run)
				}
			}
			require.NotEmpty(t, lines)
			for _, line := range lines {
				assert.Contains(t, line, " /"+dir)
				for _, word := range strings.Fields(line) {
					isAround := word == "/"+path.Dir(dir) // the test of access
					assert.True(t, !strings.HasPrefix(word, "/var/") || isAround || strings.HasPrefix(word, "/"+dir), "%s in %s", word, line)
				}
			}
		})
	}
}

// People rename the raft directory and start again, or forget what they did.
func TestRenamedDirectoriesGetTheirNamesBack(t *testing.T) {
	for _, c := range []struct{ dir, home string }{
		{"var/lib/incus/database/global.old", "global"},
		{"var/lib/lxd/database/old-global", "global"},
		{"var/snap/microk8s/current/var/kubernetes/backend-2024", "backend"},
	} {
		t.Run(c.dir, func(t *testing.T) {
			d := below(c.dir, node(1, 1, []raftlog.Entry{change(1, voters(1))}, transactions(1, 2, 4)))
			d[path.Join(path.Dir(c.dir), "local.db")] = file(nil)
			p := judge(t, map[string]fstest.MapFS{"n1": d}).Plans[0]
			assert.Equal(t, fmt.Sprintf("Rename %s to %s on n1, then start the node", path.Base(c.dir), c.home), p.Title)
			assert.Contains(t, p.Commands[1].Run, fmt.Sprintf("mv -nT /%s /%s && ", c.dir, path.Join(path.Dir(c.dir), c.home)))
		})
	}
}
