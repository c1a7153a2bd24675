package choice

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/internal/feature/backups"
	"github.com/lastwrite/lastwrite/internal/input/inventory"
)

// Tables chooses the source of some tables. With a target that is a backup and its logs. Without one it is what Newest
// chooses, or else an SQL dump.
type Tables struct {
	Matches func(database, table string) bool
	// Through is a place after the target, up to which Point continues with the backup of the target. It is zero for none.
	Through backups.Offset

	Dump    *backups.Backup // nil unless the source is an SQL dump, which is no input
	Point   *backups.Point  // nil without a target
	Refusal string          // why there is no source
	// Shortfall says why Point is not the target, "" if it is.
	Shortfall string
	// LastIn and LeftOut are the transactions on both sides of Point, "" if the target is a position or no log has them.
	LastIn, LeftOut string
}

// Choose is a Func.
func (t *Tables) Choose(ctx context.Context, list *inventory.List, r Request) (*Choice, error) {
	c := newComparingChooser(ctx, list, r)
	if r.Target.IsSet() {
		return t.chooseAtPoint(ctx, c)
	}
	chosen, err := c.chooseNewest(ctx, func(chain []*backups.Backup) int { return chain[0].Argument })
	dumps := lists.Where(c.folder.NewestFirst(), func(b *backups.Backup) bool { return b.Kind == backups.Dump })
	if named := lists.Where(dumps, c.isChosen); len(named) > 0 {
		dumps = named
	} else if len(dumps) == 0 || c.hasTableFiles() {
		c.noteUnappliedLogs()
		return chosen, err
	}
	c.Choice = Choice{}
	t.chooseDump(ctx, c, dumps)
	c.noteUnappliedLogs()
	return &c.Choice, context.Cause(ctx)
}

func (c *chooser) noteUnappliedLogs() {
	if len(c.folder.Logs) > 0 && !c.hasNodes() {
		c.note(analyze.Warning, c.folder.Logs[0].Directory(), "the binary logs were not applied; for a later state, add --until")
	}
}

func (c *chooser) isChosen(b *backups.Backup) bool { return slices.Contains(c.Names, b.Name) }

func (c *chooser) hasTableFiles() bool {
	isTablespace := func(e *inventory.Entry) bool { return path.Ext(e.Path) == ".ibd" }
	return c.hasNodes() || slices.ContainsFunc(c.folder.Backups, (*backups.Backup).HasDataFiles) || slices.ContainsFunc(c.folder.List.Entries, isTablespace)
}

// chooseDump takes the newest dump that has a selected table. Of each job it reads back to the newest complete run.
func (t *Tables) chooseDump(ctx context.Context, c *chooser, newestFirst []*backups.Backup) {
	files := lists.Where(newestFirst, func(b *backups.Backup) bool { return !b.IsDir })
	if len(files) == 0 {
		t.Refusal = newestFirst[0].Path + " has its own files for each table; load those with the program that wrote them"
		return
	}
	t.Dump = files[0]
	isSettled := map[string]bool{}
	for _, b := range files {
		if len(files) == 1 || isSettled[b.RunPattern()] {
			continue
		}
		if b.ReadDump(ctx); b.HasTable(t.Matches) {
			t.Dump = b
			break
		}
		isSettled[b.RunPattern()] = b.Summary.IsComplete
	}
	if len(newestFirst) > 1 {
		c.note(analyze.Warning, t.Dump.Path, "this is the newest of %s with such a table; for another one, pass its path", prose.Count(len(newestFirst), "SQL dump"))
	}
}

