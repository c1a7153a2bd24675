package backups

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// A definition is a logged statement that creates, empties or removes a table or a database, or deletes rows.
type definition struct {
	at        Offset
	time      time.Time
	lastAt    int64 // differs from the offset only for deletes
	lastTime  time.Time
	name      ddl.Name
	isRemoval bool
	keepsRows bool // CREATE TABLE IF NOT EXISTS, which some applications run at each start
	isDelete  bool // it stands for all deletes from the table in one log
}

// definitions are in the order of the logs.
type definitions []definition

// isAbout takes "" as the table for a database, and as the database for a dump that names none.
func (d definition) isAbout(database, table string) bool {
	name := ddl.NewName(database, table)
	if database == "" {
		return d.name.Object == name.Object
	}
	return d.name == name || d.name == ddl.NewName(database, "") && d.isRemoval
}

// resets reports whether a statement has discarded the rows of a table.
func (all definitions) resets(database, table string) bool {
	return slices.ContainsFunc(all, func(d definition) bool { return d.isAbout(database, table) && !d.keepsRows && !d.isDelete })
}

// deletesFrom reports whether rows of a table were deleted, however few.
func (all definitions) deletesFrom(database, table string) bool {
	return slices.ContainsFunc(all, func(d definition) bool { return d.isAbout(database, table) && d.isDelete })
}

func (all definitions) concerns(database, table string) bool {
	return slices.ContainsFunc(all, func(d definition) bool { return d.isAbout(database, table) && !d.isDelete })
}

// removes goes by the last statement: a table that was dropped and created again belongs in the next backup.
func (all definitions) removes(database, table string) bool {
	for _, d := range slices.Backward(all) {
		if d.isAbout(database, table) && !d.isDelete {
			return d.isRemoval
		}
	}
	return false
}

// definitionsBetween returns the statements that the logs have between two backups. Without positions, their times decide,
// in any zone that they may have.
func (f *Folder) definitionsBetween(ctx context.Context, earlier, later *Backup) definitions {
	f.Place(ctx, earlier)
	f.Place(ctx, later)
	if order, ok := compareOffsets(earlier.offset(), later.offset()); !ok || order > 0 {
		return f.definitionsDuring(ctx, later, earlier.Time.Earliest().Add(-earlier.longestRun()), later.Time.Latest())
	}

	var found definitions
	for _, r := range runsOf(ctx, later.placement.own(f.allLogs(ctx))) {
		found = append(found, f.definitionsInRange(ctx, r, earlier.offset(), later.offset())...)
	}

	// A run from before a reset has the same positions.
	hasResets := slices.ContainsFunc(f.sequences(ctx), func(s *Sequence) bool { return len(s.runs) > 1 })
	return lists.Where(found, func(d definition) bool {
		return !hasResets || !earlier.beganLongAfter(d.lastTime) && !later.endedLongBefore(d.time)
	})
}

// definitionsAfter returns the statements that the logs have after a backup.
func (f *Folder) definitionsAfter(ctx context.Context, b *Backup) definitions {
	if p := b.Series.Point; p != nil && p.Backup == b && b.Position.File != "" {
		if len(p.Replay.databases) == 0 { // the caller asks only for those
			return nil
		}
		return f.definitionsInReplay(ctx, p)
	}
	return f.definitionsDuring(ctx, b, b.Time.Earliest(), time.Time{})
}

// definitionsInReplay returns the statements that a restore of a point applies.
func (f *Folder) definitionsInReplay(ctx context.Context, p *Point) definitions {
	if len(p.Replay.Logs) == 0 {
		return nil
	}
	return f.definitionsInRange(ctx, p.Replay.Logs, Offset{p.Replay.Logs[0].Name, p.Replay.Start}, p.End())
}

func (f *Folder) definitionsInRange(ctx context.Context, r logRun, from, to Offset) (found definitions) {
	series, first := binlog.SplitName(from.Log)
	_, last := binlog.SplitName(to.Log)
	for l := range r.from(ctx, first) {
		if l.series != series || l.number > last {
			break
		}

		found = append(found, lists.Where(f.definitionsIn(ctx, l), func(d definition) bool {
			return (l.number > first || d.lastAt >= from.Bytes) && (l.number < last || d.at.Bytes < to.Bytes)
		})...)
	}
	return found
}

