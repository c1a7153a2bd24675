//go:build trials

package dump

import (
	"fmt"
	"net"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// A shop is a small application with a dump. Its table orders has a parent, a child and a trigger.
type shop struct {
	*untilTrial
	point position
}

func (s *shop) sql(script string) {
	s.shell(`printf %s "$2" | `+clientLine(), s.source.socket, script)
}

// open creates the application again, and runs a history after its dump. The point is the end of that.
func (s *shop) open(history string) {
	s.sql(`DROP DATABASE IF EXISTS shop; CREATE DATABASE shop; USE shop; CREATE TABLE customers (id INT PRIMARY KEY); INSERT INTO customers VALUES (1), (2), (3);
		CREATE TABLE orders (id INT AUTO_INCREMENT PRIMARY KEY, customer INT, n INT, city CHAR(9) DEFAULT 'a', code CHAR(2) CHARSET ascii,
			FULLTEXT (city), FULLTEXT codes (code) COMMENT 'c',
			CONSTRAINT buyer FOREIGN KEY (customer) REFERENCES customers (id) ON DELETE CASCADE) COLLATE latin2_bin ROW_FORMAT = COMPACT COMMENT 'c';
		CREATE TABLE items (id INT PRIMARY KEY, o INT, FOREIGN KEY (o) REFERENCES orders (id) ON DELETE CASCADE); CREATE TABLE totals (n INT);
		INSERT INTO totals VALUES (0); ` + countingTrigger + `;
		INSERT INTO orders (id, customer, n) VALUES (1, 1, 1), (2, 2, 2); INSERT INTO items VALUES (1, 1)`)
	s.shell(`rm -rf backup; mkdir backup; `+tool("mariadb-dump", "mysqldump")+
		`-uroot --socket="$1" --single-transaction --master-data=2 --databases shop > backup/shop.sql`, s.source.socket)
	s.sql("USE shop; " + history)
	s.point = s.source.position(s.T)
}

const countingTrigger = "CREATE TRIGGER counted AFTER INSERT ON orders FOR EACH ROW UPDATE shop.totals SET n = n + 1"

const usualHistory = "INSERT INTO shop.orders (customer, n) VALUES (3, 3); DELETE FROM customers WHERE id = 2; ALTER TABLE orders ADD note TEXT"

// dump runs an accident, and writes load.sql.
func (s *shop) dump(accident, table string, flags ...string) (messages string, status int) {
	s.sql("USE shop; " + accident + "; FLUSH BINARY LOGS")
	s.shell("cp source/bin.0* backup")
	return s.dumpTo("load.sql", append([]string{"backup", "--table", "shop." + table, "--until", fmt.Sprint(s.point.file, ":", s.point.offset)}, flags...)...)
}

// load runs some statements, and then load.sql.
func (s *shop) load(before ...string) (rejection string) {
	s.shell(`{ printf '%s\n' "$@"; cat load.sql; } > session.sql`, before...)
	_, rejection = s.source.load(s.T, []string{filepath.Join(s.dir, "session.sql")})
	return rejection
}

func (s *shop) table(name string) map[string]string {
	return s.source.contents(s.T, "shop", func(table string) bool { return table == name })
}

// TestUntilLoads has the situations that are too rare for a draw.
func TestUntilLoads(t *testing.T) {
	if *pointCount == 0 {
		t.Skip("needs -points: make trials NAME=until")
	}
	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	require.NoError(t, err)
	_, port, _ := net.SplitHostPort(listener.Addr().String())
	require.NoError(t, listener.Close())
	u := newUntilTrial(t, "--server-id=1", "--skip-networking=0", "--bind-address=127.0.0.1", "--port="+port)
	defer u.close()

	s := &shop{untilTrial: u}
	s.filteredReplicas(port)
	s.takenConstraint()
	s.rareLogs()
}

func (s *shop) filteredReplicas(port string) {
	for _, filter := range []string{"--replicate-do-db=shop", "--replicate-wild-do-table=shop.%"} {
		replica := startServer(s.T, s.dir+"/replica", "--server-id=2", "--skip-log-bin", "--skip-slave-start", "--relay-log=relay", filter)
		start := s.source.position(s.T)
		change, wait := "CHANGE MASTER TO @host = '127.0.0.1', @port = %s, @user = 'root', @log_file = '%s', @log_pos = %d", "MASTER"
		if *mySQLDir != "" {
			change, wait = strings.Replace(change, "MASTER", "REPLICATION SOURCE", 1), "SOURCE"
		}
		replica.pairs(s.T, fmt.Sprintf(strings.ReplaceAll(change, "@", wait+"_"), port, start.file, start.offset))
		replica.pairs(s.T, "START REPLICA")

		s.open(usualHistory)
		want := s.table("orders")
		messages, _ := s.dump("DELETE FROM orders; INSERT INTO orders (customer) VALUES (1), (1)", "orders", "--replace")
		assert.Contains(s, messages, "may have cascaded into shop.items")
		require.Contains(s, s.load("SET @lastwrite_fire_triggers = 1;"), "firing is unsafe")
		require.Empty(s, s.load("DROP TRIGGER shop.counted;"))
		s.sql("USE shop; " + countingTrigger)
		assert.Equal(s, want, s.table("orders"))
		s.dump("SET foreign_key_checks = 0; DROP TABLE orders", "orders")
		require.Empty(s, s.load())
		assert.GreaterOrEqual(s, s.source.counter(s.T, "shop.orders"), 6, "only the logs know the last number")
		s.sql("USE shop; INSERT INTO orders (customer) VALUES (1); INSERT INTO items VALUES (2, 3)")

		end := s.source.position(s.T)
		reached := replica.pairs(s.T, "SELECT "+wait+"_POS_WAIT(?, ?, ?) >= 0, ''", end.file, end.offset, time.Minute.Seconds())
		assert.Equal(s, "1", reached[0][0], filter)
		isAny := func(string) bool { return true }
		assert.Equal(s, s.source.contents(s.T, "shop", isAny), replica.contents(s.T, "shop", isAny), filter)
		replica.pairs(s.T, "STOP REPLICA")
		replica.stop(s.T)
	}
}

// takenConstraint shows that a table gets its name only if it can get its foreign keys too.
func (s *shop) takenConstraint() {
	s.open(usualHistory)
	s.dump("SET foreign_key_checks = 0; DROP TABLE orders; CREATE TABLE n (c INT, CONSTRAINT buyer FOREIGN KEY (c) REFERENCES customers (id))", "orders")
	before := s.source.fingerprints(s.T, "shop")
	assert.Regexp(s, "lastwrite: .* buyer", s.load())
	assert.Equal(s, before, s.source.fingerprints(s.T, "shop"))
	for _, row := range s.source.pairs(s.T, "SELECT schema_name, '' FROM information_schema.schemata WHERE schema_name LIKE 'lastwrite%'") {
		s.sql("DROP DATABASE " + row[0])
	}
}

func (s *shop) rareLogs() {
	histories := map[string]string{ // to a part of the refusal
		"SET binlog_format = ROW; CREATE TABLE t SELECT * FROM orders; ALTER TABLE t ADD serial VARCHAR(20)":                       "",
		"CREATE TABLE t (id INT PRIMARY KEY, text TEXT, FULLTEXT (text)); INSERT INTO t VALUES (1, 'a')":                           "",
		"CREATE TABLE t (c INT, FOREIGN KEY (c) REFERENCES customers (id)); INSERT INTO t VALUES (1)":                              "",
		"SET binlog_format = STATEMENT; CREATE TABLE t (n DOUBLE); SET @n = 1.5; INSERT INTO shop.t VALUES (RAND() + @n), (NOW())": "",
		"SET binlog_format = STATEMENT; CREATE TABLE t (n TEXT); INSERT INTO t VALUES (UUID())":                                    "uses UUID",
		"SET default_storage_engine = MyISAM; CREATE TABLE t (n INT); INSERT INTO t VALUES (1)":                                    "not InnoDB",
		"SET default_storage_engine = MyISAM, binlog_format = ROW; CREATE TABLE t (n INT); INSERT INTO t VALUES (1)":               "not InnoDB",
		"CREATE TABLE t (c INT, text TEXT, FOREIGN KEY (c) REFERENCES customers (id) ON DELETE CASCADE) ROW_FORMAT = COMPRESSED; " +
			"INSERT INTO t VALUES (1, 'a'), (2, 'b'); DELETE FROM customers WHERE id = 2": "",
	}
	if *mySQLDir == "" {
		histories["SET binlog_alter_two_phase = 1; CREATE TABLE t (n INT); INSERT INTO t VALUES (1), (1); ALTER TABLE t ADD m INT DEFAULT 2;\nDELIMITER ;;\n"+
			"BEGIN NOT ATOMIC DECLARE CONTINUE HANDLER FOR SQLEXCEPTION BEGIN END; ALTER TABLE t ADD UNIQUE (n); END"] = ""
		histories["CREATE TABLE t (n INT); INSERT INTO t VALUES (1), (2); ANALYZE DELETE FROM t WHERE n = 1"] = ""
	}
	for history, refusal := range histories {
		s.open(history)
		want, others := s.table("t"), s.source.fingerprints(s.T, "shop", "t")
		messages, status := s.dump("DROP TABLE t", "t")
		if refusal != "" {
			assert.Equal(s, 4, status, history)
			assert.Contains(s, messages, refusal)
			_, replay, _ := strings.Cut(strings.TrimSpace(messages), "replay the unpacked logs: ")
			s.sql("DROP DATABASE shop")
			s.shell(`PATH="$2/bin:$PATH"; `+clientLine()+" < backup/shop.sql; "+replay+` -uroot --socket="$1"`, s.source.socket, *mySQLDir)
			assert.Equal(s, "1", s.source.pairs(s.T, "SELECT COUNT(*), '' FROM shop.t")[0][0], "after the way that the refusal names")
			continue
		}
		assert.Empty(s, s.load(), history)
		assert.Equal(s, want, s.table("t"), "%s: %s", history, messages)
		assert.Subset(s, s.source.fingerprints(s.T, "shop"), others, history)
	}
}
