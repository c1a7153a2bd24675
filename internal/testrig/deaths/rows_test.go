//go:build trials

package deaths

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// comparedSchema has a table with many types, a name that needs quoting, a table without a key and one of another engine.
const comparedSchema = "CREATE DATABASE shop; USE shop;" +
	"CREATE TABLE orders (id INT AUTO_INCREMENT PRIMARY KEY, n INT, f FLOAT, at TIMESTAMP NULL, b BIT(3), g POINT, j JSON, u UUID," +
	" latin VARCHAR(20) CHARSET latin1, note TEXT, twice INT AS (n * 2) VIRTUAL);" +
	"INSERT INTO orders (id, n, f, at, b, g, j, u, latin, note) SELECT seq, 0, seq / 3, NOW(), 5, POINT(seq, 1), '{}', UUID(), 'x', 'private' FROM seq_1_to_20000;" +
	"CREATE TABLE `it's ``$(odd)`` ü` (`KEY` VARCHAR(9) PRIMARY KEY, `a``b` INT); INSERT INTO `it's ``$(odd)`` ü` VALUES ('private', 1);" +
	"CREATE TABLE visits (n INT); INSERT INTO visits VALUES (1), (1);" +
	"CREATE TABLE ledger (n INT) ENGINE = MyISAM"

// steadyWriter inserts, deletes, counts and toggles rows of shop.orders until a row is put into shop.halt, and then prints its longest round in seconds.
const steadyWriter = `CREATE TABLE shop.halt (n INT PRIMARY KEY);
DELIMITER //
CREATE PROCEDURE shop.write_steadily(own INT) BEGIN
	DECLARE longest, began DOUBLE DEFAULT 0;
	DECLARE CONTINUE HANDLER FOR 1213 DO 0;
	WHILE NOT EXISTS (SELECT 1 FROM shop.halt) DO
		SET began = UNIX_TIMESTAMP(SYSDATE(6)), @id = 100 + FLOOR(RAND() * 6000) * 3 + own;
		UPDATE shop.orders SET n = n + 1 WHERE id = own;
		UPDATE shop.orders SET n = 1 - n WHERE id = own + 10;
		UPDATE shop.orders SET n = n + 1 WHERE id = @id;
		INSERT INTO shop.orders (n) VALUES (own);
		DELETE FROM shop.orders WHERE id = LAST_INSERT_ID() AND id % 2 = 0;
		SET longest = GREATEST(longest, UNIX_TIMESTAMP(SYSDATE(6)) - began);
		DO SLEEP(0.01);
	END WHILE;
	SELECT longest;
END//`

func (d *desk) sql(host, statements string) string {
	d.Helper()
	return strings.TrimSpace(d.run("on", host, recovery.Line("mariadb --default-character-set=utf8mb4 -NBe %s", statements)))
}

func lastLine(out string) string {
	out = strings.TrimSpace(out)
	return out[strings.LastIndex(out, "\n")+1:]
}

// TestRowComparison uses the end of recover.sh on one cluster. Each part leaves the nodes equal.
func TestRowComparison(t *testing.T) {
	if !*deaths {
		t.Skip("clusters of real hosts die only with -deaths")
	}
	site := newDesk(t, "dead-galera trixie", func(h hosts) { h.boot(nil) }, 3)
	site.sql("node1", comparedSchema)
	site.run("on", "node1", "mariadb <<'END'\n"+steadyWriter+"\nEND")

	for _, part := range []situation{
		{"a joiner lacks an insert", missInsert},
		{"by hand", compareByHand},
		{"steady writes", compareUnderWrites},
		{"many small tables", compareManyTables},
		{"a large table", compareLargeTable},
		{"a difference lasts", keepDifference},
	} {
		require.True(t, t.Run(part.name, func(t *testing.T) {
			d := *site
			d.T = t
			part.run(&d)
		}))
	}
}