func (t *Tables) chooseAtPoint(ctx context.Context, c *chooser) (*Choice, error) {
	f := c.folder
	isReadable := func(b *backups.Backup) bool {
		if b.Kind == backups.Dump {
			return !b.IsDir
		}
		return b.IsGood() && (b.Kind != backups.Incremental || len(f.DefectsOf(ctx, b)) == 0) // else its base and more logs may do
	}
	f.Walk(ctx, c.isNamed, func(b *backups.Backup) bool {
		return c.verifier.Verify(ctx, b) && c.isUsable(ctx, b) && isReadable(b)
	})
	f.Account(ctx)
	if err := c.requireBackups(); err != nil {
		return nil, cmp.Or(c.rejectedPath(func(e *inventory.Entry) bool { return e.Kind == inventory.BinaryLog }), err)
	}
	hasChoice := slices.ContainsFunc(f.Backups, c.isChosen)
	if len(c.Names) > 0 && !hasChoice {
		return nil, fmt.Errorf("--node %s: the available backups are %s", c.Names[0], namesOf(f.NewestFirst()))
	}
	if logs := f.NamesakesOfTarget(); len(logs) > 1 && !hasChoice {
		t.Refusal = fmt.Sprintf("%s and %s are different logs, so that position is ambiguous\npass only the backups and logs of its server, "+
			"or choose a backup of it with --node", logs[0].Path, logs[1].Path)
		return c.finish(ctx)
	}
	f.FindPoints(ctx, func(b *backups.Backup) bool {
		isWanted := !hasChoice || c.isChosen(b)
		return isWanted && isReadable(b) && (!b.IsGood() || c.isUsable(ctx, b))
	})
	if t.Point, t.Refusal = t.bestPoint(c); t.Point == nil {
		return c.finish(ctx)
	}
	if t.Shortfall = shortfall(t.Point, f); f.IsAfterTarget(ctx, t.Point) {
		t.Shortfall = "the binary logs show that " + t.Point.Backup.Name + " is from after that time; for an SQL dump, set TZ to the time zone of its server"
	}
	if t.Shortfall == "" && t.Through.Log != "" {
		t.Point = t.Point.ContinuedTo(ctx, t.Through)
		t.Shortfall = shortfall(t.Point, f)
	}
	if t.Shortfall == "" && !f.Target.IsPosition() { // the time or the GTID of a mistake includes it
		t.LastIn, t.LeftOut = t.Point.Boundary(ctx)
	}
	b := t.Point.Backup
	if b.WasMadeWithoutLock(ctx) {
		t.Refusal = b.Name + " was made with --no-lock, so its rows need not be those of its position in the binary log"
		return c.finish(ctx)
	}
	if b.Kind == backups.Dump {
		t.Dump = b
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

// bestPoint prefers the series that have a selected table, and then those that reach the target.
func (t *Tables) bestPoint(c *chooser) (_ *backups.Point, refusal string) {
	var points []*backups.Point
	for _, s := range c.folder.Series {
		if s.Point != nil && s.Point.Backup.System() == "galera" {
			points = append(points, s.Point)
		}
	}
	if len(points) == 0 {
		return nil, c.whyNoPoint()
	}
	for _, isPreferred := range []func(*backups.Point) bool{
		func(p *backups.Point) bool { return p.Backup.HasTable(t.Matches) },
		func(p *backups.Point) bool { return p.Reached },
	} {
		if preferred := lists.Where(points, isPreferred); len(preferred) > 0 {
			points = preferred
		}
	}
	best := slices.MaxFunc(points, func(a, b *backups.Point) int {
		return cmp.Or(a.Time().Compare(b.Time()), backups.Compare(a.Backup, b.Backup))
	})
	lastLog := func(p *backups.Point) *backups.Log {
		return append([]*backups.Log{nil}, p.Replay.Logs...)[len(p.Replay.Logs)]
	}
	isOfOtherServer := func(p *backups.Point) bool {
		sharesLogs := lastLog(p) != nil && lastLog(p) == lastLog(best) || p.Replay.End == best.Backup.Position || p.Backup.Position == best.Backup.Position
		return p != best && p.Reached && !sharesLogs
	}
	if slices.ContainsFunc(points, isOfOtherServer) {
		sources := lists.Map(points, func(p *backups.Point) *backups.Backup { return p.Backup })
		return nil, "the backups of several servers reach that point; choose one with --node: " + namesOf(sources)
	}
	return best, ""
}

func (c *chooser) whyNoPoint() string {
	const shown = 3
	lines := []string{"no good backup is known to be from before " + c.Target.Text}
	for _, b := range c.folder.NewestFirst() {
		switch {
		case len(lines) > shown || b.Verdict == nil:
		case !b.IsGood(), b.IsSchemaOnly():
			lines = append(lines, b.Path+": "+whyOmitted(b))
		case b.Kind == backups.Dump && b.IsDir:
			lines = append(lines, b.Path+": a dump with its own files for each table is not read")
		case b.Position.File == "":
			lines = append(lines, b.Path+": "+whyNoPosition(b))
		}
	}
	return strings.Join(lines, "\n")
}

func whyNoPosition(b *backups.Backup) string {
	if b.StatedGTIDs() != "" {
		return "no binary log continues the GTID set of the backup, " + b.StatedGTIDs()
	}
	return "the backup states no position in the binary log; for a dump that takes --master-data=2"
}

func shortfall(p *backups.Point, f *backups.Folder) string {
	later := lists.First(f.Unused, func(u backups.UnusedLogs) bool { return u.Exceed == p })
	switch {
	case p.Reached && p.MissesSeqno(&f.Target):
		return "no transaction in the binary logs has that seqno, and schema changes have none there; " +
			"take a LOG:OFFSET from extract --list on these same paths"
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
	case p.Replay.Transactions == 0:
		return "no binary log has a transaction after " + p.Backup.Name + ", which ends in " + p.Backup.Position.File
	}
	return "the binary logs end before that point, at " + backups.Clock(p.Time())
}
