package script

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/fixtures"
)

// TestFrequentHelpersStartNoProcess: each host calls them hundreds of times before the first write.
func TestFrequentHelpersStartNoProcess(t *testing.T) {
	pending := strings.Fields("quote name_nodes node locate read_note read_field subtract select_step place_step step_on find_target")

	for _, m := range definition.FindAllStringSubmatch(allSources(t), -1) {
		if at := slices.Index(pending, m[1]); at >= 0 {
			pending = slices.Delete(pending, at, at+1)
			assert.NotRegexp(t, `\$\([^(]|[^|] \| [a-z]|\b(cat|grep|sed)\b`, comment.ReplaceAllString(m[0], ""))
		}
	}
	assert.Empty(t, pending)
}

func TestQuotedTextStaysText(t *testing.T) {
	fixtures.Linux(t)
	texts := []string{"plain", "", "a b", "'", "''", "it's 'here'", `$(false) "x" \ * \'`, "two\nlines\n"}
	code := selectLines(source("engine"), features{}) + `for text; do quote "$text"; eval "printf '%s|' $quoted"; done`

	for _, shell := range fixtures.Shells() {
		words := strings.Fields(shell)
		if shell != "sh" {
			fixtures.Program(t, words[0])
		}

		out, err := exec.CommandContext(t.Context(), words[0], slices.Concat(words[1:], []string{"-c", code, "sh"}, texts)...).CombinedOutput()
		require.NoError(t, err, "%s", out)
		assert.Equal(t, strings.Join(texts, "|")+"|", string(out), shell)
	}
}

func TestCommandsPassAnyLoginShell(t *testing.T) {
	fixtures.Linux(t)
	texts := []string{"plain", "/*!100102 x */", `SELECT 'a', '\'', "\\", '%b\c\0101'`, "two\nlines", "$HOME `id` {a,b} ~ * ü"}
	command := "printf '%s|' " + recovery.Words(texts) + "; cat"

	for _, login := range []string{"sh", "tcsh", "fish", "zsh"} {
		for _, asUser := range []bool{false, true} {
			t.Run(fmt.Sprint(login, " as the user: ", asUser), func(t *testing.T) {
				if login != "sh" {
					fixtures.Program(t, login)
				}

				bin := t.TempDir()
				require.NoError(t, os.WriteFile(filepath.Join(bin, "id"), []byte("#!/bin/sh\necho 0\n"), 0o755))
				uses := features{"login": asUser}
				code := selectLines(source("engine"), uses) + selectLines(source("remote"), uses) +
					`connect() { "$login" -c "$2"; }; login=$1; echo input | as_root 1 "$2"`
				run := exec.CommandContext(t.Context(), "sh", "-c", code, "sh", login, command)
				run.Env = append(os.Environ(), "HOME="+bin, "PATH="+bin+":"+os.Getenv("PATH"))

				out, err := run.Output()
				require.NoError(t, err, "%s", out)
				assert.Equal(t, strings.Join(texts, "|")+"|input\n", string(out))
			})
		}
	}
}

func TestNamingNodesKeepsTheLocatedOne(t *testing.T) {
	_, out := runEngine(t, onSystemd("galera"), `
nodes() { node 1 db1 /a </dev/null; node 2 'db 2' /b </dev/null; }
which=1; nodes; name_nodes '2 1'; say "$node_names; $self $data"
which=2; nodes; say "$self $data"`)

	assert.Equal(t, "db 2, db1; db1 /a\ndb 2 /b", out)
}
