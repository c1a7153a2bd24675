//go:build trials

package dump

import (
	"bytes"
	"cmp"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/build"
	"github.com/lastwrite/lastwrite/internal/testrig/postmortem"
	"github.com/lastwrite/lastwrite/kit/lists"
)

var (
	schemaDir     = flag.String("schemas", "", "draw accidents on the applications in this directory, one .sql file each; empty skips the trial")
	accidentCount = flag.Int("accidents", 100, "how many accidents to draw")
)

// An accidentTrial has a server with only the binary log enabled, and another one that restores its backups.
type accidentTrial struct {
	*untilTrial
	spare    *server // for SQL dumps
	outcomes map[string]int

	oracle *server
	done   position // up to which the oracle has replayed
	backup string   // its kind
}

// tool returns the start of a command line for a program of the installation under test.
func tool(mariaDBName, mySQLName string) string {
	if *mySQLDir != "" {
		return filepath.Join(*mySQLDir, "bin", mySQLName) + " --no-defaults "
	}
	return mariaDBName + " --no-defaults "
}

func clientLine() string {
	return tool("mariadb", "mysql") + `-uroot --comments --binary-mode --socket="$1"`
}

func (s *server) position(t *testing.T) (p position) {
	var ignored string
	if *mySQLDir != "" {
		require.NoError(t, s.db.QueryRowContext(t.Context(), "SHOW BINARY LOG STATUS").Scan(&p.file, &p.offset, &ignored, &ignored, &ignored))
	} else {
		require.NoError(t, s.db.QueryRowContext(t.Context(), "SHOW MASTER STATUS").Scan(&p.file, &p.offset, &ignored, &ignored))
	}
	return p
}

// takeBackup fills the folder "backup", and restores that as the oracle.
func (u *accidentTrial) takeBackup(a *application, kind string) {
	u.shell("rm -rf backup restored; mkdir backup")
	u.source.pairs(u.T, "FLUSH BINARY LOGS")
	u.backup, u.done, u.oracle = kind, u.source.position(u.T), u.spare
	if kind == "physical" {
		u.shell(`mariadb-backup --no-defaults --backup --user=root --socket="$1" --datadir=source --target-dir=backup/full
			cp -a backup/full restored; mariadb-backup --no-defaults --prepare --target-dir=restored`, u.source.socket)
		u.oracle = startServer(u.T, filepath.Join(u.dir, "restored"))
		return
	}
	options := tool("mariadb-dump", "mysqldump") + `-uroot --socket="$3" --single-transaction --master-data=2 ` + pick(a, "", "--routines ")
	u.shell(options+`--databases "$2" > backup/dump.sql; { echo "DROP DATABASE IF EXISTS $2;"; cat backup/dump.sql; } | `+clientLine(),
		u.spare.socket, a.name, u.source.socket)
}

// archiveLogs copies the logs since the oracle's position, and replays them there up to a point.
func (u *accidentTrial) archiveLogs(point position) {
	last := u.source.position(u.T)
	u.source.pairs(u.T, "FLUSH BINARY LOGS")
	logs, err := filepath.Glob(u.dir + "/source/bin.0*")
	require.NoError(u, err)
	upTo := func(end position) []string {
		return lists.Where(logs, func(name string) bool { return filepath.Base(name) >= u.done.file && filepath.Base(name) <= end.file })
	}
	u.shell(`cp "$@" backup`, upTo(last)...)
	u.shell(tool("mariadb-binlog", "mysqlbinlog")+`--start-position="$2" --stop-position="$3" "${@:4}" | `+clientLine(),
		append([]string{u.oracle.socket, fmt.Sprint(u.done.offset), fmt.Sprint(point.offset)}, upTo(point)...)...)
	u.done = point
}

// dumpTo writes the SQL into a file, and returns the messages and the status.
func (u *untilTrial) dumpTo(file string, args ...string) (messages string, status int) {
	cmd := exec.CommandContext(u.Context(), u.program, append([]string{"dump"}, args...)...)
	var stdout, stderr bytes.Buffer
	cmd.Dir, cmd.Stdout, cmd.Stderr = u.dir, &stdout, &stderr
	_ = cmd.Run() // the caller checks the status
	require.NoError(u, os.WriteFile(filepath.Join(u.dir, file), stdout.Bytes(), 0o600))
	return stderr.String(), cmd.ProcessState.ExitCode()
}

