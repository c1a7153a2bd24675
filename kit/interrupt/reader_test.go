package interrupt_test

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/kit/interrupt"
)

func TestReaderEndsWithTheCause(t *testing.T) {
	ctx, cancel := context.WithCancelCause(t.Context())
	r := interrupt.Reader(ctx, strings.NewReader("ab"))
	_, err := r.Read(make([]byte, 1))
	require.NoError(t, err)

	cause := errors.New("interrupted")
	cancel(cause)
	_, err = r.Read(make([]byte, 1))
	require.ErrorIs(t, err, cause)
}
