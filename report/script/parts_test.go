package script

import (
	"bytes"
	"io/fs"
	"maps"
	"os/exec"
	"path"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
)

func allSources(t *testing.T) (text string) {
	files, err := fs.Glob(sources, "engine/*.sh")
	require.NoError(t, err)
	for _, file := range files {
		text += source(strings.TrimSuffix(path.Base(file), ".sh"))
	}
	return text
}

var protocols = map[string][]analyze.Protocol{
	"galera": {analyze.GaleraProtocol, ""}, "cowsql": {analyze.IncusProtocol, "snap_client", ""}, "manticore": {analyze.ManticoreProtocol}, "wesql": {""},
}

func onSystemd(system string) features {
	return engineFeatures(system, []analyze.Site{{Probe: &analyze.Probe{Units: "db", Protocol: protocols[system][0]}}})
}

// TestConditionsNameFeatures: a misspelled feature would silently remove its code from every script.
func TestConditionsNameFeatures(t *testing.T) {
	known := slices.Collect(maps.Keys(onSystemd("galera")))
	for _, m := range regexp.MustCompile(`#\[(?:if )?(.*)\]`).FindAllStringSubmatch(allSources(t), -1) {
		for _, name := range identifier.FindAllString(m[1], -1) {
			assert.True(t, name == "end" || slices.Contains(known, name) || source(name) != "", m[0])
		}
	}
}

// TestEnginesAreComplete: for each family and environment, a script is valid shell, defines
// each function that it calls once, and has no code of another environment.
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
	for own, site := range environments {
		for system := range protocols {
			for _, site.Probe.Protocol = range protocols[system] {
				uses := engineFeatures(system, []analyze.Site{site})
				engine := assemble(uses)
				assertValidShell(t, engine, uses)
				words := slices.Compact(slices.Sorted(slices.Values(identifier.FindAllString(comment.ReplaceAllString(engine, ""), -1))))
				for _, word := range words {
					if functions[word] {
						require.Equal(t, 1, strings.Count(engine, "\n"+word+"() "), "definitions of %s in %v", word, uses)
					}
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

func TestHeaderAnnouncesTheChangesOfItsPlan(t *testing.T) {
	r := Recovery{Plan: &analyze.Plan{}}
	header := func() string {
		var b bytes.Buffer
		listChanges(&b, r.withPlanFeatures(onSystemd("galera")))
		return b.String()
	}

	for announcement, spec := range map[string]step.Step{
		"SIGKILL": {Kind: step.Stop}, "hold each unit": {Kind: step.Stop}, "delete the backups": {Object: step.Object{Files: []string{"f"}}},
	} {
		r.Plan.Commands = nil
		assert.NotContains(t, header(), announcement)
		r.Plan.Commands = []analyze.Command{{Spec: spec, Work: &analyze.Work{}}}
		assert.Contains(t, header(), announcement)
	}
}

// In a background job of the shell of macOS, "command PROGRAM" replaces the shell.
func TestCommandRunsProgramsOnlyInASubshell(t *testing.T) {
	assert.Empty(t, regexp.MustCompile(`.*[^(]command -p.*`).FindAllString(allSources(t), -1))
}