// fingerprints returns the checksum, the columns, the foreign keys and the triggers of each table that is not excepted.
func (s *server) fingerprints(t *testing.T, database string, except ...string) map[string]string {
	all := map[string]string{}
	for _, query := range []string{
		"SELECT table_name, CONCAT_WS(' ', column_name, column_type) FROM information_schema.columns WHERE table_schema = ? ORDER BY 1, 2",
		"SELECT table_name, CONCAT_WS(' ', constraint_name, unique_constraint_schema, referenced_table_name, update_rule, delete_rule) " +
			"FROM information_schema.referential_constraints WHERE constraint_schema = ? ORDER BY 1, 2",
		"SELECT event_object_table, trigger_name FROM information_schema.triggers WHERE trigger_schema = ? ORDER BY 1, 2",
	} {
		for _, row := range s.pairs(t, query, database) {
			all[row[0]] += row[1] + "\n"
		}
	}
	for _, view := range s.pairs(t, "SHOW FULL TABLES IN "+database+" WHERE table_type = 'VIEW'") {
		except = append(except, view[0])
	}
	maps.DeleteFunc(all, func(name, _ string) bool { return slices.Contains(except, name) })
	if len(all) == 0 {
		return all
	}
	names := lists.Map(slices.Collect(maps.Keys(all)), func(name string) string { return database + "." + quote(name) })
	for _, row := range s.pairs(t, "CHECKSUM TABLE "+strings.Join(names, ", ")) {
		all[strings.TrimPrefix(row[0], database+".")] += row[1]
	}
	return all
}

var counterOption = regexp.MustCompile(` AUTO_INCREMENT=(\d+)`)

func (s *server) counter(t *testing.T, table string) (n int) {
	if m := counterOption.FindStringSubmatch(s.pairs(t, "SHOW CREATE TABLE "+table)[0][1]); m != nil {
		n, _ = strconv.Atoi(m[1])
	}
	return n
}

// rowsOf removes the definition and the triggers from a value of contents.
func rowsOf(contents string) string { return contents[strings.LastIndex(contents, "]\n"):] }

var (
	cascadedChild      = regexp.MustCompile(`may have cascaded into \w+\.(\w+), which is not restored`)
	replayedStatements = regexp.MustCompile(`\d statements? and`)
	savedCopy          = regexp.MustCompile(`_replaced_[0-9a-f]{8}$`)
)

// accident destroys a table while the application writes, and brings it back. It returns the outcome.
func (u *accidentTrial) accident(a *application) string {
	table := pick(a, a.names()...)
	a.work(table, 25)
	writable := a.writable(table)
	point := u.source.position(u.T)
	kind, isLeft := a.destroy(table)
	a.work(table, 4)
	u.archiveLogs(point)

	selected := []string{table}
	dump := func() (string, int) {
		patterns := a.name + "." + strings.Join(selected, ","+a.name+".")
		return u.dumpTo("load.sql", "backup", "--table", patterns, "--until", fmt.Sprint(point.file, ":", point.offset), fmt.Sprint("--replace=", isLeft))
	}
	messages, status := dump()
	if children := cascadedChild.FindAllStringSubmatch(messages, -1); len(children) > 0 && isLeft && a.IntN(2) == 0 { // as the summary advises
		selected = append(selected, lists.Map(children, func(m []string) string { return m[1] })...)
		messages, status = dump()
	}
	label := fmt.Sprintf("%s of %s.%v at %v, %s backup", kind, a.name, selected, point, u.backup)
	if status != 0 {
		u.Logf("%s: %s", label, messages)
		u.putBack(a, table)
		return map[bool]string{true: "refused", false: failed}[assert.True(u, status == 4 && strings.Contains(messages, "to reach the point"), label)]
	}

	// A replacement that stops has changed nothing. The tables are then dropped, and loaded without --replace.
	live, before := u.source.contents(u.T, a.name, func(name string) bool { return slices.Contains(selected, name) }), u.source.fingerprints(u.T, a.name)
	counters := u.counters(a, selected, isLeft)
	stop := u.loadFile(a)
	if isLeft && stop != "" {
		require.Contains(u, stop, "nothing was changed", label)
		require.Equal(u, before, u.source.fingerprints(u.T, a.name), label)
		u.Logf("%s: %s", label, stop)
		u.outcomes["--replace stopped"]++

		require.NoError(u, a.run("SET foreign_key_checks = 0", "DROP TABLE "+strings.Join(lists.Map(selected, quote), ", "), "SET foreign_key_checks = 1"))
		isLeft, live, counters = false, nil, u.counters(a, selected, false)
		dump()
		stop = u.loadFile(a)
	}
	require.Empty(u, stop, label)
	maps.DeleteFunc(before, func(name, _ string) bool { return slices.Contains(selected, name) })

	if !u.compare(a, selected, live, before, counters, label) || !assert.Subset(u, a.writable(table), writable, "the writes after %s", label) {
		u.shell(`cp load.sql "failed-$1.sql"`, fmt.Sprint(point.file, "-", point.offset))
		return failed
	}
	for feature, has := range map[string]bool{
		"after " + kind: true, "in " + a.name: true, "from a backup that is " + u.backup: true,
		"with replayed statements": replayedStatements.MatchString(messages), "with other tables staged": strings.Contains(messages, "a copy of"),
		"with children": len(a.children(table)) > 0, "with triggers": strings.Contains(messages, "trigger"),
		"that would stop a filtered replica": strings.Contains(messages, "A replica that filters"),
	} {
		if has {
			u.outcomes["equal, "+feature]++
		}
	}
	return equal
}

// putBack takes the way that a refusal names, so that the application can go on.
func (u *accidentTrial) putBack(a *application, table string) {
	u.shell(tool("mariadb-dump", "mysqldump")+`-uroot --socket="$2" "$3" "$4" | `+clientLine()+` "$3"`, u.source.socket, u.oracle.socket, a.name, table)
}

