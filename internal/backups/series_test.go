package backups

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// A testDump is a dump of one table with a row, which was made on a day of March 2026.
type testDump struct {
	name, host, database string
	day, minute          int
}

// text returns the dump. A database of the form "all:a,b" stands for --all-databases, and "a+b" for --databases.
func (d testDump) text(made time.Time) []byte {
	const table = "CREATE TABLE t (a int);\nINSERT INTO t VALUES (1);\n"
	named, body := d.database, table
	if first, second, hasTwo := strings.Cut(d.database, "+"); hasTwo {
		named, body = first, fmt.Sprintf("USE `%s`;\n%sUSE `%s`;\n%[2]s", first, table, second)
	} else if list, isOfAll := strings.CutPrefix(d.database, "all:"); isOfAll {
		named, body = "", ""
		for name := range strings.SplitSeq(list, ",") {
			body += fmt.Sprintf("CREATE DATABASE `%s`;\nUSE `%[1]s`;\n%s", name, table)
		}
	}
	return fmt.Appendf(nil, "-- MariaDB dump 10.19\n-- Host: %s    Database: %s\n%s-- Dump completed on %s\n",
		d.host, named, body, made.Format(time.DateTime))
}

// walkDumps writes a folder, and reads it as verify --latest does.
func walkDumps(t *testing.T, dumps []testDump) *Folder {
	t.Helper()
	dir := t.TempDir()
	for _, d := range dumps {
		made := time.Date(2026, 3, d.day, 2, d.minute, 0, 0, time.Local)
		name := filepath.Join(dir, d.name)
		require.NoError(t, os.MkdirAll(filepath.Dir(name), 0o755))
		require.NoError(t, os.WriteFile(name, d.text(made), 0o600))
		require.NoError(t, os.Chtimes(name, made, made))
	}
	list, err := pathlist.Open(t.Context(), []pathlist.Path{{Path: dir}}, pathlist.Options{})
	require.NoError(t, err)
	t.Cleanup(list.Close)
	f := NewFolder(t.Context(), list, Options{Latest: true})
	f.Walk(t.Context(), func(*pathlist.Entry, string) bool { return false }, func(b *Backup) bool {
		b.ReadDump(t.Context())
		b.Verdict = &Verdict{Basis: analyze.Basis{analyze.DataPresent.Of("").Standing("it was read")}}
		return true
	})
	f.Account(t.Context())
	f.FindPoints(t.Context(), func(*Backup) bool { return true })
	return f
}

// nightly returns the dumps of a job. DAY in its name is replaced.
func nightly(name, host, database string, minute int, days ...int) []testDump {
	return lists.Map(days, func(day int) testDump {
		return testDump{strings.ReplaceAll(name, "DAY", fmt.Sprintf("%02d", day)), host, database, day, minute}
	})
}

// inSlots returns the dumps of some nights, in whose name some words take turns for SLOT.
func inSlots(name, words string, nights int) (dumps []testDump) {
	slots := strings.Fields(words)
	for i := range nights {
		dumps = append(dumps, nightly(strings.ReplaceAll(name, "SLOT", slots[i%len(slots)]), "localhost", "shop", 0, i+1)...)
	}
	return dumps
}

