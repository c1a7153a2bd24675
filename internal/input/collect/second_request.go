package collect

import (
	"context"
	"path/filepath"
	"slices"
	"sync"

	"github.com/lastwrite/lastwrite/kit/crash"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// offerData fetches the files of a published collection over the sessions that are still open, if the caller wants them.
// Each answer has a bundle again, which describes those files. A target that fails now keeps its first bundle.
func offerData(ctx context.Context, dir, staging string, m *Manifest, targets []Target, o Options) error {
	isOpen := func(r Record) bool {
		return slices.ContainsFunc(targets, func(t Target) bool { return t.open != nil && t.record.Name == r.Name })
	}

	// A plan needs the files of all nodes, and evidence of an earlier run is never replaced.
	isMissing := func(r Record) bool { return r.Error == "" && !isOpen(r) }
	if slices.ContainsFunc(m.Targets, isMissing) || !slices.ContainsFunc(m.Targets, isOpen) || !o.WantsData() {
		return context.Cause(ctx)
	}

	records := fetchAll(ctx, staging, targets)
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	for _, r := range records {
		o.Fetched(r)
	}
	return replaceRecords(dir, staging, m, records)
}

// fetchAll asks each open session for its files, and ends it.
func fetchAll(ctx context.Context, staging string, targets []Target) []Record {
	records := make([]Record, len(targets))
	forOpenSessions(targets, func(i int, s *session) {
		t := &targets[i]
		s.request.Data, s.request.KeepsOpen = true, false
		nodes, err := t.ask(s, filepath.Join(staging, t.record.Name))

		records[i] = t.record
		if err = t.end(ctx, s, err); err != nil {
			records[i].Error = err.Error()
			return
		}
		records[i].Nodes = nodes
	})
	return lists.Where(records, func(r Record) bool { return r.Name != "" })
}

func endOpenSessions(ctx context.Context, targets []Target) {
	forOpenSessions(targets, func(i int, s *session) { _ = targets[i].end(ctx, s, nil) }) // without a failure it returns none
}

// forOpenSessions hands each open session to a function that has to end it, all at the same time.
func forOpenSessions(targets []Target, use func(i int, s *session)) {
	var all sync.WaitGroup
	for i := range targets {
		if s := targets[i].open; s != nil {
			targets[i].open = nil
			all.Go(func() {
				defer crash.Exit()
				use(i, s)
			})
		}
	}
	all.Wait()
}
