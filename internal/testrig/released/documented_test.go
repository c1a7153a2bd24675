package released

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/catalog"
	"github.com/lastwrite/lastwrite/internal/testrig/cli"
)

const repository = "../../../"

var (
	// A command line ends with its code span, its line, or the next command of the shell.
	commandLine = regexp.MustCompile("(?m)(?:`|\\$ |^ *|sudo )lastwrite ([a-z]+)(`|$| [^`|;&#\n]*)")
	shortForm   = regexp.MustCompile("`([a-z]+)( -[^`|;&#\n]*)`") // such as `verify --deep`
	scriptLine  = regexp.MustCompile("(?:`|bash |\\./)recover\\.sh( [^`|;&#\n]*)")
	flagName    = regexp.MustCompile(` (--[a-z][a-z-]*|-[a-z]\b)`)
	findingID   = regexp.MustCompile(`\bLW[A-Z]\d{3}\b`)
	keyTable    = regexp.MustCompile(`(?m)^\| key \|.*\n(?:\|.*\n)+`)
	keyColumn   = regexp.MustCompile("(?m)^\\| (`[^|]*) \\|")
	keyName     = regexp.MustCompile("[`.]([a-z][a-z0-9_]*)(?:\\[\\])?")
	jsonTag     = regexp.MustCompile(`(?:json:|\.record\(|jsonEncoder\(out, )"([a-z0-9_]+)`) // dump names its records without types
)

func readFile(t *testing.T, name string) []byte {
	t.Helper()
	data, err := os.ReadFile(name)
	require.NoError(t, err)
	return data
}

// readTree joins the files of the repository whose paths are wanted.
func readTree(t *testing.T, isWanted func(path string) bool) string {
	var text strings.Builder
	require.NoError(t, fs.WalkDir(os.DirFS(repository), ".", func(path string, e fs.DirEntry, err error) error {
		if err == nil && !e.IsDir() && isWanted(path) {
			text.Write(readFile(t, repository+path))
		}
		return err
	}))
	return text.String()
}

// isUserPage includes the rules that the manual links to. It excludes the upgrade steps, which have to name what is gone.
func isUserPage(path string) bool {
	isForContributors := strings.HasPrefix(path, "docs/dev/") && !strings.HasPrefix(path, "docs/dev/rules/")
	isManual := strings.HasPrefix(path, "docs/") && !isForContributors && path != "docs/upgrading.md"
	return path == "README.md" || isManual && strings.HasSuffix(path, ".md")
}

func isSource(path string) bool {
	isCode := slices.Contains([]string{".go", ".sql", ".sh"}, filepath.Ext(path))
	return isCode && !strings.HasSuffix(path, "_test.go") && !strings.HasPrefix(path, "internal/testrig/")
}

// captured returns the first group of each match, or else all of it, sorted and without repetitions.
func captured(pattern *regexp.Regexp, text string) (names []string) {
	for _, match := range pattern.FindAllStringSubmatch(text, -1) {
		names = append(names, match[min(1, len(match)-1)])
	}
	return slices.Compact(slices.Sorted(slices.Values(names)))
}

// documentedFlags returns the flags that the pages show with each command.
func documentedFlags(pages string, commands []string) map[string]string {
	flags := map[string]string{}
	for _, line := range commandLine.FindAllStringSubmatch(pages, -1) {
		isSentence := !strings.ContainsAny(line[0][:1], "`$") && !slices.Contains(commands, line[1])
		if !isSentence {
			flags[line[1]] += line[2]
		}
	}
	for _, line := range shortForm.FindAllStringSubmatch(pages, -1) {
		if slices.Contains(commands, line[1]) {
			flags[line[1]] += line[2]
		}
	}
	return flags
}

func TestProgramHasTheDocumentedNames(t *testing.T) {
	pages, source := readTree(t, isUserPage), readTree(t, isSource)

	t.Run("commands and flags", func(t *testing.T) {
		_, offered, _ := cli.Run(t, "__complete", "")
		commands := captured(regexp.MustCompile(`(?m)^[a-z]+`), string(offered))
		isRefused := func(command, flag string) bool {
			_, _, stderr := cli.Run(t, command, flag, "1", "--help")
			return regexp.MustCompile(`unknown (shorthand )?flag`).MatchString(stderr)
		}
		require.True(t, isRefused("analyze", "--no-such-flag"))

		documented := documentedFlags(pages, commands)
		require.Contains(t, documented["verify"], " --max-backup-age")
		for command, arguments := range documented {
			assert.Contains(t, commands, command)
			for _, flag := range captured(flagName, arguments) {
				assert.False(t, isRefused(command, flag), "lastwrite %s %s", command, flag)
			}
		}
	})

	t.Run("arguments of recover.sh", func(t *testing.T) {
		script := filepath.Join(t.TempDir(), "recover.sh")
		status, _, stderr := cli.Run(t, "plan", repository+"fixtures/harms/galera/joint-start-has-no-floor/nodes.tar.zst", "-o", script)
		require.Zero(t, status, stderr)
		arms := captured(regexp.MustCompile(`(?m)^\s*([a-z| -]+)\)`), string(readFile(t, script)))
		accepted := strings.Fields(strings.ReplaceAll(strings.Join(arms, " "), "|", " "))

		documented := captured(regexp.MustCompile(`(?m)^ ([a-z-]+)`), strings.Join(captured(scriptLine, pages), "\n"))
		documented = append(documented, captured(flagName, strings.Join(captured(scriptLine, pages), ""))...)
		require.Contains(t, documented, "cleanup")
		assert.Subset(t, accepted, documented)
	})

	t.Run("pages that the docs and messages name", func(t *testing.T) {
		topics := captured(regexp.MustCompile(`lastwrite help ((?:manual |recovery )?[a-z-]+)`), pages+source)
		require.NotEmpty(t, topics)
		for _, topic := range topics {
			status, _, stderr := cli.Run(t, strings.Fields("help "+topic)...)
			assert.Zero(t, status, "lastwrite help %s: %s", topic, stderr)
		}
	})

	t.Run("finding IDs", func(t *testing.T) {
		var present []string
		for _, entry := range catalog.All() {
			present = append(present, entry.ID)
		}
		assert.Equal(t, present, captured(findingID, pages))
	})

	// TestPublished compares the report's schema with its types. This covers the tables of all formats.
	t.Run("JSON keys", func(t *testing.T) {
		tables := captured(keyTable, string(readFile(t, repository+"docs/json-keys.md")))
		columns := captured(keyColumn, strings.Join(tables, ""))
		documented, present := captured(keyName, strings.Join(columns, " ")), captured(jsonTag, source)
		require.Contains(t, documented, "object_losses")
		for _, key := range documented {
			assert.True(t, slices.Contains(present, key), "no type has the key %s", key)
		}
	})
}
