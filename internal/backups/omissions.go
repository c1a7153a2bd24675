package backups

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/backups/accepted"
	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/sqldump"
	"github.com/lastwrite/lastwrite/report"
)

// A job can leave something out from its first run on, so that no comparison of its backups shows that. The logs and the foreign keys do.

// holdings are the databases, tables, sequences and views of a dump. The value says that it has all rows.
type holdings map[ddl.Name]bool

// holdings returns nil unless the backup is a dump that was read, and that names its databases.
func (b *Backup) holdings() holdings {
	if b.held != nil || b.Summary == nil || len(b.Summary.DatabaseNames) == 0 {
		return b.held
	}

	b.held = holdings{}
	for _, database := range b.Summary.DatabaseNames {
		b.held[ddl.NewName(database, "")] = true
	}
	for table := range b.Summary.Rows {
		b.held[ddl.NewName(table.Database, table.Table)] = b.Omission(table) == 0
	}
	for _, o := range b.Summary.Objects {
		if o.Kind == sqldump.View || o.Kind == sqldump.Sequence {
			b.held[ddl.NewName(o.Database, o.Table)] = true
		}
	}
	return b.held
}

func (h holdings) lack(n logs.Need) bool {
	hasRows, has := h[n.Place().Name()]
	isOfApplication := n.Database != "" && isApplicationDatabase(n.Database)
	return isOfApplication && (!has || n.IsOfRows && !hasRows)
}

// tablesMissingFrom returns the tables that a later dump lacks, although the replay of the point shows that they existed then.
// That finds a table which the job has left out since its creation.
func (p *Point) tablesMissingFrom(later *Backup) (missing []logs.Need) {
	held := later.holdings()
	for _, s := range p.sightings {
		_, hasDatabase := held[ddl.NewName(s.Database, "")]
		isCovered := hasDatabase || held != nil && later.IsOfWholeServer()
		order, ok := s.Since.Compare(later.offset())
		if ok && order < 0 && isCovered && held.lack(s.Need) {
			missing = append(missing, s.Need)
		}
	}
	return missing
}

// findOmissions names what the logs write or the foreign keys refer to, and no current backup has.
func (f *Folder) findOmissions() {
	current := f.currentBackups()
	isReported := map[string]bool{}
	for _, s := range f.Series {
		if s.Point == nil || s.IsExtra() || s.Point.Backup.holdings() == nil {
			continue
		}

		b := s.Point.Backup
		var written, parents []logs.Need
		for _, n := range slices.Concat(s.Point.Replay.Unmet, analyze.Gather(s.Periods, func(p Period) []logs.Need { return p.unmet })) {
			// Another job's backup does not help a replay on a whole server.
			isStopping := b.IsOfWholeServer() && b.holdings().lack(n)
			if isStopping || current.allLack(n) && !current.isOfOtherJob(b, n) && !isTransient(n, s.Point) {
				written = append(written, n)
			}
		}
		for _, parent := range b.parents() {
			if n := (logs.Need{Database: parent.Database, Table: parent.Table}); current.allLack(n) {
				parents = append(parents, n)
			}
		}

		f.reportOmitted(b, written, isReported, "the logs write")
		f.reportOmitted(b, parents, isReported, "foreign keys refer to")
	}
}

// StatesPosition reports whether a backup names its place in the logs, by a file or by GTIDs.
func (b *Backup) StatesPosition() bool { return b.Position.File != "" || b.StatedGTIDs() != "" }

// findLostPosition warns if a job no longer states the position that connects its dumps with the archived logs.
func (f *Folder) findLostPosition(s *Series) {
	newest := s.LastRun()
	if newest == nil || newest.Summary == nil || newest.StatesPosition() || len(s.logs) == 0 {
		return
	}

	isWitness := func(b *Backup) bool { return b.IsGood() && b.StatesPosition() && f.isAfterBaseline(b) }
	if earlier := lists.First(s.Backups, isWitness); earlier != nil {
		s.Changes.warn(report.Gap, newest.Name+" states no position in the logs, unlike "+earlier.Name+", so no log continues it; check the job's --master-data")
	}
}

// isTransient reports whether the replay drops the database of a need, which then needs no backup.
func isTransient(n logs.Need, p *Point) bool {
	return ownDatabase.MatchString(n.Database) || slices.Contains(p.Replay.Databases, logs.DatabaseChange{Name: n.Database, IsDropped: true})
}

