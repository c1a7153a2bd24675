package choice

import (
	"context"
	"slices"

	"github.com/lastwrite/lastwrite/internal/backups"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// Databases chooses a dump for each database, where a job writes them to separate files.
type Databases struct {
	// IsForRestore takes the dumps as verify judges them, and follows the logs, if there are any, without a target too.
	IsForRestore bool
	// ReadsAny also reads a dump whose first lines suggest a whole server. It may still lack the accounts.
	ReadsAny bool

	Parts []Database // nil unless the paths have such dumps of one server

	Unread []*backups.Backup // may have further databases
}

// A Database is the choice for one database.
type Database struct {
	Name string
	Tables
	Undecided *backups.Refusal // nil if Tables has a source
	IsDropped bool             // before the point
}

// Choose is a Func.
func (d *Databases) Choose(ctx context.Context, list *pathlist.List, r Request) (*Choice, error) {
	r.ForRows = true
	c := newComparingChooser(ctx, list, r)
	c.verifier.RewritesStatements = !d.IsForRestore
	f := c.folder
	if c.hasNodes() || d.IsForRestore && !d.ReadsAny && !f.MayHaveDumpsOfEachDatabase(ctx) {
		return &c.Choice, nil
	}

	new(Tables).verifyToSource(ctx, c)
	if len(f.Backups) == 1 { // that has spared it the verdict
		c.verifier.Verify(ctx, f.Backups[0])
	}
	if d.IsForRestore && !c.leavesOnlyDatabases() {
		return &c.Choice, context.Cause(ctx)
	}

	isSource := func(b *backups.Backup) bool { return b.IsGood() && !b.IsHalf() && c.isReadable(ctx, b) }
	followsLogs := c.Target.IsSet() || d.IsForRestore && len(f.Logs) > 0 && slices.ContainsFunc(f.Backups, (*backups.Backup).StatesPosition)
	if followsLogs {
		f.FindPoints(ctx, func(b *backups.Backup) bool { return isSource(b) && c.isUsable(ctx, b) })
	} else {
		f.Group()
		c.noteUnappliedLogs()
	}

	for _, p := range f.ResolveEachDatabase(ctx, backups.Need{Accepts: isSource, IgnoresLogs: !followsLogs}) {
		part := Database{Name: p.Database, Undecided: p.Refusal, IsDropped: p.IsDropped}
		part.Dump = p.Point.Backup
		if p.Refusal == nil {
			part.adopt(c, p.Resolution)
			c.noteSkipped(part.Dump)
		}
		if p.Refusal == nil && followsLogs {
			if err := c.refuseMistakeAtTarget(ctx, p.Point); err != nil {
				return nil, err
			}
			part.Point, part.Shortfall = p.Point, c.shortfallOfPart(ctx, p.Point)
		}
		d.Parts = append(d.Parts, part)
	}

	// One dump needs parts only for the page of a restore. A doubt about it is asked as for any other backup.
	sources := lists.Distinct(d.Parts, func(p Database) *backups.Backup { return p.Dump })
	if len(sources) == 1 && (!d.IsForRestore || d.Parts[0].Undecided != nil) {
		d.Parts = nil
	}
	if len(d.Parts) > 0 && !slices.ContainsFunc(f.Backups, c.isChosen) {
		d.Unread = f.UnreadBeside(sources)
	}
	return c.finish(ctx)
}

// leavesOnlyDatabases reports whether the walk has found nothing that can replace a server, and the backup that the user may have named.
func (c *chooser) leavesOnlyDatabases() bool {
	isWhole := func(b *backups.Backup) bool { return b.HasDataFiles() || b.Kind == backups.Dump && b.IsOfWholeServer() }
	hasName := slices.ContainsFunc(c.Names, func(name string) bool { return name != "" })
	return !c.hasNodes() && !slices.ContainsFunc(c.folder.Backups, isWhole) && (!hasName || slices.ContainsFunc(c.folder.Backups, c.isChosen))
}

// shortfallOfPart is shortfall, with the end of the logs as the default target.
func (c *chooser) shortfallOfPart(ctx context.Context, p *backups.Point) string {
	// A dump can be later than all logs, which still continue another one.
	isBeyondLogs := c.Target.IsEnd() && p.Replay.Transactions == 0
	if c.Target.IsSet() && !isBeyondLogs || p.Gap != nil || p.Backup.Position.File == "" {
		return shortfall(ctx, p, c.folder)
	}
	return c.folder.Unapplied(ctx, p)
}
