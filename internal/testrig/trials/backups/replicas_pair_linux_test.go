//go:build trials

package backups

import (
	"context"
	"errors"
	"fmt"
	"net"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

const replicationPassword = "planted-Zq7x"

// A replicaJob is one way to back up a replica. Its command writes to $1; $2 is the server's directory, and $3 the time of the night.
type replicaJob struct {
	name, command string
	isCold        bool // the server is stopped for it
	hasPosition   bool // logs can continue it
}

// A pair is a primary and its asynchronous replica.
type pair struct {
	t                *testing.T
	primary, replica *plainServer
	folder           string
	rows             int
}

func mariaDBJobs() []replicaJob {
	const dump = `faketime "$3" mariadb-dump --no-defaults -S "$2/s" -A --single-transaction -r "$1.sql" `
	const backup = `NO_FAKE_STAT=1 faketime --exclude-monotonic "$3" mariadb-backup --no-defaults --backup -u root -S "$2/s" --target-dir="$1" `
	return []replicaJob{
		{name: "plain", command: dump},
		{name: "master-data", command: dump + "--master-data=2 --flush-logs", hasPosition: true},
		{name: "dump-slave", command: dump + "--dump-slave=2", hasPosition: true},
		{name: "dump-slave-gtid", command: dump + "--dump-slave=2 --gtid", hasPosition: true},
		{name: "slave-info", command: backup + "--slave-info", hasPosition: true},
		{name: "cold", command: `cp -a --sparse=always "$2/data" "$1"`, isCold: true},
		{name: "physical", command: backup, hasPosition: true},
	}
}

func mySQLJobs(server string) []replicaJob {
	programs := filepath.Dir(server)
	dump := `faketime "$3" ` + programs + `/mysqldump --no-defaults -S "$2/s" -A --single-transaction --routines --events -r "$1.sql" `
	return []replicaJob{
		{name: "plain", command: dump, hasPosition: true},
		{name: "source-data", command: dump + "--source-data=2 --flush-logs", hasPosition: true},
		{name: "dump-replica", command: dump + "--dump-replica=2", hasPosition: true},
		{name: "cold", command: `cp -a --sparse=always "$2/data" "$1"`, isCold: true},
		{name: "clone", command: programs + `/mysql --no-defaults -S "$2/s" -e "CLONE LOCAL DATA DIRECTORY '$1'"`}, // after the shutdown has flushed the pages
	}
}

func replicationOptions(program string) []string {
	if filepath.Base(program) == "mysqld" {
		return []string{"--log-error=error.log", "--gtid-mode=ON", "--enforce-gtid-consistency", "--plugin-load=mysql_clone.so", "--innodb-redo-log-capacity=8M"}
	}
	return []string{"--log-error=error.log", "--innodb-log-file-size=8M"}
}

func startPair(t *testing.T, program string, logsUpdates, hasGTIDs bool) *pair {
	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	require.NoError(t, err)
	port := listener.Addr().(*net.TCPAddr).Port
	require.NoError(t, listener.Close())

	options := replicationOptions(program)
	if !hasGTIDs {
		options = lists.Where(options, func(option string) bool { return !strings.Contains(option, "gtid") })
	}
	options = slices.Clip(options)

	p := &pair{t: t, folder: scratch(t)}
	p.primary = startPlainServer(t, program, append(options,
		"--skip-networking=0", "--bind-address=127.0.0.1", fmt.Sprint("--port=", port))...)
	p.replica = startPlainServer(t, program,
		append(options, "--server-id=2", "--relay-log=db-relay-bin", fmt.Sprint("--log-slave-updates=", logsUpdates))...)
	p.primary.run(t, "CREATE USER repl@localhost IDENTIFIED BY '"+replicationPassword+"'; GRANT REPLICATION SLAVE ON *.* TO repl@localhost;"+
		"CREATE DATABASE shop; CREATE TABLE shop.orders (id INT PRIMARY KEY, note VARCHAR(40))")

	source := fmt.Sprintf("MASTER_HOST='127.0.0.1', MASTER_PORT=%d, MASTER_USER='repl', MASTER_PASSWORD='%s'", port, replicationPassword)
	p.replica.run(t, prose.Either(p.replica.isMySQL(),
		"CHANGE REPLICATION SOURCE TO "+strings.ReplaceAll(source, "MASTER", "SOURCE")+prose.If(hasGTIDs, ", SOURCE_AUTO_POSITION=1")+", GET_SOURCE_PUBLIC_KEY=1",
		"CHANGE MASTER TO "+source+", MASTER_USE_GTID="+prose.Either(hasGTIDs, "slave_pos", "no"))+"; START REPLICA")
	return p
}

// write commits the transactions of one day on the primary.
func (p *pair) write(when time.Time) {
	for range writesPerDay {
		p.rows++
		p.primary.run(p.t, fmt.Sprintf("SET timestamp = %d; INSERT INTO shop.orders VALUES (%d, MD5(%[2]d))", when.Unix(), p.rows))
	}
	if p.rows%(3*writesPerDay) == 0 {
		p.primary.run(p.t, "FLUSH BINARY LOGS")
	}
}

// await repeats a query on the replica until its result has a text.
func (p *pair) await(query, text string) {
	require.NoError(p.t, testhost.Retry(p.t.Context(), time.Minute, func(context.Context) error {
		lines, err := column(p.replica.db, query)
		if result := strings.Join(lines, "\n"); !strings.Contains(result, text) {
			return errors.Join(err, errors.New(result))
		}
		return nil
	}))
}

// breakReplication stops the replica with error 1032.
func (p *pair) breakReplication(when time.Time) {
	p.replica.run(p.t, "SET sql_log_bin = 0; DELETE FROM shop.orders WHERE id = 1")
	p.primary.run(p.t, fmt.Sprintf("SET timestamp = %d; UPDATE shop.orders SET note = 'changed' WHERE id = 1", when.Unix()))
	p.await("SHOW REPLICA STATUS", " 1032 ")
}

// backUp runs each job into its own folder.
func (p *pair) backUp(jobs []replicaJob, when time.Time) {
	for _, job := range jobs {
		if job.isCold {
			p.replica.stop(p.t)
		}
		target := filepath.Join(p.folder, job.name, when.Format("db-2006-01-02_1504"))
		mustShell(p.t, `mkdir -p "${1%/*}" && `+job.command, target, p.replica.dir, when.Format(time.DateTime))
		if job.isCold {
			p.replica.start(p.t)
		}
	}
}

// archiveLogs copies the binary logs of a server, and returns their folder.
func (p *pair) archiveLogs(s *plainServer, name string) string {
	s.run(p.t, "FLUSH BINARY LOGS")
	folder := filepath.Join(p.folder, name)
	mustShell(p.t, `mkdir -p "$2" && cp "$1"/bin.0* "$2"`, s.path("data"), folder)
	return folder
}
