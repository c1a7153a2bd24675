package backups

import (
	"context"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// A definition is what a logged statement or row event has done to a table or a database, if that can explain a difference between backups.
type definition struct {
	at       Offset
	time     time.Time
	lastAt   int64 // differs from the offset only for losesRows
	lastTime time.Time
	name     ddl.Name
	fate     tableFate
}

type tableFate uint8

const (
	startsAnew tableFate = iota // it is created, or another table takes its name
	mayExist                    // CREATE TABLE IF NOT EXISTS, which some applications run at each start
	vanishes                    // it is dropped, or gets another name
	isCleared                   // it still exists, but has lost all rows, or those of some partitions
	losesRows                   // it stands for all deletes from the table in one log
)

// definitions are in the order of the logs.
type definitions []definition

// isAbout takes "" as the table for a database, and as the database for a dump that names none.
func (d definition) isAbout(database, table string) bool {
	name := ddl.NewName(database, table)
	if database == "" {
		return d.name.Object == name.Object
	}
	return d.name == name || d.name == ddl.NewName(database, "") && d.fate == vanishes
}

func (all definitions) has(database, table string, fates ...tableFate) bool {
	return slices.ContainsFunc(all, func(d definition) bool { return d.isAbout(database, table) && slices.Contains(fates, d.fate) })
}

// resets reports whether a statement has discarded the rows of a table, or a part of them whose size is not logged.
func (all definitions) resets(database, table string) bool {
	return all.has(database, table, startsAnew, vanishes, isCleared)
}

// deletesFrom reports whether rows of a table were deleted, however few.
func (all definitions) deletesFrom(database, table string) bool {
	return all.has(database, table, losesRows)
}

// concerns reports whether a statement has created or removed a table.
func (all definitions) concerns(database, table string) bool {
	return all.has(database, table, startsAnew, mayExist, vanishes)
}

// removes goes by the last statement: a table that was dropped and created again belongs in the next backup.
func (all definitions) removes(database, table string) bool {
	for _, d := range slices.Backward(all) {
		if d.isAbout(database, table) && d.fate != losesRows {
			return d.fate == vanishes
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

	finder := definitionFinder{tables: map[uint64]ddl.Name{}}
	firstDelete := map[ddl.Name]int{}
	_, _ = l.walkEvents(ctx, func(e *binlog.Event) { // an unread statement explains nothing
		when := time.Unix(int64(e.Time), 0).UTC()
		for _, d := range finder.add(e) {
			if d.fate == losesRows {
				if at, isKnown := firstDelete[d.name]; isKnown {
					found[at].lastAt, found[at].lastTime = e.Offset, when
					continue
				}
				firstDelete[d.name] = len(found)
			}

			d.at, d.time, d.lastAt, d.lastTime = Offset{l.Name, e.Offset}, when, e.Offset, when
			found = append(found, d)
		}
	}, func(transaction) bool { return true })

	if f.defined != nil {
		f.defined[l] = found
	}
	return found
}

// A definitionFinder reads row events and statements.
type definitionFinder struct {
	tables map[uint64]ddl.Name // of the current transaction
	found  definitions         // reused
}

// add returns the definitions of an event, without their places.
func (f *definitionFinder) add(e *binlog.Event) definitions {
	f.found = f.found[:0]
	switch {
	case e.Type == binlog.XIDType:
		clear(f.tables)
	case e.Type == binlog.TableMapType:
		if m, ok := binlog.ParseTableMap(e); ok {
			f.tables[rowlog.TableID(e)] = ddl.NewName(m.Database, m.Table)
		}
	case rowVerbs[e.Type] == deleteFrom:
		if name, ok := f.tables[rowlog.TableID(e)]; ok {
			f.note(name, losesRows)
		}
	default:
		for _, effect := range effectsOf(e) {
			f.addEffect(effect)
		}
	}
	return f.found
}

func (f *definitionFinder) note(name ddl.Name, fate tableFate) {
	f.found = append(f.found, definition{name: name, fate: fate})
}

// addEffect takes only what is proven: a definition excuses a backup that lacks something, so an unknown effect must not count.
func (f *definitionFinder) addEffect(e ddl.Effect) {
	name := e.Table.Name()
	switch {
	case e.Kind == ddl.Created && e.IsConditional:
		f.note(name, mayExist)
	case e.Kind == ddl.Created:
		f.note(name, startsAnew)
	case e.Kind == ddl.Dropped:
		f.note(name, vanishes)
	case e.Kind == ddl.Renamed:
		f.note(name, vanishes)
		f.note(e.Other.Name(), startsAnew)
	case e.Kind == ddl.Exchanged:
		f.note(name, isCleared)
		f.note(e.Other.Name(), isCleared)
	case e.Kind == ddl.Emptied, e.Kind == ddl.RowsRemoved && e.IsOfPartitions:
		f.note(name, isCleared)
	case e.Kind == ddl.RowsRemoved:
		f.note(name, losesRows)
	}
}

// statementIn returns the statement of a query event, also of a compressed one. ok is false for any other event, and for one that controls a transaction.
func statementIn(e *binlog.Event) (s rowlog.Statement, ok bool) {
	if e.Type != binlog.QueryType && e.Type != binlog.QueryCompressedType {
		return s, false
	}

	plain := *e
	if rowlog.Uncompress(&plain) != nil {
		return s, false
	}
	s, err := rowlog.ParseStatement(&plain)
	control, _ := s.Control()
	return s, err == nil && control == rowlog.NoControl
}

func effectsOf(e *binlog.Event) ddl.EffectList {
	s, ok := statementIn(e)
	if !ok {
		return nil
	}
	return ddl.Effects(string(s.Text), s.Database)
}
