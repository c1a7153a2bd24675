//go:build trials

package life

import (
	"context"
	"crypto/sha256"
	"database/sql"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"time"

	"github.com/stretchr/testify/require"
)

const (
	hostDataDir  = "/var/lib/mysql"
	settingsFile = "/etc/mysql/mariadb.conf.d/81-flush.cnf"
)

// cutGalera is MariaDB under Debian's unit.
type cutGalera struct {
	*cutLife
	server     *galera
	disabled   *host // its unit does not start at boot
	early      *host // its server waits before the others start
	replicaPID string
}

func newCutGalera(l *cutLife) cutFamily { return &cutGalera{cutLife: l, server: l.family.(*galera)} }

// drawCutSite takes most traits from the remainders of the seed, so that consecutive seeds have different combinations.
func drawCutSite(seed uint64) site {
	s := site{losesPageCache, debianUnit}
	add := func(t trait, isDrawn bool) {
		if isDrawn {
			s = append(s, t)
		}
	}

	add(binlogInData, seed%3 == 0)
	add(encrypted, seed%4 == 0)
	add(byMariabackup, seed%5 == 0)
	add(withArbitrator, seed%6 == 1 && !*hasMistakes)
	add(withReplica, seed%6 == 3 && !*hasMistakes)
	add(noUndoTablespaces, rand.New(rand.NewPCG(seed, 0)).IntN(2) == 0)
	return s
}

func (g *cutGalera) files() []string           { return []string{hostDataDir, "/etc/mysql"} }
func (g *cutGalera) unit() string              { return "mariadb" }
func (g *cutGalera) memberName(h *host) string { return h.Name }
func (g *cutGalera) startsInTurn() bool        { return true }

func (g *cutGalera) form() {
	g.server.form()
	if g.site.has(withArbitrator) {
		g.addArbitrator()
	}
	if g.site.has(withReplica) {
		g.addReplica()
	}
	g.collectUnderLoad()
}

// drawSettings leaves an option out for the server's default: 1 for innodb_flush_log_at_trx_commit, 0 for sync_binlog.
func (g *cutGalera) drawSettings() (isDurable bool) {
	const unset = "DEFAULT"
	flush := pick(g.random, unset, unset, "1", "1", "2", "2", "0", "mixed")
	syncBinlog := unset
	if g.site.has(binlogInData) {
		syncBinlog = pick(g.random, unset, "1")
	}
	isDurable = !g.site.has(binlogInData) || syncBinlog == "1"
	var drawn []string
	for _, h := range g.members {
		own := flush
		if flush == "mixed" {
			own = pick(g.random, "0", "1", "2")
		}
		isDurable = isDurable && (own == "1" || own == unset)
		drawn = append(drawn, own)
		file := "[mysqld]\n"
		for _, option := range [][2]string{{"innodb_flush_log_at_trx_commit", own}, {"sync_binlog", syncBinlog}} {
			require.NoError(g, g.exec(g.ctx, h, "SET GLOBAL "+option[0]+" = "+option[1]))
			if option[1] != unset {
				file += option[0] + " = " + option[1] + "\n"
			}
		}
		require.NoError(g, h.WriteFiles(map[string]string{settingsFile: file}))
		g.on(h, "sync "+settingsFile+" "+filepath.Dir(settingsFile))
	}
	g.notef("innodb_flush_log_at_trx_commit: %v; sync_binlog: %s; durable: %t", drawn, syncBinlog, isDurable)
	g.tally("settings: innodb_flush_log_at_trx_commit " + flush)
	if g.site.has(binlogInData) {
		g.tally("settings: binary log, sync_binlog " + syncBinlog)
	}
	if g.site.has(encrypted) {
		g.tally("settings: encryption")
	}
	if g.useCopies = g.random.IntN(100) < *copyShare && !g.site.has(withArbitrator); g.useCopies { // garbd has nothing to copy
		g.tally("outages analyzed from tar copies")
	}
	return isDurable
}

