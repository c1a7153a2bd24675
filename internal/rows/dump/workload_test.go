package dump_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/realserver"
)

const (
	workloadTables = 6
	workloadRows   = 1500
)

func pick[T any](r *rand.Rand, values ...T) T { return values[r.IntN(len(values))] }

// createTables draws keys, row formats and instant changes for the tables t0, t1 and so on.
func (s *server) createTables(r *rand.Rand, pageSize string) {
	formats := []string{"ROW_FORMAT=DYNAMIC", "ROW_FORMAT=COMPACT", "ROW_FORMAT=REDUNDANT", "PAGE_COMPRESSED=1", "PARTITION BY HASH (id) PARTITIONS 2"}
	if pageSize != "32K" && pageSize != "64K" {
		formats = append(formats, "KEY_BLOCK_SIZE=2", "KEY_BLOCK_SIZE=4")
	}
	for i := range workloadTables {
		format, name := pick(r, formats...), fmt.Sprintf("shop.t%d", i)
		isShared := strings.HasPrefix(format, "ROW") && r.IntN(3) == 0
		key := pick(r, "PRIMARY KEY (id)", "PRIMARY KEY (id)", "PRIMARY KEY (code, id), KEY (id)", "KEY (id)") +
			pick(r, "", ", KEY (body(20))", ", twice BIGINT AS (n * 2), KEY (twice)")
		s.sql(fmt.Sprintf("SET GLOBAL innodb_file_per_table = %t;\n", !isShared) +
			fmt.Sprintf("CREATE TABLE %s (id INT NOT NULL, code VARCHAR(20) NOT NULL, old CHAR(5) DEFAULT 'old', n INT, note VARCHAR(300), "+
				"body MEDIUMBLOB, %s) CHARSET latin1 %s;\n", name, key, format) +
			insertRows(r, name, 1, workloadRows) + ";\n" +
			pick(r, "", "ALTER TABLE "+name+" ADD added VARCHAR(9) DEFAULT 'added'", "ALTER TABLE "+name+" DROP old"))
	}
	s.sql("SET GLOBAL innodb_file_per_table = ON")
}

func randomBody(r *rand.Rand, id string) string {
	return fmt.Sprintf("IF(%s %% 61 = %d, REPEAT(SHA1(%[1]s), %[3]d), %s)", id, r.IntN(3), 100+r.IntN(1000), pick(r, "NULL", "''", "UNHEX(MD5("+id+"))"))
}

func insertRows(r *rand.Rand, table string, first, last int) string {
	return fmt.Sprintf("INSERT IGNORE INTO %s (id, code, n, note, body) SELECT seq, LEFT(MD5(seq), 1 + seq %% 19), NULLIF(seq %% 7, 0), "+
		"REPEAT('n', seq * %d %% 200), %s FROM shop.seq_%d_to_%d", table, r.IntN(50), randomBody(r, "seq"), first, last)
}

// randomChange returns a statement that changes up to width rows.
func randomChange(r *rand.Rand, table, width int) string {
	name, first := fmt.Sprintf("shop.t%d", table), 1+r.IntN(workloadRows)
	last := first + r.IntN(width)
	where := fmt.Sprintf(" WHERE id BETWEEN %d AND %d", first, last)
	update := "UPDATE IGNORE " + name + " SET " + pick(r, "n = n + 1", "n = NULLIF(id % 3, 0)", "body = "+randomBody(r, "id"),
		fmt.Sprintf("note = REPEAT('u', id * %d %% 300)", r.IntN(50)), "id = id + 700", "code = UPPER(code)") + where
	return pick(r, update, update, update, "DELETE FROM "+name+where, insertRows(r, name, first, last))
}

func randomSchemaChange(r *rand.Rand) string {
	name, other := fmt.Sprintf("shop.d%d", r.IntN(2)), fmt.Sprintf("shop.d%d", r.IntN(3))
	create := "CREATE TABLE IF NOT EXISTS " + name + " (id INT PRIMARY KEY, code VARCHAR(20), n INT, note TEXT, body BLOB)"
	fill := insertRows(r, name, 1, 1+r.IntN(500))
	return pick(r, create, create, fill, fill, fill, "TRUNCATE "+name, "DROP TABLE "+other, "RENAME TABLE "+name+" TO "+other, "ALTER TABLE "+name+" "+
		pick(r, "FORCE", "ADD extra INT DEFAULT 7 FIRST", "DROP extra", "MODIFY n INT UNSIGNED", "MODIFY n INT", "ADD KEY k (n)", "DROP KEY k"))
}

// A workload runs sessions until the server ends.
type workload struct {
	*server
	sessions   sync.WaitGroup
	statements atomic.Int64 // that succeeded
	isStopped  atomic.Bool
}

func (s *server) connect() *realserver.Session {
	session, err := s.node.Connect(s.Context())
	require.NoError(s, err)
	s.Cleanup(session.Close)
	return session
}

// add starts a session. Deadlocks and refused statements are part of the load.
func (w *workload) add(seed uint64, next func(*rand.Rand) string) {
	session, r := w.connect(), rand.New(rand.NewPCG(seed, 1))
	require.NoError(w, session.Exec("SET autocommit = 0, innodb_lock_wait_timeout = 1"))
	w.sessions.Go(func() {
		for err := error(nil); !errors.Is(err, realserver.ErrDisconnected) && w.Context().Err() == nil && !w.isStopped.Load(); {
			if err = session.Exec(next(r)); err == nil {
				w.statements.Add(1)
			}
		}
	})
}
