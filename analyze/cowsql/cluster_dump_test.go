package cowsql_test

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/analyze/systems"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/fixtures/raftlog"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// standalone returns an Incus server with its closed segments and db.bin alone.
func standalone(t *testing.T) fstest.MapFS {
	nodes, _ := analyzetest.Field(t, "cowsql", "incus-standalone-one-bit")
	files := nodes.Load(t)["server1"]
	maps.DeleteFunc(files, func(name string, _ *fstest.MapFile) bool {
		return strings.Contains(name, "/snapshot-") || strings.Contains(name, "/open-")
	})
	return files
}

// again returns an open segment with transactions of a closed one, counted from
// its end.
func again(t *testing.T, f *fstest.MapFile, from, to int) *fstest.MapFile {
	s, err := cowsql.ReadSegment(bytes.NewReader(f.Data), nil, "", int64(len(f.Data)))
	require.NoError(t, err)
	list := s.BatchList()
	return file(slices.Concat(f.Data[:8], f.Data[list[len(list)-from].Offset:list[len(list)-to].End], make([]byte, 4096)))
}

// An orderly stop of Incus at index 1342 left db.bin, which stands in for what
// the log lost before it.
func TestDumpOfTheLastStopFillsHoles(t *testing.T) {
	fixtures.FullTier(t)
	const dir, before, last = "database/global/", "0000000000000980-0000000000001026", "0000000000001027-0000000000001342"
	whole := standalone(t)
	later := func(n int, page uint64) raftlog.Segment { // one transaction each, with a page that no database has
		var s raftlog.Segment
		for i := range n {
			s = append(s, raftlog.Batch{{Term: 1, Type: raftlog.Command, Payload: raftlog.Frames{
				Database: "db.bin", PageSize: 4096, Pages: []raftlog.Page{{Number: page, Data: bytes.Repeat([]byte{byte(i)}, 4096)}, {Number: uint64(i%2) << 63, Data: make([]byte, 4096)}},
			}.Encode()}})
		}
		return s
	}
	for _, x := range []struct {
		what    string
		damage  func(files fstest.MapFS)
		dumped  uint64 // index of the snapshot that is made of it, 0 for none
		last    uint64 // index
		missing bool   // it is a finding that a segment is missing
	}{
		{"nothing is missing", func(fstest.MapFS) {}, 0, 1342, false},
		{"a segment before it is missing", func(f fstest.MapFS) { delete(f, dir+before) }, 1342, 1342, false},
		{"the last segment is cut", func(f fstest.MapFS) { f[dir+last] = file(f[dir+last].Data[:5000000]) }, 1342, 1342, false},
		{"the last segment is missing", func(f fstest.MapFS) { delete(f, dir+last) }, 1026, 1026, true},
		{"open segments took the indexes of the last one", func(f fstest.MapFS) {
			delete(f, dir+last)
			f[dir+"open-1"] = file(append(later(2, 1000).Encode(), make([]byte, 4096)...))
		}, 1026, 1028, true},
		{"and their pages would damage it", func(f fstest.MapFS) {
			delete(f, dir+last)
			f[dir+"open-1"] = file(append(later(2, 2).Encode(), make([]byte, 4096)...))
		}, 0, 1029, false},
		{"a start set the last segment aside", func(f fstest.MapFS) {
			rename(f, dir+last, dir+"corrupt-1797830004978598721-"+last)
			f[dir+"open-1"] = again(t, f[dir+before], 1, 1) // as the database is
		}, 0, 1342, false},
		{"it is older than the hole", func(f fstest.MapFS) {
			f[dir+"0000000000001343-0000000000001350"] = file(later(8, 1000).Encode()[:40000]) // after its end, so the database stays intact
		}, 0, 1346, false},
	} {
		t.Run(x.what, func(t *testing.T) {
			files := maps.Clone(whole)
			x.damage(files)
			in := analyzetest.Memory(map[string]fstest.MapFS{"server1": files})
			found := in.Run(t, systems.All(), analyze.Options{})
			require.NotEmpty(t, found[0].Plans)
			p := found[0].Plans[0]
			if f := files[dir+last]; x.dumped == 1342 && len(f.Data) < len(whole[dir+last].Data) {
				removesOlder := func(c analyze.Command) bool {
					return strings.Contains(c.Run, before) || c.Spec.Traits.Has(step.Moves) && slices.Contains(c.Spec.Object.Files, "/var/lib/incus/database/global")
				}
				assert.True(t, slices.ContainsFunc(p.Commands, removesOlder), "segments that end before the new snapshot misnumber the next open segment")
			}
			made := analyzetest.CarryOut(t, p, in)["server1"]
			_, dumped := made[fmt.Sprintf("%ssnapshot-1-%d-1", dir, x.dumped)]
			assert.Equal(t, x.dumped > 0, dumped)
			if x.missing {
				analyzetest.AssertFound(t, found, analyzetest.Want{ID: "LWC024", Node: "server1", File: dir + "db.bin"})
			}
			again := judge(t, map[string]fstest.MapFS{"server1": made})
			n := analyzetest.NodeOf(t, again, "server1")
			assert.Equal(t, analyze.Clean, n.Start.Outcome, n.Start.Error)
			assert.Equal(t, x.last, n.Position.Index)
		})
	}
}

