package choice

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/backups"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/sqldump"
)

// Tables chooses the source of some tables. With a target that is a backup and its logs. Without one it is a node,
// or else a backup.
type Tables struct {
	Matches func(database, table string) bool
	// SkipsFile selects the files of the other tables. With nil, no pages are checked.
	SkipsFile func(file string) bool
	// Through is a place after the target, up to which Point continues with the backup of the target. It is zero for none.
	Through logs.Offset
	// NeedsWhole leaves out the dumps of a part of the server. It needs a target.
	NeedsWhole bool
	// Others has tables besides those of Matches, for which Relatives is to name dumps too.
	Others []sqldump.TableName
	// OnlyLists says that no row is read, so that a complete backup can stand in for a newer one without a question.
	OnlyLists bool

	Dump    *backups.Backup // nil unless the source is an SQL dump, which is no input
	Point   *backups.Point  // nil without a target
	Refusal string          // why there is no source
	// Shortfall says why Point is not the target, "" if it is.
	Shortfall string

	Relatives Relatives // zero unless Through is set, and Dump has only a part of its server

	Source  *backups.Point    // at the target, or else the backup itself; nil if the source is a node
	IsNamed bool              // the user has asked for that very backup
	Passed  string            // why the newest run of the source's job is not used, "" if it is, or if Damaged has it
	Damaged []*backups.Backup // the newer backups that were skipped for a damaged page in one of the tables
	Failed  []string          // the databases that the job of Dump writes to other files, none of which is good
	Servers []*pathlist.Entry // the data directories of MariaDB and MySQL that are no backups
}

// Choose is a Func.
func (t *Tables) Choose(ctx context.Context, list *pathlist.List, r Request) (*Choice, error) {
	r.ForRows = true
	c := newComparingChooser(ctx, list, r)
	c.verifier.RewritesStatements = true

	chosen, err := t.choose(ctx, c)
	if t.Dump != nil && !t.IsNamed {
		t.Failed = c.folder.FailedDatabases(ctx, t.Dump)
	}
	return chosen, err
}

func (t *Tables) choose(ctx context.Context, c *chooser) (*Choice, error) {
	if c.Target.IsSet() {
		return t.chooseAtPoint(ctx, c)
	}
	defer c.noteUnappliedLogs()

	f := c.folder
	ofBase := func(chain []*backups.Backup) int { return chain[0].Argument }

	// The rows are then those of a node, and a backup only supplies those of damaged pages.
	if c.hasNodes() && !slices.ContainsFunc(c.Names, func(name string) bool { return name != "" }) {
		chosen, err := c.chooseNewest(ctx, ofBase)
		t.Servers = f.Servers()
		return chosen, err
	}

	t.verifyToSource(ctx, c)
	t.Servers = f.Servers()
	ends := c.chainEnds(ofBase)
	isTablespace := func(e *pathlist.Entry) bool { return path.Ext(e.Path) == ".ibd" }
	hasTableFiles := c.hasNodes() || len(ends) == 0 && slices.ContainsFunc(f.List.Entries, isTablespace)
	if hasTableFiles && !slices.ContainsFunc(f.Backups, c.isChosen) {
		return c.openChains(ctx, ends, ofBase)
	}

	resolved := t.resolveWithoutLogs(ctx, c, ends)
	switch {
	case resolved.Refusal != nil && (!t.OnlyLists || !resolved.HasCompletePoint):
		return nil, resolved.Refusal
	case resolved.Point == nil:
		if b := lists.First(f.NewestFirst(), func(b *backups.Backup) bool { return b.Kind == backups.Dump && b.IsDir }); b != nil && len(ends) == 0 {
			c.verifier.Verify(ctx, b)
			t.Refusal = whyNoDirectory(b)
			return &c.Choice, nil
		}
		return c.openChains(ctx, ends, ofBase)
	}

	b := resolved.Point.Backup
	t.adopt(c, resolved)
	if b.Kind == backups.Dump {
		t.Dump = b
		return &c.Choice, context.Cause(ctx)
	}

	// The backups in other paths stay, because they may have the rows of damaged pages.
	ends = lists.Where(ends, func(other *backups.Backup) bool { return other == b || ofBase(other.Chain()) != ofBase(b.Chain()) })
	return c.openChains(ctx, ends, func(chain []*backups.Backup) int {
		if chain[len(chain)-1] == b && !c.hasNodes() {
			return 0
		}
		return ofBase(chain)
	})
}

