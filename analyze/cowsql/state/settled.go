package state

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// A recovery command that runs on each member appends its entry wherever that member's log ends. A member that was behind then
// never receives the entry which the others have at that index: Raft compares only terms (cowsql/raft src/replication.c
// checkLogMatchingProperty). Entries carry whole pages, so the difference ends once later entries have written those pages again.

// compareData compares two logs, and settles the differences after which the databases are identical.
func compareData(a, b *Model) Relation {
	r := Compare(a.Log, b.Log)

	// A difference at the end decides the next election, whatever the pages are.
	isInner := func(d Span) bool { return d.Last < r.To }
	if r.Equal == 0 || !slices.ContainsFunc(r.Diffs, isInner) || !haveEqualMembersAt(a, b, r.To) {
		return r
	}

	equalAt := lastEqualPages(a, b)
	for len(r.Diffs) > 0 && isInner(r.Diffs[0]) && r.Diffs[0].Last <= equalAt {
		r.Settled = append(r.Settled, r.Diffs[0])
		r.Diffs = r.Diffs[1:]
	}
	return r
}

// haveEqualMembersAt reports whether two logs have the same configuration in force at an index. No page holds that.
func haveEqualMembersAt(a, b *Model, index uint64) bool {
	inForce := func(m *Model) *cowsql.Configuration {
		var base *ondisk.Snapshot
		for _, s := range m.Pairs {
			if s.Meta.Meta.Stop == cowsql.MetaGood && s.Meta.Meta.ConfigurationIndex <= index {
				base = s
			}
		}
		_, c := m.latest(base, func(c ondisk.ConfigurationAt, _ *cowsql.Configuration) bool { return c.Index <= index })
		return c
	}
	ofA, ofB := inForce(a), inForce(b)
	return ofA != nil && ofB != nil && ondisk.ServersChanged(*ofA, *ofB) == 0
}

// isSettledElsewhere reports whether the loser of a divergence has the database of a third member that holds the winner's
// entries. The loser then lacks nothing there, and the two differ for another reason.
func (g *comparison) isSettledElsewhere(f Fork) bool {
	if f.Kind != Divergence || f.Loser == nil {
		return false
	}
	winner := f.A
	if winner == f.Loser {
		winner = f.B
	}

	overlaps := func(d Span) bool { return d.First <= f.Diff.Last && f.Diff.First <= d.Last }
	return slices.ContainsFunc(g.Members, func(third *Member) bool {
		r := g.Relation(winner, third)
		holdsEntries := third != winner && r.From <= f.Diff.First && f.Diff.Last <= r.To && !slices.ContainsFunc(slices.Concat(r.Diffs, r.Settled), overlaps)
		return holdsEntries && slices.ContainsFunc(g.Relation(f.Loser, third).Settled, overlaps)
	})
}

// IsSkip reports whether one of two logs has a recovery entry at every index of a difference.
func IsSkip(a, b *Member, d Span) bool {
	for index := d.First; index <= d.Last; index++ {
		// A member that has received the leader's recovery entry stores it like any other. No leader writes two entries for one index and term.
		ofA, _, _ := a.Log.At(index)
		ofB, _, _ := b.Log.At(index)
		isReplicated := ofA.Term == ofB.Term && (ofA.Type == cowsql.Change) != (ofB.Type == cowsql.Change)
		if !a.Log.HasRecoveryAt(index) && !b.Log.HasRecoveryAt(index) && !isReplicated {
			return false
		}
	}
	return true
}

// wonWithRecoveryEntry reports whether a log that ended with new addresses at an index has won the next election against a longer one.
// The longer log has then lost its own recovery entry to the leader, but not its transaction at that index, which has the same term.
func wonWithRecoveryEntry(m, longer *Member, index uint64) bool {
	own, _, _ := m.Log.At(index)
	theirs, _, _ := longer.Log.At(index)
	next, _, _ := longer.Log.At(index + 1)
	hasKeptItsEntry := slices.ContainsFunc(longer.Log.Artificial, func(a ondisk.Artificial) bool { return a.Index > index && a.Term <= own.Term })
	if theirs.Type != cowsql.Command || next.Term <= own.Term || hasKeptItsEntry {
		return false
	}

	// Without a new address, the longer log may have had no recovery entry at all, and may have won.
	_, before := m.latest(nil, func(c ondisk.ConfigurationAt, _ *cowsql.Configuration) bool { return c.Index < index })
	entry := lists.First(m.Log.Configurations(), func(c ondisk.ConfigurationAt) bool { return c.Index == index })
	return before != nil && len(ondisk.MovedServers(*before, entry.Configuration)) > 0
}

// hasMissedMove reports whether a member lacks the new addresses that another has at an index, although both went on under one leader.
func (g *comparison) hasMissedMove(m, other *Member, index uint64) bool {
	r := g.Relation(m, other)
	return index < r.To && slices.Contains(r.Diffs, Span{index, index}) && wonWithRecoveryEntry(other, m, index)
}
