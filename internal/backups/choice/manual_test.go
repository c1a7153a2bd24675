package choice

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/report"
)

func TestDumpsByHandDoNotFailTheNightlyCheck(t *testing.T) {
	f := testFolder{t, t.TempDir()}
	f.write("manual/orders-before-import.sql", night(2), dumpOf(night(2), "shop", "shop.orders=500"))
	f.write("manual/users.sql", night(5), dumpOf(night(5), "shop", "shop.users=3"))
	assert.NotEmpty(t, f.check(9, true).Unmet, "without a job, they are all that there is")

	f.write("nightly/shop-2026-03-09.sql", night(9), dumpOf(night(9), "shop", "shop.orders=500", "shop.users=3"))
	result := f.check(9, true)
	assert.Empty(t, result.Unmet)
	assert.Zero(t, result.Warnings())

	f.write("manual/all.sql", night(12), dumpOf(night(12), "shop", "shop.orders=500", "shop.users=3"))
	assert.NotEmpty(t, f.check(12, true).Unmet, "the job has stopped")
}

func TestAMissingTableNeedsAChoiceOnEveryNight(t *testing.T) {
	f := testFolder{t, t.TempDir()}
	f.write("all-2026-03-01.sql", night(1), dumpOf(night(1), "", "mysql.db=1", "shop.orders=500", "shop.scratch=5"))

	for day := 2; day <= 6; day++ {
		tables := []string{"mysql.db=1", fmt.Sprintf("shop.orders=%d", 500+50*day), "shop.reports=1"}
		f.write(night(day).Format("all-2006-01-02.sql"), night(day), dumpOf(night(day), "", tables[:2+min(day/3, 1)]...))

		c := f.choose(ForRecovery, false)
		require.NotNil(t, c.Undecided, day)
		assert.Contains(t, c.Undecided.Reason, "shop.scratch", day)
		assert.Equal(t, night(day).Format("all-2006-01-02"), c.Verification.Backups.Newest.Backup, day)

		for _, b := range f.check(day, false).Backups.Entries {
			assert.Equal(t, b.Name != "all-2026-03-01", b.IsIncomplete, b.Name)
			assert.NotEqual(t, report.BackupBad, b.Verdict, b.Name)
		}
	}
}

var anyNames = []string{
	"shop-before-upgrade.sql", "shop_pre_v42.sql", "shop_backup.sql", "shop.sql", "staging.sql", "shop-2026-03-02-lake.sql",
	"manual/shop.sql", "test/all.sql", "lake/vorher-2026-03-02.sql",
}

// Each of the jobs has its own layout.
var nightlyLayouts = []string{"all-2006-01-02.sql", "2006-01-02/full.sql", "dumps/all_20060102.sql", "daily/all-Monday.sql"}

func (f testFolder) writeNights(layout string, days ...int) {
	for _, day := range days {
		f.write(night(day).Format(layout), night(day), dumpOf(night(day), "", "mysql.db=1", "shop.orders=500", "shop.users=3", "wiki.pages=9"))
	}
}

func TestNoNameOfADumpByHandChangesTheCheckOrTheChoice(t *testing.T) {
	byHand := night(2).Add(9 * time.Hour)
	for i, name := range anyNames {
		for _, layout := range nightlyLayouts {
			f := testFolder{t, filepath.Join(t.TempDir(), []string{"test", "manual", "2020-01-01", "weekly"}[i%4], "backup")}
			f.writeNights(layout, 7, 8, 9)
			f.write(name, byHand, dumpOf(byHand, "shop", "shop.orders=400", "shop.users=3"))

			result := f.check(9, true)
			assert.Empty(t, result.Unmet, "%s beside %s", name, layout)
			assert.Zero(t, result.Warnings(), "%s beside %s", name, layout)
			assert.NotEmpty(t, f.check(11, true).Unmet, "the job of %s has stopped", layout)

			tables := &Tables{Matches: func(_, table string) bool { return table == "orders" }}
			f.choose(tables.Choose, false)
			assert.Equal(t, night(9).UTC(), tables.Dump.Time.Estimate(), "%s beside %s", name, layout)
		}
	}
}