// definitionsDuring reads the logs that may be of the server of a backup. to is zero for their end.
func (f *Folder) definitionsDuring(ctx context.Context, b *Backup, from, to time.Time) (found definitions) {
	for _, s := range Sequences(ctx, b.placement.own(f.allLogs(ctx))) {
		for _, r := range s.startingWith(s.lastBegunBefore(from)).runs {
			for l := range r.from(ctx, 0) {
				if !to.IsZero() && l.Created.After(to) {
					break
				}
				found = append(found, f.definitionsIn(ctx, l)...)
			}
		}
	}
	return lists.Where(found, func(d definition) bool { return !d.lastTime.Before(from) && (to.IsZero() || !d.time.After(to)) })
}

// definitionsIn reads a log, once.
func (f *Folder) definitionsIn(ctx context.Context, l *Log) definitions {
	found, isRead := f.defined[l]
	if isRead {
		return found
	}

	var deletes deleteFinder
	firstDelete := map[ddl.Name]int{}
	_, _ = l.walkEvents(ctx, func(e *binlog.Event) { // an unread statement explains nothing
		when := time.Unix(int64(e.Time), 0).UTC()
		name, isDelete := deletes.add(e)
		if at, isKnown := firstDelete[name]; isDelete && isKnown {
			found[at].lastAt, found[at].lastTime = e.Offset, when
			return
		}

		var added definitions
		if isDelete {
			firstDelete[name] = len(found)
			added = definitions{{name: name, isDelete: true}}
		} else if (e.Type == binlog.QueryType || e.Type == binlog.QueryCompressedType) && !isRowStatement(e) {
			added = definedBy(e)
		}

		for _, d := range added {
			d.at, d.time, d.lastAt, d.lastTime = Offset{l.Name, e.Offset}, when, e.Offset, when
			found = append(found, d)
		}
	}, func(transaction) bool { return true })

	if f.defined != nil {
		f.defined[l] = found
	}
	return found
}

func definedBy(e *binlog.Event) (found definitions) {
	if change := databaseChangeOf(e); change.name != "" {
		return definitions{{name: ddl.NewName(change.name, ""), isRemoval: change.isDropped}}
	}
	s, err := rowlog.ParseStatement(e)
	if err != nil || s.IsBoundary() {
		return nil
	}

	parsed := ddl.Parse(string(s.Text), s.Database)
	isRenamed := parsed.Verb == "RENAME" || parsed.Verb == "ALTER" && len(parsed.Targets) > 1
	changesTables := isRenamed || slices.Contains([]string{"CREATE", "DROP", "TRUNCATE"}, parsed.Verb)
	if !parsed.IsAboutTables() || parsed.IsTemporary || !changesTables {
		return nil
	}

	mayExist := parsed.Verb == "CREATE" && parsed.IsConditional && !parsed.Replaces
	for i, name := range parsed.Targets {
		isOldName := isRenamed && i%2 == 0
		found = append(found, definition{name: name, isRemoval: isOldName || parsed.Verb == "DROP", keepsRows: mayExist})
	}
	return found
}

// A deleteFinder recognizes deletes in row events and in statements.
type deleteFinder struct {
	tables map[uint64]ddl.Name // of the current transaction
}

func (f *deleteFinder) add(e *binlog.Event) (table ddl.Name, isDelete bool) {
	switch {
	case e.Type == binlog.XIDType:
		clear(f.tables)
	case e.Type == binlog.TableMapType:
		if m, ok := binlog.ParseTableMap(e); ok {
			if f.tables == nil {
				f.tables = map[uint64]ddl.Name{}
			}
			f.tables[rowlog.TableID(e)] = ddl.NewName(m.Database, m.Table)
		}
	case strings.HasPrefix(rowVerbs[e.Type], "DELETE"):
		table, isDelete = f.tables[rowlog.TableID(e)]
	case e.Type == binlog.QueryType:
		s, err := rowlog.ParseStatement(e)
		if err == nil && strings.EqualFold(string(s.Text[:min(len(s.Text), len("DELETE"))]), "DELETE") {
			target, verb := ddl.WrittenTable(string(s.Text), s.Database)
			return target.Name(), verb != ""
		}
	}
	return table, isDelete
}
