//go:build trials

package raft

import (
	"bytes"
	"context"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
	"github.com/lastwrite/lastwrite/kit/prose"
)

var drills = flag.Int("drills", 0, "number of restores from tarballs, with consecutive seeds")

// TestRestoreDrill restores a server, or with an even seed a cluster of three, from tarballs of one running daemon.
func TestRestoreDrill(t *testing.T) {
	runSites(t, *drills, func(seed uint64) int { return []int{3, 1}[seed%2] }, func(s *site) {
		nights := 1 + s.random.IntN(3)
		newest := ""
		for night := range nights {
			s.work()
			newest = fmt.Sprintf("backup/incus-2026-01-%02d.tar", night+1)
			s.archive(newest)
		}
		promised := slices.Clone(s.instances)
		before, err := os.ReadFile(filepath.Join(s.scratch, newest))
		require.NoError(s, err)
		s.work()
		s.destroyDatabases()

		args := []string{"backup"}
		if nights == 1 {
			args = []string{newest, "--backup"}
		}
		if len(s.cluster.Hosts()) == 1 {
			require.Error(s, s.follow(s.answer(newest).Answer), "a copy that is not in place must not start")
		}
		c := s.answer(args...)
		assert.False(s, c.Answer.Loses.Known)
		s.carryOut(c, "")
		for _, h := range s.cluster.Hosts() {
			assert.Equal(s, promised, s.served(h), h.Name)
			require.NoError(s, testhost.Retry(s.Context(), time.Minute, func(ctx context.Context) error { return s.cluster.CreateProfile(ctx, h) }))
		}
		written, err := s.cluster.Ledger.Read()
		require.NoError(s, err)
		for _, h := range s.cluster.Hosts() {
			profiles, err := s.cluster.Profiles(s.Context(), h)
			require.NoError(s, err)
			assert.ElementsMatch(s, append(written, "default"), profiles, h.Name)
		}
		s.requireOneHistory()
		after, err := os.ReadFile(filepath.Join(s.scratch, newest))
		require.NoError(s, err)
		assert.True(s, bytes.Equal(before, after), "the backup is unchanged")
		s.totals[fmt.Sprintf("restores of %d", len(s.cluster.Hosts()))]++
	})
}

// destroyDatabases takes the data of the first host. The others run, crash, or lose theirs too.
func (s *site) destroyDatabases() {
	const wipe = killDaemon + "; rm -r " + databaseDir
	for i, h := range s.cluster.Hosts() {
		fate := pick(s.random, "true", killDaemon, wipe)
		if i == 0 {
			fate = pick(s.random, wipe, wipe+"/global", wipe+prose.If(len(s.cluster.Hosts()) == 1, "; %s", startAndWait))
		}
		s.notef("%s: %s", h.Name, fate)
		require.NoError(s, h.Run(s.Context(), fate))
	}
}

// requireOneHistory examines the members' own logs, because the leader answers every query.
func (s *site) requireOneHistory() {
	set := s.snapshot(s.cluster.Hosts())
	defer set.remove()
	found := s.analyze(set.dirs)
	require.Len(s, found, 1)
	assert.Len(s, found[0].Histories, 1)
	assert.Empty(s, errorFindings(found))
}
