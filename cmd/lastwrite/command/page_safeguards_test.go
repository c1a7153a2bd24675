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
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/phrase"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/report"
	"github.com/lastwrite/lastwrite/report/text"
)

// ReportWithCheckedPage returns the JSON report of analyze, after it has compared the terminal's page with the fields that JSON lacks.
// A pass over the stored cases calls it, so that no case is analyzed once more.
func ReportWithCheckedPage(t *testing.T, path string, flags ...string) string {
	t.Helper()
	o := newAnalyzeOptions()
	set := pflag.NewFlagSet("analyze", pflag.ContinueOnError)
	o.InputOptions.AddFlags(set)
	require.NoError(t, set.Parse(flags))
	o.IsLastReading, o.ChecksBackups = true, true

	env := testEnv(t)
	env.Processes = new(source.ProcessScan)
	a, err := invocation.Analyse(t.Context(), env, []invocation.Argument{{Path: path}}, &o.InputOptions)
	require.NoError(t, err)
	defer a.Close()

	for _, c := range a.Document.Clusters {
		assertSafeguards(t, c)
	}
	return rendered(t, a.Document.Redacted(report.RedactValues), "json", false)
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
	if answer.LeavesOffersToSteps(&c) { // nobody gets these commands without their conditions
		require.NoError(t, text.Steps(&b, d, text.Options{Width: 5000}))
	}
	p := checkedPage{T: t, cluster: &c, text: b.String(), labels: report.LabelsOf(d)}

	assertSameBlock(t, d)
	assertColors(t, d)
	p.assertHeadline()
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

var sentenceEnd = regexp.MustCompile(`[.?] `)

// assertHeadline: the block has each sentence of the released headline, under whichever label.
func (p checkedPage) assertHeadline() {
	a := &p.cluster.Answer
	for _, sentence := range sentenceEnd.Split(a.Headline, -1) {
		switch {
		case len(a.Choices) > 0 && regexp.MustCompile(`^(Choosing|This|Each choice) `).MatchString(sentence): // the table of the options has the losses
			continue
		case strings.HasPrefix(sentence, "Do not bootstrap: a joint start"):
			assert.Regexp(p, `Do not bootstrap|Never Bootstrap any node`, words(p.text))
			continue
		case strings.HasPrefix(sentence, "Then analyze again with "): // the block has the whole command
			sentence = strings.TrimPrefix(sentence, "Then analyze again with ")
		case strings.HasPrefix(sentence, "Fix this cause before ") && a.Parts.Fix != "": // First has the fix itself
			sentence = a.Parts.Fix
		case strings.Contains(sentence, " before ") && len(a.Parts.Serving) > 0 && len(p.cluster.StartFailures) > 0:
			sentence = p.cluster.StartFailures[0].Fix
		case a.Kind == analyze.Fine && strings.Contains(sentence, " is healthy: it is up on "):
			sentence = "is healthy"
		}

		// A label, a precondition or other words say the same.
		for _, beginning := range []string{"If the cluster is down, ", "If there is none, ", "First "} {
			before, after, _ := strings.Cut(strings.ToLower(sentence), strings.ToLower(beginning))
			if after != "" {
				p.assertHas(p.text, before)
				sentence = sentence[len(sentence)-len(after):]
			}
		}
		p.assertHas(p.text, sentence)
	}

	if strings.Contains(a.Headline, "If the cluster is down, ") {
		assert.Regexp(p, `(continue only if the cluster is down|if the cluster is up)`, p.text)
	}
}

func (p checkedPage) assertLosses() {
	c, a := p.cluster, &p.cluster.Answer
	p.assertHas(p.text, phrase.Losses(a), strings.TrimPrefix(phrase.Remedy(c), "To settle it, follow the steps of "))
	for _, choice := range a.Choices {
		p.assertHas(p.text, strings.TrimSuffix(choice.Loses.Text, choice.Loses.Caveat), cmp.Or(a.Parts.Assumption, choice.Loses.Caveat))
	}
	for _, never := range a.Never {
		p.assertHas(p.text, cmp.Or(never.Rule, never.Why))
	}
	for _, caveat := range c.Caveats {
		p.assertHas(p.text, caveat.Text)
	}

	if len(c.Plans) > 0 && phrase.IsAnswered(c, &c.Plans[0]) {
		for _, warning := range slices.Concat(c.Plans[0].Warnings, c.Plans[0].Procedure.Advice, a.Save) {
			if r := lists.First(a.Parts.Referrals, func(r analyze.Referral) bool { return r.Warning == warning }); r.Finding != "" && !r.IsPrecondition {
				warning = "Read lastwrite explain " + r.Finding + r.Reason
			}
			p.assertHas(p.text, warning)
		}
	}
}

// assertLeftovers: the page names each dangerous setting that outlasts the answer, with its risk. The audit relies on that.
func (p checkedPage) assertLeftovers() {
	var remaining []step.Leftover
	for _, x := range slices.Concat(p.cluster.Answer.Now, p.cluster.Answer.Then) {
		s := &x.Spec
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
		row := regexp.MustCompile(`(?m)^` + regexp.QuoteMeta(p.labels.In(n.Name)) + `(  |\n).*`).FindString(p.text)
		fate := plan.FateOf(n.Name)
		if fate.IsReplaced() {
			p.assertHas(row, string(fate))
		}

		isOverwritten := slices.ContainsFunc(plan.Commands, func(x analyze.Command) bool { return slices.Contains(x.Spec.Reach.Overwrites, n.Name) })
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

// A pageRow is a row of the table of the steps.
type pageRow struct {
	first, last int
	hosts       []string
	what        string
}

var wideOutlineRow = regexp.MustCompile(`(?m)^(\d+)(?:-(\d+))?  +(\S.*?)\s\s+(.*)`)

func (p checkedPage) outline() []pageRow {
	_, table, _ := strings.Cut(p.text, "\nSTEP  ")
	table, _, _ = strings.Cut(table, "\n\n")

	return lists.Map(wideOutlineRow.FindAllStringSubmatch(table, -1), func(m []string) pageRow {
		first, _ := strconv.Atoi(m[1])
		last, _ := strconv.Atoi(m[2])
		return pageRow{first, max(first, last), strings.Split(m[3], ", "), m[4]}
	})
}

var (
	firstField = regexp.MustCompile(`(?ms)^  First .*?^  (Do|Never|Next) `)
	doField    = regexp.MustCompile(`(?ms)^  Do .*?^  (Never|Next) `)
)

// assertPrecondition: a line has the condition, its hosts, and the step at which it is due. It is under First, or under Do if steps precede it.
func (p checkedPage) assertPrecondition(x analyze.Command, isAfterStep bool) {
	lines := strings.Split(firstField.FindString(p.text), "\n")
	if isAfterStep && !x.AsksServer {
		lines = append(lines, strings.Split(doField.FindString(p.text), "\n")...)
	}

	condition := conditionOf(x)
	isNotNamed := func(name string) bool { return !slices.Contains(p.cluster.Answer.Parts.Serving, name) }
	if x.AsksServer && !slices.ContainsFunc(x.Hosts(), isNotNamed) { // one sentence has the check, and its result
		condition, isAfterStep = "may still be running, so check that first. If", false
	}
	if condition == "" && x.Node == "" && p.cluster.Plans[0].Script != "" { // the script writes and sends the copies itself
		return
	}
	if x.Preliminary && !x.Check && x.Task() != "" {
		condition = x.Task()
	}

	hosts := lists.Map(lists.Where(x.Hosts(), func(name string) bool { return name != "" && !x.Repairs }), p.labels.In)
	assert.True(p, slices.ContainsFunc(lines, func(line string) bool {
		hasHosts := strings.Contains(line, "n all nodes") || !slices.ContainsFunc(hosts, func(name string) bool { return !strings.Contains(line, name) })
		hasTime := !isAfterStep || strings.Contains(line, " step ")
		return hasHosts && hasTime && strings.Contains(letters(line), letters(p.labels.In(condition)))
	}), "no precondition on %s (%s):\n%s", x.Node, condition, p.text)
}

// assertOutline: each step has a row, in the order of the plan, and each precondition a line.
func (p checkedPage) assertOutline(rows []pageRow) {
	if restore := p.cluster.Plans[0].Restore; restore != nil && len(restore.Hosts) > 1 {
		p.assertHas(p.text, "an SST", "one at a time")
	}

	// The mark of a plain start is dropped there.
	commands := analyze.Gather(phrase.NumberedSteps(p.cluster), func(s phrase.Step) []analyze.Command { return s.Commands })
	require.Len(p, commands, len(p.cluster.Answer.Now)+len(p.cluster.Answer.Then))

	isAfterStep := false
	for _, x := range commands {
		if x.Spec.Kind == step.Define {
			continue
		}
		if x.Step == 0 {
			p.assertPrecondition(x, isAfterStep)
			if isAfterStep && len(rows) > 1 && strings.HasPrefix(rows[1].what, "continued") {
				rows = rows[1:]
			}
			continue
		}
		isAfterStep = true

		hosts := lists.Map(x.Hosts(), func(name string) string { return p.labels.In(cmp.Or(name, "here")) })
		condition := conditionOf(x)
		at := slices.IndexFunc(rows, func(r pageRow) bool {
			hasHosts := r.hosts[0] == "all" || !slices.ContainsFunc(hosts, func(name string) bool { return !slices.Contains(r.hosts, name) })
			return r.first <= x.Step && x.Step <= r.last && hasHosts && strings.Contains(letters(r.what), letters(p.labels.In(condition)))
		})
		require.GreaterOrEqual(p, at, 0, "no row for step %d on %s (%s):\n%s", x.Step, x.Node, condition, p.text)

		rows = rows[at:]
		p.assertHas(rows[0].what, x.Spec.Reach.Workloads, prose.If(x.NoReturn, "no undo"))
		p.assertOrder(x, hosts, rows[0])
	}
}

// conditionOf returns the words that the row of a precondition must have, "" for other commands.
func conditionOf(x analyze.Command) string {
	s := &x.Spec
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

	starts := x.Spec.Effect.Has(step.Starts)
	if starts && x.Order == analyze.AllTogether {
		p.assertHas(row.what, "all together")
	}
	if x.Spec.Traits.Has(step.InTurn) || starts && x.Order == analyze.OneAtATime {
		p.assertHas(row.what, "in this order")
		assert.Equal(p, hosts, lists.Where(row.hosts, func(name string) bool { return slices.Contains(hosts, name) }), p.text)
	}
}
