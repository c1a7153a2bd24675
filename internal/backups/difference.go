package backups

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/frm"
	"github.com/lastwrite/lastwrite/parse/mysql/sqldump"
)

const (
	// largeShare is the share of its rows whose loss spoils a backup.
	largeShare = 0.25
	// Below these amounts, shares mean little.
	minLostRows  = 100
	minLostBytes = 64 << 10

	maxListed = 5
)

// transientTable matches the names of tables that applications empty as a matter of routine.
var transientTable = regexp.MustCompile(`(?i)(^|_)(sessions?|queues?|jobs?|tmp|temp)$|(^|_)cache(_|$)`)

// A load of undo or dump --replace leaves these, and the operator is told to drop them.
var (
	ownDatabase = regexp.MustCompile(`^lastwrite_[0-9a-f]{8}_`)
	savedTable  = regexp.MustCompile(`_replaced_[0-9a-f]{8}$`)
)

func isLeftByLoad(t sqldump.TableName) bool {
	return ownDatabase.MatchString(t.Database) || savedTable.MatchString(t.Table)
}

// A difference is what a backup lacks of an earlier one of its series. Its tables have the names of the catalogs.
type difference struct {
	later, earlier *Backup
	logged         logs.Definitions

	databases []string
	missing   []sqldump.TableName // from the other databases
	omitted   []sqldump.TableName // the job has left out their rows, or some
	dropped   []sqldump.TableName // as InnoDB's dictionary shows
	reduced   []sqldump.TableName // they have fewer rows
	addedRows int64               // in new tables, which may be renamed or split ones
	netLoss   int64               // of rows in the tables that both have
}

// differenceOf needs the catalogs of both backups. It leaves out what the logged statements explain.
func differenceOf(later, earlier *Backup, logged logs.Definitions) *difference {
	now, before := later.catalog, earlier.catalog
	d := &difference{later: later, earlier: earlier, logged: logged}

	statesDatabases := len(now.databases) > 0 || later.head.IsOfAll || later.HasDataFiles()
	d.databases = lists.Where(before.databases, func(name string) bool {
		matters := name == "mysql" || isApplicationDatabase(name) && !ownDatabase.MatchString(name)
		inSQL := d.nameInSQL(sqldump.TableName{Database: name})
		return statesDatabases && matters && !slices.Contains(now.databases, name) && !logged.Removes(inSQL.Database, "")
	})

	for _, table := range sortedTables(before.rows) {
		_, isInDatabase := slices.BinarySearch(now.databases, table.Database)
		if !isLeftByLoad(table) && (isInDatabase || len(now.databases)+len(before.databases) == 0) {
			d.compareTable(table)
		}
	}

	for table, rows := range now.rows {
		if _, isOld := before.rows[table]; !isOld && countsRows(table) {
			d.addedRows += rows
		}
	}
	return d
}

func (d *difference) compareTable(table sqldump.TableName) {
	_, isThere := d.later.catalog.rows[table]
	inSQL := d.nameInSQL(table)
	before := d.earlier.catalog

	// A good copy of all files has a file for each table in its dictionary. A view has no rows.
	hasAllFiles := d.later.HasDataFiles() && (d.later.Record == nil || !d.later.Record.Partial)
	isView := before.hasData != nil && !before.hasData[table]

	switch {
	case !isThere && d.logged.Removes(inSQL.Database, inSQL.Table):
	case !isThere && hasAllFiles && (before.inDictionary[table] || isView):
		d.dropped = append(d.dropped, table)
	case !isThere:
		d.missing = append(d.missing, table)
	case d.later.Summary == nil || d.earlier.Summary == nil: // rows are counted only in dumps
	case d.later.Omission(table) != 0 && d.earlier.Omission(table) == 0 && d.lostIn(table) > 0:
		d.omitted = append(d.omitted, table)
	case d.logged.Resets(inSQL.Database, inSQL.Table):
	default:
		if d.lostIn(table) > 0 {
			d.reduced = append(d.reduced, table)
		}
		if countsRows(table) {
			d.netLoss += d.lostIn(table)
		}
	}
}

func (d *difference) nameInSQL(table sqldump.TableName) sqldump.TableName {
	if d.earlier.Summary != nil {
		return table
	}
	return sqldump.TableName{Database: frm.NameOfFile(table.Database), Table: frm.NameOfFile(table.Table)}
}

func countsRows(table sqldump.TableName) bool {
	return !transientTable.MatchString(table.Table) && !isLeftByLoad(table)
}

// countedRows returns the rows of a backup that are not transient.
func (b *Backup) countedRows() (sum int64) {
	for table, rows := range b.catalog.rows {
		if countsRows(table) {
			sum += rows
		}
	}
	return sum
}

func (d *difference) lostIn(table sqldump.TableName) int64 {
	return d.earlier.catalog.rows[table] - d.later.catalog.rows[table]
}

// halved returns the tables that have less than half their rows, the largest loss first.
func (d *difference) halved() []sqldump.TableName {
	tables := lists.Where(d.reduced, func(table sqldump.TableName) bool { return d.lostIn(table) > d.later.catalog.rows[table] })
	slices.SortStableFunc(tables, func(a, b sqldump.TableName) int { return cmp.Compare(d.lostIn(b), d.lostIn(a)) })
	return tables
}

