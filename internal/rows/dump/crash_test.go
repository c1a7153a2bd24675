package dump_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/realserver"
)

var (
	crashes   = flag.Int("crashes", 2, "number of killed servers")
	firstSeed = flag.Uint64("seed", 1, "seed of the first trial")
)

// TestCrashes: the dump of a killed server, or of its unprepared backup, loads as the tables that the server recovers.
func TestCrashes(t *testing.T) {
	for seed := *firstSeed; seed < *firstSeed+uint64(*crashes); seed++ {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			r := rand.New(rand.NewPCG(seed, 0))
			o := realserver.Options{
				UndoTablespaces: pick(r, 0, 3), Binlog: r.IntN(2) == 0, Provider: map[string]string{"gcache.size": "32M"},
				Init:     map[string]string{"innodb_page_size": pick(r, "4K", "8K", "16K", "16K", "32K", "64K")},
				Settings: map[string]string{"innodb_buffer_pool_size": "24M", "innodb_checksum_algorithm": pick(r, "full_crc32", "crc32")},
			}
			isBackup, changesSchema := seed%5 == 0 && realserver.Available(t).CanBackUp(), seed%3 == 0
			if isBackup || r.IntN(2) == 0 { // with the small one, most pages are in the files
				o.Settings["innodb_log_file_size"] = "256M"
			}
			t.Logf("%+v, backup %t, schema changes %t", o, isBackup, changesSchema)
			s := newServer(t, o)
			s.createTables(r, o.Init["innodb_page_size"])
			w := s.startWorkload(r, changesSchema)
			if isBackup {
				s.checkBackup(w)
			} else {
				s.checkCrash(w)
			}
		})
	}
}

// startWorkload returns while large transactions are open on t0 and t1, and small ones run on the other tables.
func (s *server) startWorkload(r *rand.Rand, changesSchema bool) *workload {
	s.sql("CREATE TABLE shop.bulk LIKE shop.t0")
	open := s.connect()
	require.NoError(s, open.Exec("SET autocommit = 0, unique_checks = 0, foreign_key_checks = 0"))
	require.NoError(s, open.Exec(strings.Replace(insertRows(r, "shop.bulk", 1, workloadRows), "IGNORE ", "", 1)))
	for range 10 {
		require.NoError(s, open.Exec(randomChange(r, 0, workloadRows)))
	}
	w := &workload{server: s}
	transactions := func(table, width, length int) func(*rand.Rand) string {
		return func(r *rand.Rand) string {
			if r.IntN(length) == 0 {
				return pick(r, "COMMIT", "COMMIT", "ROLLBACK")
			}
			return randomChange(r, table, width)
		}
	}
	w.add(r.Uint64(), transactions(1, workloadRows, 8))
	for table := 2; table < workloadTables; table++ {
		w.add(r.Uint64(), transactions(table, 60, 3))
	}
	if changesSchema {
		w.add(r.Uint64(), randomSchemaChange)
	}
	statements := 200 + r.Int64N(1000)
	require.Eventually(s, func() bool { return w.statements.Load() >= statements }, 5*time.Minute, 5*time.Millisecond)
	return w
}

func (s *server) checkCrash(w *workload) {
	s.node.Kill()
	w.sessions.Wait()
	dump, summary, status := tryRun(s.T, "dump", s.node.Home)
	position, _, err := s.node.RecoverCopy(s.Context())
	require.NoError(s, err)
	assert.Contains(s, summary, fmt.Sprintf("%s:%d\n", position.UUID, position.Seqno))
	_, _, err = s.node.Recover(s.Context(), s.node.Dir) // as the service does; it decides the prepared transactions
	require.NoError(s, err)
	s.compareWithRecovered(dump, summary, status)
}

func (s *server) checkBackup(w *workload) {
	home := filepath.Join(filepath.Dir(s.node.Home), "backup")
	require.NoError(s, s.node.Backup(s.Context(), home))
	w.isStopped.Store(true)
	dump, summary, status := tryRun(s.T, "dump", home)
	require.NoError(s, s.node.Prepare(s.Context(), home))
	s.node.Kill()
	w.sessions.Wait()
	prepared, _ := run(s.T, status, "dump", home)
	withoutHeader := func(dump string) string { return dump[max(0, strings.Index(dump, "SET NAMES")):] }
	assert.True(s, withoutHeader(dump) == withoutHeader(prepared), "the dump changes when the backup is prepared")
	require.NoError(s, s.node.Adopt(s.Context(), filepath.Join(home, "data")))
	s.compareWithRecovered(dump, summary, status)
}

var refusedTable = regexp.MustCompile(`(?m)^(?:skipped|WARNING on) shop\.(d\d).*`)

// compareWithRecovered accepts a refusal only for a table whose schema was being changed.
func (s *server) compareWithRecovered(dump, summary string, status int) {
	s.Log(summary)
	refused := refusedTable.FindAllStringSubmatch(summary, -1)
	require.Equal(s, min(len(refused), 1), status)
	require.NoError(s, s.node.StartAlone(s.Context()))
	for s.sql("SELECT COUNT(*) FROM information_schema.innodb_trx") != "0\n" {
		time.Sleep(200 * time.Millisecond)
	}
	recovered := s.state()
	if status == 0 {
		s.load(dump)
	} else {
		s.loadPartial(dump)
	}
	loaded := s.state()
	for _, match := range refused {
		s.Log("REFUSED:", match[0])
		delete(recovered, match[1])
		delete(loaded, match[1])
	}
	assert.Greater(s, len(recovered), workloadTables)
	assert.Equal(s, recovered, loaded)
}
