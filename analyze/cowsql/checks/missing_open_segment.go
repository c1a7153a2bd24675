package checks

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// checkMissingOpenSegment reports a member whose last run used an open segment that is neither
// there nor closed. The counter of open segments starts at 1 with every run, and a run keeps
// blank ones ready, so the blank ones remain when the used one is deleted.
func checkMissingOpenSegment(g *state.Group) (found check.Problems) {
	for _, m := range g.Members {
		if f := emptiedOpenSegment(m); f != nil {
			found = append(found, check.New("LWC100", "", m.QuoteFile(f.Name.File, "0 bytes"),
				"%s of %s is empty, although a later open segment is allocated. It may have contained the latest entries: look for it on the host.",
				f.Name.File, m.Name()).LossUnknown(fmt.Sprintf("%s of %s is empty", f.Name.File, m.Name())))
			continue
		}
		missing := missingOpenSegment(m)
		if missing == "" {
			continue
		}
		found = append(found, check.New("LWC100", "", m.QuoteFile(m.Open[0].Name.File, "zero bytes only"),
			"All open segments of %s are blank, and %s is missing. It may have contained the latest entries: look for it on the host.", m.Name(), missing).
			LossUnknown(fmt.Sprintf("%s of %s is missing", missing, m.Name())))
	}
	return found
}

// checkUnloggedMembers reports the members whose joins show that the end of the log is missing.
func checkUnloggedMembers(g *state.Group) check.Problems {
	joined := g.JoinedAfterLogEnd()
	if len(joined) == 0 || len(g.Serving) > 0 {
		return nil
	}

	m, who := g.RefNode, prose.Join(lists.Map(joined, func(s cowsql.Server) string { return s.Address }))
	p := check.New("LWC100", "", m.Itself("no used open segment"),
		"The member list of %s has %s, which no log has added. The open segments with the latest entries are missing: look for them on the hosts.", m.Name(), who)
	return check.Problems{p.LossUnknown(fmt.Sprintf("the logs end before %s joined, so their open-* files are missing", prose.Count(len(joined), "member")))}
}

// missingOpenSegment returns the name of the used open segment if only blank ones are left, else "".
func missingOpenSegment(m *state.Member) string {
	if len(m.Open) == 0 || m.HasCurrentOpenSegment() || m.IsSpare() || closedForSnapshot(m) {
		return ""
	}
	return fmt.Sprintf("open-%d", m.Open[0].Name.Counter-1)
}

// emptiedOpenSegment returns an open segment without a byte that precedes an allocated one, else nil. A crash
// can leave only the last one empty: they are allocated one at a time (cowsql/raft src/uv_prepare.c uvPrepareStart).
func emptiedOpenSegment(m *state.Member) *ondisk.File {
	isEmpty := func(f *ondisk.File) bool { return f.Segment != nil && f.Size == 0 }
	i := slices.IndexFunc(m.Open, isEmpty)
	if i < 0 || m.IsSpare() || !slices.ContainsFunc(m.Open[i:], func(f *ondisk.File) bool { return f.Size > 0 }) {
		return nil
	}
	return m.Open[i]
}

// IsMissingLogFiles reports whether the directory is no complete backup although it starts: the used open
// segment is missing, the metadata of a log, or the entire log of a member that votes or has stored a term.
func IsMissingLogFiles(m *state.Member, needsMetadata bool) bool {
	metadata := lists.Where([]*ondisk.File{m.File("metadata1"), m.File("metadata2")}, func(f *ondisk.File) bool { return f != nil })
	isComplete := func(f *ondisk.File) bool { return f.Size < 0 || f.Size >= cowsql.MetadataSize } // the loader deletes a shorter one
	if needsMetadata && m.Node.Position.Index > 0 && !slices.ContainsFunc(metadata, isComplete) {
		return true
	}
	hasHadLog := m.Server != nil && state.IsVoter(*m.Server) || len(metadata) > 0
	isEmpty := m.Node.Position.Index == 0 && !m.IsSpare() && !m.WaitsToJoin()
	return isEmpty && hasHadLog || LacksUsedOpenSegment(m)
}

// LacksUsedOpenSegment reports whether the remaining open segments show that the used one was deleted or emptied.
func LacksUsedOpenSegment(m *state.Member) bool {
	return missingOpenSegment(m) != "" || emptiedOpenSegment(m) != nil
}

// closedForSnapshot reports whether a snapshot explains why the last segment was closed
// although no entry followed.
func closedForSnapshot(m *state.Member) bool {
	s := m.NewestSnapshot()
	if s == nil || len(m.Sorted) == 0 {
		return s != nil
	}
	// The snapshot may end with the segment before the last. One that precedes the entire log closed none of it.
	first := m.Sorted[len(m.Sorted)-1].Name.First
	return s.Index >= first || s.Index+1 == first && len(m.Sorted) > 1
}
