//go:build unix

package restore

import (
	"os/exec"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze/steps/shell"
)

func acceptsRelease(t *testing.T, r *restoreRun, version string) bool {
	guard := r.RequireRelease("mariadbd", shell.Cmd("echo mariadbd Ver "+version+"-MariaDB"))
	return exec.CommandContext(t.Context(), "sh", "-c", guard.Code.Block()).Run() == nil
}

func TestOnlyADumpOfAStandaloneServerTakesANewerRelease(t *testing.T) {
	versions := []string{"10.4.3", "10.5.29", "10.6.1", "10.11.19", "11.2.2", "11.4.8", "11.8.9", "12.3.3"}
	for release, want := range map[[2]int][]string{{10, 5}: versions[1:2], {10, 11}: versions[3:7], {11, 4}: versions[5:7], {12, 3}: versions[7:]} {
		r := restoreOf(release[0], release[1])
		r.dump, r.Host.Standalone = "all.sql", true

		var accepted []string
		for _, version := range versions {
			if acceptsRelease(t, r, version) {
				accepted = append(accepted, version)
			}
		}
		assert.Equal(t, want, accepted, release)
	}

	r := restoreOf(10, 11)
	r.dump, r.Host.Standalone = "", true
	assert.False(t, acceptsRelease(t, r, "11.8.9"), "a physical backup")
	r.dump, r.Host.Standalone = "all.sql", false
	assert.False(t, acceptsRelease(t, r, "11.8.9"), "a cluster")
}