// resolveWithoutLogs chooses among the dumps and some chains. A damaged backup counts if there is no other, because rows can be read from it.
func (t *Tables) resolveWithoutLogs(ctx context.Context, c *chooser, ends []*backups.Backup) backups.Resolution {
	f := c.folder
	hasOwnChain := slices.ContainsFunc(ends, func(b *backups.Backup) bool { return b.Chain()[0].Argument == 0 })
	readable := lists.Where(f.Backups, func(b *backups.Backup) bool {
		isSource := slices.Contains(ends, b) && (!hasOwnChain || b.Chain()[0].Argument == 0 || c.isChosen(b))
		return isSource || b.Kind == backups.Dump && !b.IsDir
	})
	f.Group()

	// A good backup of other tables must not hide the only one that has these.
	if having := lists.Where(readable, func(b *backups.Backup) bool { return b.HasTable(t.Matches) || c.isChosen(b) }); len(having) > 0 {
		readable = having
	}
	if good := lists.Where(readable, func(b *backups.Backup) bool { return b.IsGood() && !b.IsRowsOnly() || c.isChosen(b) }); len(good) > 0 {
		readable = good
	}
	return f.Resolve(ctx, backups.Need{Tables: t.Matches, IgnoresLogs: true, Accepts: func(b *backups.Backup) bool { return slices.Contains(readable, b) }})
}

func (t *Tables) adopt(c *chooser, resolved backups.Resolution) {
	t.Source, t.IsNamed = resolved.Point, c.folder.IsNamed(resolved.Point.Backup)
	c.noteResolution(resolved)
	t.noteDamage(c, resolved.Point.Backup)
	if t.Passed = c.describePassed(resolved, t.Matches); t.Passed != "" {
		c.note(analyze.Warning, resolved.Point.Backup.Path, "%s", t.Passed)
	}
}

func (c *chooser) noteUnappliedLogs() {
	if len(c.folder.Logs) > 0 && !c.hasNodes() {
		c.note(analyze.Warning, c.folder.Logs[0].Directory(), "the binary logs were not applied; for a later state, add --until")
	}
}

func (c *chooser) isChosen(b *backups.Backup) bool { return slices.Contains(c.Names, b.Name) }

// verifyToSource verifies each job back to the first backup that can supply rows.
func (t *Tables) verifyToSource(ctx context.Context, c *chooser) {
	f := c.folder
	t.checkNeededPages(c)
	isWanted := func(e *pathlist.Entry, name string) bool {
		return e.IsArgument() && !c.Target.IsSet() || c.isNamed(e, name)
	}
	f.Walk(ctx, isWanted, func(b *backups.Backup) bool {
		if f.IsAlone(b) && !c.Target.IsSet() { // there is nothing to choose, and a pipe can be read only once
			c.link(ctx, b)
			return true
		}
		if f.IsAlone(b) {
			c.verifier.Options.Deep = false
		}
		return c.verifier.Verify(ctx, b) && c.isUsable(ctx, b) && c.isReadable(ctx, b)
	})
	t.acceptDamageAsLastResort(ctx, c)
	f.Account(ctx)
}

func (c *chooser) isReadable(ctx context.Context, b *backups.Backup) bool {
	if b.Kind == backups.Dump {
		return !b.IsDir
	}
	return b.IsGood() && (b.Kind != backups.Incremental || len(c.folder.DefectsOf(ctx, b)) == 0) // else its base and more logs may do
}

func whyNoDirectory(b *backups.Backup) string {
	return b.Path + " has its own files for each table, which dump does not read; " + backups.LoadOfDirectory + rowsFromSpare
}

const rowsFromSpare = "\nto get rows from there into the live tables, run mariadb-dump on the spare server, and give its file to lastwrite dump --put-back"

func (t *Tables) chooseAtPoint(ctx context.Context, c *chooser) (*Choice, error) {
	f := c.folder
	isReadable := func(b *backups.Backup) bool { return c.isReadable(ctx, b) }
	t.verifyToSource(ctx, c)
	if err := c.requireBackups(); err != nil {
		return nil, cmp.Or(c.rejectedPath(func(e *pathlist.Entry) bool { return e.Kind == pathlist.BinaryLog }), err)
	}
	hasChoice := slices.ContainsFunc(f.Backups, c.isChosen)
	if len(c.Names) > 0 && !hasChoice {
		return nil, fmt.Errorf("no backup is named %s: the available backups are %s", c.Names[0], namesOf(f.NewestFirst()))
	}

	f.FindPoints(ctx, func(b *backups.Backup) bool {
		isWanted := !hasChoice || c.isChosen(b)
		isLastResort := b.IsOfMydumper() && !slices.ContainsFunc(f.Backups, isReadable) // the refusal then says how to reach the point
		isCandidate := isWanted && (isReadable(b) || isLastResort)
		return isCandidate && (!b.IsGood() || c.isUsable(ctx, b))
	})
	accepts := func(b *backups.Backup) bool {
		isWantedKind := !t.NeedsWhole || b.IsOfWholeServer()
		return isWantedKind && b.IsGood() && !b.IsHalf() && isReadable(b)
	}
	resolved := f.Resolve(ctx, backups.Need{Tables: t.Matches, Accepts: accepts})
	switch {
	case resolved.Refusal != nil:
		return nil, resolved.Refusal
	case resolved.Point == nil:
		t.Refusal = c.whyNoPoint()
		return c.finish(ctx)
	}

	if err := c.refuseMistakeAtTarget(ctx, resolved.Point); err != nil {
		return nil, err
	}
	t.adopt(c, resolved)
	t.Point, t.Shortfall = resolved.Point, shortfall(ctx, resolved.Point, f)
	if t.Shortfall == "" && t.Through.Log != "" {
		t.Point = t.Point.ContinuedTo(ctx, t.Through)
		t.Shortfall = shortfall(ctx, t.Point, f)
	}

	c.noteOpenEnd(ctx, t.Point.LastLog())

	b := t.Point.Backup
	if b.WasMadeWithoutLock(ctx) {
		t.Refusal = b.Name + " was made with --no-lock, so its rows need not be those of its position in the binary log"
		return c.finish(ctx)
	}
	if b.Kind == backups.Dump {
		t.Dump = b
		if t.Shortfall == "" && t.Through.Log != "" {
			t.findRelatives(ctx, f, accepts)
		}
		return c.finish(ctx)
	}
	f.Release([]*backups.Backup{b})
	in, err := c.addBackup(ctx, &backups.Point{Backup: b}, b.Name)
	if err != nil {
		return nil, err
	}
	in.Argument = 0
	in.Defects = f.DefectsOf(ctx, b)
	return c.finish(ctx)
}

