package phrase_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/phrase"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/report"
)

// cluster returns a cowsql cluster whose nodes end at term 1 and the indexes.
func cluster(v analyze.Verdict, indexes ...uint64) *analyze.Cluster {
	c := &analyze.Cluster{ID: "c1", System: "cowsql", Verdict: v}
	for i, index := range indexes {
		c.Nodes = append(c.Nodes, &analyze.Node{
			Name: "n" + string(rune('1'+i)), System: "cowsql", Start: analyze.Start{Outcome: "clean"},
			Position: analyze.Position{Term: 1, Index: index, Bound: "exact"},
		})
	}
	return c
}

func TestAnswer(t *testing.T) {
	a := &analyze.Answer{Headline: "bootstrap n2 after one edit", Loses: analyze.Losses{Known: true, Text: "nothing is lost"}}
	assert.Equal(t, "Bootstrap n2 after one edit.", phrase.Headline(a))
	assert.Equal(t, "Nothing is lost.", phrase.Losses(a))
	assert.Equal(t, "run galera_new_cluster on n1: loses 3 transactions.", phrase.Forbidden(&analyze.Command{Node: "n1", Run: "galera_new_cluster", Why: "loses 3 transactions"}))
	assert.Equal(t, "start n1: it is older.", phrase.Forbidden(&analyze.Command{Node: "n1", Why: "it is older"}))
	assert.Equal(t, "2026-01-02 03:04:05", phrase.Clock("2026-01-02T03:04:05Z"))
}

// TestSteps: no server starts before all of them are stopped, and whoever has to
// look at an answer does nothing else in that step.
func TestSteps(t *testing.T) {
	do := func(kind step.Kind, does, why string, nodes ...string) analyze.Command {
		w := &analyze.Work{}
		for _, n := range nodes {
			w.Sites = append(w.Sites, analyze.Site{Node: n})
		}
		return analyze.Command{Node: strings.Join(nodes, ", "), Run: does, Does: does, Why: why, Spec: step.Step{Kind: kind}, Work: w}
	}
	check := do(step.Run, "", "go on if it says 7", "n1")
	check.Check = true
	var got []string
	for _, s := range phrase.Sequence([]analyze.Command{
		do(step.Stop, "stop it", "", "n1", "n2"), do(step.Start, "start it", "", "n1", "n2"),
		do(step.Run, "edit a", "", "n1"), do(step.Bootstrap, "bootstrap", "once", "n1"), check,
		{Run: "lastwrite plan", Why: "here"},
	}) {
		got = append(got, fmt.Sprintf("%d %s: %s (%d) %t %t", s.Number, s.Where, s.What, len(s.Commands), s.Check, s.Together))
	}
	assert.Equal(t, []string{
		"1 n1, n2: stop it (1) false false", "2 n1, n2: start it (1) false true", "3 n1: edit a. Bootstrap. Once (2) false false",
		"4 n1: Go on if it says 7 (1) true false", "5 this machine: Here (1) false false",
	}, got)
}

// TestStateOf: what a node is good for counts, not what its server says.
func TestStateOf(t *testing.T) {
	c := cluster(analyze.Verdict{Decided: true, MostRecent: []string{"n1", "n2"}, Recommended: "n1"}, 9, 9, 7, 7)
	c.Units.Entry, c.Answer.Kind = "transaction", analyze.Edit
	c.Answer.Never = []analyze.Command{{Node: "n3, n4", Run: "galera_new_cluster"}}
	c.Nodes[0].Start.Outcome = analyze.Refuses
	c.Nodes[3].Position.Bound = analyze.AtLeast
	for i, want := range []phrase.State{
		{Reach: "term 1, entry 9", Data: "most advanced", Forecast: "cannot start until repaired", Mood: phrase.Good},
		{Reach: "term 1, entry 9", Data: "most advanced", Mood: phrase.Plain},
		{Reach: "term 1, entry 7", Data: "2 transactions behind", Mood: phrase.Trap},
		{Reach: "term 1, entry 7 or more", Data: "exact position unknown", Mood: phrase.Trap},
	} {
		assert.Equal(t, want, phrase.StateOf(c, c.Nodes[i]))
	}
	c.Nodes[1].Member, c.Nodes[2].Role, c.Nodes[3].Position.Bound = "no", "arbitrator", analyze.None
	for i, want := range []string{"not a member", "arbitrator, holds no data", "position unknown"} {
		assert.Equal(t, want, phrase.StateOf(c, c.Nodes[i+1]).Data)
	}
}

