//go:build trials

package dump

import (
	"bytes"
	"cmp"
	"database/sql"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

var pointCount = flag.Int("points", 0, "how many workloads and points to draw for dump --until; 0 skips the trial")

// A position is a place in the binary log, as the server reports it.
type position struct {
	file   string
	offset int64
}

// A request is one run of dump --until.
type request struct {
	*history
	folder string
	tables string // for --table, without the database
	until  string
	at     position
	isNext bool // it asks for the latest exact point of a refused request

	stdout, stderr string
	status         int
	want           map[string]string
}

// An untilTrial has one source server, whose databases share its backups and logs.
type untilTrial struct {
	*testing.T
	dir, program string
	source       *server
	session      *sql.Conn
	requests     []*request
}

func (u *untilTrial) shell(script string, args ...string) string {
	u.Helper()
	cmd := exec.CommandContext(u.Context(), "bash", append([]string{"-c", "set -euo pipefail; " + script, "bash"}, args...)...)
	cmd.Dir = u.dir
	out, err := cmd.CombinedOutput()
	require.NoError(u, err, "%s: %s", script, out)
	return string(out)
}

// run ignores errors: the logs have what has happened.
func (u *untilTrial) run(h *history, statements []string) {
	for _, statement := range append([]string{"USE " + h.database, "SET binlog_format = " + h.format}, statements...) {
		_, _ = u.session.ExecContext(u.Context(), statement)
	}
}

func (u *untilTrial) position() (p position, gtid string) {
	var ignored string
	require.NoError(u, u.session.QueryRowContext(u.Context(), "SHOW MASTER STATUS").Scan(&p.file, &p.offset, &ignored, &ignored))
	require.NoError(u, u.session.QueryRowContext(u.Context(), "SELECT @@gtid_binlog_pos").Scan(&gtid))
	return p, gtid
}

// work runs the workloads in turns, takes the backups, and notes the points.
func (u *untilTrial) work() {
	const backup = `mariadb-backup --no-defaults --backup --user=root --socket="$1" --datadir=source `
	const steps, secondBackups = 12, 2
	pointAfter := map[*request]int{}
	for i := range *pointCount {
		h := &history{Rand: rand.New(rand.NewPCG(*seed, uint64(i))), database: fmt.Sprint("w", i), format: []string{"ROW", "MIXED"}[i%2]}
		r := &request{history: h, folder: h.oneOf("unprepared", "prepared", "chain", "sql"), tables: h.oneOf("t", "t", "t", "t", "t,parent", "*")}
		if pointAfter[r] = h.IntN(steps); r.folder == "sql" {
			pointAfter[r] = secondBackups + 1 + h.IntN(steps-secondBackups-1)
		}
		u.requests = append(u.requests, r)
		u.run(h, h.setup())
	}
	u.shell(`mkdir unprepared chain sql; `+backup+`--target-dir=unprepared/full; cp -a unprepared prepared; cp -a unprepared/full chain/
		mariadb-backup --no-defaults --prepare --target-dir=prepared/full`, u.source.socket)
	for step := range steps {
		for _, r := range u.requests {
			if u.run(r.history, r.step()); step != pointAfter[r] {
				continue
			}
			var gtid string
			r.at, gtid = u.position()
			if r.until = r.oneOf(fmt.Sprint(r.at.file, ":", r.at.offset), gtid, ""); r.until == "" { // transactions has to find it
				u.run(r.history, []string{"SET foreign_key_checks = 0", "DROP TABLE t", "SET foreign_key_checks = 1"})
			}
		}
		u.source.pairs(u.T, fmt.Sprint("SET GLOBAL log_bin_compress = ", step%2))
		if u.source.pairs(u.T, "FLUSH BINARY LOGS"); step == secondBackups {
			u.shell(backup+`--target-dir=chain/increment --incremental-basedir=chain/full
				mariadb-dump --no-defaults -uroot --socket="$1" --single-transaction --master-data=2 --databases "${@:2}" | gzip -1 > sql/all.sql.gz`,
				append([]string{u.source.socket}, u.databases()...)...)
		}
	}
	u.run(u.requests[0].history, []string{"INSERT INTO mysql.plain VALUES (2)", "FLUSH BINARY LOGS"})
	u.shell(`mkdir logs; cp source/bin.0* logs; for f in unprepared prepared chain sql; do cp -a logs $f; done; gzip -1 chain/logs/*`)
}

func (u *untilTrial) databases() (names []string) {
	for _, r := range u.requests[:*pointCount] {
		names = append(names, r.database)
	}
	return names
}

func (u *untilTrial) dump(r *request) {
	patterns := r.database + "." + strings.ReplaceAll(r.tables, ",", ","+r.database+".")
	cmd := exec.CommandContext(u.Context(), u.program, "dump", r.folder, "--table", patterns, "--until", r.until)
	var stdout, stderr bytes.Buffer
	cmd.Dir, cmd.Stdout, cmd.Stderr = u.dir, &stdout, &stderr
	_ = cmd.Run() // the status is checked
	r.stdout, r.stderr, r.status = stdout.String(), stderr.String(), cmd.ProcessState.ExitCode()
}

var latestPoint = regexp.MustCompile(`latest exact point is --until (bin\.\d+):(\d+)`)

// dumpAll adds a request for the point that each refusal offers.
func (u *untilTrial) dumpAll() {
	list := u.shell(`"$1" transactions chain --table t --min-rows 1000`, u.program)
	for _, r := range slices.Clone(u.requests) {
		if r.until == "" {
			m := regexp.MustCompile(`--until (\S+) .* in ` + r.database + "  DROP TABLE `t`.*<== DROP").FindStringSubmatch(list)
			require.NotNil(u, m, "%s is not in:\n%s", r.database, list)
			r.until = m[1]
		}
		u.dump(r)
		if m := latestPoint.FindStringSubmatch(r.stderr); m != nil {
			next := &request{history: r.history, folder: r.folder, tables: r.tables, until: m[1] + ":" + m[2], at: position{file: m[1]}, isNext: true}
			_, err := fmt.Sscan(m[2], &next.at.offset)
			require.NoError(u, err)
			u.dump(next)
			u.requests = append(u.requests, next)
		}
	}
}

func (p position) compare(other position) int {
	return cmp.Or(cmp.Compare(p.file, other.file), cmp.Compare(p.offset, other.offset))
}

func (u *untilTrial) positionIn(script string) (p position) {
	_, err := fmt.Sscan(u.shell(script), &p.file, &p.offset)
	require.NoError(u, err)
	return p
}

// restore is the oracle. For each request it restores the newest backup of its folder: a replay from an older one would draw other UUIDs.
func (u *untilTrial) restore() {
	increment := u.positionIn(`cat chain/increment/*_binlog_info`)
	baseOf := func(r *request) string {
		if r.folder == "sql" || r.folder == "chain" && r.at.compare(increment) >= 0 {
			return r.folder
		}
		return "full"
	}
	for _, base := range []string{"full", "chain", "sql"} {
		start := u.positionIn(`rm -rf restored; cp -a prepared/full restored; cat unprepared/full/*_binlog_info`)
		if base == "chain" {
			u.shell(`cp -a chain/increment applied; mariadb-backup --no-defaults --prepare --target-dir=restored --incremental-dir=applied`)
			start = increment
		}
		s := startServer(u.T, filepath.Join(u.dir, "restored"))
		if base == "sql" {
			u.shell(`{ printf 'DROP DATABASE %s;\n' "${@:2}"; zcat sql/all.sql.gz; } | mariadb --no-defaults -uroot --comments --socket="$1"`,
				append([]string{s.socket}, u.databases()...)...)
			start = u.positionIn(`zcat sql/all.sql.gz | sed -nE "s/^-- CHANGE MASTER.*'(.*)'.*=([0-9]+);/\1 \2/p"`)
		}
		u.replay(s, start, slices.DeleteFunc(slices.Clone(u.requests), func(r *request) bool { return baseOf(r) != base }))
		s.stop(u.T)
	}
}

// replay runs mariadb-binlog from one point to the next.
func (u *untilTrial) replay(s *server, done position, requests []*request) {
	logs, err := filepath.Glob(u.dir + "/logs/bin.0*")
	require.NoError(u, err)
	for _, r := range slices.SortedFunc(slices.Values(requests), func(a, b *request) int { return a.at.compare(b.at) }) {
		if r.at != done {
			files := slices.DeleteFunc(slices.Clone(logs), func(name string) bool { return filepath.Base(name) < done.file || filepath.Base(name) > r.at.file })
			u.shell(`mariadb-binlog --no-defaults --start-position="$2" --stop-position="$3" "${@:4}" | mariadb --no-defaults -uroot --comments --socket="$1"`,
				append([]string{s.socket, fmt.Sprint(done.offset), fmt.Sprint(r.at.offset)}, files...)...)
			done = r.at
		}
		r.want = s.contents(u.T, r.database, r.selects)
	}
}

func (r *request) selects(table string) bool {
	return r.tables == "*" || slices.Contains(strings.Split(r.tables, ","), table)
}

// MySQL spells the collation of a column as its last statement did, so each restore changes that text. contents has the collation itself.
var columnCollation = regexp.MustCompile(` (CHARACTER SET|COLLATE) \w+`)

// contents returns the definition, the triggers and the rows of some tables. The counter of AUTO_INCREMENT is left out: it also counts
// failed inserts, so two restores differ in it.
func (s *server) contents(t *testing.T, database string, selects func(table string) bool) map[string]string {
	t.Helper()
	all := map[string]string{}
	for _, table := range s.pairs(t, "SHOW FULL TABLES IN "+database) {
		if !selects(table[0]) || table[1] == "VIEW" {
			continue
		}
		name := database + "." + quote(table[0])
		text := counterOption.ReplaceAllString(s.pairs(t, "SHOW CREATE TABLE "+name)[0][1], "")
		text = columnCollation.ReplaceAllString(text, "") + fmt.Sprint(s.pairs(t,
			"SELECT column_name, collation_name FROM information_schema.columns WHERE table_schema = ? AND table_name = ? ORDER BY 1", database, table[0]))
		text += fmt.Sprintln(s.pairs(t, "SELECT trigger_name, CONCAT_WS(' ', action_timing, event_manipulation, action_order, action_statement, sql_mode) "+
			"FROM information_schema.triggers WHERE event_object_schema = ? AND event_object_table = ? ORDER BY 1", database, table[0]))
		var values []string
		// The text of a FLOAT has only six digits.
		const columns = "SELECT column_name, IF(data_type = 'float', ' + 0e0', '') FROM information_schema.columns WHERE table_schema = ? AND table_name = ? ORDER BY 1"
		for _, c := range s.pairs(t, columns, database, table[0]) {
			values = append(values, "IFNULL(IF(LENGTH("+quote(c[0])+") > 40, SHA2("+quote(c[0])+", 256), HEX(CONCAT("+quote(c[0])+c[1]+"))), 'NULL')")
		}
		for _, row := range s.pairs(t, "SELECT CONCAT_WS(' ', "+strings.Join(values, ", ")+"), '' FROM "+name+" ORDER BY 1") {
			text += row[0] + "\n"
		}
		all[table[0]] = text
	}
	return all
}

// load loads a request into the source server, whose other tables are in a later state. It returns the outcome.
func (u *untilTrial) load(r *request) string {
	if r.status != 0 {
		assert.Empty(u, r.stdout, r.database)
		u.Logf("%s, %s, %s: %s", r.database, r.folder, r.tables, r.stderr)
		return map[bool]string{true: "refused", false: failed}[assert.True(u, r.status == 4 && !r.isNext && latestPoint.MatchString(r.stderr), r.stderr)]
	}
	file := filepath.Join(u.dir, r.database+".sql")
	require.NoError(u, os.WriteFile(file, []byte(r.stdout), 0o600))
	s := u.source
	isOther := func(table string) bool { _, isLoaded := r.want[table]; return !isLoaded }
	live := s.contents(u.T, r.database, func(string) bool { return true })
	others := maps.Clone(live)
	if maps.DeleteFunc(others, func(table, _ string) bool { return !isOther(table) }); len(others) < len(live) {
		_, message := s.load(u.T, []string{file})
		assert.Contains(u, message, "exists; dump again with --replace", r.database)
		assert.Equal(u, live, s.contents(u.T, r.database, func(string) bool { return true }), "a live table must stay")
	}
	for table := range r.want {
		u.run(r.history, []string{"SET foreign_key_checks = 0", "DROP TABLE IF EXISTS " + quote(table), "SET foreign_key_checks = 1"})
	}
	others = s.contents(u.T, r.database, isOther)
	_, message := s.load(u.T, []string{file})
	isEqual := assert.Empty(u, message, "%s, %s, %s", r.database, r.folder, r.tables) &&
		assert.Equal(u, r.want, s.contents(u.T, r.database, func(table string) bool { return !isOther(table) }), "%s, %s, %s", r.database, r.folder, r.tables) &&
		assert.Equal(u, others, s.contents(u.T, r.database, isOther), "the other tables of %s", r.database)
	return map[bool]string{true: equal, false: failed}[isEqual]
}

func TestUntil(t *testing.T) {
	if *pointCount == 0 {
		t.Skip("needs -points: make trials NAME=until")
	}
	u := newUntilTrial(t, "--server-id=1", "--character-set-server=utf8mb4")
	defer u.close()
	u.source.pairs(t, "CREATE TABLE mysql.plain (n INT) ENGINE = MyISAM")
	u.work()
	u.dumpAll()
	u.restore()
	outcomes := map[string]int{}
	for _, r := range u.requests {
		outcome := u.load(r)
		if outcomes[map[bool]string{true: "at the offered point: "}[r.isNext]+outcome]++; !r.isNext && outcome == equal {
			outcomes["equal, from "+r.folder]++
			outcomes["equal, with logged schema changes"] += len(regexp.MustCompile(` [1-9]\d* schema change`).FindStringIndex(r.stderr)) / 2
			outcomes["equal, with replayed statements"] += len(replayedStatements.FindStringIndex(r.stderr)) / 2
			outcomes["equal, with foreign keys"] += min(1, strings.Count(r.want["t"], "FOREIGN KEY"))
			outcomes["equal, with triggers"] += min(1, strings.Count(r.stderr, "trigger"))
		}
	}
	assert.Empty(t, u.source.pairs(t, "SELECT schema_name, '' FROM information_schema.schemata WHERE schema_name LIKE 'lastwrite%'"))
	for _, outcome := range slices.Sorted(maps.Keys(outcomes)) {
		t.Logf("%5d %s", outcomes[outcome], outcome)
	}
	assert.GreaterOrEqual(t, 100*outcomes[equal], 80**pointCount)
}
