package startlog

import (
	"regexp"
	"slices"
)

// A donor's backup program reads a page with a wrong checksum ten times, since the server may be writing it. Each retry names
// the page, and only the final error names the file (xb_fil_cur_read in fil_cur.cc of mariabackup and of XtraBackup).
const backupGivesUp = `failed to read page after \d+ retries\. File (.+) seems to be corrupted`

var (
	abandonedFile = regexp.MustCompile(backupGivesUp)
	retriedPage   = regexp.MustCompile(`Database page corruption detected at page (\d+), retrying`)
	backupRetry   = milestoneLines.Rule(retriedPage.String())
)

// ReportsDamagedPage reports whether a line is the final error of a backup program about a page.
func (q *Quote) ReportsDamagedPage() bool { return abandonedFile.MatchString(q.Text) }

// DamagedPageReport returns the last retry or final error of a backup program, nil if there is none.
func (a *Attempt) DamagedPageReport() *Quote {
	for _, line := range slices.Backward(a.lines) {
		if abandonedFile.MatchString(line.Text) || retriedPage.MatchString(line.Text) {
			return &Quote{Text: Redact(line.Text), File: line.File, Offset: line.Offset, Time: line.Time}
		}
	}
	return nil
}

// lastRetriedPage returns the page of the retry that precedes a final error, "" if there is none.
func lastRetriedPage(before []Line) string {
	const maxLinesBetween = 20 // of other threads
	for _, line := range slices.Backward(before[max(0, len(before)-maxLinesBetween):]) {
		if page := firstGroup(retriedPage, line.Text); page != "" {
			return page
		}
	}
	return ""
}

// BackupCorruptions returns the reports in the log of a backup program. That file outlasts repairs and restarts, so none is current.
func (h *History) BackupCorruptions() []Corruption {
	reports := slices.Clone(h.corruptions)
	for i := range reports {
		reports[i].IsCurrent = false
	}
	return reports
}

// InferCorruptions completes an excerpt of version 0.25.0 or earlier, which has the first retry of each transfer and no final error.
// A write in progress does not hit the same page in three transfers in a row.
func (e *Excerpt) InferCorruptions(h *History) {
	const minTransfers = 3
	retries := slices.DeleteFunc(slices.Clone(h.Last().lines), func(line Line) bool { return !retriedPage.MatchString(line.Text) })
	if len(e.Corruptions) > 0 || len(retries) < minTransfers {
		return
	}

	last := retries[len(retries)-1]
	page := firstGroup(retriedPage, last.Text)
	if slices.ContainsFunc(retries[len(retries)-minTransfers:], func(line Line) bool { return firstGroup(retriedPage, line.Text) != page }) {
		return
	}
	e.Corruptions = []Corruption{{File: last.File, Offset: last.Offset, Page: optionalNumber(page), IsCurrent: true, IsOfTransfer: true}}
}

// DropCuredCorruptions removes the reports of pages that a backup program has read since. It tests the checksum of every page,
// so its success decides where the file could not, as just after a reload.
func (e *Excerpt) DropCuredCorruptions(h *History) {
	isCured := func(c Corruption) bool {
		isLaterBackup := func(line Line) bool {
			return line.milestone == backupCompleted && line.File == c.File && line.Offset > c.Offset
		}
		hasLaterBackup := func(a *Attempt) bool { return slices.ContainsFunc(a.lines, isLaterBackup) }
		return c.Page != nil && !c.IsRechecked && slices.ContainsFunc(h.Attempts, hasLaterBackup)
	}
	e.Corruptions = slices.DeleteFunc(slices.Clone(e.Corruptions), isCured)
}
