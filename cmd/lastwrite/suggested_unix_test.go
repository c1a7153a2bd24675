//go:build unix

package main

import (
	"bytes"
	"encoding/json"
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/fixtures"
)

var suggestedCases = flag.String("suggested-cases", "", "run TestSuggestedCommands on the unpacked cases in this directory instead")

// TestSuggestedCommands types every lastwrite command that an answer suggests, and those of
// the answers that they lead to, for the directories and for one bundle of each. None may be rejected as invalid.
func TestSuggestedCommands(t *testing.T) {
	fixtures.FullTier(t)
	t.Parallel()
	run := func(name string, dir func(*testing.T) string) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			nodes, err := filepath.Glob(filepath.Join(dir(t), "*"))
			require.NoError(t, err)
			followAnswers(t, "lastwrite analyze "+recovery.Words(nodes), map[string]bool{})
			if bundles := bundleEach(t, nodes); bundles != nil {
				followAnswers(t, "lastwrite analyze "+recovery.Words(bundles), map[string]bool{})
			}
		})
	}
	if *suggestedCases != "" {
		dirs, err := filepath.Glob(filepath.Join(*suggestedCases, "*"))
		require.NoError(t, err)
		for _, dir := range dirs {
			run(filepath.Base(dir), func(*testing.T) string { return dir })
		}
		return
	}
	for _, family := range []string{"cowsql", "galera", "manticore", "wesql"} {
		for _, name := range fixtures.Sample(fixtures.Cases(family), 2) {
			run(family+"/"+name, func(t *testing.T) string { return fixtures.Open(t, family, name).Dir })
		}
		for _, name := range fixtures.Sample(fixtures.FieldCases(family), 1) {
			run("field/"+family+"/"+name, func(t *testing.T) string { return fixtures.Field(t, family, name).Dir })
		}
	}
	run("a new member", func(t *testing.T) string {
		return fixtures.Open(t, "wesql-synthetic", "data-node-lost").Dir
	})
	run("a redo log that only the old release can apply", func(t *testing.T) string {
		return fixtures.Field(t, "galera", "crashed-then-started-by-newer-server").Dir
	})
	run("a pod that is known only by its ordinal", func(t *testing.T) string {
		return fixtures.Field(t, "galera", "percona-operator-first-pod-empty").Dir
	})
}

// bundleEach returns one bundle for each path, or nil if a path holds no node.
func bundleEach(t *testing.T, paths []string) (bundles []string) {
	dir := t.TempDir()
	for _, p := range paths {
		file := filepath.Join(dir, filepath.Base(p)+".tar.zst")
		_ = exec.CommandContext(t.Context(), "lastwrite", "bundle", p, "-o", file).Run() // it also fails with a bundle
		if _, err := os.Stat(file); err != nil {
			return nil
		}
		bundles = append(bundles, file)
	}
	return bundles
}

func followAnswers(t *testing.T, analysis string, seen map[string]bool) {
	var report struct{ Clusters []analyze.Cluster }
	if seen[analysis] = true; !assert.NoError(t, json.Unmarshal(typeCommand(t, t.TempDir(), analysis+" -o json"), &report), analysis) {
		return
	}
	for _, c := range report.Clusters {
		lines := slices.Clone(c.Answer.Save)
		for _, command := range c.Answer.Inspect {
			lines = append(lines, command.Run)
		}
		for _, step := range slices.Concat(c.Answer.Now, c.Answer.Then) {
			if step.Node == "" { // the others need the files of a host
				lines = append(lines, step.Run)
			}
		}
		if len(c.Plans) > 0 {
			lines = append(lines, c.Plans[0].Script, c.Plans[0].Repair)
		}
		dir := t.TempDir()
		for _, line := range lines {
			switch {
			case !strings.HasPrefix(line, "lastwrite "), seen[line]:
			case strings.Contains(line, "=DIRECTORY"), strings.HasSuffix(line, " BACKUP"), strings.HasPrefix(line, "lastwrite bundle "): // the case lacks that data
			case strings.HasPrefix(line, "lastwrite analyze ") && c.Answer.Now[0].Node != "": // of the bundles that the first step makes
			case strings.HasPrefix(line, "lastwrite analyze "):
				followAnswers(t, line, seen)
			default:
				typeCommand(t, dir, line)
			}
		}
	}
}

func typeCommand(t *testing.T, dir, line string) []byte {
	var stderr bytes.Buffer
	sh := exec.CommandContext(t.Context(), "sh", "-c", line)
	sh.Dir, sh.Stderr = dir, &stderr
	out, _ := sh.Output()
	assert.Contains(t, []int{0, 1, 4}, sh.ProcessState.ExitCode(), "%s\n%s", line, &stderr)
	return out
}
