package backups

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/backups/accepted"
	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/frm"
	"github.com/lastwrite/lastwrite/parse/mysql/sqldump"
)

const (
	// largeShare is the share of its rows whose loss changes a backup.
	largeShare = 0.25
	// Below these amounts, shares mean little.
	minLostRows  = 100
	minLostBytes = 64 << 10

	maxListed = 5
)

// A comparison is two backups of a series, and what may explain their differences.
type comparison struct {
	later, earlier *Backup
	past           []*Backup // the earlier one and the runs before it, the newest first
	between        []*Backup // the runs after the earlier one, the newest first
	facts          accepted.Facts
	logged         logs.Definitions
	hasAllLogs     bool // between the two, so a table that they do not remove is still on the server
}

// A difference is what a backup lacks of an earlier one, without an explanation. Its tables have the names of the catalogs.
type difference struct {
	comparison
	databases []string
	missing   []sqldump.TableName // from the other databases
	omitted   []sqldump.TableName // the job has left out their rows, or some
	dropped   []sqldump.TableName // as InnoDB's dictionary shows
	reduced   []sqldump.TableName // they have fewer rows, the largest loss first
	objects   []sqldump.Object
	addedRows int64 // in new tables, which may be split ones
	netLoss   int64 // of rows in the tables that both have

	presumed         []sqldump.TableName // they are absent, and only the contents of the backups explain that
	hasExplainedRows bool
}

// difference needs the catalogs of both backups.
func (c comparison) difference() *difference {
	now, before := c.later.catalog, c.earlier.catalog
	d := &difference{comparison: c}
	isCompared := func(database string) bool {
		_, isThere := slices.BinarySearch(now.databases, database)
		return isThere || len(now.databases)+len(before.databases) == 0
	}

	statesDatabases := len(now.databases) > 0 || c.later.head.IsOfAll || c.later.HasDataFiles()
	d.databases = lists.Where(before.databases, func(name string) bool {
		matters := name == "mysql" || isApplicationDatabase(name)
		return statesDatabases && matters && !slices.Contains(now.databases, name) && !d.explainsAbsentDatabase(name)
	})

	for _, table := range sortedTables(before.rows) {
		if !isLeftByLoad(table) && isCompared(table.Database) {
			d.compareTable(table)
		}
	}
	slices.SortStableFunc(d.reduced, func(a, b sqldump.TableName) int { return cmp.Compare(d.lostIn(b), d.lostIn(a)) })

	for table, rows := range now.rows {
		if _, isOld := before.rows[table]; !isOld && !isLeftByLoad(table) {
			d.addedRows += rows
		}
	}

	if c.later.Summary != nil && c.earlier.Summary != nil {
		d.compareObjects(isCompared)
	}
	return d
}

func (d *difference) compareTable(table sqldump.TableName) {
	_, isThere := d.later.catalog.rows[table]
	before := d.earlier.catalog

	// A good copy of all files has a file for each table in its dictionary. A view has no rows.
	hasAllFiles := d.later.HasDataFiles() && (d.later.Record == nil || !d.later.Record.Partial)
	isView := before.hasData != nil && !before.hasData[table]

	switch {
	case !isThere && d.explainsAbsentTable(table):
	case !isThere && !d.hasAllLogs && d.looksIntended(table):
		d.presumed = append(d.presumed, table)
	case !isThere && hasAllFiles && (before.inDictionary[table] || isView):
		d.dropped = append(d.dropped, table)
	case !isThere:
		d.missing = append(d.missing, table)
	case d.later.Summary == nil || d.earlier.Summary == nil: // rows are counted only in dumps
	case d.lostIn(table) <= 0:
		d.netLoss += d.lostIn(table)
	case d.later.Omission(table) != 0 && d.earlier.Omission(table) == 0:
		if d.hasExplainedRows = true; !d.facts.Has(d.omission(table)) {
			d.omitted = append(d.omitted, table)
		}
	case d.explainsFewerRows(table):
		d.hasExplainedRows = true
	default:
		d.reduced = append(d.reduced, table)
		d.netLoss += d.lostIn(table)
	}
}

func (d *difference) compareObjects(isCompared func(database string) bool) {
	isThere := map[sqldump.Object]bool{}
	for _, o := range d.later.Summary.Objects {
		isThere[sqldump.Object{Kind: o.Kind, TableName: o.TableName}] = true // a trigger keeps its name when its table is renamed
	}

	d.objects = lists.Where(d.earlier.Summary.Objects, func(o sqldump.Object) bool {
		isAbsent := !isThere[sqldump.Object{Kind: o.Kind, TableName: o.TableName}]
		return isAbsent && isCompared(o.Database) && !d.explainsAbsentObject(o)
	})
}