func TestTheFirstRankClaimsOnlyWhatThePositionsShow(t *testing.T) {
	tied := func() *analyze.Cluster {
		c := cluster(analyze.Verdict{Decided: true, MostRecent: []string{"n1", "n2"}, Recommended: "n1"}, 9, 6)
		c.Units = analyze.Units{Entry: "transaction", Seqnos: true, Bootstrap: true}
		return c
	}
	c := tied()
	c.Nodes[1].Position.Bound = analyze.AtLeast
	assert.Equal(t, "may be the most advanced", phrase.StateOf(c, c.Nodes[1]).Data)

	c = tied()
	c.Nodes[1].Observed = analyze.Observation{Running: true, Facts: &nodestate.Facts{Reply: &nodestate.Reply{State: nodestate.Serving}}}
	assert.Equal(t, "3 lower when it was read", phrase.StateOf(c, c.Nodes[1]).Data)

	c = tied()
	c.System = "manticore"
	c.Nodes[0].Position.Bound = analyze.None
	assert.Equal(t, "most advanced (by its tables)", phrase.StateOf(c, c.Nodes[0]).Data)
}

func TestASingleServerIsNotRanked(t *testing.T) {
	c := cluster(analyze.Verdict{Decided: true, MostRecent: []string{"n1"}, Recommended: "n1"}, 9)
	c.Sources = []analyze.DataSource{{Name: "global"}}
	assert.Empty(t, phrase.StateOf(c, c.Nodes[0]).Data)

	c.Sources = nil
	c.Nodes[0].Standalone = true
	for _, system := range []string{"galera", "manticore", "wesql"} {
		c.System = system
		assert.NotContains(t, phrase.Cluster(c, false), "cluster", system)
	}
}

// Without a gcache, nothing proves that a Galera seqno is a transaction.
func TestLagOfUnknownSeqnos(t *testing.T) {
	c := cluster(analyze.Verdict{Decided: true, MostRecent: []string{"n1"}, Recommended: "n1"}, 9, 8, 6)
	c.Units = analyze.Units{Entry: "transaction", Seqnos: true, Bootstrap: true}
	assert.Equal(t, "1 seqno behind", phrase.StateOf(c, c.Nodes[1]).Data)
	assert.Equal(t, "up to 3 transactions behind", phrase.StateOf(c, c.Nodes[2]).Data)
}

func TestRepairedNodesAreLabelled(t *testing.T) {
	c := cluster(analyze.Verdict{Decided: true, MostRecent: []string{"n1", "n2", "n3"}, Recommended: "n1"}, 9, 9, 9)
	for _, n := range c.Nodes {
		n.Start.Outcome = analyze.Clean
	}
	c.Answer = analyze.Answer{Kind: analyze.Repair, Now: []analyze.Command{
		{Node: "n2", Run: "stop", Spec: step.Step{Kind: step.Stop}, Work: &analyze.Work{Sites: []analyze.Site{{Node: "n2"}}}},
		{Node: "n2", Run: "mv", Changes: true},
		{Node: "n3", Run: "cp", Changes: true}, // a backup, without a stop
	}}
	for i, want := range []string{"", "needs repair", ""} {
		assert.Equal(t, want, phrase.StateOf(c, c.Nodes[i]).Plan, c.Nodes[i].Name)
	}
}

