package choice

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/backups"
	"github.com/lastwrite/lastwrite/internal/backups/accepted"
	"github.com/lastwrite/lastwrite/report"
)

// linesOfLateJobs checks the folder on the morning of a day, and returns the lines that accept its alarms of freshness.
func (f testFolder) linesOfLateJobs(day int, o backups.Options) (lines []string) {
	result := f.verifyWith(o)
	result.WarnOfLateJobs(night(day).Add(3 * time.Hour))
	for _, s := range result.Backups.Series {
		for _, a := range s.Alarms {
			if a.Word == report.Late {
				lines = append(lines, strings.Join(a.Accept, "\n"))
			}
		}
	}
	return lines
}

func (f testFolder) lateOn(day int) []string { return f.linesOfLateJobs(day, backups.Options{}) }

// writeDumps writes those of one database, some hours after the time of the nightly job.
func (f testFolder) writeDumps(layout, database string, hours int, days ...int) {
	for _, day := range days {
		made := night(day).Add(time.Duration(hours) * time.Hour)
		f.write(made.Format(layout), made, dumpOf(made, database, database+".orders=5"))
	}
}

func TestARetiredJobIsLateAgainAfterItsNextRun(t *testing.T) {
	f := testFolder{t, t.TempDir()}
	f.writeNights("all-2006-01-02.sql", 7, 8, 9)
	lines := f.lateOn(10)
	require.Equal(t, []string{"retired all.sql 2026-03-09T02:00"}, lines)

	f.write(accepted.FileName, night(10), lines[0])
	assert.Empty(t, f.lateOn(30))

	f.writeNights("all-2006-01-02.sql", 20, 21)
	assert.Empty(t, f.lateOn(21))
	assert.Len(t, f.lateOn(22), 1)
}

func TestAStatedScheduleReplacesTheLearnedOne(t *testing.T) {
	f := testFolder{t, t.TempDir()}
	f.writeNights("all-2006-01-02.sql", 7, 8, 9)
	f.write(accepted.FileName, night(10), "schedule all.sql 7d\n")
	assert.Empty(t, f.lateOn(16))
	assert.Len(t, f.lateOn(17), 1)
}

func TestOnlyAFolderHasADefaultLimit(t *testing.T) {
	f := testFolder{t, t.TempDir()}
	f.writeNights("all.sql", 1)
	assert.Empty(t, f.lateOn(8))
	assert.Len(t, f.lateOn(9), 1)
	assert.Empty(t, testFolder{t, filepath.Join(f.dir, "all.sql")}.lateOn(30))
}

func TestCopiesOfAnOldDumpAreOld(t *testing.T) {
	for _, names := range []string{"03-08 03-09 03-10 03-11 03-12", "lundi mardi mercredi jeudi vendredi"} {
		f := testFolder{t, t.TempDir()}
		for i, name := range strings.Fields(strings.ReplaceAll(names, "03-", "2026-03-")) {
			f.write("shop-"+name+".sql", night(8+i), dumpOf(night(7), "shop", "shop.orders=5"))
		}
		assert.Equal(t, []string{"retired shop.sql 2026-03-07T02:00"}, f.lateOn(12), names)
	}
}

func TestARunningJobExcusesOnlyItself(t *testing.T) {
	f := testFolder{t, t.TempDir()}
	f.writeDumps("shop-2006-01-02.sql", "shop", 0, 18, 19)
	f.writeDumps("crm-2006-01-02.sql", "crm", 6, 8, 9)
	f.write("shop-2026-03-20.sql", night(20).Add(time.Hour), "-- MariaDB dump 10.19\n")
	running := backups.Options{IsBeingWritten: func(path string) bool { return strings.HasSuffix(path, "03-20.sql") }}

	assert.Equal(t, []string{"retired crm.sql 2026-03-09T08:00"}, f.linesOfLateJobs(20, running))
	assert.Len(t, f.linesOfLateJobs(21, running), 2, "the run hangs")
}

func TestWhichSeriesNeedNoFurtherBackup(t *testing.T) {
	for name, tt := range map[string]struct {
		write func(testFolder)
		late  int
	}{
		"three dumps by hand":        {func(f testFolder) { f.writeDumps("manual/shop-2006-01-02.sql", "shop", 9, 16, 17, 18) }, 0},
		"a second job that has died": {func(f testFolder) { f.writeDumps("noon/shop-2006-01-02.sql", "shop", 9, 14, 15, 16, 17, 18) }, 1},
		"another server":             {func(f testFolder) { f.writeDumps("west/shop-2006-01-02.sql", "shop", 0, 16, 17, 18) }, 1},
	} {
		f := testFolder{t, t.TempDir()}
		f.writeDumps("east/shop-2006-01-02.sql", "shop", 0, 14, 15, 16, 17, 18, 19, 20)
		tt.write(f)
		assert.Len(t, f.lateOn(20), tt.late, name)
	}
}

func TestAMoveToOneDumpForEachDatabase(t *testing.T) {
	f := testFolder{t, t.TempDir()}
	f.writeNights("all-2006-01-02.sql", 3, 4, 5)
	for _, day := range []int{18, 19, 20} {
		f.write(fmt.Sprintf("shop-2026-03-%d.sql", day), night(day), dumpOf(night(day), "shop", "shop.orders=500", "shop.users=3"))
	}
	assert.Len(t, f.lateOn(20), 1, "wiki has no new dump")

	for _, day := range []int{18, 19, 20} {
		f.write(fmt.Sprintf("wiki-2026-03-%d.sql", day), night(day), dumpOf(night(day), "wiki", "wiki.pages=9"))
	}
	assert.Empty(t, f.lateOn(20))
}

func TestAnIdleWeekIsNoStoppedReplica(t *testing.T) {
	f := testFolder{t, t.TempDir()}
	write := func(day int) {
		position := fmt.Sprintf("-- CHANGE MASTER TO MASTER_LOG_FILE='bin.000001', MASTER_LOG_POS=%d;\nUSE", 1000*min(day, 2))
		f.write(fmt.Sprintf("shop-2026-03-%02d.sql", day), night(day), strings.Replace(dumpOf(night(day), "shop", "shop.orders=5"), "USE", position, 1))
	}
	for day := 1; day <= 12; day++ {
		write(day)
	}
	assert.Empty(t, f.lateOn(12))

	write(13)
	assert.Equal(t, []string{"idle shop.sql 2026-03-13T02:00"}, f.lateOn(13))
}
