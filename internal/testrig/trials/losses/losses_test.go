//go:build trials

package losses

import (
	"cmp"
	"flag"
	"fmt"
	"hash/fnv"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"text/tabwriter"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/testrig/build"
)

var (
	programFlag = flag.String("program", "", "the lastwrite to test (default: build it)")
	seed        = flag.Uint64("seed", 1, "selects the damages, and the order of the cases")
	draws       = flag.Int("draws", 0, "damage every stored case this many times (default: only the sample of CI)")
	budget      = flag.Duration("budget", 0, "start no further case after this time")
	keep        = flag.String("keep", filepath.Join(os.TempDir(), "lastwrite-failed-trials"), "the `directory` for the inputs of false claims")
)

// sample has the cases that CI damages, each with its draws. With seed 1, the commented ones are false claims of 0.38.0.
// After a change to the drawing, select them again with -program and -draws.
var sample = map[string][]int{
	"cowsql/incus-layout":                            {0, 1, 2, 3}, // 3: an open segment after a gap is dropped
	"cowsql/new-addresses-are-undone":                {1},          // another member has a newer db.bin
	"cowsql/open-segments-deleted-after-an-election": {10},         // a closed segment is shorter than its name
	"cowsql/term-conflict-highest-index-loses":       {0, 4, 5, 6}, // 4: a stored term after all entries
	"galera/clean-stop-one-by-one":                   {0, 1, 2, 3},
	"galera/node-voted-out-inconsistent":             {0, 1, 2},
	"manticore/all-killed-one-behind":                {0, 1, 2, 3}, // 2: the caches are ahead of all tables
	"wesql/tables-older-than-log":                    {0, 1, 2},
}

// A family draws the damages of one case, and reads its rows.
type family interface {
	// damage changes a copy of the case. It returns what it did, and the witnesses that are left of a reference.
	damage(dir string, random *rand.Rand) (story []string, witnesses func(*reference) []witness)
	// result returns the rows that a plan keeps.
	result(in input, p plan) (*reference, error)
}

// A reference is the result of a plan. Those of the undamaged case are what the others are compared with.
type reference struct {
	rows       rowSet
	dir        string // the directory of the plan's base, "" if no copy was written
	isLossless bool   // so no plan has newer rows
}

// A witness is something in a damaged input that holds rows, or proves that they were written.
type witness struct {
	name string
	rows rowSet
	// allowsCondition is set if a cluster without any loss could have left it too. "Nothing is lost if" is then a right answer.
	allowsCondition bool
}

// TestLosslessClaims damages stored cases. A plan may say that nothing is lost only if its result has
// every row of the undamaged case of which the damaged input has a witness.
func TestLosslessClaims(t *testing.T) {
	fixtures.FullTier(t)
	fixtures.Linux(t)
	program := build.LocalProgramOr(t, *programFlag)

	cases := fixtures.Stored(t, "corpus", "field", "solved")
	rand.New(rand.NewPCG(*seed, 0)).Shuffle(len(cases), func(i, j int) { cases[i], cases[j] = cases[j], cases[i] })

	tallies, begun := map[string]*tally{}, time.Now()
	for _, c := range cases {
		name, _, _ := strings.Cut(c.Name, "/")
		selected := drawsOf(c.Name)
		if len(selected) == 0 || families[name] == nil || *budget > 0 && time.Since(begun) > *budget {
			continue
		}

		t.Run(c.Name, func(t *testing.T) {
			tallies[name] = cmp.Or(tallies[name], &tally{})
			tr := &trial{T: t, tally: tallies[name], program: program, name: c.Name, dir: c.Unpack(t)}
			if reason := tr.prepare(families[name]); reason != "" {
				require.NotZero(t, *draws, "a case of the sample is unusable: %s", reason)
				tr.tally.skipped++
				t.Skip(reason)
			}

			for _, draw := range selected {
				tr.runDraw(draw)
			}
		})
	}

	t.Logf("seed %d\n%s", *seed, formatTallies(tallies))
	assert.NotEmpty(t, tallies)
	for name, sum := range tallies {
		assert.True(t, sum.checked > 0 || sum.cases == 0 && *draws > 0, "no claim of %s was checked", name)
	}
}

func drawsOf(name string) (selected []int) {
	if *draws == 0 {
		return sample[name]
	}
	for draw := range *draws + 1 {
		selected = append(selected, draw)
	}
	return selected
}

// families return nil if the case has no data directory.
var families = map[string]func(*trial) family{"cowsql": newRaft, "galera": newGalera, "manticore": newManticore, "wesql": newWeSQL}

// A trial is one unpacked case.
type trial struct {
	*testing.T
	tally      *tally
	program    string
	name, dir  string
	family     family
	references []*reference
	scratch    string // for files that are needed until the end of a draw
}

// prepare reads the rows of the undamaged case. It returns the reason if they cannot serve as a reference.
func (t *trial) prepare(newFamily func(*trial) family) (reason string) {
	t.scratch = t.TempDir()
	if t.family = newFamily(t); t.family == nil {
		return "bundles, archives and text have no files to damage"
	}

	in := t.inputOf(t.dir)
	clusters := t.analyze(in)
	if len(clusters) != 1 {
		return "it has no cluster, or several"
	}

	for _, p := range clusters[0].defaultPlans() {
		ref, err := t.family.result(in, p)
		if err != nil {
			return fmt.Sprintf("the rows of %s cannot be read: %v", p.ID, err)
		}
		ref.isLossless = clusters[0].Answer.Loses.Kind == "nothing"
		t.references = append(t.references, ref)
	}
	if !slices.ContainsFunc(t.references, func(ref *reference) bool { return len(ref.rows) > 0 }) {
		return "it has no plan that keeps rows"
	}

	t.tally.cases++
	return ""
}

