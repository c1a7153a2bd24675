package logs

import (
	"cmp"
	"context"
	"errors"
	"io"
	"maps"
	"slices"

	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/ibb"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// An inInnoDB is a log of MariaDB's binlog_storage_engine=innodb. A transaction may have parts in the neighbouring files.
type inInnoDB struct {
	*file
	lsn  uint64
	tail *ibb.Tail // nil until it is needed

	others map[int64][]*file // by the start of a transaction: the neighbours that have parts of it
}

const innoDBSeries = "ibb"

func openInInnoDB(f *file) container { return &inInnoDB{file: f, others: map[int64][]*file{}} }

func splitInnoDBName(name string) (series string, number int64) {
	return innoDBSeries, ibb.NumberOf(name)
}

func innoDBName(_ string, number int64) string { return ibb.Name(number) }

func innoDBGlob(string) (prefix, pattern string) { return "", "binlog-*.ibb" }

// head takes the author of the first event for the writer, which the file does not name. On a replica that is its source.
func (c *inInnoDB) head(ctx context.Context) (h Head) {
	see := func(e *binlog.Event) bool {
		if e.Type == binlog.FormatDescriptionType {
			h.Version = releaseOf(e)
		}
		h.ServerID = cmp.Or(h.ServerID, e.ServerID)
		h.add(e)
		return !h.hasTransaction
	}
	_ = c.read(ctx, func(content io.Reader) error { // see container
		if stated, ok := ibb.ReadHead(content, see); ok {
			h.State, h.HasHeader, h.ownName, c.lsn = stated.State, stated.State != nil, ibb.Name(stated.Number), stated.LSN
		}
		return nil
	})

	if domains := slices.Sorted(maps.Keys(h.State)); h.ServerID == 0 && len(domains) > 0 { // no transaction starts in it
		h.ServerID = h.State[domains[0]].Server
	}
	if !h.HasHeader {
		_ = c.read(ctx, func(content io.Reader) error {
			h.isUnwritten = ibb.IsUnwritten(content)
			return nil
		})
	}
	return h
}

func (c *inInnoDB) events(ctx context.Context, d depth, visit func(*binlog.Event) bool) (stop, error) {
	files := &fileSet{own: c}
	defer files.close()
	get := func(number int64) (*io.SectionReader, error) { return files.get(ctx, number) }
	if _, err := get(c.number); err != nil {
		return stop{}, err
	}

	// The server describes the format only at its start, so most files lack that event.
	description := rowlog.DefaultFormat(false).Event()
	description.Length = ibb.PageSize
	if !visit(&description) {
		return stop{offset: description.End()}, nil
	}

	noteOthers := func(start int64, numbers []int64) { c.others[start] = files.chosen(numbers) }
	end, err := ibb.Walk(get, c.number, ibb.Options{KeepsWhole: d.keepsWhole, NoteOthers: noteOthers}, visit)
	if _, isUnread := errors.AsType[*ibb.UnreadError](err); isUnread {
		c.limit = cmp.Or(c.limit, err)
	}
	if end.IsFull { // no event closes such a log
		visit(&binlog.Event{Type: binlog.StopType, Offset: end.Offset})
	}

	s := stop{offset: end.Offset, err: err, isInUse: end.IsInUse}
	if end.Damage != nil {
		s.isTruncated = end.Damage.Kind == parse.Truncated
		s.isDamaged = !s.isTruncated
	}
	return s, nil
}

func (c *inInnoDB) neighboursOf(start int64) []*file { return c.others[start] }

// mayPrecede does not go by the times of neighbours: the first transaction of a file has the time at which its last statement began.
func (c *inInnoDB) mayPrecede(next container, isLater bool) bool {
	other, isAlike := next.(*inInnoDB)
	if !isAlike || c.lsn == 0 || other.lsn == 0 { // a header is damaged
		return isLater
	}
	return other.lsn >= c.lsn && (isLater || other.number == c.number+1)
}

func (c *inInnoDB) isForkOf(ctx context.Context, of container) bool {
	other, isAlike := of.(*inInnoDB)
	if !isAlike || c.lsn != other.lsn {
		return true
	}

	shorter, longer := c, other
	if c.lastPage(ctx).Offset > other.lastPage(ctx).Offset {
		shorter, longer = other, c
	}
	page := *longer.tail
	if page.Offset != shorter.tail.Offset {
		page = longer.readPage(ctx, func(content *io.SectionReader) ibb.Tail { return ibb.TailAt(content, shorter.tail.Offset) })
	}
	return page.Contradicts(*shorter.tail)
}

func (c *inInnoDB) lastPage(ctx context.Context) ibb.Tail {
	if c.tail == nil {
		c.tail = new(c.readPage(ctx, ibb.FindTail))
	}
	return *c.tail
}

// readPage returns an empty page if the file cannot be opened. A walk reports that.
func (c *inInnoDB) readPage(ctx context.Context, find func(*io.SectionReader) ibb.Tail) ibb.Tail {
	files := &fileSet{own: c}
	defer files.close()
	content, err := files.get(ctx, c.number)
	if err != nil {
		return ibb.Tail{}
	}
	return find(content)
}

// OpenEnd says that the file may lack committed transactions, and is "" if nothing suggests that. InnoDB makes an .ibb log durable
// through its redo log, and writes the last page later (MariaDB/server storage/innobase/fsp/fsp_binlog.cc flush_one_page).
func (l *Log) OpenEnd(ctx context.Context) string {
	if l.format != innoDBFormat {
		return ""
	}

	// In a data directory, even the first page of the next file may be unwritten.
	if !l.IsArchived {
		return "a running or crashed server may not have written its newest commits to the .ibb files. " +
			"To get them, first run FLUSH BINARY LOGS on it, after a crash on a copy"
	}

	// FLUSH BINARY LOGS leaves an open file too, with only a header and the GTIDs.
	end := l.ending(ctx)
	if !end.isInUse || !l.hasTransaction && end.offset < 2*ibb.PageSize {
		return ""
	}
	return l.Name + " was still open, so it may lack the newest commits. To get them, run FLUSH BINARY LOGS on the server, after a crash on a copy"
}
