package choice

import (
	"context"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/backups"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/report"
)

// Newest chooses for commands that read data: the members, the backups that the request names, and the newest intact
// chain of each job. Nothing is verified, and a damaged backup counts if there is no other, because rows can be read from it.
func Newest(ctx context.Context, list *pathlist.List, r Request) (*Choice, error) {
	return newComparingChooser(ctx, list, r).chooseNewest(ctx, func(chain []*backups.Backup) int { return chain[0].Argument })
}

// NewestOfEachPath is Newest for a comparison: a backup stays a node although another path has an increment of it.
func NewestOfEachPath(ctx context.Context, list *pathlist.List, r Request) (*Choice, error) {
	return newComparingChooser(ctx, list, r).chooseNewest(ctx, func(chain []*backups.Backup) int { return chain[len(chain)-1].Argument })
}

// chooseNewest takes one chain for each job and path. argumentOf says to which path a chain belongs.
func (c *chooser) chooseNewest(ctx context.Context, argumentOf func(chain []*backups.Backup) int) (*Choice, error) {
	f := c.folder
	f.Walk(ctx, func(e *pathlist.Entry, name string) bool { return e.IsArgument() || c.isNamed(e, name) }, func(b *backups.Backup) bool {
		c.link(ctx, b)
		return isIntactChain(b)
	})
	f.Account(ctx)
	return c.openChains(ctx, c.chainEnds(argumentOf), argumentOf)
}

// openChains makes nodes of the members, and of the chains that end with some backups.
func (c *chooser) openChains(ctx context.Context, ends []*backups.Backup, argumentOf func(chain []*backups.Backup) int) (*Choice, error) {
	f := c.folder
	hasFiles := slices.ContainsFunc(f.Backups, (*backups.Backup).HasDataFiles)
	if err := c.rejectedPath(func(e *pathlist.Entry) bool { return hasFiles && e.Kind == pathlist.BinaryLog }); err != nil {
		return nil, err
	}
	f.Release(ends)
	if err := c.addMembers(ctx, c.outsideBackupFolders()); err != nil {
		return nil, err
	}
	c.noteUnread(ends)
	for _, b := range slices.Backward(ends) {
		isPlain := len(ends) == len(f.Backups) && b.Parent == nil && f.IsWholeArgument(b.Entry) && !slices.Contains(c.Names, b.Name)
		in, err := c.addBackup(ctx, &backups.Point{Backup: b}, prose.If(!isPlain, "%s", b.Name))
		if err != nil {
			return nil, err
		}
		in.Argument = argumentOf(b.Chain())
		for _, text := range f.DefectsOf(ctx, b) {
			in.Defects = append(in.Defects, text)
			c.note(analyze.Error, b.Path, "%s", text)
		}
	}
	return c.finish(ctx)
}

func (c *chooser) link(ctx context.Context, b *backups.Backup) {
	c.folder.Link(ctx, b, func(base *backups.Backup) bool {
		c.link(ctx, base)
		return isIntactChain(base)
	})
}

func isIntactChain(b *backups.Backup) bool {
	return b.Chain() != nil && !slices.ContainsFunc(b.Chain(), func(link *backups.Backup) bool { return !link.IsIntact() || link.Damage() != "" })
}

// chainEnds returns the backups that become nodes, the newest first.
func (c *chooser) chainEnds(argumentOf func(chain []*backups.Backup) int) (ends []*backups.Backup) {
	type key struct {
		run      string
		argument int
	}
	isTaken := map[key]bool{}
	readable := lists.Where(c.folder.NewestFirst(), func(b *backups.Backup) bool {
		return b.HasDataFiles() && b.Chain() != nil && (b.Parent == nil || b.IsIntact())
	})
	damaged := lists.Where(readable, func(b *backups.Backup) bool { return !isIntactChain(b) })
	for _, b := range append(lists.Where(readable, isIntactChain), damaged...) {
		k := key{b.Chain()[0].RunPattern(), argumentOf(b.Chain())}
		isOlderCopy := b.Kind == backups.Copy && slices.ContainsFunc(c.membersOf(b.System()), func(m *pathlist.Entry) bool { return m.Argument == b.Argument })
		if slices.Contains(c.Names, b.Name) || !isTaken[k] && !isOlderCopy {
			isTaken[k] = true
			ends = append(ends, b)
		}
	}
	return ends
}

func (c *chooser) membersOf(system string) []*pathlist.Entry {
	return lists.Where(c.folder.Members, func(m *pathlist.Entry) bool { return m.System() == system })
}

// noteUnread names the backups that are newer than all chosen ones and cannot be read, and counts the others.
func (c *chooser) noteUnread(ends []*backups.Backup) {
	severity := analyze.Error
	if c.hasNodes() || slices.ContainsFunc(ends, func(b *backups.Backup) bool { return slices.Contains(c.Names, b.Name) }) {
		severity = analyze.Warning
	}
	used := analyze.Gather(ends, (*backups.Backup).Chain)
	var others []*backups.Backup
	for _, b := range c.folder.NewestFirst() {
		isNewer := len(ends) == 0 || backups.Compare(b, ends[0]) > 0
		switch {
		case slices.Contains(used, b), len(ends) > 0 && slices.Contains(c.damagedAfter(ends[0]), b): // the choice of tables names that one
		case isNewer && b.Fault != nil:
			c.note(severity, b.Path, "this backup was not read: %s", b.Fault.Text)
		case isNewer && len(b.Defects) > 0:
			c.note(severity, b.Path, "this backup was not read: %s", b.Defects[0].Text)
		case isNewer && b.Chain() == nil:
			c.note(severity, b.Path, "this incremental backup was not read: %s", c.folder.WhyNoBase(b).Text)
		default:
			others = append(others, b)
		}
	}
	if len(ends) > 0 {
		severity = analyze.Warning
	}
	if len(others) > 0 {
		c.note(severity, others[0].Path, "this %s was not read%s; lastwrite verify lists all backups",
			prose.Either(others[0].Kind == backups.Dump, "SQL dump", "backup"), prose.If(len(others) > 1, ", nor %s", prose.Count(len(others)-1, "other one")))
		c.unreadNote = c.BackupNotes[len(c.BackupNotes)-1]
	}
}

// WithdrawUnread removes the note that counts the backups which were not read, for a command that goes on to read them.
func (c *Choice) WithdrawUnread() {
	c.BackupNotes = lists.Where(c.BackupNotes, func(n report.Note) bool { return n != c.unreadNote })
}
