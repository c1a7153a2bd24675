package backups

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/lists"
)

// LogsOf returns those of some logs that the server of a verified backup has written, or all if none continues it.
func (f *Folder) LogsOf(ctx context.Context, b *Backup, logs []*Log) []*Log {
	f.Place(ctx, b)
	start := f.logAtPosition(ctx, b)
	for _, w := range writersOf(logs) {
		if start != nil && slices.ContainsFunc(w, start.isCopyOf) {
			return w
		}
	}
	return logs
}

// OfOneServer returns the logs for an undo in their order, each in its longest copy. from is the start of its selection, or zero.
func (f *Folder) OfOneServer(ctx context.Context, all []*Log, from Offset) ([]*Log, error) {
	servers := writersOf(all)
	if from.Log != "" {
		servers = lists.Where(servers, func(w writer) bool { return w.has(from.Log) })
	}
	if len(servers) == 0 {
		return nil, fmt.Errorf("the paths have no binary log %s", from.Log)
	}

	if len(servers) > 1 {
		servers = preferring(servers, func(w writer) bool {
			return slices.ContainsFunc(w, func(l *Log) bool { return l.Name == from.Log && l.probe(ctx, from.Bytes).isBoundary })
		})
	}
	if len(servers) > 1 {
		return nil, f.severalWriters(ctx, servers)
	}

	logs := slices.SortedStableFunc(slices.Values(servers[0]), func(x, y *Log) int { // a compressed copy may be of a log that was still growing
		return cmp.Or(cmp.Compare(x.number, y.number), len(x.compressions)-len(y.compressions), cmp.Compare(y.storedSize, x.storedSize))
	})
	logs = slices.CompactFunc(logs, (*Log).isCopyOf)
	for i := 1; i < len(logs); i++ {
		// Nothing connects two folders across a gap, and a time would select in either.
		previous, l := logs[i-1], logs[i]
		isDetached := from.Log == "" && l.number > previous.number+1 && l.isArchived && withoutRun(l.Directory()) != withoutRun(previous.Directory())
		if !l.Follows(previous) || isDetached {
			return nil, fmt.Errorf("%s and %s are logs of different servers; pass only those of one", previous.Path, l.Path)
		}
	}
	return sinceReset(ctx, logs, from)
}

// sinceReset drops the logs that an archive has kept from before RESET MASTER. They would pass for later writes.
func sinceReset(ctx context.Context, logs []*Log, from Offset) ([]*Log, error) {
	for i := 1; i < len(logs); i++ {
		if !logs[i].isFromBeforeReset(ctx, logs[i-1]) {
			continue
		}
		if writer(logs[i:]).has(from.Log) {
			return nil, fmt.Errorf("%s is older than %s, so the logs were reset after it, and later writes may be in none of them", from.Log, logs[i-1].Name)
		}
		return logs[:i], nil
	}
	return logs, nil
}

// severalWriters offers each server by its newest backup.
func (f *Folder) severalWriters(ctx context.Context, servers []writer) error {
	refusal := refuse(nil, "%s and %s are logs of different servers; pass only those of one", servers[0].last().Path, servers[1].last().Path)
	for _, w := range servers {
		b := lists.First(f.NewestFirst(), func(b *Backup) bool {
			if b.Kind == Dump && b.Summary == nil {
				b.ReadDump(ctx)
			}
			p, ok := f.placeIn(ctx, b, w, nil)
			return ok && p.isOwn && p.doubt == ""
		})
		if b != nil {
			refusal.Options = append(refusal.Options, Option{Text: "the logs in " + w.last().Directory(), Backup: b.Name})
		}
	}

	if len(refusal.Options) == 0 {
		return errors.New(refusal.Reason)
	}
	return refusal
}

// ByServer sorts logs by the server that has written them.
func ByServer(logs []*Log) [][]*Log {
	return lists.Map(writersOf(logs), func(w writer) []*Log { return w })
}