func TestSeriesFollowTheContent(t *testing.T) {
	const german = "Sonntag Montag Dienstag Mittwoch Donnerstag Freitag Samstag"
	const local = "localhost"
	for name, tt := range map[string]struct {
		dumps []testDump
		want  map[string]int
	}{
		"a database named like a schedule": {
			slices.Concat(nightly("stats_2026-03-DAY.sql", local, "stats", 1, 1, 2), nightly("stats_daily_2026-03-DAY.sql", local, "stats_daily", 0, 1, 2)),
			map[string]int{"stats.sql": 2, "stats_daily.sql": 2},
		},
		"words after the date": {
			[]testDump{{"2026-03-01-oak.sql", local, "shop", 1, 0}, {"2026-03-02-elm.sql", local, "shop", 2, 0}, {"2026-03-03-fir.sql", local, "shop", 3, 0}},
			map[string]int{"shop.sql": 3},
		},
		"the newest suffix looks like a word": {
			append(nightly("shop-2026-03-DAY-4aDAY7f.sql", local, "shop", 0, 1, 2), testDump{"shop-2026-03-03-facade.sql", local, "shop", 3, 0},
				testDump{"shop-2026-03-04-oaks.sql", local, "shop", 4, 0}),
			map[string]int{"shop.sql": 4},
		},
		"hashes that begin like a time": {
			slices.Concat(nightly("shop-2026-03-DAY-2011e26b.sql", local, "shop", 0, 1), nightly("shop-2026-03-DAY-120000af.sql", local, "shop", 0, 2),
				nightly("shop-2026-03-DAY-9fDAY41c7.sql", local, "shop", 0, 3, 4)),
			map[string]int{"shop.sql": 4},
		},
		"servers after the time": {
			slices.Concat(nightly("2026-03-DAY-0200db1.sql", local, "shop", 0, 1, 2), nightly("2026-03-DAY-0200db2.sql", local, "shop", 0, 3, 4)),
			map[string]int{"db1.sql": 2, "db2.sql": 2},
		},
		"weekdays in German":                {inSlots("shop_SLOT.sql", german, 7), map[string]int{"shop.sql": 7}},
		"weekdays in Russian, as folders":   {inSlots("SLOT/shop.sql", "пн вт ср чт пт сб вс", 7), map[string]int{"shop.sql": 7}},
		"weekdays that repeat beside dates": {inSlots("shop_2026-03-DAY.SLOT.sql", german, 20), map[string]int{"shop.sql": 20}},
		"weekdays of two servers": {
			slices.Concat(inSlots("east/SLOT.sql", german, 7), inSlots("west/SLOT.sql", german, 5)), map[string]int{"east.sql": 7, "west.sql": 5},
		},
		"four working days":       {inSlots("shop_SLOT.sql", "Mo Di Do Fr", 4), map[string]int{"shop.sql": 4}},
		"three clones, each once": {inSlots("SLOT.sql", "east west north", 3), map[string]int{"east.sql": 1, "west.sql": 1, "north.sql": 1}},
		"three servers in turn":   {inSlots("SLOT-2026-03-DAY.sql", "east west north", 6), map[string]int{"east.sql": 2, "west.sql": 2, "north.sql": 2}},
		"slots with a counter":    {nightly("shopDAY.sql", local, "shop", 0, 1, 2, 3), map[string]int{"shop.sql": 3}},
		"a dump by hand beside a file that is overwritten": {
			[]testDump{{"shop-before-upgrade.sql", local, "shop", 1, 0}, {"shop.sql", local, "shop", 9, 0}},
			map[string]int{"shop-before-upgrade.sql": 1, "shop.sql": 1},
		},
		"a dump by hand after the job has stopped": {
			append(nightly("shop-2026-03-DAY.sql", local, "shop", 0, 1, 2), testDump{"today.sql", local, "shop", 9, 0}),
			map[string]int{"shop.sql": 2, "today.sql": 1},
		},
		"files that are overwritten, of which one has stopped": {
			[]testDump{{"east.sql", local, "shop", 1, 0}, {"west.sql", local, "shop", 9, 0}}, map[string]int{"east.sql": 1, "west.sql": 1},
		},
		"folders with such files": {
			[]testDump{{"east/a.sql", local, "shop", 1, 0}, {"west/a.sql", local, "shop", 5, 0}, {"north/a.sql", local, "shop", 9, 0}},
			map[string]int{"east-a.sql": 1, "west-a.sql": 1, "north-a.sql": 1},
		},
		"numbered folders with such files": {nightly("db-DAY/a.sql", local, "shop", 0, 1, 5, 9), map[string]int{"db01-a.sql": 1, "db05-a.sql": 1, "db09-a.sql": 1}},
		"the job has gained a first database": {
			slices.Concat(nightly("db-2026-03-DAY.sql", local, "shop", 0, 1, 2), nightly("db-2026-03-DAY.sql", local, "blog+shop", 0, 3, 4, 5, 6)),
			map[string]int{"db.sql": 6},
		},
		"hosts that repeat under one name": {
			slices.Concat(nightly("shop-2026-03-DAY_0200.sql", "db1", "shop", 0, 1, 2), nightly("shop-2026-03-DAY_0300.sql", "db2", "shop", 60, 8, 9)),
			map[string]int{"shop.sql": 2, "shop.sql#2": 2},
		},
		"the intervals of rsnapshot": {
			slices.Concat(nightly("beta.DAY/shop.sql", local, "shop", 0, 1, 2), nightly("alpha.DAY/shop.sql", local, "shop", 0, 3, 4)), map[string]int{"shop.sql": 4},
		},
		"hosts in the header": {
			[]testDump{{"a.sql", "10.0.0.1", "shop", 1, 0}, {"b.sql", "10.0.0.2", "shop", 5, 0}}, map[string]int{"a.sql": 1, "b.sql": 1},
		},
		"a stopped job of a numbered server": {
			[]testDump{{"db1/shop.sql", local, "shop", 1, 0}, {"db2/shop.sql", local, "shop", 5, 0}}, map[string]int{"db1-shop.sql": 1, "db2-shop.sql": 1},
		},
		"a stopped job of another port": {
			[]testDump{{"3306.sql", local, "shop", 1, 0}, {"3307.sql", local, "shop", 5, 0}}, map[string]int{"3306.sql": 1, "3307.sql": 1},
		},
		"servers that take turns": {
			slices.Concat(nightly("east/DAY.sql", local, "shop", 0, 1, 2), nightly("west/DAY.sql", local, "shop", 180, 1, 2, 3)),
			map[string]int{"east.sql": 2, "west.sql": 3},
		},
		"servers with one dump each": {
			[]testDump{{"east.sql", local, "shop", 1, 0}, {"west.sql", local, "shop", 1, 180}}, map[string]int{"east.sql": 1, "west.sql": 1},
		},
		"a file for each table": {
			[]testDump{{"orders.sql", local, "shop", 1, 0}, {"items.sql", local, "shop", 1, 1}}, map[string]int{"orders.sql": 1, "items.sql": 1},
		},
		"the job asks another node": {
			slices.Concat(nightly("shop-2026-03-DAY.sql", "db1", "shop", 0, 1), nightly("shop-2026-03-DAY.sql", "db2", "shop", 0, 2)), map[string]int{"shop.sql": 2},
		},
	} {
		got := map[string]int{}
		for _, s := range walkDumps(t, tt.dumps).Series {
			got[s.Name] = len(s.Backups)
		}
		assert.Equal(t, tt.want, got, name)
	}
}

