package command

import (
	"bytes"
	"fmt"
	stdhtml "html"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/phrase"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/repair"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/report"
	"github.com/lastwrite/lastwrite/report/html"
	"github.com/lastwrite/lastwrite/report/markdown"
	"github.com/lastwrite/lastwrite/report/text"
)

// The beginnings of the steps and the preconditions of each output. The first group is the number.
var (
	textHeading   = regexp.MustCompile(`(?m)^(?:(\d+)|-) +\S`)
	taskHeading   = regexp.MustCompile(`(?m)^- \[ \] (?:(\d+)\.)?`)
	htmlHeading   = regexp.MustCompile(`<li (?:value="(\d+)"|class="precondition")>`)
	scriptHeading = regexp.MustCompile(`(?m)^(?:step|# Step) (\d+) `)
	notesHeading  = regexp.MustCompile(`(?m)^# Step (\d+) on `)
	outlineRow    = regexp.MustCompile(`(?m)^(\d+)(?:-(\d+))? .*(?:\n {6,}.*)*`)
	stepTable     = regexp.MustCompile(`(?m)^STEP  (.+\n)+`)
	notALetter    = regexp.MustCompile(`[^a-z0-9]+`)
)

// letters removes what differs between the outputs: layout, case and markup.
func letters(s string) string {
	return notALetter.ReplaceAllString(strings.ToLower(stdhtml.UnescapeString(s)), "")
}

func stepsOf(output string, heading *regexp.Regexp) map[int]string {
	steps := map[int]string{}
	found := append(heading.FindAllStringSubmatchIndex(output, -1), []int{len(output)})
	for i, at := range found[:len(found)-1] {
		if at[2] >= 0 {
			number, _ := strconv.Atoi(output[at[2]:at[3]])
			steps[number] += letters(output[at[0]:found[i+1][0]])
		}
	}
	return steps
}

// assertRendered checks that an output has each command under its number, and every warning.
func assertRendered(t *testing.T, output string, heading *regexp.Regexp, commands []analyze.Command, warnings []string) {
	t.Helper()
	steps := stepsOf(output, heading)
	last := 0
	for _, c := range lists.Where(commands, func(c analyze.Command) bool { return c.Step > 0 }) {
		last = c.Step
		isCounted := c.Block != nil && len(c.Block.SetsAside) > 0 // several renames share a heading
		if !isCounted && (c.Work == nil || !c.Work.Helps) {
			assert.Contains(t, steps[c.Step], letters(c.Does), "step %d of %s", c.Step, heading)
		}
	}
	assert.Len(t, steps, last, heading)

	for _, warning := range warnings {
		assert.Contains(t, letters(output), letters(warning), heading)
	}
}

// TestOneProcedure: a step has one number in every output of its procedure, and no output with commands omits a warning.
func TestOneProcedure(t *testing.T) {
	for _, family := range bundledFamilies {
		names := fixtures.Cases(family)
		for _, name := range fixtures.ByTier(names[:1], fixtures.Sample(names, 8)) {
			t.Run(family+"/"+name, func(t *testing.T) {
				t.Parallel()
				args := lists.Map(fixtures.Open(t, family, name).Nodes, func(n fixtures.Node) invocation.Argument { return invocation.Argument{Name: n.Name, Path: n.Path} })
				a := analyseTest(t, args)
				if choices := a.Result.Clusters[0].Answer.Choices; len(choices) > 0 {
					var err error
					a, err = invocation.Analyse(t.Context(), testEnv(t), args, &invocation.InputOptions{Quiet: true, Plan: choices[0].Plan})
					require.NoError(t, err)
					defer a.Close()
				}

				if c := &a.Result.Clusters[0]; !phrase.IsUndecided(&c.Answer) && len(c.Plans) > 0 && len(c.Plans[0].Commands) > 0 {
					assertReports(t, a, &c.Plans[0])
					assertFiles(t, a, c)
				}
			})
		}
	}
}

