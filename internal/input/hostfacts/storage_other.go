//go:build !linux

package hostfacts

import (
	"errors"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
)

// StatStorage needs Linux. The result is never nil.
func StatStorage(dir string) (*nodestate.Storage, error) {
	return &nodestate.Storage{Path: dir}, errors.ErrUnsupported
}
