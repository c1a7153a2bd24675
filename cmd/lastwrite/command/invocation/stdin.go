package invocation

import (
	"context"
	"io"
)

// An Interruptible reader ends with its context, also while the other end of a
// pipe or a person at a terminal says nothing.
type Interruptible struct {
	ctx  context.Context
	From io.Reader
	// One read at a time goes on in the background, into a buffer that nobody else
	// touches until it is done.
	buffer []byte
	reads  chan result
	left   []byte // read, and not handed out yet
}

type result struct {
	n   int
	err error
}

func NewInterruptible(ctx context.Context, from io.Reader) *Interruptible {
	return &Interruptible{ctx: ctx, From: from, reads: make(chan result, 1)}
}

func (r *Interruptible) Read(p []byte) (int, error) {
	if err := context.Cause(r.ctx); err != nil {
		return 0, err
	}
	if len(r.left) == 0 {
		if r.buffer == nil {
			r.buffer = make([]byte, 256<<10)
		}
		go func() {
			n, err := r.From.Read(r.buffer)
			r.reads <- result{n, err}
		}()
		select {
		case <-r.ctx.Done():
			return 0, context.Cause(r.ctx)
		case got := <-r.reads:
			r.left = r.buffer[:got.n]
			if got.n == 0 || got.err != nil && got.err != io.EOF {
				return 0, got.err
			}
		}
	}
	n := copy(p, r.left)
	r.left = r.left[n:]
	return n, nil
}
