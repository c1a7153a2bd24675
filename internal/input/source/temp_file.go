package source

import (
	"cmp"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/lastwrite/lastwrite/kit/private"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse"
)

// A tempFile leaves room on its disk, which a server may need.
type tempFile struct {
	*os.File
	unchecked int64 // bytes written since the free space was looked at
}

// NewTempFile returns a private file of which nothing stays behind, whatever ends the program.
func NewTempFile() (parse.TempFile, error) {
	name := filepath.Join(os.TempDir(), "lastwrite-"+rand.Text())
	file, err := os.OpenFile(name, os.O_RDWR|os.O_CREATE|os.O_EXCL|deleteOnClose, private.FileMode)
	if err != nil {
		return nil, tempError(err)
	}

	_ = os.Remove(name) // where an open file cannot be removed, deleteOnClose does it
	return &tempFile{File: file, unchecked: spoolCheck}, nil
}

func (f *tempFile) WriteAt(b []byte, offset int64) (int, error) {
	if f.unchecked += int64(len(b)); f.unchecked > spoolCheck {
		f.unchecked = 0
		if free, err := freeSpace(os.TempDir()); err == nil && free < spoolLeave {
			return 0, tempError(fmt.Errorf("only %s are left in %s", prose.Size(free), Printable(os.TempDir())))
		}
	}

	n, err := f.File.WriteAt(b, offset)
	if err != nil {
		return n, tempError(err)
	}
	return n, nil
}

// tempError omits the random name of the file.
func tempError(err error) error {
	return fmt.Errorf("%w (%w); set TMPDIR to a file system with room for the database", parse.ErrTempFile, cmp.Or(errors.Unwrap(err), err))
}
