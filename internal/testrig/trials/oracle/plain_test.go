//go:build trials

package oracle

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
)

func TestDoubt(t *testing.T) {
	nothing := analyze.Losses{Known: true, Kind: analyze.LosesNothing, Text: "nothing is lost"}
	assert.Empty(t, Doubt(analyze.Answer{Kind: analyze.Edit, Loses: nothing}))

	for name, a := range map[string]analyze.Answer{
		"a decision":  {Kind: analyze.Choose, Loses: nothing},
		"a wait":      {Kind: analyze.Wait, Loses: nothing},
		"a condition": {Kind: analyze.Begin, Loses: analyze.Losses{Kind: analyze.LosesNothing, Text: "nothing is lost if", Caveat: " if"}},
		"unknown":     {Kind: analyze.Begin, Loses: analyze.Losses{Kind: analyze.LossUnstated, Text: "data loss is unknown"}},
		"a loss":      {Kind: analyze.Begin, Loses: analyze.Losses{Known: true, Entries: 2, Kind: analyze.LosesData, Text: "loses 2"}},
	} {
		assert.NotEmpty(t, Doubt(a), name)
	}
}

func TestAlarm(t *testing.T) {
	fine := analyze.Answer{Kind: analyze.Fine}
	assert.Empty(t, Alarm(fine, []analyze.Finding{{Severity: analyze.Info}}))
	assert.NotEmpty(t, Alarm(fine, []analyze.Finding{{Severity: analyze.Warning}}))
	assert.NotEmpty(t, Alarm(analyze.Answer{Kind: analyze.Begin}, nil))
}

func TestContentsAgainstControl(t *testing.T) {
	control := Contents{Writes: []string{"101", "102"}, Rows: map[string]string{"t 101": "next 102", "t 102": "last", "stock 1": "7"}}
	withoutLast := Contents{Writes: []string{"101"}, Rows: map[string]string{"t 101": "last", "stock 1": "7"}}
	otherColumn := Contents{Writes: control.Writes, Rows: map[string]string{"t 101": "next 102", "t 102": "last", "stock 1": "32674"}}

	assert.NoError(t, control.CheckAgainst(control, control.Writes))
	assert.NoError(t, withoutLast.CheckAgainst(control, []string{"101"}), "a write in flight")
	assert.NoError(t, control.CheckAgainst(withoutLast, control.Writes), "more than the control")
	assert.Error(t, withoutLast.CheckAgainst(control, control.Writes), "an acknowledged write")
	assert.Error(t, otherColumn.CheckAgainst(control, control.Writes))
	assert.Error(t, withoutLast.CheckEqual(control))
	assert.Equal(t, []string{"102"}, withoutLast.Lacks(control.Writes))
}
