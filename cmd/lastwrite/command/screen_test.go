package command

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"github.com/clipperhouse/displaywidth"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/phrase"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/report"
	"github.com/lastwrite/lastwrite/report/text"
)

// TestOneScreen looks at the default report of every case: it starts with the first plan,
// has every error on its first screen, and omits no step. Its summary has its parts in order, also with pseudonyms.
func TestOneScreen(t *testing.T) {
	fixtures.FullTier(t)
	look := func(family, name string, open func(testing.TB, string, string) *fixtures.Case) func(*testing.T) {
		return func(t *testing.T) {
			t.Parallel()
			var args []invocation.Argument
			given := open(t, family, name)
			for _, n := range given.Nodes {
				args = append(args, invocation.Argument{Name: n.Name, Path: n.Path})
			}
			a := analyseTest(t, args)
			var b bytes.Buffer
			require.NoError(t, text.Render(&b, a.Document, text.Options{}))
			page := b.String()
			for _, c := range a.Document.Clusters {
				assertAnswer(t, &c, page, report.LabelsOf(a.Document))
			}
			if len(a.Document.Clusters) == 1 {
				assertErrorsOnScreen(t, &a.Document.Clusters[0], strings.ReplaceAll(page, given.Dir+"/", ""))
			}
			for _, d := range []*report.Document{a.Document, a.Document.Redacted(report.RedactStrict)} {
				for _, c := range d.Clusters {
					assertSummary(t, d, c)
				}
			}
		}
	}
	t.Run("cases", func(t *testing.T) {
		for _, family := range bundledFamilies {
			for _, name := range fixtures.Sample(fixtures.Cases(family), 6) {
				t.Run(family+"/"+name, look(family, name, fixtures.Open))
			}
			for _, name := range fixtures.Sample(fixtures.FieldCases(family), 1) {
				t.Run("field/"+family+"/"+name, look(family, name, fixtures.Field))
			}
		}
	})
}

func words(text string) string { return strings.Join(strings.Fields(text), " ") }

// assertSummary checks that the block of a cluster names each error.
func assertSummary(t *testing.T, d *report.Document, c analyze.Cluster) {
	t.Helper()
	a := &c.Answer
	alone := &report.Document{Schema: d.Schema, Clusters: []analyze.Cluster{c}}
	var b bytes.Buffer
	require.NoError(t, text.Render(&b, alone, text.Options{Summary: true}))
	page := b.String()

	require.NotEmpty(t, a.Happened)
	assertSameBlock(t, alone)

	block := page[strings.LastIndex(page, "\n\n"):]
	for _, f := range c.Findings {
		if isQuoted := f.IsOfLog && len(c.Quotes) > 0; f.Severity == analyze.Error && !isQuoted {
			assert.Contains(t, block, f.ID, page)
		}
	}

	if len(c.Sides) > 0 && len(a.Choices) > 0 {
		first := lists.First(c.Plans, func(p analyze.Plan) bool { return p.ID == a.Choices[0].Plan })
		assert.Contains(t, c.Sides[0].Nodes, first.Base, "the first choice is side A")
	}
}

// assertErrorsOnScreen: every error is within the first 24 rows.
func assertErrorsOnScreen(t *testing.T, c *analyze.Cluster, page string) {
	t.Helper()
	for _, f := range c.Findings {
		if f.Severity == analyze.Error {
			above, _, shown := strings.Cut(page, f.ID)
			assert.True(t, shown && screenRows(above) <= 24, "%s:\n%s", f.ID, page)
		}
	}
}

// screenRows returns how many rows a page takes on a terminal of 80 columns.
func screenRows(page string) int {
	n := 0
	for line := range strings.Lines(page) {
		n += max((displaywidth.String(strings.TrimSuffix(line, "\n"))+79)/80, 1)
	}
	return n
}

// assertAnswer: what a page begins with is the first plan of the cluster, or
// says why there is nothing to do yet.
func assertAnswer(t *testing.T, c *analyze.Cluster, page string, labels report.Labels) {
	t.Helper()
	checkedPage{T: t, cluster: c, text: page, labels: labels}.assertHeadline()
	typed := phrase.Typed(phrase.AnswerSteps(&c.Answer))
	assert.Contains(t, page, typed.Definitions)
	for _, step := range typed.Steps {
		for _, group := range recovery.Blocks(step.Commands) {
			if group[0].Task() == "" {
				assert.Contains(t, page, step.Block(group...))
			}
		}
	}
	switch c.Answer.Kind {
	case analyze.Choose, analyze.Wait, analyze.Restore:
		return
	}
	require.NotEmpty(t, c.Plans)
	assert.Contains(t, strings.ToLower(c.Answer.Headline), strings.ToLower(c.Plans[0].Title))
	commands := slices.DeleteFunc(slices.Concat(c.Answer.Now, c.Answer.Then), func(c analyze.Command) bool { return c.Preliminary && c.Check })
	if planned := c.Plans[0].Commands; len(planned) > 0 {
		numbered := lists.Where(commands, func(c analyze.Command) bool { return c.Step > 0 })
		for i := range numbered {
			numbered[i].NoReturn = false
		}
		assert.Equal(t, planned, numbered)
	}
}
