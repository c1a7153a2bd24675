//go:build unix

package mockhosts

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
)

// receivingStart gives an empty directory the state file of node3, as an SST would.
const receivingStart = `[ "$1" != start ] || [ -e "$DATA/grastate.dat" ] || cp "$DIR/node3/grastate.dat" "$DATA"
`

// scriptWithTransfers is for a cluster that continues from node3, which has no gcache.
func scriptWithTransfers(t *testing.T, flags ...string) (string, []scriptNode) {
	return shareScript("with transfers"+strings.Join(flags, " "), func() (string, []scriptNode) {
		paths, nodes := copiedHosts(t, openMeasured(t, "galera", "clean-stop-one-by-one"))
		require.NoError(t, os.Remove(filepath.Join(paths[2], anyHost, "node3/galera.cache")))
		return scriptText(t, slices.Concat(paths, sshTargets(), flags)...), nodes
	})
}

func TestAFailedTransferReplacesNoFurtherData(t *testing.T) {
	t.Parallel()
	text, nodes := scriptWithTransfers(t)
	withShells(t, []string{"sh"}, text, nodes, func(host func(string) *scriptHost) {
		one := withSSH(host("node1"))
		one.program("journalctl", "echo '[Galera] gcomm: connected'")
		one.program("systemctl", failingStart+hostPrograms()["systemctl"])
		for _, name := range []string{"node1", "node2"} {
			host(name).do(`echo 'rm -f "$DATA/ibdata1" "$DATA/grastate.dat"' >"$HOST/failure"`)
		}

		one.runBeside(1, "--yes")
		assert.Equal(t, strings.Repeat(stopped, 3)+"bootstrap\nfailure\nfailure\nfailure\n", one.calls())
		for pattern, count := range map[string]int{"node[12]/ibdata1": 1, "node[12].before-recovery/ibdata1": 1} {
			intact, _ := filepath.Glob(filepath.Join(one.dir, pattern))
			assert.Len(t, intact, count, pattern)
		}
	})
}

func TestAnUncheckedDonorIsReadBeforeTheFirstSST(t *testing.T) {
	t.Parallel()
	text, nodes := scriptWithTransfers(t, "--running", "node3")
	withShells(t, []string{"sh"}, text, nodes, func(host func(string) *scriptHost) {
		host("node3").do("galera_new_cluster")
		one := withSSH(host("node1"))
		one.program("systemctl", receivingStart+hostPrograms()["systemctl"])

		host("node3").do(`echo NULL >"$HOST/checksum"`)
		assert.Contains(t, one.runBeside(1, "--yes"), "Not read: shop.orders")
		assert.NotContains(t, one.calls(), "start\n")

		host("node3").do(`rm "$HOST/checksum"`)
		one.runBeside(0, "--yes")
		assert.Equal(t, 2, strings.Count(one.calls(), "start\n"))
	})
}

// A base that kept running may pass its own read from memory.
func TestTheOldDataStaysUntilAllTablesAreRead(t *testing.T) {
	fixtures.FullTier(t)
	t.Parallel()
	text, nodes := scriptWithTransfers(t, "--running", "node3")
	withShells(t, []string{"sh"}, text, nodes, func(host func(string) *scriptHost) {
		host("node3").do("galera_new_cluster")
		one := withSSH(host("node1"))
		one.program("systemctl", receivingStart+hostPrograms()["systemctl"])
		kept := func() []string {
			files, _ := filepath.Glob(filepath.Join(one.dir, "node?.before-recovery/ibdata1"))
			return files
		}

		one.do(`for h in "$HOST"/../node[12]; do echo NULL >"$h/checksum"; done`)
		assert.Contains(t, one.runBeside(1, "--yes"), "Not read: shop.orders")
		one.runBeside(1, "cleanup", "--yes")
		require.Len(t, kept(), 2)

		one.do(`rm "$HOST"/../node?/checksum`)
		one.runBeside(0, "--yes")
		deleted := "Deleted " + filepath.Dir(kept()[0])
		assert.Contains(t, one.runBeside(0, "cleanup", "--yes"), deleted)
		assert.Empty(t, kept())
	})
}

func TestAnUnplannedSSTOverwritesNoNode(t *testing.T) {
	t.Parallel()
	text, nodes := scriptOf(t, "grastate-deleted", sshTargets()...)
	withShells(t, []string{"sh"}, text, nodes, func(host func(string) *scriptHost) {
		one := withSSH(host("node1"))
		env := one.env

		one.env = append(slices.Clone(env), "CACHED_FROM=5000", "REACHES=6000")
		assert.Contains(t, one.runBeside(1, "--yes"), "A new plan sets those files aside first")
		assert.NotContains(t, one.calls(), "\nstart\n")

		one.env = env
		one.runBeside(0, "--yes")
		assert.Equal(t, 2, strings.Count(one.calls(), "start\n"))
	})
}
