package command_test

import (
	"bytes"
	"io"
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/systems"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/manual"
)

// run runs a command line on a terminal of the given width; 0 is no terminal.
func run(width int, args ...string) (stdout, stderr string, status int) {
	var out, complaints bytes.Buffer
	status = command.Main(args, invocation.Env{
		Stdout: &out, Stderr: &complaints, Getenv: func(string) string { return "" },
		Terminal: func(io.Writer) (int, bool) { return width, width > 0 },
	})
	return out.String(), complaints.String(), status
}

func TestHelpRecoveryFits(t *testing.T) {
	for _, family := range append(manual.Families(), "") {
		args := strings.Fields("help recovery " + family)
		stdout, stderr, status := run(0, args...)
		assert.Equal(t, invocation.ExitOK, status, family)
		assert.Empty(t, stderr, family)
		assert.NotContains(t, stdout, "\x1b", family)
		assert.NotContains(t, stdout, "##", family)
		for line := range strings.Lines(stdout) {
			assert.LessOrEqual(t, len([]rune(strings.TrimSuffix(line, "\n"))), 80, "%s: %s", family, line)
		}
		wide, _, _ := run(200, args...)
		assert.Contains(t, wide, "\x1b[1;36mRecover ", family)
		narrow, _, status := run(40, args...)
		assert.Equal(t, invocation.ExitOK, status, family)
		for line := range strings.Lines(strip(narrow)) {
			if !strings.HasPrefix(line, "    ") { // commands are not broken
				line = strings.TrimLeft(strings.TrimSuffix(line, "\n"), " -")
				assert.True(t, len([]rune(line)) <= 40 || !strings.Contains(line, " "), "%s: %s", family, line)
			}
		}
	}
}

// TestHelpOpensEveryLink follows the references of the manual from its table of contents, as a reader in a terminal does.
func TestHelpOpensEveryLink(t *testing.T) {
	reference := regexp.MustCompile("\\(`lastwrite ((?:help|explain)[\\w -]*)`\\)")
	queue := []string{"help manual", "explain LWG015"}
	for i := 0; i < len(queue); i++ {
		stdout, stderr, status := run(0, strings.Fields(queue[i])...)
		require.Equal(t, invocation.ExitOK, status, stderr)
		assert.NotRegexp(t, `\([\w./-]+\.md(#[\w-]+)?\)`, stdout, queue[i])
		for _, m := range reference.FindAllStringSubmatch(strings.Join(strings.Fields(stdout), " "), -1) {
			if !slices.Contains(queue, m[1]) {
				queue = append(queue, m[1])
			}
		}
	}
	files, err := fs.Glob(os.DirFS("../../../docs"), "[a-z]*.md")
	require.NoError(t, err)
	for _, file := range files {
		assert.Contains(t, queue, "help manual "+strings.TrimSuffix(file, ".md"))
	}
	for _, family := range manual.Families() {
		assert.Contains(t, queue, "help recovery "+family)
	}
}

func TestEveryPageOpens(t *testing.T) {
	for _, topic := range manual.Names() {
		page, _, status := run(0, "help", "manual", topic)
		assert.Equal(t, invocation.ExitOK, status, topic)

		// Without "manual", the name opens the same page, or the help of a command with that name.
		short, _, status := run(0, "help", topic)
		assert.Equal(t, invocation.ExitOK, status, topic)
		assert.True(t, short == page || strings.Contains(short, "Usage:\n  lastwrite "+topic), topic)
	}
	for _, line := range []string{"help backup", "help report", "help mariadb", "help incus", "help manual README"} {
		_, stderr, status := run(0, strings.Fields(line)...)
		assert.Equal(t, invocation.ExitOK, status, stderr)
	}
}

// strip takes the colors out.
func strip(s string) string { return regexp.MustCompile("\x1b\\[[0-9;]*m").ReplaceAllString(s, "") }

// TestEveryFamilyHasAWalkThrough: what --system takes, help recovery takes.
func TestEveryFamilyHasAWalkThrough(t *testing.T) {
	var names []string
	for _, s := range systems.All() {
		names = append(names, s.Name())
	}
	assert.ElementsMatch(t, names, manual.Families())
}

func TestHelp(t *testing.T) {
	stdout, _, status := run(0, "help", "analyze")
	assert.Equal(t, invocation.ExitOK, status)
	assert.Contains(t, stdout, "--fail-on")
	assert.Contains(t, stdout, "--help")
	stdout, _, status = run(0, "help")
	assert.Equal(t, invocation.ExitOK, status)
	assert.Contains(t, stdout, "help recovery galera")
	upper, _, status := run(0, "help", "recovery", "Galera")
	assert.Equal(t, invocation.ExitOK, status)
	assert.Contains(t, upper, "Recover a Galera cluster")

	tests := []struct{ args, want string }{
		{"help nonsense", `unknown command or topic "nonsense"; see: lastwrite help`},
		{"help analyze nonsense", `unknown command or topic "analyze nonsense"`},
		{"help recovery postgres", `no recovery guide for "postgres"; available: cowsql, galera, manticore, wesql`},
		{"help recovery galera wesql", "one family: lastwrite help recovery galera"},
	}
	for _, tt := range tests {
		stdout, stderr, status := run(0, strings.Fields(tt.args)...)
		assert.Equal(t, invocation.ExitUsage, status, tt.args)
		assert.Empty(t, stdout, tt.args)
		assert.Contains(t, stderr, tt.want, tt.args)
	}
}

