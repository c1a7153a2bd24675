package audit

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
)

// cursorOf has one entry for each letter, from index 1: "v" is a view, "-" is void, " " is a gap, and the others are writes.
func cursorOf(log string) Cursor {
	next := 0
	return func() Entry {
		for next < len(log) {
			letter := log[next]
			next++
			if letter != ' ' {
				return Entry{Index: uint64(next), Digest: uint64(letter), IsWrite: letter != 'v', IsVoid: letter == '-'}
			}
		}
		return Entry{}
	}
}

// An outage has two equal nodes, and a plan that bootstraps a, replaces b and denies any loss.
type outage struct {
	a, b   Testimony
	isRaft bool
	Plan
}

func (t *Testimony) has(log string) {
	t.Entries = cursorOf(log)
	t.Witnesses = []Witness{{Source: Engine, Index: uint64(len(log))}}
}

func (t *Testimony) hasTables(rows ...uint64) {
	t.Digests = map[TableName]TableDigest{}
	for i, sum := range rows {
		t.Digests[TableName{"shop", string(rune('p' + i))}] = TableDigest{Rows: sum}
	}
}

func viewOf(index uint64, ids ...string) []View {
	view := View{Index: index}
	for _, id := range ids {
		view.Members = append(view.Members, Member{ID: id, Address: "host" + id, Commits: true})
	}
	return []View{view}
}

type change func(*outage)

func effect(node string, kind Kind, index uint64) change {
	return func(o *outage) { o.Effects = append(o.Effects, Effect{Node: node, Kind: kind, Index: index}) }
}

func without(kind Kind) change {
	return func(o *outage) {
		o.Effects = slices.DeleteFunc(o.Effects, func(e Effect) bool { return e.Kind == kind })
	}
}

func logs(a, b string) change { return func(o *outage) { o.a.has(a); o.b.has(b) } }

func counts(node string, entries uint64) change {
	return func(o *outage) { o.Losses = append(o.Losses, Loss{Node: node, Entries: entries}) }
}

func doubts(node string) change { return func(o *outage) { o.Doubts = []string{node} } }

func outageWith(changes ...change) (*Ledger, *Plan) {
	o := &outage{Plan: Plan{Base: "a", DeniesLoss: true, Effects: []Effect{{Node: "a", Kind: Bootstrap}, {Node: "b", Kind: Replace}, {Node: "b", Kind: Start}}}}
	effect("b", SetAside, 0)(o)
	o.a.Node = Node{Name: "a", ID: "1", History: "h"}
	o.b.Node = Node{Name: "b", ID: "2", History: "h"}
	for _, apply := range append([]change{logs("vxx", "vxx")}, changes...) {
		apply(o)
	}

	ledger := NewLedger([]Testimony{o.a, o.b})
	ledger.IsRaft = o.isRaft
	return &ledger, &o.Plan
}

func violated(changes ...change) (rule Rule) {
	for _, v := range Check(outageWith(changes...)) {
		rule = v.Rule
	}
	return rule
}

func raft(o *outage) { o.isRaft = true }

func equalRows(o *outage) { o.a.hasTables(7); o.b.hasTables(7) }

func TestNoneAhead(t *testing.T) {
	ahead := logs("vxx", "vxxyvy")
	assert.Empty(t, violated())
	assert.Equal(t, NoneAhead, violated(ahead))
	assert.Equal(t, NoneAhead, violated(ahead, counts("b", 1)))
	assert.Equal(t, NoneAhead, violated(ahead, counts("a", 2)))
	assert.Equal(t, NoneAhead, violated(ahead, doubts("c")))
	assert.Equal(t, NoneAhead, violated(ahead, doubts("a")), "a doubt about the base")
	assert.Equal(t, NoneAhead, violated(logs("vxx", "vxx  ")), "entries that no log has")
	assert.Equal(t, NoneAhead, violated(ahead, effect("a", EndAt, 4)), "a partial replay")

	assert.Empty(t, violated(ahead, counts("b", 2)))
	assert.Empty(t, violated(ahead, counts("b", 0)))
	assert.Empty(t, violated(ahead, doubts("b")))
	assert.Empty(t, violated(ahead, effect("a", EndAt, 6)))
	assert.Empty(t, violated(ahead, func(o *outage) { o.a.IsRunning = true }))
	assert.Empty(t, violated(logs("vxx", "vxxv-v")), "views and failed certifications")
}

func TestNoneAheadInRaft(t *testing.T) {
	ahead := logs("vxx", "vxxy")
	newTerm := func(o *outage) { o.a.Witnesses[0].Term = 2 }
	forced := func(o *outage) { o.a.Views, o.b.Views = viewOf(0, "1"), viewOf(0, "1", "2", "3") }

	assert.Equal(t, NoneAhead, violated(raft, ahead))
	assert.Empty(t, violated(raft, ahead, without(Replace), effect("b", Keep, 0)))
	assert.Equal(t, NoneAhead, violated(raft, ahead, without(Replace), effect("b", Keep, 0), effect("b", EndAt, 3)))
	assert.Empty(t, violated(raft, ahead, newTerm))
	assert.Equal(t, NoneAhead, violated(raft, ahead, newTerm, forced))
}

