//go:build trials

package backups

import (
	"cmp"
	"database/sql"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/kit/lists"
)

// harm returns an error unless the newest backups give the content of the last due run, and the archived logs that of the last night.
func (f *siteFolder) harm(root string) error {
	due := f.lastRun(f.last)
	if f.scope == dataDirectory {
		return f.restoreOnce(root, f.newestChain(), due)
	}

	if err := f.restoreOnce(root, f.dumpsUpTo(due), due); err != nil || !f.archivesLogs {
		return err
	}

	// The logs promise every point since the oldest run that they reach.
	logs := f.namesWhere(func(file storedFile) bool { return file.isLog })
	backups := f.namesWhere(storedFile.isBackup)
	oldest := slices.IndexFunc(backups, func(name string) bool {
		file := f.files[name]
		return file.night >= f.files[logs[0]].night-1 && !strings.HasPrefix(file.database, "survey") // the dumps of a dropped database outlast their runs
	})
	from := f.files[backups[oldest]].night
	logs = lists.Where(logs, func(name string) bool { return f.files[name].night > from })
	return f.restoreOnce(root, append(f.dumpsUpTo(from), logs...), f.last)
}

// namesWhere returns the names of some files, the oldest first.
func (f *siteFolder) namesWhere(isWanted func(storedFile) bool) []string {
	names := lists.Where(slices.Sorted(maps.Keys(f.files)), func(name string) bool { return isWanted(f.files[name]) && !f.files[name].isLost() })
	slices.SortStableFunc(names, func(a, b string) int { return cmp.Compare(f.files[a].storedIn, f.files[b].storedIn) })
	return names
}

// dumpsUpTo returns what an operator would load: the newest dump of each database that the server had in a night.
func (f *siteFolder) dumpsUpTo(night int) []string {
	newest := map[string]string{}
	for _, name := range f.namesWhere(storedFile.isBackup) {
		if file := f.files[name]; file.storedIn <= night && (file.database == "" || slices.Contains(f.site.databases[night], file.database)) {
			newest[file.database] = name
		}
	}
	return lists.Map(slices.Sorted(maps.Keys(newest)), func(database string) string { return newest[database] })
}

func (f *siteFolder) newestChain() []string {
	names := f.namesWhere(storedFile.isBackup)
	monday := f.files[names[len(names)-1]].night / 7 * 7
	return lists.Where(names, func(name string) bool { return f.files[name].night >= monday })
}

// restoreOnce compares a restore of some files with the server in a night. Many folders have the same files.
func (f *siteFolder) restoreOnce(root string, names []string, night int) error {
	s, key := f.site, fmt.Sprint(night)
	for _, name := range names {
		file := f.files[name]
		key += fmt.Sprint(file.artifact, file.damage, file.damage != "" && strings.Contains(name, ".gz"))
	}
	if err, isKnown := s.restored[key]; isKnown {
		return err
	}

	compare := func(db *sql.DB) error { return compareContent(db, s.contents[night]) }
	var err error
	if f.scope == dataDirectory {
		s.server.stop(s.t)
		err = restoreAndAsk(s.t, lists.Map(names, func(name string) string { return filepath.Join(root, name) }), forms()[0], compare)
	} else if err = f.load(root, names); err == nil {
		err = compare(s.server.db)
	}
	s.restored[key] = err
	return err
}

// load empties the server, and gives it dumps and then logs, with its own programs. Each dump was taken at the start of a log.
func (f *siteFolder) load(root string, names []string) error {
	const client = `mariadb --no-defaults --user=root --socket="$S" --binary-mode`
	const loadDump = `S=$1; gzip -dcf "$2" > "$S.sql" && ` + client + ` $3 < "$S.sql"`
	const replay = `S=$1; shift; mariadb-binlog --no-defaults --verify-binlog-checksum "$@" > "$S.sql" && ` + client + ` < "$S.sql"`

	s := f.site
	s.emptyServer()
	socket := s.server.path("s")

	var logs []string
	for _, name := range names {
		file, database := f.files[name], ""
		if file.isLog {
			logs = append(logs, filepath.Join(root, name))
			continue
		}
		if s.hasBareDumps && file.database != "" {
			database = file.database
			s.server.run(s.t, "CREATE DATABASE "+database+" CHARACTER SET utf8mb4")
		}
		if out, err := shell(s.t, loadDump, socket, filepath.Join(root, name), database); err != nil {
			return fmt.Errorf("%s does not load: %q", name, tail(out))
		}
	}

	if len(logs) > 0 {
		if out, err := shell(s.t, replay, append([]string{socket}, logs...)...); err != nil {
			return fmt.Errorf("the replay fails: %q", tail(out))
		}
	}
	return nil
}

func (s *agedSite) emptyServer() {
	if s.server.process == nil {
		s.server.start(s.t)
	}

	// A broken load can end between the DROP and the CREATE of a system table.
	s.server.run(s.t, `CREATE DATABASE IF NOT EXISTS sys;
		CREATE TABLE IF NOT EXISTS sys.proc LIKE mysql.proc; CREATE TABLE IF NOT EXISTS sys.event LIKE mysql.event;
		CREATE TABLE IF NOT EXISTS mysql.proc LIKE sys.proc; CREATE TABLE IF NOT EXISTS mysql.event LIKE sys.event;
		DELETE FROM mysql.proc; DELETE FROM mysql.event`)
	databases, err := column(s.server.db, "SELECT schema_name FROM information_schema.schemata WHERE schema_name"+ownDatabases)
	require.NoError(s.t, err)
	for _, database := range databases {
		s.server.run(s.t, "DROP DATABASE "+database)
	}
}

func compareContent(db *sql.DB, want string) error {
	have, err := contentOf(db)
	if err != nil || have == want {
		return err
	}

	haveLines, wantLines := strings.Split(have, "\n"), strings.Split(want, "\n")
	lacking := lists.Where(wantLines, func(line string) bool { return !slices.Contains(haveLines, line) })
	surplus := lists.Where(haveLines, func(line string) bool { return !slices.Contains(wantLines, line) })
	return errors.New(tail(fmt.Sprintf("the restore lacks %q, and has %q", lacking, surplus)))
}

// unloggedRemovals names what was dropped or purged on purpose since the oldest backup, on a day whose log the folder does not have.
func (f *siteFolder) unloggedRemovals() (names []string) {
	oldest := f.files[f.namesWhere(storedFile.isBackup)[0]].night
	for _, r := range f.site.removals {
		if _, isLogged := f.files["binlogs/"+logClosedIn(r.day+1)]; !isLogged && r.day >= oldest && r.day < f.last {
			names = append(names, r.name)
		}
	}
	return names
}

// hasWitness reports whether a backup from before the fault is left.
func (f *siteFolder) hasWitness() bool {
	return f.files[f.namesWhere(storedFile.isBackup)[0]].storedIn < f.since
}
