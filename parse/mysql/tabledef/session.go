package tabledef

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/parse/mysql/sqltext"
)

// Session has the statements that precede all definitions and rows. The mode is not strict, and constraints are
// not checked, because a table can hold what they reject.
const Session = `SET NAMES utf8mb4;
SET time_zone = '+00:00', foreign_key_checks = 0, innodb_strict_mode = 0;
SET sql_mode = 'NO_AUTO_VALUE_ON_ZERO,ALLOW_INVALID_DATES,NO_ENGINE_SUBSTITUTION';
/*M!100201 SET check_constraint_checks = 0, sql_mode = CONCAT(@@sql_mode, ',IGNORE_BAD_TABLE_OPTIONS') */;
`

// endOfTimeVariable marks the current rows of a system-versioned table, so that they stay current in another release.
const endOfTimeVariable = "@end_of_time"

// SessionSettings returns the statements that precede the table's CREATE statement, and those that follow its rows.
func (t *Table) SessionSettings() (before, after string) {
	if slices.ContainsFunc(t.Columns, func(c Column) bool { return c.wouldGetImplicitDefault() }) {
		before = "/*M!100517 SET explicit_defaults_for_timestamp = 1 */;\n"
		if t.IsMySQL {
			before = "SET explicit_defaults_for_timestamp = 1;\n"
		}
	}
	if t.IsVersioned { // An older server has to fail here: it would load the history as current rows.
		before += "SET system_versioning_insert_history = 1;\n" +
			"SET " + endOfTimeVariable + " = COALESCE(FROM_UNIXTIME(4294967295.999999), '2038-01-19 03:14:07.999999');\n"
		after = "SET system_versioning_insert_history = 0;\n"
	}
	var changes []string
	for _, c := range t.Columns {
		if c.hasDroppedDefault() {
			changes = append(changes, " ALTER "+QuoteName(c.Name)+" DROP DEFAULT")
		}
	}
	if changes != nil && t.IsMySQL { // MariaDB would keep DEFAULT NULL
		after += "ALTER TABLE " + QuoteName(t.Name) + strings.Join(changes, ",") + ";\n"
	}
	return before, after
}

// hasDroppedDefault reports whether a nullable column has no default, which CREATE TABLE cannot express.
func (c *Column) hasDroppedDefault() bool {
	isComputed := !c.IsInserted || c.IsAutoIncrement || c.field.DefaultsToNow || c.field.DefaultExpression != ""
	return c.IsNullable && c.field.HasNoDefault && !isComputed
}

func (c *Column) wouldGetImplicitDefault() bool {
	hasDefault := c.IsNullable || c.field.Default != nil || c.field.DefaultsToNow
	return c.isTimestamp() && c.systemTime == "" && !hasDefault
}

// Warnings returns what the user has to know before loading the table's SQL.
func (t *Table) Warnings() (warnings []string) {
	if t.IsVersioned {
		warnings = append(warnings, "it is system-versioned: only MariaDB 10.11 and later can load its rows")
	}
	for _, c := range t.Columns {
		if c.encoding == uuid && t.givenSQL != "" {
			warnings = append(warnings, fmt.Sprintf("column %q is read in the UUID format of MariaDB 10.11.5 and later; an older table needs its .frm file", c.Name))
		}
		if c.IsAutoIncrement && c.IsNullable {
			warnings = append(warnings, fmt.Sprintf("loading replaces NULL by a new number in the AUTO_INCREMENT column %q", c.Name))
		}
	}
	return warnings
}

// QuoteName quotes a name. CreateStatement refuses a table with a name that a client could misread.
func QuoteName(name string) string {
	quoted, _ := sqltext.Identifier(name)
	return quoted
}

var databaseCollation = regexp.MustCompile(`(?m)^default-collation=(\w+)\r?$`)

// DatabaseCollation returns the collation in the content of db.opt, "" if it has none.
func DatabaseCollation(dbOpt []byte) string {
	if match := databaseCollation.FindSubmatch(dbOpt); match != nil {
		return string(match[1])
	}
	return ""
}

// CreateDatabase returns a statement without its semicolon. The collation is "" for the server's default.
func CreateDatabase(name, collation string) string {
	statement := "CREATE DATABASE IF NOT EXISTS " + QuoteName(name)
	if collation != "" {
		statement += " COLLATE " + sqltext.Quote(collation)
	}
	return statement
}
