package command

import (
	"fmt"
	"regexp"
	"runtime/debug"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
)

func TestBuildReportsItsCommit(t *testing.T) {
	clone := &debug.BuildInfo{Settings: []debug.BuildSetting{{Key: "vcs.revision", Value: "abc"}, {Key: "vcs.modified", Value: "true"}}}
	assert.Equal(t, invocation.Build{Version: invocation.Version(), Commit: "abc with changes"}, invocation.BuildOf(clone))
	downloaded := &debug.BuildInfo{Main: debug.Module{Version: "v0.0.0-20260102030405-0123456789ab"}}
	assert.Equal(t, invocation.Build{Version: invocation.Version(), Commit: "0123456789ab"}, invocation.BuildOf(downloaded))
}

// listedVersions returns the numbers in the table of versions, which must be newest first and have the commit of each earlier one.
func listedVersions(t *testing.T) (versions []string) {
	var previous []int
	for i, row := range regexp.MustCompile(`(?m)^\| (\d+\.\d+\.\d+) \| (\w+) \|$`).FindAllStringSubmatch(readPage(t, "docs/dev/versions.md"), -1) {
		parts := make([]int, 3)
		_, err := fmt.Sscanf(row[1], "%d.%d.%d", &parts[0], &parts[1], &parts[2])
		require.NoError(t, err)
		if i > 0 {
			assert.Negative(t, slices.Compare(parts, previous), row[0])
			assert.Regexp(t, `^[0-9a-f]{8}$`, row[2])
		}
		previous = parts
		versions = append(versions, row[1])
	}
	return versions
}

func TestTheManualAndThePackagesHaveTheVersion(t *testing.T) {
	versions := listedVersions(t)
	require.NotEmpty(t, versions)
	assert.Equal(t, invocation.Version(), versions[0], "the first row of the table in docs/dev/versions.md")
	assert.Equal(t, "\n## "+invocation.Version()+"\n", regexp.MustCompile(`\n## .*\n`).FindString(readPage(t, "CHANGELOG.md")), "the first section of the changelog")
	assert.Contains(t, readPage(t, "Makefile"), "$(shell cat cmd/lastwrite/command/invocation/VERSION)")
	assert.Contains(t, readPage(t, ".goreleaser.yaml"), `version_template: "{{ .Env.VERSION }}"`)

	for _, name := range []string{"README.md", "CHANGELOG.md", "docs/upgrading.md", "docs/dev/versions.md", "docs/dev/formats.md"} {
		for _, cited := range regexp.MustCompile(`[ (](0\.[1-9]\d*\.\d+)`).FindAllStringSubmatch(readPage(t, name), -1) {
			assert.Contains(t, versions, cited[1], name)
		}
	}
	for _, cited := range regexp.MustCompile(`(?:[Vv]ersion|\|) (0\.\d+\.\d+)`).FindAllStringSubmatch(readPage(t, "docs/measurements.md"), -1) {
		assert.Contains(t, versions, cited[1], "docs/measurements.md")
	}
}