func (d *difference) nameInSQL(table sqldump.TableName) sqldump.TableName {
	if d.earlier.Summary != nil {
		return table
	}
	return sqldump.TableName{Database: frm.NameOfFile(table.Database), Table: frm.NameOfFile(table.Table)}
}

// countedRows returns the rows of the application in a backup.
func (b *Backup) countedRows() (sum int64) {
	for table, rows := range b.catalog.rows {
		if !isLeftByLoad(table) {
			sum += rows
		}
	}
	return sum
}

func (d *difference) lostIn(table sqldump.TableName) int64 {
	return d.earlier.catalog.rows[table] - d.later.catalog.rows[table]
}

// halved returns the tables that have less than half their rows.
func (d *difference) halved() []sqldump.TableName {
	return lists.Where(d.reduced, func(table sqldump.TableName) bool { return d.lostIn(table) > d.later.catalog.rows[table] })
}

// gutted returns the tables whose rows are missed, the largest loss first. Without them, the rest is no large loss.
func (d *difference) gutted() (tables []sqldump.TableName) {
	// The earlier run may be the broken one, against which any cleanup would be large.
	allRows := max(d.earlier.countedRows(), d.later.countedRows())
	isLarge := func(lost int64) bool {
		return lost-d.addedRows >= minLostRows && float64(lost-d.addedRows) > largeShare*float64(allRows)
	}

	var lostInHalved int64
	for _, table := range d.halved() {
		lostInHalved += d.lostIn(table)
	}

	// A few rows can hold most of the bytes.
	lostHalfItsSize := d.earlier.StoredSize-d.later.StoredSize > max(d.later.StoredSize, minLostBytes) && formOf(d.later) == formOf(d.earlier)
	isShrunk := lostHalfItsSize && lostInHalved > d.addedRows && !d.hasExplainedRows
	areHalvedMissed := isLarge(lostInHalved) || isShrunk || d.later.lacksRows()

	rest := d.netLoss
	for _, table := range d.reduced {
		lost, left := d.lostIn(table), d.later.catalog.rows[table]
		isEmptied := lost >= minLostRows && (left == 0 || d.later.mayLoseFiles())
		if lost > left && (areHalvedMissed || isEmptied) || isLarge(rest) {
			tables, rest = append(tables, table), rest-lost
		}
	}
	return tables
}

// lacks returns nothing if the later backup has all that it should. It adds the names that it quotes.
func (d *difference) lacks(names *analyze.Names) []*Lack {
	return lists.Where([]*Lack{d.lackOfData(names), d.lackOfObjects(names)}, func(l *Lack) bool { return l.Text != "" })
}

func (d *difference) lackOfData(names *analyze.Names) *Lack {
	lack := &Lack{Earlier: d.earlier}
	var texts []string
	add := func(text string, tables []sqldump.TableName, factOf func(sqldump.TableName) accepted.Fact) {
		texts = append(texts, text)
		lack.tables = append(lack.tables, lists.Map(tables, d.nameInSQL)...)
		lack.facts = append(lack.facts, lists.Map(tables, factOf)...)
	}

	if len(d.databases) > 0 {
		for _, name := range d.databases {
			names.Add(analyze.DatabaseName, name, d.nameInSQL(sqldump.TableName{Database: name}).Database)
			lack.facts = append(lack.facts, d.drop("database", sqldump.TableName{Database: name}))
		}
		inThem := lists.Where(sortedTables(d.earlier.catalog.rows), func(t sqldump.TableName) bool { return slices.Contains(d.databases, t.Database) })
		texts = append(texts, d.describeAbsent(prose.Verb(len(d.databases), "database", "databases"), d.databases))
		lack.databases, lack.tables, lack.advice = d.databases, lists.Map(inThem, d.nameInSQL), "; check the job's privileges"
	}
	if len(d.missing) > 0 {
		text := d.describeAbsent(prose.Verb(len(d.missing), "table", "tables"), quoteTables(lists.Map(d.missing, d.nameInSQL), names))
		add(text, d.missing, func(table sqldump.TableName) accepted.Fact { return d.drop("table", table) })
	}
	if len(d.omitted) > 0 {
		add(d.describeAbsent("rows of", quoteTables(d.omitted, names)), d.omitted, d.omission)
	}
	if gutted := d.gutted(); len(gutted) > 0 {
		add(d.describeReduced(gutted, names), gutted, d.lastPurge)
		lack.advice += prose.If(d.later.catalog.rows[gutted[0]] == 0, "; if it is often emptied, accept that with may-empty %s", dotted(gutted[0]))
	}

	lack.Text = strings.Join(texts, "; ")
	return lack
}

