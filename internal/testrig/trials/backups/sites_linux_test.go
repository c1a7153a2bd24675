//go:build trials

package backups

import (
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/testrig/build"
	"github.com/lastwrite/lastwrite/kit/prose"
)

var (
	siteCount = flag.Int("sites", 0, "number of sites that age for 60 nights, each with 48 folders or more (default: a small one, with a fixed seed)")
	sitesDir  = flag.String("sites-dir", "", "leave the folders of the sites in this directory, with their truth in truth.tsv")
)

const (
	zoneOfSites  = "Europe/Berlin"
	acceptedFile = "lastwrite-accepted.txt"
)

// A siteTrial counts the answers of the check.
type siteTrial struct {
	program, dir string
	counts       map[string]int
}

// TestAgeingSites runs verify without flags on the backup folders of sites that have lived for weeks. Real restores decide which are sound.
func TestAgeingSites(t *testing.T) {
	sites, foldersOfLayout, drawn := *siteCount, 6, *seed
	if sites == 0 {
		fixtures.FullTier(t)
		sites, foldersOfLayout, drawn = 1, 2, 172
	}
	if _, err := exec.LookPath("mariadb-backup"); err != nil || os.Geteuid() != 0 {
		t.Skip("needs MariaDB with mariadb-backup, and root")
	}
	t.Logf("seed %d", drawn)

	trial := &siteTrial{program: build.LocalProgramOr(t, *testedProgram), dir: cmp.Or(*sitesDir, scratch(t)), counts: map[string]int{}}
	for number := range sites {
		t.Run(fmt.Sprintf("%02d", number), func(t *testing.T) {
			s, planned := drawSite(t, rand.New(rand.NewPCG(drawn, uint64(number))), number, foldersOfLayout)
			s.dir = filepath.Join(trial.dir, fmt.Sprintf(".artifacts-%02d", number))
			require.NoError(t, os.MkdirAll(s.dir, 0o755))
			defer os.RemoveAll(s.dir)

			s.live(planned)
			for i, f := range planned {
				trial.judge(f, filepath.Join(trial.dir, fmt.Sprintf("%02d-%02d-%s", number, i, f.name)))
			}
		})
	}

	for _, what := range slices.Sorted(maps.Keys(trial.counts)) {
		t.Logf("%4d %s", trial.counts[what], what)
	}
	if *siteCount > 0 {
		assert.LessOrEqual(t, 100*trial.counts["faulty, passed"], 2*trial.counts["faulty"], "98 % of the faulty folders have to fail")
		assert.LessOrEqual(t, 100*trial.counts["sound, failed"], 3*trial.counts["sound"], "at most 3 % of the sound folders may fail")
	}
}

// drawSite plans a site and its folders, half of which get a fault. Every second site has binary logs, and every fourth takes physical backups.
func drawSite(t *testing.T, random *rand.Rand, number, foldersOfLayout int) (*agedSite, []*siteFolder) {
	zone, err := time.LoadLocation(zoneOfSites)
	require.NoError(t, err)

	// About a third of the sites see a change of the clocks.
	monday := time.Date(2026, 2, 9+7*random.IntN(34), 0, 0, 0, 0, zone)
	s := &agedSite{
		application: drawApplication(random, monday), t: t, contents: map[int]string{}, restored: map[string]error{},
		hour: oneOf(random, 1, 3, 4), hasLogs: number%2 == 0, logFormat: oneOf(random, "MIXED", "ROW"), hasBareDumps: random.IntN(3) == 0,
	}

	rotations := dumpRotations
	if number%4 == 3 {
		rotations = append(slices.Clone(rotations), chainRotation, chainRotation)
	}
	var planned []*siteFolder
	for _, r := range rotations {
		for i := range foldersOfLayout {
			planned = append(planned, drawSiteFolder(random, s, r, i%2 == 1))
		}
	}
	return s, planned
}

// judge compares the check of one folder with its real restore.
func (c *siteTrial) judge(f *siteFolder, root string) {
	t := f.site.t
	f.write(root)
	harm := f.harm(root)
	kind, why := prose.Either(harm == nil, "sound", "faulty"), f.describe(harm)
	if f.cause == "" && harm != nil {
		t.Errorf("%s has no fault, but %v", root, harm)
	}
	c.counts[kind]++
	c.record(f, root, kind, why)

	wrong := prose.Either(harm == nil, "sound, failed", "faulty, passed")
	if *controlProgram != "" {
		if status, _ := f.verify(*controlProgram, root); (status == 0) != (harm == nil) {
			c.counts["control: "+wrong]++
		}
	}

	status, screen := f.verify(c.program, root)
	if (status == 0) == (harm == nil) {
		return
	}
	c.counts[wrong]++
	c.counts[wrong+": "+why]++
	t.Logf("%s at %s is %s: %s, %v\n%s", root, f.checkedAt.Format(time.RFC3339), wrong, why, harm, screen[:min(len(screen), 700)])
	if harm == nil {
		c.accept(f, root, screen)
	}
}

// describe names the fault, or what could be taken for one.
func (f *siteFolder) describe(harm error) string {
	switch {
	case f.cause != "" && harm == nil:
		return "harmless " + string(f.cause)
	case f.cause != "":
		return string(f.cause) + prose.If(f.cause != ignoredTable && !f.hasWitness(), ", no earlier backup")
	case len(f.unloggedRemovals()) > 0:
		return "no fault, with an unlogged drop or purge"
	}
	return "no fault"
}

func (c *siteTrial) record(f *siteFolder, root, kind, why string) {
	table, err := os.OpenFile(filepath.Join(c.dir, "truth.tsv"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	require.NoError(f.site.t, err)
	defer table.Close()

	details := strings.Join(f.unloggedRemovals(), " ")
	if f.cause != "" {
		details = strings.TrimSpace(f.victim + " since " + f.site.runTime(f.since).Format(time.DateOnly))
	}
	_, err = fmt.Fprintf(table, "%s\t%s\t%s\t%s\t%s\n", filepath.Base(root), f.checkedAt.Format(time.RFC3339), kind, why, details)
	require.NoError(f.site.t, err)
}

// verify runs the check as a user does. Its screen is the standard output.
func (f *siteFolder) verify(program, root string, more ...string) (status int, screen string) {
	check := exec.CommandContext(f.site.t.Context(), program, append([]string{"verify", root, "--as-of", f.checkedAt.Format(time.RFC3339)}, more...)...)
	check.Env = append(os.Environ(), "TZ="+zoneOfSites)
	out, err := check.Output()
	require.NotNil(f.site.t, check.ProcessState, "%v", err)
	return check.ProcessState.ExitCode(), string(out)
}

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
		c.counts["sound, failed, only for an intended and unlogged drop or purge"]++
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
		if status, after := later.verifyAccepted(c.program, laterRoot, lines); !assert.NotZero(t, status, "%s: %q hides: %s\n%s", laterRoot, lines, later.cause, after) {
			c.counts["later faults, hidden"]++
		}
	}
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

func (f *siteFolder) isAboutUnloggedRemoval(line string) bool {
	return slices.ContainsFunc(f.unloggedRemovals(), func(name string) bool { return strings.Contains(line, name) })
}
