package markdown_test

import (
	"bytes"
	"strings"
	"testing"
	"unicode"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/phrase"
	"github.com/lastwrite/lastwrite/kit/escape"
	"github.com/lastwrite/lastwrite/report"
	"github.com/lastwrite/lastwrite/report/internal/example"
	composer "github.com/lastwrite/lastwrite/report/internal/layout"
	"github.com/lastwrite/lastwrite/report/markdown"
)

func render(t *testing.T, d *report.Document) string {
	t.Helper()
	var b bytes.Buffer
	require.NoError(t, markdown.Render(&b, d))
	return b.String()
}

// TestAnswerComesFirst: the answer is in front of all
// details, and these are folded.
func TestAnswerComesFirst(t *testing.T) {
	for name, d := range example.All() {
		out := render(t, d)
		assert.Equal(t, strings.Count(out, "\n<details>"), strings.Count(out, "\n</details>"), name)
		if name == "hostile" || len(d.Clusters) != 1 {
			continue
		}
		answer, details, _ := strings.Cut(out, "<details>")
		a := &d.Clusters[0].Answer
		assert.Contains(t, answer, escape.Markdown(composer.WithBlocks(d).Clusters[0].Answer.Block.Headline), name)
		assert.Regexp(t, `^## .*\n\n\*\*`, answer, name)
		for _, c := range append(a.Now, a.Then...) {
			assert.Contains(t, out, c.Run, name)
		}
		for _, f := range d.Clusters[0].Findings {
			assert.Contains(t, details, f.ID, name)
		}
	}
}

func TestEachStepOnce(t *testing.T) {
	d := example.Damaged()
	c := &d.Clusters[0]
	c.Plans, c.Answer.Now, c.Answer.Then = c.Plans[:1], c.Plans[0].Commands, nil
	c.Answer.Kind = analyze.Repair
	c.Timeline = []analyze.Moment{{Node: "n1", Text: "starts"}}
	out := render(t, d)
	assert.Equal(t, len(phrase.AnswerSteps(&c.Answer)), strings.Count(out, "- [ ] "))
	assert.Contains(t, out, "\n### Timeline\n")
}

func TestNoEmptyColumns(t *testing.T) {
	d := example.Damaged()
	assert.Contains(t, render(t, d), "sha256")
	for i := range d.Inputs {
		d.Inputs[i].ManifestSHA256 = ""
	}
	assert.NotContains(t, render(t, d), "sha256")
}

// TestTablesHold checks that no cell breaks its table.
func TestTablesHold(t *testing.T) {
	for name, d := range example.All() {
		columns := 0
		for line := range strings.Lines(render(t, d)) {
			if !strings.HasPrefix(line, "|") {
				columns = 0
				continue
			}
			n := strings.Count(line, "|") - strings.Count(line, `\|`)
			if columns != 0 && n != columns {
				t.Errorf("%s: %d columns of %d: %s", name, n, columns, line)
			}
			columns = n
		}
	}
}

func TestOutputIsSafe(t *testing.T) {
	out := render(t, example.Hostile())
	for _, r := range out {
		if r != '\n' && !unicode.IsPrint(r) {
			t.Fatalf("%U in the output", r)
		}
	}
	for line := range strings.Lines(out) {
		if inCode := strings.Contains(line, "`"); !inCode {
			assert.NotContains(t, strings.ReplaceAll(line, `\<`, ""), "<img")
		}
	}
}

func FuzzRender(f *testing.F) {
	f.Add("n1", "detail | `x`", "```\nrm -rf x\n```")
	f.Add("```", "# <b>", "````")
	f.Fuzz(func(t *testing.T, name, words, run string) {
		d := example.Damaged()
		c := &d.Clusters[0]
		c.Nodes[0].Name, c.Findings[0].Node, c.Findings[0].Detail, c.Plans[0].Commands[0].Run = name, name, words, run
		out := render(t, d)
		fence := ""
		for line := range strings.Lines(out) {
			line = strings.TrimSpace(line)
			switch {
			case fence == "" && strings.HasPrefix(line, "```"):
				fence = strings.TrimRight(line, "texsh")
			case fence != "" && line == fence:
				fence = ""
			}
		}
		if fence != "" {
			t.Errorf("a fence stays open:\n%s", out)
		}
		if strings.Count(out, "\n<details><summary>Plans</summary>\n") != 1 {
			t.Errorf("not the headings of a report:\n%s", out)
		}
	})
}
