package answer

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/internal/hosttest"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/fixtures"
)

// otherUtilities returns a directory with the programs of each other implementation. The machine's own stand in for those that it lacks.
var otherUtilities = map[string]func(t *testing.T) string{
	"uutils": func(t *testing.T) string { // of Debian's rust-coreutils
		return filepath.Dir(fixtures.Program(t, "/usr/lib/cargo/bin/coreutils/df"))
	},
	"busybox": func(t *testing.T) string {
		busybox, dir := fixtures.Program(t, "busybox"), t.TempDir()
		applets, err := exec.CommandContext(t.Context(), busybox, "--list").Output()
		require.NoError(t, err)
		for name := range strings.FieldsSeq(string(applets)) {
			require.NoError(t, os.Symlink(busybox, filepath.Join(dir, name)))
		}
		return dir
	},
}

// TestGuardsWithOtherUtilities: a guard that needs an option of GNU would keep a safe host down.
func TestGuardsWithOtherUtilities(t *testing.T) {
	fixtures.FullTier(t)
	for name, directory := range otherUtilities {
		t.Run(name, func(t *testing.T) {
			path := directory(t) + ":" + os.Getenv("PATH")
			t.Run("space", func(t *testing.T) { assertOutcomesOfSpace(t, path) })

			for _, c := range slices.Concat(typedGuards(), scriptGuards(t)) {
				t.Run(strings.Fields(c.covers)[0], func(t *testing.T) {
					safe, harmful := newGuardHost(t, c, "", path), newGuardHost(t, c, "yes", path)
					assert.True(t, safe.passes(), "on a safe host: %s", safe.said)
					assert.False(t, harmful.passes(), "on a harmful host: %s", harmful.said)
				})
			}
		})
	}
}

func TestSpaceHasThreeOutcomes(t *testing.T) { assertOutcomesOfSpace(t, os.Getenv("PATH")) }

// assertOutcomesOfSpace uses the real df, which the table of guards mocks.
func assertOutcomesOfSpace(t *testing.T, path string) {
	const offer = "run: rm -rf old"
	hostThatNeeds := func(mib uint64) *guardHost {
		return newGuardHost(t, guardCase{code: hosttest.HasFreeSpace("data", mib, offer).Block()}, "", path)
	}

	roomy := hostThatNeeds(1)
	assert.True(t, roomy.passes(), "%s", roomy.said)
	assert.NotContains(t, roomy.said.String(), "STOP")

	full := hostThatNeeds(1 << 40)
	assert.False(t, full.passes())
	assert.Contains(t, full.said.String(), offer)

	for _, program := range []string{"df", "sed"} {
		for fault, body := range faults {
			assert.False(t, full.passesWith(program, body), "%s/%s", program, fault)
			assert.Contains(t, full.said.String(), step.SpaceUnknown, "%s/%s", program, fault)
			assert.NotContains(t, full.said.String(), offer, "%s/%s", program, fault)
		}
	}
}

// TestFailureIsNoFact breaks a program under functions of recover.sh. They must not accuse the data, or delete any.
func TestFailureIsNoFact(t *testing.T) {
	const joiner = `data=data self=a in_place=a needed_mib=1; stop_alone() { stop 1 "$1"; }; overwritten() { :; }
		can_transfer_in_place() { :; }; delete_old_directories() { echo deleted; }; require_space; startable`
	const comparison = `data=data analyzed='0 f'; replan() { stop 4 "$1"; }; `
	const listing = `: >data/old; entries data >listed; recent data listed || stop 1 'not listed'`

	for _, test := range []struct{ program, features, code, says, never string }{
		{"df", "hosts galera_joiners", joiner, "is unknown", "deleted"},
		{"sha256sum", "hosts", comparison + "require_tools; unchanged", "sha256sum", "have changed"},
		{"cksum", "pods", "require_tools", "cksum", "have changed"},
		{"head", "hosts", comparison + "unchanged", "cannot be read", "have changed"},
		{"grep", "hosts backups", listing, "not listed", "data/old"},
		{"ls", "hosts", "is_empty_directory data || stop 1 'not proven'", "not proven", "nothing"},
	} {
		c := guardCase{code: scriptParts(t, test.features) + test.code, files: "echo a >data/f"}
		h := newGuardHost(t, c, "", os.Getenv("PATH"))

		for _, fault := range []string{"missing", "failing"} {
			assert.False(t, h.passesWith(test.program, faults[fault]), "%s/%s", test.program, fault)
			assert.Contains(t, h.said.String(), test.says, "%s/%s", test.program, fault)
			assert.NotContains(t, h.said.String(), test.never, "%s/%s", test.program, fault)
		}
	}
}
