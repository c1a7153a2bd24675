package main

import (
	"flag"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/fixtures"
)

var update = flag.Bool("update", false, "rewrite the outputs in the documents")

// A console block of a document is a command after "$ " and what it prints. A
// line of the command that ends in a backslash goes on in the next one. Lines of
// three dots, with or without brackets, stand for any number of lines that are left out.
var console = regexp.MustCompile("(?ms)^```console\n\\$ ((?:[^\n]*\\\\\n)*[^\n]*)\n(.*?)^```$")

// A command of the tutorial that does not end with status 0 says so in a comment.
var statusComment = regexp.MustCompile(`# exit status (\d+)$`)

// documents are the pages whose console blocks must be true. They are run from
// the root of the repository.
var documents = []string{"docs/json.md", "docs/verify.md", "docs/report.md", "docs/scripting.md"}

// walkThroughs are pages whose blocks build on one another and write files.
// They are run in a directory of their own beside fixtures.
var walkThroughs = []string{"docs/recovery/cowsql.md", "docs/recovery/manticore.md", "docs/recovery/wesql.md"}

// transcripts are pages whose blocks run on a terminal, beside the unpacked files of an archive below fixtures.
var transcripts = []struct{ page, archive string }{
	{"docs/encryption.md", "harms/galera/power-cut-encrypted/nodes.tar.zst"},
	{"docs/get-rows-back.md", "cases/backups/table-from-logs-in-the-default-format/nodes.tar.zst"},
	{"docs/restore-backup.md", "sample/backup-folder.tar.zst"},
	{"docs/send-ticket.md", "galera/all-killed-under-load/nodes.tar.zst"},
	{"docs/verify-nightly.md", "cases/backups/newest-dump-lacks-a-database/nodes.tar.zst"},
}

// The tutorial runs in an empty directory, and $SOURCE has only the files that the packages install.
const tutorial = "docs/tutorial.md"

const repository = "../.."

// TestDocuments runs every console block, and compares its status and its output.
func TestDocuments(t *testing.T) {
	fixtures.FullTier(t)
	for _, name := range slices.Concat(documents, walkThroughs) {
		dir := repository
		if slices.Contains(walkThroughs, name) {
			dir = besideFixtures(t)
		}
		runBlocks(t, name, dir, runLine)
	}

	t.Run("transcripts", func(t *testing.T) {
		fixtures.Program(t, "zstd")
		for _, tt := range transcripts {
			dir := t.TempDir()
			out, err := exec.CommandContext(t.Context(), "tar", "-C", dir, "-xf", filepath.Join(repository, "fixtures", tt.archive)).CombinedOutput()
			require.NoError(t, err, string(out))
			runBlocks(t, tt.page, dir, runOnTerminal)
		}
	})

	t.Run("tutorial", func(t *testing.T) {
		fixtures.Program(t, "zstd")
		installed := t.TempDir()
		out, err := exec.CommandContext(t.Context(), fixtures.Program(t, "bash"), filepath.Join(repository, ".ci", "copy-docs"), installed).CombinedOutput()
		require.NoError(t, err, string(out))
		t.Setenv("SOURCE", installed)
		runBlocks(t, tutorial, t.TempDir(), runOfTutorial)
	})
}

// runOfTutorial skips the lines of the private server where MariaDB is not installed.
func runOfTutorial(t *testing.T, dir, line string) (printed []string, status int) {
	t.Helper()
	if strings.HasPrefix(line, "sh ") || strings.HasPrefix(line, "mariadb ") {
		fixtures.Program(t, "mariadb-install-db")
	}
	return runOnTerminal(t, dir, line)
}

func TestTutorialHasNoUntestedBlock(t *testing.T) {
	content, err := os.ReadFile(filepath.Join(repository, tutorial))
	require.NoError(t, err)
	assert.NotContains(t, console.ReplaceAllString(string(content), ""), "```")
}

// runBlocks runs the console blocks of a page in dir, in their order.
func runBlocks(t *testing.T, name, dir string, run func(t *testing.T, dir, line string) ([]string, int)) {
	t.Helper()
	file := filepath.Join(repository, filepath.FromSlash(name))
	content, err := os.ReadFile(file)
	require.NoError(t, err)
	blocks := console.FindAllStringSubmatch(string(content), -1)
	require.NotEmpty(t, blocks, name)
	page := string(content)
	for _, block := range blocks {
		t.Run(name+"/"+block[1], func(t *testing.T) {
			printed, status := run(t, dir, block[1])
			assert.Contains(t, allowedStatuses(name, block[1]), strconv.Itoa(status), "exit status")

			excerpt, ok := cut(printed, lines(block[2]))
			if *update && ok {
				shown := strings.TrimPrefix(strings.Join(excerpt, "\n")+"\n", "\n") // cp prints nothing
				page = strings.Replace(page, block[0], "```console\n$ "+block[1]+"\n"+shown+"```", 1)
				return
			}
			require.True(t, ok, "the first and the last line of each part must be in the output:\n%s", strings.Join(printed, "\n"))
			if d := cmp.Diff(lines(block[2]), excerpt); d != "" {
				t.Errorf("not what is printed (go test ./cmd/lastwrite -run TestDocuments -update):\n%s", d)
			}
		})
	}
	if *update {
		require.NoError(t, os.WriteFile(file, []byte(page), 0o644))
	}
}

