package backups

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/kit/wallclock"
	"github.com/lastwrite/lastwrite/parse/mysql/sqldump"
)

func TestTheFileOfADumpShowsItsZone(t *testing.T) {
	ended := time.Date(2027, 1, 4, 10, 0, 0, 0, time.UTC)
	for offset := -8 * time.Hour; offset <= 9*time.Hour; offset += 30 * time.Minute {
		dump := func(modified time.Time) *Backup {
			b := &Backup{Entry: &pathlist.Entry{Modified: modified}, Kind: Dump}
			b.AdoptSummary(&sqldump.Summary{Completed: wallclock.Zone{}.At(ended.Add(offset))})
			return b
		}
		isBefore := func(b *Backup, target time.Time) bool {
			order, ok := b.compareWith(&logs.Target{Text: "a time", Time: target})
			return ok && order < 0
		}

		kept := dump(ended.Add(time.Second))
		assert.Equal(t, "2027-01-04 10:00:00 UTC", DescribeTime(kept.Time), offset)
		assert.True(t, isBefore(kept, ended.Add(time.Minute)), offset)
		assert.False(t, isBefore(kept, ended.Add(-time.Minute)), offset)

		copied := dump(ended.AddDate(0, 0, 3))
		assert.NotContains(t, DescribeTime(copied.Time), "UTC", offset)
		assert.False(t, isBefore(copied, ended.Add(-time.Minute)), offset)
		assert.True(t, isBefore(copied, ended.Add(24*time.Hour)), offset)

		uploaded := dump(ended.Add(5 * time.Minute))
		assert.NotContains(t, DescribeTime(uploaded.Time), "UTC", offset)
		assert.False(t, isBefore(uploaded, ended.Add(-time.Minute)), offset)
		assert.True(t, isBefore(uploaded, ended.Add(6*time.Minute)), offset)
	}
}
