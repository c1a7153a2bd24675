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
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/report"
	"github.com/lastwrite/lastwrite/report/phrase"
	"github.com/lastwrite/lastwrite/report/text"
)

// TestOneScreen looks at the default report of every case: it starts with the first plan,
// has every error on its first screen, and omits no step.
func TestOneScreen(t *testing.T) {
	fixtures.FullTier(t)
	look := func(family, name string, open func(testing.TB, string, string) *fixtures.Case) func(*testing.T) {
		return func(t *testing.T) {
			t.Parallel()
			var args []argument
			given := open(t, family, name)
			for _, n := range given.Nodes {
				args = append(args, argument{name: n.Name, path: n.Path})
			}
			a := analyseTest(t, args)
			var b bytes.Buffer
			require.NoError(t, text.Render(&b, a.document, text.Options{}))
			page := b.String()
			for _, c := range a.document.Clusters {
				assertAnswer(t, &c, page, report.LabelsOf(a.document))
			}
			if len(a.document.Clusters) == 1 {
				assertErrorsOnScreen(t, &a.document.Clusters[0], strings.ReplaceAll(page, given.Dir+"/", ""))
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

// assertErrorsOnScreen: every error is within the first 24 rows.
func assertErrorsOnScreen(t *testing.T, c *analyze.Cluster, page string) {
	t.Helper()
	for _, f := range c.Findings {
		if f.Severity == analyze.Error {
			above, _, shown := strings.Cut(page, "("+f.ID+")")
			assert.True(t, shown && rows(above) <= 24, "%s:\n%s", f.ID, page)
		}
	}
}

// rows returns how many rows a page takes on a terminal of 80 columns.
func rows(page string) int {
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
	assert.Contains(t, strings.Join(strings.Fields(page), " "), strings.Join(strings.Fields(labels.In(phrase.Headline(&c.Answer))), " "))
	for _, step := range phrase.AnswerSteps(&c.Answer) {
		for _, group := range recovery.Blocks(step.Commands) {
			if group[0].Task() == "" {
				assert.Contains(t, page, recovery.Pasted(group...))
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
	// Those that make copies may be in front
	if planned := c.Plans[0].Commands; len(planned) > 0 {
		assert.Equal(t, planned, commands[len(commands)-len(planned):])
	}
}