// allowedStatuses returns the exact status for the tutorial. On other pages a command only has to complete.
func allowedStatuses(page, line string) []string {
	if m := statusComment.FindStringSubmatch(line); m != nil {
		return m[1:]
	}
	if page == tutorial {
		return []string{"0"}
	}
	return []string{"0", "1", "4"}
}

// besideFixtures makes a directory from which the fixtures are to be seen as
// from the root of the repository.
func besideFixtures(t *testing.T) string {
	t.Helper()
	fixtures, err := filepath.Abs(filepath.Join(repository, "fixtures"))
	require.NoError(t, err)
	dir := t.TempDir()
	if err := os.Symlink(fixtures, filepath.Join(dir, "fixtures")); err != nil {
		t.Skipf("there are no symbolic links here: %v", err)
	}
	return dir
}

// output returns the lines that a command prints, which must complete.
func output(t *testing.T, dir, line string) []string {
	t.Helper()
	printed, status := runLine(t, dir, line)
	require.Contains(t, []int{invocation.ExitOK, invocation.ExitFindings, invocation.ExitIncomplete}, status, line)
	return printed
}

// runLine runs a line of shell in dir with the program on the path.
func runLine(t *testing.T, dir, line string) (printed []string, status int) {
	t.Helper()
	line = strings.ReplaceAll(line, "go run ./cmd/lastwrite", "lastwrite")
	if strings.HasPrefix(line, "jq ") || strings.Contains(line, "| jq ") {
		fixtures.Program(t, "jq")
	}
	sh, err := exec.LookPath("sh")
	if err != nil {
		t.Skip("there is no shell here")
	}
	cmd := exec.Command(sh, "-c", line)
	cmd.Dir = dir
	cmd.Stderr = t.Output()
	out, err := cmd.Output()
	require.NotNil(t, cmd.ProcessState, "%s: %v", line, err)
	return lines(string(out)), cmd.ProcessState.ExitCode()
}

// runOnTerminal is runLine on a pseudo-terminal of 80 columns, which shows standard error too. TERM=dumb turns off colors, progress and the pager.
func runOnTerminal(t *testing.T, dir, line string) (printed []string, status int) {
	t.Helper()
	fixtures.Linux(t)
	if !hasTerminals() {
		t.Skip("there are no pseudo-terminals here")
	}

	cmd := exec.CommandContext(t.Context(), fixtures.Program(t, "script"), "--quiet", "--return", "--command", "stty cols 80 -onlcr; "+line, os.DevNull)
	cmd.Dir = dir
	cmd.Env = append(cmd.Environ(), "SHELL=/bin/sh", "TERM=dumb", "TZ=UTC") // backups record their times without a zone
	cmd.Stderr = t.Output()
	out, err := cmd.Output()
	require.NotNil(t, cmd.ProcessState, "%s: %v", line, err)
	return lines(string(out)), cmd.ProcessState.ExitCode()
}

func lines(s string) []string { return strings.Split(strings.TrimSuffix(s, "\n"), "\n") }

func isDots(line string) bool { return line == "..." || line == "[...]" }

// cut takes the parts of an excerpt from what was printed. What is in front
// of the first line of dots is the beginning, as many lines of it; without dots
// it is everything. Every other part begins with the printed line that is its
// first, and ends with the next one that is its last.
func cut(printed, excerpt []string) (out []string, ok bool) {
	n := slices.IndexFunc(excerpt, isDots)
	if n < 0 {
		return printed, true
	}
	n = min(n, len(printed))
	out, printed, excerpt = slices.Clone(printed[:n]), printed[n:], excerpt[n:]
	for len(excerpt) > 0 {
		if isDots(excerpt[0]) {
			out, excerpt = append(out, excerpt[0]), excerpt[1:]
			continue
		}
		n := slices.IndexFunc(excerpt, isDots)
		if n < 0 {
			n = len(excerpt)
		}
		first := slices.Index(printed, excerpt[0])
		if first < 0 {
			return nil, false
		}
		last := first
		if n > 1 {
			length := slices.Index(printed[first+1:], excerpt[n-1])
			if length < 0 {
				return nil, false
			}
			last = first + 1 + length
		}
		out = append(out, printed[first:last+1]...)
		printed, excerpt = printed[last+1:], excerpt[n:]
	}
	return out, true
}

// TestManualNamesEveryCommand compares the table of commands with the program.
func TestManualNamesEveryCommand(t *testing.T) {
	content, err := os.ReadFile(filepath.Join(repository, "docs", "commands.md"))
	require.NoError(t, err)
	var want, got []string
	env := invocation.Env{Stdout: io.Discard, Stderr: io.Discard, Getenv: func(string) string { return "" }}
	for _, c := range command.Root(env).Commands() {
		if name := c.Name(); name != "man" && name != "version" {
			want = append(want, name)
		}
	}
	for _, m := range regexp.MustCompile("(?m)^\\| `([a-z]+)` \\|").FindAllStringSubmatch(string(content), -1) {
		got = append(got, m[1])
	}
	assert.ElementsMatch(t, want, got)
}
