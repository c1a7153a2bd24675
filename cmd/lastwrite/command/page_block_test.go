package command

import (
	"bytes"
	"encoding/json"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/phrase"
	"github.com/lastwrite/lastwrite/report"
	"github.com/lastwrite/lastwrite/report/text"
)

// blockOf returns the block of a report's first cluster, as its JSON has it.
func blockOf(t *testing.T, d *report.Document) *analyze.AnswerBlock {
	t.Helper()
	var parsed struct {
		Clusters []struct {
			Answer struct{ Block *analyze.AnswerBlock }
		}
	}
	require.NoError(t, json.Unmarshal([]byte(rendered(t, d, "json", false)), &parsed))
	require.NotNil(t, parsed.Clusters[0].Answer.Block)
	return parsed.Clusters[0].Answer.Block
}

var (
	fence = regexp.MustCompile("(?m)^ *`{3,}sh$")
	tag   = regexp.MustCompile(`<[^>]*>`)
)

// fieldLetters returns the letters of each field of a block, with its label.
func fieldLetters(b *analyze.AnswerBlock, labels report.Labels) (fields []string) {
	add := func(label string, lines ...analyze.BlockLine) {
		if len(lines) == 0 {
			return
		}
		for _, line := range lines {
			label += letters(labels.In(line.Text)) + letters(line.Run)
		}
		fields = append(fields, strings.ToLower(label))
	}

	add("Cause", b.Cause...)
	add("Loss", b.Loss...)
	if len(b.Options) > 0 {
		fields = append(fields, "")
	}
	add("First", b.First...)
	add("Do", b.Do...)
	for _, rule := range b.Never {
		add("Never", rule)
	}
	add("Next", b.Next...)
	return fields
}

// assertSameBlock: every format begins with the block of the JSON report, and a terminal ends with it.
func assertSameBlock(t *testing.T, d *report.Document) {
	t.Helper()
	b, labels := blockOf(t, d), report.LabelsOf(d)
	require.NotEmpty(t, b.Headline)
	require.NotEmpty(t, slices.Concat(b.First, b.Do, b.Next), "the block has no instruction")
	assert.LessOrEqual(t, len(labels.In(b.Headline)), 80, b.Headline)

	// The table of the options has its own layout in each format.
	fields := fieldLetters(b, labels)
	beforeOptions, afterOptions, _ := strings.Cut(strings.Join(fields, "|")+"|", "||")
	head := letters(labels.In(b.Headline)) + strings.ReplaceAll(beforeOptions, "|", "")
	tail := strings.ReplaceAll(afterOptions, "|", "")

	_, article, _ := strings.Cut(rendered(t, d, "html", false), "<article")
	_, article, _ = strings.Cut(article, ">")
	for format, page := range map[string]string{
		"text":     letters(rendered(t, d, "text", false)),
		"markdown": letters(fence.ReplaceAllString(rendered(t, d, "markdown", false), "")),
		"html":     letters(tag.ReplaceAllString(article, "")),
	} {
		rest, isFirst := strings.CutPrefix(page, letters(labels.In(phrase.Cluster(&d.Clusters[0], false)))+head)
		assert.True(t, isFirst, "%s does not begin with the block %+v", format, b)
		assert.Contains(t, rest, tail, format)
		for _, option := range b.Options {
			assert.Contains(t, rest, letters(labels.In(option.Name)), format)
		}
	}

	terminal := rendered(t, d, "text", true)
	last := letters(terminal[strings.LastIndex(terminal, "\n\n")+1:])
	assert.True(t, strings.HasPrefix(last, letters(labels.In(b.Headline))), terminal)
	for _, field := range fields {
		assert.Contains(t, last, field, terminal)
	}
	assertLossIsOnLastScreen(t, b, terminal)
}

// assertLossIsOnLastScreen: at 80x24, the loss is visible whenever the next command is.
func assertLossIsOnLastScreen(t *testing.T, b *analyze.AnswerBlock, page string) {
	t.Helper()
	const rowsAbovePrompt = 23
	if len(b.Loss) > 0 && len(b.Next) > 0 {
		assert.LessOrEqual(t, screenRows(page[strings.LastIndex(page, "\n  Loss ")+1:]), rowsAbovePrompt, page)
	}
}

var coloredText = regexp.MustCompile("\x1b\\[(?:1;)?(3[\\d;]+)m")

// assertColors: a failed node is not green and does not "start", and no green headline stands above a failure or a loss.
func assertColors(t *testing.T, d *report.Document) {
	t.Helper()
	c, b := &d.Clusters[0], blockOf(t, d)

	var out bytes.Buffer
	require.NoError(t, text.Render(&out, d, text.Options{Summary: true, Color: true, Width: 5000}))
	for _, m := range coloredText.FindAllStringSubmatch(out.String(), -1) {
		assert.Contains(t, []string{"31", "32", "38;5;136"}, m[1], "only red, green and yellow")
	}

	if c.Answer.Loses.Entries > 0 {
		assert.NotEqual(t, analyze.ToneSound, b.Tone, b.Headline)
	}
	if b.LossTone == analyze.ToneSound {
		assert.True(t, c.Answer.Loses.Known, "a green loss is proven")
	}

	ticket := rendered(t, d, "markdown", false)
	for _, n := range c.Nodes {
		if n.Status == nil || n.Status.State != nodestate.Failed && n.Status.State != nodestate.Restarting {
			continue
		}
		assert.NotEqual(t, analyze.ToneSound, b.Tone, b.Headline)

		name := regexp.QuoteMeta(report.LabelsOf(d).In(n.Name))
		assert.NotRegexp(t, "(?m)^"+name+" .*\x1b\\[32m", out.String())
		assert.NotRegexp(t, `(?m)^\| `+name+` .*\| starts +\|`, ticket)
	}
}

func TestLossMovesToTheNextCommandOfALongAnswer(t *testing.T) {
	c := analyze.Cluster{Answer: analyze.Answer{
		Kind: analyze.Begin, Parts: analyze.AnswerParts{Do: "Start the nodes"}, Loses: analyze.Losses{Kind: analyze.LosesData, Text: "loses 7 entries"},
		Now: []analyze.Command{{Run: "start-them"}},
	}}
	page := func() string { return rendered(t, &report.Document{Clusters: []analyze.Cluster{c}}, "text", true) }
	assert.Regexp(t, `(?s)Loss .*Do .*Next `, page())

	for i := range 30 {
		c.Answer.Never = append(c.Answer.Never, analyze.Command{Why: "stop node " + strings.Repeat("x", i+1)})
	}
	assert.Regexp(t, `(?s)Do .*Never .*Loss +This plan loses 7 entries.\n  Next `, page())
}
