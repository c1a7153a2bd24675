package health_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// threeMembers names a healthy collection of each family whose script compares tables.
var threeMembers = map[string]string{"galera": "galera/read-only-members-beside-a-writer", "manticore": "manticore/healthy-collection"}

// An event changes the evidence of the member with a number, after a comparison at a time.
type event func(o *analyze.Observation, number int, found time.Time)

// withDifference returns a copy of a healthy collection in which a script has found member 3 to differ from members 1 and 2.
func withDifference(t *testing.T, family, healthy string, events ...event) string {
	number := 0
	var found time.Time
	dir, _ := rewritten(t, healthy, 99, func(o *analyze.Observation) {
		if number++; number == 1 {
			found = o.Facts.Time.Add(-time.Duration(o.Facts.UTCOffset) * time.Second)
		}
		o.Facts.Records = []nodestate.Record{{
			Script: "a", System: family, Node: number, Started: true, Begun: found.Add(-time.Minute), Finished: found,
			Differences: []nodestate.Difference{{Found: found, Sides: [][]int{{1, 2}, {3}}, Table: "orders"}},
		}}
		for _, change := range events {
			change(o, number, found)
		}
	})
	return dir
}

func loggedSST(member int, after time.Duration) event {
	return func(o *analyze.Observation, number int, found time.Time) {
		if number == member {
			o.Log.Refilled = found.Add(after + time.Duration(o.Facts.UTCOffset)*time.Second)
		}
	}
}

func laterScript(isFinished bool, refills ...int) event {
	return func(o *analyze.Observation, number int, found time.Time) {
		r := nodestate.Record{Script: "b", System: o.Facts.Records[0].System, Node: number, Refills: refills, Begun: found.Add(time.Second)}
		if isFinished {
			r.Finished = found.Add(time.Minute)
		}
		o.Facts.Records = append(o.Facts.Records, r)
	}
}

func withoutRecord(members ...int) event {
	return func(o *analyze.Observation, number int, _ time.Time) {
		if slices.Contains(members, number) {
			o.Facts.Records = nil
		}
	}
}

func stopped(members ...int) event {
	return func(o *analyze.Observation, number int, _ time.Time) {
		if slices.Contains(members, number) {
			o.Running, o.Opened, o.Stopped = false, false, true
			o.Facts.Reply, o.Facts.Manager = nil, nil
		}
	}
}

func TestADifferenceLastsUntilOneSideIsLeft(t *testing.T) {
	for family, stored := range threeMembers {
		healthy := unpack(t, stored)
		for name, tt := range map[string]struct {
			events []event
			isOpen bool
		}{
			"nothing since":                   {nil, true},
			"only one host has the record":    {[]event{withoutRecord(1, 2)}, true},
			"an SST before the comparison":    {[]event{loggedSST(3, -time.Second)}, true},
			"an SST of the odd node":          {[]event{loggedSST(3, time.Second)}, false},
			"an SST of another node":          {[]event{loggedSST(1, time.Second)}, true},
			"the odd node may have donated":   {[]event{loggedSST(1, time.Second), loggedSST(3, time.Minute)}, true},
			"a script refilled the odd node":  {[]event{laterScript(true, 3)}, false},
			"a script refilled the other two": {[]event{laterScript(true, 1, 2), loggedSST(1, 2*time.Second)}, false},
			"a script refilled another node":  {[]event{laterScript(true, 2)}, true},
			"that script has not finished":    {[]event{laterScript(false, 3)}, true},
		} {
			t.Run(family+"/"+name, func(t *testing.T) {
				dir := withDifference(t, family, healthy, tt.events...)
				alone, compared := analyzed(t, dir), analyzed(t, dir, "--previous", healthy)

				assert.Equal(t, tt.isOpen, alone.Status == 1)
				assert.Equal(t, tt.isOpen, alone.Answer.Kind != analyze.Fine)
				assert.Equal(t, tt.isOpen, strings.Contains(alone.Answer.Loses.Text, "orders"))
				assert.Equal(t, tt.isOpen, compared.Incident.Recovery.HasFailed())
			})
		}
	}
}

// A node of the other side could be the donor of a stopped node, unless that side is stopped too.
func TestOnlyAStoppedSideGetsAFullCopy(t *testing.T) {
	for family, stored := range threeMembers {
		healthy := unpack(t, stored)
		for name, tt := range map[string]struct {
			stopped  []int
			replaced int
		}{
			"the odd node": {[]int{3}, 1}, "the other two": {[]int{1, 2}, 2}, "half a side": {[]int{2}, 0},
		} {
			t.Run(family+"/"+name, func(t *testing.T) {
				dir := withDifference(t, family, healthy, stopped(tt.stopped...))
				r := analyzed(t, dir)
				require.NotEmpty(t, r.Plans)

				assert.Len(t, lists.Where(r.Plans[0].Fates, func(f analyze.NodeFate) bool { return f.Fate.IsReplaced() }), tt.replaced)
				assert.Contains(t, r.Answer.Loses.Text, "orders")
			})
		}
	}
}
