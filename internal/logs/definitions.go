package logs

import (
	"context"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// A Definition is what a logged statement or row event has done to a table or a database, if that can explain a difference between backups.
type Definition struct {
	at        Offset
	Time      time.Time
	lastAt    int64 // differs from the offset only for losesRows
	LastTime  time.Time
	name      ddl.Name
	fate      tableFate
	isProgram bool // a trigger, a routine or an event, whose names are not those of tables
}

type tableFate uint8

const (
	startsAnew tableFate = iota // it is created, or another table takes its name
	mayExist                    // CREATE TABLE IF NOT EXISTS, which some applications run at each start
	vanishes                    // it is dropped, or gets another name
	isCleared                   // it still exists, but has lost all rows, or those of some partitions
	losesRows                   // it stands for all deletes from the table in one log
)

// Definitions are in the order of the logs.
type Definitions []Definition

// isAbout takes "" as the table for a database, and as the database for a dump that names none.
func (d Definition) isAbout(database, table string) bool {
	return !d.isProgram && d.hasName(database, table)
}

func (d Definition) hasName(database, table string) bool {
	name := ddl.NewName(database, table)
	if database == "" {
		return d.name.Object == name.Object
	}
	return d.name == name || d.name == ddl.NewName(database, "") && d.fate == vanishes
}

func (all Definitions) has(database, table string, fates ...tableFate) bool {
	return slices.ContainsFunc(all, func(d Definition) bool { return d.isAbout(database, table) && slices.Contains(fates, d.fate) })
}

// Resets reports whether a statement has discarded the rows of a table, or a part of them whose size is not logged.
func (all Definitions) Resets(database, table string) bool {
	return all.has(database, table, startsAnew, vanishes, isCleared)
}

// DeletesFrom reports whether rows of a table were deleted, however few.
func (all Definitions) DeletesFrom(database, table string) bool {
	return all.has(database, table, losesRows)
}

// Concerns reports whether a statement has created or removed a table.
func (all Definitions) Concerns(database, table string) bool {
	return all.has(database, table, startsAnew, mayExist, vanishes)
}

// Removes goes by the last statement: a table that was dropped and created again belongs in the next backup.
func (all Definitions) Removes(database, table string) bool {
	for _, d := range slices.Backward(all) {
		if d.isAbout(database, table) && d.fate != losesRows {
			return d.fate == vanishes
		}
	}
	return false
}

// RemovesProgram is Removes for a trigger, a routine or an event.
func (all Definitions) RemovesProgram(database, name string) bool {
	for _, d := range slices.Backward(all) {
		if (d.isProgram || d.name.Object == "" && d.fate == vanishes) && d.hasName(database, name) {
			return d.fate == vanishes
		}
	}
	return false
}

// Definitions returns those from one position up to another.
func (r Run) Definitions(ctx context.Context, from, to Offset) (found Definitions) {
	series, first := splitName(from.Log)
	_, last := splitName(to.Log)
	for l := range r.from(ctx, first) {
		if l.series != series || l.number > last {
			break
		}

		found = append(found, lists.Where(l.readDefinitions(ctx), func(d Definition) bool {
			return (l.number > first || d.lastAt >= from.Bytes) && (l.number < last || d.at.Bytes < to.Bytes)
		})...)
	}
	return found
}

// Definitions returns those that the replay applies.
func (r *Replay) Definitions(ctx context.Context) Definitions {
	if len(r.Logs) == 0 {
		return nil
	}
	return Run(r.Logs).Definitions(ctx, Offset{r.Logs[0].Name, r.Start}, Offset{r.End.File, r.End.Offset})
}

// DefinitionsDuring returns those of a period in the logs of any server. to is zero for their end.
func DefinitionsDuring(ctx context.Context, logs []*Log, from, to time.Time) (found Definitions) {
	for _, s := range Sequences(ctx, logs) {
		for _, r := range s.startingWith(s.lastBegunBefore(from)).Runs {
			for l := range r.All(ctx) {
				if !to.IsZero() && l.Created.After(to) {
					break
				}
				found = append(found, l.readDefinitions(ctx)...)
			}
		}
	}
	return lists.Where(found, func(d Definition) bool { return !d.LastTime.Before(from) && (to.IsZero() || !d.Time.After(to)) })
}

// readDefinitions reads a log, once.
func (l *Log) readDefinitions(ctx context.Context) (found Definitions) {
	if l.definitions != nil {
		return *l.definitions
	}

	finder := definitionFinder{tables: map[uint64]ddl.Name{}}
	firstDelete := map[ddl.Name]int{}
	_, _ = l.walkEvents(ctx, func(e *binlog.Event) { // an unread statement explains nothing
		when := time.Unix(int64(e.Time), 0).UTC()
		for _, d := range finder.add(e) {
			if d.fate == losesRows {
				if at, isKnown := firstDelete[d.name]; isKnown {
					found[at].lastAt, found[at].LastTime = e.Offset, when
					continue
				}
				firstDelete[d.name] = len(found)
			}

			d.at, d.Time, d.lastAt, d.LastTime = Offset{l.Name, e.Offset}, when, e.Offset, when
			found = append(found, d)
		}
	}, func(Transaction) bool { return true })

	l.definitions = &found
	return found
}

// A definitionFinder reads row events and statements.
type definitionFinder struct {
	tables map[uint64]ddl.Name // of the current transaction
	found  Definitions         // reused
}

// add returns the definitions of an event, without their places.
func (f *definitionFinder) add(e *binlog.Event) Definitions {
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
		if s, ok := statementIn(e); ok {
			f.addStatement(string(s.Text), s.Database)
		}
	}
	return f.found
}

func (f *definitionFinder) addStatement(text, database string) {
	effects := ddl.Effects(text, database)
	isProgram := false
	if len(effects) == 0 && ddl.IsSchemaChange(text) {
		if s := ddl.Parse(text, database); s.IsStoredProgram() {
			effects, isProgram = s.OnTargets, true
		}
	}

	for _, effect := range effects {
		f.addEffect(effect)
	}
	for i := range f.found {
		f.found[i].isProgram = isProgram
	}
}

func (f *definitionFinder) note(name ddl.Name, fate tableFate) {
	f.found = append(f.found, Definition{name: name, fate: fate})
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