func namesOf(list []*backups.Backup) string {
	return prose.JoinFirst(lists.Map(list, func(b *backups.Backup) string { return b.Name }), 8)
}

func (c *chooser) whyNoPoint() string {
	if p := c.folder.Point; p != nil && p.Backup.IsOfMydumper() {
		return whyNoDirectory(p.Backup)
	}

	good := lists.Where(c.folder.NewestFirst(), func(b *backups.Backup) bool { return b.Verdict != nil && b.IsGood() })
	if len(good) > 0 && !slices.ContainsFunc(good, func(b *backups.Backup) bool { return b.Kind != backups.Dump || !b.IsDir }) {
		return "the usable backups have their own files for each table, which dump does not read; choose one, and " + backups.LoadOfDirectory + rowsFromSpare
	}

	const shown = 3
	lines := []string{prose.Either(c.Target.IsEnd(), "no usable backup was found", "no usable backup is known to be from before "+c.Target.Text)}
	for _, b := range c.folder.NewestFirst() {
		switch {
		case len(lines) > shown || b.Verdict == nil:
		case !b.IsGood(), b.IsHalf():
			lines = append(lines, b.Path+": "+describeOmission(b))
		case b.Kind == backups.Dump && b.IsDir:
			lines = append(lines, whyNoDirectory(b))
		case (&backups.Point{Backup: b}).Doubt() != "":
			lines = append(lines, whyDoubted(&backups.Point{Backup: b}))
		case b.Position.File == "":
			lines = append(lines, b.Path+": "+whyNoPosition(b))
		}
	}
	return strings.Join(lines, "\n")
}

func whyDoubted(p *backups.Point) string {
	return "the binary logs may be another server's: " + p.Doubt() + "; if they are its own, add " + recovery.Line("--choose %s", p.Backup.Name)
}

func whyNoPosition(b *backups.Backup) string {
	if b.Summary != nil && b.Summary.HasSeveralPositions {
		return backups.SeveralPositions
	}
	if b.StatedGTIDs() != "" {
		return "no binary log continues the GTID set of the backup, " + b.StatedGTIDs()
	}
	return "the backup states no position in the binary log; for a dump that takes --master-data=2" + logs.PositionCaveat(b.Server)
}

func shortfall(ctx context.Context, p *backups.Point, f *backups.Folder) string {
	later := lists.First(f.Unused, func(u backups.UnusedLogs) bool { return u.Exceed == p })
	switch {
	case p.Reached && p.MissesSeqno(&f.Target):
		return "no transaction in the binary logs has that seqno, and schema changes have none there; " +
			"take a LOG:OFFSET from lastwrite transactions on these same paths"
	case p.Reached:
		return ""
	case p.Gap != nil:
		return "the binary logs have a gap: " + p.Gap.Text
	case p.Backup.Position.File == "":
		return whyNoPosition(p.Backup)
	case later.Text != "":
		return later.Text
	case p.Replay.Transactions == 0 && len(f.Unused) > 0:
		return "no binary log continues " + p.Backup.Name + ", which ends in " + p.Backup.Position.File + "; " + f.Unused[0].Text
	case f.Target.IsEnd():
		return f.Unapplied(ctx, p)
	case p.Replay.Transactions == 0:
		return "no binary log has a transaction after " + p.Backup.Name + ", which ends in " + p.Backup.Position.File
	}
	return "the binary logs end before that point, at " + backups.DescribeTime(p.Time())
}
