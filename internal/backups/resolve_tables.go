package backups

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/backups/accepted"
	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/frm"
	"github.com/lastwrite/lastwrite/parse/mysql/sqldump"
)

// tables returns the tables of a backup under their names in SQL. The value is false for those that may be views or sequences.
func (b *Backup) tables() map[sqldump.TableName]bool {
	if b.named != nil || b.catalog == nil {
		return b.named
	}

	b.named = map[sqldump.TableName]bool{}
	for name := range b.catalog.rows {
		if b.HasDataFiles() {
			b.named[sqldump.TableName{Database: frm.NameOfFile(name.Database), Table: frm.NameOfFile(name.Table)}] = b.catalog.hasData[name]
		} else {
			b.named[name] = true
		}
	}
	for i := 0; b.Summary != nil && i < len(b.Summary.Sequences); i++ {
		b.named[b.Summary.Sequences[i]] = false
	}
	return b.named
}

// HasTable reports whether a backup that was read has a table that matches.
func (b *Backup) HasTable(matches func(database, table string) bool) bool {
	for name := range b.tables() {
		if matches(name.Database, name.Table) {
			return true
		}
	}
	return false
}

// Omission says which rows of a table the job has left out of a dump.
func (b *Backup) Omission(name sqldump.TableName) sqldump.Omission {
	if b.Summary == nil {
		return 0
	}
	return b.Summary.Omissions[name]
}

// lackedTables returns the tables of which another backup has all rows, and this one does not.
func (b *Backup) lackedTables(other *Backup) []sqldump.TableName {
	lacked := map[sqldump.TableName]int64{}
	for name, isTable := range other.tables() {
		_, has := b.tables()[name]
		_, hasUnqualified := b.tables()[sqldump.TableName{Table: name.Table}]
		isInOther := isTable && other.Omission(name) == 0 && !isLeftByLoad(name)
		if isInOther && (!has && !hasUnqualified || b.Omission(name) != 0) {
			lacked[name] = 0
		}
	}

	// A copy of the files has every table that existed.
	if b.HasDataFiles() && (b.Record == nil || !b.Record.Partial) && b.since(other) > 0 {
		return nil
	}
	return sortedTables(lacked)
}

// missedTables is lackedTables without those that the owner has declared dropped.
func (r *resolver) missedTables(b, other *Backup) []sqldump.TableName {
	facts := r.Accepted(b)
	return lists.Where(b.lackedTables(other), func(table sqldump.TableName) bool {
		ofTable := accepted.Fact{Verb: accepted.Dropped, Kind: "table", Name: dotted(table), Time: other.Time.Reading}
		ofDatabase := accepted.Fact{Verb: accepted.Dropped, Kind: "database", Name: table.Database, Time: other.Time.Reading}
		return b.since(other) < 0 || !facts.Has(ofTable) && !facts.Has(ofDatabase)
	})
}

func (r *resolver) neededOf(names []sqldump.TableName) []sqldump.TableName {
	return lists.Where(names, func(name sqldump.TableName) bool { return r.Tables == nil || r.Tables(name.Database, name.Table) })
}

func (r *resolver) neededIn(b *Backup) []sqldump.TableName {
	return r.neededOf(slices.Collect(maps.Keys(b.tables())))
}

// neededDatabases returns the databases in which some backups have needed tables.
func (r *resolver) neededDatabases(all []*Backup) map[string]bool {
	databases := map[string]bool{}
	for _, name := range analyze.Gather(all, r.neededIn) {
		databases[name.Database] = true
	}
	return databases
}

// relevance selects the backups with a needed table. With logs, its database is enough, because they may create it.
func (r *resolver) relevance(all []*Backup) func(*Backup) bool {
	databases := r.neededDatabases(all)
	return func(b *Backup) bool {
		hasDatabase := slices.ContainsFunc(b.databases(), func(name string) bool { return databases[name] })
		return r.Tables == nil || len(r.neededIn(b)) > 0 || !r.IgnoresLogs && hasDatabase
	}
}

