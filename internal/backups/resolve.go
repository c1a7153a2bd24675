package backups

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// A Need is what a command wants of the backups of MariaDB or MySQL. The point is the folder's Target.
type Need struct {
	// Tables selects the tables whose rows are needed. With nil, the whole server is.
	Tables func(database, table string) bool
	// Accepts reports whether the command can use a backup. That includes its verdict.
	Accepts func(*Backup) bool
	// IgnoresLogs asks for the state of a backup itself. Logs are then only evidence.
	IgnoresLogs bool
}

// A Resolution is the source that meets a need. Point and Refusal are nil if no backup is a candidate.
type Resolution struct {
	Point   *Point // with a refusal, the newest of the candidates, unless HasCompletePoint
	Refusal *Refusal
	// HasCompletePoint says that the refusal is about a newer backup that lacks data, and that Point is the furthest which does not.
	HasCompletePoint bool
	Warnings         []string      // about the backups that were skipped, as clauses
	Names            analyze.Names // of the tables in the texts
}

// A Refusal says why the files do not decide, and what the user can choose from.
type Refusal struct {
	Reason  prose.Text
	Options []Option
}

func (r *Refusal) Error() string { return r.Reason }

// An Option is one of the sources that fit.
type Option struct {
	Text   string
	Backup string // its name
	Until  string // the target that selects a branch of the logs, "" if the backup is enough
}

// A candidate is a point, and the evidence about its server.
type candidate struct {
	*Point
	sequence *logs.Sequence // has the position of the backup; nil if none has
	runIndex int            // in that

	followed *Point // with all logs, even if the need ignores them; nil until it is needed
}

// ownRun returns the run that has the position of the backup, nil if none has.
func (c *candidate) ownRun() logs.Run {
	if c.sequence == nil {
		return nil
	}
	return c.sequence.Runs[c.runIndex]
}

// sharesRunWith reports whether the positions of two candidates are known to be in the same logs.
func (c *candidate) sharesRunWith(other *candidate) bool {
	return c.sequence != nil && c.sequence == other.sequence && c.runIndex == other.runIndex
}

type resolver struct {
	*Folder
	Need
	result Resolution
}

// Resolve chooses the backup and the logs for every command, after FindPoints or Group. It takes the candidates of
// each job, requires them to be of one server, and returns the furthest one that has all needed rows.
func (f *Folder) Resolve(ctx context.Context, need Need) Resolution {
	f.findLacks(ctx)
	r := &resolver{Folder: f, Need: need}
	all := r.candidates(ctx)
	if len(all) == 0 {
		return r.result
	}

	slices.SortStableFunc(all, func(a, b *candidate) int { return compareCandidates(b, a) })
	chosen, refusal := r.choose(ctx, all)
	r.result.Point, r.result.Refusal = cmp.Or(chosen, all[0]).Point, refusal
	return r.result
}

func (r *resolver) choose(ctx context.Context, furthestFirst []*candidate) (*candidate, *Refusal) {
	inLog, refusal := r.inLogOfTarget(ctx, furthestFirst)
	if refusal != nil {
		return nil, refusal
	}

	ofServer, refusal := r.ofOneServer(inLog)
	if refusal != nil {
		return nil, refusal
	}

	chosen, refusal := r.firstComplete(ctx, ofServer)
	if refusal != nil {
		return chosen, refusal
	}

	if !r.isChosen(chosen.Backup) {
		r.warnOfAssumedServer(chosen, ofServer)
		r.warnOfUnsearchedLogs(chosen.Backup)
		refusal = cmp.Or(r.refuseDoubtedLogs(chosen), r.refuseUnusableRival(chosen), r.refuseUnknownOrder(chosen, ofServer))
	}
	return chosen, cmp.Or(refusal, r.refuseAmbiguousEnd(ctx, chosen))
}

// RefuseLogs has the questions of Resolve about the logs, for a point that needs no choice among backups. It is nil if there are none.
func (f *Folder) RefuseLogs(ctx context.Context, p *Point) (doubt *Refusal) {
	r, c := &resolver{Folder: f}, &candidate{Point: p}
	if !f.isChosen(p.Backup) {
		doubt = r.refuseDoubtedLogs(c)
	}
	return cmp.Or(doubt, r.refuseAmbiguousEnd(ctx, c))
}

func (r *resolver) refuseAmbiguousEnd(ctx context.Context, c *candidate) *Refusal {
	return cmp.Or(r.refuseBranches(c), r.refuseRecurringGTID(ctx, c), r.refusePastEnd(ctx, c))
}