func (b *Backup) parents() (all []sqldump.TableName) {
	for _, child := range sortedTables(b.Summary.Rows) {
		all = append(all, b.Summary.Parents[child]...)
	}
	return all
}

// backupsByDatabase has the newest backup of each series that may be good, under each of its databases in lower case.
type backupsByDatabase map[string][]*Backup

func (f *Folder) currentBackups() backupsByDatabase {
	index := backupsByDatabase{}
	for _, s := range f.Series {
		// A job whose runs have all failed has an alarm of its own.
		b := s.Backups[0]
		if s.Point != nil {
			b = s.Point.Backup
		}
		if s.IsExtra() && !b.HasDataFiles() || b.IsHalf() {
			continue
		}

		if b.holdings() == nil || !b.IsGood() { // a copy of the files has everything, and an unread file may have
			index[""] = append(index[""], b)
			continue
		}
		for _, database := range b.databases() {
			index[strings.ToLower(database)] = append(index[strings.ToLower(database)], b)
		}
	}
	return index
}

func (index backupsByDatabase) allLack(n logs.Need) bool {
	meets := func(b *Backup) bool { return !b.holdings().lack(n) }
	return isApplicationDatabase(n.Database) && len(index[""]) == 0 && !slices.ContainsFunc(index[strings.ToLower(n.Database)], meets)
}

// isOfOtherJob reports whether the database of a need has its own dumps. Only those show whether a table existed at their time.
func (index backupsByDatabase) isOfOtherJob(b *Backup, n logs.Need) bool {
	_, hasDatabase := b.holdings()[ddl.NewName(n.Database, "")]
	return !hasDatabase && len(index[strings.ToLower(n.Database)]) > 0
}

// reportOmitted names the needs that no other text has named. sign says what shows that they exist.
func (f *Folder) reportOmitted(b *Backup, needs []logs.Need, isReported map[string]bool, sign string) {
	changes, known := &b.Series.Changes, f.Accepted(b)
	var facts []accepted.Fact
	var failing, noted []string
	for _, n := range needs {
		fact, text := describeNeed(b, n, &changes.Names)
		if acceptsOmission(known, fact, n) || isReported[fact.Name] || b.hasLost(n) {
			continue
		}
		isReported[fact.Name] = true

		// Other databases may have their backups elsewhere, and a file that the user names may be a dump of some tables.
		if !b.IsOfWholeServer() && (fact.Name == n.Database || b.file().IsArgument()) {
			noted = append(noted, text)
		} else {
			facts, failing = append(facts, fact), append(failing, text)
		}
	}

	if len(noted) > 0 {
		changes.Notes = append(changes.Notes, sign+" "+prose.JoinFirst(noted, maxListed)+", of which there is no backup here")
	}
	if len(failing) > 0 {
		text := sign + " " + prose.JoinFirst(failing, maxListed) + ", which " + b.Name + " lacks; check the options and the privileges of the job"
		changes.warn(report.Gap, text, facts...)
	}
}

// acceptsOmission reports whether the owner has accepted the fact about a need, or has left out its whole database.
func acceptsOmission(known accepted.Facts, fact accepted.Fact, n logs.Need) bool {
	return known.Has(fact) || known.Has(accepted.Fact{Verb: accepted.LeftOut, Name: n.Database})
}

// hasLost reports whether the comparison with earlier backups names the object of a need already.
func (b *Backup) hasLost(n logs.Need) bool {
	return slices.ContainsFunc(b.Series.lacks[b], func(l *Lack) bool {
		return slices.Contains(l.databases, n.Database) || slices.Contains(l.tables, sqldump.TableName{Database: n.Database, Table: n.Table})
	})
}

func describeNeed(b *Backup, n logs.Need, names *analyze.Names) (_ accepted.Fact, text string) {
	fact := accepted.Fact{Verb: accepted.LeftOut, Name: n.Database}
	if _, has := b.holdings()[ddl.NewName(n.Database, "")]; !has {
		names.Add(analyze.DatabaseName, n.Database)
		return fact, "the database " + n.Database
	}

	fact.Name = quoteTable(sqldump.TableName{Database: n.Database, Table: n.Table}, names)
	_, hasDefinition := b.holdings()[n.Place().Name()]
	return fact, prose.Either(hasDefinition, "rows of ", "the table ") + fact.Name
}
