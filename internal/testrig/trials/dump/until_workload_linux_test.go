//go:build trials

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
	format   string // binlog_format
	added    int    // numbers columns, indexes and triggers
	lacksKey bool
}

func (h *history) oneOf(choices ...string) string { return choices[h.IntN(len(choices))] }

func (h *history) setup() []string {
	action := h.oneOf("", "", "ON DELETE RESTRICT ON UPDATE CASCADE", "ON DELETE CASCADE", "ON DELETE SET NULL ON UPDATE CASCADE")
	foreignKeys := ", FOREIGN KEY (parent_id) REFERENCES parent (id) " + action + h.oneOf("", "", ", FOREIGN KEY (up) REFERENCES t (id) ON DELETE CASCADE")
	definition := "(id INT AUTO_INCREMENT PRIMARY KEY, %s" + foreignKeys + ")"
	switch h.IntN(8) {
	case 0:
		definition = "(id INT NOT NULL DEFAULT 0, %s)"
		h.lacksKey = true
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
		"BEFORE UPDATE ON t FOR EACH ROW SET NEW.bytes = (SELECT name FROM "+h.database+".parent WHERE id = NEW.parent_id)",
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

// plainWrite returns statements that MIXED logs as such, unless a trigger prevents that.
func (h *history) plainWrite() []string {
	text := h.oneOf(
		`INSERT INTO t (parent_id, n, note, bytes) VALUES (%, #, 'a\\b;\n\'é', X'00FF'), (NULL, 0, NOW(6), '')|INSERT INTO child (t_id) VALUES (LAST_INSERT_ID())`,
		"INSERT IGNORE INTO $.t (id, parent_id, n) VALUES (100 + #, 4 * %, 1), (#, 1, 2)",
		"INSERT INTO t (id, n) VALUES (#, 1) ON DUPLICATE KEY UPDATE t.n = t.n + VALUES(n)",
		"UPDATE `$`.`t` SET $.t.n = n / 3, note = CONCAT(note, '$.t') WHERE id < #",
		"UPDATE t JOIN $.parent p ON p.id = t.parent_id SET t.note = p.name, p.name = 'joined' WHERE t.id = #",
		"UPDATE t SET n = (SELECT COUNT(*) FROM child c, audit WHERE c.t_id > #) WHERE id = %",
		"DELETE x FROM t x JOIN parent ON parent.id = x.parent_id WHERE x.id = #",
		"SET @a = 'ä' COLLATE utf8mb4_bin, @b = #.25, @c = 1e-3, @d = NULL, @statement = -#|"+
			"UPDATE t SET note = CONCAT_WS(@a, @c, @d, @statement), n = @b WHERE id = %",
		"SET time_zone = '-08:00', lc_time_names = de_DE|"+
			"UPDATE t SET note = DATE_FORMAT(NOW(), '%W %H') WHERE id = #|SET time_zone = DEFAULT, lc_time_names = DEFAULT",
		"SET auto_increment_increment = 5|INSERT INTO t (n) VALUES (1), (2)|SET auto_increment_increment = 1",
		"SET NAMES latin1|UPDATE t SET note = 'é' WHERE id = #|SET NAMES utf8mb4",
		"CREATE OR REPLACE VIEW v AS SELECT id, n FROM t WHERE id > %|UPDATE v SET n = 9 WHERE id = #|DROP VIEW v",
		"CREATE FUNCTION f# (x INT) RETURNS INT DETERMINISTIC BEGIN UPDATE parent SET name = x WHERE id = %; RETURN x; END|"+
			"UPDATE t SET up = up, n = f#(#) WHERE id = %|DROP FUNCTION f#",
		"ANALYZE DELETE FROM t WHERE id = #",
		"UPDATE parent SET name = 'plain' WHERE id = %")
	id := 1 + h.IntN(40)
	return strings.Split(strings.NewReplacer("%W", "%W", "%H", "%H", "%", fmt.Sprint(1+id%12), "#", fmt.Sprint(id), "$", h.database).Replace(text), "|")
}

// step returns some statements.
func (h *history) step() []string {
	if h.format == "MIXED" && h.IntN(2) == 0 {
		return h.plainWrite()
	}
	switch n := h.IntN(200); {
	case n < 90:
		return []string{h.write()}
	case n < 110:
		return []string{"BEGIN", h.write(), "SAVEPOINT s", h.write(), "ROLLBACK TO s", h.write(), h.oneOf("COMMIT", "COMMIT", "ROLLBACK")}
	case n < 122:
		return []string{"SET binlog_row_image = " + h.oneOf("MINIMAL", "NOBLOB"), h.write(), h.write(), "SET binlog_row_image = FULL"}
	case n < 130:
		const certain = "INSERT INTO audit (what) VALUES ('xa')" // mariadb-binlog cannot replay an XA transaction whose statements change no row
		return []string{"XA START 'x'", certain, h.write(), "XA END 'x'", "XA PREPARE 'x'", h.oneOf("XA COMMIT 'x'", "XA ROLLBACK 'x'")}
	case n < 134:
		return []string{"BEGIN", h.write(), "SAVEPOINT s", h.write(), "INSERT INTO mysql.plain VALUES (1)", "ROLLBACK TO s", "COMMIT"}
	case n < 186:
		return h.schemaChange()
	case n < 192:
		return []string{fmt.Sprintf(h.oneOf("DELETE FROM parent WHERE id = %d", "UPDATE parent SET id = id + 100 WHERE id = %d"), 1+h.IntN(12))}
	case n < 193 && !h.lacksKey: // the oracle's replay draws other UUIDs, and would then not find a row without a key
		return []string{"ALTER TABLE t ADD token CHAR(36) DEFAULT UUID()"}
	default:
		statement := h.oneOf("UPDATE t SET n = 3 WHERE id = 2", "UPDATE parent SET name = 'x' WHERE id = 2", "INSERT INTO audit (what) VALUES ('by hand')")
		return []string{"SET binlog_format = STATEMENT", statement, "SET binlog_format = " + h.format}
	}
}
