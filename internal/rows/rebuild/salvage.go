package rebuild

import (
	"errors"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	cowsqlstate "github.com/lastwrite/lastwrite/analyze/cowsql/state"
)

// salvage writes the latest state of the search by which plans are made.
func (b *builder) salvage(p plan) (*State, error) {
	found, err := b.view.Salvage()
	if err != nil {
		return nil, err
	}

	// A malformed result is no better than the same runs on a snapshot, whose remains count here even if it is damaged.
	if found == nil {
		return b.stream(p)
	}
	if !found.IsIntact && found.Dump == "" {
		b.state.Unsafe = append(b.state.Unsafe, "the result is malformed")
		return b.stream(p)
	}

	b.state.Snapshot, b.state.Dump = found.Snapshot, found.Dump
	if found.Snapshot != nil {
		b.state.Term = found.Snapshot.Term
		b.used[found.Snapshot.File] = true
	}
	if found.Dump != "" {
		b.used[found.Dump] = true
	}
	if b.state.Unsafe = append(b.state.Unsafe, found.Doubts...); len(found.Doubts) == 0 {
		b.state.Unsafe = nil
	}

	err = b.view.WalkStretches(found.Stretches, func(e cowsqlstate.EntryView) error {
		b.count(e)
		return nil
	})
	if err != nil {
		return nil, err
	}
	for _, d := range found.Databases {
		if d.Image.Pages() == 0 {
			continue
		}

		m := b.image(d.Name)
		m.pageSize = ondisk.ServerPage
		var writeErr error
		readErr := d.Image.Writes(func(number uint64, page []byte) {
			if writeErr == nil {
				writeErr = m.writeRun(number, page)
			}
		})
		if err := errors.Join(readErr, writeErr); err != nil {
			return nil, err
		}
	}
	return b.finish()
}

// stream lays the same runs over a snapshot without holding a database in memory, and so without a check.
func (b *builder) stream(p plan) (*State, error) {
	if p.base != nil {
		b.state.Term = p.base.Term
		if err := b.snapshot(*p.base); err != nil {
			return nil, err
		}
	}

	stretches := b.view.Stretches(p.from - 1)
	if slices.ContainsFunc(stretches, func(s ondisk.Stretch) bool { return s.First == 0 }) {
		b.state.Unsafe = append(b.state.Unsafe, "entries whose indexes are unknown were applied in the order of their files")
	}
	if err := b.view.WalkStretches(stretches, b.entry); err != nil {
		return nil, err
	}
	return b.finish()
}