// isLarge takes a number of lost rows. The earlier run may be the broken one, against which any cleanup would be large.
func (d *difference) isLarge(lost int64) bool {
	lost -= d.addedRows
	return lost >= minLostRows && float64(lost) > largeShare*float64(max(d.earlier.countedRows(), d.later.countedRows()))
}

// gutted returns the halved tables whose loss spoils the backup.
func (d *difference) gutted() []sqldump.TableName {
	halved := d.halved()
	counted := lists.Where(halved, countsRows)
	var lost int64
	for _, table := range counted {
		lost += d.lostIn(table)
	}

	// A few rows can hold most of the bytes.
	lostBytes := d.earlier.StoredSize - d.later.StoredSize
	lostHalfItsSize := lostBytes > max(d.later.StoredSize, minLostBytes) && formOf(d.later) == formOf(d.earlier)
	if d.isLarge(lost) || lostHalfItsSize && lost > d.addedRows && len(counted) == len(halved) {
		return counted
	}

	// mydumper deletes the file that it could not write, and --tab marks no end, so their runs look the same after a full disk.
	mayLoseFiles := d.later.Layout == MydumperFiles || d.later.Layout == TabFiles
	return lists.Where(counted, func(table sqldump.TableName) bool {
		isEmptied := d.later.catalog.rows[table] == 0 && !d.logged.DeletesFrom(table.Database, table.Table)
		return (mayLoseFiles || isEmptied) && d.lostIn(table) >= minLostRows
	})
}

// lack returns nil if the later backup has all that it should. It adds the names that it quotes.
func (d *difference) lack(names *analyze.Names) *Lack {
	lack := &Lack{Earlier: d.earlier}
	var texts []string
	add := func(text string, tables []sqldump.TableName) {
		texts = append(texts, text)
		lack.tables = append(lack.tables, lists.Map(tables, d.nameInSQL)...)
	}

	if len(d.databases) > 0 {
		for _, name := range d.databases {
			names.Add(analyze.DatabaseName, name)
		}
		inThem := lists.Where(sortedTables(d.earlier.catalog.rows), func(t sqldump.TableName) bool { return slices.Contains(d.databases, t.Database) })
		add(d.describeAbsent(prose.Verb(len(d.databases), "database", "databases"), d.databases), inThem)
		lack.databases, lack.advice = d.databases, "; check the job's privileges"
	}
	if len(d.missing) > 0 {
		add(d.describeAbsent(prose.Verb(len(d.missing), "table", "tables"), quoteTables(d.missing, names)), d.missing)
	}
	if len(d.omitted) > 0 {
		add(d.describeAbsent("rows of", quoteTables(d.omitted, names)), d.omitted)
	}

	if gutted := d.gutted(); len(gutted) > 0 {
		add(d.describeHalved(gutted, names), gutted)
	} else if d.isLarge(d.netLoss) {
		add(fmt.Sprintf("%s has %s fewer than the %s of %s", d.later.Name, prose.Count(d.netLoss-d.addedRows, "row"),
			prose.Number(d.earlier.countedRows()), d.earlier.Name), lists.Where(d.reduced, countsRows))
	}

	if len(texts) == 0 {
		return nil
	}
	lack.Text = strings.Join(texts, "; ")
	return lack
}

// notes describes the changes that spoil no backup.
func (d *difference) notes(names *analyze.Names) (texts []string) {
	if len(d.dropped) > 0 {
		text := d.describeAbsent(prose.Verb(len(d.dropped), "table", "tables"), quoteTables(d.dropped, names))
		texts = append(texts, text+"; a copy of the files has every table, so it was dropped or renamed on the server")
	}
	if cleaned := lists.Where(d.halved(), func(table sqldump.TableName) bool { return d.lostIn(table) >= minLostRows }); len(cleaned) > 0 {
		texts = append(texts, d.describeHalved(cleaned, names)+"; that is taken for a cleanup")
	}
	return texts
}

func (d *difference) describeAbsent(noun string, quoted []string) string {
	return fmt.Sprintf("%s lacks the %s %s, which %s has", d.later.Name, noun, prose.JoinFirst(quoted, maxListed), d.earlier.Name)
}

func (d *difference) describeHalved(tables []sqldump.TableName, names *analyze.Names) string {
	texts := lists.Map(tables, func(t sqldump.TableName) string {
		return fmt.Sprintf("%s (%s instead of %s)", quoteTable(t, names), prose.Number(d.later.catalog.rows[t]), prose.Number(d.earlier.catalog.rows[t]))
	})
	return fmt.Sprintf("%s has less than half the rows of %s in %s", d.later.Name, d.earlier.Name, prose.JoinFirst(texts, maxListed))
}

func quoteTables(tables []sqldump.TableName, names *analyze.Names) []string {
	return lists.Map(tables, func(table sqldump.TableName) string { return quoteTable(table, names) })
}

func quoteTable(table sqldump.TableName, names *analyze.Names) string {
	names.Add(analyze.DatabaseName, table.Database)
	names.Add(analyze.TableName, table.Table)
	return prose.If(table.Database != "", "%s.", table.Database) + table.Table
}
