package invocation

import (
	"errors"
	"fmt"
	"io/fs"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/phrase"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/kit/escape"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/report"
)

// InputNotes returns all notes about the inputs: unread files, unused backups and hosts that were not collected.
// incomplete is true if any of these may have held something that mattered.
func (a *Analysis) InputNotes() (notes []report.Note, incomplete bool) {
	notes = append(a.Choice.Notes(a.Result, unrecognised), a.Choice.BackupNotes...)

	denied := slices.ContainsFunc(notes, func(n report.Note) bool { return source.IsDenied(n.Text) })
	for _, p := range a.Result.Problems {
		if !denied || !errors.Is(p.Err, fs.ErrPermission) { // else the file has its note
			notes = append(notes, report.Note{Severity: analyze.Error, Path: p.Path, Text: p.Err.Error()})
		}
	}

	for _, p := range a.Result.UnreadLogs {
		text := "this log could not be read to its end (" + p.Err.Error() + "), so that time is judged without it"
		notes = append(notes, report.Note{Severity: analyze.Warning, Path: p.Path, Text: text})
	}

	const setAside = "an earlier recovery left this directory, so it is not taken for a node. " +
		"To use its data, analyze it in place of the current one"
	for _, p := range a.Result.Aside {
		notes = append(notes, report.Note{Severity: analyze.Warning, Path: p, Text: setAside})
	}

	notes = slices.Concat(notes, a.collectionNotes(), a.memberListNotes())
	return notes, slices.ContainsFunc(notes, func(n report.Note) bool { return n.Severity == analyze.Error })
}

// Problems returns the errors and warnings among the notes. A report has them at its top, and every other
// command prints them, whether it succeeds or not.
func (a *Analysis) Problems() []report.Note {
	notes, _ := a.InputNotes()
	report.SortNotes(notes)
	return lists.Where(notes, func(n report.Note) bool { return n.Severity != analyze.Info })
}

// shownProblems applies --quiet, which keeps only the errors about an entire input or backup.
func (a *Analysis) shownProblems() []report.Note {
	return report.MergedNotes(lists.Where(a.Problems(), func(n report.Note) bool {
		isOfInput := slices.ContainsFunc(a.Inputs, func(in *pathlist.Input) bool { return in.Path() == n.Path })
		isOfBackup := slices.Contains(a.Choice.BackupNotes, n)
		isEssential := n.Severity == analyze.Error && (isOfInput || isOfBackup || len(a.Result.Clusters) == 0)
		return isEssential || !a.Options.Quiet
	}))
}

// PrintProblems starts a screen for people with the problems, as a report does.
func (a *Analysis) PrintProblems(env Env) {
	problems := a.shownProblems()
	for _, n := range problems {
		PrintFolded(env, fmt.Sprintf("%-9s", phrase.Severity(n.Severity)), escape.Text(n.Path+": "+n.Text))
	}
	if len(problems) > 0 {
		fmt.Fprintln(env.Stdout)
	}
}

// LogProblems prints the problems on standard error, for a command whose output may go to a program.
func (a *Analysis) LogProblems(env Env) {
	for _, n := range a.shownProblems() {
		fmt.Fprintf(env.Stderr, "lastwrite: %s: %s\n", escape.Text(n.Path), escape.Text(n.Text))
	}
}

// logVetoes reports each vetoed plan on standard error, whatever the command and its output are.
func (a *Analysis) logVetoes(env Env) {
	for _, c := range a.Result.Clusters {
		if slices.ContainsFunc(c.Plans, func(p analyze.Plan) bool { return p.IsVetoed() }) {
			fmt.Fprintf(env.Stderr, "lastwrite: the audit has vetoed a plan for %s. Please report this bug: lastwrite explain LWX021\n", c.ID)
		}
	}
}

// AcceptPartialInput withdraws the error that the first input has no node, for a command that has found its files there.
func (a *Analysis) AcceptPartialInput() {
	if len(a.Inputs) > 0 {
		a.Result.Empty = slices.DeleteFunc(a.Result.Empty, func(p string) bool { return p == a.Inputs[0].Path() })
	}
}