// missInsert leaves what an IST that omits one write set does: Synced nodes at one seqno, one of them without a row.
func missInsert(d *desk) {
	d.sql("node2", "SET wsrep_sync_wait = 15; SELECT 1; SET wsrep_on = 0; DELETE FROM shop.orders WHERE id = 20000")
	d.run("stop", "node2")
	d.sql("node3", "INSERT INTO shop.visits VALUES (2)")
	d.run("kill")
	d.wake(d.machines...)
	d.plan("")

	out := d.must(1, "sh recover.sh --yes")
	assert.Contains(d, out, "\n  shop.orders: node1, node3 against node2\n")
	assert.Contains(d, lastLine(out), "DIFFERENT in shop.orders;")
	assert.NotContains(d, out, "All steps are done")
	assert.NotContains(d, out, "private")
	assert.Contains(d, d.must(1, "sh recover.sh cleanup --yes"), "the nodes had different rows")

	// The script's advice.
	d.asRoot("node2", "systemctl stop mariadb && rm /var/lib/mysql/grastate.dat && systemctl start mariadb", 0)
	d.run("on", "node1", retried(`mariadb -NBe "SHOW STATUS LIKE 'wsrep_local_state_comment'" | grep Synced`))
	summary := lastLine(d.must(0, "sh recover.sh compare --checksums"))
	for _, table := range []string{"shop.orders", "shop.visits", "shop.it's `$(odd)` ü"} {
		assert.Contains(d, summary, table)
	}
	assert.True(d, strings.HasSuffix(summary, "NOT compared: shop.ledger (sequences, or not InnoDB)."), summary)
}

// changeOnlyOn updates a row that no writer touches, and returns the function that reverts that.
func (d *desk) changeOnlyOn(host string) (revert func()) {
	const update = "SET wsrep_on = 0; UPDATE shop.orders SET latin = '%s' WHERE id = 50"
	d.sql(host, fmt.Sprintf(update, "X"))
	return func() { d.sql(host, fmt.Sprintf(update, "x")) }
}

func compareByHand(d *desk) {
	_, line, found := strings.Cut(d.asRoot("node1", "sh /home/ops/recover.sh --local compare", 0), "\nsh recover.sh ")
	require.True(d, found)
	line, _, _ = strings.Cut(line, "\n")
	line = "sh /home/ops/recover.sh " + line

	defer d.changeOnlyOn("node3")()
	assert.Regexp(d, `^Rows compared on node1, node2: equal in .*shop.orders.* node3 \(not reached`, lastLine(d.asRoot("node2", line, 0)))
	assert.Contains(d, d.asRoot("node3", line, 1), "\n  shop.orders: node1 against node3\n")
}

func compareUnderWrites(d *desk) {
	d.must(0, "sh recover.sh compare") // it ends the difference of the previous part

	rounds := make(chan string, len(d.machines))
	for i, host := range d.machines {
		go func() {
			_, out := d.on(host, fmt.Sprintf("mariadb -NBe 'CALL shop.write_steadily(%d)'", i+1))
			rounds <- out
		}()
	}
	defer func() {
		d.sql("node1", "INSERT INTO shop.halt VALUES (1)")
		for range d.machines {
			var longest float64
			out := <-rounds
			_, err := fmt.Sscan(out, &longest)
			assert.NoError(d, err, out)
			assert.Less(d, longest, 5.0, "the longest round of a writer")
			d.Logf("the longest round of a writer took %.2f s", longest)
		}
	}()

	const compare = "sh recover.sh compare --compare-seconds 300"
	assert.Regexp(d, `^Rows compared on node1, node2, node3: equal in [^;]*shop.orders.* NOT compared: `, lastLine(d.must(0, compare)))

	defer d.changeOnlyOn("node1")()
	assert.Contains(d, d.must(1, compare), "\n  shop.orders: node1 against node2, node3\n")
}

// compareManyTables has to finish within the usual time limit, and to find the one table that differs.
func compareManyTables(d *desk) {
	d.must(0, "sh recover.sh compare") // it ends the difference of the previous part

	const count = 300
	schema := "CREATE DATABASE many; USE many;"
	for i := range count {
		schema += fmt.Sprintf("CREATE TABLE t%d (id INT PRIMARY KEY, note TEXT) SELECT seq AS id, MD5(seq + %[1]d) AS note FROM seq_1_to_200;", i)
	}
	d.sql("node1", schema)
	defer d.sql("node1", "DROP DATABASE many")

	const compare = "sh recover.sh compare --checksums --compare-seconds 60"
	began := time.Now()
	summary := lastLine(d.must(0, compare))
	d.Logf("%d small tables and the others took %s", count, time.Since(began).Round(100*time.Millisecond))
	assert.Regexp(d, ` and 29\d more\. NOT compared: shop.ledger \(sequences, or not InnoDB\)\.$`, summary)

	d.sql("node3", "SET wsrep_on = 0; UPDATE many.t177 SET note = 'other' WHERE id = 5")
	assert.Contains(d, d.must(1, compare), ":\n  many.t177: node1, node2 against node3\n\n")
	d.sql("node3", "SET wsrep_on = 0; UPDATE many.t177 SET note = MD5(5 + 177) WHERE id = 5")
	d.must(0, compare)
}