// objectAdvice names what mariadb-dump and mysqldump need for each kind. Without that, they skip it and end with status 0.
var objectAdvice = map[sqldump.ObjectKind]string{
	sqldump.Trigger: "the privilege TRIGGER", sqldump.Routine: "--routines", sqldump.Event: "--events",
}

func (d *difference) lackOfObjects(names *analyze.Names) *Lack {
	lack := &Lack{Earlier: d.earlier, objects: d.objects}
	var texts, needs []string
	for _, kind := range []sqldump.ObjectKind{sqldump.View, sqldump.Sequence, sqldump.Trigger, sqldump.Routine, sqldump.Event} {
		var quoted []string
		for _, o := range lists.Where(d.objects, func(o sqldump.Object) bool { return o.Kind == kind }) {
			quoted = append(quoted, quoteTable(o.TableName, names))
			lack.facts = append(lack.facts, d.drop(string(kind), o.TableName))
		}
		if len(quoted) == 0 {
			continue
		}

		texts = append(texts, prose.Verb(len(quoted), string(kind), string(kind)+"s")+" "+prose.JoinFirst(quoted, maxListed))
		if need := objectAdvice[kind]; need != "" {
			needs = append(needs, need)
		}
	}

	if len(texts) > 0 {
		lack.Text = fmt.Sprintf("%s lacks the %s, which %s has", d.later.Name, strings.Join(texts, ", and the "), d.earlier.Name)
		lack.advice = prose.If(len(needs) > 0, "; check that the job has %s", prose.Join(needs))
	}
	return lack
}

// notes describes the changes that raise no alarm.
func (d *difference) notes(names *analyze.Names) (texts []string) {
	if len(d.dropped) > 0 {
		text := d.describeAbsent(prose.Verb(len(d.dropped), "table", "tables"), quoteTables(d.dropped, names))
		texts = append(texts, text+"; a copy of the files has every table, so it was dropped or renamed on the server")
	}
	if len(d.presumed) > 0 {
		text := d.describeAbsent(prose.Verb(len(d.presumed), "table", "tables"), quoteTables(d.presumed, names))
		texts = append(texts, text+"; that is taken for a rename or a cleanup")
	}
	if cleaned := lists.Where(d.halved(), func(table sqldump.TableName) bool { return d.lostIn(table) >= minLostRows }); len(cleaned) > 0 {
		texts = append(texts, d.describeReduced(cleaned, names)+"; that is taken for a cleanup")
	}
	return texts
}

func (d *difference) describeAbsent(noun string, quoted []string) string {
	return fmt.Sprintf("%s lacks the %s %s, which %s has", d.later.Name, noun, prose.JoinFirst(quoted, maxListed), d.earlier.Name)
}

func (d *difference) describeReduced(tables []sqldump.TableName, names *analyze.Names) string {
	amount := "less than half the rows of"
	texts := lists.Map(tables, func(t sqldump.TableName) string {
		if d.lostIn(t) <= d.later.catalog.rows[t] {
			amount = "fewer rows than"
		}
		return fmt.Sprintf("%s (%s instead of %s)", quoteTable(t, names), prose.Number(d.later.catalog.rows[t]), prose.Number(d.earlier.catalog.rows[t]))
	})
	return fmt.Sprintf("%s has %s %s in %s", d.later.Name, amount, d.earlier.Name, prose.JoinFirst(texts, maxListed))
}

func quoteTables(tables []sqldump.TableName, names *analyze.Names) []string {
	return lists.Map(tables, func(table sqldump.TableName) string { return quoteTable(table, names) })
}

func quoteTable(table sqldump.TableName, names *analyze.Names) string {
	names.Add(analyze.DatabaseName, table.Database)
	names.Add(analyze.TableName, table.Table)
	return dotted(table)
}

// dotted writes a table or a database.
func dotted(name sqldump.TableName) string {
	return name.Database + prose.If(name.Database != "" && name.Table != "", ".") + name.Table
}
