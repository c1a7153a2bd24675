//go:build unix

package mockhosts

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/kit/lists"
)

func lastLine(out string) string {
	out = strings.TrimSpace(out)
	return out[strings.LastIndex(out, "\n")+1:]
}

// setBuckets lets a script answer the reads of shop.orders. It has the statements in $1, their count in $reading,
// and the function bucket NUMBER ROWS DIGEST.
func (h *scriptHost) setBuckets(script string) {
	const bucket = `bucket() { printf 'rows\t%s\t%s\t%s\n' "$@"; }` + "\n"
	require.NoError(h, os.WriteFile(filepath.Join(h.root(), "buckets"), []byte(bucket+script+"\n"), 0o600))
}

// withServingNodes calls test with the script of a cluster whose three servers are up.
func withServingNodes(t *testing.T, shells []string, test func(one *scriptHost, host func(string) *scriptHost)) {
	text, nodes := scriptOf(t, "grastate-deleted", sshTargets()...)
	withShells(t, shells, text, nodes, func(host func(string) *scriptHost) {
		for _, n := range nodes {
			host(n.Name).do(`echo active >"$HOST/unit"; echo 681 >"$HOST/position"`)
		}
		test(withSSH(host("node1")), host)
	})
}

func TestRowsAreCompared(t *testing.T) {
	fixtures.FullTier(t)
	t.Parallel()
	const hotRowHidesAnother = `case $1 in *"% 4096, COUNT"*) bucket 7 2 "$reading" ;; *) bucket 7 1 "$reading"; bucket 4103 1 1 ;; esac`
	for _, test := range []struct {
		name, onNode2 string
		hasWrites     bool
		status        int
		want          string
	}{
		{name: "equal", want: "node1, node2, node3: equal in shop.orders. NOT compared: shop.log (sequences, or not InnoDB); tables that"},
		{name: "a row at one seqno", onNode2: "bucket 7 1 1", status: 1, want: "DIFFERENT in shop.orders."},
		{name: "a write between the reads", onNode2: `[ $reading -gt 2 ] || bucket 7 1 1`, hasWrites: true, want: "equal in shop.orders."},
		{name: "a row under writes", onNode2: "bucket 7 1 1", hasWrites: true, status: 1, want: "DIFFERENT in shop.orders."},
		{name: "a counter", onNode2: `bucket 7 1 "$reading"`, hasWrites: true, want: "1 in shop.orders (rows that clients kept changing)"},
		{name: "a row next to a counter", onNode2: hotRowHidesAnother, hasWrites: true, status: 1, want: "DIFFERENT in shop.orders."},
		{
			name: "an error that the client ignores", onNode2: `echo "ERROR 1366 (HY000): the value private"`, status: 1,
			want: "No rows were compared. NOT compared: shop.orders with error 1366 (",
		},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			withServingNodes(t, fixtures.ShellsFor(t), func(one *scriptHost, host func(string) *scriptHost) {
				host("node2").setBuckets(test.onNode2)
				if test.hasWrites {
					one.env = append(one.env, "WRITES=yes")
				}

				out := one.runBeside(test.status, "compare")
				assert.Contains(t, lastLine(out), test.want)
				assert.NotContains(t, out, "private")
			})
		})
	}
}

func TestComparisonEndsInTime(t *testing.T) {
	t.Parallel()
	fixtures.Program(t, "timeout")
	withServingNodes(t, fixtures.StrictShells(), func(one *scriptHost, host func(string) *scriptHost) {
		host("node2").setBuckets("command -p sleep 60")
		began := time.Now()
		assert.Contains(t, lastLine(one.runBeside(1, "compare", "--compare-seconds", "4")), "shop.orders (time limit)")
		assert.Less(t, time.Since(began), 30*time.Second)
	})
}

func TestComparisonSkipsATableThatCannotBeReadInTime(t *testing.T) {
	t.Parallel()
	withServingNodes(t, fixtures.ShellsFor(t), func(one *scriptHost, host func(string) *scriptHost) {
		client := filepath.Join(one.dir, "bin", "mariadb")
		mock, err := os.ReadFile(client)
		require.NoError(t, err)
		require.NoError(t, os.WriteFile(client, []byte(strings.ReplaceAll(string(mock), `table\t0\t1\t`, `table\t0\t536870912000\t`)), 0o700))

		assert.Contains(t, lastLine(one.runBeside(1, "compare", "--compare-seconds", "400")), "shop.orders of 500 GiB (too large for the time limit)")
		assert.NoFileExists(t, filepath.Join(host("node2").root(), "readings"))
		assert.Contains(t, lastLine(one.runBeside(0, "compare", "--compare-seconds", "3600")), "equal in shop.orders")
	})
}

func TestComparisonNamesASilentNode(t *testing.T) {
	t.Parallel()
	withServingNodes(t, fixtures.ShellsFor(t), func(one *scriptHost, host func(string) *scriptHost) {
		host("node3").do("power_off")
		assert.Regexp(t, `^Rows compared on node1, node2: .* node3 \(no answer`, lastLine(one.runBeside(1, "compare")))
	})
}

func TestRowsAreComparedByHand(t *testing.T) {
	t.Parallel()
	withServingNodes(t, fixtures.ShellsFor(t), func(one *scriptHost, host func(string) *scriptHost) {
		out := one.run(0, "compare", "--node", "node1")
		assert.Contains(t, lastLine(out), "No rows were compared.")
		digests := regexp.MustCompile(`--with (1:681:\S+)`).FindStringSubmatch(out)[1]

		two := host("node2")
		compare := func(status int, digests string) string {
			return lastLine(two.run(status, "compare", "--node", "node2", "--with", digests))
		}
		assert.Regexp(t, `^Rows compared on node1, node2: equal in shop.orders. .* node3 \(not reached`, compare(0, digests))
		assert.Contains(t, compare(3, digests[:len(digests)-1]), "damaged")

		two.do(`echo other >"$HOST/columns"`)
		assert.Contains(t, compare(1, digests), "DIFFERENT in shop.orders")
		two.do(`echo 682 >"$HOST/position"`)
		assert.Contains(t, compare(1, digests), "shop.orders (unequal, but read at other seqnos")
	})
}