func TestADatabaseWithoutARecentBackupFails(t *testing.T) {
	byHand := night(2).Add(9 * time.Hour)
	for name, tt := range map[string]struct {
		file, dump string
	}{
		"no job has it":           {"manual/before.sql", dumpOf(byHand, "crm", "crm.people=5")},
		"it is of another server": {"manual/before.sql", strings.Replace(dumpOf(byHand, "shop", "shop.orders=5"), "10.11.19", "8.4.2", 1)},
		"it is a second job":      {"west/all-2026-03-02.sql", dumpOf(night(2), "", "mysql.db=1", "shop.orders=500")},
	} {
		f := testFolder{t, t.TempDir()}
		for day := 7; day <= 9; day++ {
			dump := strings.Replace(dumpOf(night(day), "", "mysql.db=1", "shop.orders=500"), "10.11.19", "10.11.19-MariaDB", 1)
			f.write(night(day).Format("east/all-2006-01-02.sql"), night(day), dump)
		}
		f.write(tt.file, night(2), tt.dump)
		assert.Len(t, f.check(9, true).Unmet, 1, name)
	}
}

func TestAJobThatOthersContinueNeedsNoRecentRun(t *testing.T) {
	for name, tt := range map[string]struct {
		days  []int
		fails bool
	}{
		"renamed":        {days: []int{14, 15, 16}},
		"weekly":         {days: []int{1, 8, 15}},
		"stopped":        {days: []int{15, 16, 17}, fails: true},
		"stopped weekly": {days: []int{-6, 1, 8}, fails: true},
	} {
		f := testFolder{t, t.TempDir()}
		f.writeNights("east/all-2006-01-02.sql", 17, 18, 19, 20)
		f.writeNights("west/all-2006-01-02.sql", tt.days...)
		assert.Equal(t, tt.fails, len(f.check(20, true).Unmet) > 0, name)
	}
}

func TestTheSpellingOfThePathChangesNothing(t *testing.T) {
	f := testFolder{t, filepath.Join(t.TempDir(), "staging", "2020-01-01", "backup")}
	f.writeNights("dumps/all-2006-01-02.sql", 8, 9)
	f.write("schema/all.sql", night(9).Add(time.Hour), dumpOf(night(9).Add(time.Hour), "", "mysql.db=1", "shop.orders=0"))
	t.Chdir(f.dir)

	var first []string
	for _, paths := range [][]string{{f.dir}, {"."}, {"../backup/"}, {"dumps", f.dir + "/schema"}} {
		list, err := pathlist.Open(t.Context(), lists.Map(paths, func(p string) pathlist.Path { return pathlist.Path{Path: p} }), pathlist.Options{})
		require.NoError(t, err)
		dumps := lists.Where(list.Entries, func(e *pathlist.Entry) bool { return e.Kind == pathlist.Dump })
		places := lists.Map(dumps, func(e *pathlist.Entry) string { return e.Place })
		list.Close()

		if first == nil {
			first = places
		}
		assert.ElementsMatch(t, first, places, paths)
	}
	assert.ElementsMatch(t, []string{"dumps/all-2026-03-08.sql", "dumps/all-2026-03-09.sql", "schema/all.sql"}, first)
}

func TestAJobIsOverdueByItsRhythm(t *testing.T) {
	const generous = 30 * 24 * time.Hour // as if logs kept the point recent
	for name, tt := range map[string]struct {
		days      []int // March 2 is a Monday
		today     int
		isOverdue bool
	}{
		"nightly":                  {[]int{7, 8, 9}, 9, false},
		"nightly, one missed":      {[]int{7, 8, 9}, 10, true},
		"nightly, after a pause":   {[]int{3, 4, 9}, 10, true},
		"weekly":                   {[]int{1, 8}, 14, false},
		"weekly, one missed":       {[]int{1, 8}, 16, true},
		"on weekdays, on a Sunday": {[]int{5, 6, 9, 10, 11, 12, 13}, 15, false},
		"on weekdays, on Tuesday":  {[]int{5, 6, 9, 10, 11, 12, 13}, 17, true},
		"first week, on a Sunday":  {[]int{2, 3, 4, 5, 6}, 8, false},
		"first week, on Monday":    {[]int{2, 3, 4, 5, 6}, 9, true},
		"every day, on a Saturday": {[]int{1, 2, 3, 4, 5, 6}, 7, true},
		"a week after a failure":   {[]int{1, 2, 3, 4, 5, 6, 7, 8, 9, 11, 12, 13, 14, 15, 16}, 17, true},
		"twice a week":             {[]int{2, 5, 9, 12}, 15, false},
	} {
		f := testFolder{t, t.TempDir()}
		f.writeNights("all-2006-01-02.sql", tt.days...)
		now := night(tt.today).Add(3 * time.Hour)

		result := f.choose(All, true).Verification
		result.RequireAge(generous, now)
		result.WarnOfLateJobs(now)
		assert.Empty(t, result.Unmet, name)
		assert.Equal(t, tt.isOverdue, result.Warnings() > 0, name)
	}
}
