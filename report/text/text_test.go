package text_test

import (
	"bytes"
	"flag"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode"

	"github.com/clipperhouse/displaywidth"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/escape"
	"github.com/lastwrite/lastwrite/report"
	"github.com/lastwrite/lastwrite/report/internal/example"
	"github.com/lastwrite/lastwrite/report/text"
)

var update = flag.Bool("update", false, "rewrite the golden files")

func render(t *testing.T, d *report.Document, o text.Options) string {
	t.Helper()
	var b bytes.Buffer
	require.NoError(t, text.Render(&b, d, o))
	return b.String()
}

// examples yields the names of the examples in a fixed order.
func examples() []string { return slices.Sorted(maps.Keys(example.All())) }

func golden(t *testing.T, name, got string) {
	t.Helper()
	path := filepath.Join("testdata", name)
	if *update {
		require.NoError(t, os.WriteFile(path, []byte(got), 0o644))
	}
	want, err := os.ReadFile(path)
	require.NoError(t, err)
	assert.Equal(t, string(want), got, "if this is meant: go test ./report/text -update")
}

// TestRecorded holds the pages against the recorded ones. What they say in other
// formats and widths is made of the same sentences, and is recorded nowhere else.
func TestRecorded(t *testing.T) {
	for _, name := range examples() {
		t.Run(name, func(t *testing.T) { golden(t, name+".txt", render(t, example.All()[name], text.Options{})) })
	}
	golden(t, "damaged.verbose.txt", render(t, example.Damaged(), text.Options{Verbose: true}))
}

func TestRank(t *testing.T) {
	var b bytes.Buffer
	require.NoError(t, text.Rank(&b, example.Several()))
	assert.Equal(t, strings.Join([]string{
		"1\tserver1\t1^83\tclean\tcowsql-1", "1\tserver2\t1^83\tclean\tcowsql-1", "1\tserver3\t1^83\tclean\tcowsql-1",
		"-\tlion\t6f1c2f0e-c6a1-11f0-9d3c-2b1f5a3f7a11:8812\tclean\tgalera-6f1c2f0e",
		"-\tbrother\t6f1c2f0e-c6a1-11f0-9d3c-2b1f5a3f7a11:8790\trefuses\tgalera-6f1c2f0e",
		"-\tarbiter\t-\tunknown\tgalera-6f1c2f0e", "",
	}, "\n"), b.String())
}

// sgr matches the sequences that the renderer itself writes.
var sgr = regexp.MustCompile("\x1b\\[[0-9;]*m")

func TestLinesFit(t *testing.T) {
	for _, name := range examples() {
		var commands []string // these stay whole, however wide: a person copies them
		for _, c := range example.All()[name].Clusters {
			lists := [][]analyze.Command{c.Answer.Now, c.Answer.Then}
			for _, plan := range c.Plans {
				lists = append(lists, plan.Commands)
			}
			for _, command := range slices.Concat(lists...) {
				commands = append(commands, escape.Text(strings.ReplaceAll(command.Run, "\n", " ")))
			}
		}
		isCommand := func(line string) bool {
			return slices.ContainsFunc(commands, func(c string) bool { return strings.Contains(c, line) })
		}
		for _, width := range []int{60, 72, 80, 100, 110, 120, 200} {
			for _, o := range []text.Options{{Width: width}, {Width: width, Color: true}, {Width: width, Verbose: true}} {
				for i, line := range strings.Split(render(t, example.All()[name], o), "\n") {
					bare := sgr.ReplaceAllString(line, "")
					if w := displaywidth.String(bare); w > width && !isCommand(bare) {
						t.Errorf("%s, %+v, line %d has %d cells: %s", name, o, i+1, w, bare)
					}
					if bare != strings.TrimRight(bare, " ") {
						t.Errorf("%s, %+v, line %d ends in blanks", name, o, i+1)
					}
				}
			}
		}
	}
}

func TestOutputIsSafe(t *testing.T) {
	for _, name := range examples() {
		for _, color := range []bool{false, true} {
			out := render(t, example.All()[name], text.Options{Color: color, Verbose: true})
			if color {
				out = sgr.ReplaceAllString(out, "")
			}
			for _, r := range out {
				if r != '\n' && (!unicode.IsPrint(r) || unicode.Is(unicode.Bidi_Control, r)) {
					t.Fatalf("%s: %U in the output", name, r)
				}
			}
		}
	}
}

