package audit

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestRulesOfSteps(t *testing.T) {
	base, b, c, both := []string{"a"}, []string{"b"}, []string{"c"}, []string{"b", "c"}
	forced := []Setting{{Name: "forced", Owner: "db", IsDangerous: true, HasRemedy: true}}
	hold := []Setting{{Name: "hold", Owner: "b", IsHold: true, HasRemedy: true}}

	for name, test := range map[string]struct {
		steps  []Step
		broken Rule
	}{
		"a stop reaches a running server": {[]Step{{Stops: b, Reaches: base}}, ReachNamed},
		"or one that the plan started":    {[]Step{{Starts: b}, {Starts: c, Reaches: b}}, ReachNamed},
		"it names that server":            {[]Step{{Stops: base, Reaches: base}}, ""},
		"it reaches a stopped one":        {[]Step{{Stops: b, Reaches: both}}, ""},
		"workloads end":                   {[]Step{{EndsWorkloads: true}}, ReachNamed},
		"as announced":                    {[]Step{{EndsWorkloads: true, NamesWorkloads: true}}, ""},

		"all copies are overwritten": {[]Step{{Overwrites: b}, {Overwrites: c}}, CopyKept},
		"the backup comes too late":  {[]Step{{Overwrites: both}, {Saves: c}}, CopyKept},
		"one copy stays":             {[]Step{{Overwrites: b}}, ""},
		"one is saved":               {[]Step{{Saves: c}, {Overwrites: both}}, ""},

		"a setting stays":           {[]Step{{Removes: forced}, {Leaves: forced}}, NoneLeft},
		"it stays after a failure":  {[]Step{{Leaves: []Setting{{Name: "forced", Owner: "db"}}}, {Removes: forced}}, NoneLeft},
		"it is removed":             {[]Step{{Leaves: forced}, {Removes: forced}}, ""},
		"a held server starts":      {[]Step{{Leaves: hold}, {Starts: b}, {Removes: hold}}, NoneLeft},
		"its start releases it":     {[]Step{{Leaves: hold}, {Starts: b, Removes: hold}}, ""},
		"a lost host stays stopped": {[]Step{{Leaves: hold}, {Starts: c}}, ""},
	} {
		var ledger Ledger
		for _, name := range []string{"a", "b", "c"} {
			ledger.Nodes = append(ledger.Nodes, &Node{Name: name, IsRunning: name == "a", LacksCopy: true, Witnesses: []Witness{{Source: Engine, Index: 7}}})
		}

		var broken Rule
		for _, v := range Check(&ledger, &Plan{Base: "a", Steps: test.steps}) {
			broken += v.Rule
		}
		assert.Equal(t, test.broken, broken, name)
	}
}

func TestAFamilyThatSavesEveryNode(t *testing.T) {
	var ledger Ledger
	for _, name := range []string{"a", "b", "c"} {
		ledger.Nodes = append(ledger.Nodes, &Node{Name: name, LacksCopy: true, Witnesses: []Witness{{Source: Engine, Index: 7}}})
	}

	b := []string{"b"}
	assert.Len(t, Check(&ledger, &Plan{Base: "a", SavesEveryNode: true, Steps: []Step{{Overwrites: b}}}), 1)
	assert.Empty(t, Check(&ledger, &Plan{Base: "a", SavesEveryNode: true, Steps: []Step{{Saves: b}, {Overwrites: b}}}))
}

func TestLeftoversForTheNextAnalysis(t *testing.T) {
	named := []Setting{{Name: "suspend", Owner: "db", IsDangerous: true, HasRemedy: true, IsNamed: true}}
	unnamed := []Setting{{Name: "suspend", Owner: "db", IsDangerous: true, HasRemedy: true}}
	withoutRemedy := []Setting{{Name: "suspend", Owner: "db", IsDangerous: true, IsNamed: true}}
	node := []string{"a"}

	for name, test := range map[string]struct {
		plan     Plan
		isVetoed bool
	}{
		"the page names it":        {Plan{EndsInAnalysis: true, Steps: []Step{{Leaves: named}}}, false},
		"the page does not":        {Plan{EndsInAnalysis: true, Steps: []Step{{Leaves: unnamed}}}, true},
		"it has no remedy":         {Plan{EndsInAnalysis: true, Steps: []Step{{Leaves: withoutRemedy}}}, true},
		"no analysis follows":      {Plan{Steps: []Step{{Leaves: named}}}, true},
		"a server starts under it": {Plan{EndsInAnalysis: true, Steps: []Step{{Leaves: named}, {Starts: node}}}, true},
		"its own step starts one":  {Plan{EndsInAnalysis: true, Steps: []Step{{Leaves: named, Starts: node}}}, true},
	} {
		assert.Equal(t, test.isVetoed, len(Check(&Ledger{}, &test.plan)) > 0, name)
	}
}
