// Package choice selects from the list of entries what a command analyzes. Each choice says what it left out, and why.
package choice

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/pipeline"
	"github.com/lastwrite/lastwrite/internal/backups"
	"github.com/lastwrite/lastwrite/internal/backups/verify"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/report"
)

// A Func is one way to choose: All, ForRecovery, ForBundle, Newest or NewestOfEachPath.
type Func func(context.Context, *pathlist.List, Request) (*Choice, error)

// A Request is what the user has asked for.
type Request struct {
	backups.Options
	Texts bool // a single file may be a pasted text
	Check analyze.Options
}

// A Choice is the sources of one analysis.
type Choice struct {
	Inputs  []*pathlist.Input
	Omitted []analyze.OmittedBackup
	// BackupNotes say which backups are nodes, and why others are not.
	BackupNotes []report.Note
	// Verification has the verdicts on the backups that were checked, nil if there are none.
	Verification *verify.Result
	// Undecided says why no backup was chosen for a restore although several fit, nil otherwise.
	Undecided *backups.Refusal
	// Loadable is the point of the only dump that is omitted just because it has no accounts, nil if there is none.
	Loadable *backups.Point

	unreadNote report.Note // see WithdrawUnread
	// Directories is nil unless dumps with files for each table are all that can be restored.
	Directories *Directories
	// Points are those of the backups that have become nodes.
	Points map[*analyze.BackupSet]*backups.Point
	// Skipped is a newer backup that a restore cannot use, nil if there is none or the user has named the older one.
	Skipped *Skip
	// Ignored are the unrelated entries beside members.
	Ignored []string
	// LoneArchive is the path of the only member if it may as well be a backup.
	LoneArchive string
	// BundledUntil is the --until with which a bundle was made.
	BundledUntil string
	// Backups are the names of all that ForRecovery has seen, the newest first, whether it has read them or not. Dumps of Incus are none.
	Backups []string

	folder *backups.Folder   // nil in the zero value
	unread []report.Note     // about what could not be listed
	unused []*pathlist.Entry // archives that gave nothing
	// explained are the inputs that need no note if the analysis finds no node in them.
	explained map[*pathlist.Input]bool
}

// A chooser builds a Choice.
type chooser struct {
	Choice
	Request
	verifier *verify.Verifier

	restore             backups.Resolution        // of a whole server
	unapplied           map[*backups.Point]string // see findUnapplied
	hasStandaloneServer bool                      // as its only member
}

func newChooser(ctx context.Context, list *pathlist.List, r Request) *chooser {
	f := backups.NewFolder(ctx, list, r.Options)
	empty := Choice{Points: map[*analyze.BackupSet]*backups.Point{}, folder: f, explained: map[*pathlist.Input]bool{}}
	return &chooser{Choice: empty, Request: r, verifier: verify.NewVerifier(f, r.Check)}
}

// isNamed reports whether the request refers to an entry, or to something in it.
func (c *chooser) isNamed(_ *pathlist.Entry, name string) bool {
	return slices.ContainsFunc(c.Names, func(wanted string) bool { return pathlist.IsWithin(pathlist.Stem(wanted), name) })
}

// isUsable reports whether a verified backup can be the start of the restore.
func (c *chooser) isUsable(ctx context.Context, b *backups.Backup) bool {
	if c.Target.IsSet() {
		c.folder.Place(ctx, b)
	}
	return c.folder.IsUsable(b)
}

func (c *chooser) note(severity analyze.Severity, where, format string, args ...any) {
	c.BackupNotes = append(c.BackupNotes, report.Note{Severity: severity, Path: where, Text: fmt.Sprintf(format, args...)})
}

// rejectedPath returns the error of the first file of the command line that cannot be opened, and that isAccepted does not select.
func (c *chooser) rejectedPath(isAccepted func(*pathlist.Entry) bool) error {
	for _, e := range c.folder.List.Entries {
		isDirectory := e.IsDir && e.Kind == pathlist.Other
		isText := c.Texts && e.MayBeText()
		isRejected := e.IsArgument() && e.Defect != nil && !isDirectory && !backups.HoldsFacts(e)
		if isRejected && !isText && !isAccepted(e) {
			return e.Defect.Err
		}
	}
	return nil
}

// hasNodes reports whether anything but backups is analyzed.
func (c *chooser) hasNodes() bool {
	return len(c.folder.Members) > 0 || slices.ContainsFunc(c.folder.List.Inputs, func(in *pathlist.Input) bool { return in.Stored != nil })
}

// addBackup makes the backup of a point a node. With an empty name, the analysis names it.
func (c *chooser) addBackup(ctx context.Context, p *backups.Point, name string) (*pathlist.Input, error) {
	in, err := c.folder.Open(ctx, p.Backup, name)
	if err != nil {
		return nil, err
	}
	in.BackupSet = p.BackupSet()
	c.Points[in.BackupSet] = p
	in.BackupSet.IsSelection = name != ""
	in.BackupSet.HasTarget = c.isRequested(p.Backup)
	in.BackupSet.SetObstacle(c.restoreShortfall(p))
	c.Inputs = append(c.Inputs, in)
	return in, nil
}

// finish orders the inputs as their paths were given.
func (c *chooser) finish(ctx context.Context) (*Choice, error) {
	slices.SortStableFunc(c.Inputs, func(a, b *pathlist.Input) int {
		return cmp.Or(cmp.Compare(a.Argument, b.Argument), cmp.Compare(placeOf(a), placeOf(b)))
	})
	c.unread = append(c.unread, c.folder.List.Notes()...)
	return &c.Choice, context.Cause(ctx)
}

func placeOf(in *pathlist.Input) string {
	switch {
	case in.Outer == nil:
		return ""
	case in.Stored != nil:
		return in.Stored.From.Path
	}
	return in.Path()
}

// Notes names what could not be read or recognized. describe says what an input without a node holds.
func (c *Choice) Notes(result *pipeline.Result, describe func(*pathlist.Input) string) []report.Note {
	notes := slices.Clone(c.unread)
	if c.folder != nil {
		notes = append(notes, c.folder.UnreadFacts...)
	}
	for _, e := range c.unused {
		notes = append(notes, report.Note{Severity: pathlist.Severity(e.Path, result), Path: e.Path, Text: "not read: " + e.Defect.Text})
	}
	isEmpty := func(in *pathlist.Input) bool {
		dirs, _ := in.Chosen() // the analysis reports the error
		hasNode := len(dirs) > 0 || in.Stored != nil || in.BackupSet != nil && in.BackupSet.Dump != nil
		return !hasNode && slices.Contains(result.Empty, in.Path()) // the backups of a folder share its path
	}
	isContainer := map[*pathlist.Input]bool{}
	for _, in := range c.Inputs {
		notes = append(notes, in.Notes(len(result.Clusters) > 0)...)
		for outer := in.Outer; outer != nil && !isEmpty(in); outer = outer.Outer {
			isContainer[outer] = true
		}
	}
	for _, in := range c.Inputs {
		if !isEmpty(in) || isContainer[in] || c.explained[in] {
			continue
		}
		note := report.Note{Severity: analyze.Error, Path: in.Path(), Text: describe(in)}
		if in.Outer != nil && in.BackupSet == nil {
			note.Severity = pathlist.Severity(in.Path(), result)
		}
		notes = append(notes, note)
	}
	return notes
}
