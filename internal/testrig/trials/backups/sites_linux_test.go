//go:build trials

package backups

import (
	"cmp"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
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

const zoneOfSites = "Europe/Berlin"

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
	trial.assertGoals(t)
}

// assertGoals compares the counts with the goals. The small round has too few folders for rates, so it pins its results.
func (c *siteTrial) assertGoals(t *testing.T) {
	if *siteCount == 0 {
		assert.Equal(t, c.counts[onlyForRemovals], c.counts["sound, failed"], "only an unlogged drop or purge may fail a sound folder")
		assert.Zero(t, c.counts["faulty, passed"], "each faulty folder has to fail")
		return
	}

	assert.LessOrEqual(t, 100*c.counts["faulty, passed"], 2*c.counts["faulty"], "98 % of the faulty folders have to fail")
	assert.LessOrEqual(t, 100*c.counts["sound, failed"], 3*c.counts["sound"], "at most 3 % of the sound folders may fail")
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
	if *siteCount == 0 { // the other layouts keep more weeks, whose restores are slow
		rotations = rotations[:6]
	}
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
	c.compareChoice(f, root, status)
	if status != 0 && harm != nil && c.failsByChance(f, root) {
		c.counts["faulty, failed only by a false alarm"]++
		c.counts["faulty, failed only by a false alarm: "+why]++
	}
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

// verify runs the check as a user does.
func (f *siteFolder) verify(program, root string, more ...string) (status int, screen string) {
	status, screen, _ = f.site.execute(program, append([]string{"verify", root, "--as-of", f.checkedAt.Format(time.RFC3339)}, more...)...)
	return status, screen
}

func (s *agedSite) execute(program string, args ...string) (status int, stdout, stderr string) {
	var complaints strings.Builder
	cmd := exec.CommandContext(s.t.Context(), program, args...)
	cmd.Env, cmd.Stderr = append(os.Environ(), "TZ="+zoneOfSites), &complaints
	out, err := cmd.Output()
	require.NotNil(s.t, cmd.ProcessState, "%v", err)
	return cmd.ProcessState.ExitCode(), string(out), complaints.String()
}

var chosenBackup = regexp.MustCompile(`(?m)^(?:--)? *backup {3,}(\S+)`)

// compareChoice requires that a restore of a folder without a fault takes the newest backup of shop. It may ask only if the check fails.
func (c *siteTrial) compareChoice(f *siteFolder, root string, checkStatus int) {
	if f.cause != "" {
		return
	}

	args := []string{"restore", root}
	if f.scope == eachDatabase {
		args = []string{"dump", "--table", "shop.*", root}
	}
	status, stdout, stderr := f.site.execute(c.program, args...)
	chosen := chosenBackup.FindStringSubmatch(stderr + stdout)
	if chosen == nil {
		c.counts["restore asks"]++
		assert.True(f.site.t, status != 0 && checkStatus != 0, "%s: status %d, and %d of the check\n%s", args, status, checkStatus, tail(stdout+stderr))
		return
	}

	c.counts["restore chooses"]++
	due := f.lastRun(f.last)
	newest := f.namesWhere(func(file storedFile) bool { return file.isBackup() && file.night == due && file.hasShop() })
	isChosen := func(name string) bool { return strings.HasPrefix(name, chosen[1]) }
	assert.True(f.site.t, slices.ContainsFunc(newest, isChosen), "%s takes %s instead of %s", args, chosen[1], newest)
}
