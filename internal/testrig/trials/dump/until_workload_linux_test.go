package dump

import (
	"fmt"
	"math/rand/v2"
	"strings"
)

// A history is the drawn statements of one database. Its table t has a parent, a child and triggers. Statements may fail, as those of applications do.
type history struct {
	*rand.Rand
	database string
	added    int // numbers columns, indexes and triggers
}

func (h *history) oneOf(choices ...string) string { return choices[h.IntN(len(choices))] }

func (h *history) setup() []string {
	action := h.oneOf("", "", "ON DELETE RESTRICT ON UPDATE CASCADE", "ON DELETE CASCADE", "ON DELETE SET NULL ON UPDATE CASCADE")
	foreignKeys := ", FOREIGN KEY (parent_id) REFERENCES parent (id) " + action + h.oneOf("", "", ", FOREIGN KEY (up) REFERENCES t (id) ON DELETE CASCADE")
	definition := "(id INT AUTO_INCREMENT PRIMARY KEY, %s" + foreignKeys + ")"
	switch h.IntN(8) {
	case 0:
		definition = "(id INT NOT NULL DEFAULT 0, %s)"
	case 1:
		definition = "(id INT AUTO_INCREMENT PRIMARY KEY, %s) PARTITION BY RANGE (id) (PARTITION a VALUES LESS THAN (10), PARTITION b VALUES LESS THAN MAXVALUE)"
	}
	columns := "parent_id INT, up INT, n DECIMAL(10, 2), note TEXT, bytes VARBINARY(40), touched TIMESTAMP(3) NULL DEFAULT NOW(3) ON UPDATE NOW(3)" +
		h.oneOf("", "", ", twice DECIMAL(12, 2) AS (2 * n) STORED", ", half DOUBLE AS (n / 2) VIRTUAL", ", state ENUM('new', 'paid') DEFAULT 'paid'", ", doc JSON")
	statements := []string{
		"CREATE DATABASE " + h.database + " CHARACTER SET " + h.oneOf("utf8mb4", "latin1", "utf8mb4 COLLATE utf8mb4_bin"), "USE " + h.database,
		"CREATE TABLE parent (id INT PRIMARY KEY, name VARCHAR(20))", "INSERT INTO parent SELECT seq, CONCAT('p', seq) FROM seq_1_to_12",
		"CREATE TABLE t " + fmt.Sprintf(definition, columns),
		"CREATE TABLE child (id INT AUTO_INCREMENT PRIMARY KEY, t_id INT, FOREIGN KEY (t_id) REFERENCES t (id) ON DELETE CASCADE ON UPDATE CASCADE)",
		"CREATE TABLE audit (id INT AUTO_INCREMENT PRIMARY KEY, what VARCHAR(20))",
		"INSERT INTO t (id, parent_id, up, n, note) SELECT seq, 1 + seq % 12, NULLIF(seq DIV 3, 0), seq, REPEAT('é''x', seq) FROM seq_1_to_30",
		"INSERT INTO child (t_id) SELECT id FROM t",
	}
	for range h.IntN(3) {
		statements = append(statements, h.trigger())
	}
	return statements
}

func (h *history) trigger() string {
	h.added++
	return fmt.Sprintf("CREATE TRIGGER g%d ", h.added) + h.oneOf(
		"BEFORE INSERT ON t FOR EACH ROW SET NEW.n = NEW.n + 1",
		"AFTER UPDATE ON t FOR EACH ROW BEGIN /* kept */ INSERT INTO audit (what) VALUES ('update;'); END",
		"AFTER DELETE ON t FOR EACH ROW INSERT INTO audit (what) VALUES ('delete')",
		"AFTER INSERT ON t FOR EACH ROW INSERT INTO audit (what) VALUES ('insert')",
		"AFTER UPDATE ON parent FOR EACH ROW UPDATE t SET n = n + 100 WHERE parent_id = NEW.id")
}

