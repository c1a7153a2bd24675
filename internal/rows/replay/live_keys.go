package replay

import (
	"fmt"
	"strings"

	"github.com/lastwrite/lastwrite/internal/rows/sqlout"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
)

// These checks ask the server for the keys that no file shows.

// checksChildren is an SQL condition.
const checksChildren = "NOT (@lastwrite_ignore_children <=> 1 OR " + sqlout.IsPartialAllowed + ")"

// foldedName returns the SQL for a name in two columns, as ddl.Name has it.
func foldedName(database, table string) string {
	return fmt.Sprintf("CAST(LOWER(CONCAT(%s, '.', %s)) AS BINARY)", database, table)
}

func nameList(names []ddl.Name) string {
	return strings.Join(append(lists.Map(names, func(n ddl.Name) string { return quoteText(n.String()) }), "''"), ", ")
}

func numberList(numbers []int) string {
	return strings.ReplaceAll(strings.Trim(fmt.Sprint(numbers), "[]"), " ", ", ")
}

// UseOtherBackup is the usual remedy for a child table that the SQL does not cover.
const UseOtherBackup = "use a backup with that table"

// UncoveredChild returns a query for the message about a live table that loses rows or references when a row of parent is
// deleted, and that is not among the covered ones. Its value is NULL if there is none.
func UncoveredChild(parent ddl.Name, covered []ddl.Name, remedy string) string {
	return uncoveredChild("deletes", "delete_rule IN ('CASCADE', 'SET NULL')", remedy, parent, covered)
}

func uncoveredChild(changes, condition, remedy string, parent ddl.Name, covered []ddl.Name) string {
	return fmt.Sprintf("(SELECT CONCAT('%s cascade into ', CONVERT(MIN(CONCAT(constraint_schema, '.', table_name)) USING utf8mb4),\n"+
		"  '; %s or first %s')\n"+
		"  FROM information_schema.referential_constraints r WHERE %s AND %s\n  AND %s = %s\n  AND %s NOT IN (%s))",
		changes, remedy, IgnoreChildren, checksChildren, condition,
		foldedName("unique_constraint_schema", "referenced_table_name"), quoteText(parent.String()), foldedName("constraint_schema", "table_name"), nameList(covered))
}

// RequireNoCascade stops the script if the deletes that it reverses may have cascaded into a table that it does not restore.
func (s *SQL) RequireNoCascade(parent ddl.Name, covered []ddl.Name) {
	s.stopWith(UncoveredChild(parent, covered, UseOtherBackup))
}

// RequireNoNulledChild is RequireNoCascade for updates of some columns, from 1. Their reversal repeats a CASCADE, but cannot undo a SET NULL.
func (s *SQL) RequireNoNulledChild(parent ddl.Name, updated []int, covered []ddl.Name) {
	refersToUpdated := fmt.Sprintf("update_rule = 'SET NULL' AND EXISTS (SELECT 1 FROM information_schema.key_column_usage k JOIN information_schema.columns c\n"+
		"  ON CAST(LOWER(c.column_name) AS BINARY) = CAST(LOWER(k.referenced_column_name) AS BINARY) WHERE %s = %s AND %s = %[2]s\n"+
		"  AND CAST(k.constraint_name AS BINARY) = CAST(r.constraint_name AS BINARY) AND c.ordinal_position IN (%[4]s))",
		foldedName("c.table_schema", "c.table_name"), quoteText(parent.String()), foldedName("k.referenced_table_schema", "k.referenced_table_name"), numberList(updated))
	s.stopWith(uncoveredChild("updates", refersToUpdated, UseOtherBackup, parent, covered))
}

// RequireKeyOutside stops the script if a table has a primary key, and that has only some columns, from 1.
func (s *SQL) RequireKeyOutside(table ddl.Name, columns []int) {
	reason := "a restored key of " + strings.ReplaceAll(table.String(), ",", " ") + " may have been inserted and deleted again; give undo the data directory or a backup"
	s.stopWith(fmt.Sprintf("(SELECT IF(MIN(ordinal_position IN (%s)), %s, NULL)\n  FROM information_schema.columns WHERE column_key = 'PRI' AND %s = %s)",
		numberList(columns), quoteText(reason), foldedName("table_schema", "table_name"), quoteText(table.String())))
}

// stopWith stops the script with the text that a query returns, unless that is NULL.
func (s *SQL) stopWith(query string) {
	s.w.WriteString("SET @reason = " + query + ";\n" + noteError)
	s.w.WriteString("SET SESSION sql_mode = IF(@reason IS NULL, @@SESSION.sql_mode, CONCAT('lastwrite: nothing was changed: ', @reason));\n" + noteError)
}
