// Package backups is the model of a backup folder: the backups and archived binary logs in it, the chains
// that they form, and the newest point to which they can be restored.
package backups

import (
	"cmp"
	"path"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/kit/wallclock"
	"github.com/lastwrite/lastwrite/parse/mysql/mariabackup"
	"github.com/lastwrite/lastwrite/parse/mysql/sqldump"
	"github.com/lastwrite/lastwrite/report"
)

// A Kind is the form of a backup.
type Kind string

// The kinds.
const (
	Full        Kind = "full"
	Incremental Kind = "incremental"
	Dump        Kind = "dump"    // SQL
	Missing     Kind = "missing" // an entry that is named like the backups beside it, and holds none
	Encrypted   Kind = "encrypted"
	Copy        Kind = "copy"   // of a data directory
	Unread      Kind = "unread" // it was not opened, or could not be
)

// A Layout is the way in which a dump is stored.
type Layout int

// The layouts.
const (
	SingleFile    Layout = iota
	TabFiles             // mysqldump --tab
	MydumperFiles        // without the numbers of rows in its metadata
	CountedMydumperFiles
)

// A Backup is the result of one run of a backup tool.
type Backup struct {
	*pathlist.Entry
	Name       string
	Kind       Kind
	Time       wallclock.Time          // when the run ended; if it states none, when its files were last changed
	HasTime    bool                    // the backup states Time
	Server     string                  // version of its source
	Position   mariabackup.LogPosition // as it states it; after Place, in the logs that continue it
	Fault      *pathlist.Defect        // why its file cannot be read to the end, or holds no backup
	StoredSize int64                   // of its file, or of the files in its directory; 0 if it was not measured
	Parent     *Backup
	Verdict    *Verdict // nil until it is verified

	Record  *mariabackup.Record // of a physical backup
	Defects []mariabackup.Defect
	Summary *sqldump.Summary // of a dump that was read
	Series  *Series
	Layout  Layout // of a dump that was read

	EmptyFiles   []string // of a directory of mydumper: the files for rows that have no bytes
	PrintedFiles []string // of --tab: the saved standard output of its job, which is not loaded

	origin     origin
	placement  placement
	loggedTime time.Time // of a dump near a target time: when its logs reached its position; otherwise zero
	progress   *progress // nil if it was not read

	unpacked     []*pathlist.Entry          // the backups in an archive that was only listed; nil until it is opened
	runPath      string                     // see chooseRunPaths
	job          string                     // by its path
	listedTime   wallclock.Time             // of its run, before that was opened
	schedule     string                     // see scheduleOf
	head         sqldump.Head               // of a dump, read or not
	filed        []sqldump.TableName        // the tables after which the files of a dump are named
	catalog      *catalog                   // nil if it was not read
	named        map[sqldump.TableName]bool // see tables
	held         holdings                   // see holdings
	labelled     *label                     // see label
	hollow       *Lack                      // see findHollowDumps
	slot         string                     // see jobRun
	isLinked     bool
	compressions []string // of a dump that was read
}

// A Verdict says whether a backup can be restored with all its data, and why.
type Verdict struct {
	Basis    analyze.Basis
	History  string // Galera's cluster UUID, "" for a standalone server
	Seqno    uint64
	HasSeqno bool
	IsLive   bool   // it is a copy of a server that was not shut down
	Pages    *Pages // of a physical backup; nil if they do not show its position exactly

	Position analyze.Position // of its node, in any family
	Reach    string           // the same in words, for the other families
	Reason   prose.Text       // why it is not good
	Damage   prose.Text       // see Backup.Damage
	Fault    prose.Text       // names the files, where Reason only has the consequence; "" otherwise
}

// Damage returns a clause about the damaged pages that verification has found in the backup or in its bases, "" if it has found none.
func (b *Backup) Damage() string {
	if b.Verdict == nil {
		return ""
	}
	return b.Verdict.Damage
}

// WhyBad returns a clause about the fault in the files of the backup. It is "" unless the outcome is bad.
func (b *Backup) WhyBad() string {
	switch {
	case b.Outcome() != report.BackupBad:
		return ""
	case b.Parent != nil && !b.Parent.IsGood() && b.Parent.WhyBad() != "":
		return "its base " + b.Parent.Name + " cannot be restored: " + b.Parent.WhyBad()
	}
	return cmp.Or(b.Verdict.Damage, b.Verdict.Fault, b.Verdict.Reason)
}

// Loads reports whether the backup was verified, and every premise about its own files holds. That alone is its verdict.
func (b *Backup) Loads() bool { return b.Verdict != nil && b.Verdict.Basis.Holds() }

// IsGood reports whether the backup is a good run of its job: it loads, and is not without the rows that it should have. It may still have a Lack.
func (b *Backup) IsGood() bool { return b.Loads() && b.hollow == nil }

// IsSealed reports whether only the age and the size of the backup can be seen: it is encrypted, or an archive of 7-Zip.
func (b *Backup) IsSealed() bool { return b.Fault != nil && b.Fault.IsLimit && isSealed(b.Entry) }

func isSealed(e *pathlist.Entry) bool {
	is7z := e.Defect != nil && e.Defect.IsLimit && e.LinksTo == "" && path.Ext(e.Path) == ".7z"
	return is7z || e.Signature == source.EncryptedContent
}

// IsPhysical reports whether the backup was written by mariadb-backup or XtraBackup.
func (b *Backup) IsPhysical() bool { return b.Record != nil }

// Compare orders backups by age, the oldest first.
func Compare(a, b *Backup) int {
	lsns := func(b *Backup) []uint64 {
		if b.Record == nil {
			return nil
		}
		return []uint64{b.Record.LastLSN, b.Record.FromLSN}
	}
	return cmp.Or(a.Time.Estimate().Compare(b.Time.Estimate()), slices.Compare(lsns(a), lsns(b)), cmp.Compare(a.Path, b.Path))
}

// HasDataFiles reports whether the backup can be analyzed as a data directory.
func (b *Backup) HasDataFiles() bool { return b.IsPhysical() || b.Kind == Copy }

// IsIntact reports whether it is whole, and its record agrees with its files. That needs no verification.
func (b *Backup) IsIntact() bool { return b.HasDataFiles() && b.Fault == nil && len(b.Defects) == 0 }

// RunPattern returns a key that the backup shares with those whose paths differ in a date.
func (b *Backup) RunPattern() string { return withoutRun(outerPath(b.Entry)) }

// Outcome returns the verdict on the backup, as reports have it. A Lack does not change it.
func (b *Backup) Outcome() string {
	if b.Verdict == nil {
		return report.BackupUnchecked
	}
	return OutcomeOf(b.Verdict.Basis)
}

// OutcomeOf returns good if every premise holds, bad if one is contradicted, and otherwise unchecked.
func OutcomeOf(basis analyze.Basis) string {
	switch {
	case basis.Holds():
		return report.BackupGood
	case len(basis.Texts(analyze.Contradicted)) > 0:
		return report.BackupBad
	}
	return report.BackupUnchecked
}
