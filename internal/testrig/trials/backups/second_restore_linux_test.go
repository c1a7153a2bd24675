//go:build trials

package backups

import (
	"database/sql"
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost/clusters"
	"github.com/lastwrite/lastwrite/kit/lists"
)

var (
	secondRestore = flag.Bool("second-restore", false, "restore one server twice from the same folder")
	mysqlDir      = flag.String("mysql", "", "a relocatable installation of MySQL 8.4, for TestSecondRestore")
)

// A lifetime is a server on a test host, and the rows that it should have. Its job keeps every run in a dated folder.
type lifetime struct {
	t       *testing.T
	host    *testhost.Host
	isMySQL bool
	db      *sql.DB

	notes  map[int]string // by the key of shop.orders
	lastID int
	night  int
}

// TestSecondRestore restores a server by recover.sh, which starts its logs again. An undo and a second restore then take
// their files from the same folder.
func TestSecondRestore(t *testing.T) {
	if !*secondRestore {
		t.Skip("set -second-restore")
	}

	t.Run("mariadb", func(t *testing.T) { newLifetime(t, false, "log_bin = db1-bin\n").run() })
	for name, options := range map[string]string{"mysql": "", "mysql-gtids": "gtid_mode = ON\nenforce_gtid_consistency = ON\n"} {
		t.Run(name, func(t *testing.T) {
			if *mysqlDir == "" {
				t.Skip("set -mysql")
			}
			newLifetime(t, true, options).run()
		})
	}
}

const mysqlUnit = `[Service]
Type=simple
User=mysql
RuntimeDirectory=mysqld
ExecStart=/usr/local/bin/mysqld
ExecStartPost=/bin/sh -c 'until /usr/local/bin/mysqladmin --silent ping; do sleep 0.2; done'
[Install]
WantedBy=multi-user.target
`

func newLifetime(t *testing.T, isMySQL bool, options string) *lifetime {
	network := clusters.NewGalera("trixie").Network
	network.Dir = filepath.Join(testhost.WorkDir(), "second-restore")
	require.NoError(t, network.Destroy())
	t.Cleanup(func() { require.NoError(t, network.Destroy()) })
	require.NoError(t, network.Create(t.Context(), 1))

	l := &lifetime{t: t, host: network.Host(1), isMySQL: isMySQL, notes: map[int]string{}}
	h := l.host
	mustRun(t, h, "systemctl stop 'mariadb*.socket'; rm -rf /var/lib/mysql && install -d -m 700 -o mysql -g mysql /var/lib/mysql")
	if isMySQL {
		mustRun(t, h, "rm -rf /etc/mysql/* /etc/init.d/mariadb /{usr/lib,etc}/systemd/system/{,*/}{mariadb,mysql}* /usr/{,s}bin/{mariadb,mysql,my_print}*")
		require.NoError(t, testhost.Copy(t.Context(), *mysqlDir, h.Path("/opt/mysql")))
		require.NoError(t, h.WriteFiles(map[string]string{
			"/etc/systemd/system/mysql.service": mysqlUnit,
			"/etc/mysql/my.cnf": "[client]\nsocket = /run/mysqld/mysqld.sock\n[mysqld]\nuser = mysql\nbasedir = /opt/mysql\ndatadir = /var/lib/mysql\n" +
				"socket = /run/mysqld/mysqld.sock\nmysqlx = OFF\n" + options,
		}))
		mustRun(t, h, "ln -s /opt/mysql/bin/{mysql*,my_print_defaults} /usr/local/bin && systemctl daemon-reload && mysqld --initialize-insecure")
	} else {
		require.NoError(t, h.WriteFiles(map[string]string{"/etc/mysql/mariadb.conf.d/70-trial.cnf": "[mysqld]\n" + options}))
		mustRun(t, h, "mariadb-install-db --skip-test-db --skip-log-bin --user=mysql")
	}

	l.start()
	l.execute("CREATE DATABASE shop; CREATE TABLE shop.orders (id INT PRIMARY KEY, note VARCHAR(40))")
	return l
}

// either returns the word of the product.
func (l *lifetime) either(mariadb, mysql string) string {
	if l.isMySQL {
		return mysql
	}
	return mariadb
}

// start also enters the root directory of the host, so that the relative paths of a plan fit there.
func (l *lifetime) start() {
	mustRun(l.t, l.host, "systemctl start "+l.either("mariadb", "mysql"))
	l.t.Chdir(l.host.Path(""))
	l.reconnect()
}

func (l *lifetime) reconnect() {
	db := connect(l.t, l.host.Path("/run/mysqld/mysqld.sock"))
	l.t.Cleanup(func() { db.Close() })
	l.db = db
}