func (h *history) write() string {
	id := 1 + h.IntN(40)
	return h.oneOf(
		fmt.Sprintf("INSERT INTO t (parent_id, n, note, bytes) VALUES (%d, RAND() * 100, UUID(), RANDOM_BYTES(9)), (NULL, 0, 'a\\\\b\\nc', '')", 1+id%12),
		fmt.Sprintf("INSERT INTO t (n, note) VALUES (%d, REPEAT(MD5(RAND()), %d))", id, h.IntN(2000)),
		fmt.Sprintf("UPDATE t SET n = n + 1, note = CONCAT('ü', RAND()) WHERE id BETWEEN %d AND %d", id, id+3),
		fmt.Sprintf("UPDATE t SET parent_id = %d WHERE id = %d", 1+id%12, id),
		fmt.Sprintf("DELETE FROM t WHERE id = %d", id),
		fmt.Sprintf("REPLACE INTO t (id, n) VALUES (%d, 7)", id),
		fmt.Sprintf("UPDATE parent SET name = LEFT(UUID(), 8) WHERE id = %d", 1+id%12),
		fmt.Sprintf("INSERT INTO parent VALUES (%d, 'new')", 12+id))
}

func (h *history) schemaChange() []string {
	h.added++
	name := h.oneOf("t", "`t`", h.database+".t")
	alter := "ALTER TABLE " + name + " "
	return strings.Split(strings.ReplaceAll(h.oneOf(
		alter+"ADD COLUMN c# INT DEFAULT 5",
		alter+"ADD COLUMN c# VARCHAR(10) NOT NULL DEFAULT 'ä;' AFTER id",
		alter+"ADD c# DATETIME(6) DEFAULT NOW(6) FIRST",
		alter+"ADD c# INT|UPDATE t SET c# = id|"+alter+"CHANGE c# d# BIGINT",
		alter+"ADD c# INT|"+alter+"DROP COLUMN c#",
		alter+"MODIFY n DECIMAL(9, 1)",
		alter+"CONVERT TO CHARACTER SET utf8mb4",
		alter+"TRUNCATE PARTITION a",
		"CREATE INDEX i# ON "+name+" (n)|OPTIMIZE TABLE t",
		"ALTER TABLE parent ADD c# INT FIRST|UPDATE parent SET c# = 1|ALTER TABLE parent DROP c#",
		"SET foreign_key_checks = 0|TRUNCATE "+name+"|SET foreign_key_checks = 1",
		"CREATE TABLE new# LIKE t|ALTER TABLE new# ADD c# INT|INSERT INTO new# (id, n, note) SELECT id, n, note FROM t|RENAME TABLE t TO old#, new# TO t|"+
			"SET foreign_key_checks = 0|DROP TABLE old#|SET foreign_key_checks = 1",
		alter+"RENAME TO aside#|UPDATE aside# SET n = -n|RENAME TABLE aside# TO t",
		"CREATE TABLE copy# AS SELECT id, n FROM t",
		"DROP TRIGGER IF EXISTS g1|"+h.trigger(),
		h.trigger(),
	), "#", fmt.Sprint(h.added)), "|")
}

// step returns some statements. With mayLogStatements, a few of them are logged as statements.
func (h *history) step(mayLogStatements bool) []string {
	switch n := h.IntN(200); {
	case n < 90:
		return []string{h.write()}
	case n < 110:
		return []string{"BEGIN", h.write(), "SAVEPOINT s", h.write(), "ROLLBACK TO s", h.write(), h.oneOf("COMMIT", "COMMIT", "ROLLBACK")}
	case n < 122:
		return []string{"SET binlog_row_image = " + h.oneOf("MINIMAL", "NOBLOB"), h.write(), h.write(), "SET binlog_row_image = FULL"}
	case n < 130:
		return []string{"XA START 'x'", h.write(), "XA END 'x'", "XA PREPARE 'x'", h.oneOf("XA COMMIT 'x'", "XA ROLLBACK 'x'")}
	case n < 134:
		return []string{"BEGIN", h.write(), "SAVEPOINT s", h.write(), "INSERT INTO mysql.plain VALUES (1)", "ROLLBACK TO s", "COMMIT"}
	case n < 186:
		return h.schemaChange()
	case n < 192:
		return []string{fmt.Sprintf(h.oneOf("DELETE FROM parent WHERE id = %d", "UPDATE parent SET id = id + 100 WHERE id = %d"), 1+h.IntN(12))}
	case n < 193:
		return []string{"ALTER TABLE t ADD token CHAR(36) DEFAULT UUID()"}
	case mayLogStatements:
		statement := h.oneOf("UPDATE t SET n = 3 WHERE id = 2", "UPDATE parent SET name = 'x' WHERE id = 2", "INSERT INTO audit (what) VALUES ('by hand')")
		return []string{"SET binlog_format = STATEMENT", statement, "SET binlog_format = ROW"}
	}
	return []string{h.write()}
}
