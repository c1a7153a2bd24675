//go:build trials

package suites

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"
)

// A node is what a real server made of one data directory.
type node struct {
	Args       []string // of the server in the test
	Position   string   // as --wsrep-recover prints it, "" if it printed none
	Starts     bool
	Tables     int               // how many were checked
	Complaints map[string]string // of CHECK TABLE, by table
	Errors     []string          // of the error log
}

// lacksInnoDB reports whether InnoDB failed to start. That ends a server, unless its default engine is MyISAM, as in the suites.
func (n *node) lacksInnoDB() bool {
	return strings.Contains(n.Complaints["mysql.innodb_table_stats"], "Unknown storage engine")
}

// serverTimeout ends a server that hangs.
const serverTimeout = 2 * time.Minute

var (
	recoveredPosition = regexp.MustCompile(`Recovered position: ([0-9a-f-]+:-?\d+)`)
	errorLine         = regexp.MustCompile(`\[ERROR\] .*`)
	// oneTimeOption matches the options of a test that an ordinary start does not have.
	oneTimeOption = regexp.MustCompile(`^--(loose.)?(core.file|console|init.file|innodb.force.recovery|innodb.read.only($|=)|wsrep.recover)`)
)

// examine runs servers on a scratch copy of the snapshot, and writes truthFile.
func (s snapshot) examine(ctx context.Context) error {
	const prepare = `rm -rf "$2" && cp -a "$1" "$2" && ln -s "$3" "$2" && install -d -o mysql "$2" "$2/log"`
	if out, err := exec.CommandContext(ctx, "sh", "-c", prepare, "sh", s.dir, scratchDir+"/var", *suiteDir+"/std_data").CombinedOutput(); err != nil {
		return fmt.Errorf("%w: %s", err, out)
	}
	for name, n := range s.Nodes {
		if err := n.examine(ctx, "/var/log/"+name, fileSize(s.dataDir(name)+"/galera.cache") > 0); err != nil {
			return err
		}
	}
	text, err := json.MarshalIndent(s, "", "  ")
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(s.dir, truthFile), text, 0o644)
}

// examine recovers the position, starts the server without Galera, and checks every table.
// stem names the log and the socket below scratchDir.
func (n *node) examine(ctx context.Context, stem string, isMember bool) error {
	log, logOption := scratchDir+stem+".err", "--log-error="+runDir+stem+".err"
	if isMember {
		if err := n.runServer(ctx, func(context.Context) bool { return false }, "--wsrep-recover", logOption); err != nil {
			return err
		}
		if match := recoveredPosition.FindStringSubmatch(readText(log)); match != nil {
			n.Position = match[1]
		}
	}
	db, err := sql.Open("mysql", "root@unix("+scratchDir+stem+".sock)/")
	if err != nil {
		return err
	}
	defer db.Close()
	n.Complaints = map[string]string{}
	err = n.runServer(ctx, func(ctx context.Context) bool {
		if n.Starts = db.PingContext(ctx) == nil; !n.Starts {
			return false
		}
		if err := n.checkTables(ctx, db); err != nil {
			n.Complaints["CHECK TABLE"] = err.Error()
		}
		db.SetMaxIdleConns(0) // disconnect before the server is killed
		return true
	}, "--wsrep-on=OFF", "--wsrep-provider=none", "--skip-grant-tables", logOption, "--socket="+runDir+stem+".sock")
	n.Errors = errorLine.FindAllString(readText(log), 6)
	return err
}

// runServer runs a server until it ends or poll returns true. The server has a network of its
// own, and sees the scratch copy under the paths of the original.
func (n *node) runServer(ctx context.Context, poll func(context.Context) bool, options ...string) error {
	ctx, cancel := context.WithTimeout(ctx, serverTimeout)
	defer cancel()
	const enter = `ip link set lo up && mount --bind ` + scratchDir + ` ` + runDir + ` && exec "$@"`
	cmd := exec.CommandContext(ctx, "unshare", slices.Concat([]string{"--net", "--mount", "sh", "-c", enter, "sh"}, asMySQL,
		slices.DeleteFunc(slices.Clone(n.Args), oneTimeOption.MatchString), options,
		[]string{"--skip-networking", "--skip-slave-start", "--disable-performance-schema", "--general-log=0", "--slow-query-log=0"})...)
	cmd.Env = append(os.Environ(), "MYSQLTEST_VARDIR="+varDir)
	if err := cmd.Start(); err != nil {
		return err
	}
	ended := make(chan error, 1)
	go func() { ended <- cmd.Wait() }()
	for len(ended) == 0 && !poll(ctx) {
		time.Sleep(100 * time.Millisecond)
	}
	cancel()
	<-ended // a refusal is a result, and the log has its reason
	return nil
}

func (n *node) checkTables(ctx context.Context, db *sql.DB) error {
	tables, err := query(ctx, db, "SELECT table_schema, table_name FROM information_schema.tables "+
		"WHERE table_schema NOT IN ('information_schema', 'performance_schema', 'sys') AND table_type != 'VIEW'")
	if err != nil {
		return err
	}
	quote := func(name string) string { return "`" + strings.ReplaceAll(name, "`", "``") + "`" }
	for _, table := range tables {
		rows, err := query(ctx, db, "CHECK TABLE "+quote(table[0])+"."+quote(table[1]))
		if err != nil {
			return err
		}
		n.Tables++
		const msgType, msgText = 2, 3
		if last := rows[len(rows)-1]; last[msgText] != "OK" && !strings.EqualFold(last[msgType], "note") {
			for _, row := range rows {
				n.Complaints[table[0]+"."+table[1]] += row[msgText] + "; "
			}
		}
	}
	return nil
}

func query(ctx context.Context, db *sql.DB, statement string) (result [][]string, err error) {
	rows, err := db.QueryContext(ctx, statement)
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	columns, err := rows.Columns()
	for err == nil && rows.Next() {
		row, targets := make([]string, len(columns)), make([]any, len(columns))
		for i := range row {
			targets[i] = &row[i]
		}
		err, result = rows.Scan(targets...), append(result, row)
	}
	return result, errors.Join(err, rows.Err())
}