// runDraw checks every claim about one damage. Draw 0 is no damage: it compares the other plans with the default one.
func (t *trial) runDraw(draw int) {
	t.scratch = t.TempDir()
	defer os.RemoveAll(t.scratch)
	dir := filepath.Join(t.scratch, "nodes")
	require.NoError(t, linkTree(t.dir, dir))

	story, witnesses := []string{"no damage"}, func(ref *reference) []witness { return []witness{{name: "the undamaged case", rows: ref.rows}} }
	if draw > 0 {
		hash := fnv.New64()
		fmt.Fprint(hash, t.name, draw)
		story, witnesses = t.family.damage(dir, rand.New(rand.NewPCG(*seed, hash.Sum64())))
		t.tally.damages++
	}

	for _, c := range t.losslessClaims(t.inputOf(dir)) {
		t.tally.claims++
		if c.isConditional() {
			t.tally.conditional++
		}

		about := fmt.Sprintf("%s, seed %d, draw %d\ndamage: %s\nclaim: plan %s from %s: %s",
			t.name, *seed, draw, strings.Join(story, "; "), c.plan.ID, c.plan.Base, c.loss.Text)
		result, err := t.family.result(c.input, c.plan)
		if err != nil {
			t.Logf("not checked: %s\n%v", about, err)
			continue
		}
		t.tally.checked++

		switch outcome, evidence := t.judge(c, result.rows, witnesses); outcome {
		case refuted:
			t.tally.refuted++
			t.Errorf("FALSE CLAIM: %s\n%s\ninput: %s", about, evidence, t.keepInput(dir, draw))
		case hedged:
			t.tally.hedged++
			t.Logf("hedged: %s", about)
		case traceless:
			t.tally.traceless++
			t.Logf("traceless: %s", about)
		}
	}
}

// An outcome is the grade of a claim, from the best to the worst.
type outcome int

const (
	complete  outcome = iota
	traceless         // rows are missing, and nothing shows them
	hedged            // rows are missing, and the claim has the condition that their witness allows
	refuted
)

// judge grades the result of a claim. For a false one, it names the witness and the rows.
func (t *trial) judge(c claim, result rowSet, witnesses func(*reference) []witness) (worst outcome, evidence string) {
	for _, ref := range t.references {
		if len(ref.faults(result, ref.rows)) == 0 {
			continue
		}
		worst = max(worst, traceless)

		for _, w := range witnesses(ref) {
			switch faults := ref.faults(result, w.rows); {
			case len(faults) == 0:
			case w.allowsCondition && c.isConditional():
				worst = hedged
			default:
				return refuted, fmt.Sprintf("witness: %s\nwrong rows: %d, such as %.150s", w.name, len(faults), faults[len(faults)-1])
			}
		}
	}
	return worst, ""
}

// faults returns the witnessed rows of the reference that a result lacks. A witness of an earlier state proves only the rows that
// have not changed since. One of the final state also proves the deletes.
func (ref *reference) faults(result, witnessed rowSet) (faults []string) {
	if ref.isLossless && maps.Equal(witnessed, ref.rows) {
		for _, row := range result.without(ref.rows) {
			faults = append(faults, "outdated "+row)
		}
	}
	for _, row := range ref.rows.without(result) {
		if witnessed[row] {
			faults = append(faults, "missing "+row)
		}
	}
	return faults
}

func (t *trial) keepInput(dir string, draw int) string {
	kept := filepath.Join(*keep, fmt.Sprintf("%s-%d-%d", strings.ReplaceAll(t.name, "/", "-"), *seed, draw))
	require.NoError(t, os.RemoveAll(kept))
	if linkTree(dir, kept) != nil { // on another file system
		require.NoError(t, os.RemoveAll(kept))
		fixtures.CopyTo(t, kept, dir)
	}
	return kept
}

// A rowSet has each row as text, with the name of its table.
type rowSet map[string]bool

func (s rowSet) without(other rowSet) (rows []string) {
	for row := range s {
		if !other[row] {
			rows = append(rows, row)
		}
	}
	slices.Sort(rows)
	return rows
}

// A tally has the counts of one family.
type tally struct {
	cases, skipped, damages      int
	claims, conditional, checked int
	refuted, hedged, traceless   int
}

func formatTallies(tallies map[string]*tally) string {
	var text strings.Builder
	w := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "family\tcases\tskipped\tdamages\tlossless claims\twith a condition\tchecked\tfalse\thedged\ttraceless")
	for _, name := range slices.Sorted(maps.Keys(tallies)) {
		s := tallies[name]
		fmt.Fprintf(w, "%s\t%d\t%d\t%d\t%d\t%d\t%d\t%d\t%d\t%d\n",
			name, s.cases, s.skipped, s.damages, s.claims, s.conditional, s.checked, s.refuted, s.hedged, s.traceless)
	}
	w.Flush()
	return text.String()
}
