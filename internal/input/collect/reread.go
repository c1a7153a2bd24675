package collect

import (
	"context"
	"os"
	"slices"

	"github.com/lastwrite/lastwrite/kit/lists"
)

// maxRereads ends the repetition for a cluster that keeps changing, as with a node in a restart loop.
const maxRereads = 2

// rereadOutdated collects the targets again whose nodes were read before the cluster changed. Only those of this run count:
// evidence of an earlier one is never replaced. A target that fails now keeps its first bundle.
func rereadOutdated(ctx context.Context, dir, staging string, m *Manifest, targets []Target, o Options) error {
	if o.Outdated == nil {
		return nil
	}

	for range maxRereads {
		indexes := targetsOf(m, targets, o.Outdated())
		if len(indexes) == 0 || ctx.Err() != nil {
			break
		}
		if err := reread(ctx, dir, staging, m, targets, indexes, o); err != nil {
			return err
		}
	}
	return context.Cause(ctx)
}

// targetsOf returns the indexes of the targets that have any of the nodes.
func targetsOf(m *Manifest, targets []Target, nodes []string) (indexes []int) {
	for i, t := range targets {
		r := lists.First(m.Targets, func(r Record) bool { return r.Name == t.record.Name })
		if slices.ContainsFunc(r.Nodes, func(n Node) bool { return slices.Contains(nodes, n.Name) }) {
			indexes = append(indexes, i)
		}
	}
	return indexes
}

func reread(ctx context.Context, dir, staging string, m *Manifest, targets []Target, indexes []int, o Options) error {
	// A target that failed may have left a part of its answer in the folder of an earlier round.
	staging, err := os.MkdirTemp(staging, ".again-")
	if err != nil {
		return err
	}

	// An open session takes only one more request, which is kept for the files.
	again := lists.Map(indexes, func(i int) Target { return targets[i] })
	endOpenSessions(ctx, again)

	o.Rereading(lists.Map(again, func(t Target) string { return t.record.Name }))
	o.Done = o.Reread
	records := collectAll(ctx, staging, again, o)
	for at, i := range indexes {
		targets[i] = again[at]
	}
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	return replaceRecords(dir, staging, m, records)
}
