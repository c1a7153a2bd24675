package arch_test

import (
	"bytes"
	"flag"
	"fmt"
	"go/ast"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/catalog"
	"github.com/lastwrite/lastwrite/analyze/findings"
	"github.com/lastwrite/lastwrite/analyze/systems"
	"github.com/lastwrite/lastwrite/fixtures"
)

var update = flag.Bool("update", false, "write docs/findings/README.md anew")

const indexFile = root + "/docs/findings/README.md"

const casesFile = "docs/dev/finding-cases.md"

// TestFindings: every finding that the code can report has a page, and every
// page is about one.
func TestFindings(t *testing.T) {
	id := regexp.MustCompile(`\bLW[A-Z][0-9]{3}\b`)
	var reported []string
	for _, f := range files(t) {
		if !f.isTest() && below(f.dir(), "analyze") {
			reported = append(reported, id.FindAllString(read(t, f.name), -1)...)
		}
	}
	missing(t, reported, findings.IDs(), "has no page in docs/findings")
	missing(t, findings.IDs(), reported, "has a page and is never reported")
}

func missing(t *testing.T, from, in []string, problem string) {
	t.Helper()
	from = slices.Sorted(slices.Values(from))
	for _, id := range slices.Compact(from) {
		if !slices.Contains(in, id) {
			t.Errorf("%s %s", id, problem)
		}
	}
}

// TestPages: every page has a title, a severity, and all sections.
func TestPages(t *testing.T) {
	for _, e := range catalog.All() {
		page, _ := findings.Page(e.ID)
		assert.Regexp(t, "^# "+e.ID+" [^\n]+\n\nSeverity: (error|warning|info)\n\n## ", page)
		var titles []string
		for line := range strings.Lines(page) {
			if title, ok := strings.CutPrefix(line, "## "); ok {
				titles = append(titles, strings.TrimSpace(title))
			}
		}
		assert.Equal(t, findings.Sections(), titles, "sections of %s.md", e.ID)
		for _, title := range titles {
			assert.NotEmpty(t, findings.Section(page, title), "%s.md, %s", e.ID, title)
		}
		for _, other := range regexp.MustCompile(`LW[A-Z][0-9]{3}`).FindAllString(page, -1) {
			_, ok := catalog.Get(other)
			assert.True(t, ok, "%s.md speaks of %s", e.ID, other)
		}
	}
}

// TestSeenIn runs the analysis over all cases of the repository and holds the
// result against casesFile: it names at least one of the cases that show
// a finding and none that does not.
func TestSeenIn(t *testing.T) {
	fixtures.FullTier(t)
	seen, page := seenIn(t), read(t, casesFile)
	for _, id := range findings.IDs() {
		var named []string
		for _, m := range regexp.MustCompile("`([a-z0-9-]+)`").FindAllStringSubmatch(findings.Section(page, id), -1) {
			if slices.Contains(fixtures.Cases("cowsql"), m[1]) {
				named = append(named, m[1])
			}
		}
		if len(seen[id]) > 0 {
			assert.NotEmpty(t, named, "%s, %s names none of %q", casesFile, id, seen[id])
		}
		for _, name := range named {
			assert.Contains(t, seen[id], name, "%s says that the case shows %s", casesFile, id)
		}
	}
}

// TestNamedTests: a test that a page names as its evidence is there.
func TestNamedTests(t *testing.T) {
	there := map[string]bool{}
	for _, f := range files(t) {
		for _, d := range f.syntax.Decls {
			if d, ok := d.(*ast.FuncDecl); ok {
				there[d.Name.Name] = true
			}
		}
	}
	for _, m := range regexp.MustCompile("`(Test[A-Za-z0-9]+)`").FindAllStringSubmatch(read(t, casesFile), -1) {
		assert.True(t, there[m[1]], "%s names %s", casesFile, m[1])
	}
}

// seenIn returns the cases that show each finding.
func seenIn(t *testing.T) map[string][]string {
	t.Helper()
	var mu sync.Mutex
	out := map[string][]string{}
	t.Run("cases", func(t *testing.T) {
		for _, name := range fixtures.Cases("cowsql") {
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				nodes, _ := analyzetest.Case(t, "cowsql", name)
				clusters := nodes.Run(t, systems.All(), analyze.Options{})
				mu.Lock()
				defer mu.Unlock()
				for _, cluster := range clusters {
					for _, f := range cluster.Findings {
						out[f.ID] = append(out[f.ID], name)
					}
				}
			})
		}
	})
	return out
}

// TestIndex checks docs/findings/README.md; -update writes it.
func TestIndex(t *testing.T) {
	var b bytes.Buffer
	b.WriteString(indexHead)
	b.WriteString("| ID | severity | title |\n| --- | --- | --- |\n")
	for _, e := range catalog.All() {
		fmt.Fprintf(&b, "| [%s](%s.md) | %s | %s |\n", e.ID, e.ID, e.Severity, e.Title)
	}
	b.WriteString(indexMessages)
	if *update {
		require.NoError(t, os.WriteFile(indexFile, b.Bytes(), 0o644))
	}
	have, err := os.ReadFile(indexFile)
	require.NoError(t, err)
	assertWritten(t, b.String(), string(have), "go test ./internal/testrig/arch -run TestIndex -update")
}

// assertWritten holds a page that a test writes against the stored one. It shows
// only the lines that differ: the pages are long.
func assertWritten(t *testing.T, want, have, command string) {
	t.Helper()
	if d := cmp.Diff(strings.Split(have, "\n"), strings.Split(want, "\n")); d != "" {
		t.Errorf("the page is out of date, run %s\n%s", command, d)
	}
}

// codeCell writes text as code in a cell of a table.
func codeCell(text string) string {
	text = strings.ReplaceAll(text, "|", `\|`)
	if strings.Contains(text, "`") {
		return "`` " + text + " ``"
	}
	return "`" + text + "`"
}

const indexHead = `# Findings

Each finding has a page with its meaning, the detection method, the server's message, the remedy and its cost.
The program includes the same pages: ` + "`lastwrite explain LWC011`" + `.

These apply to all pages:

- Experiment only on copies. Never start an original directory as a test: a start renames, truncates and deletes files.
- ` + "`n1 n2 n3`" + ` stands for a collection, or for the directories or archives of all nodes, including damaged ones.
- "The report's steps" are the numbered commands that ` + "`lastwrite analyze`" + ` prints. ` + "`--lost`" + ` declares a member
  permanently lost, and ` + "`--plan`" + ` selects a plan that the report offers. See [the recovery guide](../recovery/README.md).
- Source files are those of cowsql/raft and cowsql unless another repository is named. canonical/raft has the same files;
  dqlite since 1.17 keeps them below ` + "`src/raft`" + `.
- "Measured" means that the real libraries were run on such a directory: cowsql 1.15 with cowsql/raft 0.22, dqlite 1.18.6, and
  canonical/raft 0.15 or 0.18.1. Everything else about the servers was read in their source.

IDs are never reused. Titles may change.

## All findings

`

const indexMessages = `
## Messages

[Server messages](../messages/README.md), and the findings that explain them.
`
