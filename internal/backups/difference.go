package backups

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/sqldump"
)

const (
	// The shares of a backup's rows from which their loss is large, or a warning.
	largeShare   = 0.25
	notableShare = 0.1
	// Below these amounts, shares mean little.
	minLostRows  = 100
	minLostBytes = 64 << 10

	maxListed = 5
)

// transientTable matches the names of tables that applications empty as a matter of routine.
var transientTable = regexp.MustCompile(`(?i)(^|_)(sessions?|queues?|tmp|temp)$|(^|_)cache(_|$)`)

// A load of undo or dump --replace leaves these, and the operator is told to drop them.
var (
	ownDatabase = regexp.MustCompile(`^lastwrite_[0-9a-f]{8}_`)
	savedTable  = regexp.MustCompile(`_replaced_[0-9a-f]{8}$`)
)

func isLeftByLoad(t sqldump.TableName) bool {
	return ownDatabase.MatchString(t.Database) || savedTable.MatchString(t.Table)
}

// A difference is what the newest backup of a series lacks of an earlier one.
type difference struct {
	newest, earlier *Backup

	databases []string
	tables    []sqldump.TableName // that are missing from the other databases
	shrunk    []sqldump.TableName // that have less than half their rows

	rows, transientRows loss
	// decline also counts the tables that have lost less than half, and those that have grown.
	decline loss
}

// A loss is the number of rows that the newest backup lacks, and that of a complete backup.
type loss struct{ lost, of int64 }

func (l loss) exceeds(share float64) bool {
	return l.lost >= minLostRows && float64(l.lost) > share*float64(l.of)
}

// differenceOf needs the catalogs of both backups.
func differenceOf(newest, earlier *Backup) *difference {
	now := newest.catalog
	before := earlier.catalog
	d := &difference{newest: newest, earlier: earlier}

	statesDatabases := len(now.databases) > 0 || newest.head.IsOfAll || newest.HasDataFiles()
	d.databases = lists.Where(before.databases, func(name string) bool {
		matters := name == "mysql" || isApplicationDatabase(name) && !ownDatabase.MatchString(name)
		return statesDatabases && matters && !slices.Contains(now.databases, name)
	})

	for _, table := range slices.DeleteFunc(sortedTables(before.rows), isLeftByLoad) {
		had := before.rows[table]
		has, isThere := now.rows[table]
		sum := &d.rows
		if transientTable.MatchString(table.Table) {
			sum = &d.transientRows
		}
		sum.of += had

		_, isInDatabase := slices.BinarySearch(now.databases, table.Database)
		switch {
		case slices.Contains(d.databases, table.Database):
		case !isInDatabase && len(now.databases)+len(before.databases) > 0:
			continue
		case !isThere:
			d.tables = append(d.tables, table)
		case newest.Summary != nil && 2*has < had:
			d.shrunk = append(d.shrunk, table)
		default:
			if sum == &d.rows && newest.Summary != nil && earlier.Summary != nil {
				d.decline.lost += had - has
			}
			continue
		}
		sum.lost += had - has
	}

	var rowsOfNewest int64
	for table, rows := range now.rows {
		if transientTable.MatchString(table.Table) || isLeftByLoad(table) {
			continue
		}
		rowsOfNewest += rows
		if _, isOld := before.rows[table]; !isOld { // the rows of a table that was renamed or split are still there
			d.rows.lost -= rows
		}
	}

	// The earlier run may be the broken one, against which any cleanup would be large.
	d.rows.of = max(d.rows.of, rowsOfNewest)
	d.decline = loss{d.decline.lost + d.rows.lost, d.rows.of}
	return d
}

// isLarge reports whether the difference fails the check for as long as the earlier backup is in the folder.
func (d *difference) isLarge() bool {
	if slices.ContainsFunc(d.databases, d.hadData) || d.rows.exceeds(largeShare) || d.decline.exceeds(largeShare) {
		return true
	}

	// A few rows can hold most of the bytes. A physical backup also shrinks when a table is rebuilt.
	lostBytes := d.earlier.StoredSize - d.newest.StoredSize
	isHalved := d.newest.Summary != nil && formOf(d.newest) == formOf(d.earlier) && lostBytes > max(d.newest.StoredSize, minLostBytes)
	return isHalved && d.rows.lost > 0 && d.transientRows.lost == 0
}

// hadData tells a database that matters from an empty or a scratch one.
func (d *difference) hadData(database string) bool {
	var rows int64
	hasTables := false
	for table, count := range d.earlier.catalog.rows {
		if table.Database == database {
			hasTables = true
			rows += count
		}
	}

	if d.earlier.Summary == nil { // its rows were not counted
		return hasTables
	}
	return database == "mysql" || rows >= minLostRows || float64(rows) > largeShare*float64(d.rows.of)
}

