package backups

import (
	"cmp"
	"context"
	"path"
	"strconv"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/kit/wallclock"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// A Point is a state of the database that can be restored: a backup, and the transactions that logs add to it.
type Point struct {
	Backup  *Backup
	Replay  logs.Replay
	Gap     *logs.Gap // ends the replay; nil if the logs or the target do
	Reached bool      // the user's target

	run       logs.Run  // has the position of the backup, or later ones; nil if none does
	restart   *logs.Gap // at the end of the run, nil unless a later one has transactions
	replayed  logs.Reach
	writes    logs.Writes
	sightings []logs.Sighting
}

// newestOf takes the newest good backup, unless an older one has logs of another name that reach further.
func (f *Folder) newestOf(ctx context.Context, newestFirst []*Backup, all []*logs.Log) (best *Point) {
	target := &f.Target
	unfollowed := map[string]bool{}
	for _, l := range all {
		unfollowed[l.Series()] = true
	}
	for _, b := range newestFirst {
		series := b.offset().Series()
		if best != nil && (best.Reached || !unfollowed[series]) || !b.IsGood() {
			continue
		}
		stated := logs.SeriesOf(b.origin.position.File)
		f.Place(ctx, b)
		series = b.offset().Series()
		order, ok := b.compareWith(target)
		if !ok || order > 0 {
			continue
		}

		p := &Point{Backup: b, Reached: order == 0, run: b.runIn(ctx, b.placement.own(all))}
		if unfollowed[series] && !p.Reached {
			delete(unfollowed, series)
			delete(unfollowed, stated) // Place has compared them
			p = b.follow(ctx, p.run, target, f.newDecoderCheck(b))
		}

		if len(p.run) > 0 {
			s, at := f.locate(ctx, p.run[0])
			p.restart = s.RestartAfter(ctx, at)
		}
		if !p.Reached && p.Replay.Transactions == 0 {
			p.Gap = cmp.Or(p.Gap, b.placement.gap)
		}
		if !p.Reached {
			p.Gap = cmp.Or(p.Gap, p.restart)
		}
		if best == nil || p.CompareTime(best) > 0 {
			best = p
		}
	}
	return best
}

// Time returns when the database was in this state.
func (p *Point) Time() wallclock.Time {
	if p.Replay.Time.After(p.Backup.Time.Earliest()) {
		return wallclock.Instant(p.Replay.Time)
	}
	return p.Backup.Time
}

// CompareTime orders two points by their estimated times.
func (p *Point) CompareTime(other *Point) int {
	return p.Time().Estimate().Compare(other.Time().Estimate())
}

// Position names the last transaction, "" if nothing does.
func (p *Point) Position() string {
	if p.Replay.Transactions > 0 {
		return p.Replay.Describe()
	}
	return p.Backup.Describe()
}

// Describe names the last transaction of a backup, "" if nothing does.
func (b *Backup) Describe() string {
	if b.Verdict != nil && b.Verdict.HasSeqno {
		return prose.Seqno(b.Verdict.Seqno)
	}
	if b.Verdict != nil && b.Verdict.Reach != "" {
		return b.Verdict.Reach
	}
	return logs.DescribePosition(b.Position)
}

// DescribeTime writes a time as all screens about backups do.
func DescribeTime(t wallclock.Time) string {
	if t.IsZero() {
		return "an unknown time"
	}
	return t.String()
}

// String gives the time and the position.
func (p *Point) String() string {
	return DescribeTime(p.Time()) + prose.If(p.Position() != "", ", %s", p.Position())
}

// Needs lists what a restore of the point applies.
func (p *Point) Needs() string {
	chain := p.Backup.Chain()
	parts := []string{chain[0].Name}
	if len(chain) == 2 {
		parts = append(parts, "the increment "+p.Backup.Name)
	} else if len(chain) > 2 {
		parts = append(parts, prose.Count(len(chain)-1, "increment")+" up to "+p.Backup.Name)
	}
	if r := p.Replay; r.Transactions > 0 {
		parts = append(parts, prose.Count(r.Transactions, "transaction")+" from "+prose.Count(len(r.Logs), "binary log"))
	}
	return prose.Join(parts)
}

// Caveat says what the replay may lack, "" if nothing.
func (p *Point) Caveat() string {
	if p.Doubt() != "" && p.Replay.Transactions > 0 {
		return "the binary logs may be another server's: " + p.Doubt()
	}
	if r := p.Replay; r.Seqno > 0 && r.Unlogged > 0 {
		return prose.Count(r.Unlogged, "seqno") + " after the backup " + prose.Verb(r.Unlogged, "is", "are") + " in no binary log. Membership changes and " +
			"conflicts explain that. But if log_slave_updates was off, the logs lack the writes of all other nodes"
	}
	if p.lacksReplicatedWrites() {
		return "the binary logs lack transactions that the server of " + p.Backup.Name + " received as a replica. If it still is one, " +
			"the replay lacks the later writes of that source"
	}
	// The set is that of the snapshot only under a global lock (mysql/mysql-server client/mysqldump.cc main, since bug 105761),
	// and a dump does not state its options.
	b := p.Backup
	statesOnlySet := b.Kind == Dump && b.origin.set != "" && b.origin.position.File == ""
	if statesOnlySet && p.Replay.Transactions > 0 && p.Replay.FirstTime.Before(b.Time.Latest()) {
		was := prose.Either(b.Time.IsAfter(p.Replay.FirstTime), "was", "may have been")
		return "the server " + was + " written to during " + b.Name + ", which states only a GTID set. That is its position only if mysqldump 8.0.32 or later " +
			"made it with --single-transaction, or any with --lock-all-tables"
	}
	return ""
}

// BackupSet returns what the steps for the point need to know.
func (p *Point) BackupSet() *analyze.BackupSet {
	r := &analyze.BackupSet{Start: p.Replay.Start, Stop: p.Replay.End.Offset, Transactions: p.Replay.Transactions, Reaches: p.String(), Seqno: p.Replay.Seqno}
	r.Time, r.Position = prose.If(!p.Time().IsZero(), "%s", DescribeTime(p.Time())), p.Position()
	r.Sources, r.Tables = p.Needs(), p.Backup.KeptTables()
	if p.Gap != nil {
		r.Names = p.Gap.Names
	}
	r.EndsInOpenLog, r.StopGTIDs = p.Replay.EndsInOpenLog, p.Replay.StopGTIDs
	if len(p.Replay.Logs) > 0 {
		r.Decoding = p.Replay.Decoding()
	}
	r.Logs, r.Neighbours = p.Replay.Files(locateFile)
	if b := p.Backup; b.Kind == Dump {
		r.Dump = &analyze.KeptDump{
			KeptFile: locateFile(b.Entry, b.compressions), Name: b.Name, Path: b.Path, Server: b.Server,
			IsGalera: b.Summary.IsGalera, Size: b.Summary.Size, Completed: b.Summary.Completed.Reading, LacksRoutines: b.Summary.LacksRoutines,
			HasWideTable: b.Summary.WideTable.Table != "", CompletedOn: b.Summary.CompletedOn, SetsStartPosition: b.Summary.SetsStartPosition,
			NeedsComments: b.Summary.NeedsComments.Kind != "", LocksTooFew: b.Summary.LockedAlone.Table != "",
			HasOtherCharset: b.Summary.HasOtherCharset, HasInvalidDates: b.Summary.HasInvalidDates,
		}
		r.Dump.Into = b.defaultDatabase()
		return r
	}
	r.Backups = lists.Map(p.Backup.Chain(), (*Backup).kept)
	if pages := p.Backup.pages(); pages != nil {
		r.Prepared, r.CommitsPrepared = pages.Prepared, pages.Prepared > 0 && pages.Committed == pages.Prepared
	}
	return r
}

func (b *Backup) kept() analyze.KeptBackup {
	file := b.In.Locate(b.DataDir())
	if !b.IsPhysical() {
		return analyze.KeptBackup{KeptFile: file, IsPrepared: true}
	}
	kept := analyze.KeptBackup{KeptFile: file, IsPrepared: b.Record.IsPrepared(), Checkpoints: b.Record.Checkpoints, Info: b.Record.Info, RunID: b.Record.RunID}
	if b.Record.HasLSNs {
		kept.ToLSN = strconv.FormatUint(b.Record.ToLSN, 10)
	}
	return kept
}

// IsSplitInArchive reports whether the backup is a dump whose parts are inside an archive. No step joins those.
func (b *Backup) IsSplitInArchive() bool {
	return len(b.LaterParts) > 0 && b.In.Kind() == source.Archive
}

func locateFile(e *pathlist.Entry, compressions []string) analyze.KeptFile {
	kept := e.In.Locate(e.Member)
	kept.IsPiped = kept.IsPiped || e.Path == pathlist.PipedName
	if len(e.LaterParts) > 0 && len(kept.Packings) == 0 {
		for _, part := range e.LaterParts {
			kept.Paths = append(kept.Paths, path.Join(path.Dir(kept.Paths[0]), path.Base(part)))
		}
	}
	if len(compressions)+len(e.LaterParts) > 0 {
		kept.Packings = append(kept.Packings, analyze.Packing{Compressions: compressions, Member: pathlist.DecompressedName(e.Member)})
	}
	return kept
}

// newDecoderCheck returns nil if lastwrite itself applies the logs to a backup. It reads no dump with files for each table.
func (f *Folder) newDecoderCheck(b *Backup) *rowlog.DecoderCheck {
	if f.ForRows && !f.ForRestore && (b.Kind != Dump || !b.IsDir) {
		return nil
	}
	return &rowlog.DecoderCheck{}
}

// End returns the position in the logs after the last transaction.
func (p *Point) End() logs.Offset {
	end := cmp.Or(p.Replay.End, p.Backup.Position)
	return logs.Offset{Log: end.File, Bytes: end.Offset}
}

// Remainder returns the logs after the point.
func (p *Point) Remainder() *logs.Remainder {
	return &logs.Remainder{Run: p.run, Start: p.End(), Restart: p.restart}
}

// ContinuedTo returns the point that the same backup and logs reach at a later place.
func (p *Point) ContinuedTo(ctx context.Context, end logs.Offset) *Point {
	target := logs.TargetAt(end)
	continued := p.Backup.follow(ctx, p.run, &target, nil)
	continued.restart = p.restart
	return continued
}

// LacksLoggedTables reports whether a server with only the backup would stop in the replay. A point for rows has not looked for that.
func (p *Point) LacksLoggedTables(ctx context.Context) bool {
	target := logs.TargetAt(p.End())
	return len(p.Backup.follow(ctx, p.run, &target, &rowlog.DecoderCheck{}).Replay.Unmet) > 0
}
