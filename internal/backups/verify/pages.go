package verify

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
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