// TestHelpFits: help is read on terminals of 80 columns, and has an example of
// every command that takes arguments.
func TestHelpFits(t *testing.T) {
	root := command.Root(invocation.Env{Stdout: io.Discard, Stderr: io.Discard, Getenv: func(string) string { return "" }})
	for _, c := range root.Commands() {
		stdout, stderr, status := run(0, "help", c.Name())
		assert.Equal(t, invocation.ExitOK, status, c.Name())
		assert.Empty(t, stderr, c.Name())
		for line := range strings.Lines(stdout) {
			assert.LessOrEqual(t, len([]rune(strings.TrimSuffix(line, "\n"))), 80, "%s: %s", c.Name(), line)
		}
		assert.NotRegexp(t, `(?m)^ +(-., )?--[a-z-]+ (string|int|uint)`, stdout, "a flag of %s says nothing about its value", c.Name())
		if strings.Contains(c.Use, " ") {
			assert.Regexp(t, "\nExamples:\n  (sudo )?lastwrite ", stdout, c.Name())
			assert.Less(t, strings.Index(stdout, "\nExamples:\n"), strings.Index(stdout, "\nFlags:\n"), c.Name())
		}
	}
	stdout, _, _ := run(0)
	for line := range strings.Lines(stdout) {
		assert.LessOrEqual(t, len([]rune(strings.TrimSuffix(line, "\n"))), 80, line)
	}
	narrow, _, _ := run(40, "help", "diff")
	_, flags, _ := strings.Cut(narrow, "\nFlags:\n")
	for line := range strings.Lines(flags) {
		assert.LessOrEqual(t, len([]rune(strings.TrimSuffix(line, "\n"))), 50, line)
	}
	assert.NotContains(t, narrow, "--lost", "what changes nothing is not listed")
}

var (
	blocks     = regexp.MustCompile("(?ms)^```[a-z]*\n(.*?)^```$")
	blockLine  = regexp.MustCompile("(?m)^ *(?:\\$ |sudo \\S*?)?(lastwrite [^\n]*)$")
	inlineCode = regexp.MustCompile("`(lastwrite [^`\n]+)`")
	comment    = regexp.MustCompile(`\s+#.*$`)
	word       = regexp.MustCompile(`"[^"]*"|'[^']*'|[^\s"']+`)
)

// TestCommandLinesInPages: every command line that a page shows is one that
// the program takes.
func TestCommandLinesInPages(t *testing.T) {
	seen := 0
	for _, dir := range []string{"..", ".", "dev", "recovery", "findings", "messages"} {
		pages := os.DirFS("../../../docs/" + dir)
		names, err := fs.Glob(pages, "*.md")
		require.NoError(t, err)
		for _, name := range names {
			data, err := fs.ReadFile(pages, name)
			require.NoError(t, err)
			for _, block := range blocks.FindAllString(string(data), -1) {
				for _, m := range blockLine.FindAllStringSubmatch(strings.ReplaceAll(block, "\\\n", ""), -1) {
					seen++
					assert.NoError(t, parses(m[1], true), "%s/%s: %s", dir, name, m[1])
				}
			}
			for _, m := range inlineCode.FindAllStringSubmatch(string(data), -1) {
				assert.NoError(t, parses(m[1], false), "%s/%s: %s", dir, name, m[1])
			}
		}
	}
	assert.Greater(t, seen, 15)
	assert.Error(t, parses("lastwrite analyse n1", true))
	assert.Error(t, parses("lastwrite plan n1 --no-such-flag", false))
	assert.Error(t, parses("lastwrite repair --out OUT", true))
}

// parses reports whether a command line is one that the program takes. What is
// mentioned inside a sentence may leave its arguments out.
func parses(line string, whole bool) error {
	line, _, _ = strings.Cut(comment.ReplaceAllString(line, ""), " | ")
	var args []string
	for _, w := range word.FindAllString(line, -1)[1:] {
		if w == "N" { // stands for a number
			w = "1"
		}
		args = append(args, strings.Trim(w, `"'`))
	}
	root := command.Root(invocation.Env{Stdout: io.Discard, Stderr: io.Discard, Getenv: func(string) string { return "" }})
	root.InitDefaultHelpCmd()
	root.InitDefaultCompletionCmd()
	cmd, rest, err := root.Find(args)
	if err != nil {
		return err
	}
	cmd.InitDefaultHelpFlag()
	if err := cmd.ParseFlags(rest); err != nil {
		return err
	}
	if !whole {
		return nil
	}
	return cmd.ValidateArgs(cmd.Flags().Args())
}

func TestTheRulesOfTheNightlyCheckFitOneScreen(t *testing.T) {
	page, _, _ := run(80, "help", "manual", "verify")
	_, rules, _ := strings.Cut(strip(page), "\nAges and changes\n")
	rules, _, hasEnd := strings.Cut(rules, "\nSetting the ages\n")
	require.True(t, hasEnd)
	assert.LessOrEqual(t, strings.Count("Ages and changes\n"+rules, "\n"), 24, rules)
}
