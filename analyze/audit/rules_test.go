package audit

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestPositionTested(t *testing.T) {
	unordered := func(o *outage) { o.a.Unordered = 1 }
	assert.Empty(t, violated(effect("a", RecoverPosition, 3)))
	assert.Empty(t, violated(effect("a", RecoverPosition, 2), unordered))

	assert.Equal(t, PositionTested, violated(effect("a", RecoverPosition, 1), unordered))
	assert.Equal(t, PositionTested, violated(effect("a", RecoverPosition, 2), doubts("")))
	assert.Equal(t, PositionTested, violated(effect("b", RecoverPosition, 0), without(Replace)))
}

func TestCountersOfAnotherHistoryProveNothing(t *testing.T) {
	const older, younger = "d2a263b1-05db-11f2-8e4d-0b5c19683d46", "2e3e262e-05de-11f2-a2a5-5e24d0fafb52"
	histories := func(a, b string) change { return func(o *outage) { o.a.History, o.b.History = a, b } }
	tids := func(a, b uint64) change {
		return func(o *outage) {
			o.a.Tables, o.b.Tables = []Table{{Table: "t", Commits: a}}, []Table{{Table: "t", Commits: b}}
		}
	}

	// Each node has two writes in its own history.
	assert.Equal(t, NoneDifferent, violated(histories(younger, older), tids(9, 9)))
	assert.Equal(t, NoneDifferent, violated(histories(younger, older), tids(10, 9)))
	assert.Equal(t, NoneDifferent, violated(histories(older, younger), tids(50, 9)))
	assert.Empty(t, violated(histories(younger, older), tids(11, 9)), "the base began with 9")
	assert.Empty(t, violated(histories(older, younger), tids(9, 9), logs("vxx", "")))
	assert.Empty(t, violated(histories(younger, older), tids(9, 9), counts("b", 1)))

	founded := func(index uint64) change { return func(o *outage) { o.a.Former = []Position{{older, index}} } }
	assert.Equal(t, NoneDifferent, violated(histories(younger, older), logs("vxxxxxx", "vxx"), founded(2)))
	assert.Empty(t, violated(histories(younger, older), founded(3)))
	assert.Equal(t, NoneDifferent, violated(histories(younger, older), founded(3), without(SetAside)))

	overwritten := func(o *outage) { o.b.Overwrites = []Overwrite{{Source: ServerLog, From: 2, History: older}} }
	assert.Equal(t, OverwriteShown, violated(overwritten))
	assert.Empty(t, violated(overwritten, founded(2)))
}

func TestDumpIsSavedBeforeAStop(t *testing.T) {
	incus := func(o *outage) { o.b.WritesDump, o.b.IsRunning = true, true }
	assert.Equal(t, StopsSafe, violated(incus, effect("b", RewriteDump, 0)))
	assert.Empty(t, violated(incus, effect("b", Stop, 0)))
}

func TestStopOrder(t *testing.T) {
	ledger := &Ledger{Nodes: []*Node{
		{Name: "a", ID: "1", Awaits: []string{"1", "2", "3"}},
		{Name: "b", ID: "2", Awaits: []string{"2", "3"}},
		{Name: "c", ID: "3", Awaits: []string{"2", "3"}},
	}}
	for order, isVetoed := range map[string]bool{"a b c": true, "abc": true, "a": true, "b a c": false, "c ab": false, "bc a": false} {
		var p Plan
		for step := range strings.FieldsSeq(order) {
			p.Stops = append(p.Stops, StopStep{Nodes: strings.Split(step, "")})
		}
		assert.Equal(t, isVetoed, len(Check(ledger, &p)) > 0, order)
	}
	assert.Empty(t, Check(ledger, &Plan{Stops: []StopStep{{Nodes: []string{"a"}, IsFinal: true}}}))
}
