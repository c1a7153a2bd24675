package source

import (
	"context"

	"github.com/lastwrite/lastwrite/kit/progress"
)

// A forecast is the part of a command's work that is the reading of one file.
type forecast struct {
	work  *progress.Work
	until Until
}

// An Until says when the unread rest of an expected file is no longer expected.
type Until uint8

// The ends of a forecast.
const (
	UntilSwept Until = iota
	UntilClosed
)

// Expect tells the meter that the selected files will be read once. A file counts only the first time that it is selected.
func (t *Tree) Expect(ctx context.Context, until Until, selects func(name string) bool) {
	if t.options.Meter == nil {
		return
	}

	_ = t.walk(ctx, t.isInstanceStorage, func(it item) { // the reading reports what cannot be read
		if it.err != nil || !it.mode.IsRegular() || !selects(it.name) || t.forecastOf(it.name).work != nil {
			return
		}
		f := forecast{t.options.Meter.Expect(t.dataSize(it)), until}
		t.mu.Lock()
		defer t.mu.Unlock()
		t.forecasts[it.name] = f
	})
}

func (t *Tree) forecastOf(name string) forecast {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.forecasts[name]
}

// dataSize returns the size of a file without its first holes. A table with page compression has one in each page, and those are read.
func (t *Tree) dataSize(it item) int64 {
	const maxRuns = 256
	size := it.info.Size()
	if t.kind == Directory && !sparse(it.info) {
		return size
	}
	x, err := t.store.open(it.name)
	if err != nil {
		return size
	}
	defer x.close()

	for run, offset := 0, int64(0); run < maxRuns && offset < x.size; run++ {
		isHole, until := x.hole(offset)
		if isHole {
			size -= until - offset
		}
		offset = until
	}
	return size
}