// The first job ran on earlier days than the second, so their times do not tell them apart.
func TestAStoppedJobIsNotThePastOfAnother(t *testing.T) {
	const dated = "-2026-03-DAY.sql"
	for _, tt := range []struct {
		earlier, later         string
		databases, laterOnes   string
		earlierRuns, wantCount int
	}{
		{"east/all" + dated, "west/all" + dated, "shop", "shop", 3, 2},
		{"east/all" + dated, "west/all" + dated, "shop", "shop", 1, 2},
		{"east" + dated, "west" + dated, "shop", "shop", 3, 2},
		{"east" + dated, "west" + dated, "shop", "shop", 1, 2},
		{"east/all.sql", "west/all" + dated, "shop", "shop", 1, 2},
		{"all" + dated, "all" + dated, "shop", "wiki", 3, 2},
		{"all.sql", "all" + dated, "shop", "wiki", 1, 2},

		// These are one job, or extras beside it.
		{"all" + dated, "all" + dated, "shop", "crm,shop", 3, 1},
		{"all" + dated, "all" + dated, "crm,shop", "shop", 3, 1},
		{"archive/all" + dated, "current/all" + dated, "shop", "shop", 3, 1},
		{"before-the-upgrade.sql", "all" + dated, "shop", "shop", 1, 1},
		{"manual/all" + dated, "daily/all" + dated, "shop", "shop", 1, 1},
		{"all-oak" + dated, "all" + dated, "shop", "shop", 1, 1},
	} {
		earlier := nightly(tt.earlier, "localhost", "all:"+tt.databases, 0, []int{1, 2, 3}[:tt.earlierRuns]...)
		later := nightly(tt.later, "localhost", "all:"+tt.laterOnes, 0, 20, 21, 22, 23)
		series := walkDumps(t, slices.Concat(earlier, later)).Series
		assert.Len(t, lists.Where(series, func(s *Series) bool { return !s.IsExtra() }), tt.wantCount, "%+v", tt)
		for _, s := range series {
			assert.NotNil(t, s.Point, "%+v", tt)
		}
	}
}

