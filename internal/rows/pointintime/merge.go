package pointintime

import (
	"context"
	"embed"
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/internal/rows/replay"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/tabledef"
)

// A live table is never locked, dropped or renamed. An undo and a replacement both give it the difference between two of its states, as row changes
// that each compare the live row first. Only the server knows those states, so procedures find and apply the difference. One CALL has all
// live changes: a client that continues after an error cannot run a part of them.

//go:embed procedures
var procedures embed.FS

// Tables of the procedures. The temporary ones are not replicated.
const (
	targetsTable = `targets (number INT PRIMARY KEY, live_database VARCHAR(64), live_table VARCHAR(64), label TEXT, live TEXT,
  column_names MEDIUMTEXT, key_names TEXT, key_n_l TEXT, counter BIGINT UNSIGNED,
  assigned MEDIUMTEXT, may_move_rows BOOL, group_of_row MEDIUMTEXT, has_rounded_floats BOOL, has_long_float MEDIUMTEXT)`
	summaryTable = `summary (number INT PRIMARY KEY, table_name TEXT, inserted BIGINT, updated BIGINT, deleted BIGINT, withheld BIGINT, withheld_rows_in TEXT)`
)

var temporaryTables = []string{
	"steps (number INT, phase VARCHAR(10), step INT, is_counted BOOL, body LONGTEXT, PRIMARY KEY (number, phase, step))",
	"tasks (run INT, number INT, phase VARCHAR(10), row_count BIGINT, PRIMARY KEY (run, number, phase))",
	"current_tasks (place INT PRIMARY KEY, number INT, phase VARCHAR(10), row_count BIGINT)",
	"fields (place INT PRIMARY KEY, plain_name VARCHAR(64), name VARCHAR(130), is_key BOOL, is_text BOOL, is_float BOOL, is_automatic BOOL,\n" +
		"  kind VARCHAR(20), key_place INT, key_length INT, same_o_n TEXT, same_l_n TEXT, same_l_o TEXT,\n" +
		"  is_assigned BOOL, is_rounded BOOL, is_long TEXT, may_be_undamaged TEXT, is_of_mistake MEDIUMTEXT)",
	"fired_triggers (in_database VARCHAR(64), name VARCHAR(64), label TEXT, body LONGTEXT, number INT)",
	"held_groups (run INT, number INT, group_number INT UNSIGNED, PRIMARY KEY (run, number, group_number))",
	"definitions (name VARCHAR(64) PRIMARY KEY, place INT, staged_kind MEDIUMTEXT, live_kind MEDIUMTEXT, refuses_null BOOL, keyed_in INT)",
	"foreign_keys (parent_database VARCHAR(64), parent_table VARCHAR(64), child_database VARCHAR(64), child_table VARCHAR(64), name VARCHAR(64),\n" +
		"  child TEXT, child_column VARCHAR(130), parent_column VARCHAR(130), sets_null BOOL, follows_updates BOOL,\n" +
		"  PRIMARY KEY (child_database, child_table, name, child_column))",
}

// mergeSession is the session of the procedures.
const mergeSession = tabledef.Session + "SET group_concat_max_len = 16777216, sql_big_selects = 1, sql_auto_is_null = 0,\n" +
	"  unique_checks = 1, timestamp = DEFAULT;\n/*!80003 SET information_schema_stats_expiry = 0 */;\n"

// Conditions in SQL.
const (
	isGoingOn = "(" + replay.HasNoErrors + " AND @lastwrite_refusal IS NULL)"
	isApplied = "@lastwrite_is_applied <=> TRUE"
)

// Results returns the database in which the load of an undo records what it has done.
func (p *Plan) Results() string { return prefixOf(p.digest(Destination{})) + resultsSuffix }

const resultsSuffix = "results"

func (s *stage) results() string { return s.prefix + resultsSuffix }

func (s *stage) work() string { return s.prefix + "work" }

// savedName is that of the copy with the rows that a replaced table had.
func (s *stage) savedName(t *table) Name {
	const kept = 32 // of 64 characters; MySQL appends to it for the names of constraints
	name := t.table
	if runes := []rune(name); len(runes) > kept {
		name = fmt.Sprint(string(runes[:kept]), t.number)
	}
	return Name{t.database.name, name + "_replaced_" + s.digest}
}

