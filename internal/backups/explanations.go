package backups

import (
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/internal/backups/accepted"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/sqldump"
)

// A change is explained by the owner, by the logs, by a table with the same columns and rows, or by the history of the table itself.

// A load of undo or dump --replace leaves these, and the operator is told to drop them.
var (
	ownDatabase = regexp.MustCompile(`^lastwrite_[0-9a-f]{8}_`)
	savedTable  = regexp.MustCompile(`_replaced_[0-9a-f]{8}$`)

	// leftoverName has the table that pt-online-schema-change or gh-ost has copied (github/gh-ost go/base/context.go GetOldTableName).
	leftoverName = regexp.MustCompile(`^_(.+?)(?:_\d{14})?_(?:old|new|del|gho)$`)
	// periodInName matches a year with a month or a week, and any day. The table of a whole year is seldom meant to expire.
	periodInName = regexp.MustCompile(`20\d\d(_?[a-zA-Z]?\d{1,2}){1,2}`)
)

func isLeftByLoad(t sqldump.TableName) bool {
	return ownDatabase.MatchString(t.Database) || savedTable.MatchString(t.Table)
}

// drop returns the fact that accepts the absence of something that the earlier backup has.
func (d *difference) drop(kind string, name sqldump.TableName) accepted.Fact {
	return accepted.Fact{Verb: accepted.Dropped, Kind: kind, Name: dotted(d.nameInSQL(name)), Time: d.earlier.Time.Reading}
}

func (d *difference) purge(table sqldump.TableName) accepted.Fact {
	return accepted.Fact{Verb: accepted.Purged, Name: dotted(table), Time: d.earlier.Time.Reading}
}

// lastPurge is purge with the last run that has many more rows, so that the line still holds when the earlier backup has expired.
func (d *difference) lastPurge(table sqldump.TableName) accepted.Fact {
	now := d.later.catalog.rows[table]
	fact := d.purge(table)
	if last := lists.First(d.between, func(b *Backup) bool { return b.catalog.rows[table] > now+now/4 }); last != nil {
		fact.Time = last.Time.Reading
	}
	return fact
}

// isJudgedByLaterRun reports whether a run after the earlier backup has something too. Only the last one with it shows how it was lost.
func (d *difference) isJudgedByLaterRun(has func(*Backup) bool) bool {
	return slices.ContainsFunc(d.between, func(b *Backup) bool { return b.IsGood() && b.schedule == d.earlier.schedule && has(b) })
}

func (d *difference) omission(name sqldump.TableName) accepted.Fact {
	return accepted.Fact{Verb: accepted.LeftOut, Name: dotted(d.nameInSQL(name))}
}

func (d *difference) explainsAbsentDatabase(name string) bool {
	database := sqldump.TableName{Database: name}
	isAccepted := d.facts.Has(d.drop("database", database)) || d.facts.Has(d.omission(database))
	if isAccepted || d.isJudgedByLaterRun(func(b *Backup) bool { return slices.Contains(b.catalog.databases, name) }) {
		return true
	}
	return ownDatabase.MatchString(name) || d.logged.Removes(d.nameInSQL(database).Database, "")
}

func (d *difference) explainsAbsentTable(table sqldump.TableName) bool {
	inSQL := d.nameInSQL(table)
	isLeftOut := d.facts.Has(d.omission(table)) || d.facts.Has(d.omission(sqldump.TableName{Database: table.Database}))
	if isLeftOut || d.facts.Has(d.drop("table", table)) || d.logged.Removes(inSQL.Database, inSQL.Table) {
		return true
	}

	hasTable := func(b *Backup) bool {
		_, has := b.catalog.rows[table]
		return has
	}
	return d.isJudgedByLaterRun(hasTable)
}

// looksIntended reports whether the columns, the rows or the history of an absent table explain its end. Only dumps show those.
func (d *difference) looksIntended(table sqldump.TableName) bool {
	if d.later.Summary == nil || d.earlier.Summary == nil {
		return false
	}
	return d.wasAlwaysEmpty(table) || d.wasRenamed(table) || d.wasLeftover(table) || d.hasExpired(table)
}

