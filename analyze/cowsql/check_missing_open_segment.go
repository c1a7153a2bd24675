package cowsql

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// checkMissingOpenSegment reports a member whose last run used an open segment that is neither
// there nor closed. The counter of open segments starts at 1 with every run, and a run keeps
// blank ones ready, so the blank ones remain when the used one is deleted.
func checkMissingOpenSegment(g *group) (found check.Problems) {
	for _, m := range g.members {
		if f := m.emptiedOpenSegment(); f != nil {
			found = append(found, check.New("LWC100", "", m.whole(f.Name.File, "0 bytes"),
				"%s of %s is empty, although a later open segment is allocated. It may have contained the latest entries: look for it on the host.",
				f.Name.File, m.name()).LossUnknown(fmt.Sprintf("%s of %s is empty", f.Name.File, m.name())))
			continue
		}
		missing := m.missingOpenSegment()
		if missing == "" {
			continue
		}
		found = append(found, check.New("LWC100", "", m.whole(m.open[0].Name.File, "zero bytes only"),
			"All open segments of %s are blank, and %s is missing. It may have contained the latest entries: look for it on the host.", m.name(), missing).
			LossUnknown(fmt.Sprintf("%s of %s is missing", missing, m.name())))
	}
	return found
}

// checkUnloggedMembers reports the members whose joins show that the end of the log is missing.
func checkUnloggedMembers(g *group) check.Problems {
	joined := g.joinedAfterLogEnd()
	if len(joined) == 0 || len(g.serving) > 0 {
		return nil
	}

	m, who := g.refNode, prose.Join(lists.Map(joined, func(s cowsql.Server) string { return s.Address }))
	p := check.New("LWC100", "", m.itself("no used open segment"),
		"The member list of %s has %s, which no log has added. The open segments with the latest entries are missing: look for them on the hosts.", m.name(), who)
	return check.Problems{p.LossUnknown(fmt.Sprintf("the logs end before %s joined, so their open-* files are missing", prose.Count(len(joined), "member")))}
}

// missingOpenSegment returns the name of the used open segment if only blank ones are left, else "".
func (m *member) missingOpenSegment() string {
	if len(m.open) == 0 || m.hasCurrentOpenSegment() || m.isSpare() || m.closedForSnapshot() {
		return ""
	}
	return fmt.Sprintf("open-%d", m.open[0].Name.Counter-1)
}

// emptiedOpenSegment returns an open segment without a byte that precedes an allocated one, else nil. A crash
// can leave only the last one empty: they are allocated one at a time (cowsql/raft src/uv_prepare.c uvPrepareStart).
func (m *member) emptiedOpenSegment() *file {
	isEmpty := func(f *file) bool { return f.Segment != nil && f.Size == 0 }
	i := slices.IndexFunc(m.open, isEmpty)
	if i < 0 || m.isSpare() || !slices.ContainsFunc(m.open[i:], func(f *file) bool { return f.Size > 0 }) {
		return nil
	}
	return m.open[i]
}

// isMissingLogFiles reports whether the directory is no complete backup although it starts: the used open
// segment is missing, the metadata of a log, or the entire log of a member that votes or has stored a term.
func (m *member) isMissingLogFiles(needsMetadata bool) bool {
	metadata := lists.Where([]*file{m.file("metadata1"), m.file("metadata2")}, func(f *file) bool { return f != nil })
	isComplete := func(f *file) bool { return f.Size < 0 || f.Size >= cowsql.MetadataSize } // the loader deletes a shorter one
	if needsMetadata && m.Node.Position.Index > 0 && !slices.ContainsFunc(metadata, isComplete) {
		return true
	}
	hasHadLog := m.Server != nil && isVoter(*m.Server) || len(metadata) > 0
	isEmpty := m.Node.Position.Index == 0 && !m.isSpare() && !m.waitsToJoin()
	return isEmpty && hasHadLog || m.missingOpenSegment() != "" || m.emptiedOpenSegment() != nil
}

// closedForSnapshot reports whether a snapshot explains why the last segment was closed
// although no entry followed.
func (m *member) closedForSnapshot() bool {
	s := m.newestSnapshot()
	if s == nil || len(m.sorted) == 0 {
		return s != nil
	}
	// The snapshot may end with the segment before the last. One that precedes the entire log closed none of it.
	first := m.sorted[len(m.sorted)-1].Name.First
	return s.Index >= first || s.Index+1 == first && len(m.sorted) > 1
}
