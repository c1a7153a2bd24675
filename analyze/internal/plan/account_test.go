package plan

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/startlog"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse"
)

func fault(node string) check.Problem {
	p := check.New("LWG057", node, analyze.Quote(node, parse.Span{File: "a"}, ""), "fault")
	p.Severity = analyze.Error
	return p
}

func on(node string, op recovery.Op) recovery.Action {
	return recovery.Action{Op: op, Host: &recovery.Host{Node: node}}
}

// consequences names what the account of a draft holds, or only that it is infeasible.
func consequences(d Draft) string {
	a := d.account()
	if a.contradicted {
		return "infeasible"
	}
	var words []string
	for word, count := range map[string]int{
		"handled": len(a.proof.Handled), "disclosed": len(a.proof.Disclosed), "fix": len(a.fixes), "task": len(a.manualFixes), "never": len(a.forbidden),
		"loss": len(a.losses), "warning": len(distinct(a.warnings)), "unknown": len(analyze.Basis(a.premises).Texts(analyze.Unsupported)),
	} {
		words = append(words, slices.Repeat([]string{word}, count)...)
	}
	slices.Sort(words)
	return strings.Join(words, " ")
}

// TestConsequencesOfAProblem: unless a case changes that, the draft keeps and starts the base n1 and its peer n2.
func TestConsequencesOfAProblem(t *testing.T) {
	asItIs := func(*Draft) {}
	emptied := func(d *Draft) { d.Nodes[1].Fate = analyze.FateEmptied }
	notStarted := func(d *Draft) { d.Actions = d.Actions[:1] }
	restored := func(d *Draft) { d.Restores = check.FamilyEffect }
	rewritten := func(d *Draft) { d.Nodes[0].Rewrites = []string{"a"} }
	both := func(a, b func(*Draft)) func(*Draft) { return func(d *Draft) { a(d); b(d) } }
	beside := func(p check.Problem) func(*Draft) { return func(d *Draft) { d.Problems = append(d.Problems, p) } }
	fix := on("n2", recovery.Run)
	table := analyze.Loss{Text: "a table"}
	entries := analyze.Loss{Text: "entries", Entries: 2}
	warning := fault("n1")
	warning.Severity = analyze.Warning
	warning.Evidence = nil
	for name, tt := range map[string]struct {
		problem check.Problem
		change  func(*Draft)
		want    string
	}{
		"error in kept data":           {fault("n2"), asItIs, "warning"},
		"error in discarded data":      {fault("n2"), emptied, "handled"},
		"warning":                      {warning, rewritten, ""},
		"error in a rewritten file":    {fault("n1"), rewritten, "handled"},
		"error that a repair ends":     {fault("n1").With(check.FamilyEffect), func(d *Draft) { d.Nodes[0].Repairs = check.FamilyEffect }, "handled"},
		"error that does not remain":   {fault("n1"), func(d *Draft) { d.Nodes[0].Remaining = &check.Problems{} }, "handled"},
		"error of a started host":      {fault("n2").With(check.OutsideData), emptied, "warning"},
		"error of an unused host":      {fault("n2").With(check.OutsideData), both(emptied, notStarted), "handled"},
		"doubt":                        {fault("n1").LossUnknown("why"), asItIs, "disclosed unknown warning"},
		"discarded node may be ahead":  {fault("n2").With(check.MayBeAhead), emptied, "disclosed unknown"},
		"its lead is restored":         {fault("n2").With(check.MayBeAhead | check.FamilyEffect), both(emptied, restored), "handled"},
		"loss of a peer":               {fault("n2").Loses(table), asItIs, "disclosed loss"},
		"harmless loss of a peer":      {fault("n2").Loses(table).Harmless("why"), asItIs, "disclosed"},
		"restored loss of a peer":      {fault("n2").Loses(table).With(check.FamilyEffect), restored, "handled"},
		"the base cannot catch up":     {fault("n1").Loses(table).Harmless("why"), asItIs, "disclosed loss"},
		"one table on two nodes":       {fault("n1").Loses(table), beside(fault("n1").Loses(analyze.Loss{Node: "n2", Text: "a table"})), "disclosed loss"},
		"two tables":                   {fault("n1").Loses(table), beside(fault("n1").Loses(analyze.Loss{Text: "another"})), "disclosed loss loss"},
		"the same entries":             {fault("n1").Loses(entries), beside(fault("n1").Loses(entries)), "disclosed loss"},
		"other entries":                {fault("n1").Loses(entries), beside(fault("n1").Loses(analyze.Loss{Text: "entries", Entries: 3})), "disclosed loss loss"},
		"fix":                          {fault("n2").FixedBy(fix), asItIs, "fix handled"},
		"fix of the base":              {fault("n1").FixedBy(fix), asItIs, "fix handled"},
		"fix of the cluster":           {fault("").FixedBy(fix), asItIs, "fix handled"},
		"fix of one of its nodes":      {fault("").FixedBy(fix).On("n2"), emptied, "handled"},
		"fix without a start":          {fault("n2").FixedBy(fix), notStarted, "disclosed warning"},
		"no fix":                       {fault("n2").With(check.NeedsFix), asItIs, "task warning"},
		"no fix and no evidence":       {check.Problem{Finding: analyze.Finding{Node: "n2", Severity: analyze.Error}, Effects: check.NeedsFix}, asItIs, "task"},
		"no fix and no start":          {fault("n2").With(check.NeedsFix), notStarted, "warning"},
		"advice in place of a fix":     {fault("n2").With(check.NeedsFix).Warns("do"), asItIs, "disclosed warning"},
		"advice alone":                 {fault("n2").Warns("do"), asItIs, "warning warning"},
		"forbidden action":             {fault("n2").Forbids(fix), emptied, "handled never"},
		"forbidden on an unused host":  {fault("n2").Forbids(fix), both(emptied, notStarted), "handled"},
		"the base does not start":      {fault("n1").With(check.BlocksStart), beside(fault("n2")), "infeasible"},
		"likewise, beside a sibling":   {fault("n1").With(check.BlocksStart), func(d *Draft) { d.Siblings = []Draft{{}} }, "infeasible"},
		"the peer needs a copy":        {fault("n2").With(check.NeedsResync), asItIs, "infeasible"},
		"that peer is not started":     {fault("n2").With(check.NeedsResync), notStarted, "warning"},
		"all peers need a copy":        {fault("n1").With(check.ResyncsPeers), asItIs, "infeasible"},
		"all peers get one":            {fault("n1").With(check.ResyncsPeers), emptied, "warning"},
		"both sides of a fork":         {fault("").With(check.Diverges).On("n1", "n2"), asItIs, "warning"},
		"a restart counts as a start":  {fault("n2").With(check.NeedsResync), func(d *Draft) { d.Actions[1].Op = recovery.Restart }, "infeasible"},
		"another error beside a loss":  {fault("n2").Loses(table).Forbids(fix), asItIs, "disclosed loss never"},
		"a loss of the base, and more": {fault("n1").Loses(table).Forbids(fix), asItIs, "disclosed loss never"},
	} {
		d := twoNodes(analyze.FateKept, Comparison{Relation: Contained})
		d.Actions = []recovery.Action{on("n1", recovery.Bootstrap), on("n2", recovery.Start)}
		d.Problems = check.Problems{tt.problem}
		tt.change(&d)
		assert.Equal(t, tt.want, consequences(d), name)
	}
}

