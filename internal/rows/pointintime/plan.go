// Package pointintime finds a point in archived binary logs, and writes the SQL that takes tables from a backup to that point.
//
// Trace follows all tables through the logs, so that it knows which of them has a selected name at the point, and whether
// anything has changed it that the logs do not hold. The SQL builds the tables in databases of its own, together with those
// that their statements and cascades need. So no client sees an earlier state, and no replayed change reaches a table of the server.
// A missing table then gets its name by RENAME TABLE (publish.go). A live one gets guarded row changes in one transaction (merge.go).
package pointintime

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/internal/rows/replay"
	"github.com/lastwrite/lastwrite/internal/rows/shapes"
	"github.com/lastwrite/lastwrite/internal/rows/tables"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// A Name is that of a table or another object, in its own case.
type Name struct{ Database, Object string }

func (n Name) String() string { return n.Database + "." + n.Object }

func (n Name) folded() ddl.Name { return ddl.NewName(n.Database, n.Object) }

func nameAt(p ddl.Place) Name { return Name{p.Database, p.Object} }

// A Backup is what a backup defines.
type Backup struct {
	Name     string
	Position logs.Offset // zero if no logs are applied
	Tables   []*BackupTable
	Objects  []*Object
	// Databases includes those without tables.
	Databases []string
	// MayBeEmpty means that the selection is a database which exists at the point, with or without tables.
	MayBeEmpty bool
	// CollationOf returns the default of a database as clauses, "" if it is not known or the database does not exist.
	CollationOf func(database string) string
	// IsComplete means that it has all tables, views, triggers and routines of its server.
	IsComplete bool
	// HasTriggers means that it has the triggers of its tables, as far as can be told.
	HasTriggers bool
}

// A BackupTable is a table or a sequence in a backup.
type BackupTable struct {
	Name       Name
	Statements []string // CREATE, and those that add its keys
	IsSequence bool
	// Position is that of its own dump, if the tables come from several. It is not before that of the Backup.
	Position logs.Offset
	// HasRoundedFloats means that it has a FLOAT column, and is in an SQL dump.
	HasRoundedFloats bool
	// HasOtherEngine means that its Fault is only that it is no table of InnoDB.
	HasOtherEngine bool
	// HasZoneColumns means that a stored generated column may depend on the time zone.
	HasZoneColumns bool
	// LacksHistory and IsVersionedByID are about a system-versioned table in an SQL dump.
	LacksHistory, IsVersionedByID bool

	Fault string                      // why its rows cannot be read exactly, as a clause; "" if they can
	Fits  func(*rowlog.TableMap) bool // nil if the types of its columns are not known
}

// An Object is a view, a trigger, a routine or an event.
type Object struct {
	Kind   string // in lower case
	Name   Name
	Table  string // of a trigger
	Create string
	// Script returns the SQL that runs a statement like Create in the current database, under the settings that the object had.
	Script  func(create string) string
	Skipped string // why it cannot be created

	Home        string // the database of the unqualified names in a view, "" for its own
	Alterations string // the SQL of the logged statements that follow its creation
}

// A Plan has the selected tables as of a point.
type Plan struct {
	Point   logs.Offset
	Time    time.Time // of the last transaction, zero if there is none
	Objects []*Object // the selected ones
	// EmptyDatabases are selected as a whole, and have neither tables nor objects.
	EmptyDatabases []string
	// HasOtherServers means that the logs have transactions of several servers, so log_slave_updates was on.
	HasOtherServers bool
	// Foreign are the databases outside of the backup in which statements ran. Their triggers and routines are not known.
	Foreign []string
	// Origin is the server whose live tables an undo or a replacement may change. The caller sets it.
	Origin replay.Origin
	// Later has the statements that an undo leaves, and that may have written rows of the mistake.
	Later shapes.Later
	// KeptSequences are selected, and stay as the server has them. See LeaveOutSequences.
	KeptSequences []Name

	tables     []*table
	unreplayed []*table // see Unreplayed
	runs       []*run   // nil unless it is an undo
	replay     *logs.Replay
	schema     *schema
}

// A Refusal says why the selected tables cannot be reproduced exactly.
type Refusal struct {
	Reasons []string
	// Latest is the last point before the requested one at which they can be, zero if there is none.
	Latest     logs.Offset
	LatestTime time.Time // zero for the position of the backup
	// IsUnknownTable means that a pattern matches no table in the backup or the logs.
	IsUnknownTable bool
	// IsReachable means that a restore of the whole server would have the tables.
	IsReachable bool
	// Exact and Inexact divide the selected tables, if the logs reach the point and the backup cannot supply one of them.
	Exact, Inexact []Name
}

func (r *Refusal) Error() string { return r.Reasons[0] }

