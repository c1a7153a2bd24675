package handback_test

import (
	"flag"
	"fmt"
	"maps"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/realserver"
)

var (
	forkSeed  = flag.Uint64("seed", 1, "seed of the first fork")
	forkCount = flag.Uint64("forks", 10, "number of forks, with consecutive seeds")
)

// forksPerSplit is how many forks share one split brain of the server, and one extraction.
const forksPerSplit = 50

// TestRandomForks: a fork is one random schema on which both sides of a split brain run random workloads.
func TestRandomForks(t *testing.T) {
	t.Parallel()
	realserver.Available(t)
	var discarded, replayed int
	for first, end := *forkSeed, *forkSeed+*forkCount; first < end; first += forksPerSplit {
		t.Run(fmt.Sprintf("seed=%d", first), func(t *testing.T) {
			split := splitBrain{stage: newStage(t, fastServer())}
			for seed := first; seed < min(end, first+forksPerSplit); seed++ {
				split.schemas = append(split.schemas, drawSchema(seed))
			}
			all, applied := split.run()
			discarded, replayed = discarded+all, replayed+applied
		})
	}
	t.Logf("%d forks: %d of %d discarded transactions were replayed", *forkCount, replayed, discarded)
	assert.Greater(t, replayed, discarded/4)
}

func fastServer() realserver.Options {
	return realserver.Options{Settings: map[string]string{"innodb_flush_log_at_trx_commit": "0", "innodb_file_per_table": "0", "debug_no_sync": "1"}}
}

// force runs statements, and continues after errors other than those of syntax.
func (s *stage) force(statements string, options ...string) {
	args := slices.Concat(s.node.Client(), []string{"--force", "--comments"}, options)
	client := exec.CommandContext(s.Context(), args[0], args[1:]...)
	client.Stdin = strings.NewReader(statements)
	out, _ := client.CombinedOutput()
	require.Empty(s, regexp.MustCompile(`ERROR (1064|2\d\d\d) .*`).FindString(string(out)))
}

type splitBrain struct {
	*stage
	schemas []*forkSchema
}

func (s *splitBrain) each(statements func(*forkSchema) string) string {
	var b strings.Builder
	for _, f := range s.schemas {
		b.WriteString(statements(f))
	}
	return b.String()
}

func (s *splitBrain) rows() map[string]bool {
	rows := map[string]bool{}
	for row := range strings.Lines(s.sql(s.each((*forkSchema).dump))) {
		rows[strings.TrimSuffix(row, "\n")] = true
	}
	return rows
}

func (s *splitBrain) runSide(side string) map[string]bool {
	s.start("common")
	s.force(s.each(func(f *forkSchema) string { return f.workload(side) }))
	defer s.save(side)
	return s.rows()
}

func (s *splitBrain) run() (discarded, replayed int) {
	s.start("")
	for _, f := range s.schemas {
		s.sql(f.create())
	}
	common := s.rows()
	s.save("common")
	kept, lost := s.runSide("kept"), s.runSide("lost")
	extract(s.T, 1, s.path("lost"), s.path("kept"), "--node", "lost", "--not-in", "kept", "--out", s.path("out"))
	var merged map[string]bool
	for form, script := range s.forms("out", "lost", "kept") {
		s.start("kept")
		s.sql(script)
		rows := s.rows()
		assert.True(s, merged == nil || maps.Equal(merged, rows), "both forms give the same rows")
		assert.Empty(s, s.sql(s.each((*forkSchema).violations)), form)
		merged = rows
	}
	for row := range kept {
		assert.True(s, common[row] || merged[row], "a write of the kept side is changed or gone: %s", row)
	}
	for row := range common {
		assert.True(s, kept[row] || !merged[row], "a row that the kept side removed is back: %s", row)
	}
	report := read(s, s.path("out", "conflicts.txt"))
	for row := range lost {
		if _, mark, isTransaction := strings.Cut(row, ".journal\t"); isTransaction {
			assert.NotEqual(s, merged[row], strings.Contains(report, ".journal: `mark` = '"+mark+"'"), "%s is either applied or reported", mark)
			if discarded++; merged[row] {
				replayed++
			}
		}
	}
	return discarded, replayed
}
