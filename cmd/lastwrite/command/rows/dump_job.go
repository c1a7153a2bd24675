package rows

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/backups"
	"github.com/lastwrite/lastwrite/internal/backups/choice"
	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/internal/rows/dump"
	"github.com/lastwrite/lastwrite/internal/rows/pointintime"
	"github.com/lastwrite/lastwrite/internal/rows/tables"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// A dumpJob is the dumps of single databases of one server. Foreign keys, triggers and statements cross the borders of databases,
// so the replay of one may need the dumps of others, each from its own position.
type dumpJob struct {
	env   invocation.Env
	paths []string
	parts []choice.Database

	sources  map[*backups.Backup]*dump.Source // each with all its tables
	mentions map[string]map[string]bool       // by database, see dump.Source.MentionedDatabases
	closers  []func()
}

// A databaseDump is what one run of a job writes: one database, or the live tables of several.
type databaseDump struct {
	*dumpInput
	name   string
	source *dump.Source // nil if the database does not exist at the point that it reaches
	plan   *pointintime.Plan

	obstacle string         // why it does not reach the requested point, "" if it does
	earlier  *backups.Point // that it reaches instead
}

func newDumpJob(env invocation.Env, paths []string, parts []choice.Database) *dumpJob {
	return &dumpJob{env: env, paths: paths, parts: parts, sources: map[*backups.Backup]*dump.Source{}, mentions: map[string]map[string]bool{}}
}

func (j *dumpJob) close() {
	for _, release := range slices.Backward(j.closers) {
		release()
	}
}

func (j *dumpJob) newInput(part choice.Database, o dumpOptions) *dumpInput {
	in := &dumpInput{env: j.env, options: &o, choice: part.Tables}
	j.closers = append(j.closers, in.close)
	return in
}

// prepare plans the dump of one database. With --or-earlier, that takes the latest point which it can reach.
func (j *dumpJob) prepare(ctx context.Context, part choice.Database, o dumpOptions) (databaseDump, error) {
	if o.OrEarlier && part.Point == nil { // no logs are followed
		o.Until = ""
	}
	if !o.isStaged() {
		return j.prepareDumpAlone(ctx, part, o)
	}

	d, err := j.replay(ctx, part, o)
	refusal, isRefusal := errors.AsType[*pointintime.Refusal](err)
	if !isRefusal || !o.OrEarlier || refusal.IsUnknownTable {
		return d, err
	}

	earlier := &backups.Point{Backup: part.Dump}
	if refusal.Latest.Log != "" && positionOf(part.Point).IsBefore(refusal.Latest) {
		earlier = part.Point.ContinuedTo(ctx, refusal.Latest)
		part.Point, part.Source, part.Shortfall = earlier, earlier, ""
		d, err = j.replay(ctx, part, o)
	}

	if _, isRefusal := errors.AsType[*pointintime.Refusal](err); isRefusal {
		earlier, o.Until = &backups.Point{Backup: part.Dump}, ""
		part.Point, part.Source, part.Shortfall = nil, earlier, ""
		d, err = j.prepareDumpAlone(ctx, part, o)
	}
	d.obstacle, d.earlier = refusal.Reasons[0], earlier
	return d, err
}

func (j *dumpJob) prepareDumpAlone(ctx context.Context, part choice.Database, o dumpOptions) (d databaseDump, err error) {
	d = databaseDump{dumpInput: j.newInput(part, o), name: part.Name}

	// Only the logs create it, so nothing is left of it without them.
	if whole := j.sources[part.Dump]; whole != nil && len(whole.Tables) > 0 && !whole.HasDatabase(part.Name) {
		return d, nil
	}

	d.source, d.plan, err = d.prepare(ctx, j.paths, nil)
	return d, err
}

// replay stages a database with as few other dumps as it needs: each adds a position, and events before it that cannot be replayed.
func (j *dumpJob) replay(ctx context.Context, part choice.Database, o dumpOptions) (databaseDump, error) {
	d, err := j.stage(ctx, part, nil, o)
	_, isRefusal := errors.AsType[*pointintime.Refusal](err)
	isSettled := err == nil && len(d.plan.Foreign) == 0 || err != nil && !isRefusal
	if isSettled || part.Point == nil || part.Point.Replay.Transactions == 0 {
		return d, err
	}

	others := j.joinable(ctx, part)
	related := j.related(ctx, part, others)

	// A statement in another database can write this one through the triggers, views and routines there.
	ranCode := func(p choice.Database) bool {
		return slices.ContainsFunc(d.plan.Unseen(p.Name), j.sources[p.Dump].MayRunCode)
	}
	if len(related) > 0 && (err != nil || slices.ContainsFunc(related, ranCode)) {
		d, err = j.stage(ctx, part, related, o)
	}

	// The logs can connect databases that no definition does.
	first, isRefusal := errors.AsType[*pointintime.Refusal](err)
	if !isRefusal || len(others) == len(related) {
		return d, err
	}
	widest, errOfAll := j.stage(ctx, part, others, o)
	if second, isRefusal := errors.AsType[*pointintime.Refusal](errOfAll); isRefusal && !isFurther(second.Latest, first.Latest) {
		return d, err
	}
	return widest, errOfAll
}

func isFurther(a, b logs.Offset) bool { return a.Log != "" && (b.Log == "" || b.IsBefore(a)) }