// candidates returns the newest point of each job, and the earlier runs that may be better.
func (r *resolver) candidates(ctx context.Context) (all []*candidate) {
	usable := lists.Where(r.NewestFirst(), func(b *Backup) bool { return b.System() == "galera" && r.Accepts(b) })
	if slices.ContainsFunc(r.Backups, r.isChosen) {
		usable = lists.Where(usable, r.isChosen)
	}
	usable = preferring(usable, r.relevance(usable))

	for _, s := range r.Series {
		runs := lists.Where(usable, func(b *Backup) bool { return b.Series == s })
		for p := r.pointOf(ctx, runs); p != nil; p = r.pointOf(ctx, runs) {
			all = append(all, &candidate{Point: p})
			runs = lists.Where(runs[slices.Index(runs, p.Backup)+1:], func(earlier *Backup) bool { return r.mayBeBetter(earlier, p.Backup) })
		}
	}

	// This reads logs, which a single candidate does not need.
	for i := 0; i < len(all) && len(all) > 1; i++ {
		r.Place(ctx, all[i].Backup)
		all[i].sequence, all[i].runIndex = r.locate(ctx, r.logAtPosition(ctx, all[i].Backup))
	}
	return all
}

// mayBeBetter takes two runs of a job.
func (r *resolver) mayBeBetter(earlier, later *Backup) bool {
	lack := later.lackAmong(r.Tables)
	switch {
	case r.hasOnlyFileTime(later), earlier.slot != later.slot:
		return true
	case lack != nil:
		return earlier.lackAmong(r.Tables) == nil || earlier == lack.Earlier
	}
	return !later.wasComparedWith(earlier) && len(later.lackedTables(earlier)) > 0
}

// pointOf returns the newest point of some runs of one job, nil if they have none.
func (r *resolver) pointOf(ctx context.Context, newestFirst []*Backup) *Point {
	if len(newestFirst) == 0 {
		return nil
	}

	switch s := newestFirst[0].Series; {
	case r.IgnoresLogs:
		return &Point{Backup: newestFirst[0]}
	case s.Point != nil && slices.Contains(newestFirst, s.Point.Backup):
		return s.Point
	default:
		return r.findPoint(ctx, newestFirst, s.logs)
	}
}

// preferring returns the elements that match, or all if none does.
func preferring[T any](all []T, matches func(T) bool) []T {
	if preferred := lists.Where(all, matches); len(preferred) > 0 {
		return preferred
	}
	return all
}

func refuse(options []*candidate, format string, args ...any) *Refusal {
	return &Refusal{Reason: fmt.Sprintf(format, args...), Options: lists.Map(options, func(c *candidate) Option {
		text := c.describeBackup() + prose.If(c.Replay.Transactions > 0, ", with logs up to %s", logs.Clock(c.Replay.Time))
		return Option{Text: text, Backup: c.Backup.Name}
	})}
}

// inLogOfTarget drops the candidates that reach a target position in another log of the same name.
func (r *resolver) inLogOfTarget(ctx context.Context, all []*candidate) ([]*candidate, *Refusal) {
	hasHeader := func(l *logs.Log) bool { return l.HasHeader }
	named := lists.Where(r.allLogs(ctx), func(l *logs.Log) bool { return r.Target.IsIn(l) && hasHeader(l) })
	meant := lists.Where(r.logsOfTarget(ctx), hasHeader)
	differsFromFirst := func(binlogs []*logs.Log) *logs.Log {
		return lists.First(binlogs, func(l *logs.Log) bool { return !l.IsCopyOf(binlogs[0]) })
	}
	if differsFromFirst(named) == nil || len(meant) == 0 || r.isChosen(all[0].Backup) {
		return all, nil
	}

	if other := differsFromFirst(meant); other != nil {
		return nil, refuse(all, "%s and %s are different logs, so that position is ambiguous", meant[0].Path, other.Path)
	}

	kept := lists.Where(all, func(c *candidate) bool { return slices.ContainsFunc(c.run, meant[0].IsCopyOf) })
	if len(kept) == 0 {
		return nil, refuse(nil, "%s is a position in %s, which continues no usable backup", r.Target.Text, meant[0].Path)
	}
	return kept, nil
}

