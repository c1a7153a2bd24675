package command_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

var lineToAccept = regexp.MustCompile(`(?m)^ +((?:purged|dropped|left-out|unusable) .*)$`)

// acceptAlarms fails unless the check fails, writes the lines that it prints, and fails unless it then passes.
func (f folder) acceptAlarms(dir string) (lines string) {
	status, output := f.run(nil, "verify", "--as-of", "end", f.dir)
	require.Equal(f.t, 1, status, output)
	for _, m := range lineToAccept.FindAllStringSubmatch(output, -1) {
		lines += m[1] + "\n"
	}

	f.write(dir+"/lastwrite-accepted.txt", []byte(lines))
	status, output = f.run(nil, "verify", "--as-of", "end", f.dir)
	require.Zero(f.t, status, lines+output)
	assert.NotContains(f.t, output, "lastwrite-accepted")
	return lines
}

func TestALossIsAskedOnce(t *testing.T) {
	f := folder{t, t.TempDir()}
	for i, rows := range []int{900, 900, 300, 300} {
		f.writeDump("daily", "shop", 23+i, rows)
	}

	_, output := f.run(nil, "verify", "--as-of", "end", f.dir)
	assert.Contains(t, output, "CHANGED")
	assert.NotContains(t, output, "BAD", "each dump restores")
	for _, command := range []string{"restore", "dump"} {
		status, output := f.run(nil, command, f.dir)
		assert.NotZero(t, status, output)
		assert.Regexp(t, `(?s)--choose \S*shop_2026-12-26.*--choose \S*shop_2026-12-24`, output, command)
	}
	_, output = f.run(nil, "restore", f.dir, "--choose", "daily/shop_2026-12-26")
	assert.Regexp(t, `(?s)\| mysql\n.*from +\S*shop_2026-12-26`, output)

	assert.Equal(t, "purged shop.t 2026-12-24T02:00\n", f.acceptAlarms("."))
	for _, paths := range [][]string{{f.dir}, {f.path("daily"), f.path("lastwrite-accepted.txt")}} {
		_, output = f.run(nil, append([]string{"restore"}, paths...)...)
		assert.Regexp(t, `(?s)\| mysql\n.*from +\S*shop_2026-12-26`, output)
		status, output := f.run(nil, append([]string{"dump"}, paths...)...)
		assert.Zero(t, status, output)
		assert.Contains(t, output, "300 rows")
	}

	f.writeDump("daily", "shop", 27, 100)
	status, output := f.nightlyCheck()
	assert.Equal(t, 1, status, "a later loss is not accepted\n%s", output)
}

func TestFactsApplyOnlyBelowTheirFile(t *testing.T) {
	f := folder{t, t.TempDir()}
	for i, rows := range []int{900, 300} {
		f.writeDump("db1", "shop", 26+i, rows)
		f.writeDump("db2", "shop", 26+i, rows)
	}
	f.write("db1/lastwrite-accepted.txt", []byte("purged shop.t 2026-12-26T02:00\n"))

	status, output := f.nightlyCheck()
	assert.Equal(t, 1, status, output)
	assert.Contains(t, output, "CHANGED db2/")
	assert.NotContains(t, output, "CHANGED db1/")
}

func TestAFailedRunCanBeAcceptedOnceItsJobHasRecovered(t *testing.T) {
	f := folder{t, t.TempDir()}
	f.writeDump("daily", "shop", 25, 5)
	f.truncate(f.writeDump("daily", "shop", 26, 5), 150)
	_, output := f.run(nil, "verify", "--as-of", "end", f.dir)
	assert.NotRegexp(t, lineToAccept, output)

	f.writeDump("daily", "shop", 27, 5)
	assert.Regexp(t, `^unusable \S+ 2026-12-26T`, f.acceptAlarms("daily"))
	_, output = f.run(nil, "verify", "--as-of", "end", f.dir)
	assert.Contains(t, output, "unusable; that is accepted")

	f.truncate("daily/shop_2026-12-25.sql", 0)
	status, output := f.run(nil, "verify", "--as-of", "end", f.dir)
	assert.Equal(t, 1, status, output)
	assert.Regexp(t, `unusable \S+ 2026-12-25T`, output)
}

func TestAPrintedLineOutlastsTheRetention(t *testing.T) {
	f := folder{t, t.TempDir()}
	var names []string
	for i, rows := range []int{900, 800, 700, 600, 600} {
		names = append(names, f.writeDump(".", "shop", 22+i, rows))
	}

	f.acceptAlarms(".")
	for _, oldest := range names[:3] {
		f.remove(oldest)
		status, output := f.nightlyCheck()
		assert.Zero(t, status, output)
	}
}

