//go:build trials

package backups

import (
	"fmt"
	"math/rand/v2"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/build"
	"github.com/lastwrite/lastwrite/internal/testrig/realserver"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// fragmentEarly makes MariaDB split each row of more than 8 KiB, and no event of smaller ones.
const fragmentEarly = "SET GLOBAL binlog_row_event_fragment_threshold = 8192"

// skipUnlessPacking selects the programs of the server.
func skipUnlessPacking(t *testing.T) {
	useProgramsOfNamesServer(t)
	help, _ := exec.CommandContext(t.Context(), *nameServer, "--no-defaults", "--verbose", "--help").Output() // it prints the options in any case
	if !strings.Contains(string(help), "binlog-row-event-fragment-threshold") && filepath.Base(*nameServer) != "mysqld" {
		t.Skip("needs -names-server with MariaDB 12.3 or later, or MySQL")
	}
}

// drawnBody returns an expression for a value that is fragmented, or one that is not.
func (s *hostileSite) drawnBody() string {
	return fmt.Sprintf("REPEAT(SHA2(%d, 256), %d)", s.random.Uint32(), pick(s.random, 1, 1, 20, 140, 150+s.random.IntN(400)))
}

// docTables get the engines of workOnLargeRows. The name of the third keeps it out of a dump of a point, which refuses MyISAM.
var docTables = []string{"shop.plain_docs0", "shop.plain_docs1", "shop.other_docs"}

// workOnLargeRows mixes large and small rows within statements. Each call of try is one transaction.
func (s *hostileSite) workOnLargeRows(engines ...string) {
	must := func(statement string) { require.True(s.t, s.try(statement), statement) }
	for i, engine := range engines {
		must(fmt.Sprintf("CREATE TABLE %s (id INT PRIMARY KEY, title VARCHAR(43), body LONGBLOB) ENGINE %s", docTables[i], engine))
		must(fmt.Sprintf("INSERT INTO %s VALUES (1, 'a', REPEAT('x', 20000)), (2, 'a', 'y'), (3, 'a', REPEAT('z', 9000)), (4, 'a', '')", docTables[i]))
	}
	must("CREATE TABLE shop.plain_audit (id INT AUTO_INCREMENT PRIMARY KEY, old LONGBLOB)")
	must("CREATE TRIGGER shop.audit AFTER DELETE ON shop.plain_docs0 FOR EACH ROW INSERT INTO shop.plain_audit (old) VALUES (OLD.body)")

	for range 12 {
		must(s.drawnWrite(s.random.IntN(len(engines))))
	}

	afterWrite := s.afterWrite
	s.afterWrite = func() {}
	require.True(s.t, s.try("BEGIN", s.drawnWrite(0), "UPDATE shop.orders SET note = 'b'", s.drawnWrite(1), s.drawnWrite(0), "COMMIT"))
	s.afterWrite = afterWrite
	afterWrite()
}

func (s *hostileSite) drawnWrite(number int) string {
	s.number += 6
	table, rows := docTables[number], make([]string, 6)
	for i := range rows {
		rows[i] = fmt.Sprintf("(%d, 'new', %s)", s.number+i, s.drawnBody())
	}
	insert := "INSERT INTO " + table + " VALUES " + strings.Join(rows, ", ")

	return pick(s.random, insert, insert,
		fmt.Sprintf("UPDATE %s SET title = '%d'", table, s.number),
		fmt.Sprintf("UPDATE %s SET body = %s WHERE id %% 4 = %d", table, s.drawnBody(), s.random.IntN(4)),
		fmt.Sprintf("UPDATE shop.plain_docs0 a JOIN shop.plain_docs1 b USING (id) SET a.title = 'a%d', b.title = 'b%[1]d'", s.number),
		fmt.Sprintf("DELETE FROM %s WHERE id > 4 AND id %% 3 = %d", table, s.random.IntN(3)))
}

// TestPackedEvents takes fragmented rows of MariaDB, or compressed transactions of MySQL, through each route of TestHostileNames.
// None may refuse them.
func TestPackedEvents(t *testing.T) {
	rounds, drawn := nameTrialRounds(t)
	skipUnlessPacking(t)
	options := []string{"--log-bin-trust-function-creators", "--binlog-row-event-max-size=4096"}
	source, target := startPlainServer(t, *nameServer, options...), startPlainServer(t, *nameServer, options...)
	program := build.LocalProgramOr(t, *testedProgram)

	for number := range rounds {
		t.Run(fmt.Sprintf("%02d", number), func(t *testing.T) {
			r := &namesRound{T: t, source: source, target: target, program: program, dir: scratch(t), outcomes: map[string]int{}}
			r.statesAt = map[string][]string{}
			defer keepIfFailed(t, r.dir)
			source.run(t, prose.Either(source.isMySQL(), "SET GLOBAL binlog_transaction_compression = ON",
				fmt.Sprintf("%s, log_bin_compress = %d, binlog_checksum = %d", fragmentEarly, number%2, 1-number/2%2)))
			r.work = func() {
				r.site.workOnLargeRows("InnoDB", "InnoDB", "MyISAM")
				require.True(t, r.site.try("CREATE TABLE shop.plain_copy (PRIMARY KEY (id)) SELECT * FROM shop.plain_docs0"))
				r.site.addObjects() // these may need the other filter too
			}
			r.liveADay(rand.New(rand.NewPCG(drawn, uint64(number))))

			r.rehearseLogs()
			r.loadFiles()
			if !source.isMySQL() {
				r.replayLogOfTarget()
			}
			r.loadDump("dump --until --table", "plain_", "sql", "--until", "end", "--table", "shop.plain_*")
			r.undoMistakes()
			r.undoMistakes("sql")

			t.Log(r.outcomes)
			assert.Equal(t, 1, r.outcomes["dump --until --table: whole"])
		})
	}
}

// replayLogOfTarget checks that a server logs all rows that the filtered replay applies, as its replicas and Galera need.
func (r *namesRound) replayLogOfTarget() {
	r.mustSh("grep -q Partial_rows load.sh")

	// The log of the target has the whole load, so any other database does as its base.
	r.writeFiles("again", "base", "bin.000001", "4")
	r.target.run(r.T, "FLUSH BINARY LOGS")
	r.mustSh(`cp "$1"/bin.*[0-9] again && rm load.sh && lastwrite restore again --choose dump -o load.sh`, r.target.path("data"))
	r.runLoad()
	r.target.run(r.T, "DROP DATABASE base")
	assert.Equal(r, r.final, contentsOf(r.T, r.target.db))
}

// undoMistakes reverses an update of all rows, and their deletion.
func (r *namesRound) undoMistakes(backup ...string) {
	before := r.final
	file, from := r.logPosition()
	require.True(r, r.site.try("WITH c AS (SELECT id FROM shop.orders WHERE id = 1) UPDATE shop.plain_docs1 SET title = (SELECT -id FROM c)"))
	_, to := r.logPosition()
	require.True(r, r.site.try("DELETE FROM shop.plain_docs1"))
	r.archiveLogs()

	_, list := r.sh("lastwrite transactions sql/" + file)
	assert.Regexp(r, prose.Either(r.source.isMySQL(), `(?s)updated.*deleted`, `(?s)UPDATE ALL.*DELETE ALL|DELETE ALL.*UPDATE ALL`), list)

	paths := prose.Either(len(backup) > 0, "sql --table shop.plain_docs1", "sql/bin.*")
	r.mustSh(`rm -rf undo; lastwrite undo `+paths+` --from "$2" --to "$3" --out undo && client < undo/undo.sql`, r.source.path("s"), file+":"+from, file+":"+to)
	r.noteState()
	assert.Equal(r, before, r.final, paths)
	r.outcomes["undo: whole"]++
}

// TestPackedEventsInWriteSets does the same for extract and undo, from the cache of a Galera node.
func TestPackedEventsInWriteSets(t *testing.T) {
	rounds, drawn := nameTrialRounds(t)
	skipUnlessPacking(t)
	if filepath.Base(*nameServer) == "mysqld" {
		t.Skip("MySQL has no write sets: name a MariaDB with -names-server")
	}
	target, program := startPlainServer(t, *nameServer), build.LocalProgramOr(t, *testedProgram)

	for number := range rounds {
		t.Run(fmt.Sprintf("%02d", number), func(t *testing.T) {
			options := realserver.Options{Binlog: true, Provider: map[string]string{"gcache.size": "32M"}} // the default of the rig overflows
			node := realserver.Available(t).NewCluster(t, 1, options).Nodes[0]
			require.NoError(t, node.Bootstrap(t.Context()))
			db := connect(t, socketOf(node))
			defer db.Close()
			lastSeqno := func() int64 {
				status, err := node.Status(t.Context())
				require.NoError(t, err)
				return status.LastCommitted()
			}

			r := &namesRound{T: t, target: target, program: program, dir: scratch(t), outcomes: map[string]int{}}
			defer keepIfFailed(t, r.dir)
			r.site = newHostileSite(t, socketOf(node), rand.New(rand.NewPCG(drawn, uint64(number))))
			require.True(t, r.site.try(fragmentEarly, fmt.Sprint("SET wsrep_trx_fragment_size = ", number%2*10000)))
			first, states := lastSeqno()+1, [][]string{contentsOf(t, db)}
			r.site.afterWrite = func() { states = append(states, contentsOf(t, db)) }
			r.site.workOnLargeRows("InnoDB", "InnoDB")

			before := contentsOf(t, db)
			require.True(t, r.site.try("DELETE FROM shop.plain_docs1"))
			mistake := lastSeqno()
			require.NoError(t, node.Stop(t.Context()))

			for _, format := range []string{"binlog", "script", "sql"} {
				r.replayExtract(format, node.Dir, first, states)
			}
			assert.Equal(t, map[string]int{"binlog: whole": 1, "script: whole": 1, "sql: whole": 1}, r.outcomes)

			r.mustSh(`lastwrite undo "$2" --at "$3" --out undo && client --init-command='SET @lastwrite_any_server = 1' < undo/undo.sql`,
				target.path("s"), node.Dir, fmt.Sprint(mistake))
			assert.Equal(t, before, contentsOf(t, target.db))
		})
	}
}
