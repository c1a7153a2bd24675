package choice

import (
	"context"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/pipeline"
	"github.com/lastwrite/lastwrite/analyze/systems"
	"github.com/lastwrite/lastwrite/internal/backups"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// maxComparedCopies bounds the dated copies that are compared with each other: each is read completely.
const maxComparedCopies = 8

// newComparingChooser is newChooser, except that Raft directories are no series of backups if they have diverged, whatever their names are.
// The newest of them would not have the writes of the others.
func newComparingChooser(ctx context.Context, list *pathlist.List, r Request) *chooser {
	c := newChooser(ctx, list, r)
	copies := lists.Where(list.Entries, func(e *pathlist.Entry) bool { return e.Kind == pathlist.DataDirectory && e.System() == "cowsql" })
	areBackupsByName := r.Copies == backups.ByName && len(c.folder.Members) == 0 && !r.Target.IsSet() && len(r.Exclude) == 0
	if !areBackupsByName || len(copies) < 2 || len(copies) > maxComparedCopies || !haveDiverged(ctx, copies) {
		return c
	}
	r.Copies = backups.AsMembers
	return newChooser(ctx, list, r)
}

func haveDiverged(ctx context.Context, copies []*pathlist.Entry) bool {
	var sources []analyze.Source
	for _, e := range copies {
		in, err := e.Isolate(ctx, "", nil)
		if err != nil { // its verdict reports that
			continue
		}
		in.WithoutDigests()
		sources = append(sources, in.Source())
	}
	result, err := pipeline.Run(ctx, sources, systems.All(), analyze.Options{System: "cowsql"})
	return err == nil && slices.ContainsFunc(result.Clusters, func(c analyze.Cluster) bool { return len(c.Histories) > 1 && !c.Verdict.Decided })
}
