package audit

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

// missing returns the lost and the unread ranges, a line each.
func missing(changes ...change) (lines []string) {
	for _, r := range BalanceOf(outageWith(changes...)).Missing() {
		lines = append(lines, fmt.Sprintf("%s %s %d-%d, %d writes: %s", strings.Join(r.Nodes, "+"), r.Source, r.First, r.Last, r.Writes, r.Fate))
	}
	return lines
}

// raftLogs gives both nodes a log in term 0, as two of three voters.
func raftLogs(a, b string) change {
	return func(o *outage) {
		logs(a, b)(o)
		o.isRaft = true
		o.a.Witnesses[0].Source, o.b.Witnesses[0].Source = RaftLog, RaftLog
		o.a.Views, o.b.Views = viewOf(0, "1", "2", "3"), viewOf(0, "1", "2", "3")
	}
}

func holds(h Holding, log string, term uint64) change {
	return func(o *outage) {
		loose := Loose{Holding: h}
		loose.Term = term
		next := cursorOf(log)
		for e := next(); e.Index > 0; e = next() {
			e.Index, e.Term = 0, term
			loose.Entries = append(loose.Entries, e)
		}
		o.b.Loose = append(o.b.Loose, loose)
	}
}

// dumpOf gives b a db.bin with a last id. The log of a has given out the id 5.
func dumpOf(id int64, isOfLastStop bool) change {
	return func(o *outage) {
		o.a.Counters = &Counters{Index: o.a.Witnesses[0].Index, IDs: map[string]int64{"t": 5}}
		dump := Holding{Source: Dump, Name: "db.bin", IsOfLastStop: isOfLastStop}
		o.b.Loose = append(o.b.Loose, Loose{Holding: dump, Counters: &Counters{IDs: map[string]int64{"t": id}}})
	}
}

func installsDump(o *outage) { o.Origin = &Origin{Node: "b", Source: Dump, Name: "db.bin"} }

func TestBalanceOfNumberedLogs(t *testing.T) {
	assert.Empty(t, missing())
	assert.Empty(t, missing(logs("vxxy", "vxx")))
	assert.Empty(t, missing(logs("vxx", "vxxvv")), "views")
	assert.Empty(t, missing(logs("vxx", "vxxy"), func(o *outage) { o.b.Witnesses[0].Index = 3 }), "only received")
	mayBeAcknowledged := func(o *outage) { o.b.Witnesses[0].Index, o.Losses = 3, []Loss{{Node: "b", First: 4, Last: 4}} }
	assert.Equal(t, []string{"b gcache 4-4, 1 writes: unread"}, missing(logs("vxx", "vxxy"), mayBeAcknowledged))
	manyReceived := []change{logs("vxx", "vxx"+strings.Repeat("y", 20)), func(o *outage) { o.b.Witnesses[0].Index = 3 }}
	assert.Equal(t, []string{"b gcache 4-23, 20 writes: unread"}, missing(manyReceived...))
	assert.Empty(t, missing(logs("vxyzz", "vxvzz")), "a view in the place of a write, and then an IST")

	assert.Equal(t, []string{"b raft-log 4-6, 2 writes: lost"}, missing(raftLogs("vxx", "vxxyvz")))
	assert.Equal(t, []string{"b raft-log 3-4, 2 writes: lost"}, missing(raftLogs("vxxx", "vxyz")), "a fork")
	assert.Empty(t, missing(raftLogs("vxx", "vxxy"), func(o *outage) { o.a.Witnesses[0].Term = 2 }), "a later leader")

	returnsToEntry2 := func(o *outage) { o.Origin = &Origin{Node: "a", Source: RaftLog, Index: 2} }
	assert.Equal(t, []string{"a+b raft-log 3-4, 2 writes: lost"}, missing(raftLogs("wxyz", "wxyz"), returnsToEntry2))
	assert.Equal(t, []string{"a raft-log 3-4, 2 writes: unread"}, missing(raftLogs("vxyz", "vx"), func(o *outage) { o.a.MalformedFrom = 3 }))
}