func (l *lifetime) execute(statements string) {
	l.t.Helper()
	_, err := l.db.ExecContext(l.t.Context(), statements)
	require.NoError(l.t, err, statements)
}

func (l *lifetime) write(count int) {
	for range count {
		l.lastID++
		l.notes[l.lastID] = fmt.Sprint("order ", l.lastID)
		l.execute(fmt.Sprintf("INSERT INTO shop.orders VALUES (%d, '%s')", l.lastID, l.notes[l.lastID]))
	}
}

// mistake returns the position at which its statement starts.
func (l *lifetime) mistake(statement string) string {
	status, err := column(l.db, l.either("SHOW MASTER STATUS", "SHOW BINARY LOG STATUS"))
	require.NoError(l.t, err)
	l.execute(statement)
	return strings.Join(strings.Fields(status[0])[:2], ":")
}

// runJob copies all logs, the open one too, after a dump if that is wanted.
func (l *lifetime) runJob(hasDump bool) {
	l.night++
	dir := time.Now().AddDate(0, 0, l.night-10).Format("/backup/2006-01-02")
	script := "mkdir -p " + dir + " && cd " + dir
	if hasDump {
		script += " && " + l.either("mariadb-dump --master-data=2", "mysqldump --source-data=2") + " -A --single-transaction --flush-logs --routines > all.sql"
	}
	mustRun(l.t, l.host, script+" && cp -p /var/lib/mysql/*.0*[0-9] . && rm -f aria_log.* && gzip -k *.000001")
}

func (l *lifetime) assertRows() {
	l.t.Helper()
	rows, err := column(l.db, "SELECT id, note FROM shop.orders ORDER BY id")
	require.NoError(l.t, err)
	require.Equal(l.t, lists.Map(slices.Sorted(maps.Keys(l.notes)), func(id int) string { return fmt.Sprint(id, " ", l.notes[id]) }), rows)
}

func (l *lifetime) enter(want int, args ...string) string {
	l.t.Helper()
	status, out := lastwrite(args...)
	l.t.Logf("lastwrite %s\n%s", strings.Join(args, " "), out)
	require.Equal(l.t, want, status)
	return out
}

func (l *lifetime) restore(until string) {
	file := filepath.Join(l.t.TempDir(), "recover.sh")
	l.enter(0, "plan", "backup", "var/lib/mysql", "--until", until, "-o", file)
	script, err := os.ReadFile(file)
	require.NoError(l.t, err)
	require.NoError(l.t, l.host.WriteFiles(map[string]string{"/recover.sh": string(script)}))

	out, err := l.host.Command(l.t.Context(), "cd / && "+runScript).CombinedOutput()
	require.NoError(l.t, err, "%s", out)
	l.reconnect()
	l.assertRows()
}

func (l *lifetime) run() {
	t := l.t
	l.write(20)
	l.runJob(true)
	l.write(15)
	l.runJob(true)
	l.write(10)
	dropped := l.mistake("DROP TABLE shop.orders")
	l.runJob(false)
	l.restore(dropped)

	// No backup has the writes since the restore yet, and the old one must not pass for the present.
	l.write(7)
	l.runJob(false)
	assert.Contains(t, l.enter(1, "verify", "backup"), "reset")
	assert.Contains(t, l.enter(1, "plan", "backup", "-o", filepath.Join(t.TempDir(), "recover.sh")), "no script was written")

	// The log of a crash has no end, and that is no gap.
	l.runJob(true)
	l.write(9)
	t.Chdir(t.TempDir())
	require.NoError(t, l.host.PowerOff())
	require.NoError(t, l.host.Boot(t.Context()))
	l.start()
	l.write(4)

	updated := l.mistake("UPDATE shop.orders SET note = 'wrong' WHERE id % 2 = 0")
	l.write(5)
	l.runJob(false)
	l.enter(0, "verify", "backup", "--latest", "--max-age", "26h", "--max-backup-age", "26h", "--fail-on", "warning")

	undo := filepath.Join(t.TempDir(), "undo")
	l.enter(0, "undo", "backup", "var/lib/mysql", "--from", updated, "--to", updated, "--out", undo)
	require.NoError(t, testhost.Copy(t.Context(), undo, l.host.Path("/undo")))
	mustRun(t, l.host, l.either("mariadb", "mysql")+" < /undo/undo.sql")
	l.assertRows()

	l.write(3)
	l.restore(l.mistake("TRUNCATE shop.orders"))
	l.write(2)
	l.assertRows()
}
