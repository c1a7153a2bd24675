package command

import (
	"bytes"
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/internal/steps/step"
	"github.com/lastwrite/lastwrite/report"
	"github.com/lastwrite/lastwrite/report/phrase"
	"github.com/lastwrite/lastwrite/report/text"
)

// ReportWithCheckedPage returns the JSON report of analyze, after it has compared the terminal's page with the fields that JSON lacks.
// A pass over the stored cases calls it, so that no case is analyzed once more.
func ReportWithCheckedPage(t *testing.T, path string, flags ...string) string {
	t.Helper()
	o := newAnalyzeOptions()
	set := pflag.NewFlagSet("analyze", pflag.ContinueOnError)
	o.inputOptions.addFlags(set)
	require.NoError(t, set.Parse(flags))
	o.isLastReading = true

	env := testEnv(t)
	env.processes = new(source.ProcessScan)
	a, err := analyse(t.Context(), env, []argument{{path: path}}, &o.inputOptions)
	require.NoError(t, err)
	defer a.close()

	for _, c := range a.document.Clusters {
		assertSafeguards(t, c)
	}
	return rendered(t, a.document.Redacted(report.RedactValues), "json", false)
}

// A checkedPage is the terminal's page for one cluster. It is so wide that no line is broken.
type checkedPage struct {
	*testing.T
	cluster *analyze.Cluster
	text    string
	labels  report.Labels
}

// assertSafeguards: the page has every loss, SST, precondition and order of the answer.
func assertSafeguards(t *testing.T, c analyze.Cluster) {
	t.Helper()
	d := &report.Document{Clusters: []analyze.Cluster{c}}
	var b bytes.Buffer
	require.NoError(t, text.Render(&b, d, text.Options{Summary: true, Width: 5000}))
	p := checkedPage{T: t, cluster: &c, text: b.String(), labels: report.LabelsOf(d)}

	p.assertLosses()
	p.assertLeftovers()
	if rows := p.outline(); len(rows) > 0 {
		p.assertOutline(rows)
	} else {
		p.assertCommands()
	}
	if len(c.Plans) > 0 && phrase.News(&c.Answer) != phrase.Trap && phrase.ShowsNodes(&c) && len(c.Sources) == 0 {
		p.assertFates(&c.Plans[0])
	}
}

func (p checkedPage) assertHas(part string, wanted ...string) {
	p.Helper()
	for _, want := range wanted {
		assert.True(p, strings.Contains(letters(part), letters(p.labels.In(want))), "%q is missing in its place:\n%s", want, p.text)
	}
}

func (p checkedPage) assertLosses() {
	c, a := p.cluster, &p.cluster.Answer
	p.assertHas(p.text, a.Headline, phrase.Losses(a), phrase.Remedy(c))
	for _, never := range a.Never {
		p.assertHas(p.text, cmp.Or(never.Rule, never.Why))
	}
	for _, caveat := range c.Caveats {
		p.assertHas(p.text, caveat.Text)
	}

	if len(c.Plans) > 0 && phrase.IsAnswered(c, &c.Plans[0]) {
		p.assertHas(p.text, slices.Concat(c.Plans[0].Warnings, c.Plans[0].Procedure.Advice, a.Save)...)
	}
}

// assertLeftovers: the page names each dangerous setting that outlasts the answer, with its risk. The audit relies on that.
func (p checkedPage) assertLeftovers() {
	var remaining []step.Leftover
	for _, x := range slices.Concat(p.cluster.Answer.Now, p.cluster.Answer.Then) {
		s := step.Of(x)
		remaining = append(remaining, lists.Where(s.Leaves, func(l step.Leftover) bool { return l.Risk != "" })...)
		remaining = slices.DeleteFunc(remaining, func(l step.Leftover) bool { return slices.ContainsFunc(s.Removes, l.Is) })
	}

	for _, l := range remaining {
		p.assertHas(p.text, l.Setting+" on "+l.Owner, l.Risk)
	}
}

// assertFates: the row of a node says that its data is replaced, and whether by an SST.
func (p checkedPage) assertFates(plan *analyze.Plan) {
	for _, n := range p.cluster.Nodes {
		row := regexp.MustCompile(`(?m)^  ` + regexp.QuoteMeta(p.labels.In(n.Name)) + `(  |\n).*`).FindString(p.text)
		fate := plan.FateOf(n.Name)
		if fate.IsReplaced() {
			p.assertHas(row, string(fate))
		}

		isOverwritten := slices.ContainsFunc(plan.Commands, func(x analyze.Command) bool { return slices.Contains(step.Of(x).Reach.Overwrites, n.Name) })
		if fate == analyze.FateResynced || isOverwritten && p.cluster.Units.Seqnos {
			p.assertHas(row, "an SST")
		}
	}
}