func TestBalancePlacesEntriesByTheirContent(t *testing.T) {
	open, kept := Holding{Source: OpenSegment, Name: "open-1"}, raftLogs("vabcd", "va")

	assert.Empty(t, missing(kept, holds(open, "cd", 0)), "under other indexes")
	assert.Empty(t, missing(kept, holds(open, "vv", 1)), "barriers")
	assert.Equal(t, []string{"b open-segment 0-0, 2 writes: lost"}, missing(kept, holds(open, "cdef", 0)))
	assert.Equal(t, []string{"b open-segment 0-0, 2 writes: lost"}, missing(kept, holds(open, "cdec", 0)), "an application repeats a write")
	assert.Equal(t, []string{"b open-segment 0-0, 2 writes: lost"}, missing(kept, holds(open, "cd", 6)), "a later term")
	assert.Equal(t, []string{"b open-segment 0-0, 2 writes: unread"}, missing(kept, holds(open, "ef", 0)))
	assert.Len(t, missing(kept, holds(open, "efd", 0)), 1, "two runs end with the same write")
	assert.Len(t, missing(kept, holds(open, "aefd", 0)), 1, "and begin with one")
	assert.Empty(t, missing(raftLogs("   cd", "va"), holds(open, "abcd", 0)), "a snapshot has the first ones")

	longer := Holding{Source: Segment, Name: "1-6", First: 1, Last: 6, CutAt: 5}
	assert.Empty(t, missing(kept, holds(longer, "vabcde", 0)), "the old file of a truncation")
	longer.CutAt = 2
	assert.Len(t, missing(kept, holds(longer, "vabcde", 0)), 1, "no leader has cut there")
}

func TestBalanceOfGaps(t *testing.T) {
	gap := func(first, last uint64) change { return holds(Holding{Source: Gap, First: first, Last: last}, "", 0) }

	assert.Empty(t, missing(raftLogs("vxyz", "vx"), gap(3, 4)), "another log has them")
	assert.Equal(t, []string{"b gap 5-9, 0 writes: lost"}, missing(raftLogs("vxyz", "vx"), gap(3, 9)))
}

func TestBalanceOfDumps(t *testing.T) {
	equal := raftLogs("vxx", "vxx")
	hasStoppedWith := func(id int64) change {
		return func(o *outage) {
			o.a.Loose = []Loose{{Holding: Holding{Source: Dump, Name: "db.bin", IsOfLastStop: true}, Counters: &Counters{IDs: map[string]int64{"t": id}}}}
		}
	}

	assert.Empty(t, missing(equal, dumpOf(5, true)))
	assert.Equal(t, []string{"b dump 0-0, 0 writes: lost"}, missing(equal, dumpOf(9, true)))

	bypassed := func(o *outage) { o.b.Loose[0].WasDropped = true }
	assert.Len(t, missing(equal, dumpOf(4, false), bypassed), 1, "the log has overtaken its ids")

	// Two of three voters have stopped with no more than the dump.
	assert.Empty(t, missing(equal, dumpOf(9, true), installsDump, hasStoppedWith(8)))
	assert.Equal(t, []string{"b gap 0-0, 0 writes: unread"}, missing(equal, dumpOf(9, true), installsDump), "a majority may have gone on")
	assert.Len(t, missing(equal, dumpOf(9, false), installsDump, hasStoppedWith(8)), 1, "it has run since")
	assert.Len(t, missing(equal, dumpOf(9, true), installsDump, hasStoppedWith(9)), 2, "equal ids do not show later updates")
}

