package analyze

import (
	"errors"
	"io"
	"io/fs"
	"path"
	"strings"

	"github.com/lastwrite/lastwrite/internal/feature/startlog"
	"github.com/lastwrite/lastwrite/parse/innodb"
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
			if isBad, isKnown := recheckPage(fsys, path.Join(dataDir, name), r.Page); isKnown {
				isDamaged = isBad
			}
		}

		if isDamaged && !isGone {
			remaining = append(remaining, r)
		}
	}
	return remaining
}

// recheckPage reads one page of a tablespace. isKnown is false if that decides nothing.
func recheckPage(fsys fs.FS, name string, number *uint32) (isBad, isKnown bool) {
	space, ok := readSpace(fsys, name)
	if !ok || number == nil {
		return false, false
	}

	page, err := readRange(fsys, name, int64(*number)*int64(space.Physical), space.Physical)
	if err != nil { // a rebuilt table may end before that page
		return false, errors.Is(err, io.EOF) && *number >= space.Pages
	}

	// A page of zeros is free or wiped, and MySQL's encryption hides the checksum.
	v := space.Check(page, *number)
	return !v.Good(), v.Kind != innodb.Zero && v.Kind != innodb.Encrypted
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
