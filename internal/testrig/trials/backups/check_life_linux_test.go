//go:build trials

package backups

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/kit/prose"
)

const nightsOfLife = 22

// A life is what one real server writes and backs up in three weeks. The sessions set its clock.
type life struct {
	t     *testing.T
	dir   string
	start time.Time // a Monday

	restsOnWeekends bool
	dropDay         int // of the table shop.retired and the database trial; 0 for none

	states []string // the checksums in each night
}

// at returns a time of day after the first day.
func (l *life) at(day, hour int) time.Time {
	return time.Date(l.start.Year(), l.start.Month(), l.start.Day()+day, hour, 0, 0, 0, time.Local)
}

func isWorkingDay(day int) bool { return day%7 < 5 }

func (l *life) file(night int, name string) string {
	return fmt.Sprintf("%s/%d/%s", l.dir, night, name)
}

// logOf returns the log that has the writes of a day.
func (l *life) logOf(day int) string { return fmt.Sprintf("bin.%06d", day+1) }

const lifeSchema = `CREATE DATABASE blog; CREATE TABLE blog.posts (id INT PRIMARY KEY); INSERT INTO blog.posts VALUES (1);
CREATE DATABASE trial; CREATE TABLE trial.notes (id INT PRIMARY KEY); INSERT INTO trial.notes VALUES (1);
CREATE DATABASE shop CHARACTER SET utf8mb4; USE shop;
CREATE TABLE orders (id INT PRIMARY KEY AUTO_INCREMENT, note TEXT); INSERT INTO orders SELECT seq, MD5(seq) FROM seq_1_to_900;
CREATE TABLE people (id INT PRIMARY KEY, name TEXT); INSERT INTO people VALUES (1, _utf8mb4 0xF09F9880);
CREATE TABLE coupons (id INT PRIMARY KEY); INSERT INTO coupons VALUES (1), (2);
CREATE TABLE sessions (id INT PRIMARY KEY AUTO_INCREMENT);
CREATE TABLE retired (id INT PRIMARY KEY); INSERT INTO retired SELECT seq FROM seq_1_to_700;`

// nightScript gets the socket and the directory of the night. Each dump also exists as a broken job would write it.
const nightScript = `set -e; S=$1; mkdir -p "$2"; cd "$2"
dump() { mariadb-dump --no-defaults --user=root --socket="$S" --single-transaction --master-data=2 "$@"; }
variants() {
	name=$1; shift
	dump --default-character-set=utf8mb4 "$@" > "$name.sql"
	dump --default-character-set=utf8mb4 --ignore-table=shop.coupons "$@" > "$name-without-table.sql"
	dump --default-character-set=utf8 "$@" > "$name-narrow.sql"
}
variants all --all-databases $(for table in help_topic help_relation help_keyword proc; do echo --ignore-table-data=mysql.$table; done)
variants shop --databases shop
dump --databases blog > blog.sql
dump --databases trial > trial.sql 2> /dev/null || rm trial.sql`

// live runs the server, and keeps its backups and logs.
func (l *life) live(takesPhysical bool) *life {
	s := startPlainServer(l.t, "mariadbd", "--innodb-log-file-size=4M", "--innodb-buffer-pool-size=16M", "--innodb-flush-log-at-trx-commit=1")
	runAt := func(when time.Time, statements string) {
		s.run(l.t, fmt.Sprintf("SET timestamp = %d; %s", when.Unix(), statements))
	}

	// After a restart, no redo log can repair the pages of these tables.
	s.run(l.t, lifeSchema)
	s.stop(l.t)
	s.start(l.t)
	runAt(l.at(-1, 22), "RESET MASTER; USE shop")

	for day := range nightsOfLife {
		mustShell(l.t, nightScript, s.path("s"), l.file(day, ""))
		if takesPhysical {
			l.takePhysical(s, day)
		}
		state, err := checksums(s.db)
		require.NoError(l.t, err)
		l.states = append(l.states, state)

		if isWorkingDay(day) || !l.restsOnWeekends {
			runAt(l.at(day, 10), "INSERT INTO orders (note) SELECT MD5(RAND()) FROM seq_1_to_30; DELETE FROM sessions")
			runAt(l.at(day, 15), fmt.Sprintf("INSERT INTO sessions SELECT NULL FROM seq_1_to_%d; DELETE FROM orders ORDER BY id LIMIT 9", 1+day%2*400))
		}
		if day == l.dropDay && day > 0 {
			runAt(l.at(day, 16), "DROP TABLE retired"+prose.If(!takesPhysical, "; DROP DATABASE trial"))
		}
		runAt(l.at(day, 23), "FLUSH BINARY LOGS")
	}

	s.stop(l.t)
	logs, err := filepath.Glob(s.path("data/bin.0*"))
	require.NoError(l.t, err)
	mustShell(l.t, `to=$1; shift; cp "$@" "$to"`, append([]string{l.dir}, logs...)...)
	require.NoError(l.t, os.RemoveAll(s.dir))
	return l
}

// takePhysical makes a full backup on Mondays, and otherwise an increment of the night before.
func (l *life) takePhysical(s *plainServer, night int) {
	const script = `set -e; S=$1; to=$2; when=$3; shift 3
mariadb-backup --no-defaults --user=root --socket="$S" --backup --target-dir="$to" "$@"
sed -i "s/_time = .*/_time = $when/" "$to"/*backup_info`

	// Without a checkpoint between two nights, an increment also fits the base of the one before.
	s.stop(l.t)
	s.start(l.t)
	s.run(l.t, "USE shop")

	args := []string{s.path("s"), l.file(night, "physical"), l.at(night, 3).Format(time.DateTime)}
	if night%7 > 0 {
		args = append(args, "--incremental-basedir="+l.file(night-1, "physical"))
	}
	mustShell(l.t, script, args...)
}
