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

// Remarks returns the failures, warnings and notes that follow the verdicts. The details are the notes that a healthy job has every night.
func (r *Result) Remarks(withDetails bool) (remarks []report.Note) {
	add := func(severity analyze.Severity, texts ...string) {
		for _, text := range texts {
			remarks = append(remarks, report.Note{Severity: severity, Text: text})
		}
	}
	add(analyze.Error, r.otherFailures()...)
	if r.SizesOnly > 0 {
		add(analyze.Warning, "sizes only: the manifest has no digest for "+prose.Number(r.SizesOnly)+" of its "+prose.Count(r.Compared, "file")+
			". Their content was not compared.")
	}
	if r.Backups != nil {
		add(analyze.Info, r.folderNotes(withDetails)...)
	}
	add(analyze.Info, r.nodeNotes(withDetails)...)
	return remarks
}

// nodeNotes has each caveat of the good nodes once, with their names.
func (r *Result) nodeNotes(withDetails bool) (texts []string) {
	// In a folder, the line of each such copy says so.
	explainsLive := withDetails || r.Backups == nil || len(r.Backups.Entries) < len(r.Nodes) || len(r.Backups.Entries) == 1

	names := map[string][]string{}
	var live []string
	for _, n := range lists.Where(r.Nodes, func(n Node) bool { return n.Restorable }) {
		clauses := n.Caveats
		if withDetails {
			clauses = slices.Concat(clauses, n.Details)
		}
		for _, clause := range clauses {
			names[clause] = append(names[clause], n.Name)
		}
		if n.Live && explainsLive {
			live = append(live, n.Name)
		}
	}

	for _, clause := range slices.Sorted(maps.Keys(names)) {
		texts = append(texts, shortList(names[clause])+": "+clause+".")
	}
	if len(live) > 0 {
		texts = append(texts, shortList(live)+": not shut down cleanly. The copy is valid if all files are from the same point in time: from a host that is "+
			"down, or from a snapshot. Files copied one by one from a running server are not a backup, even if no error is found.")
	}
	return texts
}

func (r *Result) folderNotes(withDetails bool) (texts []string) {
	folder := r.Backups
	if text := r.positionNote(); text != "" && (withDetails || len(folder.Logs) > 0) { // then those logs are archived in vain
		texts = append(texts, text)
	}
	if encrypted := r.encryptedSeries(); len(encrypted) > 0 && (withDetails || !r.AllowsEncrypted) {
		texts = append(texts, shortList(encrypted)+": only the age and size of encrypted backups can be checked without their key"+
			prose.If(!r.AllowsEncrypted, "; --allow-encrypted accepts that")+".")
	}

	extras := lists.Where(folder.Series, func(s report.Series) bool { return !r.isRenewed(s) && !s.IsRetired && s.Newest != nil })
	if len(extras) > 0 && withDetails {
		texts = append(texts, shortList(lists.Map(extras, func(s report.Series) string { return s.Name }))+
			": no limit on the age applies, because other backups have the same databases. Check another server's backups by themselves.")
	}

	if len(folder.Running) > 0 {
		texts = append(texts, "still being written: "+shortList(folder.Running)+".")
	}
	if len(folder.Ignored) > 0 {
		texts = append(texts, "not backups: "+shortList(folder.Ignored)+".")
	}
	return texts
}

// positionNote is "" unless no binary log can continue the newest backup, because that has no position.
func (r *Result) positionNote() string {
	p := r.Backups.Newest
	if p == nil || p.Caveat != "" || p.LogFile+p.GTIDs != "" {
		return ""
	}

	text := p.Backup + " records no position in the binary log, so no log can be applied to it"
	b := lists.First(r.Backups.Entries, func(b report.Backup) bool { return b.Name == p.Backup })
	if slices.ContainsFunc(r.Nodes, func(n Node) bool { return n.Name == b.Name && n.isOfTab }) {
		return text + "; with --tab, the position is only in the output of the job, which lastwrite does not use."
	}
	isOfIncus := slices.ContainsFunc(r.Nodes, func(n Node) bool { return n.Name == b.Name && n.System == "cowsql" })
	if b.Kind == string(backups.Dump) && !isOfIncus { // its logs may still be on the server, and are needed only after an accident
		return text + "; mariadb-dump and mysqldump need --master-data=2 for that" + logs.PositionCaveat(b.Server) + "."
	}
	return prose.If(len(r.Backups.Logs) > 0, "%s.", text)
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
	folder.Remarks = slices.Concat(folder.Remarks, r.alarmNotes(), r.Remarks(true))
	return &report.Document{Tool: r.Tool, Notes: r.Notes, Backups: &folder}
}
