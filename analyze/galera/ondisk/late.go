package ondisk

import (
	"context"
	"math"
)

// A LateReader makes the reads that are too expensive unless the comparison of the nodes needs them. A bundle has none.
type LateReader interface {
	// ScanGap compares every page with the gap of the redo log, and sets Engine.GapScan.
	ScanGap(ctx context.Context) error
	// Digest returns the digest of a file in the data directory, and false if it cannot be read.
	Digest(name string) (uint64, bool)
}

type lateReader struct{ reader *Reader }

func (l lateReader) ScanGap(ctx context.Context) error { return l.reader.scanGap(ctx, math.MaxInt64) }

func (l lateReader) Digest(name string) (uint64, bool) { return l.reader.readDigest(name) }
