//go:build trials

package raft

import (
	"os"
	"path/filepath"
	"slices"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// An operatorAction is what was done to a dead cluster before its analysis.
type operatorAction struct {
	name    string
	omitted []*testhost.Host // permanently lost members
}

// drawOperatorAction changes the hosts' files as operators do in an outage.
func (tr *trial) drawOperatorAction(dead copySet) operatorAction {
	action := operatorAction{name: pick(tr.random, "none", "none", "delete a segment", "truncate a segment", "omit members", "restore older copies")}
	size := len(tr.members)
	switch {
	case action.name == "delete a segment" || action.name == "truncate a segment":
		for _, h := range pickSome(tr.random, pick(tr.random, 1, 1, 1+tr.random.IntN(size)), tr.members) {
			tr.harmSegment(h, action.name == "delete a segment")
		}
	case action.name == "omit members" && size > 1:
		action.omitted = pickSome(tr.random, 1+tr.random.IntN(size-1), tr.members)
		tr.notef("%v are lost", names(action.omitted))
		require.NoError(tr, testhost.Each(action.omitted, (*testhost.Host).PowerOff))
	case action.name == "restore older copies" && size > 1 && tr.backup.parent != "":
		// If all members with a log were restored, no file could show that there were later writes.
		witness := pick(tr.random, tr.replicatingMembers(dead)...)
		for _, h := range pickSome(tr.random, 1+tr.random.IntN(size-1), without(tr.members, witness)) {
			dir := pick(tr.random, databaseDir, databaseDir+"/global")
			tr.notef("%s of %s is restored from an older copy", dir, h.Name)
			tr.replace(h, dir, tr.backup.of(h)+dir)
		}
	default:
		action.name = "none"
	}
	return action
}

// replicatingMembers returns the voters and standbys. A spare receives no entries.
func (tr *trial) replicatingMembers(dead copySet) []*testhost.Host {
	nodes := tr.analyze(dead.dirs)[0].Nodes
	return lists.Where(tr.members, func(h *testhost.Host) bool {
		return slices.ContainsFunc(nodes, func(n *analyze.Node) bool { return n.Name == h.Name && n.Role != "spare" })
	})
}

// harmSegment deletes or truncates a segment that has entries, mostly the newest.
func (tr *trial) harmSegment(h *testhost.Host, deletes bool) {
	segments := usedSegments(h.Path(databaseDir))
	if len(segments) == 0 { // a spare
		return
	}
	segment := pick(tr.random, segments[len(segments)-1], pick(tr.random, segments...))
	if deletes {
		tr.notef("%s of %s is deleted", filepath.Base(segment), h.Name)
		require.NoError(tr, os.Remove(segment))
		return
	}
	used := usedLength(segment)
	length := tr.random.Int64N(used)
	tr.notef("%s of %s is truncated from %d used bytes to %d", filepath.Base(segment), h.Name, used, length)
	require.NoError(tr, os.Truncate(segment, length))
}

// replace replaces a directory of a host with a copy from this machine.
func (tr *trial) replace(h *testhost.Host, dir, source string) {
	require.NoError(tr, os.RemoveAll(h.Path(dir)))
	require.NoError(tr, testhost.Copy(tr.Context(), source, h.Path(dir)))
}

// usedSegments returns the closed and then the open segments that have entries.
func usedSegments(database string) []string {
	closed, _ := filepath.Glob(database + "/global/0*-0*")
	open, _ := filepath.Glob(database + "/global/open-*")
	const headerSize = 8
	return slices.DeleteFunc(append(closed, open...), func(name string) bool { return usedLength(name) <= headerSize })
}

// usedLength returns the length of a file without its trailing zeros.
func usedLength(name string) int64 {
	content, _ := os.ReadFile(name)
	end := len(content)
	for end > 0 && content[end-1] == 0 {
		end--
	}
	return int64(end)
}
