//go:build trials

package backups

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const (
	acceptedFile    = "lastwrite-accepted.txt"
	onlyForRemovals = "sound, failed, only for an intended and unlogged drop or purge"
)

// accept requires that the printed lines silence the alarms of a sound folder, and hide no later fault.
func (c *siteTrial) accept(f *siteFolder, root, screen string) {
	t, lines := f.site.t, f.acceptingLines(c.program, root)
	if !assert.NotEmpty(t, lines, "%s: no line accepts the alarm\n%s", root, screen) {
		c.counts["sound, failed, no line printed"]++
		return
	}
	for _, line := range lines {
		assert.Contains(t, screen, line, "%s: the screen lacks a line of the JSON", root)
	}
	if !slices.ContainsFunc(lines, func(line string) bool { return !f.isAboutUnloggedRemoval(line) }) {
		c.counts[onlyForRemovals]++
	}

	if status, after := f.verifyAccepted(c.program, root, lines); !assert.Zero(t, status, "%s with %q\n%s", root, lines, after) {
		c.counts["sound, failed, not silenced"]++
		return
	}
	c.counts["sound, failed, silenced"]++

	for i, later := range f.later {
		laterRoot := fmt.Sprintf("%s-later-%d", root, i)
		later.write(laterRoot)
		if later.harm(laterRoot) == nil {
			c.counts["later faults, harmless"]++
			continue
		}

		c.counts["later faults"]++
		status, after := later.verifyAccepted(c.program, laterRoot, lines)
		if !assert.NotZero(t, status, "%s: %q hides: %s\n%s", laterRoot, lines, later.cause, after) {
			c.counts["later faults, hidden"]++
		}
	}
}

// failsByChance reports whether a faulty folder passes with the lines that are printed for the same folder without the fault.
func (c *siteTrial) failsByChance(f *siteFolder, root string) bool {
	if f.twin == nil {
		return false
	}
	f.twin.write(root + "-twin")
	defer os.RemoveAll(root + "-twin")

	lines := f.twin.acceptingLines(c.program, root+"-twin")
	if len(lines) == 0 {
		return false
	}
	status, _ := f.verifyAccepted(c.program, root, lines)
	return status == 0
}

// acceptingLines reads the documented keys, so that the trial also runs other builds.
func (f *siteFolder) acceptingLines(program, root string) (lines []string) {
	var result struct {
		Backups struct {
			Series []struct {
				Alarms []struct {
					Accept []string `json:"accept"`
				} `json:"alarms"`
			} `json:"series"`
		} `json:"backups"`
	}
	_, out := f.verify(program, root, "-o", "json")
	require.NoError(f.site.t, json.Unmarshal([]byte(out), &result), out)

	for _, series := range result.Backups.Series {
		for _, alarm := range series.Alarms {
			lines = append(lines, alarm.Accept...)
		}
	}
	return lines
}

func (f *siteFolder) verifyAccepted(program, root string, lines []string) (status int, screen string) {
	name := filepath.Join(root, acceptedFile)
	f.site.writeDated(name, []byte(strings.Join(lines, "\n")+"\n"), f.last)
	defer os.Remove(name)
	return f.verify(program, root)
}

// isAboutUnloggedRemoval ignores the separators of words, which the name of a job may change.
func (f *siteFolder) isAboutUnloggedRemoval(line string) bool {
	plain := strings.NewReplacer("_", "-").Replace
	return slices.ContainsFunc(f.unloggedRemovals(), func(name string) bool { return strings.Contains(plain(line), plain(name)) })
}