// merge stages the tables, and changes the rows of the live ones.
func (s *stage) merge(ctx context.Context, from Source) error {
	s.built = parentsFirst(s.tables)
	if s.Replaces {
		s.counts.Saved = lists.Map(s.built, s.savedName)
	}

	s.refuseOtherServer()
	s.refuseOtherZone()
	s.refuseUnmergeable()
	s.refuseEarlierLoad()
	s.startMerge()
	s.installProcedures()

	err := s.build(ctx, from)
	if err == nil && s.IsUndo() {
		s.keepDifference()
		s.counts.Retry = s.retryScript()
	}
	if err == nil {
		s.applyDifference()
	} else {
		s.w.WriteString(mergeSession + "SET @lastwrite_refusal = 'the dump is incomplete';\n")
	}

	s.cleanUp()
	s.stopIfRefused()
	return err
}

func (s *stage) startMerge() {
	s.logRows()
	s.run("SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED") // it locks only the live rows that change, and none for a copy
	s.disarmAfterError()
}

func (s *stage) stopIfRefused() {
	s.stopIf("REPLACE(@lastwrite_refusal, ',', '')", "DUAL WHERE @lastwrite_refusal IS NOT NULL", "nothing was changed: %s")
}

// parentsFirst returns tables in an order in which their rows can be inserted, as far as there is one.
func parentsFirst(all []*table) (ordered []*table) {
	isVisited := map[*table]bool{}
	var visit func(t *table)
	visit = func(t *table) {
		if isVisited[t] {
			return
		}
		isVisited[t] = true

		for _, parent := range all {
			if slices.ContainsFunc(t.keys, func(k *foreignKey) bool { return k.Parent == parent.name().folded() }) {
				visit(parent)
			}
		}
		ordered = append(ordered, t)
	}

	for _, t := range all {
		visit(t)
	}
	return ordered
}

// numberOf is how the procedures know a table.
func (s *stage) numberOf(t *table) int { return slices.Index(s.built, t) + 1 }

// refuseUnmergeable stops the load before it does anything.
func (s *stage) refuseUnmergeable() {
	s.w.WriteString("SET @lastwrite_refusal = NULL, @lastwrite_is_applied = NULL, @lastwrite_steps = 0, @lastwrite_changed = 0, @lastwrite_saved = 0;\n")
	advice := prose.Either(s.PutBack == "", "use dump --until without --replace", "leave it out of --table; dump it without --put-back")
	for _, t := range s.built {
		// Other engines cannot roll back, and the history of a system-versioned table would record the changes as new ones.
		isPlain := isTable(t.name()) + " AND table_type = 'BASE TABLE' AND engine = 'InnoDB'"
		s.stopIf("''", "DUAL WHERE NOT EXISTS (SELECT 1 FROM information_schema.tables WHERE "+isPlain+")",
			t.name().String()+" is missing or no plain InnoDB table; "+advice)
	}

	// A second load would reverse what clients have written since the first, wherever that looks like the mistake.
	s.run("SET @found = (SELECT COUNT(*) FROM information_schema.tables WHERE %s)", isTable(Name{s.results(), "summary"}))
	s.execute(fmt.Sprintf("IF(@found, 'SELECT COUNT(*) INTO @found FROM %s.summary', NULL)", s.results()))
	again := prose.If(s.PutBack != "", "; to repeat it: drop that database")
	s.stopIf("''", "DUAL WHERE @found", "this file has been loaded already; see "+s.results()+".summary"+again)
}

func (s *stage) refuseEarlierLoad() {
	// A saved copy is only left over if its load has not committed, which the empty summary shows.
	s.refuseRemains(lists.Map(s.counts.Saved, func(saved Name) string {
		return isTable(saved) + " AND EXISTS (SELECT 1 FROM information_schema.schemata WHERE schema_name = '" + s.results() + "')"
	}))
	for _, saved := range s.counts.Saved {
		s.refuseExisting(saved, "it has the rows that an earlier load saved; drop it or give it another name")
	}
}