func (d *difference) explainsAbsentObject(o sqldump.Object) bool {
	if d.facts.Has(d.drop(string(o.Kind), o.TableName)) || d.facts.Has(d.omission(o.TableName)) {
		return true
	}

	if d.isJudgedByLaterRun(func(b *Backup) bool { return b.Summary != nil && slices.Contains(b.Summary.Objects, o) }) {
		return true
	}

	switch s := d.later.Summary; o.Kind {
	case sqldump.View, sqldump.Sequence:
		_, isTableNow := s.Rows[o.TableName]
		return isTableNow || d.logged.Removes(o.Database, o.Table)
	case sqldump.Trigger: // it goes with its table, whose absence is judged by itself
		if _, hasTable := s.Rows[sqldump.TableName{Database: o.Database, Table: o.On}]; !hasTable {
			return true
		}
	case sqldump.Routine: // MariaDB keeps them in the table mysql.proc
		isRoutine := func(other sqldump.Object) bool { return other.Kind == sqldump.Routine }
		if s.HasUsers && !s.LacksRoutines && strings.Contains(s.Server, "MariaDB") && !slices.ContainsFunc(s.Objects, isRoutine) {
			return true
		}
	}
	return d.logged.RemovesProgram(o.Database, o.Table)
}

func (d *difference) explainsFewerRows(table sqldump.TableName) bool {
	if d.facts.Has(d.purge(table)) || d.facts.Has(accepted.Fact{Verb: accepted.MayEmpty, Name: dotted(table)}) {
		return true
	}
	if d.logged.Resets(table.Database, table.Table) || d.isUsualCount(table) {
		return true
	}

	// A dump in one file has all rows that the server had, so any logged DELETE may be the cause. A directory may have lost a file.
	return !d.later.mayLoseFiles() && (d.hasLoggedDeletes(table, map[sqldump.TableName]bool{}) || d.fluctuates(table))
}

// mayLoseFiles reports whether a run looks the same after a full disk: mydumper deletes the file that it could not write, and --tab marks no end.
func (b *Backup) mayLoseFiles() bool { return b.Layout == MydumperFiles || b.Layout == TabFiles }

// hasLoggedDeletes includes the parents of a table, because the logs do not have the rows that a cascade deletes.
func (d *difference) hasLoggedDeletes(table sqldump.TableName, isVisited map[sqldump.TableName]bool) bool {
	if isVisited[table] || len(d.logged) == 0 {
		return false
	}

	isVisited[table] = true
	if d.logged.DeletesFrom(table.Database, table.Table) || d.logged.Resets(table.Database, table.Table) {
		return true
	}
	return slices.ContainsFunc(d.earlier.Summary.Parents[table], func(parent sqldump.TableName) bool { return d.hasLoggedDeletes(parent, isVisited) })
}

// countsOf returns the rows of a table in the earlier backup and in the runs before it, the newest first, as far back as they have them.
func (d *difference) countsOf(table sqldump.TableName) (counts []int64) {
	for _, b := range d.past {
		rows, has := b.catalog.rows[table]
		if !has || b.Summary == nil || b.Omission(table) != 0 {
			break
		}
		counts = append(counts, rows)
	}
	return counts
}

func (d *difference) wasAlwaysEmpty(table sqldump.TableName) bool {
	counts := d.countsOf(table)
	return len(counts) > 0 && slices.Max(counts) == 0
}

// isUsualCount reports whether half the earlier runs had as few rows as the later one, as with a table for imports.
func (d *difference) isUsualCount(table sqldump.TableName) bool {
	const slack = 10
	now, counts := d.later.catalog.rows[table], d.countsOf(table)
	alike := 0
	for _, rows := range counts {
		if rows <= now+now/4+slack {
			alike++
		}
	}
	return len(counts) > 1 && 2*alike >= len(counts) && counts[0] > 2*now
}

