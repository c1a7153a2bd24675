//go:build trials

package backups

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/build"
)

var loadServer = flag.String("loads", "", "load dumps into the server that they are of: mariadbd, or the path of a mysqld")

// A loadTrial has a server, and the builds of lastwrite by the labels of their results.
type loadTrial struct {
	*plainServer
	programs map[string]string
	dumpers  []string
}

func newLoadTrial(t *testing.T) *loadTrial {
	if *loadServer == "" {
		t.Skip("set -loads")
	}

	l := &loadTrial{plainServer: startPlainServer(t, *loadServer, "--innodb-flush-log-at-trx-commit=0", "--sync-binlog=0"), dumpers: []string{"mariadb-dump"}}
	l.programs = map[string]string{"result": build.ProgramOr(t, *testedProgram)}
	if *controlProgram != "" {
		l.programs["control"] = *controlProgram
	}
	if l.isMySQL() {
		l.dumpers = append(l.dumpers, filepath.Join(filepath.Dir(*loadServer), "mysqldump"))
	}
	return l
}

// sh runs a line in which $login has the options of a client, and $client is one.
func (l *loadTrial) sh(t *testing.T, format string, args ...any) (output string, isOK bool) {
	cmd := exec.CommandContext(t.Context(), "bash", "-o", "pipefail", "-c", fmt.Sprintf(format, args...))
	login := "--no-defaults -uroot -S " + l.path("s")
	cmd.Env = append(os.Environ(), "login="+login, "client="+l.client+" "+login)
	out, err := cmd.CombinedOutput()
	return string(out), err == nil
}

func (l *loadTrial) must(t *testing.T, format string, args ...any) string {
	t.Helper()
	out, isOK := l.sh(t, format, args...)
	require.True(t, isOK, out)
	return out
}

// expect logs an outcome, and tests it unless it is of the control.
func expect(t *testing.T, label, what string, isRight bool) {
	t.Helper()
	t.Logf("%s: %s: %t", label, what, isRight)
	assert.True(t, isRight || label == "control", what)
}

var loadSchemas = map[string]string{
	"virtual":   "CREATE TABLE t (id INT PRIMARY KEY, s TEXT, g INT AS (id * 2) VIRTUAL, z INT); INSERT INTO t (id, s) VALUES (1, 'a,''b\\\\'), (2, '),(')",
	"invisible": "CREATE TABLE t (id INT PRIMARY KEY, g INT AS (id * 2) STORED INVISIBLE); INSERT INTO t (id) VALUES (1)",
	"empty":     "CREATE TABLE t (id INT PRIMARY KEY, g INT AS (id * 2) STORED)",
	"json":      `CREATE TABLE t (id INT PRIMARY KEY, j JSON); INSERT INTO t VALUES (1, NULL), (2, '{"a": "é"}')`,
	"words":     "CREATE TABLE t (id INT PRIMARY KEY COMMENT ' GENERATED ALWAYS AS (1)', n INT DEFAULT (1 + 1), j JSON); INSERT INTO t (id) VALUES (1)",
}

// TestRefusedDumps: a dump is BAD exactly if its server refuses it, and the output of dump always loads.
func TestRefusedDumps(t *testing.T) {
	l := newLoadTrial(t)
	const rows = `$client -e 'SELECT * FROM app.t ORDER BY id'`
	file := filepath.Join(scratch(t), "app.sql")

	for name, schema := range loadSchemas {
		for _, dumper := range l.dumpers {
			for _, option := range []string{"", "--complete-insert", "--insert-ignore", "--skip-extended-insert --replace", "--default-character-set=binary"} {
				t.Run(name+" "+filepath.Base(dumper)+" "+option, func(t *testing.T) {
					l.run(t, "DROP DATABASE IF EXISTS app; CREATE DATABASE app CHARACTER SET utf8mb4; USE app; "+schema)
					want := l.must(t, rows)
					l.must(t, "%s $login %s --databases app > %s", dumper, option, file)
					_, loads := l.sh(t, "$client < %s", file)

					for label, program := range l.programs {
						_, isGood := l.sh(t, "%s verify %s", program, file)
						expect(t, label, fmt.Sprintf("the verdict fits a load that succeeds=%t", loads), isGood == loads)

						l.run(t, "DROP DATABASE IF EXISTS app")
						got, _ := l.sh(t, "%s dump -q %s 2> /dev/null | $client && %s", program, file, rows)
						expect(t, label, "dump gives the rows", got == want)
					}
				})
			}
		}
	}
}

var printedUntil = regexp.MustCompile(`(?s)replays +DROP \(forum\.old\).*?--until\s+(\S+)`)

// TestDumpOfEachDatabase runs the command that restore prints for dumps with different positions: to the end, and to before a mistake.
func TestDumpOfEachDatabase(t *testing.T) {
	l := newLoadTrial(t)
	folder := scratch(t)
	const writes = "INSERT INTO forum.notes () VALUES (); INSERT INTO library.loans () VALUES (), ();"
	const rows = `for t in $($client -Ne "SELECT CONCAT(table_schema, '.', table_name) FROM information_schema.tables
		WHERE table_schema IN ('forum', 'library', 'gone', 'late') ORDER BY 1"); do echo $t; $client -Ne "SELECT * FROM $t"; done`

	for _, table := range []string{"forum.notes", "forum.old", "library.loans", "gone.t"} {
		database, _, _ := strings.Cut(table, ".")
		l.run(t, fmt.Sprintf("CREATE DATABASE IF NOT EXISTS %s; CREATE TABLE %s (id INT AUTO_INCREMENT PRIMARY KEY); INSERT INTO %[2]s () VALUES ()", database, table))
	}
	l.run(t, "CREATE DATABASE vacant")
	position := map[bool]string{false: "--master-data=2", true: "--source-data=2"}[l.isMySQL()]
	for _, database := range []string{"forum", "gone", "library", "vacant"} {
		l.must(t, "%s $login --single-transaction %s --databases %s | gzip > %s/%[3]s.sql.gz", l.dumpers[len(l.dumpers)-1], position, database, folder)
		l.run(t, writes)
	}

	l.run(t, "DROP DATABASE gone; CREATE DATABASE late; CREATE TABLE late.t (id INT PRIMARY KEY); INSERT INTO late.t VALUES (7);"+writes)
	beforeMistake := l.must(t, "%s", rows)
	l.run(t, "DROP TABLE forum.old;"+writes+"FLUSH BINARY LOGS")
	atEnd := l.must(t, "%s", rows)
	l.must(t, "mkdir %s/logs && cp %s/bin.0* %[1]s/logs", folder, l.path("data"))

	for label, program := range l.programs {
		restore := func(options string) (page, got string) {
			l.run(t, "DROP DATABASE IF EXISTS forum; DROP DATABASE IF EXISTS library; DROP DATABASE IF EXISTS late")
			page, _ = l.sh(t, "%s restore %s %s", program, folder, options)
			if m := regexp.MustCompile(`(?m)^lastwrite (dump .*) \| (mariadb|mysql)$`).FindStringSubmatch(page); m != nil {
				out, _ := l.sh(t, "%s %s | $client", program, m[1])
				t.Log(page, out)
			}
			return page, l.must(t, "%s", rows)
		}

		page, got := restore("")
		expect(t, label, "the command restores all databases", got == atEnd)

		expect(t, label, "the dropped database is named", strings.Contains(page, "DROP (the database gone)"))

		until := append(printedUntil.FindStringSubmatch(page), "", "none")[1]
		_, got = restore("--until " + until)
		expect(t, label, "the printed --until stops before the mistake", got == beforeMistake)
	}
}
