package hostlog

import (
	"errors"
	"io"
	"io/fs"
	"path"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/parse/logs/journal"
	"github.com/lastwrite/lastwrite/parse/logs/loghistory"
)

// journalDirs have a directory for each machine ID (systemd-journald.service(8), "Files").
var journalDirs = []string{"var/log/journal", "run/log/journal"}

// CopiedJournal returns the messages of some units in the binary journal of a host that was copied to root. The
// result is empty if the copy has no journal.
func CopiedJournal(fsys fs.FS, root string, units []string) []loghistory.Log {
	type file struct {
		loghistory.Part
		first time.Time
	}
	var files []file
	for _, name := range journalFiles(fsys, root) {
		part := loghistory.Part{Name: name, Open: func() (io.ReadCloser, error) { return openMessages(fsys, name, units) }}

		var first time.Time // a file that cannot be opened is reported when it is read
		if f, opened, size, err := openJournal(fsys, name); err == nil {
			const bytesPerByteOfText = 8
			first, part.Size = opened.First, size/bytesPerByteOfText
			f.Close()
		}
		files = append(files, file{part, first})
	}
	if len(files) == 0 || len(units) == 0 {
		return nil
	}

	slices.SortStableFunc(files, func(a, b file) int { return a.first.Compare(b.first) })
	log := loghistory.Log{IsJournal: true, IsInUTC: true}
	for _, f := range files {
		log.Parts = append(log.Parts, f.Part)
	}
	return []loghistory.Log{log}
}

// journalFiles returns the files of the system's journal. After a crash, journald adds "~" to the name of the open one.
func journalFiles(fsys fs.FS, root string) (names []string) {
	for _, top := range journalDirs {
		for _, machine := range analyze.List(fsys, path.Join(root, top)) {
			dir := path.Join(root, top, machine.Name())
			for _, e := range analyze.List(fsys, dir) {
				if matches, _ := path.Match("system*.journal*", e.Name()); matches && e.Type().IsRegular() {
					names = append(names, path.Join(dir, e.Name()))
				}
			}
		}
	}
	return names
}

func openJournal(fsys fs.FS, name string) (f fs.File, opened *journal.File, size int64, err error) {
	if f, err = fsys.Open(name); err != nil {
		return nil, nil, 0, err
	}

	info, err := f.Stat()
	at, isRandom := f.(io.ReaderAt)
	if err == nil && !isRandom {
		err = errors.New("it cannot be read at random")
	}
	if err == nil {
		opened, err = journal.Open(at, info.Size())
	}
	if err != nil {
		f.Close()
		return nil, nil, 0, err
	}
	return f, opened, info.Size(), nil
}

func openMessages(fsys fs.FS, name string, units []string) (io.ReadCloser, error) {
	f, opened, _, err := openJournal(fsys, name)
	if err != nil {
		return nil, err
	}
	return struct {
		io.Reader
		io.Closer
	}{opened.Messages(units), f}, nil
}
