//go:build trials

package backups

import (
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

var (
	trials   = flag.Int("trials", 0, "number of backups to verify")
	chains   = flag.Int("chains", 0, "number of chains with binary logs whose restorable point is checked")
	seed     = flag.Uint64("seed", uint64(time.Now().Unix()), "of the load, the forms and the damage")
	duration = flag.Duration("duration", 24*time.Hour, "start no further trial after this time")
)

// trialsPerChain is how many trials use copies of the same runs.
const trialsPerChain = 8

// A trial is a chain in one form, with at most one fault.
type trial struct {
	form   form
	kept   []string
	want   state
	fault  string
	damage damage
}

// TestVerdicts verifies real backups with random faults. Each "good" is restored by the real programs.
func TestVerdicts(t *testing.T) {
	if *trials == 0 {
		t.Skip("set -trials")
	}
	t.Logf("seed %d", *seed)
	s := startSource(t, *seed)
	random := rand.New(rand.NewPCG(*seed, 2))
	root := scratch(t)
	counts := map[string]int{}
	var chain []*run
	var older *run
	deadline := time.Now().Add(*duration)
	for number := 0; number < *trials && time.Now().Before(deadline); number++ {
		if number%trialsPerChain == 0 {
			if chain != nil {
				mustShell(t, `rm -rf "$1/older" && mv "$2" "$1/older" && rm -rf "$1/runs"`, root, chain[0].dir)
				older = &run{dir: root + "/older"}
			}
			chain = s.backUpChain(random, root+"/runs", 1+random.IntN(3))
		}
		folder := root + "/folder"
		require.NoError(t, os.Mkdir(folder, 0o755))
		x := newTrial(t, s, random, chain[:1+random.IntN(len(chain))], older, folder)
		outcome := x.judge(t, number, folder)
		counts[x.fault+": "+outcome]++
		counts["all"]++
		require.NoError(t, os.RemoveAll(folder))
	}
	for _, key := range slices.Sorted(maps.Keys(counts)) {
		t.Logf("%4d  %s", counts[key], key)
	}
}

// backUpChain makes a full backup and its increments.
func (s *source) backUpChain(random *rand.Rand, dir string, length int) (chain []*run) {
	var base *run
	for attempt := 0; len(chain) < length; attempt++ {
		require.Less(s.t, attempt, length+5, "mariadb-backup keeps failing")
		for range random.IntN(6) {
			require.NoError(s.t, s.write())
		}
		if r := s.backUp(fmt.Sprintf("%s/%d", dir, attempt), base, random.IntN(2) == 0, 0); !r.isKilled {
			base = r
			chain = append(chain, r)
		}
	}
	return chain
}

func newTrial(t *testing.T, s *source, random *rand.Rand, chain []*run, older *run, folder string) *trial {
	all := forms()
	x := &trial{form: all[random.IntN(len(all))], fault: "no fault", want: s.stateOf(chain[len(chain)-1])}
	chain = slices.Clone(chain)
	victim := random.IntN(len(chain))
	work := scratch(t)
	defer os.RemoveAll(work)
	draw := random.IntN(20)
	switch {
	case draw < 2:
		last := len(chain) - 1
		var base *run
		if last > 0 {
			base = chain[last-1]
		}
		chain[last] = s.backUp(work+"/run", base, x.form.compress != "", 1+time.Duration(random.Int64N(int64(chain[last].took))))
		x.want = s.stateOf(chain[last])
		if chain[last].isKilled {
			x.fault = "killed run"
		}
	case draw < 13:
		mustShell(t, `cp -a "$1" "$2"`, chain[victim].dir, work+"/run")
		chain[victim] = &run{dir: work + "/run"}
		name := pickFile(t, random, work+"/run")
		earlier := ""
		if older != nil {
			earlier = filepath.Join(older.dir, name)
		}
		x.fault = "damaged file"
		x.damage = damageFile(t, random, filepath.Join(work, "run", name), earlier, "delete", "empty", "truncate", "flip", "zero")
		x.damage.file = name
	}
	for i, r := range chain {
		x.kept = append(x.kept, x.form.keep(t, r, fmt.Sprintf("%s/night%d", folder, i)))
	}
	if draw >= 13 && draw < 16 && x.form.suffix != "" {
		x.fault = "damaged archive"
		x.damage = damageFile(t, random, x.kept[victim], "", "truncate", "flip", "zero")
		x.damage.file = filepath.Base(x.kept[victim])
	}
	return x
}

// judge compares the verdict with the real restore, and names the outcome.
func (x *trial) judge(t *testing.T, number int, folder string) string {
	status, output := lastwrite("verify", "--deep", folder)
	fail := func(format string, args ...any) string {
		t.Errorf("trial %d (%d backups as %q, %s %s): %s\n%s", number, len(x.kept), x.form.suffix, x.fault, x.damage, fmt.Sprintf(format, args...), output)
		keep(t, folder, fmt.Sprintf("%d-%d", *seed, number))
		return "WRONG"
	}
	if status != 0 && x.fault != "no fault" {
		return "BAD"
	}
	err := restore(t, x.kept, x.form, x.want)
	switch {
	case status != 0 && err == nil:
		return fail("an undamaged backup is called BAD")
	case status != 0:
		t.Logf("trial %d: the tool made a backup that does not restore: %v\n%s", number, err, output)
		keep(t, folder, fmt.Sprintf("%d-%d", *seed, number))
		return "BAD, and does not restore"
	case err == nil:
		return "good, and restores"
	case x.damage.whyInvisible(err) != "":
		t.Logf("trial %d: %s: %v", number, x.damage, err)
		return "good, but " + x.damage.whyInvisible(err)
	}
	return fail("it is called good, but %v", err)
}
