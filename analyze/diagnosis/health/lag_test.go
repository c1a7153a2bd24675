package health_test

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/testrig/cli"
)

// The lag of a Raft member is no fact of that member alone, so these tests change several bundles.

func assertLags(t *testing.T, member, collection, earlier string) {
	t.Helper()
	alone := analyzed(t, collection)
	assert.NotEqual(t, analyze.Fine, alone.Answer.Kind)

	recovery := analyzed(t, collection, "--previous", earlier).Incident.Recovery
	assert.False(t, recovery.Confirmed)
	assert.Contains(t, recovery.Text, member)
}

func writeBundle(t *testing.T, file string, args ...string) string {
	t.Helper()
	_, _, stderr := cli.Run(t, append([]string{"bundle", "-o", file}, args...)...)
	require.FileExists(t, file, stderr)
	return file
}

func TestTheLeaderOfWeSQLNamesALaggingFollower(t *testing.T) {
	healthy := unpack(t, "wesql/healthy-collection")
	replying := func(count int, name, value string) string {
		dir, _ := rewritten(t, healthy, count, func(o *analyze.Observation) { o.Facts.Reply.Values[name] = value })
		return dir
	}
	kindWhenRedacted := func(dir string) analyze.AnswerKind {
		return analyzed(t, writeBundle(t, filepath.Join(t.TempDir(), "ticket.tar.zst"), dir, "--redact", "strict")).Answer.Kind
	}

	const node3 = "127.0.0.1:23103"
	assertLags(t, "node3", replying(3, "behind", node3), healthy)
	assert.Equal(t, analyze.Fine, analyzed(t, replying(1, "behind", node3)).Answer.Kind, "only the leader knows")

	assert.NotEqual(t, analyze.Fine, kindWhenRedacted(replying(3, "behind", node3)))
	assert.NotEqual(t, analyze.Fine, kindWhenRedacted(replying(1, "read_only_leader", "1")))
	assert.Equal(t, analyze.Fine, kindWhenRedacted(replying(3, "behind", "")))
	assert.Equal(t, analyze.Fine, kindWhenRedacted(replying(3, "read_only_leader", "0")))
}

func TestAShorterRaftLogLagsOnlyIfItStandsStill(t *testing.T) {
	written := time.Date(2026, 11, 22, 0, 0, 0, 0, time.UTC)
	var server3 analyze.Observation
	healthy, _ := rewritten(t, unpack(t, "cowsql/healthy-collection"), 3, func(o *analyze.Observation) {
		o.Facts.RaftLog = &nodestate.RaftLog{Written: written}
		server3 = *o
	})

	// The last two entries of server3 are in this open segment.
	files := filepath.Join(t.TempDir(), "server3")
	fixtures.CopyTo(t, files, fixtures.Open(t, "cowsql", "incus-layout").Node(t, "server3").Path)
	require.NoError(t, os.Remove(filepath.Join(files, "database", "global", "open-3")))

	shorter := fixtures.Copy(t, healthy)
	require.NoError(t, os.Rename(writeBundle(t, files+".tar.zst", files), filepath.Join(shorter, "server3")))

	readEarlier, _ := rewritten(t, shorter, 1, func(o *analyze.Observation) { *o = server3 })
	assert.Equal(t, analyze.Fine, analyzed(t, readEarlier).Answer.Kind)

	idle, _ := rewritten(t, readEarlier, 1, func(o *analyze.Observation) { o.Facts.RaftLog.IdleUntil = written.Add(time.Minute) })
	assertLags(t, "server3", idle, healthy)
}

// The collection is of real Incus hosts. server5 lacks 339 entries.
func TestARaftMemberThatHasJustStartedStillLags(t *testing.T) {
	stuck := unpack(t, "cowsql/stuck-voter-is-called-healthy")
	started, member := rewritten(t, stuck, 1, func(o *analyze.Observation) {
		o.Log, o.Last = nil, &analyze.LastRun{Start: o.Facts.Time.Add(-time.Second), WasUp: true}
	})

	assertLags(t, member, started, stuck)
	assert.Zero(t, analyzed(t, started).Status, "it is not stuck")
}
