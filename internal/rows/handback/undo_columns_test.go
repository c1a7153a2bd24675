package handback_test

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/testrig/realserver"
)

// TestUndoByColumn: clients of two nodes change the stock of the rows whose prices are restored.
func TestUndoByColumn(t *testing.T) {
	t.Parallel()
	options := fastServer()
	options.Provider = map[string]string{"gcache.size": "32M"}
	cluster := realserver.Available(t).NewCluster(t, 2, options)
	require.NoError(t, cluster.Start(t.Context()))
	s := &stage{t, cluster.Nodes[0], t.TempDir()}
	const columns = "id INT PRIMARY KEY, price DECIMAL(8, 2), stock INT, changed TIMESTAMP(6) DEFAULT NOW(6) ON UPDATE NOW(6)"
	s.sql("CREATE DATABASE shop; USE shop; CREATE TABLE plain (" + columns + ", worth INT AS (price * stock) STORED); CREATE TABLE triggered (" + columns + ");" +
		"CREATE TRIGGER guard BEFORE UPDATE ON triggered FOR EACH ROW SET NEW.price = LEAST(NEW.price, OLD.price)")
	for _, table := range []string{"shop.plain", "shop.triggered"} {
		s.sql("USE shop; INSERT INTO " + table + " (id, price, stock, changed) SELECT seq, seq, 0, '2020-01-01' FROM seq_1_to_100")
		s.sql("UPDATE " + table + " SET price = 0")
		mistake := s.seqno()
		s.sql("UPDATE " + table + " SET price = -1 WHERE id = 1; DELETE FROM " + table + " WHERE id = 2")

		load, stop := context.WithCancel(t.Context())
		var clients errgroup.Group
		var acknowledged atomic.Int64
		for _, n := range cluster.Nodes {
			session, err := n.Connect(t.Context())
			require.NoError(t, err)
			clients.Go(func() error {
				defer session.Close()
				for i := 0; load.Err() == nil; i++ {
					// Ten rows at a time, so that the other node often aborts a reversal.
					if session.Exec(fmt.Sprintf("UPDATE %s SET stock = stock + 1 WHERE id BETWEEN %d AND %[2]d + 9", table, 10+i%2*10)) == nil {
						acknowledged.Add(10)
					}
					time.Sleep(time.Millisecond)
				}
				return nil
			})
		}
		require.Eventually(t, func() bool { return acknowledged.Load() > 1000 }, time.Minute, 10*time.Millisecond)
		r := undo(t, 1, s.node.Dir, mistake, mistake)
		assert.Equal(t, []int64{98, 2}, []int64{r.Rows, r.WithheldRows}, table)
		s.sql("UPDATE " + table + " SET price = -3 WHERE id = 3")
		_, err := s.node.SQL(t.Context(), read(t, r.dir, "undo-row-by-row.sql"))
		assert.ErrorContains(t, err, "all rows but the 1 listed", table)
		stop()
		require.NoError(t, clients.Wait())

		for _, n := range cluster.Nodes {
			got := (&stage{t, n, ""}).sql("SET wsrep_sync_wait = 1; SELECT SUM(price = id), SUM(price = -id), SUM(stock), SUM(changed = '2020-01-01') FROM " + table)
			assert.Equal(t, fmt.Sprintf("97\t2\t%d\t77\n", acknowledged.Load()), got, table)
		}
		s.sql("DROP DATABASE IF EXISTS lastwrite_withheld;" + read(t, r.dir, "withheld-rows.sql"))
		withheld := s.sql("SELECT id, price FROM lastwrite_withheld." + strings.Replace(table, ".", "__", 1) + " WHERE lastwrite_image = 'old' ORDER BY id")
		assert.Equal(t, "1\t1.00\n2\t2.00\n", withheld)
	}
	assert.Equal(t, "0\n", s.sql("SELECT COUNT(*) FROM shop.plain WHERE worth <> price * stock"))
}

// TestCommandsAgreeOnTables: dump, diff and extract name the same tables, and undo accepts each row image that diff verifies.
func TestCommandsAgreeOnTables(t *testing.T) {
	t.Parallel()
	s := newStage(t, fastServer())
	s.start("")
	tables := map[string]string{
		"gehälter":    "v VARCHAR(9))",
		"заказы":      "v VARCHAR(9) CHARSET cp1251 UNIQUE)",
		"latin2":      "v VARCHAR(9) CHARSET latin2 UNIQUE)",
		"computed":    "v VARCHAR(9), g VARCHAR(9) AS (UPPER(v)), s VARCHAR(9) AS (LOWER(v)) STORED)",
		"long_unique": "v TEXT UNIQUE)",
		"partitioned": "v VARCHAR(9)) PARTITION BY HASH (id) PARTITIONS 3",
	}
	const use = "SET NAMES utf8mb4; USE shop;"
	s.sql("CREATE DATABASE shop")
	var changes, contents string
	for name, rest := range tables {
		s.sql(fmt.Sprintf(use+"CREATE TABLE %s (id INT PRIMARY KEY, %s; INSERT INTO %[1]s (id, v) VALUES (1, 'a'), (2, 'b'), (3, 'c')", name, rest))
		changes += fmt.Sprintf("DELETE FROM %s WHERE id = 1; UPDATE %[1]s SET v = 'B2' WHERE id = 2; UPDATE %[1]s SET id = 4, v = 'C2' WHERE id = 3;"+
			"INSERT INTO %[1]s (id, v) VALUES (5, 'e');", name)
		contents += "SELECT * FROM " + name + " ORDER BY id;"
	}
	want := s.sql(use + contents)
	require.NoError(t, s.node.Stop(t.Context()))
	require.NoError(t, realserver.CopyDir(t.Context(), s.node.Dir, s.path("older")))
	require.NoError(t, s.node.Bootstrap(t.Context()))
	first := s.seqno() + 1
	s.sql(use + changes)
	last := s.seqno()
	require.NoError(t, s.node.Stop(t.Context()))

	r := undo(t, 0, s.node.Dir, first, last)
	dumped := succeed(t, "dump", s.node.Dir, "--list")
	compared := succeed(t, "diff", "--tables", "-o", "json", "older="+s.path("older"), "newer="+s.node.Dir)
	assert.NotContains(t, compared, "Not checked")
	require.Len(t, r.Tables, len(tables))
	for _, table := range r.Tables {
		assert.Contains(t, tables, strings.TrimPrefix(table.Name, "shop."))
		assert.Contains(t, dumped, " "+table.Name+"\n")
		assert.Contains(t, compared, `"`+table.Name+`"`)
	}
	require.NoError(t, s.node.Bootstrap(t.Context()))
	s.sql(r.script)
	assert.Equal(t, want, s.sql(use+contents))
}

func succeed(t *testing.T, args ...string) string {
	t.Helper()
	var out strings.Builder
	env := invocation.System()
	env.Stdout = &out
	env.Stderr = &out
	env.Root = ""
	require.Zero(t, command.Main(args, env), "%s", &out)
	return out.String()
}
