package command

import (
	"bytes"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/clipperhouse/displaywidth"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/report"
	"github.com/lastwrite/lastwrite/report/phrase"
	"github.com/lastwrite/lastwrite/report/text"
)

// TestOneScreen looks at the first page on every case: an ordinary one has 28
// rows, none more than 40, of which a pager shows the first ones, and it begins with the first plan.
func TestOneScreen(t *testing.T) {
	var counted sync.Mutex
	var counts []int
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
			count := rows(strings.ReplaceAll(page, given.Dir+"/", "")) // people give shorter paths than tests
			assert.LessOrEqual(t, count, 40, page)
			for _, c := range a.document.Clusters {
				assertAnswer(t, &c, page, report.LabelsOf(a.document))
			}
			if len(a.document.Clusters) == 1 {
				assertErrorsOnScreen(t, &a.document.Clusters[0], strings.ReplaceAll(page, given.Dir+"/", ""))
			}
			counted.Lock()
			counts = append(counts, count)
			counted.Unlock()
		}
	}
	t.Run("cases", func(t *testing.T) {
		for _, family := range bundledFamilies {
			for _, name := range fixtures.Sample(fixtures.Cases(family), 6) {
				t.Run(family+"/"+name, look(family, name, fixtures.Open))
			}
			for _, name := range fixtures.FieldCases(family) {
				t.Run("field/"+family+"/"+name, look(family, name, fixtures.Field))
			}
		}
	})
	slices.Sort(counts)
	if len(counts) > 0 && fixtures.IsFullTier() { // the median of all cases
		assert.LessOrEqual(t, counts[len(counts)/2], 28, "%d", counts)
	}
}

// assertErrorsOnScreen: every error that affects the first plan is within the first 24 rows.
func assertErrorsOnScreen(t *testing.T, c *analyze.Cluster, page string) {
	t.Helper()
	for _, f := range c.Findings {
		if f.Decisive && f.Severity == analyze.Error {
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