func TestNoneAheadByTIDs(t *testing.T) {
	ahead := func(o *outage) {
		o.a.Tables, o.b.Tables = []Table{{Table: "t", Commits: 3}}, []Table{{Table: "t", Commits: 9}}
	}
	assert.Equal(t, NoneAhead, violated(ahead))
	assert.Equal(t, NoneAhead, violated(ahead, without(Replace), func(o *outage) { o.b.History = "older" }))
	assert.Empty(t, violated(ahead, func(o *outage) { o.a.Epoch = 2 }))
}

func TestBaseKept(t *testing.T) {
	assert.Equal(t, BaseKept, violated(effect("a", Replace, 0)))
	assert.Equal(t, BaseKept, violated(effect("b", Bootstrap, 0)))
	assert.Empty(t, violated(effect("b", Bootstrap, 0), func(o *outage) { o.b.IsShared = true }))
	assert.Empty(t, violated(without(Bootstrap), effect("b", Bootstrap, 0), func(o *outage) { o.a.IsBackup = true }))

	assert.Empty(t, violated(effect("a", SetPosition, 3)))
	assert.Equal(t, BaseKept, violated(effect("a", SetPosition, 2), counts("a", 1)))
	assert.Equal(t, BaseKept, violated(effect("a", SetPosition, 4)))
	assert.Equal(t, BaseKept, violated(effect("a", SetPosition, 3), func(o *outage) { o.a.Unread, o.a.MayReach = []Source{BinaryLog}, 4 }))
	assert.Empty(t, violated(effect("a", SetPosition, 4), func(o *outage) { o.a.MayReach = 4 }))

	assert.Equal(t, BaseKept, violated(logs("vxx", "v"), effect("a", EndAt, 1)))
	assert.Empty(t, violated(effect("a", EndAt, 1), counts("a", 2)), "the same entries of b count once")
}

func TestAddressesKept(t *testing.T) {
	moved := func(o *outage) {
		o.a.Address = "new"
		o.a.Views = []View{{1, []Member{{ID: "1", Address: "old"}}}, {4, []Member{{ID: "1", Address: "new"}}}}
	}
	rewrites := func(view int) change {
		return func(o *outage) {
			o.Effects = append(o.Effects, Effect{Node: "a", Kind: SetMembers, Members: o.a.Views[view].Members})
		}
	}

	assert.Empty(t, violated(moved))
	assert.Equal(t, BaseKept, violated(moved, effect("a", DropEntry, 4)))
	assert.Equal(t, BaseKept, violated(moved, rewrites(0)))
	assert.Empty(t, violated(moved, effect("a", DropEntry, 4), rewrites(1)))
	assert.Empty(t, violated(moved, effect("a", DropEntry, 4), func(o *outage) { o.a.Address = "old" }))
}

func TestNoneDifferent(t *testing.T) {
	forked := logs("vxxx", "vyy")
	assert.Equal(t, NoneDifferent, violated(forked))
	assert.Equal(t, NoneDifferent, violated(forked, counts("b", 1)))
	assert.Empty(t, violated(forked, counts("b", 2)))
	assert.Equal(t, NoneDifferent, violated(forked, counts("b", 2), without(Replace)), "it would join with its own writes")
	assert.Empty(t, violated(forked, func(o *outage) { o.b.Witnesses[0].Index = 1 }), "it has only received them")
	assert.Empty(t, violated(logs("vv", "vyy"), effect("a", Replay, 2), effect("a", EndAt, 3)))
	assert.Empty(t, violated(logs("v-x", "vxx")))

	assert.Empty(t, violated(forked, equalRows))
	assert.Equal(t, NoneDifferent, violated(forked, func(o *outage) { o.a.hasTables(7, 0); o.b.hasTables(7, 0) }), "unread is not equal")

	foreign := func(o *outage) { o.b.History = "other" }
	assert.Equal(t, NoneDifferent, violated(foreign))
	assert.Empty(t, violated(foreign, equalRows))
}

func TestRowsOfAnAncestorAreContained(t *testing.T) {
	vetoes := func(ofTwin string) []Veto {
		nodes := []Testimony{{Node: Node{Name: "base"}}, {Node: Node{Name: "forked"}}, {Node: Node{Name: "twin"}}}
		for i, log := range []string{"vxxx", "vy", ofTwin} {
			nodes[i].has(log)
		}
		nodes[1].hasTables(7)
		nodes[2].hasTables(7)
		return Check(new(NewLedger(nodes)), &Plan{Base: "base"})
	}

	assert.Empty(t, vetoes("vx"))
	assert.Len(t, vetoes("vy"), 2)
}