// assertCommands: without an outline, the page has each command with its reason.
func (p checkedPage) assertCommands() {
	for _, x := range slices.Concat(p.cluster.Answer.Now, p.cluster.Answer.Then) {
		p.assertHas(p.text, x.Why, prose.If(x.Block == nil, "%s", x.Run))
	}
}

// A pageRow is a row of the outline. A precondition has the numbers 0.
type pageRow struct {
	first, last int
	hosts       []string
	what        string
}

var wideOutlineRow = regexp.MustCompile(`(?m)^  (?:-|(\d+)(?:-(\d+))?)  +(\S.*?)\s\s+(.*)`)

// outline returns the rows of the last paragraph that has any. The row of a node that is called "1" looks alike.
func (p checkedPage) outline() []pageRow {
	paragraphs := lists.Where(strings.Split(p.text, "\n\n"), wideOutlineRow.MatchString)
	if len(paragraphs) == 0 || phrase.IsUndecided(&p.cluster.Answer) {
		return nil
	}

	return lists.Map(wideOutlineRow.FindAllStringSubmatch(paragraphs[len(paragraphs)-1], -1), func(m []string) pageRow {
		first, _ := strconv.Atoi(m[1])
		last, _ := strconv.Atoi(m[2])
		return pageRow{first, max(first, last), strings.Split(m[3], ", "), m[4]}
	})
}

// assertOutline: each command has a row, in the order of the plan.
func (p checkedPage) assertOutline(rows []pageRow) {
	if restore := p.cluster.Plans[0].Restore; restore != nil && len(restore.Hosts) > 1 {
		p.assertHas(p.text, "an SST", "one at a time")
	}

	for _, x := range slices.Concat(p.cluster.Answer.Now, p.cluster.Answer.Then) {
		if step.Of(x).Kind == step.Define {
			continue
		}

		hosts := lists.Map(x.Hosts(), func(name string) string { return p.labels.In(cmp.Or(name, "here")) })
		condition := conditionOf(x)
		at := slices.IndexFunc(rows, func(r pageRow) bool {
			hasHosts := r.hosts[0] == "all" || !slices.ContainsFunc(hosts, func(name string) bool { return !slices.Contains(r.hosts, name) })
			return r.first <= x.Step && x.Step <= r.last && hasHosts && strings.Contains(letters(r.what), letters(p.labels.In(condition)))
		})
		require.GreaterOrEqual(p, at, 0, "no row for step %d on %s (%s):\n%s", x.Step, x.Node, condition, p.text)

		rows = rows[at:]
		p.assertHas(rows[0].what, step.Of(x).Reach.Workloads, prose.If(x.NoReturn, "no undo"))
		p.assertOrder(x, hosts, rows[0])
	}
}

// conditionOf returns the words that the row of a precondition must have, "" for other commands.
func conditionOf(x analyze.Command) string {
	s := step.Of(x)
	isResult := s.Kind == step.Check || s.Kind == step.Join || x.Work != nil && x.Work.Confirms != nil
	if isResult || !x.Check && !x.Preliminary && !x.IsBackup {
		return ""
	}
	if !x.Check && x.Preliminary && x.Step > 0 { // the fix for a failed start
		return phrase.Lead(x.Task())
	}
	return cmp.Or(s.Heading.Short, x.Does, phrase.Lead(cmp.Or(x.Task(), x.Why)))
}

func (p checkedPage) assertOrder(x analyze.Command, hosts []string, row pageRow) {
	if len(row.hosts) == 1 && row.hosts[0] != "all" {
		return
	}

	starts := step.Of(x).Effect.Has(step.Starts)
	if starts && x.Order == analyze.AllTogether {
		p.assertHas(row.what, "all together")
	}
	if step.Of(x).Traits.Has(step.InTurn) || starts && x.Order == analyze.OneAtATime {
		p.assertHas(row.what, "in this order")
		assert.Equal(p, hosts, lists.Where(row.hosts, func(name string) bool { return slices.Contains(hosts, name) }), p.text)
	}
}