// compareDifferences orders differences by their weight.
func compareDifferences(a, b *difference) int {
	return cmp.Or(cmp.Compare(len(a.databases), len(b.databases)), cmp.Compare(a.rows.lost, b.rows.lost))
}

// notableShrinkage returns the shrunk tables that deserve a warning, the largest loss first.
func (d *difference) notableShrinkage() []sqldump.TableName {
	lostIn := func(table sqldump.TableName) int64 {
		return d.earlier.catalog.rows[table] - d.newest.catalog.rows[table]
	}
	isMostOfBackup := loss{d.transientRows.lost, d.transientRows.of + d.rows.of}.exceeds(0.5)
	isNotable := d.rows.exceeds(notableShare) || d.isLarge()

	tables := lists.Where(d.shrunk, func(table sqldump.TableName) bool {
		if transientTable.MatchString(table.Table) {
			return isMostOfBackup
		}
		// mydumper deletes the file of a table that it could not write, however small.
		isEmptied := d.newest.catalog.rows[table] == 0 && lostIn(table) >= minLostRows
		return isNotable || isEmptied
	})
	slices.SortStableFunc(tables, func(a, b sqldump.TableName) int { return cmp.Compare(lostIn(b), lostIn(a)) })
	return tables
}

// describeDatabases returns "" if none is missing. It adds the names that it quotes.
func (d *difference) describeDatabases(names *analyze.Names) string {
	if len(d.databases) == 0 {
		return ""
	}

	for _, name := range d.databases {
		names.Add(analyze.DatabaseName, name)
	}
	return fmt.Sprintf("%s lacks the %s %s, which %s has; check the job's privileges",
		d.newest.Name, prose.Either(len(d.databases) == 1, "database", "databases"), prose.JoinFirst(d.databases, maxListed), d.earlier.Name)
}

// describeTables returns "" if no table is missing or notably smaller. It adds the names that it quotes.
func (d *difference) describeTables(names *analyze.Names) string {
	quote := func(table sqldump.TableName) string { return quoteTable(table, names) }

	var texts []string
	if len(d.tables) > 0 {
		texts = append(texts, fmt.Sprintf("%s lacks the %s %s, which %s has",
			d.newest.Name, prose.Either(len(d.tables) == 1, "table", "tables"), prose.JoinFirst(lists.Map(d.tables, quote), maxListed), d.earlier.Name))
	}

	if shrunk := d.notableShrinkage(); len(shrunk) > 0 {
		texts = append(texts, d.describeShrinkage(shrunk, names))
	}
	if d.decline.exceeds(largeShare) && !d.rows.exceeds(largeShare) {
		texts = append(texts, fmt.Sprintf("%s has %s fewer than the %s of %s",
			d.newest.Name, prose.Count(d.decline.lost, "row"), prose.Number(d.decline.of), d.earlier.Name))
	}
	return strings.Join(texts, "; ")
}

// describeCleanups returns "" unless tables have lost many rows, and only their names keep that from being a warning.
func (d *difference) describeCleanups(names *analyze.Names) string {
	notable := d.notableShrinkage()
	cleaned := lists.Where(d.shrunk, func(table sqldump.TableName) bool {
		lost := d.earlier.catalog.rows[table] - d.newest.catalog.rows[table]
		return transientTable.MatchString(table.Table) && lost >= minLostRows && !slices.Contains(notable, table)
	})
	if len(cleaned) == 0 {
		return ""
	}
	return d.describeShrinkage(cleaned, names) + "; tables with such names are often emptied, so this is no warning"
}

func (d *difference) describeShrinkage(tables []sqldump.TableName, names *analyze.Names) string {
	texts := lists.Map(tables, func(t sqldump.TableName) string {
		return fmt.Sprintf("%s (%s instead of %s)", quoteTable(t, names), prose.Number(d.newest.catalog.rows[t]), prose.Number(d.earlier.catalog.rows[t]))
	})
	return fmt.Sprintf("%s has less than half the rows of %s in %s", d.newest.Name, d.earlier.Name, prose.JoinFirst(texts, maxListed))
}

func quoteTable(table sqldump.TableName, names *analyze.Names) string {
	names.Add(analyze.DatabaseName, table.Database)
	names.Add(analyze.TableName, table.Table)
	return prose.If(table.Database != "", "%s.", table.Database) + table.Table
}