func TestNoDifferentTable(t *testing.T) {
	otherRows := func(o *outage) { o.a.hasTables(7); o.b.hasTables(8) }
	assert.Equal(t, NoneDifferent, violated(otherRows))
	assert.Equal(t, NoneDifferent, violated(func(o *outage) { o.a.hasTables(7); o.b.hasTables(7, 0) }), "a table of its own")
	assert.Empty(t, violated(otherRows, logs("vxx", "vx")))
	assert.Empty(t, violated(otherRows, logs("vxx", "vxv")))
	assert.Equal(t, NoneDifferent, violated(otherRows, without(Replace)))
	assert.Empty(t, violated(otherRows, func(o *outage) { o.a.Local = map[TableName]bool{{"shop", "p"}: true} }))
	assert.Empty(t, violated(otherRows, func(o *outage) { o.a.RanAlone = true }))
}

func TestOnlyMembers(t *testing.T) {
	outsider := func(o *outage) { o.b.IsOutsider = true }
	assert.Equal(t, OnlyMembers, violated(outsider))
	assert.Empty(t, violated(outsider, without(Replace)))

	ofThree := func(o *outage) { o.a.Views = viewOf(1, "1", "2", "3") }
	assert.Equal(t, OnlyMembers, violated(ofThree))
	assert.Empty(t, violated(ofThree, raft), "a majority is present")
	assert.Equal(t, OnlyMembers, violated(ofThree, raft, func(o *outage) { o.b.ID = "1" }), "two copies of one member")
	assert.Empty(t, violated(ofThree, func(o *outage) { o.DoubtsMembers = true }))

	removed := func(o *outage) { o.a.Views, o.b.Views = viewOf(2, "1"), viewOf(1, "1", "2") }
	assert.Equal(t, OnlyMembers, violated(raft, removed, without(Replace)))
	assert.Empty(t, violated(raft, removed, without(Replace), without(Start)))

	listed := func(o *outage) { o.a.Listed, o.b.Address = []string{"b:8443"}, "b:8443" }
	withoutVote := func(o *outage) { o.b.Views[0].Members[1].Commits = false }
	assert.Equal(t, OnlyMembers, violated(raft, removed, listed, without(Replace)), "former voters can elect a second leader")
	assert.Empty(t, violated(raft, removed, listed, withoutVote, without(Replace)))

	standIn := func(o *outage) { o.a.Views, o.b.HasLeft = viewOf(3, "1", "3"), true }
	assert.Equal(t, OnlyMembers, violated(standIn, logs("vxvx", "vx")))
	assert.Empty(t, violated(standIn, logs("vxvx", "vxv")))
}

func TestOverwriteShown(t *testing.T) {
	from := func(index uint64) change {
		return func(o *outage) { o.b.Overwrites = []Overwrite{{Source: ServerLog, From: index}} }
	}
	assert.Equal(t, OverwriteShown, violated(from(9)))
	assert.Empty(t, violated(from(9), func(o *outage) { o.DeniesLoss = false }))
	assert.Empty(t, violated(from(3)), "the plan gives it the data of a node that is as far")
	assert.Equal(t, OverwriteShown, violated(from(3), without(Replace)))
	assert.Empty(t, violated(from(9), func(o *outage) { o.a.Tables = []Table{{Table: "t", Commits: 9}} }))

	inherited := func(index uint64) change {
		return func(o *outage) {
			o.a.Overwrites = []Overwrite{{Source: ServerLog, From: index}}
			o.a.Tables, o.b.Tables = []Table{{Table: "t", Commits: 2}}, []Table{{Table: "t", Commits: 1}}
			o.b.History = "old"
		}
	}
	assert.Empty(t, violated(logs("", "xxxx"), inherited(5)), "the base has one commit more than a node at 4")
	assert.Equal(t, OverwriteShown, violated(logs("", "xxxx"), inherited(6)))

	stopped := func(founderAt int64, epoch, withoutTID uint64) change {
		return func(o *outage) {
			o.a.LeftAt, o.a.Epoch, o.a.Tables = founderAt, epoch, []Table{{Table: "t", Commits: 4}}
			o.b.LeftAt, o.b.Overwrites[0].WithoutTID = 100, withoutTID
		}
	}
	assert.Empty(t, violated(from(9), stopped(101, 4, 0)), "a table was replaced")
	assert.Empty(t, violated(from(9), stopped(101, 2, 4)), "a table was truncated")
	assert.Equal(t, OverwriteShown, violated(from(9), stopped(101, 2, 3)))
	assert.Equal(t, OverwriteShown, violated(from(9), stopped(99, 4, 4)))
}

// FuzzRuns compares the runs with the entries that they stand for.
func FuzzRuns(f *testing.F) {
	f.Add("vxx-xy  x", " xxxxvzzxx")
	f.Add("", "x")
	f.Fuzz(func(t *testing.T, x, y string) {
		var a, b Testimony
		a.has(x)
		b.has(y)
		nodes := NewLedger([]Testimony{a, b}).Nodes

		for i := range len(x) {
			own, hasOwn := nodes[0].runAt(uint64(i + 1))
			other, hasOther := nodes[1].runAt(uint64(i + 1))
			assert.Equal(t, x[i] != ' ', hasOwn)
			if hasOwn && hasOther && x[i] != '-' && y[i] != '-' {
				assert.Equal(t, x[i] == y[i], own.Variant == other.Variant)
				assert.Equal(t, [2]uint64{own.First, own.Last}, [2]uint64{other.First, other.Last})
			}
		}
	})
}
