package backups

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// LogsOf returns those of some logs that the server of a verified backup has written since the run in which it was made, or all
// if none continues it.
func (f *Folder) LogsOf(ctx context.Context, b *Backup, binlogs []*logs.Log) []*logs.Log {
	f.Place(ctx, b)
	start := f.logAtPosition(ctx, b)
	if start == nil {
		return binlogs
	}

	for _, s := range logs.Sequences(ctx, binlogs) {
		if at := slices.IndexFunc(s.Runs, func(r logs.Run) bool { return slices.ContainsFunc(r, start.IsCopyOf) }); at >= 0 {
			return s.StartingWith(s.Runs[at][0]).Files()
		}
	}
	return binlogs
}

// ForUndo returns the sequence of the only server that a selection fits. from is the position at which that starts, or zero.
func (f *Folder) ForUndo(ctx context.Context, binlogs []*logs.Log, from logs.Offset) (*logs.Sequence, error) {
	all := logs.Sequences(ctx, binlogs)
	if from.Log != "" {
		if all = startingAt(ctx, all, from, len(f.Names) > 0); len(all) == 0 {
			return nil, fmt.Errorf("the paths have no binary log %s", from.Log)
		}
	}
	if len(all) > 1 {
		return nil, f.severalSequences(ctx, all)
	}

	// Nothing connects two folders across a gap, and a time would select in either.
	if earlier, later := all[0].Unconnected(); earlier != nil && from.Log == "" {
		return nil, fmt.Errorf("%s and %s are logs of different servers; pass only those of one", earlier.Path, later.Path)
	}
	return all[0], nil
}

// startingAt returns the rest of each sequence from every log that a position may mean. With isNamed, the logs begin with
// the run of a backup that the user has named.
func startingAt(ctx context.Context, all []*logs.Sequence, from logs.Offset, isNamed bool) (rests []*logs.Sequence) {
	for _, s := range all {
		for _, r := range s.Runs {
			if l := r.Named(ctx, from.Log); l != nil {
				rests = append(rests, s.StartingWith(l))
			}
		}
	}
	if len(rests) <= 1 {
		return rests
	}

	rests = preferring(rests, func(s *logs.Sequence) bool { return s.Runs[0].Named(ctx, from.Log).Probe(ctx, from.Bytes).IsBoundary })
	if isNamed && len(all) == 1 {
		return rests[:1]
	}

	// By passing a data directory, the user has named its server, and its present logs.
	return preferring(rests, func(s *logs.Sequence) bool { return s.Runs[0].IsLive() })
}

// severalSequences offers each by its newest backup.
func (f *Folder) severalSequences(ctx context.Context, all []*logs.Sequence) error {
	refusal := refuse(nil, "%s and %s are logs of different servers; pass only those of one", all[0].Last().Path, all[1].Last().Path)
	if all[0].Last() == all[1].Last() {
		refusal = refuse(nil, "%s and %s are different logs, so that position is ambiguous; select by time, or pass only the logs that you mean",
			all[0].First().Path, all[1].First().Path)
	}

	for _, s := range all {
		b := lists.First(f.NewestFirst(), func(b *Backup) bool {
			if b.Kind == Dump && b.Summary == nil {
				b.ReadDump(ctx)
			}
			return slices.ContainsFunc(s.Runs, func(r logs.Run) bool {
				p, ok := f.placeIn(ctx, b, r, nil)
				return ok && p.isOwn && !p.doubt.exists()
			})
		})
		isOffered := func(o Option) bool { return o.Backup == b.Name }
		if b != nil && !slices.ContainsFunc(refusal.Options, isOffered) {
			refusal.Options = append(refusal.Options, Option{Text: "the logs in " + s.First().Directory(), Backup: b.Name})
		}
	}

	if len(refusal.Options) == 0 {
		return errors.New(refusal.Reason)
	}
	return refusal
}
