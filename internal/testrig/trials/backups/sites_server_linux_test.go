//go:build trials

package backups

import (
	"cmp"
	"database/sql"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/kit/prose"
)

// An agedSite is a real server on which an application lives. The session sets its clock, and the dates in the backups are edited.
type agedSite struct {
	*application
	t   *testing.T
	dir string // of its artifacts

	hour         int // of the jobs
	hasLogs      bool
	logFormat    string
	hasBareDumps bool // a dump of one database does not create it

	server   *plainServer
	contents map[int]string   // in each night
	restored map[string]error // by the files of a restore
}

// runTime returns when the jobs of a night end.
func (s *agedSite) runTime(night int) time.Time {
	return s.at(night, s.hour).Add(time.Duration(5+night*37%50) * time.Second)
}

func (s *agedSite) runAt(when time.Time, statements ...string) {
	s.server.run(s.t, fmt.Sprintf("SET timestamp = %d; %s", when.Unix(), strings.Join(statements, ";\n")))
}

// live runs the application, and keeps the artifacts that the folders need.
func (s *agedSite) live(planned []*siteFolder) {
	needed := neededArtifacts(planned)
	s.server = startPlainServer(s.t, "mariadbd", "--innodb-log-file-size=8M", "--innodb-buffer-pool-size=32M", "--debug-no-sync",
		"--innodb-flush-log-at-trx-commit=0", "--innodb-flush-method=nosync", prose.Either(s.hasLogs, "--binlog-format="+s.logFormat, "--skip-log-bin"))

	// The help and the sys schema would be nine tenths of each dump.
	s.server.run(s.t, "DROP DATABASE sys; TRUNCATE mysql.help_topic; TRUNCATE mysql.help_relation; TRUNCATE mysql.help_keyword; CREATE USER backup@localhost")
	s.runAt(s.at(-1, 12), s.setup...)
	if s.hasLogs {
		s.runAt(s.at(0, s.hour), "RESET MASTER")
	}

	for night := range nightsOfLife {
		if s.hasLogs && night > 0 {
			s.runAt(s.at(night, s.hour), "FLUSH BINARY LOGS")
		}
		for _, a := range needed[night] {
			s.take(a)
		}

		content, err := contentOf(s.server.db)
		require.NoError(s.t, err)
		s.contents[night] = content
		if s.worksOn(night) {
			half := len(s.days[night]) / 2
			s.runAt(s.at(night, 10), s.days[night][:half]...)
			s.runAt(s.at(night, 16), s.days[night][half:]...)
		}
	}

	// From now on, it receives the restores.
	s.server.stop(s.t)
	s.server.options = append(s.server.options, "--skip-log-bin")
}

// neededArtifacts lists those of each night.
func neededArtifacts(planned []*siteFolder) map[int][]artifact {
	needed := map[int][]artifact{}
	for _, f := range planned {
		for _, version := range append([]*siteFolder{f, cmp.Or(f.twin, f)}, f.later...) {
			for _, file := range version.files {
				if file.text == "" && !slices.Contains(needed[file.night], file.artifact) {
					needed[file.night] = append(needed[file.night], file.artifact)
				}
			}
		}
	}
	return needed
}

func (s *agedSite) pathOf(a artifact) string {
	return filepath.Join(s.dir, fmt.Sprintf("%d-%d-%s-%t-%s-%s", a.night, a.scope, a.database, a.isLog, a.cause, a.victim))
}

// stored returns the path of an artifact, or of its compressed copy.
func (s *agedSite) stored(a artifact, isPacked bool) string {
	name := s.pathOf(a)
	if !isPacked {
		return name
	}
	if _, err := os.Stat(name + ".gz"); err != nil {
		s.writeDated(name+".gz", (&samples{t: s.t}).gzipped(s.read(name)), a.night)
	}
	return name + ".gz"
}

func (s *agedSite) read(name string) []byte {
	content, err := os.ReadFile(name)
	require.NoError(s.t, err)
	return content
}

func (s *agedSite) writeDated(name string, content []byte, night int) {
	require.NoError(s.t, os.WriteFile(name, content, 0o644))
	require.NoError(s.t, os.Chtimes(name, s.runTime(night), s.runTime(night)))
}

func (s *agedSite) take(a artifact) {
	switch {
	case a.isLog:
		s.writeDated(s.pathOf(a), s.read(s.server.path("data/"+logClosedIn(a.night))), a.night)
	case a.scope == dataDirectory:
		s.takeDirectory(a)
	default:
		s.takeDump(a)
	}
}