// joinable returns the databases in other dumps whose positions are in the same logs, without a gap before the point of a part.
func (j *dumpJob) joinable(ctx context.Context, part choice.Database) []choice.Database {
	own := j.sources[part.Dump]
	return lists.Where(j.parts, func(other choice.Database) bool {
		if other.Point == nil || other.Dump == part.Dump || own.HasDatabase(other.Name) {
			return false
		}

		order, isComparable := positionOf(other.Point).Compare(positionOf(part.Point))
		if other.Dump.Position.File == "" || !isComparable || order < 0 && other.Point.End().IsBefore(part.Point.End()) {
			return false
		}

		// A dump that cannot be used leaves its tables unknown, and the replay refuses what depends on them.
		source, err := j.open(ctx, other.Dump, true)
		return err == nil && len(source.Header.Warnings) == 0 && source.HasDatabase(other.Name)
	})
}

// related returns those of some databases that definitions connect with a part, directly or not.
func (j *dumpJob) related(ctx context.Context, part choice.Database, others []choice.Database) []choice.Database {
	found := []choice.Database{part}
	for i := 0; i < len(found) && ctx.Err() == nil; i++ {
		for _, other := range others {
			isFound := slices.ContainsFunc(found, func(p choice.Database) bool { return p.Name == other.Name })
			if !isFound && (j.refersTo(found[i], other) || j.refersTo(other, found[i])) {
				found = append(found, other)
			}
		}
	}
	return found[1:]
}

func (j *dumpJob) refersTo(from, to choice.Database) bool {
	if j.mentions[from.Name] == nil {
		j.mentions[from.Name] = j.sources[from.Dump].OfDatabase(from.Name).MentionedDatabases()
	}
	return j.mentions[from.Name][strings.ToLower(to.Name)]
}

// open reads the definitions of a dump once.
func (j *dumpJob) open(ctx context.Context, b *backups.Backup, continuesInLogs bool) (*dump.Source, error) {
	if j.sources[b] == nil {
		source, closeFile, err := dump.FromSQLDump(ctx, b, tables.NewSelection(nil), continuesInLogs)
		if err != nil {
			return nil, unreadableDump(b, err)
		}
		j.sources[b], j.closers = source, append(j.closers, closeFile)
	}
	return j.sources[b], nil
}

// stage traces the tables of a part together with those of some others. The replay starts at the earliest of their positions.
func (j *dumpJob) stage(ctx context.Context, part choice.Database, others []choice.Database, o dumpOptions) (d databaseDump, err error) {
	d = databaseDump{dumpInput: j.newInput(part, o), name: part.Name}
	own, err := j.open(ctx, part.Dump, o.Until != "")
	if err != nil {
		return d, err
	}

	d.opened = own.Copy()
	hasPositions := len(others) > 0 && part.Point != nil
	if hasPositions {
		d.opened.SetPosition(positionOf(part.Point))
	}

	start := part.Point
	for _, other := range others {
		whole, err := j.open(ctx, other.Dump, o.Until != "")
		if err != nil {
			return d, err
		}

		source := whole.OfDatabase(other.Name)
		if hasPositions {
			source.SetPosition(positionOf(other.Point))
			start = slices.MinFunc([]*backups.Point{start, other.Point}, comparePositions)
		}
		d.opened.Join(source)
		d.joined = append(d.joined, other.Dump)
	}

	if start != part.Point && start.End() != part.Point.End() {
		start = start.ContinuedTo(ctx, part.Point.End())
	}
	d.choice.Point = start
	d.source, d.plan, err = d.prepare(ctx, j.paths, nil)
	return d, err
}

func comparePositions(a, b *backups.Point) int {
	order, _ := positionOf(a).Compare(positionOf(b)) // the callers take only comparable ones
	return order
}

// prepareLive plans one change of the live tables of several databases: it is one transaction, and orders the rows by their foreign keys.
func (j *dumpJob) prepareLive(ctx context.Context, selected []choice.Database, o dumpOptions) (databaseDump, error) {
	selected = slices.Clone(selected)
	hasNoLogs := !slices.ContainsFunc(selected, func(p choice.Database) bool { return p.Point != nil && p.Point.Replay.Transactions > 0 })
	if o.OrEarlier && hasNoLogs { // the point has only chosen the dumps
		o.Until = ""
		for i := range selected {
			selected[i].Point, selected[i].Shortfall = nil, ""
		}
	}

	// The replay has to pass the positions of all dumps.
	if o.Until != "" {
		slices.SortStableFunc(selected, func(a, b choice.Database) int { return comparePositions(b.Point, a.Point) })
	}
	first := selected[0]
	for _, other := range selected[1:] {
		first.Shortfall = cmp.Or(first.Shortfall, other.Shortfall, whyOtherLogs(first, other))
	}

	others := lists.Where(selected, func(p choice.Database) bool { return p.Dump != first.Dump })
	if len(others) == 0 {
		return j.replay(ctx, first, o)
	}
	return j.stage(ctx, first, others, o)
}

func whyOtherLogs(a, b choice.Database) string {
	if a.Point == nil || b.Point == nil {
		return ""
	}
	if _, isComparable := positionOf(a.Point).Compare(positionOf(b.Point)); isComparable {
		return ""
	}
	return "the positions of " + a.Dump.Name + " and " + b.Dump.Name + " are in different logs"
}
