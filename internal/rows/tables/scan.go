package tables

import (
	"context"
	"runtime"
	"slices"
	"sync"

	"golang.org/x/sync/errgroup"

	"github.com/lastwrite/lastwrite/kit/crash"
	"github.com/lastwrite/lastwrite/parse/mysql/btree"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

const (
	batchBytes = 512 << 10 // of the leaves that a worker takes at once
	chunkBytes = 1 << 20   // after which it hands its output over
	maxWorkers = 8
)

// A Scan reads the rows of a table on several cores, and delivers them in key order, partition by partition.
// Its memory depends on the largest row, and not on the table.
type Scan struct {
	// Encode appends a row. It is called concurrently. An error makes that row a loss.
	Encode func(out []byte, row *Row) ([]byte, error)
	// Write takes the encoded rows in chunks, which are the same in every run. An error ends the scan.
	Write func(chunk []byte) error
	// SetsPartialRowsAside leaves the rows with an unreadable off-page value to a Salvage. Otherwise they are losses.
	SetsPartialRowsAside bool
	// Progress counts up to Table.Bytes.
	Progress func(bytes int64)
}

// A batch is a series of leaves. Its runs are complete when chunks is closed.
type batch struct {
	leaves  []uint32
	chunks  chan *[]byte
	runs    []run
	damaged []uint32 // the leaves that are unreadable or have a partial row
}

// Run scans a table. Damage is part of the result; the error is one of Write or of ctx, or a file became unreadable.
func (s Scan) Run(ctx context.Context, t *Table) (*Result, error) {
	result := &Result{Doubts: slices.Clone(t.doubts)}
	for _, p := range t.partitions {
		result.startPartition(p.name)
		cause := p.err
		if cause == nil && !p.isEmptied {
			cause = p.file.open()
		}
		if cause != nil {
			result.add(run{cause: cause})
			continue
		}
		if !p.isEmptied {
			err := s.runPartition(ctx, t, p, result)
			p.file.Close()
			if err != nil {
				return nil, err
			}
		}
		result.describe(p)
	}
	return result, ctx.Err()
}

func (s Scan) runPartition(ctx context.Context, t *Table, p *partition, result *Result) error {
	workers := min(runtime.GOMAXPROCS(0), maxWorkers, int(p.index.Bytes()/batchBytes)+1)
	pending, ordered := make(chan *batch), make(chan *batch, 2*workers)
	buffers := &sync.Pool{}
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error {
		defer close(pending)
		defer close(ordered)
		defer crash.Exit()
		return p.eachBatch(func(b *batch) bool { return send(ctx, pending, b) && send(ctx, ordered, b) })
	})
	for range workers {
		group.Go(func() error {
			defer crash.Exit()
			pages := &innodb.ReadAhead{Tablespace: p.space}
			defer pages.Release()
			w := &worker{encode: s.Encode, reader: p.index.In(pages).NewReader(), row: Row{table: t, positions: p.positions}, buffers: buffers}
			w.setsPartialRowsAside = s.SetsPartialRowsAside
			w.partition = RowID(p.number) << 48
			for b := range pending {
				pages.Plan(b.leaves)
				w.read(ctx, b)
			}
			return nil
		})
	}
	group.Go(func() error {
		defer crash.Exit()
		for b := range ordered {
			for chunk := range b.chunks {
				if err := s.Write(*chunk); err != nil {
					return err
				}
				buffers.Put(chunk)
			}
			for _, r := range b.runs {
				result.add(r)
			}
			for _, number := range slices.Compact(b.damaged) {
				result.damaged = append(result.damaged, damagedLeaf{p, number})
			}
			s.Progress(int64(len(b.leaves) * p.space.Format().Physical))
		}
		return nil
	})
	return group.Wait()
}

func send[T any](ctx context.Context, to chan<- T, value T) bool {
	select {
	case to <- value:
		return ctx.Err() == nil
	case <-ctx.Done():
		return false
	}
}

func (p *partition) eachBatch(visit func(*batch) bool) error {
	var leaves []uint32
	flush := func() bool {
		b := &batch{leaves: leaves, chunks: make(chan *[]byte, 1)}
		leaves = nil
		return visit(b)
	}
	err := p.index.Leaves(func(number uint32) bool {
		leaves = append(leaves, number)
		return len(leaves)*p.space.Format().Logical < batchBytes || flush()
	})
	flush()
	return err
}

type worker struct {
	encode  func([]byte, *Row) ([]byte, error)
	reader  *btree.Reader
	row     Row
	buffers *sync.Pool
	out     []byte

	partition            RowID
	setsPartialRowsAside bool
}

func (w *worker) read(ctx context.Context, b *batch) {
	defer close(b.chunks)
	for _, number := range b.leaves {
		rows, err := w.reader.Leaf(number)
		if err != nil {
			b.runs = append(b.runs, run{cause: err, pages: 1})
			b.damaged = append(b.damaged, number)
		}
		start := 0
		w.row.lsn = w.reader.LSN()
		for i := range rows {
			w.row.ID = w.partition | RowID(number)<<16 | RowID(i)
			if err := w.add(&rows[i]); err != nil {
				failed := w.runOf(rows[i:i+1], err)
				if w.setsPartialRowsAside && w.row.lostColumns(err) != nil {
					failed = run{first: failed.first, last: failed.last}
					b.damaged = append(b.damaged, number)
				}
				b.runs = append(b.runs, w.runOf(rows[start:i], nil), failed)
				start = i + 1
			}
			if len(w.out) >= chunkBytes && !w.flush(ctx, b) {
				return
			}
		}
		b.runs = append(b.runs, w.runOf(rows[start:], nil))
	}
	if len(w.out) > 0 {
		w.flush(ctx, b)
	}
}

func (w *worker) add(row *btree.Row) error {
	if err := w.reader.Complete(row); err != nil {
		return err
	}
	w.row.values = row.Values
	out, err := w.encode(w.out, &w.row)
	if err == nil {
		w.out = out
	}
	return err
}

func (w *worker) runOf(rows []btree.Row, cause error) run {
	if len(rows) == 0 {
		return run{}
	}
	key := func(row btree.Row) string {
		w.row.values = row.Values
		return string(w.row.AppendKey(nil))
	}
	return run{rows: int64(len(rows)), first: key(rows[0]), last: key(rows[len(rows)-1]), cause: cause}
}

func (w *worker) flush(ctx context.Context, b *batch) bool {
	chunk := w.out
	w.out = nil
	if free, ok := w.buffers.Get().(*[]byte); ok {
		w.out = (*free)[:0]
	}
	return send(ctx, b.chunks, &chunk)
}
