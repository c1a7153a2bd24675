package command

import (
	"bytes"
	"fmt"
	"html"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/phrase"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/report"
)

// TestOneAnswerEverywhere analyzes each case once, and applies the properties of the outputs to the result.
func TestOneAnswerEverywhere(t *testing.T) {
	fixtures.FullTier(t)
	for _, family := range bundledFamilies {
		for _, name := range fixtures.Sample(fixtures.Cases(family), 2) {
			t.Run(family+"/"+name, func(t *testing.T) {
				t.Parallel()
				given := fixtures.Open(t, family, name)
				a := analyseTest(t, nodeArguments(given))
				assertSameInAllFormats(t, a.Document.Redacted(report.RedactValues))
				assertSameInAllFormats(t, a.Document.Redacted(report.RedactStrict))
				assertChangesAreOutlined(t, a.Document)
				assertStrictRoundTrip(t, a)
			})
		}
	}
}

func rendered(t *testing.T, d *report.Document, format string, isTerminal bool) string {
	t.Helper()
	var out bytes.Buffer
	env := testEnv(t)
	env.Terminal = func(io.Writer) (int, bool) { return 80, isTerminal }
	require.NoError(t, (&invocation.ReportOptions{Color: "never", NoPager: true}).Render(env, &out, format, d))
	return out.String()
}

var notWords = regexp.MustCompile(`<[^>]*>|[^\pL\pN]+`)

// lettersOf makes the texts of all formats comparable: it drops tags, quoting and the breaks of lines.
func lettersOf(text string) string { return notWords.ReplaceAllString(html.UnescapeString(text), "") }

// assertSameInAllFormats: no format folds the block or a caveat.
func assertSameInAllFormats(t *testing.T, d *report.Document) {
	t.Helper()
	first := *d
	first.Clusters = d.Clusters[:1]
	assertSameBlock(t, &first)

	for _, format := range []string{"text", "markdown", "html"} {
		beforeDetails, _, _ := strings.Cut(rendered(t, d, format, false), "<details")
		for _, caveat := range d.Clusters[0].Caveats {
			assert.Contains(t, lettersOf(beforeDetails), lettersOf(report.LabelsOf(d).In(caveat.Text)), format)
		}
	}
}

// assertChangesAreOutlined: a terminal gets the next command of lastwrite in the place of commands that change files.
func assertChangesAreOutlined(t *testing.T, d *report.Document) {
	t.Helper()
	visible := rendered(t, d, "text", true)
	c := &d.Clusters[len(d.Clusters)-1]
	steps := slices.Concat(c.Answer.Now, c.Answer.Then)
	if slices.ContainsFunc(steps, func(x analyze.Command) bool { return x.Changes }) && !phrase.IsUndecided(&c.Answer) {
		assert.Regexp(t, `(?m)^lastwrite (plan|analyze) `, visible)
		assert.NotContains(t, visible, "before-recovery-$(")
	}
}

// assertStrictRoundTrip: each plan of the report on a strict bundle has a code that fits the same plan of the real files, and no command.
func assertStrictRoundTrip(t *testing.T, a *invocation.Analysis) {
	t.Helper()
	made, err := bestBundle(a, t.Context(), testEnv(t), report.RedactStrict)
	require.NoError(t, err)
	d := report.New(invocation.ReportTool(), nil, made.clusters, nil, emptyCatalog{})
	d.HasPseudonyms = true
	var want, got []string
	for _, c := range a.Result.Clusters {
		for _, p := range lists.Where(c.Plans, func(p analyze.Plan) bool { return len(p.Commands) > 0 }) {
			want = append(want, report.PlanCode(&c, &p))
		}
	}
	for _, c := range d.Redacted(report.RedactNone).Clusters {
		for _, p := range lists.Where(c.Plans, func(p analyze.Plan) bool { return p.Code != "" }) {
			got = append(got, p.Code)
		}
		for _, x := range slices.Concat(c.Answer.Now, c.Answer.Then) {
			assert.False(t, x.Changes && x.Run != "" && x.Task() == "", x.Run)
		}
	}
	assert.Subset(t, want, got)
	assert.Equal(t, len(want) > 0, len(got) > 0)
}

