package catalogue

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/findings"
)

func readTable(t testing.TB, name string, columns int) (rows [][]string) {
	t.Helper()
	content, err := os.ReadFile(filepath.Join("testdata", name))
	require.NoError(t, err)
	for line := range strings.Lines(string(content)) {
		row := strings.Split(strings.TrimRight(line, "\r\n"), "\t")
		require.Len(t, row, columns, line)
		rows = append(rows, row)
	}
	return rows
}

// ids returns the IDs of pages, separated by spaces.
func ids(pages []*Page) string {
	var list []string
	for _, page := range pages {
		list = append(list, page.ID)
	}
	return strings.Join(list, " ")
}

// A sample is a line with the page that it must get.
type sample struct{ family, id, origin, line string }

// The forms of the origins. A rendered line was never seen in a log: it is a format string with invented arguments, which are marked.
const (
	observedOrigin = `^(case|report|trial|mariadb-test|provoked \S+@\S+)$`
	renderedOrigin = `^(\S+@\S+ \S+|https://\S+)$`
)

func readSamples(t testing.TB, name, originForm string) (samples []sample) {
	t.Helper()
	origin, unmark := regexp.MustCompile(originForm), strings.NewReplacer("‹", "", "›", "")
	for _, row := range readTable(t, name, 4) {
		assert.Regexp(t, origin, row[2])
		samples = append(samples, sample{row[0], row[1], row[2], unmark.Replace(row[3])})
	}
	return samples
}

func allSamples(t testing.TB) []sample {
	t.Helper()
	return slices.Concat(readSamples(t, "observed.tsv", observedOrigin), readSamples(t, "rendered.tsv", renderedOrigin))
}

func TestSamplesGetTheirPages(t *testing.T) {
	var cache Cache
	for _, s := range allSamples(t) {
		assert.Equal(t, s.id, ids(FindIn(s.family, s.line)), "%s: %s", s.origin, s.line)
		cache.Family = s.family
		assert.Equal(t, s.id, ids(cache.Find(s.line, 0)), "cached: %s", s.line)
	}
}

func TestLookalikesDoNotGetThePage(t *testing.T) {
	for _, s := range readSamples(t, "lookalikes.tsv", renderedOrigin) {
		assert.NotContains(t, strings.Fields(ids(FindIn(s.family, s.line))), s.id, s.line)
		assert.NotContains(t, strings.Fields(ids(Find(s.line))), s.id, s.line)
	}
}

func TestEveryPatternHasASample(t *testing.T) {
	lines := map[pageKey][]string{}
	for _, s := range allSamples(t) {
		for _, key := range []pageKey{{s.family, s.id}, {"", s.id}} {
			lines[key] = append(lines[key], normalize(s.line))
		}
	}
	for _, page := range All() {
		for _, p := range page.patterns {
			assert.True(t, slices.ContainsFunc(lines[pageKey{page.Family, page.ID}], p.matches), "%s: no line for %q", page.ID, p.text)
		}
	}
}

func TestReleasedIDsRemain(t *testing.T) {
	for _, row := range readTable(t, "released-ids.tsv", 2) {
		assert.NotNil(t, loadIndex().byID[pageKey{strings.TrimPrefix(row[0], systemFile), row[1]}], "%s", row)
	}
}

func TestEveryPatternSelectsItsPage(t *testing.T) {
	for _, page := range All() {
		for _, text := range page.Texts() {
			assert.GreaterOrEqual(t, len(text), 8, "%q is in too many lines", text)
			line := strings.ReplaceAll(text, "*", "7") + " (more)"
			assert.Equal(t, page.ID, ids(FindIn(page.Family, line)), line)

			stranger := "cowsql"
			if page.Family == stranger {
				stranger = "galera"
			}
			if firstRule(&signatureSet, signatures, line).family == "" && !syslogPrefix.MatchString(line) {
				assert.NotContains(t, FindIn(stranger, line), page, "in a log of %s: %s", stranger, line)
			}
		}
	}
}

func TestPagesAreComplete(t *testing.T) {
	products := []string{"incus", "microk8s", "microcluster", "k3s", "juju", "pacemaker", "image", "operator", "kubernetes"}
	for _, page := range All() {
		assert.Regexp(t, `^[a-z0-9]+(-[a-z0-9]+)*$`, page.ID, page.Title)
		assert.Same(t, page, loadIndex().byID[pageKey{page.Family, page.ID}], "duplicate ID %s", page.ID)
		assert.NotContains(t, []string{page.Meaning, page.Data, page.Next}, "", page.ID)
		if !page.Unknown {
			assert.NotRegexp(t, "lastwrite explain(`| [^L])", page.Next, "%s: an answer on a log has read the text already", page.ID)
		}
		assert.Equal(t, page.Cause == "", page.Fix == "", page.ID)
		assert.Subset(t, products, page.products, page.ID)
		assert.True(t, len(page.patterns) > 0 || ByID(page.ID).Family == "", "%s is unreachable", page.ID)
		for _, id := range page.covers {
			assert.True(t, id == "all" || slices.ContainsFunc(osErrors, func(e osError) bool { return e.pageID == id }), "%s covers %s", page.ID, id)
		}
		for _, id := range page.Findings {
			_, exists := findings.Page(id)
			assert.True(t, exists, "%s: %s", page.ID, id)
		}
	}
}
