package command_test

import (
	"strconv"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
)

const unreadyPodsArchive = "../../../fixtures/cases/galera/service-hides-unready-pods/nodes.tar.zst"

func TestUnreadyPodsNeedNoDNSFixFirst(t *testing.T) {
	answer := documentOf(t, unreadyPodsArchive).Clusters[0].Answer
	assert.Contains(t, answer.Headline, "only if the bootstrap step fails")
	assert.NotContains(t, answer.Headline, "before any other step")
	assert.Contains(t, answer.Now[0].Why, "only if the bootstrap fails")
}

func TestScriptTableHasEveryStepNumber(t *testing.T) {
	f := folder{t, t.TempDir()}
	_, stderr, status := run(0, "plan", unreadyPodsArchive, "-o", f.path("recover.sh"))
	require.Equal(t, invocation.ExitOK, status, stderr)

	script := string(f.read("recover.sh"))
	for _, c := range documentOf(t, unreadyPodsArchive).Clusters[0].Answer.Now {
		assert.Regexp(t, `(?m)^# `+strconv.Itoa(c.Step)+` .{22,} (-|yes|no|part) `, script)
	}
}

func TestQuotedDaemonLogIsNotRequested(t *testing.T) {
	page, _, _ := run(0, "analyze", "../../../fixtures/cases/cowsql/no-bundle-of-a-server-with-a-gap/nodes.tar.zst")
	assert.Contains(t, page, "incus.log")
	assert.Contains(t, page, "add the daemon's older logs")
}

func TestPlanFileOffersNoRepairFromLiveFiles(t *testing.T) {
	f := folder{t, t.TempDir()}
	page, stderr, status := run(0, "plan", "../../../fixtures/cases/cowsql/rebuild-from-a-running-member/nodes.tar.zst", "-o", f.path("plan.json"))
	require.Equal(t, invocation.ExitOK, status, stderr)

	assert.NotContains(t, page, "lastwrite repair")
	assert.Regexp(t, `(?m)^  lastwrite analyze `, page)
}
