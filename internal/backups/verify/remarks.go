package verify

import (
	"fmt"
	"maps"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/backups"
	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/report"
)

func shortList(names []string) string { return prose.JoinFirst(names, 5) }

// Remarks returns the failures, warnings and notes that follow the verdicts in every output.
func (r *Result) Remarks() (remarks []report.Note) {
	add := func(severity analyze.Severity, text string) {
		remarks = append(remarks, report.Note{Severity: severity, Text: text})
	}
	for _, text := range r.otherFailures() {
		add(analyze.Error, text)
	}
	if r.SizesOnly > 0 {
		add(analyze.Warning, "sizes only: the manifest has no digest for "+prose.Number(r.SizesOnly)+" of its "+prose.Count(r.Compared, "file")+
			". Their content was not compared.")
	}
	if r.Backups != nil {
		for _, text := range r.folderNotes() {
			add(analyze.Info, text+".")
		}
	}
	names := map[string][]string{}
	good := lists.Where(r.Nodes, func(n Node) bool { return n.Restorable })
	for _, n := range good {
		for _, caveat := range n.Caveats {
			names[caveat] = append(names[caveat], n.Name)
		}
	}
	for _, caveat := range slices.Sorted(maps.Keys(names)) {
		add(analyze.Info, shortList(names[caveat])+": "+caveat+".")
	}
	if live := lists.Where(good, func(n Node) bool { return n.Live }); len(live) > 0 {
		add(analyze.Info, shortList(lists.Map(live, func(n Node) string { return n.Name }))+": not shut down cleanly. The copy is valid if all files are "+
			"from the same point in time: from a host that is down, or from a snapshot. Files copied one by one from a running server are not a "+
			"backup, even if no error is found.")
	}
	return remarks
}

func (r *Result) folderNotes() (texts []string) {
	folder := r.Backups
	if p := folder.Newest; p != nil && p.Caveat == "" && p.LogFile+p.GTIDs == "" {
		// Its logs may still be on the server, and are needed only after an accident.
		dump := slices.IndexFunc(folder.Entries, func(b report.Backup) bool { return b.Name == p.Backup && b.Kind == string(backups.Dump) })
		text := p.Backup + " records no position in the binary log, so no log can be applied to it"
		if dump >= 0 {
			texts = append(texts, text+"; mariadb-dump and mysqldump need --master-data=2 for that"+logs.PositionCaveat(folder.Entries[dump].Server))
		} else if len(folder.Logs) > 0 {
			texts = append(texts, text)
		}
	}
	if encrypted := r.encryptedSeries(); len(encrypted) > 0 {
		texts = append(texts, shortList(encrypted)+": only the age and size of encrypted backups can be checked without their key"+
			prose.If(!r.AllowsEncrypted, "; --allow-encrypted accepts that"))
	}
	if extras := lists.Where(folder.Series, func(s report.Series) bool { return !r.isRenewed(s) && !s.IsRetired && s.Newest != nil }); len(extras) > 0 {
		texts = append(texts, shortList(lists.Map(extras, func(s report.Series) string { return s.Name }))+
			": no limit on the age applies, because other backups have the same databases. Check another server's backups by themselves")
	}
	if len(folder.Running) > 0 {
		texts = append(texts, "still being written: "+shortList(folder.Running))
	}
	if len(folder.Ignored) > 0 {
		texts = append(texts, "not backups: "+shortList(folder.Ignored))
	}
	return texts
}

// Page returns the document for HTML and Markdown, which draw the backups. Everything else that the terminal prints is among its remarks.
func (r *Result) Page(paths []string) *report.Document {
	folder := *r.Backups
	folder.Paths = paths
	severities := map[string]analyze.Severity{
		report.BackupGood: analyze.Info, report.BackupPassed: analyze.Info, report.BackupBad: analyze.Error, report.BackupUnchecked: analyze.Warning,
	}
	isDrawn := map[string]bool{}
	for _, b := range folder.Entries {
		isDrawn[b.Name] = true
	}
	for _, n := range lists.Where(r.Nodes, func(n Node) bool { return !isDrawn[n.Name] }) {
		verb := prose.Either(n.Verdict == report.BackupPassed, "has", "is")
		folder.Remarks = append(folder.Remarks, report.Note{Severity: severities[n.Verdict], Text: fmt.Sprintf("%s %s %s: %s", n.Name, verb, n.Verdict, n.How)})
	}
	for _, f := range r.Files {
		folder.Remarks = append(folder.Remarks, report.Note{Severity: analyze.Error, Path: f.Path, Text: fmt.Sprint(f.Problem)})
	}
	folder.Remarks = slices.Concat(folder.Remarks, r.alarmNotes(), r.Remarks())
	return &report.Document{Tool: r.Tool, Notes: r.Notes, Backups: &folder}
}
