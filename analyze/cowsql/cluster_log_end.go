package cowsql

import (
	"io/fs"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// A member's latest entries are in an open segment, which a clean stop closes. Without its open segments, the directory of a crashed member
// looks like that of a stopped one. But its last segment was then closed by something else: a snapshot, its size, or a restart.
// A clean stop rarely coincides with those, so the functions here doubt only such an end.

const (
	// A snapshot closes the open segment, to which a few entries are appended meanwhile (at most 5 in the stored cases).
	entriesDuringSnapshot = 8
	// A segment has 8 MiB, and is closed when the next batch does not fit (cowsql/raft src/uv_append.c uvAppendEnqueueRequest).
	fullSegmentSize = 8<<20 - 128<<10
	// A copy that does not preserve times can write local.db a few seconds after the log.
	copyDuration = 15 * time.Second
)

// mayLackLogEnd reports whether nothing shows that the member's last segment was provided.
func (m *member) mayLackLogEnd() bool {
	return !m.hasCurrentOpenSegment() && !m.Node.Running && !m.Node.Observed.WasStoppedCleanly()
}

// whyLogEndsEarly returns what else than a shutdown has closed the last segment of a member, "" if nothing shows another cause.
func (g *register) whyLogEndsEarly(m *member) string {
	if !m.mayLackLogEnd() || m.Node.Position.Index == 0 {
		return ""
	}

	// A segment that starts after the snapshot was written later, unless the snapshot is one that a recovery has made.
	s := m.newestSnapshot()
	if len(m.sorted) == 0 {
		if s != nil && !s.isImported() {
			return "at a snapshot"
		}
		return ""
	}

	switch last := m.sorted[len(m.sorted)-1]; {
	case s != nil && s.Index >= last.Name.First && last.Name.Last <= s.Index+entriesDuringSnapshot:
		return "at a snapshot"
	case last.Size >= fullSegmentSize && last.Name.Last >= last.Name.First:
		return "with a full segment"
	case m.isIncusOrLXD() && g.hasTermWithoutEntries():
		return "before the last election"
	case m.hasHeartbeatAfterLogEnd():
		return "before the last change of local.db"
	}
	return ""
}

// hasHeartbeatAfterLogEnd reports whether the times of the files show that Incus or LXD ran on after its last closed segment. Every heartbeat
// rewrites the member list in local.db (ReplaceRaftNodes in the daemon's heartbeat handler), and a clean stop then closes the segment and writes db.bin.
func (m *member) hasHeartbeatAfterLogEnd() bool {
	// A recovery writes local.db too, while the daemon is down.
	if m.Layout.LocalDB == nil || m.Layout.LostSettings() || m.Log.Last > m.Log.End {
		return false
	}
	local, err := fs.Stat(m.FS, m.Layout.LocalDB.File)
	if err != nil {
		return false
	}

	// An election changes the metadata without closing a segment.
	end := m.modified(lists.Where(m.Files, func(f *file) bool { return f.Name.Kind != cowsql.KindMetadata })...)
	return !end.IsZero() && local.ModTime().Sub(end) > copyDuration
}

// hasTermWithoutEntries reports whether all voters have stored a term of which no log has an entry. A leader of Incus or LXD writes
// heartbeats every few seconds. During a shutdown, only those that stop last see such an election.
func (g *register) hasTermWithoutEntries() bool {
	var logged uint64
	for _, m := range g.members {
		if m.Log.Last > m.Log.End { // it ends with the entry of a recovery, which does not get the current term
			return false
		}
		logged = max(logged, m.Node.Position.Term)
	}

	return !slices.ContainsFunc(lists.Where(g.reference.Servers, isVoter), func(s cowsql.Server) bool {
		m := g.owner(s)
		return m != nil && m.Load.Term <= logged
	})
}

// votersEndingEarly returns the voters whose logs may lack their ends, if an entry can have been committed without all other provided ones.
func (g *register) votersEndingEarly() (early []*member) {
	if g.reference == nil {
		return nil
	}

	// A directory without an identity may be that of any voter.
	complete := 0
	for _, m := range slices.Concat(lists.Map(lists.Where(g.reference.Servers, isVoter), g.owner), g.unidentified()) {
		switch {
		case m == nil || m.Node.Position.Index == 0:
		case g.whyLogEndsEarly(m) != "":
			early = append(early, m)
		default:
			complete++
		}
	}
	if g.reference.Voters()-complete <= g.reference.Voters()/2 {
		return nil
	}
	return early
}

// joinedAfterLogEnd returns the servers that the application of the newest member lists, and that no log has added. It takes that list
// from the Raft configuration, so the entries that added them are missing.
func (g *register) joinedAfterLogEnd() []cowsql.Server {
	if g.refNode == nil || g.refIndex == 0 || !g.refNode.mayLackLogEnd() {
		return nil
	}
	listed := g.refNode.Layout.members()
	if listed == nil {
		return nil
	}

	var logged []cowsql.Server
	for _, m := range g.members {
		for _, c := range m.everyConfiguration() {
			logged = append(logged, c.Servers...)
		}
	}

	// A snapshot hides the members that were removed before it. Incus and LXD number theirs in order, so a higher ID is still a later one.
	hasSnapshot := g.refNode.newestSnapshot() != nil
	return lists.Where(listed.Servers, func(s cowsql.Server) bool {
		return !slices.ContainsFunc(logged, func(old cowsql.Server) bool {
			mayBeOlder := hasSnapshot && (g.refNode.Layout.LocalDB == nil || s.ID < old.ID)
			return old.ID == s.ID || old.Address == s.Address || mayBeOlder
		})
	})
}

// hasJoinedAfterLogEnd reports whether a member is missing from the configuration only because the logs end before its join.
func (g *register) hasJoinedAfterLogEnd(m *member) bool {
	return slices.ContainsFunc(g.joinedAfterLogEnd(), func(s cowsql.Server) bool { return s.ID == m.ID })
}
