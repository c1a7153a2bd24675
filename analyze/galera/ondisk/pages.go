package ondisk

import (
	"cmp"
	"io"
	"io/fs"
	"maps"
	"math"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// A Tablespace is one file of pages that a deep run has checked. Of Newest it
// keeps the first.
type Tablespace struct {
	innodb.Result
	Check     analyze.FileCheck
	Displaced uint64 // pages that belong elsewhere and that a start does not make again
	Zeroed    uint64 // damaged pages that contain only zeros

	Other *DamagedFile // set instead of the rest for a table's file outside InnoDB
}

// NewTablespace keeps of a result what is needed later: there may be very many
// of them.
func NewTablespace(r innodb.Result) Tablespace {
	t := Tablespace{Result: r, Check: analyze.FileCheck{File: r.File, Pages: r.Pages, Damaged: r.Damaged}}
	kinds := map[string]uint64{"copy": r.Doublewrite, "bad and unused": r.FreeBad}
	for kind, n := range r.Kinds {
		kinds[string(kind)] += n
	}
	for _, kind := range slices.Sorted(maps.Keys(kinds)) {
		if kinds[kind] > 0 {
			t.Check.Kinds = append(t.Check.Kinds, analyze.PageCount{Kind: kind, Pages: kinds[kind]})
		}
	}
	t.Kinds, t.Displaced = nil, r.Displaced
	t.Newest = slices.Clone(r.Newest[:min(len(r.Newest), 1)])
	return t
}

// checkPages returns the consumer that checks every page of a tablespace.
func (r *Reading) checkPages(name string) analyze.Take {
	return func(in io.Reader, at io.ReaderAt, size int64) error {
		found, err := innodb.Verify(in, at, size, name)
		if err != nil {
			return err // the rest of the file is unknown
		}
		t := NewTablespace(found)
		r.mu.Lock()
		defer r.mu.Unlock()
		r.pages = append(r.pages, t)
		return nil
	}
}

// isNewTablespace reports whether a file is the tablespace of a table that was created during a backup.
// --prepare renames it (MariaDB extra/mariabackup/xtrabackup.cc prepare_handle_new_files).
func (r *Reading) isNewTablespace(name string) bool {
	if path.Ext(name) != ".new" || path.Dir(path.Dir(name)) != path.Clean(r.layout.Data) || strings.Count(path.Base(name), ".") > 1 {
		return false
	}
	_, err := fs.Stat(r.dir, r.layout.DataFile("backup-my.cnf"))
	return err == nil && path.Dir(name) != path.Clean(r.layout.Data)
}

func isDoublewrite(name string) bool { return path.Ext(name) == ".dblwr" }

func (r *Reading) readCopies(name string) analyze.Take {
	return func(in io.Reader, _ io.ReaderAt, _ int64) error {
		copies, err := innodb.ReadCopies(in, name)
		r.mu.Lock()
		defer r.mu.Unlock()
		r.copies = append(r.copies, copies...)
		return err
	}
}

// ExcuseRemadePages judges the pages that a deep run has checked, and completes the node.
func (m *Directory) ExcuseRemadePages() {
	m.countMendedPages()
	for i := range m.Pages {
		m.Node.Checked = append(m.Node.Checked, m.Pages[i].Check)
		m.Damage = append(m.Damage, m.unknownDamage(&m.Pages[i])...)
	}
}

// countMendedPages counts the damaged pages that a start makes good, by whole copies in
// the doublewrite area or because the redo log makes them again.
func (m *Directory) countMendedPages() {
	m.Pages = slices.DeleteFunc(m.Pages, func(t Tablespace) bool { return m.IsUnused(strings.TrimPrefix(t.File, m.Data+"/")) })
	slices.SortFunc(m.Pages, func(a, b Tablespace) int { return cmp.Compare(a.File, b.File) })
	torn := make([]innodb.Result, len(m.Pages), len(m.Pages)+1)
	for i := range m.Pages {
		t := &m.Pages[i]
		torn[i].Space = t.Space
		if m.Backup == nil { // --prepare does not use the doublewrite buffer (measured with MariaDB 10.11)
			torn[i].Copies = t.Copies
		}
		if m.Engine.Made[pageID{t.Space.ID, 0}] {
			t.Damage = slices.DeleteFunc(t.Damage, isBlankHeader) // created, and other pages were flushed first
			if undoFile.MatchString(path.Base(t.File)) {          // truncated after its header was last flushed
				t.Damage = slices.DeleteFunc(t.Damage, isShortFile)
			}
		}
		if m.isBeingCreated(t.File) {
			t.Damage = nil
		}
		m.countBlank(t)
		for _, p := range t.BadPages {
			switch made := m.Engine.Made[pageID{t.Space.ID, p.Number}]; {
			case made && p.Displaced():
				t.Displaced--
				t.Check.Mended++
			case made:
				t.Check.Mended++
			case !p.Displaced(): // its checksum holds, so no server looks for a copy
				torn[i].BadPages = append(torn[i].BadPages, p)
			}
		}
	}
	torn = append(torn, innodb.Result{Copies: m.Copies})
	for i, copied := range innodb.Mended(torn, m.Engine.Checkpoint, cmp.Or(m.Engine.End, math.MaxUint64))[:len(m.Pages)] {
		m.Pages[i].Check.Mended += uint64(copied)
	}
}

// countBlank counts the used pages of zeros as damaged. A page that was allocated before the checkpoint
// was flushed unless it was freed, and the log has every allocation and release since the checkpoint
// (MariaDB storage/innobase/fsp/fsp0fsp.cc fsp_page_create, fseg_free_page_low).
func (m *Directory) countBlank(t *Tablespace) {
	if len(t.Blank) == 0 || m.mayBeDropped(t) {
		t.Blank = nil
		return
	}
	if isPrepared := m.Backup != nil && m.Backup.Prepared; isPrepared || m.Engine.wholeLog() {
		t.Zeroed = t.CountBlank(func(number uint32) bool { return m.Engine.Made[pageID{t.Space.ID, number}] })
		t.Check.Damaged = t.Damaged
		t.Blank = nil
	}
}

// mayBeDropped reports whether the next start may discard a file's pages: the log creates or truncates
// the tablespace, or it belongs to an interrupted schema change.
func (m *Directory) mayBeDropped(t *Tablespace) bool {
	isChanging := strings.HasPrefix(path.Base(t.File), "#sql") || m.IsChanging(strings.TrimPrefix(t.File, m.Data+"/"))
	return isChanging || m.Engine.Made[pageID{t.Space.ID, 0}]
}

// undecidedBlank returns the files with used pages of zeros about which only an unreadable redo log knows.
func (m *Directory) undecidedBlank() (files []string) {
	for i := range m.Pages {
		if len(m.Pages[i].Blank) > 0 {
			files = append(files, m.Pages[i].File)
		}
	}
	return files
}

// isBeingCreated reports whether a file is the empty tablespace of an interrupted schema change.
func (m *Directory) isBeingCreated(name string) bool {
	isListed := slices.ContainsFunc(m.Engine.Gone, func(file string) bool { return m.Layout.DataFile(file) == name })
	return path.Ext(name) == ".ibd" && m.Sizes[name] == 0 && m.KilledInDDL() && !isListed
}

// unknownDamage is the damage of a tablespace without what the engine has met
// already.
func (m *Directory) unknownDamage(t *Tablespace) []parse.Damage {
	return lists.Where(t.Damage, func(d parse.Damage) bool {
		return !slices.ContainsFunc(m.Engine.Damage, func(e parse.Damage) bool { return e.File == d.File && e.Offset == d.Offset })
	})
}

func isShortFile(d parse.Damage) bool {
	return d.Kind == parse.Truncated && d.Field == innodb.SizeField
}

func isBlankHeader(d parse.Damage) bool {
	return d.Kind == parse.BadMagic && d.Got == innodb.BlankHeader
}

type pageID struct{ space, number uint32 }

// WatchRemadePages returns what Recover is to tell of pages that the log makes again, and
// the set of those that are damaged or blank and made again, once it has run.
func (m *Directory) WatchRemadePages(blank ...pageID) (made map[pageID]bool, tell func(space, number uint32)) {
	bad := map[pageID]bool{}
	for _, id := range blank {
		bad[id] = true
	}
	withBlank := map[uint32][]*Tablespace{}
	for i := range m.Pages {
		t := &m.Pages[i]
		if len(t.Blank) > 0 {
			withBlank[t.Space.ID] = append(withBlank[t.Space.ID], t)
		}
		if len(t.Blank) > 0 || slices.ContainsFunc(t.Damage, isShortFile) || slices.ContainsFunc(t.Damage, isBlankHeader) {
			bad[pageID{t.Space.ID, 0}] = true
		}
		for _, p := range t.BadPages {
			bad[pageID{t.Space.ID, p.Number}] = true
		}
	}
	if len(bad) == 0 {
		return nil, nil
	}
	made = map[pageID]bool{}
	return made, func(space, number uint32) {
		id := pageID{space, number}
		if bad[id] || slices.ContainsFunc(withBlank[space], func(t *Tablespace) bool { return t.IsBlank(number) }) {
			made[id] = true
		}
	}
}

// PageDamage returns the damage of the file that is about displaced pages, or the
// other.
func (t *Tablespace) PageDamage(displaced bool) []parse.Damage {
	return lists.Where(t.Damage, func(d parse.Damage) bool {
		return displaced == slices.ContainsFunc(t.BadPages, func(p innodb.BadPage) bool { return p.Displaced() && p.Offset == d.Offset })
	})
}
