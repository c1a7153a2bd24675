// Package tableread has the test that a running MariaDB or MySQL server can read all its rows. The typed steps and recover.sh share it.
package tableread

import "strings"

// SQL prints a checksum for each table that has local files, or NULL if a row cannot be read (measured with MariaDB 11.8).
// A table that cannot be opened has no engine. The system tables keep the list from being empty. CHAR(96) is the backtick.
// Without a UTF-8 locale, MySQL's client asks for latin1, in which the server would not find a table with another name.
//
// CHECKSUM TABLE reads no secondary index, and CHECK TABLE can mark one as corrupt. So MariaDB also counts the entries
// of each InnoDB index, and fails at a damaged page. MySQL has no compound statement outside stored programs.
const SQL = `SET NAMES utf8mb4;
SET sql_mode = "", group_concat_max_len = 16777216, @q = CHAR(96), @i = "DO 0"
/*M!100102 , max_statement_time = 0 */;
SELECT CONCAT("CHECKSUM TABLE ", GROUP_CONCAT(
@q, REPLACE(table_schema, @q, REPEAT(@q, 2)), @q, ".",
@q, REPLACE(table_name, @q, REPEAT(@q, 2)), @q), " EXTENDED") INTO @s
FROM information_schema.tables WHERE table_type RLIKE "BASE|VERSIONED"
AND IFNULL(engine, "") IN ("InnoDB", "Aria", "MyISAM", "");
PREPARE s FROM @s; EXECUTE s;
/*M!100600 SELECT CONCAT("BEGIN NOT ATOMIC ", IFNULL(GROUP_CONCAT(
"SELECT COUNT(*) INTO @n FROM ",
@q, REPLACE(table_schema, @q, REPEAT(@q, 2)), @q, ".",
@q, REPLACE(table_name, @q, REPEAT(@q, 2)), @q, " FORCE INDEX (",
@q, REPLACE(index_name, @q, REPEAT(@q, 2)), @q, ")", CHAR(59)
SEPARATOR " "), ""), " END") INTO @i FROM information_schema.statistics
WHERE seq_in_index = 1 AND index_type = "BTREE" AND ignored = "NO"
AND index_name != "PRIMARY" AND (table_schema, table_name) IN (
SELECT table_schema, table_name FROM information_schema.tables
WHERE engine = "InnoDB") */;
PREPARE i FROM @i; EXECUTE i`

// Line returns SQL in one line.
func Line() string { return strings.ReplaceAll(SQL, "\n", " ") }

// Verdict is a command that reads the output of SQL. It succeeds only if there are tables, and each has a checksum.
const Verdict = `awk '!/[.].*\t[0-9]+$/ { printf "Not read: "; print; bad = 1 } END { exit bad || !NR }'`
