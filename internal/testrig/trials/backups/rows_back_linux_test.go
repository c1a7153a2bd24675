//go:build trials

package backups

import (
	"database/sql"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/kit/prose"
)

const cascadingSchema = `DROP DATABASE IF EXISTS shop; CREATE DATABASE shop CHARACTER SET utf8mb4; USE shop;
CREATE TABLE customers (id INT PRIMARY KEY AUTO_INCREMENT, name VARCHAR(80), token BINARY(16));
CREATE TABLE orders (id INT PRIMARY KEY AUTO_INCREMENT, customer INT NOT NULL, total DECIMAL(12,2),
	FOREIGN KEY (customer) REFERENCES customers (id) ON DELETE CASCADE);
CREATE TABLE items (order_id INT, line INT, details JSON, PRIMARY KEY (order_id, line), FOREIGN KEY (order_id) REFERENCES orders (id) ON DELETE CASCADE);
CREATE TABLE tickets (id INT PRIMARY KEY, customer INT, note TEXT, FOREIGN KEY (customer) REFERENCES customers (id) ON DELETE SET NULL);
INSERT INTO customers WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 300) SELECT i, CONCAT('Zoë 🌻 ', i), UNHEX(HEX(i * 977)) FROM n;
INSERT INTO orders SELECT id, id, id * 1.5 FROM customers;
INSERT INTO items SELECT id, 1, JSON_OBJECT('é', id) FROM orders;
INSERT INTO tickets SELECT id, id, 'open' FROM customers WHERE id % 10 = 0;
CREATE VIEW large AS SELECT id FROM orders WHERE total > 100;
CREATE PROCEDURE count_orders() BEGIN SELECT COUNT(*) FROM orders; END;
CREATE EVENT tidy ON SCHEDULE EVERY 1 DAY STARTS '2037-01-01' DO DELETE FROM tickets WHERE note = 'spam'`

const (
	cascadingMistake = "DELETE FROM customers WHERE id > 100"
	laterDelete      = "DELETE FROM customers WHERE id = 2"
	laterWrites      = `INSERT INTO customers VALUES (1000, 'new', NULL); INSERT INTO orders VALUES (1000, 1000, 5), (1001, 7, 6);
		INSERT INTO items VALUES (1000, 1, '1');
		UPDATE orders SET total = 0 WHERE id = 1; UPDATE customers SET name = 'renamed' WHERE id = 3; UPDATE tickets SET note = 'closed' WHERE id IN (10, 200);
		UPDATE tickets SET customer = NULL WHERE id = 20`
)

var (
	nightlyDumps = []string{"--all-databases", "--databases shop", "shop"}
	nextCommand  = regexp.MustCompile(`(?m)^(?:lastwrite: | *)(lastwrite (?:undo|dump) .*|(?:mariadb|mysql) < .*)$`)
)

// newDefaultServer has binary logs only if it is MySQL.
func newDefaultServer(t *testing.T) *loadTrial {
	l := newLoadTrial(t)
	if !l.isMySQL() {
		l.stop(t)
		l.must(t, "rm %s.*", l.path("data/bin"))
		l.options = append(l.options, "--skip-log-bin")
		l.start(t)
	}
	return l
}

// dumpTonight returns a new directory with a dump in backup. It has no option for a log position.
func (l *loadTrial) dumpTonight(t *testing.T, selection string) string {
	dir := scratch(t)
	l.must(t, "mkdir %s/backup && %s $login --single-transaction --routines --events %s 2>/dev/null | gzip > %[1]s/backup/nightly.sql.gz",
		dir, l.dumpers[len(l.dumpers)-1], selection)
	return dir
}

// TestRowsBackByTheScreens starts with undo, and runs the first command of each screen. The oracle is the same history without the mistake.
func TestRowsBackByTheScreens(t *testing.T) {
	l := newDefaultServer(t)

	// A backup alone cannot tell a later DELETE from the mistake, and the screens say that such rows return.
	l.run(t, cascadingSchema+";"+laterWrites+prose.If(l.isMySQL(), "; %s", laterDelete))
	want, err := contentOf(l.db)
	require.NoError(t, err)

	for _, selection := range nightlyDumps {
		t.Run(selection, func(t *testing.T) {
			l.run(t, cascadingSchema+prose.If(l.isMySQL(), "; FLUSH BINARY LOGS; DO SLEEP(1); PURGE BINARY LOGS BEFORE NOW()"))
			dir := l.dumpTonight(t, selection)
			l.run(t, "DO SLEEP(1);"+cascadingMistake+";"+laterWrites+";"+laterDelete)

			l.followScreens(t, dir, "lastwrite undo backup "+l.path("data"))

			results, err := column(l.db, `SHOW DATABASES LIKE 'lastwrite%results'`)
			require.NoError(t, err)
			for _, name := range results {
				l.run(t, "DROP DATABASE "+name)
			}
			assert.NoError(t, compareContent(l.db, want))
		})
	}
}

func (l *loadTrial) followScreens(t *testing.T, dir, line string) {
	for range 5 {
		screen, isOK := l.typed(t, "UTC", fmt.Sprintf("cd %s && %s", dir, strings.Replace(line, "'DB.*'", "'shop.*'", 1)))
		t.Logf("$ %s\n%s", line, screen)

		next := nextCommand.FindStringSubmatch(screen)
		if next == nil {
			require.True(t, isOK, "the last command fails")
			return
		}
		line = next[1]
	}
	t.Fatal("the screens do not end")
}

// TestDumpOfAccounts follows the printed restore of a dump of the database mysql.
func TestDumpOfAccounts(t *testing.T) {
	l := newDefaultServer(t)
	l.run(t, "CREATE USER clerk@localhost; GRANT SELECT ON shop.* TO clerk@localhost")
	dir := l.dumpTonight(t, "mysql"+prose.If(l.isMySQL(), " --set-gtid-purged=OFF"))
	l.run(t, "DROP USER clerk@localhost")

	page, isOK := l.typed(t, "UTC", "lastwrite restore "+dir+"/backup")
	require.True(t, isOK, page)
	output, isOK := l.typed(t, "UTC", regexp.MustCompile(`(?m)^cat .*`).FindString(page))
	require.True(t, isOK, output)
	assert.Contains(t, l.must(t, "$client -e 'SHOW GRANTS FOR clerk@localhost'"), "GRANT SELECT ON `shop`")
}

// TestDumpOfDefaultServer follows the printed restore of each kind of dump. One of a single database goes onto its own server, with MySQL's GTIDs.
func TestDumpOfDefaultServer(t *testing.T) {
	p := &promiseTrial{loadTrial: newDefaultServer(t), zone: "UTC"}

	for _, selection := range nightlyDumps {
		t.Run(selection, func(t *testing.T) {
			p.run(t, cascadingSchema)
			dir := p.dumpTonight(t, selection)
			if p.isMySQL() {
				p.run(t, laterWrites+";"+laterDelete+"; FLUSH BINARY LOGS")
				p.must(t, "cp %s.0* %s/backup", p.path("data/bin"), dir)
			}
			want, err := contentOf(p.db)
			require.NoError(t, err)
			hasSameContent := func(db *sql.DB) error { return compareContent(db, want) }

			p.run(t, "DROP DATABASE shop")
			assert.NoError(t, p.rehearse(t, "lastwrite restore "+dir+"/backup", hasSameContent))
			if selection != "--all-databases" {
				assert.NoError(t, p.restore(t, []string{dir + "/backup"}, hasSameContent))
			}
		})
	}
}
