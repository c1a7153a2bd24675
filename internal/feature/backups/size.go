package backups

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/internal/input/inventory"
	"github.com/lastwrite/lastwrite/internal/input/source"
)

// file returns the entry of a backup, or that of its archive if that holds nothing else.
func (b *Backup) file() *inventory.Entry {
	if b.Entry.Kind != inventory.Other && b.IsAlone() && b.In.Archive != nil {
		return b.In.Archive
	}
	return b.Entry
}

// measure sets StoredSize. An archive that holds the backup among others has to be open.
func (b *Backup) measure() {
	e := b.file()
	switch {
	case !e.IsDir:
		b.StoredSize = e.Size
		if e.In != nil && e.In.Archive != nil { // its path is not one of this machine
			return
		}
		for _, part := range source.LaterParts(e.Path) {
			if info, err := os.Stat(part); err == nil {
				b.StoredSize += info.Size()
			}
		}
	case e.In == nil:
		b.StoredSize = sizeBelow(os.DirFS(e.Path), ".")
	case e.In.Archive == nil || b.Kind != Unread && b.Kind != Missing:
		b.StoredSize = sizeBelow(e.In.FS(), e.Member)
	}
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

// shrinkage warns if the newest encrypted file, or else the full backup or dump of the newest point, has less than half
// the size of the one before; "" otherwise.
func (s *Series) shrinkage() string {
	newest := s.Sealed()
	if newest == nil && s.Point == nil {
		return ""
	} else if newest == nil {
		newest = s.Point.Backup.Chain()[0]
	}
	formOf := func(b *Backup) string {
		name := path.Base(b.file().Path)
		return strings.Join(lists.Where(splitWords(name), chainWord.MatchString), " ") + strings.TrimPrefix(name, inventory.Stem(name))
	}
	previous := lists.First(s.Backups[slices.Index(s.Backups, newest)+1:], func(b *Backup) bool {
		mayBeIncrement := b.Kind == Unread && !b.IsSealed() && b.Entry.Kind != inventory.Dump && pattern(b.Name) != pattern(newest.Name)
		hasSize := b.IsSealed() || !b.hasFailed()
		return hasSize && formOf(b) == formOf(newest) && b.Kind != Incremental && !mayBeIncrement
	})
	if previous == nil {
		return ""
	}
	if previous.Kind == Unread {
		previous.measure()
	}
	if 2*newest.StoredSize >= previous.StoredSize {
		return ""
	}
	return fmt.Sprintf("%s (%s) is much smaller than %s (%s)", newest.Name, prose.Size(newest.StoredSize), previous.Name, prose.Size(previous.StoredSize))
}