func TestHigherPositionOfUnusableNode(t *testing.T) {
	c := cluster(analyze.Verdict{Decided: true, MostRecent: []string{"n1"}, Recommended: "n1"}, 9, 11)
	assert.Equal(t, "most advanced usable node", phrase.StateOf(c, c.Nodes[0]).Data)
}

func TestPosition(t *testing.T) {
	for _, test := range []struct {
		want   string
		seqnos bool
		p      analyze.Position
	}{
		{"3^188", false, analyze.Position{History: "h1", Term: 3, Index: 188, Bound: analyze.Exact}},
		{"0^0", false, analyze.Position{Bound: analyze.Exact}},
		{"uuid:8812", true, analyze.Position{History: "uuid", Index: 8812, Bound: analyze.AtLeast}},
		{"7", true, analyze.Position{Index: 7, Bound: analyze.Exact}},
		{"-", true, analyze.Position{History: "uuid", Bound: analyze.None}},
	} {
		assert.Equal(t, test.want, phrase.Position(&analyze.Cluster{Units: analyze.Units{Seqnos: test.seqnos}}, &analyze.Node{Position: test.p}))
	}
}

func TestCluster(t *testing.T) {
	for want, c := range map[string]analyze.Cluster{
		"cowsql cluster, 0 nodes analyzed":            {System: "cowsql"},
		"Incus cluster, 1 node analyzed":              {System: "cowsql", Product: "incus", Nodes: []*analyze.Node{{}}},
		"WeSQL cluster, 1 node analyzed":              {System: "wesql", Nodes: []*analyze.Node{{}, {Role: "objectstore"}}},
		`Manticore cluster "posts", 0 nodes analyzed`: {System: "manticore", Product: "manticore", Name: "posts"},
		"cowsql or dqlite cluster, 0 nodes analyzed":  {System: "cowsql", Product: "cowsql or dqlite"},
	} {
		assert.Equal(t, want, phrase.Cluster(&c, false))
		c.ID = "c7"
		assert.Equal(t, want+" (--cluster c7)", phrase.Cluster(&c, true))
	}
}

func TestOutcome(t *testing.T) {
	discards := analyze.Start{Outcome: "discards", Discards: &analyze.Range{Entries: 36, From: 114, To: 149}}
	assert.Equal(t, "starts, but silently drops 36 entries (114 to 149)", phrase.Outcome(&discards))
	assert.Equal(t, "drops 36 entries", phrase.ShortOutcome(&discards))
	assert.Equal(t, "starts, but silently drops entries", phrase.Outcome(&analyze.Start{Outcome: "discards"}))
	assert.Equal(t, "may or may not start", phrase.Outcome(&analyze.Start{Outcome: "unknown"}))
	assert.Equal(t, "unknown", phrase.ShortOutcome(&analyze.Start{Outcome: "unknown"}))
}

func TestRange(t *testing.T) {
	assert.Equal(t, "1 entry (7)", phrase.Range(1, 7, 7))
	assert.Equal(t, "3 entries", phrase.Range(3, 0, 0))
	assert.Equal(t, "entries (3 to 9)", phrase.Range(0, 3, 9))
}