func TestOnlyEvidenceProvesAComparison(t *testing.T) {
	proof := shown(analyze.InHistory, "n2")
	assert.True(t, Ancestor(proof).IsProven())
	assert.False(t, Ancestor().IsProven())
	assert.False(t, Ancestor(proof, analyze.InHistory.Of("n2").Assumed("it is")).IsProven())
	assert.False(t, Comparison{Relation: Ahead, Premises: []analyze.Premise{proof}}.IsProven())

	d := twoNodes(analyze.FateKept, Comparison{Relation: Contained})
	d.Nodes[1].Comparison = Ancestor()
	assert.NotEmpty(t, chosen.Build(d)[0].Unproven)
}

func TestServerStopsBeforeItsFilesAreFixed(t *testing.T) {
	edit := on("n1", recovery.Edit)
	edit.Path = "a"
	appended := edit
	appended.Op = recovery.Append
	start := on("n1", recovery.Start)
	stop := on("n1", recovery.Stop)
	disable := on("n1", recovery.Disable)
	run := on("n1", recovery.Run)
	fixed := fault("n1").FixedBy
	type actions = []recovery.Action
	outline := func(all actions) []string {
		return lists.Map(all, func(a recovery.Action) string { return fmt.Sprint(a.Op, a.Host.Node) })
	}
	for name, tt := range map[string]struct {
		problem   check.Problem
		own, want actions
	}{
		"running":         {fixed(edit), actions{run, start}, actions{run, stop, edit, start}},
		"without a start": {fixed(edit), nil, actions{stop, edit}},
		"stopped":         {fixed(edit), actions{stop, start}, actions{stop, edit, start}},
		"disabled":        {fixed(edit), actions{disable}, actions{disable, edit}},
		"a peer stopped":  {fixed(edit), actions{on("n2", recovery.Stop)}, actions{on("n2", recovery.Stop), stop, edit}},
		"placed before":   {fixed(edit), actions{edit, start}, actions{edit, start}},
		"placed after":    {fixed(edit), actions{start, edit}, actions{start, edit}},
		"no file":         {fixed(run), actions{on("n2", recovery.Run)}, actions{on("n2", recovery.Run), run}},
		"an added option": {fixed(appended), actions{edit}, actions{edit, appended}},
		"a host's file":   {fixed(edit).With(check.OutsideData), nil, actions{edit}},
	} {
		assert.Equal(t, outline(tt.want), outline(withFixes(tt.own, check.Problems{tt.problem})), name)
	}
}

