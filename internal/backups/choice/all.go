package choice

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/backups"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/internal/repair/repaired"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/report"
)

var errNoBackups = errors.New("--until applies to backups, and the paths have none; for a copy of a data directory, add --backup")

// All gives every backup a verdict, and chooses the members, which get theirs from the analysis.
func All(ctx context.Context, list *pathlist.List, r Request) (*Choice, error) {
	r.IsCheck = true
	c := newChooser(ctx, list, r)
	f := c.folder
	c.verifyAll(ctx)
	judged := slices.Concat(f.Members, entriesOf(f.Backups), entriesOf(f.Absent))
	if err := c.rejectedPath(func(*pathlist.Entry) bool { return len(judged) > 0 }); err != nil {
		return nil, err
	}
	isLeftover := func(e *pathlist.Entry) bool { return e.IsDir && e.IsArgument() } // no other such path is ignored
	hasVerdict := holders(slices.Concat(judged, f.Running, lists.Where(f.Ignored, isLeftover)))
	err := c.addMembers(ctx, func(in *pathlist.Input) bool {
		isUnrelatedFile := len(judged) > 0 && in.Kind() == source.File
		return !hasVerdict[rootOf(in)] && !isUnrelatedFile
	})
	if err = cmp.Or(err, c.requireBackups(), c.recallBundles()); err != nil {
		return nil, err
	}
	c.BackupNotes = nil // the verdicts say more
	c.unused = nil
	if len(f.Members) > 0 && len(f.Backups) == 0 { // else the folder lists them
		ownFiles := []string{repaired.ManifestName, repaired.NotesName, repaired.PlanName, repaired.ScriptName}
		others := lists.Where(f.Ignored, func(e *pathlist.Entry) bool { return !slices.Contains(ownFiles, f.RelativePath(e)) })
		c.Ignored = lists.Map(others, f.RelativePath)
		if len(f.List.Paths) > 1 { // copies of several hosts have the same names
			c.Ignored = lists.Map(others, func(e *pathlist.Entry) string { return e.Path })
		}
	}
	if f.Point != nil && f.Point.Backup.IsPhysical() && c.hasNodes() { // the nodes may roll it forward
		in, err := c.addBackup(ctx, f.Point, f.Point.Backup.Name)
		if err != nil {
			return nil, err
		}
		in.IsVerified = true
	}
	return c.finish(ctx)
}

func (c *chooser) verifyAll(ctx context.Context) {
	f := c.folder
	f.Walk(ctx, c.isNamed, func(b *backups.Backup) bool {
		isGood := c.verifier.Verify(ctx, b)
		b.ReadProgress(ctx)
		return isGood && c.Latest && c.isUsable(ctx, b)
	})
	f.Account(ctx)
	f.FindPoints(ctx, func(*backups.Backup) bool { return true })
	f.FindLateJobs(ctx)
	f.ReadHistory(ctx)
	c.resolveRestore(ctx)
}

// requireBackups reports a target or archived logs without any backup.
func (c *chooser) requireBackups() error {
	f := c.folder
	switch {
	case len(f.Backups) > 0:
	case c.Target.IsSet() && !slices.ContainsFunc(c.Inputs, isBundleOfBackups):
		return errNoBackups
	case len(f.Logs) > 0 && !c.hasNodes():
		const text = "archived binary logs need the backup that they continue; pass it too"
		c.unread = append(c.unread, report.Note{Severity: analyze.Error, Path: f.Logs[0].Path, Text: text})
	}
	return nil
}
