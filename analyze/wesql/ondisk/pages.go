package ondisk

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"math"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/interrupt"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

type pageID struct{ space, number uint32 }

// A pageScan is what a deep run found in the InnoDB tablespaces.
type pageScan struct {
	files     []innodb.Result
	copies    []innodb.PageCopy // in the doublewrite files
	rewritten map[pageID]bool   // of each damaged page: whether the redo log initializes it

	checked []analyze.FileCheck
	Damage  []parse.Damage // the first of each file that a start does not repair
}

// scanPages checks every page of every tablespace.
func (m *Model) scanPages(ctx context.Context) (err error) {
	m.Pages.rewritten = map[pageID]bool{}
	for _, name := range m.Below(m.Data) {
		if innodb.IsTablespace(name) || name == m.In("ibdata") || path.Ext(name) == ".dblwr" {
			err = errors.Join(err, m.scanFile(ctx, name))
		}
	}
	return err
}

func (m *Model) scanFile(ctx context.Context, name string) error {
	in, err := m.Open(name)
	if err != nil {
		return err
	}
	defer in.Close()
	s := &m.Pages
	if path.Ext(name) == ".dblwr" {
		copies, err := innodb.ReadCopies(interrupt.Reader(ctx, in), name)
		s.copies = append(s.copies, copies...)
		return err
	}
	file, err := innodb.Verify(interrupt.Reader(ctx, in), in, m.Sizes[name], name)
	if err != nil {
		return err
	}
	for _, p := range file.BadPages {
		s.rewritten[pageID{file.Space.ID, p.Number}] = false
	}
	s.files = append(s.files, file)
	return nil
}

// note takes one record of the redo log.
func (s *pageScan) note(c innodb.Change) {
	if _, isDamaged := s.rewritten[pageID{c.Space, c.Page}]; isDamaged && c.Initializes {
		s.rewritten[pageID{c.Space, c.Page}] = true
	}
}

// settle subtracts the pages that a start restores from the redo log or from a doublewrite copy.
func (s *pageScan) settle(redo *redoState) {
	torn := make([]innodb.Result, len(s.files))
	for i, file := range s.files {
		check := analyze.FileCheck{File: file.File, Pages: file.Pages, Damaged: file.Damaged}
		for _, kind := range slices.Sorted(maps.Keys(file.Kinds)) {
			check.Kinds = append(check.Kinds, analyze.PageCount{Kind: string(kind), Pages: file.Kinds[kind]})
		}
		torn[i].Space, torn[i].Copies = file.Space, file.Copies
		for _, p := range file.BadPages {
			if s.rewritten[pageID{file.Space.ID, p.Number}] {
				check.Mended++
			} else if !p.Displaced() { // else its checksum holds, and no server looks for a copy
				torn[i].BadPages = append(torn[i].BadPages, p)
			}
		}
		s.checked = append(s.checked, check)
	}
	copied := innodb.Mended(append(torn, innodb.Result{Copies: s.copies}), redo.Checkpoint, cmp.Or(redo.End, math.MaxUint64))
	for i, file := range s.files {
		s.checked[i].Mended += uint64(copied[i])
		if len(file.Damage) > 0 && s.checked[i].Mended < max(file.Damaged, 1) {
			s.Damage = append(s.Damage, file.Damage[0])
		}
	}
}

// describePages adds the result of a deep run to the node.
func (m *Model) describePages() {
	m.Pages.settle(&m.Redo)
	n := m.Node
	n.Checked, n.Damage = m.Pages.checked, append(n.Damage, m.Pages.Damage...)
	if m.Layout == LayoutPlain {
		n.Gaps = m.Redo.Unwhole != nil
		n.Caveats = append(n.Caveats, "plain MySQL is not a supported product: whether the server starts was not checked, nor any table outside InnoDB")
		if m.HasRelayLog() {
			n.Caveats = append(n.Caveats, "it has the relay logs of a replica, so it may be behind its source")
		}
	}
}
