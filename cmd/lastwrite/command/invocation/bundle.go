package invocation

import (
	"cmp"
	"encoding/json"
	"path"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/input/bundle"
	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/report"
)

// Bundle collects the evidence of all nodes.
func (a *Analysis) Bundle(redaction string, r *report.Redactor) (*bundle.Bundle, error) {
	b := &bundle.Bundle{Manifest: bundle.Manifest{
		Tool: bundle.Tool(ReportTool()), Redaction: redaction, KeyID: r.KeyID(),
		Nodes: []bundle.Node{}, Notes: []bundle.Note{}, Missing: []string{},
	}}
	m := &b.Manifest
	for i, in := range a.Inputs {
		kept, err := in.Keep(a.Described[i])
		if err != nil {
			return nil, err
		}
		m.Inputs = append(m.Inputs, kept)
	}
	for _, n := range a.Document.Notes {
		if slices.Contains(a.Choice.BackupNotes, n) && a.Choice.Verification != nil {
			m.BackupNotes = append(m.BackupNotes, bundle.Note{Severity: n.Severity, Path: n.Path, Text: n.Text})
		} else {
			m.Notes = append(m.Notes, bundle.Note{Severity: n.Severity, Path: n.Path, Text: n.Text, Kind: cmp.Or(n.Kind, bundle.OtherNote)})
		}
	}
	if len(m.Inputs) == 0 { // there are only verdicts
		m.Inputs = []bundle.Input{{Path: a.Args[0].Path, Kind: string(source.Directory)}}
	}
	m.Omitted = a.Choice.Omitted
	m.LoneArchive = a.Choice.LoneArchive
	m.Host = a.CollectedHostKind()
	m.Uncollected = a.FailedTargets()
	for _, n := range a.Result.Read {
		for _, what := range n.Reading.Missing() {
			m.Missing = append(m.Missing, n.Node.Name+": "+what)
		}
		a.keepHeads(m.Inputs[n.Node.Input].Files, &n)
		node := bundle.Node{System: n.System, Name: n.Node.Name, Input: n.Node.Input, Candidate: n.Candidate, Observed: n.Node.Observed.Stored(false)}
		if err := b.Add(node, r.Value(n.Reading.Evidence(r.Text))); err != nil {
			return nil, err
		}
	}
	m.Excerpts = lists.Map(a.Result.Excerpts, (*analyze.Excerpt).Stored)
	notes := r.Output(m.Notes).([]bundle.Note)
	backupNotes := r.Output(m.BackupNotes).([]bundle.Note)
	*m = r.Value(*m).(bundle.Manifest)
	m.Until = a.until()
	if target, _ := logs.ParseTarget(m.Until, time.UTC); target.IsPosition() { // only a log can be named after its host
		m.Until = r.Text(m.Until)
	}
	m.Notes = notes
	m.BackupNotes = backupNotes
	if a.Choice.Verification == nil {
		return b, nil
	}
	verdicts, err := json.Marshal(r.Output(*a.Choice.Verification))
	m.Verification = verdicts
	return b, err
}

// keepHeads notes by what a host will know the data directory of a node. Without
// that a bundle is still good for everything but a script.
func (a *Analysis) keepHeads(files []bundle.File, n *analyze.ReadNode) {
	dir := path.Join(n.Candidate.Dir, n.Candidate.Data)
	heads, err := HeadsOfInput(a.Inputs[n.Node.Input], dir)
	if err != nil {
		return
	}
	for _, head := range heads {
		i := slices.IndexFunc(files, func(f bundle.File) bool { return f.Path == path.Join(dir, head.Name) })
		if i >= 0 {
			files[i].Head = head.SHA256
		}
	}
}

func Unchanged(name string) string { return name }
