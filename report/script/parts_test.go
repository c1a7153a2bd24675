package script

import (
	"bytes"
	"io/fs"
	"maps"
	"math/rand/v2"
	"os/exec"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/fixtures"
)

var (
	stepFeatures = strings.Fields("repaired loses raft_log kills together turns checks stops disables forms " +
		"forming_stop ordered_stops edits directories manual compared bystanders placeholders")
	optionalSettings = strings.Fields("donors start_only rewritten_by_stop rewritten_by_edit lost_nodes most_members needed_space decisions lost_warning")
)

func allSources(t *testing.T) (text string) {
	files, err := fs.Glob(sources, "*.sh")
	require.NoError(t, err)
	for _, file := range files {
		text += source(strings.TrimSuffix(file, ".sh"))
	}
	return text
}

func systemdGalera() features {
	return environmentFeatures([]analyze.Site{{Probe: &analyze.Probe{Units: "db", Protocol: analyze.GaleraProtocol}}})
}

// TestConditionsNameFeatures: a misspelled feature would silently remove its code from every script.
func TestConditionsNameFeatures(t *testing.T) {
	known := slices.Concat(stepFeatures, optionalSettings, slices.Collect(maps.Keys(systemdGalera())))
	for _, m := range regexp.MustCompile(`#\[(?:if )?(.*)\]`).FindAllStringSubmatch(allSources(t), -1) {
		for _, name := range identifier.FindAllString(m[1], -1) {
			assert.True(t, name == "end" || slices.Contains(known, name) || source(name) != "", m[0])
		}
	}
}

// TestEnginesAreComplete: with no, all and random features of a plan, a script is valid shell, defines
// each function that it calls once, reads no setting that it lacks, and has no code of another environment.
func TestEnginesAreComplete(t *testing.T) {
	functions := map[string]bool{}
	for _, m := range definition.FindAllStringSubmatch(allSources(t), -1) {
		functions[m[1]] = strings.Contains(m[1], "_") // other names are also words of messages
	}
	environments := map[string]analyze.Site{ // by a word that only their code has
		"unit_property": {Probe: &analyze.Probe{Units: "db"}}, "release_containers": {Users: "docker ps", Probe: &analyze.Probe{Engine: "docker"}},
		"observe_snap": {Probe: &analyze.Probe{Running: "snap"}}, "is_managed": {Kind: "pacemaker", Probe: &analyze.Probe{}},
		"kubectl": {Volume: &analyze.Volume{}, Probe: &analyze.Probe{}},
	}
	random := rand.New(rand.NewPCG(1, 2))
	for _, own := range slices.Sorted(maps.Keys(environments)) {
		for _, protocol := range []analyze.Protocol{"", analyze.GaleraProtocol, analyze.IncusProtocol, analyze.ManticoreProtocol, "snap_client"} {
			for round := range fixtures.ByTier(2, 10) {
				environments[own].Probe.Protocol = protocol
				uses := environmentFeatures([]analyze.Site{environments[own]})
				for _, name := range slices.Concat(stepFeatures, optionalSettings) {
					uses[name] = round == 1 || round > 1 && random.IntN(2) == 0
				}
				uses["restore"] = uses["hosts"] && round%2 == 1 // pods have no script for it
				engine := assemble(uses)
				assertValidShell(t, engine, uses)
				words := slices.Compact(slices.Sorted(slices.Values(identifier.FindAllString(comment.ReplaceAllString(engine, ""), -1))))
				for _, word := range words {
					if functions[word] {
						require.Equal(t, 1, strings.Count(engine, "\n"+word+"() "), "definitions of %s in %v", word, uses)
					}
					require.True(t, uses[word] || !slices.Contains(optionalSettings, word), "%s is read in %v", word, uses)
				}
				for word := range environments {
					require.Equal(t, word == own, slices.Contains(words, word), "%s in %v", word, uses)
				}
			}
		}
	}
}

func assertValidShell(t *testing.T, engine string, uses features) {
	if runtime.GOOS == "windows" {
		return
	}
	cmd := exec.CommandContext(t.Context(), "sh", "-n")
	cmd.Stdin = strings.NewReader(engine)
	out, err := cmd.CombinedOutput()
	require.NoError(t, err, "%s in %v", out, uses)
}

// TestHeaderAgreesWithCode: the header announces a kind of change exactly if the engine has its code.
func TestHeaderAgreesWithCode(t *testing.T) {
	changes := map[string]string{"SIGKILL": `eval "$(kill_line`, "hold each unit": "AssertPathExists", "delete the backups": `rm -rf "$original"`}
	uses := systemdGalera()
	for _, next := range []string{"checks", "stops", "edits", "kills"} {
		uses[next] = true
		var header bytes.Buffer
		listChanges(&header, uses)
		for announcement, code := range changes {
			assert.Equal(t, strings.Contains(header.String(), announcement), strings.Contains(assemble(uses), code), "%s after %s", announcement, next)
		}
	}
}

// In a background job of the shell of macOS, "command PROGRAM" replaces the shell.
func TestCommandRunsProgramsOnlyInASubshell(t *testing.T) {
	assert.Empty(t, regexp.MustCompile(`.*[^(]command -p.*`).FindAllString(allSources(t), -1))
}
