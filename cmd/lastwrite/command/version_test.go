package command

import (
	"runtime/debug"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestBuildReportsItsCommit(t *testing.T) {
	clone := &debug.BuildInfo{Settings: []debug.BuildSetting{{Key: "vcs.revision", Value: "abc"}, {Key: "vcs.modified", Value: "true"}}}
	assert.Equal(t, build{version: "devel", commit: "abc with changes"}, buildOf(clone))
	downloaded := &debug.BuildInfo{Main: debug.Module{Version: "v0.0.0-20260102030405-0123456789ab"}}
	assert.Equal(t, "0123456789ab", buildOf(downloaded).commit)
	assert.Equal(t, build{version: "1.2.3"}, buildOf(&debug.BuildInfo{Main: debug.Module{Version: "v1.2.3"}}))
}