// mayHaveNeededRows reports whether an unusable backup may have the needed tables of the chosen one.
func (r *resolver) mayHaveNeededRows(b, chosen *Backup) bool {
	if b.IsGood() {
		return slices.ContainsFunc(r.neededIn(b), func(name sqldump.TableName) bool { return chosen.tables()[name] })
	}
	databases := r.neededDatabases([]*Backup{chosen})
	return b.Series == chosen.Series || b.head.IsOfAll || slices.ContainsFunc(b.databases(), func(name string) bool { return databases[name] })
}

// lackOf returns the needed data that a candidate lacks, nil if there is none. Within a job, the verdict on the backup decides.
func (r *resolver) lackOf(ctx context.Context, c *candidate, all []*candidate) *Lack {
	if lack := c.Backup.lackAmong(r.Tables); lack != nil {
		r.result.Names.List = append(r.result.Names.List, c.Backup.Series.Changes.Names.List...)
		return lack
	}

	for _, other := range all {
		// The user has to choose between those two, and a table that is newer than a complete run does not spoil it.
		isLaterAndIncomplete := other.Backup.wasComparedWith(c.Backup) && other.Backup.lackAmong(r.Tables) != nil && !c.isAsFarAs(other)
		if c.Backup.wasComparedWith(other.Backup) || isLaterAndIncomplete {
			continue
		}

		for _, table := range r.neededOf(r.missedTables(c.Backup, other.Backup)) {
			if c.Backup.Omission(table) != 0 {
				return r.lackBeside(c, other, table)
			}

			isDefined, isKnown := r.isDefinedBetween(ctx, c, other, table)
			if !isDefined && (isKnown || !c.Backup.supersedes(other.Backup)) {
				return r.lackBeside(c, other, table)
			}
		}
	}
	return nil
}

// firstComplete returns the furthest candidate that has all needed rows.
func (r *resolver) firstComplete(ctx context.Context, furthestFirst []*candidate) (*candidate, *Refusal) {
	// Cascades and replayed statements reach other tables. If several backups lead to the target, one with the whole database is safer.
	databases := r.neededDatabases(lists.Map(furthestFirst, func(c *candidate) *Backup { return c.Backup }))
	wider := *r
	wider.Tables = func(database, _ string) bool { return databases[database] }
	chosen := lists.First(furthestFirst, func(c *candidate) bool { return c.Reached && wider.lackOf(ctx, c, furthestFirst) == nil })
	if chosen == nil {
		chosen = lists.First(furthestFirst, func(c *candidate) bool { return r.lackOf(ctx, c, furthestFirst) == nil })
	}
	if chosen == nil {
		return r.withoutCompleteOne(ctx, furthestFirst)
	}

	for _, skipped := range furthestFirst[:slices.Index(furthestFirst, chosen)] {
		l := r.lackOf(ctx, skipped, furthestFirst)
		if l == nil || r.Tables != nil && chosen.Reached {
			continue
		}

		// If a job has left the table out, or it was dropped, the earlier backup would set all other tables back.
		isExtra := skipped.Backup.isPartOf(chosen.Backup) || skipped.Backup.isPartial()
		if !chosen.isAsFarAs(skipped) && !isExtra {
			r.result.HasCompletePoint = true
			return chosen, refuse([]*candidate{skipped, chosen}, "the newer backup %s", l.Text)
		}
		r.result.Warnings = append(r.result.Warnings, "a newer backup is not used: "+l.Text)
	}

	r.warnOfDroppedTables(ctx, chosen, furthestFirst)
	return chosen, nil
}

