package state

import (
	"io/fs"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/kit/lists"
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
func (m *Model) mayLackLogEnd() bool {
	return !m.HasCurrentOpenSegment() && !m.Node.Running && !m.Node.Observed.WasStoppedCleanly()
}

// WhyLogEndsEarly returns what else than a shutdown has closed the last segment of a member, "" if nothing shows another cause.
func (g *Register) WhyLogEndsEarly(m *Member) string {
	if !m.mayLackLogEnd() || m.Node.Position.Index == 0 {
		return ""
	}

	// A segment that starts after the snapshot was written later, unless the snapshot is one that a recovery has made.
	s := m.NewestSnapshot()
	if len(m.Sorted) == 0 {
		if s != nil && !s.IsImported() {
			return "at a snapshot"
		}
		return ""
	}

	switch last := m.Sorted[len(m.Sorted)-1]; {
	case s != nil && s.Index >= last.Name.First && last.Name.Last <= s.Index+entriesDuringSnapshot:
		return "at a snapshot"
	case last.Size >= fullSegmentSize && last.Name.Last >= last.Name.First:
		return "with a full segment"
	case m.hasHeartbeatAfterLogEnd():
		return "before the last change of local.db"
	}
	return ""
}

// hasHeartbeatAfterLogEnd reports whether the times of the files show that Incus or LXD ran on after its last closed segment. Every heartbeat
// rewrites the member list in local.db (ReplaceRaftNodes in the daemon's heartbeat handler), and a clean stop then closes the segment and writes db.bin.
func (m *Member) hasHeartbeatAfterLogEnd() bool {
	// A recovery writes local.db too, while the daemon is down.
	if m.Layout.LocalDB == nil || m.Layout.LostSettings() || m.Log.Last > m.Log.End {
		return false
	}
	local, err := fs.Stat(m.FS, m.Layout.LocalDB.File)
	if err != nil {
		return false
	}

	// An election changes the metadata without closing a segment.
	end := m.Modified(lists.Where(m.Files, func(f *ondisk.File) bool { return f.Name.Kind != cowsql.KindMetadata })...)
	return !end.IsZero() && local.ModTime().Sub(end) > copyDuration
}

// wasClosedAfterElection reports whether the times of the files show that the last segment was still open when the member stored its term.
// A leader that stops cleanly hands over, and so begins a term in which an idle application writes nothing.
func (m *Model) wasClosedAfterElection() bool {
	if len(m.Sorted) == 0 {
		return false
	}
	closed := m.Modified(m.Sorted[len(m.Sorted)-1])
	elected := m.Modified(lists.Where(m.Files, func(f *ondisk.File) bool { return f.Name.Kind == cowsql.KindMetadata })...)

	// A copy that does not preserve times writes the files in any order.
	hasOwnTimes := slices.ContainsFunc(m.Files, func(f *ondisk.File) bool {
		modified := m.Modified(f)
		return !modified.IsZero() && closed.Sub(modified) > copyDuration
	})
	return hasOwnTimes && !elected.IsZero() && !closed.Before(elected)
}

// VotersEndingEarly returns the voters whose logs may lack their ends, if an entry can have been committed without all other provided ones.
func (g *Register) VotersEndingEarly() (early []*Member) {
	if g.Reference == nil {
		return nil
	}

	// A directory without an identity may be that of any voter.
	complete := 0
	for _, m := range slices.Concat(lists.Map(lists.Where(g.Reference.Servers, IsVoter), g.Owner), g.Unidentified()) {
		switch {
		case m == nil || m.Node.Position.Index == 0:
		case g.WhyLogEndsEarly(m) != "":
			early = append(early, m)
		default:
			complete++
		}
	}
	if g.Reference.Voters()-complete <= g.Reference.Voters()/2 {
		return nil
	}
	return early
}

// JoinedAfterLogEnd returns the servers that the application of the newest member lists, and that no log has added. It takes that list
// from the Raft configuration, so the entries that added them are missing.
func (g *Register) JoinedAfterLogEnd() []cowsql.Server {
	if g.RefNode == nil || g.RefIndex == 0 || !g.RefNode.mayLackLogEnd() {
		return nil
	}
	listed := g.RefNode.Layout.members()
	if listed == nil {
		return nil
	}

	var logged []cowsql.Server
	for _, m := range g.Members {
		for _, c := range m.EveryConfiguration() {
			logged = append(logged, c.Servers...)
		}
	}

	// A snapshot hides the members that were removed before it. Incus and LXD number theirs in order, so a higher ID is still a later one.
	hasSnapshot := g.RefNode.NewestSnapshot() != nil
	return lists.Where(listed.Servers, func(s cowsql.Server) bool {
		return !slices.ContainsFunc(logged, func(old cowsql.Server) bool {
			mayBeOlder := hasSnapshot && (g.RefNode.Layout.LocalDB == nil || s.ID < old.ID)
			return old.ID == s.ID || old.Address == s.Address || mayBeOlder
		})
	})
}

// HasJoinedAfterLogEnd reports whether a member is missing from the configuration only because the logs end before its join.
func (g *Register) HasJoinedAfterLogEnd(m *Member) bool {
	return slices.ContainsFunc(g.JoinedAfterLogEnd(), func(s cowsql.Server) bool { return s.ID == m.ID })
}
