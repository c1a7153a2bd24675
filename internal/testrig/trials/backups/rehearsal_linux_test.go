//go:build trials

package backups

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const rehearsedSchema = `CREATE DATABASE shop; CREATE DATABASE wiki;
	CREATE TABLE shop.orders (id INT PRIMARY KEY AUTO_INCREMENT, note TEXT, KEY (note(8))); CREATE TABLE wiki.pages (id INT PRIMARY KEY AUTO_INCREMENT, body BLOB);
	CREATE VIEW shop.recent AS SELECT id FROM shop.orders; CREATE USER app@localhost IDENTIFIED BY 'Secret-1'`

const rehearsedChecksums = "CHECKSUM TABLE shop.orders, wiki.pages"

// rehearsedJobs write a backup into $b, by the kinds of their results. $write changes rows in between.
func (l *loadTrial) rehearsedJobs() map[string]string {
	dumper := l.dumpers[len(l.dumpers)-1] + " $login --single-transaction " + map[bool]string{true: "--source-data=2", false: "--master-data=2"}[l.isMySQL()]
	jobs := map[string]string{
		"one dump":                 dumper + ` --all-databases --routines --events | gzip > $b/all.sql.gz`,
		"a dump for each database": dumper + ` --databases shop > $b/shop.sql && write && ` + dumper + ` --databases wiki > $b/wiki.sql`,
	}
	if !l.isMySQL() {
		backup := "mariadb-backup $login --backup 2>/dev/null"
		jobs["a chain"] = backup + ` --target-dir=$b/full && write && ` + backup + ` --target-dir=$b/inc1 --incremental-basedir=$b/full && write && ` +
			backup + ` --target-dir=$b/inc2 --incremental-basedir=$b/inc1`
		jobs["a stream"] = backup + ` --stream=xbstream | gzip -1 > $b/full.xb.gz`
	}
	return jobs
}

// TestRehearsals rehearses each kind of backup as a user without privileges, beside the running source. Every variable and option file
// of that user leads to the source, which must see no connection.
func TestRehearsals(t *testing.T) {
	l := newLoadTrial(t)
	l.run(t, rehearsedSchema)
	const write = `write() { $client -e "INSERT INTO shop.orders (note) VALUES (UUID()), (UUID()); INSERT INTO wiki.pages (body) VALUES (UNHEX(REPLACE(UUID(), '-', '')))"; }; `

	for kind, job := range l.rehearsedJobs() {
		t.Run(kind, func(t *testing.T) {
			dir := scratch(t)
			l.must(t, write+`b=%s/backup && mkdir -p $b/logs && write && %s && write && $client -e 'GRANT SELECT ON shop.* TO app@localhost' && write`, dir, job)
			want := l.must(t, `$client -NBe '%s'`, rehearsedChecksums)
			point := l.logEnd(t)
			l.must(t, write+`$client -e 'DELETE FROM shop.orders LIMIT 2' && write && $client -e 'FLUSH LOGS' && cp %s.0* %s/backup/logs`, l.path("data/bin"), dir)

			l.must(t, `cd %s && cp %s lastwrite && printf '[mysqld]\ndatadir=%s\n[client]\nsocket=%s\n' > .my.cnf && chown -R nobody .`,
				dir, l.programs["result"], l.path("data"), l.path("s"))
			asUser := fmt.Sprintf("cd %s && setpriv --reuid nobody --regid nogroup --clear-groups env HOME=$PWD MYSQL_HOME=$PWD TMPDIR=$PWD MYSQL_UNIX_PORT=%s PATH=%s:$PATH",
				dir, l.path("s"), filepath.Dir(l.client))

			connections := l.connections(t)
			out := l.must(t, "%[1]s ./lastwrite restore backup --until %s --rehearse && %[1]s sh rehearse.sh --keep", asUser, point)
			t.Log(out)
			kept := keptRehearsal.FindStringSubmatch(out)
			require.NotNil(t, kept)
			got, _ := l.sh(t, "%s %s -NBe '%s'", asUser, kept[1], rehearsedChecksums)
			l.must(t, "%s %s", asUser, kept[2])

			assert.Equal(t, want, got)
			assert.Equal(t, connections, l.connections(t))
			assert.NotContains(t, l.must(t, "ls %s", dir), "lastwrite-rehearsal")
		})
	}
}

// logEnd returns the position after the last transaction, as a value of --until.
func (l *loadTrial) logEnd(t *testing.T) string {
	status := strings.Fields(l.must(t, `$client -NBe 'SHOW MASTER STATUS' 2>/dev/null || $client -NBe 'SHOW BINARY LOG STATUS'`))
	return status[0] + ":" + status[1]
}

// connections counts over a connection that stays open.
func (l *loadTrial) connections(t *testing.T) (count int) {
	var name string
	require.NoError(t, l.db.QueryRowContext(t.Context(), "SHOW GLOBAL STATUS LIKE 'Connections'").Scan(&name, &count))
	return count
}