type emptyCatalog struct{}

func (emptyCatalog) Lookup(string) (title, severity, docs string, ok bool) { return "", "", "", false }

func TestCodeOfAStrictReportSelectsThePlanUntilANodeChanges(t *testing.T) {
	given := fixtures.Open(t, "galera", "split-brain-isolated-pc-bootstrap")
	paths := lists.Map(given.Nodes, func(n fixtures.Node) string { return n.Path })
	run := func(args ...string) (int, string) {
		var out bytes.Buffer
		env := testEnv(t)
		env.Stdout = &out
		env.Stderr = &out
		status := Main(args, env)
		return status, out.String()
	}
	ticket := filepath.Join(t.TempDir(), "ticket.tar.zst")
	status, output := run(append([]string{"bundle", "--redact", "strict", "-o", ticket}, paths...)...)
	require.Equal(t, invocation.ExitOK, status, output)
	_, output = run("analyze", ticket)
	assert.Contains(t, output, "pseudonyms")
	codes := regexp.MustCompile(`--plan (ticket-\w+)`).FindAllStringSubmatch(output, -1)
	require.Len(t, codes, 2, output)

	var bases []string
	for _, code := range codes {
		a, err := invocation.Analyse(t.Context(), testEnv(t), nodeArguments(given), &invocation.InputOptions{Quiet: true, Plan: code[1]})
		require.NoError(t, err)
		require.Len(t, a.Result.Clusters[0].Plans, 1)
		bases = append(bases, a.Result.Clusters[0].Plans[0].Base)
		a.Close()
	}
	assert.Contains(t, bases, "node3")
	assert.NotEqual(t, bases[0], bases[1])

	require.NoError(t, os.RemoveAll(paths[1]))
	require.NoError(t, os.Mkdir(paths[1], 0o700))
	status, output = run(append([]string{"analyze", "--plan", codes[0][1]}, paths...)...)
	assert.Equal(t, invocation.ExitUsage, status)
	assert.Contains(t, output, "does not fit these inputs")
}

// TestChoicesKeepTheirOrderUnderRenaming names the nodes of each fork in ascending and in descending order.
func TestChoicesKeepTheirOrderUnderRenaming(t *testing.T) {
	fixtures.FullTier(t)
	for _, fork := range [][2]string{
		{"cowsql", "split-brain-two-recoveries"}, {"galera", "regenerated-uuid"}, {"galera", "split-brain-two-bootstraps-same-uuid"},
		{"manticore", "split-brain-every-type"}, {"wesql", "split-brain-forced-single"},
	} {
		t.Run(fork[0]+"/"+fork[1], func(t *testing.T) {
			t.Parallel()
			given := fixtures.Open(t, fork[0], fork[1])
			keptData := func(names ...string) (kept []string) {
				var args []string
				for i, n := range given.Nodes {
					args = append(args, names[i]+"="+n.Path)
				}
				slices.Sort(args)
				c := analyseTest(t, invocation.Arguments(args)).Result.Clusters[0]
				for _, p := range lists.Where(c.Plans, func(p analyze.Plan) bool { return !p.Secondary }) {
					base := lists.First(c.Nodes, func(n *analyze.Node) bool { return n.Name == p.Base })
					loss := lists.Map(p.Loses, func(l analyze.Loss) uint64 { return l.Entries })
					kept = append(kept, fmt.Sprint(base.Position.Index, loss, prose.If(c.System == "cowsql", "%s", base.Identity.ID)))
				}
				require.Greater(t, len(kept), 1)
				return append(kept, lists.Map(c.Sides, func(s analyze.ForkSide) string { return fmt.Sprint(s.Last) })...)
			}
			assert.Equal(t, keptData("h1", "h2", "h3"), keptData("h3", "h2", "h1"))
		})
	}
}
