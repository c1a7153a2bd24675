package pipeline

import (
	"errors"
	"io"
	"io/fs"
	"path"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/startlog"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// uncured returns the logged reports that still hold for a data directory. No log shows that a table was
// restored, reloaded or dropped, so the file decides wherever the report names a page.
func uncured(fsys fs.FS, dataDir string, reports []startlog.Corruption) (remaining []startlog.Corruption) {
	var filesBySpace map[uint32]string
	for _, r := range reports {
		isGone := false
		if r.DataFile == "" && r.Space != nil { // MySQL names only the tablespace's ID
			if filesBySpace == nil {
				filesBySpace = tablespaceFiles(fsys, dataDir)
			}
			r.DataFile = filesBySpace[*r.Space]
		}

		isDamaged := r.IsCurrent // without a page to read, a restart may have followed a repair
		if name := path.Clean(r.DataFile); r.DataFile != "" && fs.ValidPath(name) {
			r.DataFile = name
			_, err := fs.Stat(fsys, path.Join(dataDir, name))
			isGone = errors.Is(err, fs.ErrNotExist)

			state := recheckPage(fsys, path.Join(dataDir, name), r.Page)
			isDamaged = state == pageBad || isDamaged && state != pageSound
			r.IsRechecked = state == pageBad || state == pageBlank
		}

		if isDamaged && !isGone {
			remaining = append(remaining, r)
		}
	}
	return remaining
}

// A pageState is what the file says about a page that a log has reported.
type pageState uint8

const (
	pageUnknown pageState = iota
	pageSound             // intact, or no longer in use
	pageBad
	pageBlank // in use, and all zeros: wiped, or not flushed yet
)

// recheckPage reads one page of a tablespace.
func recheckPage(fsys fs.FS, name string, number *uint32) pageState {
	space, ok := readSpace(fsys, name)
	if !ok || number == nil {
		return pageUnknown
	}

	page, err := readRange(fsys, name, int64(*number)*int64(space.Physical), space.Physical)
	switch {
	case errors.Is(err, io.EOF) && *number >= space.Pages: // a rebuilt table may end before that page
		return pageSound
	case err != nil:
		return pageUnknown
	}

	switch v := space.Check(page, *number); {
	case v.Kind == innodb.Encrypted: // MySQL's encryption hides the checksum
		return pageUnknown
	case v.Kind != innodb.Zero && v.Good():
		return pageSound
	case v.Kind != innodb.Zero:
		return pageBad
	case space.Pages == 0: // nothing of a new file has been flushed
		return pageUnknown
	case isUnallocated(fsys, name, *number):
		return pageSound
	}
	return pageBlank
}

func isUnallocated(fsys fs.FS, name string, number uint32) bool {
	f, err := fsys.Open(name)
	if err != nil {
		return false
	}
	defer f.Close()

	info, err := f.Stat()
	at, ok := f.(io.ReaderAt)
	return err == nil && ok && innodb.IsUnallocated(innodb.File{Name: name, At: at, Size: info.Size()}, number)
}

// tablespaceFiles returns the paths below a data directory by the IDs of their tablespaces.
func tablespaceFiles(fsys fs.FS, dataDir string) map[uint32]string {
	files := map[uint32]string{}
	_ = fs.WalkDir(fsys, dataDir, func(name string, e fs.DirEntry, err error) error { // the pass over the input reports errors
		relative := strings.TrimPrefix(name, dataDir+"/")
		switch {
		case err != nil:
		case e.IsDir() && name != dataDir && strings.Contains(relative, "/"): // deeper directories are copies, not databases
			return fs.SkipDir
		case innodb.IsTablespace(name):
			if space, ok := readSpace(fsys, name); ok {
				files[space.ID] = relative
			}
		}
		return nil
	})
	return files
}

func readSpace(fsys fs.FS, name string) (innodb.Space, bool) {
	head, _ := readRange(fsys, name, 0, innodb.MaxPageSize) // a small file ends earlier
	return innodb.ReadSpace(head)
}

func readRange(fsys fs.FS, name string, offset int64, length int) ([]byte, error) {
	f, err := fsys.Open(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()

	at, ok := f.(io.ReaderAt)
	if !ok {
		return nil, errors.ErrUnsupported
	}
	data := make([]byte, length)
	if n, err := at.ReadAt(data, offset); n < length {
		return data[:n], err
	}
	return data, nil
}
