package choice

import (
	"compress/gzip"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/backups/accepted"
	"github.com/lastwrite/lastwrite/internal/backups/verify"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/report"
)

func alarmsOf(result *verify.Result) (all []report.Alarm) {
	for _, s := range result.Backups.Series {
		all = append(all, s.Alarms...)
	}
	return all
}

func TestTheVerdictOnADumpWithoutRowsIsItsOwn(t *testing.T) {
	for name, tt := range map[string]struct {
		neighbour, word string
	}{
		"alone":                  {"", report.Gap},
		"after a run with rows":  {"shop-2026-03-07.sql", report.Changed},
		"beside a job with rows": {"data/all-2026-03-09.sql", ""},
	} {
		f := testFolder{t, t.TempDir()}
		for day := 8; day <= 9; day++ {
			f.write(night(day).Format("shop-2006-01-02.sql"), night(day), dumpOf(night(day), "shop", "shop.orders=0"))
		}
		if made := night(9); tt.neighbour != "" {
			if tt.word != "" {
				made = night(7)
			}
			f.write(tt.neighbour, made, dumpOf(made, "shop", "shop.orders=5"))
		}

		result := f.choose(All, false).Verification
		for _, b := range result.Backups.Entries {
			assert.Equal(t, report.BackupGood, b.Verdict, "%s: %s", name, b.Name)
		}
		alarms := alarmsOf(result)
		if tt.word == "" {
			assert.Empty(t, alarms, name)
			continue
		}

		require.Len(t, alarms, 1, name)
		assert.Equal(t, tt.word, alarms[0].Word, name)
		assert.Equal(t, report.BackupBad, result.Summary().Verdict, name)

		f.write(accepted.FileName, night(9), strings.Join(alarms[0].Accept, "\n"))
		assert.Empty(t, alarmsOf(f.choose(All, false).Verification), name)
	}
}

func TestARestoreNamesTheRunWithoutRowsThatItSkips(t *testing.T) {
	f := testFolder{t, t.TempDir()}
	f.writeNights("all-2006-01-02.sql", 7, 8)
	f.write("all-2026-03-09.sql", night(9), dumpOf(night(9), "", "mysql.db=0", "shop.orders=0", "shop.users=0", "wiki.pages=0"))

	c := f.choose(ForRecovery, false)
	require.NotNil(t, c.Skipped)
	assert.Equal(t, "all-2026-03-08", c.Skipped.Used)
	assert.Contains(t, c.Skipped.Text, "no rows")

	f.writeNights("all-2006-01-02.sql", 10)
	assert.Empty(t, alarmsOf(f.choose(All, false).Verification), "the job has its rows again")
}

func TestARestoreAsksIfTheSlotsOfARotationMayBeServers(t *testing.T) {
	for names, asks := range map[string]bool{
		"east west north south":                true,
		"east west north south central":        true,
		"red green blue cyan black white grey": true,
		"db1 db2 db3 db4 db5":                  true,
		"Montag Dienstag Donnerstag Freitag":   false,
		"lun mar mer jeu ven":                  false,
		"понедельник вторник среда четверг пятница": false,
		"run1 run2 run3 run4": false,
		"1 2 3 4 5":           false,
		"Monday Tuesday Wednesday Thursday Friday Sat": false,
	} {
		for _, layout := range []string{"%s.sql", "%s/all.sql", "2026-03-DAY-%s.sql"} {
			if isNumbered := names[0] == '1' || names[0] == 'r' && !asks; isNumbered && strings.Contains(layout, "DAY") {
				continue // beside a date, a number counts no runs
			}

			f := testFolder{t, t.TempDir()}
			for i, name := range strings.Fields(names) {
				file := strings.Replace(fmt.Sprintf(layout, name), "DAY", fmt.Sprint(10+i), 1)
				f.write(file, night(10+i), dumpOf(night(10+i), "", "mysql.db=1", "shop.orders=5"))
			}

			c := f.choose(ForRecovery, false)
			require.Equal(t, asks, c.Undecided != nil, "%s as %s", names, layout)
			if !asks {
				continue
			}

			assert.Len(t, c.Undecided.Options, len(strings.Fields(names)), "%s as %s", names, layout)
			series := c.Verification.Backups.Series
			require.Len(t, series, 1, "%s as %s", names, layout)
			f.write(accepted.FileName, night(20), "schedule "+series[0].Name+" 1d\n")
			assert.Nil(t, f.choose(ForRecovery, false).Undecided, "%s as %s", names, layout)
		}
	}
}

func TestARestoreAsksBetweenTheDumpsOfOneDatabaseToo(t *testing.T) {
	f := testFolder{t, t.TempDir()}
	for i, name := range []string{"east", "west", "north", "south"} {
		f.write(name+".sql", night(10+i), dumpOf(night(10+i), "shop", "shop.orders=5"))
	}

	undecided := f.choose(ForRecovery, false).Undecided
	require.NotNil(t, undecided)
	assert.Len(t, undecided.Options, 4)
}

func TestAnEmptyRotatedFileIsARunOfItsJob(t *testing.T) {
	f := testFolder{t, t.TempDir()}
	for i, name := range []string{"db.sql.gz", "db.sql.1.gz", "db.sql.2.gz", "db.sql.3.gz"} {
		var packed strings.Builder
		w := gzip.NewWriter(&packed)
		fmt.Fprint(w, prose.If(i != 1, "%s", dumpOf(night(9-i), "shop", "shop.orders=5")))
		require.NoError(t, w.Close())
		f.write(name, night(9-i), packed.String())
	}

	series := f.choose(All, false).Verification.Backups.Series
	require.Len(t, series, 1)
	assert.Equal(t, report.BackupBad, series[0].Verdict)
}

func TestFewWeekdaysAreOneJob(t *testing.T) {
	for _, names := range []string{"Donnerstag Freitag Samstag", "lundi mardi"} {
		f := testFolder{t, t.TempDir()}
		for i, name := range strings.Fields(names) {
			f.write("shop_"+name+".sql", night(10+i), dumpOf(night(10+i), "shop", "shop.orders=5"))
		}
		assert.Len(t, f.lateOn(14), 1, names)
	}
}