// connect runs a function with one connection to the application's database.
func (g *cutGalera) connect(ctx context.Context, h *host, use func(*sql.Conn) error) error {
	return g.server.connect(ctx, h, func(conn *sql.Conn) error {
		if _, err := conn.ExecContext(ctx, "USE shop"); err != nil {
			return err
		}
		return use(conn)
	})
}

func (g *cutGalera) exec(ctx context.Context, h *host, statements string) error {
	return g.connect(ctx, h, func(conn *sql.Conn) error {
		_, err := conn.ExecContext(ctx, statements)
		return err
	})
}

// measurePosition lets the server recover a copy. After a clean shutdown, grastate.dat also counts the last changes of the membership.
func (g *cutGalera) measurePosition(h *host) (position int64, isKnown bool) {
	ctx, cancel := context.WithTimeout(g.ctx, serviceTimeout)
	defer cancel()
	out, _ := h.Output(ctx, `cp --archive `+hostDataDir+` /run/copy
		mariadbd --user=mysql --datadir=/run/copy --wsrep-recover --skip-log-error --skip-networking --socket= --pid-file=/run/copy/pid 2>&1
		rm -rf /run/copy`)
	m := recoveredSeqno.FindStringSubmatch(out)
	if m == nil {
		return 0, false
	}
	position, _ = strconv.ParseInt(m[1], 10, 64)
	state, _ := os.ReadFile(h.Path(hostDataDir + "/grastate.dat"))
	if m := savedSeqno.FindSubmatch(state); m != nil {
		saved, _ := strconv.ParseInt(string(m[1]), 10, 64)
		position = max(position, saved)
	}
	return position, true
}

func (g *cutGalera) awaitService(hosts []*host) error {
	size := len(hosts)
	if g.site.has(withArbitrator) {
		size++
	}
	if g.replicaPID != "" && g.replicaPID != g.unitProperty(g.auxiliary[0], "MainPID") {
		return errors.New("the replica was stopped")
	}
	return g.server.awaitSize(time.Minute, hosts, size)
}

// nextNumber is the part of a definition in which equal tables differ: each node has its own offset.
var nextNumber = regexp.MustCompile(` AUTO_INCREMENT=\d+`)

// read describes each table by its number of rows, and a digest of its definition and its rows.
func (g *cutGalera) read(h *host) (ids []string, tables map[string]string, err error) {
	const prefix = "SET wsrep_sync_wait = 15; USE shop; "
	all, err := g.server.query(g.ctx, h, prefix+"SHOW TABLES")
	if err != nil {
		return nil, nil, err
	}

	tables = map[string]string{}
	for _, table := range all {
		lines, err := g.server.query(g.ctx, h, fmt.Sprintf(prefix+"SHOW CREATE TABLE %s; SELECT * FROM %[1]s ORDER BY id", table))
		if err != nil {
			return nil, nil, fmt.Errorf("%s: %w", table, err)
		}
		definition, rows := nextNumber.ReplaceAllString(lines[0], ""), lines[1:]
		tables[table] = fmt.Sprintf("%d rows, %.6x", len(rows), sha256.Sum256(fmt.Append(nil, definition, rows)))
	}

	ids, err = g.server.storedWrites(g.ctx, h)
	return ids, tables, err
}

func (g *cutGalera) hasOriginal(h *host) bool {
	found, _ := filepath.Glob(h.Path(hostDataDir + ".*/ibdata1"))
	return len(found) > 0
}

func (g *cutGalera) damages() []string {
	return []string{"true", "true", "rm " + hostDataDir + "/grastate.dat", "rm " + hostDataDir + "/shop/writes.ibd"}
}

func (g *cutGalera) tidy(hosts []*host) {
	for _, h := range hosts {
		g.on(h, "rm -rf "+hostDataDir+".before-recovery* "+hostDataDir+"/*.before-recovery*")
	}
}