func TestFixesOfOneFileAreOneAction(t *testing.T) {
	edit := func(file, line string) recovery.Action {
		return recovery.Action{Op: recovery.Edit, Path: file, Lines: []string{line}}
	}
	p := fault("n1").FixedBy(edit("a", "x"), edit("a", "y"), edit("a", "x"), edit("b", "x"), recovery.Action{Text: "one"}, recovery.Action{Text: "two"})
	lines := lists.Map(Fixes(check.Problems{p}, &recovery.Host{}), func(a recovery.Action) []string { return a.Lines })
	assert.Equal(t, [][]string{{"x", "y"}, {"x"}, nil, nil}, lines)

	p.Fix = []recovery.Action{{Code: shell.Cmd("one")}, {Code: shell.Cmd("two")}}
	assert.Len(t, Fixes(check.Problems{p}, &recovery.Host{}), 2)
}

func TestHealthyNeedsEveryCondition(t *testing.T) {
	for name, change := range map[string]func(d *Draft, n *analyze.Node, absent *[]string){
		"healthy":   func(*Draft, *analyze.Node, *[]string) {},
		"no quorum": func(_ *Draft, n *analyze.Node, _ *[]string) { n.Observed.Facts.Reply.State = nodestate.NoQuorum },
		"no reply":  func(_ *Draft, n *analyze.Node, _ *[]string) { n.Observed.Facts = nil },
		"replaced history": func(_ *Draft, n *analyze.Node, _ *[]string) {
			n.Observed.Log = &startlog.Excerpt{Replacement: &startlog.Replacement{OldSeqno: 9, NewSeqno: 1}}
		},
		"absent member": func(_ *Draft, _ *analyze.Node, absent *[]string) { *absent = []string{"n3"} },
		"error":         func(d *Draft, _ *analyze.Node, _ *[]string) { d.Problems = check.Problems{fault("n1")} },
		"fork":          func(d *Draft, _ *analyze.Node, _ *[]string) { d.Nodes[1].Comparison.Relation = Forked },
		"earlier loss": func(d *Draft, _ *analyze.Node, _ *[]string) {
			d.Problems = check.Problems{fault("n1").LossUnknown("an SST may have erased data").Earlier()}
			d.Problems[0].Severity = analyze.Warning
		},
		"doubted history": func(d *Draft, _ *analyze.Node, _ *[]string) {
			d.Nodes[1].Comparison.Premises[0].Support = analyze.Assumed
		},
	} {
		d := twoNodes(analyze.FateKept, Comparison{Relation: Contained})
		n := &analyze.Node{Name: "n1", Observed: analyze.Observation{Running: true, Opened: true, Last: &analyze.LastRun{State: analyze.StateServing}}}
		emptyDisk := &nodestate.Storage{Bytes: 1 << 40, FreeBytes: 1 << 40}
		n.Observed.Facts = &nodestate.Facts{Storage: emptyDisk, Reply: &nodestate.Reply{State: nodestate.Serving}}
		var absent []string
		change(&d, n, &absent)
		d.SetIdleTitle([]*analyze.Node{n}, absent)
		assert.Equal(t, name == "healthy", d.Kind == analyze.Fine, name)
	}
}
