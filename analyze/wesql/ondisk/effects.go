package ondisk

import (
	"cmp"

	"github.com/lastwrite/lastwrite/analyze/internal/check"
)

// The effects that only this family's ranking and plans distinguish.
const (
	// CorruptEntries: entries of the log have wrong checksums. Another log may have them intact.
	CorruptEntries = check.FamilyEffect << iota
	// LogGap: entries are missing between others.
	LogGap
	// UnusableLog: the node cannot start with its own log. A plan may give it a newer one.
	UnusableLog
	// Unranked: the log is intact, but its end does not tell which data the node has.
	Unranked
	// LacksQuorum: too few voters are left to elect a leader.
	LacksQuorum
	// HasRivals: other members could elect a second leader beside a node that leads alone.
	HasRivals
	// ArchiveAhead: the object store has committed entries that no log has.
	ArchiveAhead
	// NoTables: the log has no tables beside it that a start could use.
	NoTables
	// MissingCommits: the tables lack commits, and a start does not notice.
	MissingCommits
	// BrokenEngine: no copy of smartengine can be written that has all its tables.
	BrokenEngine
	// UncommittedRows: the tables may keep rows that were never committed. They are used only if no intact node can take the log.
	UncommittedRows

	// UnusableTables are the effects after which only the node's log is of use.
	UnusableTables = NoTables | MissingCommits | BrokenEngine
)

// Sound reports whether the log has no damaged entry and no gap.
func (m *Model) Sound() bool { return !m.Problems.Has(CorruptEntries | LogGap) }

// Serves reports whether a node has tables that can be queried.
func (m *Model) Serves() bool { return m.Node.Role != RoleLogger && !m.Problems.Has(UnusableTables) }

// Refusal returns why the first problem with one of the effects rules out the
// node's data, "" if there is none.
func (m *Model) Refusal(e check.Effect) string {
	found := m.Problems.With(e)
	if len(found) == 0 {
		return ""
	}
	return cmp.Or(found[0].Reason, found[0].ID)
}
