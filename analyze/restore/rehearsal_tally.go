package restore

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// A replay can lose rows without an error. So a rehearsal compares two kinds of numbers with the events in the logs: the rows of each
// table, and the updates and deletes that the server has counted. The logs do not show the definitions of the tables, so the server
// itself decides for which of them an expectation holds.

// A Tally is what a replay does to the rows of the application, by the events in its logs.
type Tally struct {
	Tables  []ChangedTable
	Altered int64 // the rows that events update or delete, 0 if a server's counters cannot show that

	// HasStatements says that some writes are logged as statements, which do not show what triggers, views and functions do.
	HasStatements bool
}

// A ChangedTable is a table that the logs write or redefine.
type ChangedTable struct {
	Database, Table string
	Added           int64 // inserted minus deleted rows
	IsKnown         bool  // the logs show no other cause that could change the number of its rows
}

// ExpectedMark starts a line with the number of a table in the tally, from 1, and the rows that it must have after the logs.
const ExpectedMark = "lastwrite-expected"

// showCounters counts both kinds, because MySQL moves a row to another partition by deleting it.
const showCounters = "SHOW SESSION STATUS WHERE Variable_name IN ('Handler_update', 'Handler_delete');"

const ofApplication = "NOT IN ('information_schema', 'performance_schema', 'sys', 'mysql')"

// tallied surrounds the code that appends the logs with the statements of a rehearsal.
func (r *restoreRun) tallied(decode []shell.Code) []shell.Code {
	if !r.isRehearsal {
		return decode
	}

	before := appendSQL(append(r.expectReplayed(), showCounters))
	after := appendSQL([]string{"SET NAMES utf8mb4;", showCounters})
	return slices.Concat([]shell.Code{before}, decode, []shell.Code{after})
}

// expectReplayed returns the statements that print the expectations before the logs.
func (r *restoreRun) expectReplayed() (statements []string) {
	for i, t := range r.tally.Tables {
		if name, ok := countableName(t); ok {
			isCountable := changesOnlyByEvents(t, "engine IN ('InnoDB', 'Aria') OR engine = 'MyISAM' AND NOT @lastwrite_merges")
			statements = append(statements, fmt.Sprintf("SELECT '%s', %d, COUNT(*) + %d FROM %s HAVING NOT @lastwrite_detours AND %s;",
				ExpectedMark, i+1, t.Added, name, isCountable))
		}
	}
	if len(statements) == 0 {
		return nil
	}

	// The events of a MERGE table change the MyISAM tables below it.
	merges := "EXISTS (SELECT 1 FROM information_schema.tables WHERE engine = 'MRG_MyISAM')"
	detours := prose.Either(r.tally.HasStatements, r.hasDetours(), "0")
	return slices.Insert(statements, 0, "SET @lastwrite_merges = "+merges+", @lastwrite_detours = "+detours+";")
}

// hasDetours is true on a server where a statement can change a table that it does not name.
// MariaDB lists no routines while mysql.proc awaits an upgrade, so that table is read directly.
func (r *restoreRun) hasDetours() string {
	functions := prose.Either(r.isMariaDB(), "mysql.proc WHERE type <> 'PROCEDURE' AND db <> 'sys'",
		"information_schema.routines WHERE routine_type <> 'PROCEDURE' AND routine_schema <> 'sys'")

	return "EXISTS (SELECT 1 FROM information_schema.triggers WHERE trigger_schema " + ofApplication + ")" +
		" OR EXISTS (SELECT 1 FROM information_schema.tables WHERE table_type = 'VIEW' AND table_schema " + ofApplication + ")" +
		" OR EXISTS (SELECT 1 FROM " + functions + ")"
}

// expectLoaded returns the statements that print the expectations if the logs are already applied. They start from the rows in the dumps,
// which only for InnoDB are those of the position.
func (r *restoreRun) expectLoaded(dumped []analyze.KeptTable) (statements []string) {
	rows := map[[2]string]int64{}
	for _, t := range dumped {
		rows[[2]string{t.Database, t.Table}] = t.Rows
	}

	for i, t := range r.tally.Tables {
		before, isDumped := rows[[2]string{t.Database, t.Table}]
		if _, ok := countableName(t); ok && isDumped {
			statements = append(statements, fmt.Sprintf("SELECT '%s', %d, %d FROM DUAL WHERE %s;",
				ExpectedMark, i+1, before+t.Added, changesOnlyByEvents(t, "engine = 'InnoDB'")))
		}
	}
	return statements
}

func countableName(t ChangedTable) (_ string, ok bool) {
	name, isValid := qualifiedName(t.Database, t.Table)
	return name, isValid && t.IsKnown
}

// changesOnlyByEvents is false for a table with system versioning, whose events include its history, and for the child of a cascade,
// whose deleted rows are in no event.
func changesOnlyByEvents(t ChangedTable, hasEngine string) string {
	cascades := fmt.Sprintf("information_schema.referential_constraints WHERE constraint_schema = %s AND table_name = %s AND delete_rule = 'CASCADE'",
		hexText(t.Database), hexText(t.Table))
	return fmt.Sprintf("EXISTS (SELECT 1 FROM %s AND table_type = 'BASE TABLE' AND (%s)) AND NOT EXISTS (SELECT 1 FROM %s)",
		entryOf(t.Database, t.Table), hasEngine, cascades)
}

// countRows has a line for each table of the tally, so that the script can select those with an expectation.
func countRows(tally Tally) string {
	lines := make([]string, len(tally.Tables))
	for i, t := range tally.Tables {
		if name, ok := countableName(t); ok {
			lines[i] = fmt.Sprintf("SELECT %d, COUNT(*) FROM %s;", i+1, name)
		}
	}
	return strings.Join(lines, "\n")
}
