package source

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/parse/mysql/xbstream"
)

// maxChunks bounds the memory for the places of a stream's files. Real chunks have 10 MiB.
const maxChunks = 4 * maxMembers

// streamMode is the mode of a stream's files. The format has no modes, owners or times.
const streamMode = 0o660

// A streamFile is a member of a stream.
type streamFile struct {
	*memberWriter       // its name is "" if it is refused
	position      int64 // of the next payload
}

// An extraction applies the chunks of a stream as mbstream -x does (measured with MariaDB 10.11).
type extraction struct {
	*archive
	in       *xbstream.Reader
	whole    *extent                // the stream if it can be read in place, else nil
	open     map[string]*streamFile // by the path in the chunks
	complete map[string]*extent     // by name
	last     string                 // the file that was completed last
}

// readStream reads an xbstream archive from s. Members are served in place if it is whole, a
// plain file. All of it is read in any case, because a wrong checksum ends a restore.
func (a *archive) readStream(ctx context.Context, s *source, whole *extent) error {
	a.form.Container = Stream
	x := &extraction{archive: a, in: xbstream.NewReader(bufio.NewReader(s)), whole: whole}
	x.open = map[string]*streamFile{}
	x.complete = map[string]*extent{}
	lost, err := x.run()
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	for _, name := range slices.Sorted(maps.Keys(x.complete)) {
		if a.free(name) {
			a.add(name, &node{member: member{mode: streamMode}, content: *x.complete[name]})
		}
	}
	for _, f := range x.open {
		if f.name == "" || f.name == lost {
			continue
		}
		a.refuse(f.name, "archive member that could not be read to its end: "+reason(io.ErrUnexpectedEOF))
	}
	return a.spoolError(lost, err)
}

// run applies all chunks. An errSource is damage, and comes with the name of the file if that is known.
func (x *extraction) run() (lost string, err error) {
	for range maxChunks {
		c, err := x.in.Next()
		switch {
		case err == io.EOF && len(x.open) == 0:
			return "", nil
		case err == io.EOF:
			return x.firstOpen(), errSource{io.ErrUnexpectedEOF}
		case err != nil:
			return x.firstOpen(), errSource{err}
		}
		if err := x.apply(c); err != nil {
			return relativeName(c.Path), err
		}
	}
	return "", errSource{limitError(fmt.Sprintf("it has more than %d chunks", maxChunks))}
}

func (x *extraction) firstOpen() string {
	if len(x.open) == 0 {
		return ""
	}
	return x.open[slices.Min(slices.Collect(maps.Keys(x.open)))].name
}

func (x *extraction) apply(c xbstream.Chunk) error {
	switch c.Kind {
	case xbstream.Remove:
		delete(x.complete, relativeName(c.Path))
		return nil
	case xbstream.Rename:
		return x.rename(relativeName(c.Path), c.NewPath)
	}
	f, err := x.file(c)
	if err != nil {
		return err
	}
	switch {
	case c.Kind == xbstream.End:
		delete(x.open, c.Path)
		x.form.IsOneRun = endsRun(x.last, f.name)
		x.last = f.name
		content, err := f.finish()
		if f.name != "" {
			x.complete[f.name] = &content
		}
		return err
	case c.Kind == xbstream.Seek && c.Offset <= f.size:
		f.position = c.Offset
	case c.Offset != f.position:
		return errSource{fmt.Errorf("a chunk is for byte %d of the file instead of %d, so a part of the stream is missing or repeated", c.Offset, f.position)}
	default:
		return x.write(f, c)
	}
	return nil
}

// endsRun reports whether two files are the last that mariadb-backup writes (extra/mariabackup/backup_copy.cc backup_finish).
func endsRun(previous, last string) bool {
	isInfo := slices.Contains([]string{"xtrabackup_info", "mariadb_backup_info"}, strings.TrimSuffix(last, ".qp"))
	return isInfo && strings.TrimSuffix(previous, ".qp") == "backup-my.cnf"
}

// file returns the open file that a chunk belongs to, and opens it if this is its first chunk.
func (x *extraction) file(c xbstream.Chunk) (*streamFile, error) {
	if f := x.open[c.Path]; f != nil {
		return f, nil
	}
	name, _, err := x.clean(c.Path)
	if err != nil {
		return nil, err
	}
	if x.complete[name] != nil && !c.Rewrite {
		return nil, errSource{errors.New("the file occurs twice, as in two backups that were written to one file; mbstream stops there")}
	}
	delete(x.complete, name)
	f := &streamFile{memberWriter: x.newWriter(name)}
	x.open[c.Path] = f
	return f, nil
}

func (x *extraction) rename(from, newPath string) error {
	to, ok, err := x.clean(newPath)
	f := x.complete[from]
	if err != nil || f == nil {
		return err
	}
	delete(x.complete, from)
	if ok {
		x.complete[to] = f
	}
	return nil
}

func (x *extraction) write(f *streamFile, c xbstream.Chunk) error {
	isInPlace := x.whole != nil && c.Start >= 0
	_, err := x.spool.drain(x.in, func(p []byte, offset int64) error {
		if isInPlace {
			return nil
		}
		return f.write(p, c.Offset+offset)
	})
	if err != nil {
		return err
	}
	if isInPlace {
		f.content.put(segment{offset: c.Offset, length: c.Length, from: x.whole, base: c.Start})
	}
	f.position += c.Length
	f.size = max(f.size, f.position)
	return nil
}