// fluctuates reports whether a table has shrunk before, and has either grown again or lost its oldest rows, as a queue or a cache does.
// A decline alone is no precedent: it may be the same fault.
func (d *difference) fluctuates(table sqldump.TableName) bool {
	counts := d.countsOf(table)
	for i := 1; i+1 < len(counts); i++ {
		before, low, after := counts[i+1], counts[i], slices.Max(counts[:i])
		isRefilled := 2*low < before && 2*low < after
		isReplaced := low < before && low < after && sharedRows(d.past[i+1], table, d.past[i], table) == 0
		if isRefilled || isReplaced {
			return true
		}
	}
	return false
}

// sharedRows returns which share of the first rows of a table in one dump a table in another has too. Rows that repeat count once.
func sharedRows(a *Backup, ofA sqldump.TableName, b *Backup, ofB sqldump.TableName) float64 {
	own := a.Summary.Samples[ofA]
	shared := lists.Where(slices.Compact(slices.Sorted(slices.Values(own))), func(row uint32) bool { return slices.Contains(b.Summary.Samples[ofB], row) })
	return float64(len(shared)) / float64(max(len(own), 1))
}

// wasRenamed reports whether the later backup has a new table with the columns and the rows of one that it lacks.
func (d *difference) wasRenamed(table sqldump.TableName) bool {
	// It may have been altered before or after that. The two runs around its end are the closest to the rename.
	runs := slices.Concat([]*Backup{d.later}, d.between, []*Backup{d.earlier})
	last := slices.IndexFunc(runs, func(b *Backup) bool {
		_, has := b.catalog.rows[table]
		return has
	})
	return d.later.hasTwinOf(d.earlier, table) || last > 0 && runs[last].Summary != nil && runs[last-1].hasTwinOf(runs[last], table)
}

// hasTwinOf reports whether a dump has a new table with the columns and rows of one in an earlier dump.
func (b *Backup) hasTwinOf(earlier *Backup, table sqldump.TableName) bool {
	const minSharedRows = 0.25 // the application goes on to change the rows

	rows := earlier.catalog.rows[table]
	return slices.ContainsFunc(b.tablesOfShape(earlier.Summary.Shapes[table]), func(twin sqldump.TableName) bool {
		_, wasThere := earlier.catalog.rows[twin]
		return !wasThere && 2*b.catalog.rows[twin] >= rows && sharedRows(earlier, table, b, twin) >= minSharedRows
	})
}

// wasLeftover reports whether an online schema change has made a table, as a copy of one that is still there.
// Any other copy may have got rows of its own, which its first rows do not show.
func (d *difference) wasLeftover(table sqldump.TableName) bool {
	m := leftoverName.FindStringSubmatch(table.Table)
	if m == nil {
		return false
	}

	rows, isThere := d.later.catalog.rows[sqldump.TableName{Database: table.Database, Table: m[1]}]
	return isThere && 2*rows >= d.earlier.catalog.rows[table]
}

func (b *Backup) tablesOfShape(shape uint32) []sqldump.TableName {
	if b.Summary == nil || shape == 0 {
		return nil
	}

	if b.catalog.byShape == nil {
		b.catalog.byShape = map[uint32][]sqldump.TableName{}
		for table, own := range b.Summary.Shapes {
			b.catalog.byShape[own] = append(b.catalog.byShape[own], table)
		}
	}
	return b.catalog.byShape[shape]
}

// hasExpired reports whether a table is named after a period, and is older than all tables of its family that are left.
func (d *difference) hasExpired(table sqldump.TableName) bool {
	familyOf := func(t sqldump.TableName) sqldump.TableName {
		return sqldump.TableName{Database: t.Database, Table: periodInName.ReplaceAllString(t.Table, "#")}
	}
	if familyOf(table) == table {
		return false
	}

	younger := 0
	for _, other := range d.later.tablesOfShape(d.earlier.Summary.Shapes[table]) {
		if familyOf(other) != familyOf(table) {
			continue
		} else if other.Table < table.Table {
			return false
		}
		younger++
	}
	return younger > 0
}
