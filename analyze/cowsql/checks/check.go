package checks

import (
	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/parse"
)

// The effects that only this family has.
const (
	// NeedsRebuild: files of the raft directory are damaged. Every plan rebuilds the
	// directory from its intact parts, and counts the entries that it gives up.
	NeedsRebuild = check.FamilyEffect << iota
	// NeedsRewrite: the file in the evidence has to be written again from the membership in the log.
	NeedsRewrite
	// NeedsMembership: the cluster elects no leader without a new configuration.
	NeedsMembership
	// NeedsDump: only a plan that takes db.bin as the database keeps all writes.
	NeedsDump
	// InRaftDirectory: the fix changes only files of the raft directory, so a new directory needs none.
	InRaftDirectory
	// NeedsOtherRelease: the files are intact, and the operator has to install a release that reads them.
	NeedsOtherRelease
	// NeedsRemoval: a server is only in the Raft configuration. Unless a plan writes a new one, its title ends with the problem's FixTitle.
	NeedsRemoval
	// ClosedLogs: no member has an open segment or a fault.
	ClosedLogs
)

// raftDamage returns a problem in the member's raft directory.
func raftDamage(m *state.Member, id string, evidence []analyze.Evidence, format string, args ...any) check.Problem {
	return check.New(id, m.Name(), evidence, format, args...).With(NeedsRebuild)
}

// unreported returns a problem that has effects and no finding of its own, because
// another finding or the plan describes it. Its fix repairs the named files.
func unreported(m *state.Member, files ...string) check.Problem {
	evidence := analyze.Gather(files, func(file string) []analyze.Evidence { return m.Place(parse.Span{File: file}, "") })
	return check.Problem{Finding: analyze.Finding{Node: m.Name(), Evidence: evidence}}
}

// setAsideFile returns the action that renames a file, relative to the node's root, so that the server ignores it.
func setAsideFile(m *state.Member, file, why string) recovery.Action {
	h := m.Host()
	return do.SetAside{Path: m.Live(h, file), Why: why}.On(h)
}