func (s *stage) installProcedures() {
	s.w.WriteString("USE information_schema;\n" + mergeSession + findGalera)
	for _, name := range []string{s.work(), s.results()} {
		s.run("CREATE DATABASE %s CHARACTER SET utf8mb4 COLLATE utf8mb4_bin", name)
	}
	s.run("USE %s", s.work())
	s.disarmAfterError()

	s.run("CREATE TABLE %s.%s", s.work(), targetsTable)
	s.run("CREATE TABLE %s.%s%s", s.results(), summaryTable, s.claims())
	s.createTemporaryTables()
	s.run("SET @lastwrite_shared_seconds = %s", s.sharedSeconds())
	for _, t := range s.built {
		s.run("INSERT INTO %s.targets (number, live_database, live_table, label, live, assigned, has_rounded_floats) VALUES (%d, %s, %s, %s, %s, %s, %t)",
			s.work(), s.numberOf(t), literal(t.database.name), literal(t.table), literal(t.name().String()), literal(quoted(t.name())),
			t.assigned.sql(), t.hasRoundedFloats())
	}

	qualifier := strings.NewReplacer("results.", s.results()+".", "CREATE PROCEDURE ", "CREATE PROCEDURE "+s.work()+".")
	files, _ := procedures.ReadDir("procedures") // embedded files can be read
	var script strings.Builder
	for _, f := range files {
		if f.Name() == putBackProcedures && s.PutBack == "" {
			continue
		}
		text, _ := procedures.ReadFile("procedures/" + f.Name())
		fmt.Fprintf(&script, "\nDELIMITER ;;\n%sDELIMITER ;\n", qualifier.Replace(string(text)))
	}
	s.withoutLogging(strings.Count(script.String(), "CREATE PROCEDURE "), func() { s.w.WriteString(script.String()) })
}

// claims returns the table option that tells later lists what an undo reverses.
func (s *stage) claims() string {
	if !s.IsUndo() || len(s.schema.mistake.Claims) == 0 {
		return ""
	}
	return " COMMENT '" + strings.Join(s.schema.mistake.Claims, " ") + "'" // they are plain identifiers
}

// withoutLogging is for procedures and triggers. A replica that filters by table lacks their databases, and would stop at them.
func (s *stage) withoutLogging(statements int, write func()) {
	s.run("SET @lastwrite_logs = @@log_bin AND @@sql_log_bin")
	s.executeIf("@lastwrite_logs AND @galera", "%s", logs.AnnounceUnlogged(s.work()+".targets", statements))
	s.execute("IF(@lastwrite_logs, 'SET sql_log_bin = 0', NULL)")
	write()
	s.execute("IF(@lastwrite_logs, 'SET sql_log_bin = 1', NULL)")
}

func (s *stage) createTemporaryTables() {
	for _, definition := range temporaryTables {
		s.createTemporaryTable(definition)
	}
}

func (s *stage) createTemporaryTable(definition string) {
	name, _, _ := strings.Cut(definition, " ")
	s.run("DROP TEMPORARY TABLE IF EXISTS %s.%s", s.work(), name) // of an earlier load in this session
	s.run("CREATE TEMPORARY TABLE %s.%s ENGINE = InnoDB", s.work(), definition)
}

// call runs a procedure. A failure of any other statement may have left its tables incomplete, but only apply_changes writes live ones.
func (s *stage) call(format string, args ...any) {
	s.run("CALL %s.%s", s.work(), fmt.Sprintf(format, args...))
}

// stagedArguments identify a table for the procedures.
func (s *stage) stagedArguments(t *table) string {
	return fmt.Sprintf("%d, '%s', %s", s.numberOf(t), s.nameOf(t.database), literal(t.table))
}