func assertReports(t *testing.T, a *invocation.Analysis, p *analyze.Plan) {
	t.Helper()
	c := a.Document.Clusters[0]
	c.Plans = c.Plans[:1]
	d := &report.Document{Clusters: []analyze.Cluster{c}}
	warnings := lists.Map(append(slices.Clone(p.Warnings), p.Procedure.WayOut), report.LabelsOf(d).In)

	var b bytes.Buffer
	rendered := func(err error) string {
		require.NoError(t, err)
		defer b.Reset()
		return b.String()
	}

	// The block has the few commands that need no steps, and refers to the page of an error in its own words.
	numbered, notes := p.Commands, lists.Where(warnings, func(w string) bool {
		return !slices.ContainsFunc(c.Answer.Parts.Referrals, func(r analyze.Referral) bool { return report.LabelsOf(d).In(r.Warning) == w })
	})
	piped := rendered(text.Render(&b, d, text.Options{}))
	if !strings.Contains(piped, "\nSTEP  ") {
		numbered = nil
	}
	typed := numbered
	if answer.OffersScript(&c) { // the page leaves them to --steps
		typed = nil
		assert.Contains(t, piped, p.See)
	}
	assertRendered(t, stepTable.ReplaceAllString(piped, ""), textHeading, typed, notes)
	assertRendered(t, rendered(html.Render(&b, d)), htmlHeading, numbered, notes)
	beforePlans, _, _ := strings.Cut(rendered(markdown.Render(&b, d)), "<summary>Plans")
	assertRendered(t, beforePlans, taskHeading, numbered, notes)

	steps := rendered(text.Steps(&b, d, text.Options{}))
	assertRendered(t, steps, textHeading, p.Commands, warnings)
	first := lists.Map(append(phrase.Rules(c.Answer.Never), phrase.Losses(&c.Answer)), report.LabelsOf(d).In)
	assertRendered(t, textHeading.Split(steps, 2)[0], textHeading, nil, first)

	page := rendered(text.Render(&b, d, text.Options{Summary: true}))
	assertSafeguards(t, c)
	for _, row := range outlineRow.FindAllStringSubmatch(page, -1) {
		first, _ := strconv.Atoi(row[1])
		last, _ := strconv.Atoi(row[2])
		if strings.Contains(letters(row[0]), "noundo") {
			assert.True(t, first <= p.Procedure.NoReturn && p.Procedure.NoReturn <= max(first, last), page)
		}
	}
}

func assertFiles(t *testing.T, a *invocation.Analysis, c *analyze.Cluster) {
	t.Helper()
	p := &c.Plans[0]
	if p.Script != "" {
		var screen bytes.Buffer
		env := testEnv(t)
		env.Stdout = &screen
		name := filepath.Join(t.TempDir(), "recover.sh")
		require.NoError(t, writeScript(a, t.Context(), env, c, p, &planOptions{Output: name}))
		script, err := os.ReadFile(name)
		require.NoError(t, err)

		head, _, _ := strings.Cut(string(script), "# From here on")
		plans := strings.Split(head, "\n#--- plan ")
		require.Len(t, plans[1:], len(p.Procedure.Fallbacks))
		warnings := p.Warnings
		for i, fallback := range p.Procedure.Fallbacks {
			assertRendered(t, plans[1+i], scriptHeading, fallback.Commands, fallback.Warnings)
			warnings = p.Procedure.Warnings // the fallbacks are the script's way out
		}
		assertRendered(t, plans[0], scriptHeading, p.Commands, warnings)
		assert.Contains(t, head, fmt.Sprintf("\nno_return=%d\n", p.Procedure.NoReturn))
		labels := report.LabelsOf(a.Document)
		assertRendered(t, labels.In(screen.String()), scriptHeading, nil, lists.Map(append(phrase.Rules(p.Never), p.Warnings...), labels.In))
	}

	// The notes are written from a plan file.
	var stored bytes.Buffer
	f, err := repair.New("test", *c, *p, func(node string, file string) (repair.Digest, error) { return identify(a, node, file) })
	require.NoError(t, err)
	require.NoError(t, f.Write(&stored))
	f, err = repair.Read(&stored)
	require.NoError(t, err)

	notes := string(notesText(f, &installer{}, a, "out"))
	assertRendered(t, notes, notesHeading, p.Installed().Commands, append(phrase.Rules(f.Plan.Never), p.Warnings...))
	assert.Equal(t, p.Placement != nil, strings.Contains(notes, "ANOTHER PROCEDURE"))
}

func TestFlagTableNamesRealFlags(t *testing.T) {
	commands := Root(testEnv(t)).Commands()
	for _, rule := range new(invocation.InputOptions).FlagTable() {
		exists := false
		for _, c := range commands {
			exists = exists || c.Flags().Lookup(rule.Name) != nil
		}
		assert.True(t, exists, rule.Name)
		assert.Equal(t, rule.Uses&^invocation.InPlanFile != 0, rule.Value != nil, "%s: a repeated flag needs its value", rule.Name)
	}

	given := &invocation.InputOptions{Host: "docker", Lost: []string{"db3"}, Running: []string{"db1"}, Until: "7"}
	assert.Equal(t, &invocation.InputOptions{Host: "docker", Lost: []string{"db3"}}, given.Only(invocation.InPrevious))
}