// withoutCompleteOne is for candidates that all lack something.
func (r *resolver) withoutCompleteOne(ctx context.Context, furthestFirst []*candidate) (*candidate, *Refusal) {
	first := furthestFirst[0]
	lack := r.lackOf(ctx, first, furthestFirst)
	isOffered := slices.ContainsFunc(furthestFirst, func(c *candidate) bool { return c.Backup == lack.Earlier })

	switch {
	case r.IsNamed(first.Backup) && len(furthestFirst) == 1, lack.Earlier == nil && r.Tables == nil: // a restore then writes no script
		r.result.Warnings = append(r.result.Warnings, lack.Text)
		return first, nil
	case lack.Earlier == nil:
		return nil, refuse([]*candidate{first}, "%s", lack.Text)
	case !isOffered: // it was only listed
		return nil, refuse([]*candidate{first, {Point: &Point{Backup: lack.Earlier}}}, "the newer backup %s", lack.Text)
	}

	remedy := prose.If(r.Tables != nil, "; take each part by itself, with --table DATABASE.TABLE")
	return nil, refuse(furthestFirst, "no backup has all needed tables: %s%s", lack.Text, remedy)
}

// isPartOf reports whether a dump is one by hand of some of the tables that an earlier backup of another series has.
func (b *Backup) isPartOf(earlier *Backup) bool {
	isByHand := b.Kind == Dump && b.Series != earlier.Series && !b.Series.isJob()
	return isByHand && (b.Series.IsExtra() || !haveSameForm(b, earlier))
}

// supersedes reports whether the tables that a backup lacks of another job's are taken for dropped, where no log shows it.
func (b *Backup) supersedes(other *Backup) bool {
	isLaterJob := len(b.Series.Backups) > 1 && !b.Series.IsExtra() && b.since(other) > 0
	return isLaterJob && (b.Series == other.Series || !other.Series.isJob())
}

func (r *resolver) warnOfDroppedTables(ctx context.Context, chosen *candidate, all []*candidate) {
	for _, other := range lists.Where(all, func(other *candidate) bool { return !chosen.Backup.wasComparedWith(other.Backup) }) {
		for _, table := range r.neededOf(r.missedTables(chosen.Backup, other.Backup)) {
			if isDefined, _ := r.isDefinedBetween(ctx, chosen, other, table); !isDefined {
				r.result.Warnings = append(r.result.Warnings, r.lackBeside(chosen, other, table).Text+"; it is taken for dropped")
				return
			}
		}
	}
}

// lackBeside describes a table that another candidate has completely.
func (r *resolver) lackBeside(c, other *candidate, table sqldump.TableName) *Lack {
	parts := map[sqldump.Omission]string{sqldump.FilteredRows: "some rows (--where) of ", sqldump.AllRows: "the rows of "}
	text := fmt.Sprintf("%s lacks %s%s, which %s has", c.Backup.Name, parts[c.Backup.Omission(table)], quoteTable(table, &r.result.Names), other.Backup.Name)
	return &Lack{Text: text, Earlier: other.Backup}
}

// isDefinedBetween reports whether the logs explain why a backup lacks a table of another: they remove it before the backup, or create it afterwards.
func (r *resolver) isDefinedBetween(ctx context.Context, c, other *candidate, table sqldump.TableName) (isDefined, isKnown bool) {
	order, _ := other.Backup.offset().Compare(c.Backup.offset())
	if !c.sharesRunWith(other) || order > 0 {
		isEarlier := order > 0 && c.sharesRunWith(other) || other.Backup.since(c.Backup) > 0
		return isEarlier && !r.IgnoresLogs && c.Replay.Definitions(ctx).Concerns(table.Database, table.Table), false
	}

	if other.followed == nil {
		other.followed = other.Point
		if r.IgnoresLogs {
			other.followed = other.Backup.follow(ctx, other.ownRun(), &logs.Target{}, nil)
		}
	}
	return r.definitionsBetween(ctx, other.Backup, c.Backup).Removes(table.Database, table.Table), other.followed.Gap == nil
}
