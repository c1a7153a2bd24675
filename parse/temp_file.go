package parse

import (
	"errors"
	"io"
)

// ErrTempFile is part of each error of a TempFile. It says nothing about the input.
var ErrTempFile = errors.New("a temporary file cannot be written")

// A TempFile takes what does not fit in memory. It is private, and is gone when it is closed or the program ends.
type TempFile interface {
	io.ReaderAt
	io.WriterAt
	io.Closer
}

// TempFiles makes a TempFile. With nil, everything stays in memory.
type TempFiles func() (TempFile, error)