// withoutLast returns a lone Incus server that lost its last closed segment, and
// went on with transactions of that one or of the one before.
func withoutLast(t *testing.T, of string, from, to int) fstest.MapFS {
	const dir, last = "database/global/", "0000000000001027-0000000000001342"
	files := standalone(t)
	files[dir+"open-1"] = again(t, files[dir+of], from, to)
	delete(files, dir+last)
	return files
}

// Without db.bin the pages tell that a segment is missing before the open ones.
func TestPagesThatNoEntryWrote(t *testing.T) {
	fixtures.FullTier(t)
	for of, missing := range map[string]bool{"0000000000001027-0000000000001342": true, "0000000000000980-0000000000001026": false} {
		from := 1 // which changes nothing
		if missing {
			from = 40
		}
		files := withoutLast(t, of, from, 1)
		maps.DeleteFunc(files, func(name string, _ *fstest.MapFile) bool { return strings.Contains(name, "db.bin") })
		c := judge(t, map[string]fstest.MapFS{"server1": files})
		assert.Equal(t, missing, slices.ContainsFunc(c.Findings, func(f analyze.Finding) bool { return f.ID == "LWC024" }), of)
	}
}

// Where the program went on without a segment that is gone, db.bin and the log
// each have what the other lacks, and are not mixed.
func TestDumpThatTheLogWentOnWithout(t *testing.T) {
	fixtures.FullTier(t)
	c := judge(t, map[string]fstest.MapFS{"server1": withoutLast(t, "0000000000000980-0000000000001026", 40, 20)})
	require.GreaterOrEqual(t, len(c.Plans), 2)
	assert.Equal(t, "take-back", c.Plans[1].ID)
	assert.Equal(t, analyze.Choose, c.Plans[0].Kind)
	assert.NotEmpty(t, c.Plans[0].Loses)
}

// endOfStandalone ends the log of standalone.
const endOfStandalone = "0000000000001027-0000000000001342"

// Neither the length of a gap before db.bin nor the lack of all earlier files costs a write.
func TestDumpWithoutTheStartOfTheLog(t *testing.T) {
	t.Parallel()
	files := standalone(t)
	maps.DeleteFunc(files, func(name string, _ *fstest.MapFile) bool {
		return strings.HasPrefix(name, globalDir+"0") && name != globalDir+endOfStandalone
	})

	c := judge(t, map[string]fstest.MapFS{"server1": files})
	assert.Empty(t, c.Plans[0].Loses)
	assert.Empty(t, c.Plans[0].Unproven)
	assert.Equal(t, "global/db.bin", bestSource(c))
}

// The entries of a damaged directory continue the db.bin of a copy beside it.
func TestBaseFromAnotherDirectory(t *testing.T) {
	t.Parallel()
	whole := standalone(t)
	copied := maps.Clone(whole)
	delete(copied, globalDir+endOfStandalone)
	delete(copied, globalDir+"db.bin")
	delete(copied, globalDir+"db.bin-wal")
	earlier := loggedImage(t, copied)

	damaged := maps.Clone(whole)
	maps.DeleteFunc(damaged, func(name string, _ *fstest.MapFile) bool {
		return strings.Contains(name, "db.bin") || strings.HasPrefix(name, globalDir+"0") && name != globalDir+endOfStandalone
	})
	onlyDump := fstest.MapFS{globalDir + "db.bin": file(earlier), globalDir + "metadata1": whole[globalDir+"metadata1"]}

	c := judge(t, map[string]fstest.MapFS{"server1": withSibling(damaged, onlyDump, "global.old")})
	assert.Equal(t, "restore-intact-state", c.Plans[0].ID)
	assert.Equal(t, "global.old/db.bin + entries", bestSource(c))
}

// loggedImage returns the database at the end of a server's log.
func loggedImage(t *testing.T, files fstest.MapFS) []byte {
	view, _ := state.ViewOf(judge(t, map[string]fstest.MapFS{"server1": files}).Nodes[0])
	image, _, err := view.M.Image(state.AtEnd)
	require.NoError(t, err)
	return image
}
