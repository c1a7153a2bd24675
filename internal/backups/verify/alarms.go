package verify

import (
	"cmp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/report"
)

// raise adds an alarm to a series, and to the older keys of the JSON form that list all failures and warnings.
func (r *Result) raise(s *report.Series, a report.Alarm) {
	s.Alarms = append(s.Alarms, a)
	if a.Word == report.BackupBad { // the verdict on the backup fails the check already
		return
	}
	if a.IsWarning {
		s.Warning += prose.If(s.Warning != "", "; ") + a.Text
		return
	}

	s.Verdict, s.Reason = report.BackupBad, cmp.Or(s.Reason, a.Text)
	r.AddUnmet(a.Text)
}

// WarnOf adds an alarm to the series of a name. quoted is the name in its text.
func (r *Result) WarnOf(series, word, text string, quoted analyze.Name) {
	if at := slices.IndexFunc(r.Backups.Series, func(s report.Series) bool { return s.Name == series }); at >= 0 {
		r.raise(&r.Backups.Series[at], report.Alarm{Word: word, Text: text, IsWarning: true})
		r.Backups.Names = append(r.Backups.Names, quoted)
	}
}

// otherFailures returns the texts of Unmet that are no alarm of a series.
func (r *Result) otherFailures() []string {
	isAlarm := map[string]bool{}
	for i := 0; r.Backups != nil && i < len(r.Backups.Series); i++ {
		for _, a := range r.Backups.Series[i].Alarms {
			isAlarm[a.Text] = true
		}
	}
	return slices.DeleteFunc(slices.Clone(r.Unmet), func(text string) bool { return isAlarm[text] })
}

// migrateWarnings makes alarms of the warnings in a bundle that has none.
func (r *Result) migrateWarnings() {
	for i := 0; r.Backups != nil && i < len(r.Backups.Series); i++ {
		if s := &r.Backups.Series[i]; s.Warning != "" && len(s.Alarms) == 0 {
			s.Alarms = []report.Alarm{{Word: report.Doubt, Text: s.Warning, IsWarning: true}}
		}
	}
}

// alarmNotes returns the alarms for a page.
func (r *Result) alarmNotes() (notes []report.Note) {
	for _, s := range r.Backups.Series {
		for _, a := range s.Alarms {
			note := report.Note{Severity: analyze.Error, Text: a.Text + "."}
			if a.IsWarning {
				note.Severity = analyze.Warning
			}
			if len(a.Accept) > 0 {
				note.Text += " To accept that, add to " + s.FactsFile + ": " + strings.Join(a.Accept, " | ")
			}
			notes = append(notes, note)
		}
	}
	return notes
}
