//go:build unix

package mockhosts

import (
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
)

const corruptIndex = `echo "ERROR 1034 (HY000) at line 4: Index for table 'orders' is corrupt; try to repair it"`

func TestAnUnreadableTableKeepsTheOldData(t *testing.T) {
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

		host("node2").setBuckets(corruptIndex)
		assert.Contains(t, one.runBeside(1, "--yes"), "node2: ERROR 1034 (HY000): Index for table 'orders' is corrupt")
		require.Len(t, kept(), 2)
		one.runBeside(1, "cleanup", "--yes")
		require.Len(t, kept(), 2)

		// The next comparison does not meet the damage.
		host("node2").setBuckets("")
		host("node2").do(`echo NULL >"$HOST/checksum"`)
		assert.Contains(t, one.runBeside(1, "--yes"), "Not read: shop.orders")
		one.runBeside(1, "cleanup", "--yes")
		require.Len(t, kept(), 2)

		host("node2").do(`rm "$HOST/checksum"`)
		one.runBeside(0, "compare")

		// No comparison has met this damage.
		one.do(`for h in "$HOST"/../node[12]; do echo NULL >"$h/checksum"; done`)
		assert.Contains(t, one.runBeside(1, "cleanup", "--yes"), "Not read: shop.orders")
		require.Len(t, kept(), 2)

		one.do(`rm "$HOST"/../node?/checksum`)
		one.runBeside(0, "cleanup", "--yes")
		assert.Empty(t, kept())
	})
}

func TestOnlyCorruptionMakesATableUnreadable(t *testing.T) {
	fixtures.FullTier(t)
	t.Parallel()
	for message, isCorrupt := range map[string]bool{
		"ERROR 1712 (HY000) at line 4: Index orders is corrupted":                                     true,
		"ERROR 1932 (42S02) at line 4: Table 'shop.orders' doesn't exist in engine":                   true,
		"ERROR 1030 (HY000) at line 4: Got error 194 from storage engine InnoDB":                      true,
		"ERROR 1030 (HY000) at line 4: Got error 28 from storage engine":                              false,
		"ERROR 1034 (HY000) at line 4: Index for table '/tmp/#sql-temptable-1.MAI' is corrupt":        false,
		"ERROR 1969 (70100) at line 4: Query execution was interrupted (max_statement_time exceeded)": false,
		"ERROR 2013 (HY000) at line 4: Lost connection to server during query":                        false,
	} {
		t.Run(message[:10], func(t *testing.T) {
			t.Parallel()
			withServingNodes(t, fixtures.ShellsFor(t), func(one *scriptHost, host func(string) *scriptHost) {
				host("node2").setBuckets(`echo "` + message + `"`)

				want := "NOT compared: shop.orders with error"
				if isCorrupt {
					want = "NOT compared: shop.orders (UNREADABLE)"
				}
				assert.Contains(t, lastLine(one.runBeside(1, "compare")), want)
			})
		})
	}
}
