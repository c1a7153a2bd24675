// Package interrupt ends long reads when their context does.
package interrupt

import (
	"context"
	"io"
)

// Reader returns a reader that fails with the cause of ctx once that has ended. It does not end a read that blocks.
func Reader(ctx context.Context, r io.Reader) io.Reader { return reader{ctx, r} }

type reader struct {
	ctx  context.Context
	from io.Reader
}

func (r reader) Read(p []byte) (int, error) {
	if err := context.Cause(r.ctx); err != nil {
		return 0, err
	}
	return r.from.Read(p)
}