func TestLatestReadsTheLastTwoRunsAndTheFirst(t *testing.T) {
	f := walkDumps(t, slices.Concat(nightly("xDAYy/a.sql", "db", "shop", 0, 1, 2, 3, 4), nightly("xDAYy/b.sql", "db", "crm", 5, 1, 2, 3, 4)))
	require.Len(t, f.Series, 2)
	for _, s := range f.Series {
		assert.Equal(t, []Kind{Dump, Dump, Unread, Dump}, lists.Map(s.Backups, func(b *Backup) Kind { return b.Kind }), s.Name)
	}
}

func TestMissingDumpOfTheNewestRun(t *testing.T) {
	for name, tt := range map[string]struct {
		days   []int
		losses int
	}{
		"current": {[]int{13, 14, 15}, 0}, "missing": {[]int{13, 14}, 1}, "missing since an earlier run": {[]int{12, 13}, 1}, "weekly": {[]int{7, 14}, 0},
		"the retention has left one": {[]int{13}, 1},
	} {
		f := walkDumps(t, slices.Concat(nightly("2026-03-DAY/shop.sql", "db", "shop", 0, 13, 14, 15), nightly("2026-03-DAY/crm.sql", "db", "crm", 5, tt.days...)))
		require.Equal(t, []string{"crm.sql", "shop.sql"}, lists.Map(f.Series, func(s *Series) string { return s.Name }))
		assert.Len(t, f.Series[0].Changes.Alarms, tt.losses, name)
		assert.Empty(t, f.Series[1].Changes.Alarms, name)
	}
}

func TestALaterJobIsNotMissing(t *testing.T) {
	f := walkDumps(t, slices.Concat(nightly("shop-2026-03-DAY.sql", "db", "shop", 0, 13, 14, 15), nightly("crm-2026-03-DAY.sql", "db", "crm", 360, 13, 14)))
	require.Len(t, f.Series, 2)
	for _, s := range f.Series {
		assert.Empty(t, s.Changes.Alarms, s.Name)
	}
}

func TestJobWords(t *testing.T) {
	for name, want := range map[string]string{
		"db1/daily/full-2026-03-14_0200.xb.gz": "db1", "260314-shop.sql.gz": "shop", "shop_14Mar2026.sql": "shop", "backup.0/shop": "backup shop",
		"shop-2026-03-14-66a7c1d.sql": "shop", "job-29012345-x7k2p/shop.xb": "job shop", "10.0.0.1.xb": "10 0 0 1", "db-2-2026-03-14.xb": "db 2",
		"full-2026-03-14.sql": "full", "mysql01/Monday.xb": "mysql01",
	} {
		assert.Equal(t, want, strings.Join(jobWords(name), " "), name)
	}
}
