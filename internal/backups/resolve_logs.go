package backups

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/kit/lists"
)

// LogsOf returns those of some logs that the server of a verified backup has written since the run in which it was made, or all
// if none continues it.
func (f *Folder) LogsOf(ctx context.Context, b *Backup, logs []*Log) []*Log {
	f.Place(ctx, b)
	start := f.logAtPosition(ctx, b)
	if start == nil {
		return logs
	}

	for _, s := range Sequences(ctx, logs) {
		if at := slices.IndexFunc(s.runs, func(r logRun) bool { return slices.ContainsFunc(r, start.isCopyOf) }); at >= 0 {
			return s.startingWith(at, 0).Files()
		}
	}
	return logs
}

// ForUndo returns the sequence of the only server that a selection fits. from is the position at which that starts, or zero.
func (f *Folder) ForUndo(ctx context.Context, logs []*Log, from Offset) (*Sequence, error) {
	all := Sequences(ctx, logs)
	if from.Log != "" {
		if all = startingAt(ctx, all, from, len(f.Names) > 0); len(all) == 0 {
			return nil, fmt.Errorf("the paths have no binary log %s", from.Log)
		}
	}
	if len(all) > 1 {
		return nil, f.severalSequences(ctx, all)
	}

	// Nothing connects two folders across a gap, and a time would select in either.
	for _, r := range all[0].runs {
		for i := 1; i < len(r) && from.Log == ""; i++ {
			previous, l := r[i-1], r[i]
			if l.number > previous.number+1 && l.isArchived && l.folder() != previous.folder() {
				return nil, fmt.Errorf("%s and %s are logs of different servers; pass only those of one", previous.Path, l.Path)
			}
		}
	}
	return all[0], nil
}

// startingAt returns the rest of each sequence from every log that a position may mean. With isNamed, the logs begin with
// the run of a backup that the user has named.
func startingAt(ctx context.Context, all []*Sequence, from Offset, isNamed bool) (rests []*Sequence) {
	for _, s := range all {
		for i, r := range s.runs {
			if l := r.named(ctx, from.Log); l != nil {
				rests = append(rests, s.startingWith(i, l.number))
			}
		}
	}
	if len(rests) <= 1 {
		return rests
	}

	rests = preferring(rests, func(s *Sequence) bool { return s.runs[0].named(ctx, from.Log).probe(ctx, from.Bytes).isBoundary })
	if isNamed && len(all) == 1 {
		return rests[:1]
	}

	// By passing a data directory, the user has named its server, and its present logs.
	return preferring(rests, func(s *Sequence) bool { return s.runs[0].isLive() })
}

// severalSequences offers each by its newest backup.
func (f *Folder) severalSequences(ctx context.Context, all []*Sequence) error {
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
			return slices.ContainsFunc(s.runs, func(r logRun) bool {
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