func (s *agedSite) takeDump(a artifact) {
	args := []string{"--no-defaults", "--user=root", "--socket=" + s.server.path("s"), "--single-transaction", "--routines", "--events"}
	args = append(args, "--default-character-set="+prose.Either(a.cause == narrowCharset, "utf8", "utf8mb4"))
	if s.hasLogs {
		args = append(args, "--master-data=2")
	}

	switch a.cause {
	case hiddenDatabase, hiddenTable, hiddenTriggers:
		s.restrictAccount(a)
		defer s.server.run(s.t, "SET sql_log_bin = 0; REVOKE ALL, GRANT OPTION FROM backup@localhost; SET sql_log_bin = 1")
		args = append(args, "--user=backup")
	case lostRoutines:
		args = append(args, "--skip-routines")
	case lostEvents:
		args = append(args, "--skip-events")
	case ignoredTable:
		args = append(args, "--ignore-table=shop."+a.victim)
	}

	switch {
	case a.scope == allDatabases:
		args = append(args, "--all-databases")
	case s.hasBareDumps:
		args = append(args, a.database)
	default:
		args = append(args, "--databases", a.database)
	}

	// Each of these faults is silent: the program reports success.
	var complaints strings.Builder
	dump := exec.CommandContext(s.t.Context(), "mariadb-dump", args...)
	dump.Stderr = &complaints
	content, err := dump.Output()
	require.NoError(s.t, err, "%v: %s", args, &complaints)

	end := len(content) - 100
	date := statedTime.ReplaceAll(content[end:], []byte("$1 "+s.runTime(a.night).Format(time.DateTime)))
	s.writeDated(s.pathOf(a), append(content[:end], date...), a.night)
}

// restrictAccount gives the job's account all that it needs, except for one privilege.
func (s *agedSite) restrictAccount(a artifact) {
	privileges := "SELECT, SHOW VIEW" + prose.If(a.cause != hiddenTriggers, ", TRIGGER")
	grants := []string{"RELOAD, BINLOG MONITOR ON *.*"}
	for _, database := range append([]string{"mysql"}, s.databases[a.night]...) {
		if database == a.victim {
			continue
		}
		grants = append(grants, "EVENT ON "+database+".*")

		tables := []string{"*"}
		if a.cause == hiddenTable && database == "shop" {
			all, err := column(s.server.db, "SHOW TABLES FROM shop")
			require.NoError(s.t, err)
			tables = slices.DeleteFunc(all, func(table string) bool { return table == a.victim })
		}
		for _, table := range tables {
			grants = append(grants, privileges+" ON "+database+"."+table)
		}
	}

	// The other folders of the site share its logs, and must not see this.
	const account = " TO backup@localhost; "
	s.server.run(s.t, "SET sql_log_bin = 0; GRANT "+strings.Join(grants, account+"GRANT ")+account+"SET sql_log_bin = 1")
}

// takeDirectory makes a full backup on Mondays, and otherwise an increment of the night before.
func (s *agedSite) takeDirectory(a artifact) {
	const script = `set -e; S=$1; to=$2; when=$3; epoch=$4; shift 4
mariadb-backup --no-defaults --user=root --socket="$S" --backup --target-dir="$to" "$@"
sed -i "s/_time = .*/_time = $when/" "$to"/*backup_info
find "$to" -exec touch -d "@$epoch" {} +`

	// A real day has checkpoints. Without one, an increment would also fit the base of the one before.
	s.server.stop(s.t)
	s.server.start(s.t)

	when := s.runTime(a.night)
	args := []string{s.server.path("s"), s.pathOf(a), when.Format(time.DateTime), fmt.Sprint(when.Unix())}
	if a.night%7 > 0 {
		args = append(args, "--incremental-basedir="+s.pathOf(artifact{night: a.night - 1, scope: dataDirectory}))
	}
	mustShell(s.t, script, args...)
}

const ownDatabases = " NOT IN ('mysql', 'information_schema', 'performance_schema', 'sys')"

// contentOf lists the application's tables with their checksums, and its views, triggers, routines and events with their bodies.
func contentOf(db *sql.DB) (string, error) {
	tables, err := column(db, "SELECT CONCAT("+quotedColumn("table_schema")+", '.', "+quotedColumn("table_name")+") FROM information_schema.tables "+
		"WHERE table_type <> 'VIEW' AND table_schema"+ownDatabases)
	if err != nil || len(tables) == 0 {
		return "", err
	}

	queries := []string{
		"CHECKSUM TABLE " + strings.Join(tables, ", "),
		"SELECT 'view', table_schema, table_name, CRC32(view_definition) FROM information_schema.views WHERE table_schema" + ownDatabases,
		"SELECT 'trigger', trigger_schema, trigger_name, CRC32(action_statement) FROM information_schema.triggers WHERE trigger_schema" + ownDatabases,
		"SELECT routine_type, routine_schema, routine_name, CRC32(routine_definition) FROM information_schema.routines WHERE routine_schema" + ownDatabases,
		"SELECT 'event', event_schema, event_name, CRC32(event_definition) FROM information_schema.events",
	}

	// Without grant tables, as in a rehearsal, MariaDB has its events only in this table. MySQL lacks it.
	if _, err := column(db, "SELECT 1 FROM mysql.event"); err == nil {
		queries[len(queries)-1] = "SELECT 'event', db, name, CRC32(body) FROM mysql.event"
	}

	var all []string
	for _, query := range queries {
		lines, err := column(db, query)
		if err != nil {
			return "", err
		}
		all = append(all, lines...)
	}
	slices.Sort(all)
	return strings.Join(all, "\n"), nil
}

// quotedColumn returns an SQL expression for the identifier that a column names.
func quotedColumn(name string) string { return "CONCAT('`', REPLACE(" + name + ", '`', '``'), '`')" }