// counters returns the least values of AUTO_INCREMENT after a load.
func (u *accidentTrial) counters(a *application, selected []string, isLeft bool) map[string]int {
	counters := map[string]int{}
	for _, table := range selected {
		if counters[table] = u.oracle.counter(u.T, a.name+"."+quote(table)); isLeft {
			counters[table] = max(counters[table], u.source.counter(u.T, a.name+"."+quote(table)))
		}
	}
	return counters
}

var raisedCounter = regexp.MustCompile(`(?m)^ALTER TABLE .* AUTO_INCREMENT = \d+`)

// loadFile loads load.sql, and raises the counters that it names. It returns the error of the load.
func (u *accidentTrial) loadFile(a *application) string {
	printed := u.shell(clientLine()+" < load.sql 2>&1 || true", u.source.socket)
	require.NoError(u, a.run(raisedCounter.FindAllString(printed, -1)...))
	_, message, _ := strings.Cut(printed, "ERROR ")
	return message
}

// compare takes the selected tables and the others from before the load.
func (u *accidentTrial) compare(a *application, selected []string, live, others map[string]string, counters map[string]int, label string) bool {
	s := u.source
	isSelected := func(table string) bool { return slices.Contains(selected, table) }
	saved := s.contents(u.T, a.name, savedCopy.MatchString)
	rows := func(tables map[string]string) []string { return lists.Map(slices.Collect(maps.Values(tables)), rowsOf) }
	isEqual := assert.ElementsMatch(u, rows(live), rows(saved), "saved by %s", label)
	for table := range saved {
		require.NoError(u, a.run("DROP TABLE "+quote(table)))
	}
	for table, least := range counters {
		isEqual = assert.GreaterOrEqual(u, s.counter(u.T, a.name+"."+quote(table)), least, "the counter after %s", label) && isEqual
	}
	return assert.Equal(u, u.oracle.contents(u.T, a.name, isSelected), s.contents(u.T, a.name, isSelected), label) &&
		assert.Equal(u, others, s.fingerprints(u.T, a.name, selected...), "the other tables after %s", label) && isEqual
}

func (u *accidentTrial) install(schema string, number int) *application {
	a := &application{T: u.T, Rand: rand.New(rand.NewPCG(*seed, uint64(number))), server: u.source, session: u.session}
	a.name = strings.TrimSuffix(filepath.Base(schema), ".sql")
	require.NoError(u, a.run("CREATE DATABASE "+a.name+" CHARACTER SET utf8mb4", "USE "+a.name))
	u.shell(clientLine()+` "$2" < "$3"`, u.source.socket, a.name, schema)
	a.describe()
	a.fill()
	return a
}

// newUntilTrial starts the source server.
func newUntilTrial(t *testing.T, settings ...string) *untilTrial {
	u := &untilTrial{T: t, dir: cmp.Or(*keepDir, postmortem.TempDir(t)), program: build.ProgramOr(t, *program)}
	require.NoError(t, os.MkdirAll(u.dir, 0o700))
	u.source = startServer(t, u.dir+"/source", append([]string{"--log-bin=bin"}, settings...)...)
	var err error
	u.session, err = u.source.db.Conn(t.Context())
	require.NoError(t, err)
	return u
}

func (u *untilTrial) close() {
	assert.NoError(u, u.session.Close())
	u.source.stop(u.T)
}

func TestAccidents(t *testing.T) {
	if *schemaDir == "" {
		t.Skip("needs -schemas: see docs/dev/trials-dump.md")
	}
	schemas, err := filepath.Glob(*schemaDir + "/*.sql")
	require.NoError(t, err)
	require.NotEmpty(t, schemas)
	u := &accidentTrial{untilTrial: newUntilTrial(t), outcomes: map[string]int{}}
	defer u.close()
	u.spare = startServer(t, u.dir+"/spare", "--skip-log-bin")
	defer u.spare.stop(t)

	kinds := []string{"an SQL dump", "physical"}
	if *mySQLDir != "" {
		kinds = kinds[:1]
	}
	rounds := len(schemas) * len(kinds)
	for i, schema := range schemas {
		a := u.install(schema, i)
		for j, kind := range kinds {
			u.takeBackup(a, kind)
			for n := i*len(kinds) + j; n < *accidentCount; n += rounds {
				u.outcomes[u.accident(a)]++
			}
			if u.oracle != u.spare {
				u.oracle.stop(t)
			}
		}
		u.outcomes["statements that succeeded"] += a.written
	}

	assert.Empty(t, u.source.pairs(t, "SELECT table_schema, table_name FROM information_schema.tables WHERE CONCAT(table_schema, table_name) LIKE '%lastwrite%'"))
	for _, outcome := range slices.Sorted(maps.Keys(u.outcomes)) {
		t.Logf("%5d %s", u.outcomes[outcome], outcome)
	}
	assert.GreaterOrEqual(t, 100*u.outcomes[equal], 90**accidentCount)
}
