package tables

import (
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
)

// A scarceFS has one descriptor, and refuses one file.
type scarceFS struct {
	fs.FS
	isTaken bool
	denied  string
}

type scarceFile struct {
	fs.File
	io.ReaderAt
	of *scarceFS
}

func (s *scarceFS) Open(name string) (fs.File, error) {
	if s.isTaken {
		return nil, &fs.PathError{Op: "open", Path: name, Err: syscall.EMFILE}
	} else if name == s.denied {
		return nil, &fs.PathError{Op: "open", Path: name, Err: fs.ErrPermission}
	}

	f, err := s.FS.Open(name)
	if err != nil {
		return nil, err
	}
	s.isTaken = true
	return scarceFile{f, f.(io.ReaderAt), s}, nil
}

func (f scarceFile) Close() error {
	f.of.isTaken = false
	return f.File.Close()
}

func TestPartitionsAreOpenedOneAtATime(t *testing.T) {
	files := &scarceFS{FS: os.DirFS(filepath.Join(fixtures.Unpack(t, "cases/backups/incremental-chain"), "backup", "full"))}
	names := []string{"shop/events.frm", "shop/events.par", "shop/events#P#p0.ibd", "shop/events#P#p1.ibd", "shop/events#P#p2.ibd"}
	catalog, err := OpenFiles(t.Context(), "full", files, names, nil)
	require.NoError(t, err)

	scan := func(deniedAtOpen, deniedAtScan string) *Result {
		files.denied = deniedAtOpen
		table, err := catalog.Open(t.Context(), catalog.Find("shop", "events"))
		require.NoError(t, err)
		defer table.Close()

		files.denied = deniedAtScan
		result, err := Scan{
			Encode: func(out []byte, _ *Row) ([]byte, error) { return out, nil }, Write: func([]byte) error { return nil }, Progress: func(int64) {},
		}.Run(t.Context(), table)
		require.NoError(t, err)
		return result
	}

	complete := scan("", "")
	assert.Empty(t, complete.Losses)
	assert.Positive(t, complete.Rows)

	for _, result := range []*Result{scan(names[3], ""), scan("", names[3])} {
		require.Len(t, result.Losses, 1)
		assert.Equal(t, "p1", result.Losses[0].Partition)
		assert.True(t, result.Losses[0].IsUnread)
	}
}
