//go:build !windows

package invocation

import (
	"errors"
	"syscall"
)

// closedPipe tells whether a write failed because nobody reads.
func closedPipe(err error) bool { return errors.Is(err, syscall.EPIPE) }
