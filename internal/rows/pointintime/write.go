package pointintime

import (
	"cmp"
	"regexp"
	"slices"

	"github.com/lastwrite/lastwrite/internal/rows/replay"
	"github.com/lastwrite/lastwrite/internal/rows/tables"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/sqltext"
)

// An occurrence is an event with its effect: a statement without row events, or a rows event that updates a key with cascades.
type occurrence struct {
	event, group int
	*effect
	isInSystemZone bool
}

// numberSeries matches the tables of MariaDB's Sequence engine, which exist in every database.
var numberSeries = regexp.MustCompile(`^seq_\d+_to_\d+(_step_\d+)?$`)

const withoutRows = "a statement without row events"

// write is for a statement that has changed rows without row events.
func (s *schema) write(l *logged) {
	e := s.followWrites(l)
	if e == nil || len(e.written)+len(e.unseen) > 0 {
		return
	}

	// A server logs a query only if it has written. If the table was not found, the statement was misread, and may have changed any.
	// The exception is a routine that only creates or drops a temporary table.
	hasTemporary := func(o *object) bool { return ddl.Keywords(o.Create)["TEMPORARY"] }
	if !slices.ContainsFunc(e.objects, hasTemporary) {
		s.breakAll("it may have been changed by " + withoutRows + " whose written table was not found")
	}
}

// followWrites records what a statement reaches. It can be replayed where all of that is staged. The result is nil if it may reach any table.
func (s *schema) followWrites(l *logged) *effect {
	switch {
	case l.hasUnclearQuotes:
		s.breakAll("it may have been changed by " + withoutRows + " that " + unclearQuotes)
		return nil
	case !s.backup.HasTriggers:
		s.breakAll("the triggers in " + s.backup.Name + " are not known, so it may have been changed by " + withoutRows)
		return nil
	}

	a := ddl.ParseAccess(l.text, l.Database)
	e := s.effectOf(l.text, l.Database, a)
	flaw := cmp.Or(l.unsafe, e.flaw, s.whyNotRepeatable(l, a), e.whyNeedsHistory(l.text))
	if l.charset != sqltext.Unicode && slices.ContainsFunc(slices.Concat(a.Tables, a.Calls), hasNonASCII) {
		s.breakNonASCII()
		flaw = otherCharset
	}
	for _, name := range e.unseen {
		s.runUnseen(name, l)
	}
	if l.session.ChecksForeignKeys {
		s.cascadeFrom(e)
	}

	isPlainInsert := a.Inserts && !a.Selects && !a.Updates && !a.IgnoresErrors
	for _, t := range e.written {
		s.noteWritten(t, nil)
		s.noteAssigned(t, e.assigned, true)
		s.noteStatement(t, e)
		if flaw != "" && t.fault == nil {
			s.breakRows(t, "it may have been changed by "+withoutRows+" that "+flaw)
		}
		if isPlainInsert && len(e.written) == 1 { // else it may have changed no row
			s.noteChangedRows(t)
		}
		for _, other := range slices.Concat(e.written, e.read) {
			s.depend(t, other, true, func() string { return withoutRows + " used it together with " + other.name().String() })
		}
	}
	if flaw == "" {
		s.occurrences = append(s.occurrences, occurrence{s.event, s.groups, e, l.session.TimeZone == replay.SystemZone})
	}
	return e
}

// whyNotRepeatable returns a predicate for a statement that may give equal tables other rows than it did at first. With MIXED, the server
// logs those as rows (MariaDB/server sql/sql_lex.h enum_binlog_stmt_unsafe); with STATEMENT it only warns.
func (s *schema) whyNotRepeatable(l *logged, a *ddl.Access) string {
	copiesRows := a.Inserts && a.Selects && len(a.Tables) > 1
	settlesDuplicates := a.IgnoresErrors || a.Updates || a.Deletes
	isTemporary := func(p ddl.Place) bool { return s.temporary[p.Name()] }
	isAlwaysFlagged := a.Deletes && !a.Inserts && len(a.Tables) > 1 // a DELETE with a join (measured with MariaDB 10.11)
	switch {
	case l.isThreadSpecific && (!isAlwaysFlagged || slices.ContainsFunc(a.Tables, isTemporary)):
		return usesTemporary
	case l.session.IsOracleMode:
		return "ran with sql_mode ORACLE"
	case l.session.FindsInsertedRow:
		return "ran with sql_auto_is_null"
	case l.charset == sqltext.Opaque && !isASCII(l.text):
		return "is in a character set whose bytes can look like quotes"
	case a.UsesRand && (a.Selects || a.Updates || !a.Inserts):
		return "uses RAND, whose values depend on the order of the rows"
	case copiesRows && (s.context.HasInsertID || settlesDuplicates), a.IgnoresErrors && a.Updates && !a.Inserts:
		return "depends on the order in which it reads rows"
	}
	if err := replay.CheckContext(&s.context); err != nil {
		return "cannot be replayed (" + err.Error() + ")"
	}
	return ""
}

// runUnseen is for a routine, or a table with its triggers, that the backup does not define.
func (s *schema) runUnseen(name Name, l *logged) {
	d := s.database(name.Database)
	switch {
	case tables.IsSystemDatabase(d.name), l.isThreadSpecific && s.temporary[name.folded()]:
	case !d.isInBackup && !d.isLogged:
		s.foreign = appendNew(s.foreign, d.name)
		if t := s.exactly(name); t != nil { // its triggers have followed a rename
			name = t.first.name()
		}
		s.unseen[name] = true
	default:
		s.breakAll("it may have been changed by " + name.String() + ", whose definition or triggers " + s.backup.Name + " lacks, in " + withoutRows)
	}
}

// cascadeFrom records what an event that runs with foreign key checks needs.
func (s *schema) cascadeFrom(e *effect) {
	for _, c := range e.cascades {
		s.cascade(c)
	}
	for _, t := range e.checkedFor {
		for _, other := range slices.Concat(e.parents, e.written) {
			s.depend(t, other, true, func() string { return "a change of it was checked against " + other.name().String() })
		}
	}
}

// updateKeys is for a rows event that changes the columns to which some foreign keys refer.
func (s *schema) updateKeys(c cascadeStart) {
	e := &effect{cascades: []cascadeStart{c}, checkedFor: s.reach(c)}
	if len(e.checkedFor) > 0 {
		e.parents = s.parentsOf(append([]*table{c.parent}, e.checkedFor...))
		s.occurrences = append(s.occurrences, occurrence{s.event, s.groups, e, false})
	}
	s.cascadeFrom(e)
}

// noteChangedRows remembers a table until the end of its group shows whether it has transactions.
func (s *schema) noteChangedRows(t *table) {
	if t.hasDefaultEngine {
		s.ofDefaultEngine = appendNew(s.ofDefaultEngine, t)
	}
}

// commitWithoutXID is for a group that ends with COMMIT. A change of InnoDB would have ended it with an XID event.
func (s *schema) commitWithoutXID() {
	for _, t := range s.ofDefaultEngine {
		s.breakDefinition(t, "it was created with a default engine that is not InnoDB: its rows were changed without a transaction")
	}
}
