package verify

import (
	"context"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/mariabackup"
	"github.com/lastwrite/lastwrite/report"
)

// describeDamage returns a clause about the damage that only a check of all pages finds, "" if there is none.
func (e *examination) describeDamage() string {
	refutesPages := func(p analyze.Premise) bool { return p.ID == pagesAreIntact && p.Support == analyze.Contradicted }
	switch {
	case len(e.damagedFiles) > 0:
		return "it has damaged pages in " + shortList(e.damagedFiles)
	case slices.ContainsFunc(e.premises, refutesPages):
		return lists.First(e.premises, refutesPages).Text
	case e.Parent != nil && e.Parent.Damage() != "":
		return "its base " + e.Parent.Name + " is damaged"
	}
	return ""
}

// examineBinaryLogs checks the logs of binlog_storage_engine=innodb. A server recovers with the current one, and refuses to start
// if it reads a damaged page there (measured with MariaDB 12.3.3). Nothing shows that for an earlier log.
func (e *examination) examineBinaryLogs(ctx context.Context, assembly *mariabackup.Assembly) {
	found, err := assembly.CheckBinaryLogs(ctx)
	if err != nil {
		e.leaveOpen(fileIsReadable, "its binary logs could not be checked: "+err.Error())
	}

	for _, d := range found {
		text := fmt.Sprintf("%s has a damaged page at byte %d", d.File, d.Offset)
		if d.File == e.Record.Position.File {
			e.contradict(pagesAreIntact, text+"; a server with binlog_storage_engine=innodb may refuse to start with it", d.File)
		} else {
			e.addCaveat(text + "; the backup does not end in that binary log")
		}
	}
}

// isSkipped reports whether the caller has no use for the table of a file.
func (v *Verifier) isSkipped(file string) bool {
	return v.Options.SkipsTable != nil && v.Options.SkipsTable(file)
}

// LimitToEvidence replaces the verdict "good" if some pages were not read. It is the last change of a result.
func (r *Result) LimitToEvidence() {
	if r.IsDeep {
		return
	}

	for i := range r.Nodes {
		if n := &r.Nodes[i]; n.Verdict == report.BackupGood {
			n.Verdict, n.How = report.BackupPassed, "no fault found, but not all data was read"
		}
	}
	if r.Backups == nil {
		return
	}

	r.Backups.IsShallow = true
	for i := range r.Backups.Entries {
		weaken(&r.Backups.Entries[i].Verdict)
	}
	for i := range r.Backups.Series {
		weaken(&r.Backups.Series[i].Verdict)
	}
}

func weaken(verdict *string) {
	if *verdict == report.BackupGood {
		*verdict = report.BackupPassed
	}
}