// refusePastEnd catches a mistyped offset, which would include the rest of its log.
func (r *resolver) refusePastEnd(ctx context.Context, c *candidate) *Refusal {
	end, isPast := r.Target.IsPastEnd(ctx, c.run, c.End(), c.Reached)
	if !isPast {
		return nil
	}
	return refuse(nil, "%s is past the end of that log, at byte %d; lastwrite transactions shows the positions", r.Target.Text, end)
}

// refuseRecurringGTID catches a GTID that another run of the server has too, because a reset starts them again.
func (r *resolver) refuseRecurringGTID(ctx context.Context, c *candidate) *Refusal {
	if !r.Target.IsGTIDOfMariaDB() || len(c.run) == 0 || r.isChosen(c.Backup) {
		return nil
	}

	s, own := r.locate(ctx, c.run[0])
	if other := s.OtherRunWith(ctx, &r.Target, own); other != nil {
		return refuse([]*candidate{c}, "the GTIDs have begun again, so %s may be in the logs of %s too; use a time, or name the backup",
			r.Target.Text, logs.Clock(other[0].Created))
	}
	return nil
}

// refuseDoubtedLogs neither replays nor drops logs that have the position of the backup, but may be another server's.
func (r *resolver) refuseDoubtedLogs(c *candidate) *Refusal {
	if r.IgnoresLogs || c.Doubt() == "" {
		return nil
	}
	return refuse([]*candidate{c}, "the binary logs may be another server's: %s; leave them out, or name the backup if they are its own", c.Doubt())
}

// refuseBranches leaves it to the user which of two histories is the true one.
func (r *resolver) refuseBranches(c *candidate) *Refusal {
	branches := c.Backup.placement.branches
	if r.IgnoresLogs || len(branches) == 0 {
		return nil
	}

	refusal := refuse(nil, "the logs of two servers continue %s with different transactions; pass only the logs of one, or name its last transaction",
		c.Backup.Name)
	for _, p := range lists.Where(branches, func(p *Point) bool { return p.Replay.Transactions > 0 }) {
		l := p.Replay.Logs[0]
		text := fmt.Sprintf("server_id %d in %s, up to %s", l.ServerID, l.Directory(), logs.Clock(p.Replay.Time))
		refusal.Options = append(refusal.Options, Option{Text: text, Until: cmp.Or(p.Replay.Last.GTIDText(), p.End().String())})
	}
	return refusal
}

// refuseUnusableRival keeps a backup from winning only because the one that the user may mean cannot be used.
func (r *resolver) refuseUnusableRival(c *candidate) *Refusal {
	if c.Reached && r.Target.Time.IsZero() {
		return nil // the target names the server and the state
	}

	only := []*candidate{c}
	for _, b := range r.NewestFirst() {
		isPartial := b.IsFiltered() || b.lacksRows() && b.Summary.IsComplete
		isOnlyListed := b.Verdict == nil && b.Fault == nil

		// The reader of physical backups names such a one itself, with a failing status, and still gives the rows of the others.
		isBrokenChain := b.IsPhysical() && b.Fault == nil && (b.Chain() == nil || len(b.Defects) > 0)
		isReported := isOnlyListed || isBrokenChain && r.IgnoresLogs && c.Backup.HasDataFiles()
		isReported = isReported || b.Damage() != "" && b.Series == c.Backup.Series // the choice names it
		if isReported || r.Accepts(b) || isPartial || !r.mayHaveNeededRows(b, c.Backup) {
			continue
		}

		isTwin := b.Series != c.Backup.Series && !(&Point{Backup: b}).isOutdatedBeside(c.Point) && areTwins(b, c.Backup)
		switch {
		case isTwin && !slices.ContainsFunc(b.Series.Backups, r.Accepts):
			return refuse(only, "%s may be of another server than %s, which cannot be used: %s", c.Backup.Name, b.Name, b.whyUnusable())
		case !isTwin && r.IgnoresLogs && b.since(c.Backup) > 0:
			return refuse(only, "%s is newer than %s, but cannot be used: %s", b.Name, c.Backup.Name, b.whyUnusable())
		}
	}
	return nil
}

func (b *Backup) whyUnusable() string {
	switch {
	case b.Fault != nil:
		return b.Fault.Text
	case b.hollow != nil:
		return b.hollow.Text
	case !b.IsGood():
		return b.Verdict.Reason
	case b.IsRowsOnly():
		return "it has no definitions of its tables"
	case b.Kind == Dump && b.IsDir:
		return "it has its own files for each table; " + LoadOfDirectory
	case !b.IsOfWholeServer():
		return "it is not of the whole server"
	}
	return "it has to be unpacked or prepared first"
}
