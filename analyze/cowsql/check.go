package cowsql

import (
	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/parse"
)

// The effects that only this family has.
const (
	// needsRebuild: files of the raft directory are damaged. Every plan rebuilds the
	// directory from its intact parts, and counts the entries that it gives up.
	needsRebuild = check.FamilyEffect << iota
	// needsRewrite: the file in the evidence has to be written again from the membership in the log.
	needsRewrite
	// needsMembership: the cluster elects no leader without a new configuration.
	needsMembership
	// needsDump: only a plan that takes db.bin as the database keeps all writes.
	needsDump
	// inRaftDirectory: the fix changes only files of the raft directory, so a new directory needs none.
	inRaftDirectory
	// needsOtherRelease: the files are intact, and the operator has to install a release that reads them.
	needsOtherRelease
	// needsRemoval: a server is only in the Raft configuration. Unless a plan writes a new one, its title ends with the problem's FixTitle.
	needsRemoval
	// closedLogs: no member has an open segment or a fault.
	closedLogs
)

// raftDamage returns a problem in the member's raft directory.
func (m *member) raftDamage(id string, evidence []analyze.Evidence, format string, args ...any) check.Problem {
	return check.New(id, m.name(), evidence, format, args...).With(needsRebuild)
}

// unreported returns a problem that has effects and no finding of its own, because
// another finding or the plan describes it. Its fix repairs the named files.
func (m *member) unreported(files ...string) check.Problem {
	evidence := analyze.Gather(files, func(file string) []analyze.Evidence { return m.place(parse.Span{File: file}, "") })
	return check.Problem{Finding: analyze.Finding{Node: m.name(), Evidence: evidence}}
}

// setAsideFile returns the action that renames a file, relative to the node's root, so that the server ignores it.
func (m *member) setAsideFile(file, why string) recovery.Action {
	h := m.host()
	return do.SetAside{Path: m.live(h, file), Why: why}.On(h)
}
