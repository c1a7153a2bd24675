package cowsql_test

import (
	"fmt"
	"maps"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/systems"
	"github.com/lastwrite/lastwrite/fixtures/raftlog"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// withSnapshot gives a node an empty snapshot at an index, and segments with the entries from first to last.
func withSnapshot(d fstest.MapFS, index int, segments ...[2]int) fstest.MapFS {
	name := fmt.Sprintf("snapshot-1-%d-1000", index)
	d[name] = file(raftlog.SnapshotData{}.Encode())
	d[name+".meta"] = file(raftlog.SnapshotMeta{ConfigurationIndex: 1, Configuration: voters(3)}.Encode())
	for _, s := range segments {
		d[raftlog.ClosedName(uint64(s[0]), uint64(s[1]))] = file(segment(transactions(1, s[0], s[1]-s[0]+1)...).Encode())
	}
	return d
}

// A loss is everything between the end that the plan keeps and the former end.
func TestLossCountsEveryIndex(t *testing.T) {
	for _, tt := range []struct {
		name  string
		nodes map[string]fstest.MapFS
		lost  uint64
	}{
		{"the log begins after the snapshot", map[string]fstest.MapFS{"n1": withSnapshot(node(1, 1), 20, [2]int{41, 50})}, 30},
		{"two gaps", map[string]fstest.MapFS{"n1": withSnapshot(node(1, 1), 20, [2]int{11, 25}, [2]int{31, 35}, [2]int{41, 50})}, 25},
		{"another node has a newer snapshot", map[string]fstest.MapFS{"n1": healthy(1), "n2": withSnapshot(node(2, 1), 100, [2]int{91, 110})}, 101},
		{"another node has only a snapshot", map[string]fstest.MapFS{"n1": healthy(1), "n2": withSnapshot(node(2, 1), 100)}, 91},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c := analyzetest.Memory(tt.nodes).Run(t, systems.All(), analyze.Options{Choose: "n1"})[0]
			p := lists.First(c.Plans, func(p analyze.Plan) bool { return p.ID == "continue-from-n1" })
			var lost uint64
			for _, l := range p.Loses {
				lost += l.Entries - l.Uncounted
			}
			assert.Equal(t, tt.lost, lost, "%+v", p.Loses)
		})
	}
}

func TestCrashWithoutOpenSegments(t *testing.T) {
	const (
		at      = "2026-01-05T10:00:00+0000 server1 systemd[1]: "
		start   = at + "Starting incus.service - Incus - Main daemon...\n"
		run     = start + at + "Started incus.service - Incus - Main daemon.\n"
		stop    = at + "Stopping incus.service - Incus - Main daemon...\n"
		stopped = at + "Stopped incus.service - Incus - Main daemon.\n"
		kill    = at + "incus.service: Main process exited, code=killed, status=9/KILL\n" + at + "incus.service: Failed with result 'signal'.\n"
	)
	whole := standalone(t)
	maps.DeleteFunc(whole, func(name string, _ *fstest.MapFile) bool { return strings.HasPrefix(name, globalDir+"open-") })
	short := maps.Clone(whole)
	maps.DeleteFunc(short, func(name string, _ *fstest.MapFile) bool {
		return strings.HasPrefix(name, globalDir+"0") && name >= dumpSegment
	})

	for name, tt := range map[string]struct {
		files                    fstest.MapFS
		log                      string
		isUnknown, comparesPools bool
	}{
		"a crash":                        {whole, run + kill, true, true},
		"a clean stop":                   {whole, run + stop + stopped, false, false},
		"a shutdown that was killed":     {whole, run + stop + kill, false, false},
		"a start after the crash":        {whole, run + kill + start + kill, false, false},
		"no log":                         {whole, "", false, false},
		"db.bin is newer, after a kill":  {short, run + stop + kill, true, true},
		"db.bin is newer, without a log": {short, "", false, true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			host := below("var/lib/incus", tt.files)
			host["var/log/incus/incusd.log"] = file([]byte(tt.log))

			p := judge(t, map[string]fstest.MapFS{"server1": host}).Plans[0]
			assert.Equal(t, tt.isUnknown, strings.Contains(p.Unproven, "open-* files are missing"), p.Unproven)
			assert.Equal(t, tt.comparesPools, strings.Contains(allCommands(p), "recover can import"), p.Title)
		})
	}
}

func TestSnapshotWithoutAnySegmentIsNotFine(t *testing.T) {
	files := loaded(t, "disk-full-single-node", "n1", "")
	maps.DeleteFunc(files, func(name string, _ *fstest.MapFile) bool {
		return strings.HasPrefix(name, "0") || strings.HasPrefix(name, "open-")
	})

	condition := judge(t, map[string]fstest.MapFS{"n": files}).Plans[0].Provided
	assert.NotEmpty(t, condition)
	assert.NotEqual(t, analyze.NoOpenSegmentDeleted, condition)
}