func TestBalanceOfStoredTerms(t *testing.T) {
	equal := raftLogs("vxx", "vxx")
	elected := func(o *outage) { o.a.Term, o.a.MayLackEnd, o.b.Term, o.b.MayLackEnd = 3, true, 3, true }
	thirdIsAlone := func(o *outage) { o.a.MayLackEnd, o.b.MayLackEnd = false, false }

	assert.Equal(t, []string{"a+b stored-term 0-0, 0 writes: unread"}, missing(equal, elected))
	assert.Empty(t, missing(equal, elected, thirdIsAlone))

	closedLater := func(o *outage) { o.a.WasClosedLater, o.b.WasClosedLater = true, true }
	assert.Len(t, missing(equal, elected, closedLater), 1, "no provided voter has missed the election")
	assert.Empty(t, missing(equal, elected, closedLater, func(o *outage) { o.b.Term, o.b.WasClosedLater = 0, false }, func(o *outage) {
		o.a.Views = viewOf(0, "1", "2")
	}))
	assert.Empty(t, missing(equal, elected, func(o *outage) { o.a.EndsInRecovery = true }))
}

func TestBalanceOfCommitsWithoutSeqno(t *testing.T) {
	crashed := func(received int, commits uint64) change {
		return func(o *outage) {
			log := strings.Repeat("x", received)
			logs(log, log)(o)
			for _, n := range []*Testimony{&o.a, &o.b} {
				n.Witnesses, n.Epoch, n.LeastCommits, n.Tables = nil, 2, uint64(received), []Table{{Table: "t", Commits: commits}}
			}
		}
	}

	assert.Empty(t, missing(crashed(30, 30)))
	assert.Empty(t, missing(crashed(30, 28)), "one for each member")
	assert.Equal(t, []string{"a+b gcache 6-30, 0 writes: unread"}, missing(crashed(30, 5)))
}

func TestDenialNeedsABalance(t *testing.T) {
	laterTerm := []change{raftLogs("vxx", "vxx"), holds(Holding{Source: OpenSegment}, "y", 6)}

	assert.Equal(t, Balanced, violated(laterTerm...))
	assert.Empty(t, violated(append(laterTerm, func(o *outage) { o.DeniesLoss = false })...))
}

func TestSmallerLossDoesNotCoverAnOpenSegment(t *testing.T) {
	for entries, unlisted := range map[uint64]int{1: 1, 3: 0} {
		ledger, plan := outageWith(raftLogs("vxx", "vxx"), holds(Holding{Source: OpenSegment}, "abc", 6), counts("b", entries))
		assert.Len(t, BalanceOf(ledger, plan).Unlisted(ledger, plan), unlisted, entries)
	}
}

func TestReturnOverTheWritesOfTheDaemon(t *testing.T) {
	returns := []change{raftLogs("vxxyy", "vxx"), effect("a", EndAt, 3)}

	assert.Equal(t, BaseKept, violated(returns...))
	assert.Empty(t, violated(append(returns, func(o *outage) { o.a.IdleFrom = []uint64{4} })...))
}

func TestLostBeyond(t *testing.T) {
	from := func(base string, changes ...change) Balance {
		return BalanceOf(outageWith(append(changes, func(o *outage) { o.Base = base })...))
	}
	ahead, fork := logs("vxx", "vxxy"), logs("vxxz", "vxxy")
	unreplicated := func(o *outage) { o.Losses = []Loss{{Node: "a", IsUnreplicated: true}} }

	assert.NotEmpty(t, from("a", ahead).LostBeyond(from("b", ahead)))
	assert.Empty(t, from("b", ahead).LostBeyond(from("a", ahead)))
	assert.Empty(t, from("a", fork).LostBeyond(from("b", fork)), "each keeps something of its own")
	assert.Empty(t, from("a", ahead).LostBeyond(from("b", ahead, unreplicated)), "also if no log shows that")
}

// BenchmarkBalanceOfManyRuns has logs that differ at every second entry, and a gap after every tenth.
func BenchmarkBalanceOfManyRuns(b *testing.B) {
	for _, count := range []int{200, 2000} {
		ledger, plan := outageWith(logs(strings.Repeat("axaxaxaxa ", count), strings.Repeat("ayayayaya ", count)+strings.Repeat("zz ", count)))
		b.Run(fmt.Sprint(count), func(b *testing.B) {
			for b.Loop() {
				BalanceOf(ledger, plan).Unlisted(ledger, plan)
			}
		})
	}
}
