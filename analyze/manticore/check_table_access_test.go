package manticore_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
)

func TestLoggedDamageOfARunningMember(t *testing.T) {
	const at = "[Tue Dec 29 03:00:00.000 2026] [7] "
	const start, up = at + "starting daemon version '29.2.2' ...\n", at + "accepting connections\n"
	const inconsistent = start + up + at + "WARNING: CheckSegmentConsistency returned 2 errors\n"
	analyzed := func(log string, running ...string) analyze.Cluster {
		hosts := three(inView(1, 30, 1, 2, 3), inView(2, 30, 1, 2, 3), inView(3, 30, 1, 2, 3))
		hosts["n3"]["var/log/manticore/searchd.log"] = file(log)
		return run(t, hosts, analyze.Options{Running: running})[0]
	}

	for log, isDamaged := range map[string]bool{
		start + up:                false,
		inconsistent:              true,
		inconsistent + start + up: false,
		start + at + "WARNING: table 't1': prealloc: failed to parse header - NOT SERVING\n" + up: true,
	} {
		isError := func(f analyze.Finding) bool { return f.Node == "n3" && f.Severity == analyze.Error }
		assert.Equal(t, isDamaged, slices.ContainsFunc(analyzed(log, "n1", "n2", "n3").Findings, isError), log)
	}
	assert.True(t, analyzed(inconsistent, "n1", "n2").Plans[0].FateOf("n3").IsReplaced())
}