func (s *stage) applyDifference() {
	s.w.WriteString("\n" + mergeSession)
	s.disarmAfterError() // the stage may be incomplete
	for _, t := range s.built {
		s.call("check_columns(%s, %t)", s.shapeArguments(t), s.Replaces)
	}
	s.refuseUnknownZone()
	if s.Replaces {
		s.saveAndCompare()
	} else if s.PutBack != "" {
		s.compareWithLive()
	}
	if s.PutBack == CountOnly {
		return
	}

	s.refuseUnknownChildren()
	s.call("prepare_changes(%t)", s.MayFireTriggers(s.PutBack))

	// The server checks the foreign keys, so no row loses its parent. On Galera, only then does a write set conflict with a change of that parent.
	// While the transaction waits for a row, it keeps others locked; so it soon gives up, and starts again.
	s.run("SET foreign_key_checks = 1, innodb_lock_wait_timeout = 1, lock_wait_timeout = 1 /*M!100201 , check_constraint_checks = 1 */")
	s.run("SET @lastwrite_is_loading = TRUE")
	s.setFragmentSize("CAST(@lastwrite_fragment_size AS UNSIGNED)")
	s.call("apply_changes(%t)", s.Replaces)

	// A killed procedure leaves its transaction open, and the next DROP would commit it.
	s.w.WriteString("ROLLBACK;\nSET innodb_lock_wait_timeout = DEFAULT, lock_wait_timeout = DEFAULT, @lastwrite_is_loading = NULL;\n")
	s.setFragmentSize("0")
}

// saveAndCompare takes the saved copy as the later state. A live row is only changed while it equals its copy, so no write is in neither.
func (s *stage) saveAndCompare() {
	s.run("SET @lastwrite_run = 1")
	for _, t := range s.built {
		saved := quoted(s.savedName(t))
		s.use(t)
		s.run("SET @lastwrite_saved = @lastwrite_saved + %s", isGoingOn)
		s.executeIf(isGoingOn, "CREATE TABLE %s LIKE %s", saved, quoted(t.name()))
		s.copyRows(t.name(), s.savedName(t), isGoingOn)
		s.compareWith(t, s.savedName(t))
	}
}

// compareWith records the difference between a staged table and a later state of it.
func (s *stage) compareWith(t *table, later Name) {
	s.executeIf(isGoingOn, "CALL %s.add_table(%s, %s, %s)", s.work(), s.stagedArguments(t), literal(quoted(s.stagedName(t))), literal(quoted(later)))
	s.addZoneSteps(t)
	s.executeIf(isGoingOn, "CALL %s.perform(%d, 'compare')", s.work(), s.numberOf(t))
}

func (s *stage) executeIf(condition, format string, args ...any) {
	s.execute(fmt.Sprintf("IF(%s, %s, NULL)", condition, literal(fmt.Sprintf(format, args...))))
}

// cleanUp leaves nothing after a refusal, so that the file can be loaded again.
func (s *stage) cleanUp() {
	s.executeIf(isApplied, "CALL %s.report()", s.work())
	counts := prose.Either(s.Replaces, "inserted, updated, deleted AS `later rows removed`", "inserted, updated, deleted")
	s.executeIf(isApplied, "SELECT table_name AS `table`, %s, withheld, IFNULL(withheld_rows_in, '') AS `see` FROM %s.summary", counts, s.results())

	// Only a refusal proves that nothing was committed. Without one, the saved rows and the summary may be the only record of it.
	const isRefused = "(" + replay.HasNoErrors + " AND @lastwrite_refusal IS NOT NULL)"
	for i, saved := range s.counts.Saved {
		s.use(s.built[i])
		s.executeIf(fmt.Sprintf("%s AND @lastwrite_saved > %d", isRefused, i), "DROP TABLE %s", quoted(saved))
	}

	s.w.WriteString("USE information_schema;\nSET @found = TRUE;\n")
	s.executeIf(isApplied, "SELECT SUM(withheld) INTO @lastwrite_withheld FROM %s.summary", s.results())
	if s.Replaces { // the saved copy stops a second load
		s.executeIf(isApplied, "SET @found = @lastwrite_withheld")
	} else if s.PutBack != "" {
		s.noteWhetherResultsStay()
	}
	s.dropDatabases()
	fmt.Fprintf(s.w, "DROP DATABASE IF EXISTS %s;\nSET foreign_key_checks = 1;\n", s.work())

	// The results go last. Without them, the remains of a finished load would look like those of a failed one.
	s.executeIf(isRefused+" OR NOT @found", "DROP DATABASE %s", s.results())
}

// Children returns the tables with a foreign key to one of the tables, which are not among them.
func (p *Plan) Children() (names []Name) {
	for _, t := range p.tables {
		for _, k := range p.schema.children[t.name().folded()] {
			if !slices.Contains(p.tables, k.child) {
				names = appendNew(names, k.child.name())
			}
		}
	}
	return names
}