func TestChanges(t *testing.T) {
	changes := []analyze.Change{
		{Op: "truncate", File: "open-7"},
		{Op: "rename", File: "open-7", To: "0000000000000001-0000000000000009"},
		{Op: "remove", File: "open-8"}, {Op: "remove", File: "open-9"},
		{Op: "rename", File: "a/open-10", To: "corrupt-a/open-10"}, {Op: "rename", File: "a/open-11", To: "corrupt-a/open-11"}, {Op: "rename", File: "a/open-12", To: "corrupt-a/open-12"},
		{Op: "create", File: "x"}, {Op: "create", File: "y"}, {Op: "create", File: "z"},
		{Op: "remove", File: "tmp-1"}, {Op: "remove", File: "snapshot-1-2-3"}, {Op: "truncate", File: "0000000000000001-0000000000000009"},
	}
	assert.Equal(t, []string{
		"truncates and renames open-7 to 0000000000000001-0000000000000009",
		"removes 2 open segments: open-8, open-9",
		"renames 3 open segments: a/open-10 to corrupt-a/open-10, a/open-11 to corrupt-a/open-11, a/open-12 to corrupt-a/open-12",
		"creates 3 files: x, y, z",
		"removes tmp-1",
		"removes snapshot-1-2-3",
		"truncates 0000000000000001-0000000000000009",
	}, phrase.Changes(changes))
}

func TestTopics(t *testing.T) {
	quote := func(q string) []analyze.Evidence { return []analyze.Evidence{{Quote: q}} }
	topics := phrase.Topics([]analyze.Finding{
		{ID: "A", Severity: "error", Node: "n1", Title: "t", Detail: "same", Evidence: quote("1")},
		{ID: "A", Severity: "error", Node: "n2", Title: "t", Detail: "same", Evidence: quote("2")},
		{ID: "A", Severity: "error", Node: "n3", Title: "t", Detail: "other"},
		{ID: "A", Severity: "info", Node: "n1", Title: "t", Detail: "same"},
		{ID: "B", Severity: "info", Title: "u", Detail: "cluster"},
	})
	assert.Equal(t, []phrase.Topic{
		{ID: "A", Severity: "error", Title: "t", Points: []phrase.Point{
			{Nodes: []string{"n1", "n2"}, Detail: "same", Evidence: append(quote("1"), quote("2")...)},
			{Nodes: []string{"n3"}, Detail: "other"},
		}},
		{ID: "A", Severity: "info", Title: "t", Points: []phrase.Point{{Nodes: []string{"n1"}, Detail: "same"}}},
		{ID: "B", Severity: "info", Title: "u", Points: []phrase.Point{{Detail: "cluster"}}},
	}, topics)
	assert.Equal(t, []string{"n1", "n2", "n3"}, topics[0].Nodes())
}

func TestTally(t *testing.T) {
	f := func(s analyze.Severity) analyze.Finding { return analyze.Finding{Severity: s} }
	assert.Equal(t, "2 errors, 1 warning and 1 note", phrase.Tally([]analyze.Finding{f("error"), f("error"), f("warning"), f("info")}))
	assert.Equal(t, "1 note", phrase.Tally([]analyze.Finding{f("info")}))
}

func TestLossAndSteps(t *testing.T) {
	assert.Equal(t, "6 entries (68 to 73): on 4 pages", phrase.Loss(&analyze.Loss{Entries: 6, From: 68, To: 73, Text: "on 4 pages"}))
	assert.Equal(t, "some pages", phrase.Loss(&analyze.Loss{Text: "some pages"}))
	assert.Equal(t, "nothing", phrase.Loss(&analyze.Loss{}))
	assert.Equal(t, []phrase.Work{{"n2", "2 files copied, 1 omitted"}, {"n1", "1 file packed"}}, phrase.Steps([]analyze.Step{
		{Op: "copy", Node: "n2"}, {Op: "leave-out", Node: "n2"}, {Op: "archive", Node: "n1"}, {Op: "copy", Node: "n2"},
	}))
}

func TestNotes(t *testing.T) {
	note := func(severity analyze.Severity, path, text string) report.Note {
		return report.Note{Severity: severity, Path: path, Text: text}
	}
	assert.Equal(t,
		[]report.Note{note("error", "a", "x"), note("info", "b", "x (and 2 similar)"), note("info", "d", "y")},
		report.MergedNotes([]report.Note{note("error", "a", "x"), note("info", "b", "x"), note("info", "c", "x"), note("info", "d", "y"), note("info", "e", "x")}))
}
