package backups

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/internal/backups/accepted"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/report"
)

// file returns the entry of a backup, or that of its archive if that holds nothing else.
func (b *Backup) file() *pathlist.Entry {
	if b.Entry.Kind != pathlist.Other && b.IsAlone() && b.In.Archive != nil {
		return b.In.Archive
	}
	return b.Entry
}

// measure sets StoredSize. An archive that holds the backup among others has to be open.
func (b *Backup) measure() {
	e := b.file()
	switch {
	case !e.IsDir:
		b.StoredSize = e.Size + sizeOfLaterParts(e)
	case e.In == nil:
		b.StoredSize = sizeBelow(os.DirFS(e.Path), ".")
	case e.In.Archive == nil || b.Kind != Unread && b.Kind != Missing:
		b.StoredSize = sizeBelow(e.In.FS(), e.Member)
	}
}

func sizeOfLaterParts(e *pathlist.Entry) (size int64) {
	if e.IsDir || e.In != nil && e.In.Archive != nil { // its path is not one of this machine
		return 0
	}

	for _, part := range source.LaterParts(e.Path) {
		if info, err := os.Stat(part); err == nil {
			size += info.Size()
		}
	}
	return size
}

func sizeBelow(fsys fs.FS, dir string) (size int64) {
	_ = fs.WalkDir(fsys, dir, func(_ string, e fs.DirEntry, err error) error { // the verdict reports what cannot be read
		if err == nil && e.Type().IsRegular() {
			if info, err := e.Info(); err == nil {
				size += info.Size()
			}
		}
		return nil
	})
	return size
}

// unopenedSize returns the stored bytes of an entry, 0 for a directory that is no dump: it may have very many files.
func unopenedSize(e *pathlist.Entry) int64 {
	if e.Kind == pathlist.Dump && e.IsDir {
		return e.FilesSize
	}
	return e.Size + sizeOfLaterParts(e)
}

// formOf returns a key that backups share whose sizes can be compared: their place in a chain, and their compression.
func formOf(b *Backup) string {
	name := path.Base(b.file().Path)
	return strings.Join(lists.Where(splitWords(name), chainWord.MatchString), " ") + strings.TrimPrefix(name, pathlist.Stem(name))
}

// compareSizes notes if the full backup or dump of the newest point has less than half the size of the one before.
// Nothing else can be seen of an encrypted file, so it fails, and is compared with all earlier ones.
func (f *Folder) compareSizes(s *Series) {
	newest := s.Sealed()
	isSealed := newest != nil
	if !isSealed && (s.Point == nil || len(s.Changes.Alarms) > 0 || s.IsExtra()) {
		return
	} else if !isSealed {
		newest = s.Point.Backup.Chain()[0]
	}

	form := formOf(newest)
	isPrevious := true
	for _, b := range s.Backups[slices.Index(s.Backups, newest)+1:] {
		mayBeIncrement := b.Kind == Unread && !b.IsSealed() && b.Entry.Kind != pathlist.Dump && pattern(b.Name) != pattern(newest.Name)
		hasSize := b.IsSealed() || !b.hasFailed()
		isAlike := formOf(b) == form && b.Kind != Incremental && !mayBeIncrement
		fact := accepted.Fact{Verb: accepted.Shrunk, Name: s.Name, Time: b.Time.Reading}
		if !hasSize || !isAlike || !f.isAfterBaseline(b) || f.Accepted(newest).Has(fact) {
			continue
		}
		if b.Kind == Unread {
			b.measure()
		}

		isHalved := 2*newest.StoredSize < b.StoredSize && (isPrevious || !s.isOfLargerJob(b, newest))
		text := fmt.Sprintf("%s (%s) is much smaller than %s (%s)", newest.Name, prose.Size(newest.StoredSize), b.Name, prose.Size(b.StoredSize))
		if isHalved && isSealed {
			s.lacks[newest] = []*Lack{{Text: text, Earlier: b}}
			s.Changes.raise(report.Changed, text, fact)
		} else if isHalved {
			s.Changes.Notes = append(s.Changes.Notes, text)
		}
		if isHalved || !isSealed {
			return
		}
		isPrevious = false
	}
}
