//go:build trials

package backups

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/report"
)

// TestPoints compares the promised point of chains with archived binary logs, and the rows of the chains, with those of the source.
func TestPoints(t *testing.T) {
	if *chains == 0 {
		t.Skip("set -chains")
	}
	t.Logf("seed %d", *seed)
	s := startSource(t, *seed)
	random := rand.New(rand.NewPCG(*seed, 3))
	deadline := time.Now().Add(*duration)
	for number := 0; number < *chains && time.Now().Before(deadline); number++ {
		root := scratch(t)
		folder := root + "/backup"
		chain := s.backUpChain(random, root+"/runs", 2+random.IntN(2))
		s.archive(random, chain, folder)
		until, want := s.chooseTarget(random, s.stateOf(chain[0]))
		isPassed := t.Run(fmt.Sprintf("%d until %q", number, until), func(t *testing.T) {
			assertChainIsRead(t, chain, folder, root)
			promised := analyzeFolder(t, folder, until).Backups.Newest
			i := slices.IndexFunc(s.states, func(x state) bool { return x.gtid == promised.GTIDs })
			require.GreaterOrEqual(t, i, 0, "the source was never at %s", promised.GTIDs)
			assert.True(t, want(i), "the point is %+v, which the source had at %v", *promised, s.states[i].time)
			t.Logf("%s, from %s", promised.Position, promised.Needs)
		})
		if !isPassed {
			keep(t, root, fmt.Sprintf("%d-chain%d", *seed, number))
		}
		require.NoError(t, os.RemoveAll(root))
	}
}

// archive writes on, and then keeps each backup and each binary log in a random form.
func (s *source) archive(random *rand.Rand, chain []*run, folder string) {
	t := s.t
	require.NoError(t, os.MkdirAll(folder+"/binlogs", 0o755))
	for range 1 + random.IntN(3) {
		for range 5 + random.IntN(20) {
			require.NoError(t, s.write())
		}
		_, err := s.db.Exec("FLUSH LOCAL BINARY LOGS")
		require.NoError(t, err)
	}
	all := forms()
	for i, r := range chain {
		all[random.IntN(len(all))].keep(t, r, fmt.Sprintf("%s/night%d", folder, i))
	}
	logs, err := filepath.Glob(s.node.Dir + "/binlog.0*[0-9]")
	require.NoError(t, err)
	for _, log := range logs[max(0, len(logs)-6):] {
		mustShell(t, []string{`cp "$1" "$2"`, `gzip -1 < "$1" > "$2.gz"`}[random.IntN(2)], log, folder+"/binlogs/"+filepath.Base(log))
	}
}

// chooseTarget returns a value for --until, and a test for the state that the steps should reach.
func (s *source) chooseTarget(random *rand.Rand, full state) (until string, isRight func(index int) bool) {
	first := slices.Index(s.states, full)
	last := len(s.states) - 1
	chosen := first + random.IntN(last-first+1)
	switch random.IntN(4) {
	case 0:
		return s.states[chosen].gtid, func(i int) bool { return i == chosen }
	case 1: // the logs have no seqno for schema changes, so those at the very end are left out
		return fmt.Sprint(s.states[chosen].seqno), func(i int) bool {
			return i <= chosen && !slices.ContainsFunc(s.states[i+1:chosen+1], func(x state) bool { return !x.isSchemaChange })
		}
	case 2: // times in the log are whole seconds, and a state is recorded after its commit
		when := s.states[last].time.Add(-time.Second).Truncate(time.Second)
		return when.UTC().Format(time.RFC3339), func(i int) bool {
			return (i == 0 || s.states[i-1].time.Before(when.Add(time.Second))) && (i == last || !s.states[i+1].time.Before(when.Add(time.Second)))
		}
	}
	return "", func(i int) bool { return i == last }
}

// assertChainIsRead compares the rows of the chain with those of a copy that mariadb-backup has prepared.
func assertChainIsRead(t *testing.T, chain []*run, folder, root string) {
	runs := lists.Map(chain, func(r *run) string { return r.dir })
	out, err := shell(t, `prepare() { mariadb-backup --no-defaults --prepare --use-memory=16M --target-dir="$PWD/prepared" "$@"; }
		cd "$1" && cp -a "$2" prepared && shift 2 && prepare || exit
		for d; do rm -rf increment && cp -a "$d" increment && prepare --incremental-dir="$PWD/increment" || exit; done`, append([]string{root}, runs...)...)
	if err != nil {
		require.NoError(t, os.WriteFile(root+"/prepare.log", fmt.Appendln(nil, out, err), 0o644))
		status, output := lastwrite("verify", folder)
		assert.Equal(t, 1, status, "%s\n%s", tail(out), output)
		t.Logf("the tool made a chain that it cannot prepare:\n%s", output)
		return
	}
	_, output := lastwrite("diff", "--tables", folder, root+"/prepared")
	assert.Regexp(t, `(?s)No divergence in \d+ tables.*No\sverdict\son\s1\stable`, output, "only the Aria table is not compared")
}

func analyzeFolder(t *testing.T, folder, until string) (doc report.Document) {
	status, output := lastwrite("analyze", "-o", "json", "--until", until, folder)
	require.NoError(t, json.Unmarshal([]byte(output), &doc), output)
	require.Equal(t, 0, status, "%+v", doc.Notes)
	return doc
}