// compareLargeTable uses a table that takes longer to read than the script may: its rows are many, and wide for a digest.
func compareLargeTable(d *desk) {
	d.must(0, "sh recover.sh compare") // it ends the difference of the previous part

	columns := ""
	for i := range 200 {
		columns += fmt.Sprintf(", c%d DOUBLE DEFAULT 0.123456789012345", i)
	}
	d.sql("node1", "USE shop; CREATE TABLE large (id INT PRIMARY KEY); INSERT INTO large SELECT seq FROM seq_1_to_400000;"+
		"ALTER TABLE large ADD COLUMN ("+columns[1:]+"), ALGORITHM = INSTANT")
	const reads = "SELECT COUNT(*) FROM information_schema.processlist WHERE info LIKE 'SELECT SQL_NO_CACHE%`large`%'"

	// The limit starts after the script has connected to the hosts, and copied itself there.
	const stamped = `set -o pipefail; sh recover.sh compare --checksums --compare-seconds 6 | while read -r line; do echo "$(date +%s) $line"; done`
	out := d.must(1, stamped)
	var start, end int
	_, err := fmt.Sscan(regexp.MustCompile(`\d+ Reading`).FindString(out), &start)
	require.NoError(d, err)
	_, err = fmt.Sscan(lastLine(out), &end)
	require.NoError(d, err)
	assert.LessOrEqual(d, end-start, 12, "the limit, the time for a client to end, and the log lines on the hosts")
	assert.Regexp(d, `NOT compared: [^;]*shop.large[^;]* \(time limit\)`, lastLine(out))
	assert.Equal(d, "0", d.sql("node2", reads))

	// Both statements would wait for the read, and every client of the table for them.
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		d.enter("sh recover.sh compare --checksums --compare-seconds 40")
	}()
	defer func() { <-ended }()
	for i, statement := range []string{"FLUSH LOCAL TABLES shop.large", "DROP TABLE shop.large"} {
		d.run("on", d.machines[i], retried(recovery.Line("mariadb -NBe %s | grep -x 1", reads)))
		began := time.Now()
		d.sql(d.machines[i], statement)
		assert.Less(d, time.Since(began), 5*time.Second, statement)
		d.Logf("%s took %s", statement, time.Since(began))
	}
}

// keepDifference changes a row and a column in tables that a plain comparison does not read.
func keepDifference(d *desk) {
	if strings.Contains(d.must(0, "test -f recover.sh || echo no script"), "no script") { // this part runs alone
		d.run("kill")
		d.wake(d.machines...)
		d.plan("")
		d.must(0, "sh recover.sh --yes")
	}

	// The schema of this test is among the last write sets, which makes a script compare all tables.
	d.must(0, "sh recover.sh compare")
	d.must(0, `sed -i "s/^last_tables=.*/last_tables=73686F70.766973697473 all_tables=no/" recover.sh`)
	revert := d.changeOnlyOn("node2")
	d.sql("node3", "SET wsrep_on = 0; ALTER TABLE shop.halt ADD extra INT")
	d.must(0, "sh recover.sh compare")
	d.must(1, "sh recover.sh compare --checksums")

	out := d.must(1, "sh recover.sh compare")
	assert.Contains(d, out, "\n  shop.orders: node1, node3 against node2\n")
	assert.Contains(d, out, "\n  shop.halt: node1, node2 against node3\n")

	revert()
	d.sql("node1", "RENAME TABLE shop.halt TO shop.renamed")
	assert.Contains(d, lastLine(d.must(1, "sh recover.sh compare")), "DIFFERENT in shop.renamed;")
	assert.Contains(d, d.must(1, "sh recover.sh cleanup --yes"), "the nodes had different rows")

	d.sql("node3", "SET wsrep_on = 0; ALTER TABLE shop.renamed DROP extra")
	d.must(0, "sh recover.sh compare")
	d.must(0, "sh recover.sh cleanup --yes")
}
