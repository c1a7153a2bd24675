package source

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
)

// unknownSize is the size of a member that has no header.
const unknownSize = -1

// A memberWriter stores the bytes of one member: all, none, or what its skimmer selects.
type memberWriter struct {
	*archive
	name    string
	number  int // of the member, the same in each pass over the archive
	content *scattered
	size    int64
	skimmer *skimmer
	discard bool
}

func (a *archive) newWriter(name string) *memberWriter {
	a.written++
	isUnwanted := a.missing != nil && a.missing[a.written] == nil
	return &memberWriter{archive: a, name: name, number: a.written, content: new(scattered), discard: name == "" || isUnwanted}
}

// maySkim reports whether the member is the tablespace of an application's table, and the options say that its pages are not needed.
func (w *memberWriter) maySkim() bool {
	isTable := slices.Contains([]string{".ibd", ".new"}, path.Ext(w.name))
	isSystem := path.Base(w.name) == "mysql.ibd" || path.Base(path.Dir(w.name)) == "mysql"
	if !isTable || isSystem || w.missing != nil || w.skimming >= maxSkimming {
		return false
	}
	return w.spool.options.SkipPages != nil && w.spool.options.SkipPages(w.name)
}

func (w *memberWriter) write(p []byte, offset int64) error {
	isNext := offset == w.size
	w.size = max(w.size, offset+int64(len(p)))
	if offset == 0 && isNext && w.maySkim() {
		w.skimmer = newSkimmer(w, p)
	}
	switch {
	case w.discard:
		return nil
	case w.scope == announcedPages:
		return w.writeAnnounced(w.missing[w.number], p, offset)
	case w.skimmer != nil && isNext:
		return w.skimmer.add(p, offset)
	case w.skimmer != nil:
		w.skimmer.abandon()
	}
	return w.spool.append(w.content, p, offset)
}

// errFetched ends a later pass over an archive once it has all that was missing.
var errFetched = errors.New("all missing members were read")

func (w *memberWriter) finish() (x extent, err error) {
	x = extent{parts: w.content, size: w.size, fault: w.spool.options.read}
	if w.skimmer != nil {
		x.parts, err = w.skimmer.finish()
	}
	if f := w.missing[w.number]; f != nil && f.size == w.size {
		if w.scope == announcedPages {
			f.prefetched.Store(w.content)
		} else {
			f.whole.Store(w.content)
		}
		if delete(w.missing, w.number); len(w.missing) == 0 {
			err = errFetched
		}
	}
	return x, err
}

// unpack stores a member that is read from r, with the errors of spool.put.
func (a *archive) unpack(name string, r io.Reader, size int64) (extent, error) {
	w := a.newWriter(name)
	if size != unknownSize && a.missing == nil && (!w.maySkim() || a.spare(size)) {
		return a.spool.put(r, size)
	}
	n, err := a.spool.drain(r, w.write)
	if err == nil && size != unknownSize && n != size {
		err = errSource{io.ErrUnexpectedEOF}
	}
	if err != nil {
		return extent{}, err
	}
	return w.finish()
}

// spare reports whether a tablespace of this size still fits into Options.SpareBytes, and counts it.
func (a *archive) spare(size int64) bool {
	if size > a.spool.options.SpareBytes-a.spared {
		return false
	}
	a.spared += size
	return true
}

// fetchOnDemand completes a file whose pages are read after all. The second time, it completes every
// file, so that no order of reads costs more than two passes.
func (a *archive) fetchOnDemand(f *skimmed) error {
	a.fetching.Lock()
	defer a.fetching.Unlock()
	if f.whole.Load() != nil || a.fetchErr != nil {
		return a.fetchErr
	}
	files := []*skimmed{f}
	if a.hasFetched {
		files = a.skimmed
	}
	a.hasFetched = true
	a.fetchErr = a.fetch(a.spool.ctx, files, wholeFiles)
	return a.fetchErr
}

// A fetchScope says what a later pass stores of the missing members.
type fetchScope int

const (
	wholeFiles fetchScope = iota
	announcedPages
)

func (a *archive) fetch(ctx context.Context, files []*skimmed, scope fetchScope) error {
	missing := map[int]*skimmed{}
	for _, f := range files {
		if f.whole.Load() == nil {
			missing[f.number] = f
		}
	}
	if len(missing) == 0 {
		return nil
	}
	if a.pipe != nil {
		return errors.New("its pages are needed again, and a pipe can be read only once; save the stream to a file and pass that")
	}
	again := &archive{index: newIndex(a.path, func(Stranger) {}), box: a.box, backup: a.backup, spool: a.spool, missing: missing, scope: scope}
	err := again.read(ctx)
	switch {
	case len(missing) == 0:
		return nil
	case err == nil:
		return fmt.Errorf("%s changed while it was read", Printable(a.path))
	case IsDiskFull(err): // a reader of pages may take the error for damage
		a.report(Stranger{Path: ".", Reason: "archive whose tables do not fit into the temporary space; set TMPDIR to a larger disk", Unread: true})
	}
	return err
}