// Trace reads the logs. shortfall says why they end before the requested point, "" if they do not.
// Unless reading fails, the error is a *Refusal.
func Trace(ctx context.Context, backup *Backup, replay *logs.Replay, selection *tables.Selection, shortfall string) (*Plan, error) {
	s := newSchema(backup, selection)
	t, shortfall, err := s.trace(ctx, replay, shortfall)
	if err != nil {
		return nil, err
	}

	reasons := s.whyInexact()
	if shortfall != "" {
		reasons = slices.Insert(reasons, 0, shortfall)
	}
	if len(reasons) > 0 {
		isUnknown := s.unmatched() != nil && len(s.departed) == 0 && shortfall == ""
		refusal := &Refusal{Reasons: reasons, Latest: t.latest, LatestTime: t.latestTime, IsUnknownTable: isUnknown}
		if shortfall == "" && s.unmatched() == nil {
			refusal.IsReachable = !t.hasUnread && !s.lacksWrittenTable()
			refusal.Exact, refusal.Inexact = s.divide()
		}
		return nil, refusal
	}

	slices.SortStableFunc(s.selected, func(a, b *table) int { return cmp.Compare(a.number, b.number) })
	plan := t.plan(s.replayed(), replay)
	plan.unreplayed = lists.Where(s.selected, func(t *table) bool { return !slices.Contains(plan.tables, t) })
	plan.Objects = s.selectedObjects()
	plan.EmptyDatabases = s.emptyDatabases(plan.Objects)
	return plan, nil
}

// trace applies the logs. It returns why they end early, which is shortfall unless one is damaged.
func (s *schema) trace(ctx context.Context, replay *logs.Replay, shortfall string) (_ *tracer, whyShort string, _ error) {
	t := &tracer{schema: s, end: s.backup.Position, prepared: map[string]logs.Offset{}}
	t.noteIfExact()
	err := replay.ReadEvents(ctx, t)
	for _, start := range t.prepared {
		s.uncommitted[start] = true
	}

	if damage, isDamage := errors.AsType[*logs.LogError](err); isDamage {
		return t, damage.Text, nil
	}
	return t, shortfall, err
}

func (t *tracer) plan(built []*table, replay *logs.Replay) *Plan {
	return &Plan{Point: t.end, Time: t.endTime, HasOtherServers: t.hasOtherServers, Foreign: t.foreign, tables: built, replay: replay, schema: t.schema}
}

// Unseen returns what statements have written or called in a foreign database, under the names from before the logs.
func (p *Plan) Unseen(database string) []Name {
	return lists.Where(slices.Collect(maps.Keys(p.schema.unseen)), func(n Name) bool { return strings.EqualFold(n.Database, database) })
}

// Tables returns the names of the tables at the point.
func (p *Plan) Tables() []Name { return lists.Map(p.tables, func(t *table) Name { return t.name() }) }

// replayed leaves out the tables of other engines that the backup has under their definition at the point, unless only they were named.
// One of them would otherwise keep an entire database from being restored.
func (s *schema) replayed() []*table {
	rest := lists.Where(s.selected, func(t *table) bool { return t.origin == nil || !t.origin.HasOtherEngine || len(t.changes) > 0 })
	isNamed := func(t *table) bool { return !s.selection.HasDatabase(t.database.name) }
	if len(rest) == 0 && slices.ContainsFunc(s.selected, isNamed) {
		return slices.Clone(s.selected)
	}
	return rest
}

// An UnreplayedTable is selected, and has another engine than InnoDB. The caller writes it as the backup has it, after the others.
type UnreplayedTable struct {
	Name      Name
	IsWritten bool // else the logs have no change of it, and those rows are the ones at the point
}

// Unreplayed follows ReadLater.
func (p *Plan) Unreplayed() []UnreplayedTable {
	return lists.Map(p.unreplayed, func(t *table) UnreplayedTable {
		return UnreplayedTable{t.name(), t.isWritten || p.schema.allBrokenAt > 0}
	})
}

// Origins returns the names in the backup of the tables that are read from it.
func (p *Plan) Origins() (names []Name) {
	needed, _ := needsOf(p.tables)
	for _, t := range needed {
		if t.origin != nil {
			names = append(names, t.origin.Name)
		}
	}
	return names
}

// Rounded returns the tables whose FLOAT values the stage gets with only six digits.
func (p *Plan) Rounded() []Name {
	needed, needs := needsOf(p.tables)
	rounded := lists.Where(needed, func(t *table) bool { return needs[t].rows > 0 && t.hasRoundedFloats() })
	return lists.Map(rounded, func(t *table) Name { return t.name() })
}

func (t *table) hasRoundedFloats() bool { return t.origin != nil && t.origin.HasRoundedFloats }

func (s *schema) unmatched() error {
	if s.backup.MayBeEmpty {
		return nil
	}

	s.selection.Reset()
	for _, t := range s.selected {
		if s.selection.Has(t.name().Database, t.name().Object); s.selection.Unmatched() == nil {
			return nil
		}
	}
	return cmp.Or(s.selection.Unmatched(), errors.New("there is no table"))
}

// whyInexact returns a sentence for each selected table that cannot be reproduced as of now.
func (s *schema) whyInexact() (reasons []string) {
	if err := s.unmatched(); err != nil {
		reasons = append(reasons, err.Error()+" at that point")
		for _, gone := range s.departed[max(0, len(s.departed)-3):] {
			reasons = append(reasons, gone.text)
		}
	}
	for _, t := range s.replayed() {
		if why := whyNotReplayable([]*table{t}); why != "" {
			reasons = append(reasons, fmt.Sprintf("%s: %s", t.name(), why))
		}
	}
	return reasons
}