func TestALossOnTheNightOfTheWeeklyRunFails(t *testing.T) {
	f := folder{t, t.TempDir()}
	f.writeDump("weekly", "shop", 21, 900)
	for day := 22; day <= 27; day++ {
		f.writeDump("daily", "shop", day, 900)
	}
	f.writeDump("weekly", "shop", 28, 10)

	status, output := f.run(nil, "verify", "--as-of", "end", f.dir)
	assert.Equal(t, 1, status, output)
	assert.Contains(t, output, "(10 instead of 900)")
}

func TestARenameHoldsAgainstTheMonthlyRun(t *testing.T) {
	f := folder{t, t.TempDir()}
	write := func(dir string, day int, table, column string) {
		name := f.writeDump(dir, "shop", day, 50)
		extra := "CREATE TABLE `" + table + "` (\n  `" + column + "` int\n);\nINSERT INTO `" + table + "` VALUES (7),(8),(9);\n-- Dump completed"
		f.write(name, []byte(strings.Replace(string(f.read(name)), "-- Dump completed", extra, 1)))
	}
	write("monthly", 1, "badges", "a")
	write("daily", 24, "badges", "b")
	write("daily", 25, "medals", "b")
	write("daily", 26, "medals", "c")
	write("monthly", 27, "medals", "c")

	status, output := f.run(nil, "verify", "--as-of", "end", f.dir)
	assert.Zero(t, status, output)

	f.writeDump("daily", "shop", 28, 50)
	status, output = f.run(nil, "verify", "--as-of", "end", f.dir)
	assert.Equal(t, 1, status, output)
	assert.Contains(t, output, "lacks the table shop.medals")
}

func TestAnOlderDumpIsNeverTakenInSilence(t *testing.T) {
	f := folder{t, t.TempDir()}
	for day := 26; day <= 27; day++ {
		f.writeDump(".", "shop", day, 5)
		f.writeDump(".", "wiki", day, 5)
	}
	f.writeDump(".", "shop", 27, schemaOnly)

	for _, args := range [][]string{{"restore"}, {"dump"}, {"dump", "--table", "shop.t"}} {
		_, output := f.run(nil, append(args, f.dir)...)
		assert.Contains(t, strings.Join(strings.Fields(output), " "), "from shop_2026-12-26, not from the newer shop_2026-12-27", args)
	}
}

func TestAWrongLineIsNamedAndStopsNoRestore(t *testing.T) {
	f := folder{t, t.TempDir()}
	f.writeDump(".", "shop", 26, 5)
	f.writeDump(".", "shop", 27, 5)
	f.write("lastwrite-accepted.txt", []byte("# ours\nmay empty shop.t\n"))

	for _, args := range [][]string{{"verify", "--as-of", "end"}, {"dump"}} {
		status, output := f.run(nil, append(args, f.dir)...)
		assert.Zero(t, status, output)
		assert.Contains(t, strings.Join(strings.Fields(output), " "), "line 2 starts with none of the words")
	}
}

func TestAParentTableThatNoDumpHasIsNamed(t *testing.T) {
	f := folder{t, t.TempDir()}
	const child = "CREATE TABLE `t` (\n  `a` int,\n  CONSTRAINT `k` FOREIGN KEY (`a`) REFERENCES `buyers` (`id`)\n) ENGINE=InnoDB;"
	for day := 26; day <= 27; day++ {
		name := f.writeDump(".", "shop", day, 5)
		f.write(name, []byte(strings.Replace(string(f.read(name)), "CREATE TABLE `t` (a int);", child, 1)))
	}

	status, output := f.run(nil, "verify", f.path("shop_2026-12-27.sql"))
	assert.Zero(t, status, "a dump of some tables may be meant\n%s", output)
	assert.Contains(t, output, "shop.buyers")
	assert.Equal(t, "left-out shop.buyers\n", f.acceptAlarms("."))
}

func TestALostSequenceIsNamed(t *testing.T) {
	f := folder{t, t.TempDir()}
	name := f.writeDump(".", "shop", 26, 5)
	f.write(name, []byte(strings.Replace(string(f.read(name)), "CREATE TABLE", "CREATE SEQUENCE `numbers` start with 1;\nCREATE TABLE", 1)))
	f.writeDump(".", "shop", 27, 5)

	assert.Equal(t, "dropped sequence shop.numbers 2026-12-26T02:00\n", f.acceptAlarms("."))
}
