package handback

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/internal/rows/independence"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// A Total counts what is withheld because of one table and one cause.
type Total struct {
	Table   string             `json:"table"`
	Cause   independence.Cause `json:"cause"`
	IsNoise bool               `json:"noise"` // heartbeats
	Count   int64              `json:"count"`
}

// String returns a line of a table.
func (t Total) String() string {
	return fmt.Sprintf("%9d  %-21s  %s%s", t.Count, t.Cause, t.Table, prose.If(t.IsNoise, " (heartbeats)"))
}

// totals counts by the other fields of a Total.
type totals map[Total]int64

// sorted returns the largest first, and noise last.
func (counts totals) sorted() (list []Total) {
	for t, count := range counts {
		t.Count = count
		list = append(list, t)
	}
	rank := map[bool]int{true: 1}
	slices.SortFunc(list, func(a, b Total) int {
		return cmp.Or(rank[a.IsNoise]-rank[b.IsNoise], cmp.Compare(b.Count, a.Count), cmp.Compare(a.Table, b.Table), cmp.Compare(a.Cause, b.Cause))
	})
	return list
}

func (f *fork) totals() []Total {
	counts := totals{}
	for _, c := range f.conflicts {
		counts[Total{Table: c.table, Cause: c.cause, IsNoise: c.isNoise}]++
	}
	return counts.sorted()
}

var livenessColumn = regexp.MustCompile(`(?i)heartbeat|^last_?(seen|ping|activ|access|check_?in)|^(updated_at|report_count)$`)

// isHeartbeat reports whether a change seems to record only that something is alive. That decides
// its position in the report, and never whether it is replayed.
func isHeartbeat(by *claimant) bool {
	r := by.row
	if strings.Contains(r.Name.Object, "heartbeat") {
		return true
	}
	if r.Definition == nil || len(r.Before) != len(r.After) {
		return false
	}
	for i, c := range r.Definition.Logged {
		if !r.Before[i].Equal(r.After[i]) && !livenessColumn.MatchString(c.Name) {
			return false
		}
	}
	return true
}
