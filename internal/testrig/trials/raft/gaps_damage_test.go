//go:build trials

package raft

import (
	"bytes"
	"cmp"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

func (g *gapTrial) inRaftDir(name string) string {
	return filepath.Join(g.server.home(), g.member, name)
}

// namesOf returns the files of one kind, oldest first.
func (g *gapTrial) namesOf(kind cowsql.FileKind) (names []cowsql.Name) {
	entries, err := os.ReadDir(g.inRaftDir(""))
	require.NoError(g, err)
	for _, e := range entries {
		names = append(names, cowsql.ParseName(e.Name()))
	}
	slices.SortFunc(names, func(a, b cowsql.Name) int {
		return cmp.Or(cmp.Compare(a.First, b.First), cmp.Compare(a.Index, b.Index))
	})
	return lists.Where(names, func(n cowsql.Name) bool { return n.Kind == kind })
}

func (g *gapTrial) entriesAfterSnapshot() int {
	snapshots, closed := g.namesOf(cowsql.KindSnapshotData), g.namesOf(cowsql.KindClosed)
	return int(closed[len(closed)-1].Last) - int(snapshots[len(snapshots)-1].Index)
}

// damage removes entries or snapshots, and sometimes the last db.bin. It returns what it did.
func (g *gapTrial) damage() string {
	snapshots, closed := g.namesOf(cowsql.KindSnapshotData), g.namesOf(cowsql.KindClosed)
	require.NotEmpty(g, snapshots)
	newest, last := snapshots[len(snapshots)-1].Index, closed[len(closed)-1].Last
	length := min(uint64(math.Round(math.Pow(300, g.random.Float64()))), last-newest) // short gaps are as likely as long ones

	kind := pick(g.random, "gap after the snapshot", "gap after the snapshot", "gap in the log", "gap in the log", "no snapshot", "no snapshot, and a gap")
	if (g.isCluster() || g.isLarge()) && strings.HasPrefix(kind, "no snapshot") { // the others have it, or nothing can replace it
		kind = "gap in the log"
	}

	g.totals["damage: "+kind]++
	story := kind
	g.gapLength = length
	if strings.HasPrefix(kind, "no snapshot") {
		g.gapLength = 0
		g.removeEntries(1, newest-100) // as the server does in a longer life
		for _, s := range snapshots {
			require.NoError(g, os.Remove(g.inRaftDir(s.File)))
			require.NoError(g, os.Remove(g.inRaftDir(s.File+".meta")))
		}
	}

	switch first := newest + 1 + g.random.Uint64N(last-newest-length+1); kind {
	case "gap after the snapshot":
		g.removeFromMembers(1, newest+length)
		story += fmt.Sprintf(" of %d", length)
	case "gap in the log", "no snapshot, and a gap":
		g.removeFromMembers(first, first+length-1)
		story += fmt.Sprintf(" of %d from %d", length, first)
	}
	return story + g.ageDump()
}

// removeFromMembers spares the member that has stopped early. In half of the cases, the gap of the second one begins and ends later.
func (g *gapTrial) removeFromMembers(first, last uint64) {
	g.removeEntries(first, last)
	if members := g.server.raftDirs(); g.isCluster() {
		shift := pick(g.random, 0, g.random.Uint64N(5))
		g.member = members[1]
		g.removeEntries(first+shift*min(first-1, 1), last+shift)
		g.member = members[0]
	}
}

// removeEntries cuts the batches with the entries from first to last out of the closed segments.
func (g *gapTrial) removeEntries(first, last uint64) {
	for _, name := range g.namesOf(cowsql.KindClosed) {
		if name.Last < first || name.First > last {
			continue
		}
		data, err := os.ReadFile(g.inRaftDir(name.File))
		require.NoError(g, err)
		require.NoError(g, os.Remove(g.inRaftDir(name.File)))
		segment, err := cowsql.ReadSegment(bytes.NewReader(data), nil, name.File, int64(len(data)))
		require.NoError(g, err)

		before := lists.Where(segment.BatchList(), func(b cowsql.Batch) bool { return name.First+uint64(b.Pos+b.N) <= first })
		after := lists.Where(segment.BatchList(), func(b cowsql.Batch) bool { return name.First+uint64(b.Pos) > last })
		for _, part := range [][]cowsql.Batch{before, after} {
			if len(part) == 0 {
				continue
			}
			head, tail := part[0], part[len(part)-1]
			file := cowsql.ClosedName(name.First+uint64(head.Pos), name.First+uint64(tail.Pos+tail.N)-1)
			require.NoError(g, os.WriteFile(g.inRaftDir(file), slices.Concat(data[:8], data[head.Offset:tail.End]), 0o600))
		}
	}
}

// ageDump leaves db.bin, takes that of an earlier stop, or removes it.
func (g *gapTrial) ageDump() string {
	if _, err := os.Stat(g.inRaftDir("db.bin")); err != nil {
		return ""
	}
	age := pick(g.random, "last", "last", "old", "absent")
	g.totals["db.bin: "+age]++
	for _, name := range []string{"db.bin", "db.bin-wal"} {
		switch age {
		case "old":
			g.replace(g.inRaftDir(name), filepath.Join(g.path("earlier"), g.member, name))
		case "absent":
			require.NoError(g, os.Remove(g.inRaftDir(name)))
		}
	}
	return ", db.bin " + age
}