func TestColorChangesNoText(t *testing.T) {
	for _, name := range examples() {
		plain := render(t, example.All()[name], text.Options{})
		colored := render(t, example.All()[name], text.Options{Color: true})
		assert.NotContains(t, plain, "\x1b")
		assert.Contains(t, colored, "\x1b[")
		assert.Equal(t, plain, sgr.ReplaceAllString(colored, ""))
	}
}

// TestTheAnswerIsWhereTheReaderLooks: at the end of a terminal's page, and at the beginning of any other.
func TestTheAnswerIsWhereTheReaderLooks(t *testing.T) {
	d := example.Damaged()
	d.Custody = nil

	_, piped, _ := strings.Cut(render(t, d, text.Options{}), "\n")
	block, _, _ := strings.Cut(piped, "\n\n")
	assert.Contains(t, block, "\n  Cause  ")

	for _, o := range []text.Options{{Summary: true}, {AnswerLast: true}, {AnswerLast: true, Verbose: true}} {
		assert.True(t, strings.HasSuffix(render(t, d, o), "\n\n"+block+"\n"), "%+v", o)
	}
}

func FuzzRender(f *testing.F) {
	f.Add("n1", "detail", uint64(1), uint64(149), uint64(3), 80)
	f.Add("\x1b[2J", "a\u202eb", uint64(1<<64-1), uint64(0), uint64(1<<63), 60)
	f.Add("n1", "narrower than a command", uint64(77), uint64(17), uint64(3), 0)
	f.Fuzz(func(t *testing.T, name, words string, a, b, c uint64, width int) {
		d := example.Damaged()
		d.Clusters[0].Name = name
		d.Clusters[0].Nodes[0].Name = name
		d.Clusters[0].Findings[0].Detail = words
		d.Clusters[0].Nodes[1].Picture = []analyze.Stretch{
			{Mark: "stored", First: a, Last: b},
			{Mark: "gap", First: b, Last: c},
			{Mark: "snapshot", First: c, Last: a},
		}
		width = 72 + int(uint(width)%200)
		for _, line := range strings.Split(render(t, d, text.Options{Width: width}), "\n") {
			// A command stays whole, however wide: a person copies it.
			isCommand := slices.ContainsFunc(d.Clusters[0].Answer.Now, func(c analyze.Command) bool { return c.Run == line })
			if w := displaywidth.String(line); w > width && !isCommand {
				t.Errorf("%d cells of %d: %s", w, width, line)
			}
			for _, r := range line {
				if !unicode.IsPrint(r) {
					t.Fatalf("%U in %q", r, line)
				}
			}
		}
	})
}

func TestLongTextTakesNoTime(t *testing.T) {
	for _, long := range []string{strings.Repeat("x", 1<<17), strings.Repeat("x ", 1<<16), strings.Repeat("界", 1<<15), strings.Repeat(" ", 1<<17)} {
		d := example.Damaged()
		d.Clusters[0].Name = long
		d.Clusters[0].Nodes[0].Name = long
		d.Clusters[0].Findings[0].Detail = long
		for _, line := range strings.Split(render(t, d, text.Options{}), "\n") {
			require.LessOrEqual(t, displaywidth.String(line), 80)
		}
	}
}

// TestNarrowTerminal: sentences fit on any terminal. Tables, paths, commands
// and the server's own lines are not cut where nobody could read them.
func TestNarrowTerminal(t *testing.T) {
	for _, name := range examples() {
		for _, width := range []int{1, 20, 40, 50} {
			wide, prose := 0, 0
			for _, line := range strings.Split(render(t, example.All()[name], text.Options{Width: width}), "\n") {
				if strings.TrimSpace(line) == "" {
					continue
				}
				prose++
				if displaywidth.String(line) > max(width, 40) {
					wide++
				}
			}
			assert.LessOrEqual(t, 2*wide, prose, "%s at %d", name, width)
		}
	}
}

func TestNarrowTableLosesNoWord(t *testing.T) {
	d := example.Clean()
	c := &d.Clusters[0]
	behind := c.Nodes[len(c.Nodes)-1]
	c.Verdict.MostRecent = slices.DeleteFunc(c.Verdict.MostRecent, func(name string) bool { return name == behind.Name })
	behind.Lacks = "2 entries (of which the first is a change of members, and the second one too) behind"

	_, row, _ := strings.Cut(render(t, d, text.Options{Width: 60}), "\n"+behind.Name)
	assert.Contains(t, strings.Join(strings.Fields(row), " "), behind.Lacks)
}