func TestComparisonWithoutAPlan(t *testing.T) {
	t.Parallel()
	collections := fixtures.StoredCase{Archive: "../../../analyze/diagnosis/health/testdata/join.tar.zst"}.Unpack(t)
	text := scriptText(t, append(sshTargets(), "--compare", filepath.Join(collections, "after"))...)
	_, nodes := scriptOf(t, "grastate-deleted", sshTargets()...)

	withScript(t, text, nodes, func(host func(string) *scriptHost) {
		for _, n := range nodes {
			host(n.Name).do(`echo active >"$HOST/unit"; echo 681 >"$HOST/position"`)
		}
		one := withSSH(host("node1"))
		agreed := func() [][]int {
			return lists.Map(recordsOf(one), func(r nodestate.Record) []int { return r.Agreement.Nodes })
		}
		all := []int{1, 2, 3}

		assert.Contains(t, one.runBeside(3, "undo"), "only compares rows")
		assert.Contains(t, lastLine(one.runBeside(0)), "node1, node2, node3: equal in shop.orders.")
		assert.Equal(t, [][]int{all, all, all}, agreed())

		host("node2").setBuckets("bucket 7 1 1")
		assert.Contains(t, lastLine(one.runBeside(1)), "DIFFERENT in shop.orders")
		assert.Equal(t, [][]int{nil, nil, nil}, agreed())
		assert.Len(t, recordsOf(one)[0].Differences, 1)

		host("node2").setBuckets(`echo "ERROR 1366 (HY000): the value"`)
		one.runBeside(1)
		assert.Equal(t, [][]int{nil, nil, nil}, agreed())
	})
}

// recordsOf returns the records of the three hosts, in the order of their names.
func recordsOf(h *scriptHost) (records []nodestate.Record) {
	files, err := filepath.Glob(filepath.Join(h.dir, "keep/*/*/*/record"))
	require.NoError(h, err)
	require.Len(h, files, 3)

	for _, file := range files {
		text, err := os.ReadFile(file)
		require.NoError(h, err)
		record, err := nodestate.ParseRecord(string(text))
		require.NoError(h, err)
		records = append(records, record)
	}
	return records
}

// A recovery whose nodes differ fails, and keeps the originals until they are equal.
func TestDifferentRowsFailTheRecovery(t *testing.T) {
	t.Parallel()
	text, nodes := scriptOf(t, "grastate-deleted", sshTargets()...)
	withShells(t, []string{"sh"}, text, nodes, func(host func(string) *scriptHost) {
		one := withSSH(host("node1"))
		host("node3").setBuckets("bucket 7 1 1")
		assert.NotContains(t, one.runBeside(1, "--yes"), "All steps are done")
		assert.Contains(t, one.runBeside(1, "cleanup", "--yes"), "the nodes had different rows")

		// A repeated run writes each record anew.
		one.runBeside(1, "--yes")
		for _, r := range recordsOf(one) {
			require.Len(t, r.Differences, 1)
			assert.Equal(t, "shop.orders", r.Differences[0].Table)
			assert.Contains(t, r.Differences[0].Sides, []int{recordsOf(one)[2].Node})
		}

		host("node3").setBuckets("")
		one.runBeside(0, "compare")
		for _, r := range recordsOf(one) {
			assert.Empty(t, r.Differences)
		}
		one.runBeside(0, "cleanup", "--yes")
	})
}

// A table outside the last write sets differs. Only a reading of all its rows on all nodes ends that.
func TestDifferenceLastsUntilItsTableIsEqual(t *testing.T) {
	fixtures.FullTier(t)
	t.Parallel()
	const orders = "73686F70.6F7264657273"
	text, nodes := scriptOf(t, "grastate-deleted", sshTargets()...)
	text = regexp.MustCompile(`(?m)^last_tables=.*`).ReplaceAllString(text, "last_tables=73686F70.6C6F67 all_tables=no")
	withShells(t, []string{"sh"}, text, nodes, func(host func(string) *scriptHost) {
		one, three := withSSH(host("node1")), host("node3")
		one.env = append(one.env, "LISTED_ON_REQUEST="+orders)
		three.setBuckets("bucket 7 1 1")
		one.runBeside(0, "--yes")

		one.runBeside(1, "compare", "--checksums")
		assert.Contains(t, lastLine(one.runBeside(1, "compare")), "DIFFERENT in shop.orders")
		assert.Contains(t, one.runBeside(1, "cleanup", "--yes"), "the nodes had different rows")

		three.setBuckets(`bucket 7 1 "$reading"`)
		one.env = append(one.env, "WRITES=yes")
		assert.Contains(t, one.runBeside(1, "compare"), "An earlier comparison found", "the row may be one that clients change")

		three.setBuckets("")
		assert.Contains(t, lastLine(one.runBeside(0, "compare")), "equal in shop.orders")
		one.runBeside(0, "cleanup", "--yes")
	})
}

func TestScriptNamesTheTablesOfTheLastWriteSets(t *testing.T) {
	t.Parallel()
	text, _ := deadScript(t)
	assert.Regexp(t, `\nlast_tables='[0-9A-F]+\.[0-9A-F. ]+' all_tables=no\n`, text)
}
