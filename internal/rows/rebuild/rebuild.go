// Package rebuild writes the SQLite databases of a cowsql or dqlite node as
// they were at an index of its log: the pages of a snapshot, its committed WAL
// frames, and the pages of every later transaction laid over them. Pages are
// written to their places in the output as they are read, so that memory stays
// small whatever the size of the databases.
package rebuild

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	cowsqlstate "github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/kit/prose"
	format "github.com/lastwrite/lastwrite/parse/cowsql"
)

// Options steer At.
type Options struct {
	// Salvage goes on where something is missing or damaged. What is written
	// then mixes states of different times; State.Unsafe says why.
	Salvage bool
	// Read, if not nil, is told how many bytes more were read.
	Read func(n int64)
}

// A State is what At has written.
type State struct {
	Index, Term uint64
	Snapshot    *cowsqlstate.SnapshotView // what it begins with, nil for the empty databases before index 1
	Dump        string                    // the db.bin that it begins with instead, "" if there is none
	Entries     uint64                    // log entries laid over it, barriers and configurations included
	Files       []string                  // input files that were used, relative to the host root, sorted
	Databases   []Database                // sorted by name
	Unsafe      []string                  // why the databases are no state that ever was, nil if they are one
}

// A Database is one file that At has written.
type Database struct {
	Name     string `json:"name"`      // as the log or the snapshot calls it: hostile
	File     string `json:"file"`      // name in the output directory, fit for every file system
	PageSize int    `json:"page_size"` // bytes
	Pages    int64  `json:"pages"`
	Size     int64  `json:"bytes"` // what was never written reads as zeros
}

// A MissingError says that the databases cannot be rebuilt at an index.
type MissingError struct {
	Index  uint64
	Why    []prose.Text
	Ranges []Range // where they can be
}

// Error is one sentence.
func (e *MissingError) Error() string {
	out := fmt.Sprintf("the databases cannot be rebuilt at index %s", prose.Number(e.Index))
	for i, why := range e.Why {
		if i == 0 {
			out += ": " + why
		} else {
			out += "; " + why
		}
	}
	return out
}

// At writes the databases as they were when the entry at index had been
// applied into the existing directory dir, one file each. Whether a quorum had
// committed that entry is not asked. The error is a *MissingError if something
// is missing or damaged that the state depends on; files may have been written
// by then.
func At(ctx context.Context, v cowsqlstate.View, index uint64, dir string, o Options) (*State, error) {
	p, err := newPlan(v, index, o.Salvage)
	if err != nil {
		return nil, err
	}
	b := &builder{ctx: ctx, view: v, options: o, dir: dir, images: map[string]*image{}, names: newNames(),
		state: State{Index: index, Snapshot: p.base, Unsafe: p.unsafe}, used: map[string]bool{}}
	if o.Salvage && index >= End(v) {
		return b.salvage(p)
	}

	if p.base != nil {
		b.state.Term = p.base.Term
		if err := b.snapshot(*p.base); err != nil {
			return nil, err
		}
	}
	if err := v.Walk(p.from, index, b.entry); err != nil {
		return nil, err
	}
	return b.finish()
}

// A builder is one rebuild under way.
type builder struct {
	ctx     context.Context
	view    cowsqlstate.View
	options Options
	dir     string
	images  map[string]*image // by database name
	names   *names
	pending []cowsqlstate.EntryView // frames without a commit mark, waiting for one
	used    map[string]bool
	state   State
}

// harm records that something is wrong at index. It returns an error unless
// the caller wants what can be saved.
func (b *builder) harm(index uint64, why string) error {
	if !b.options.Salvage {
		return &MissingError{Index: index, Why: []string{why}}
	}
	b.state.Unsafe = append(b.state.Unsafe, why)
	return nil
}

func (b *builder) read(n int64) {
	if b.options.Read != nil {
		b.options.Read(n)
	}
}

// image returns the output file of a database, which is made if need be.
func (b *builder) image(name string) *image {
	m := b.images[name]
	if m == nil {
		m = &image{name: name, file: b.names.next(name), dir: b.dir}
		b.images[name] = m
	}
	return m
}

// entry applies one entry of the log.
func (b *builder) entry(e cowsqlstate.EntryView) error {
	if err := b.ctx.Err(); err != nil {
		return err
	}
	b.count(e)
	if e.Type != format.Command {
		return nil
	}
	return b.command(e)
}

// count records an entry as a part of the result.
func (b *builder) count(e cowsqlstate.EntryView) {
	b.state.Entries++
	b.state.Term = e.Term
	b.used[e.File] = true
}

// command applies one command as the servers do (cowsql src/fsm.c
// fsm__apply): frames without a commit mark wait for the next one that has it
// or for an undo, whatever their transaction is called.
func (b *builder) command(e cowsqlstate.EntryView) error {
	payload, err := b.view.Payload(e)
	if err != nil {
		return err
	}
	c, damage := format.ParseCommand(e.File, "command", e.Offset, payload)
	switch {
	case damage != nil:
		return b.harm(e.Index, fmt.Sprintf("the command in entry %s cannot be read: %s", prose.Number(e.Index), damage.Quote()))
	case c.Type == format.CommandUndo:
		b.pending = nil
	case c.Type != format.CommandFrames:
	case !c.Commit:
		b.pending = append(b.pending, e)
	default:
		m := b.image(c.Database)
		for _, p := range b.pending {
			payload, err := b.view.Payload(p)
			if err != nil {
				return err
			}
			earlier, _ := format.ParseCommand(p.File, "command", p.Offset, payload)
			if err := b.overlay(p, earlier, m); err != nil {
				return err
			}
		}
		b.pending = nil
		if err := b.overlay(e, c, m); err != nil {
			return err
		}
		return m.commit()
	}
	return nil
}

// overlay writes the pages of a frames command.
func (b *builder) overlay(e cowsqlstate.EntryView, c format.CommandBody, m *image) error {
	if len(c.Pages) == 0 {
		return nil
	}
	if why := m.setPageSize(c.PageSize); why != "" {
		return b.harm(e.Index, fmt.Sprintf("entry %s cannot be applied: %s", prose.Number(e.Index), why))
	}
	for i, number := range c.Pages {
		if err := b.ctx.Err(); err != nil {
			return err
		}
		b.read(int64(c.PageSize))
		var err error
		if number == 0 || number > maxPage {
			err = b.harm(e.Index, fmt.Sprintf("entry %s names a page %d", prose.Number(e.Index), number))
		} else {
			err = m.write(number, c.Content[i*c.PageSize:][:c.PageSize])
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// finish completes the files and describes them.
func (b *builder) finish() (*State, error) {
	var list []*image
	for _, m := range b.images {
		list = append(list, m)
	}
	slices.SortFunc(list, func(x, y *image) int { return strings.Compare(x.name, y.name) })
	for _, m := range list {
		why, err := m.finish(b.options.Salvage)
		if why != "" {
			err = errors.Join(err, b.harm(b.state.Index, why))
		}
		if err != nil {
			return nil, err
		}
	}
	for _, m := range list {
		if b.state.Unsafe != nil {
			if err := m.rename(m.file + UnsafeSuffix); err != nil {
				return nil, err
			}
		}
		b.state.Databases = append(b.state.Databases, Database{
			Name: m.name, File: m.file, PageSize: m.pageSize, Pages: m.pages(), Size: m.size,
		})
	}
	for f := range b.used {
		b.state.Files = append(b.state.Files, path.Clean(f))
	}
	slices.Sort(b.state.Files)
	return &b.state, nil
}
