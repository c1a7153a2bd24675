package verify

import (
	"cmp"
	"strings"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/report"
)

func (r *Result) withVerdict(verdict string) []Node {
	return lists.Where(r.Nodes, func(n Node) bool { return n.Verdict == verdict })
}

func firstName(nodes []Node) string {
	return nodes[0].Name + prose.If(len(nodes) > 1, " and %d more", len(nodes)-1)
}

func (r *Result) failures() (texts []string) {
	isBroken := func(n Node) bool { return !n.IsIncomplete } // in the verdicts of old bundles, Unmet says what the others lack
	if bad := lists.Where(r.withVerdict(report.BackupBad), isBroken); len(bad) > 0 {
		texts = append(texts, firstName(bad)+" cannot be restored")
	}
	if r.hasGap() {
		texts = append(texts, "the binary logs have a gap")
	}
	if len(r.Files) > 0 {
		texts = append(texts, "files differ from the manifest")
	}
	if len(r.Unmet) > 0 {
		first, _, _ := strings.Cut(r.Unmet[0], ";")
		texts = append(texts, first)
	}
	if len(texts) == 0 && r.failsOnWarning && r.Warnings() > 0 {
		first, _, _ := strings.Cut(r.warnedSeries()[0].Warning, ";")
		texts = append(texts, first)
	}
	return texts
}

// warnedSeries returns the series with a warning.
func (r *Result) warnedSeries() []report.Series {
	if r.Backups == nil {
		return nil
	}
	return lists.Where(r.Backups.Series, func(s report.Series) bool { return s.Warning != "" })
}

// FailOnWarnings lets each warning fail its series, and so the check.
func (r *Result) FailOnWarnings() {
	r.failsOnWarning = true
	r.Restorable = r.Restorable && r.Warnings() == 0
	if r.Backups == nil {
		return
	}

	for i := range r.Backups.Series {
		if s := &r.Backups.Series[i]; s.Warning != "" {
			s.Verdict, s.Reason = report.BackupBad, cmp.Or(s.Reason, s.Warning)
		}
	}
}

// Warnings counts the series with a warning.
func (r *Result) Warnings() int { return len(r.warnedSeries()) }

// Summary returns the verdict on all inputs in one line, for a monitor that shows no more.
func (r *Result) Summary() *report.BackupSummary {
	encrypted := len(r.encryptedSeries())
	switch unchecked := r.withVerdict(report.BackupUnchecked); {
	case len(r.failures()) > 0:
		return &report.BackupSummary{Verdict: report.BackupBad, Text: "FAILED: " + strings.Join(r.failures(), "; ") + "."}
	case len(unchecked) > 0:
		return &report.BackupSummary{Verdict: report.BackupUnchecked, Text: "UNKNOWN: " + firstName(unchecked) + " could not be checked."}
	case !r.Restorable || len(r.Nodes)+encrypted == 0:
		return &report.BackupSummary{Verdict: report.BackupUnchecked, Text: "UNKNOWN: not everything could be read."}
	}
	var parts []string
	count, warnings := prose.Count(len(r.Nodes), "backup"), prose.If(r.Warnings() > 0, ", with %s", prose.Count(r.Warnings(), "warning"))
	if len(r.Nodes) > 0 {
		parts = append(parts, prose.Either(r.IsDeep, count+" can be restored"+warnings, "no fault found in "+count+warnings+", but not all data was read"))
	}
	if encrypted > 0 {
		parts = append(parts, "only the age and size of "+prose.Count(encrypted, "encrypted backup")+" were checked")
	}
	return &report.BackupSummary{Verdict: prose.Either(r.IsDeep, report.BackupGood, report.BackupPassed), Text: "OK: " + strings.Join(parts, "; ") + "."}
}
