package handback

import (
	"cmp"
	"context"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"time"

	node "github.com/lastwrite/lastwrite/analyze/galera"
	"github.com/lastwrite/lastwrite/internal/rows/shapes"
	"github.com/lastwrite/lastwrite/internal/rows/tables"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
)

// A Search selects transactions of one node, which may be running, to list them or to undo them.
type Search struct {
	*Extraction
	from, to Bound
	tables   *tables.Selection // nil for all
	filter   shapes.Filter
	reader   *shapes.Reader
}

// Criteria narrow the transactions between two bounds.
type Criteria struct {
	Tables []string // patterns; nil for all
	shapes.Filter
}

func newSearch(c Criteria) *Search {
	s := &Search{filter: c.Filter}
	if len(c.Tables) > 0 {
		s.tables = tables.NewSelection(c.Tables)
	}
	s.reader = shapes.NewReader(s.tables)
	return s
}

// OpenSearch makes the selection. r.NotIn must be nil. The caller closes the result.
func OpenSearch(ctx context.Context, r Request, c Criteria) (*Search, error) {
	s := newSearch(c)
	s.from, s.to = r.From, r.To

	// The definitions are those of the end of the cache, whether or not InnoDB has a position.
	n := *r.Node
	n.HasPosition, n.Lower = true, (&history{node: &n}).received()
	others := slices.DeleteFunc(slices.Clone(r.All), func(other *node.Sources) bool { return other == r.Node })
	var err error
	s.Extraction, err = Open(ctx, Request{Node: &n, All: others, From: Bound{Seqno: r.From.Seqno}})
	return s, err
}

// CacheSources returns the sources of a directory that has a galera.cache and table definitions, but no database.
func CacheSources(name string, fsys fs.FS, dir string) (*node.Sources, error) {
	n := &node.Sources{Name: name, FS: fsys, Data: dir, Cache: path.Join(dir, "galera.cache"), Processes: map[galera.UUID]string{}}
	var opened files
	defer opened.close()
	f, err := opened.open(n, n.Cache)
	if err != nil {
		return nil, err
	}
	c, err := galera.ReadCache(f.r, n.Cache, f.size)
	if err != nil {
		return nil, err
	}
	n.History, n.Index, n.RowsOnly = c.Preamble.GID, &c.Index, c.Activity.RowsOnly(&c.Index)
	for _, change := range c.Changes {
		for _, m := range change.Members {
			n.Processes[m.UUID] = m.Name
		}
	}
	entries, err := fs.ReadDir(fsys, dir)
	for _, e := range entries {
		if galera.ParseName(e.Name()).Kind == galera.KindPage {
			n.Pages = append(n.Pages, path.Join(dir, e.Name()))
		}
	}
	return n, err
}

func (s *Search) end() int64 {
	if s.to.Seqno > 0 {
		return min(s.last, s.to.Seqno)
	}
	return s.last
}

// isInPeriod tests each transaction by itself: its time is the start of its last statement, so a long one follows later times.
func (s *Search) isInPeriod(t *transaction) bool {
	at := time.Unix(int64(t.time), 0)
	return !at.Before(s.from.Time) && (s.to.Time.IsZero() || !at.After(s.to.Time))
}

func (s *Search) hasTable(m *tableMap) bool { return s.reader.HasTable(m.TableMap) }

// Unmatched returns an error for a pattern that matches no table of the node, and none in the transactions that were read.
func (s *Search) Unmatched() error {
	if s.tables == nil {
		return nil
	}
	s.tables.Filter(s.lost.own.catalog().Entries)
	return s.tables.Unmatched()
}

// hasStatement reports whether a statement may change a selected table.
func (s *Search) hasStatement(st *ddl.Statement) bool {
	return s.tables == nil || st.OnTables.IsAnywhere() || slices.ContainsFunc(reached(st), s.tables.MayHave)
}

// statementsOf returns the statements of a transaction, and the selected tables that have row events in it.
func (s *Search) statementsOf(t *transaction) (statements []*shapes.Statement, maps []*tableMap, err error) {
	err = s.decoder.events(t, func(e *binlog.Event, m *tableMap) error {
		if m == nil {
			s.reader.Add(e, nil)
			return nil
		}

		s.reader.Add(e, m.TableMap)
		if s.hasTable(m) && !slices.Contains(maps, m) {
			maps = append(maps, m)
		}
		return nil
	})
	return s.reader.Take(), maps, err
}

// List prints the gaps and the selected transactions. The caller escapes the lines.
func (s *Search) List(ctx context.Context, inOrder bool, printLine func(string)) (list *shapes.List, hasGaps bool, err error) {
	list = shapes.NewList(s.filter, inOrder, printLine)
	var oldest *transaction
	err = s.lost.walk(ctx, s.first, s.end(), func(r *record) error {
		if r.kind == gap && !s.isInFlight(span{r.first, r.last}) {
			list.Gap(fmt.Sprintf("%s: %s", prose.Range("seqno", r.first, r.last), r.reason))
			hasGaps = true
		}
		t := r.transaction
		if oldest = cmp.Or(oldest, t); t == nil || !s.isInPeriod(t) {
			return nil
		}

		statements, _, err := s.statementsOf(t)
		list.Add(&shapes.Transaction{
			Bound: prose.Number(t.seqno), Label: prose.Seqno(t.seqno), Time: time.Unix(int64(t.time), 0), Origin: s.lost.origin(t), Statements: statements,
			XID: uint64(t.seqno),
		})
		if t.unread != "" {
			list.Gap(fmt.Sprintf("%s: %s", prose.Seqno(t.seqno), t.notRendered))
			hasGaps = true
		}
		return err
	})
	list.Finish()

	for _, note := range s.lost.notes {
		printLine(note)
	}
	if oldest != nil && s.from.Seqno == 0 {
		printLine("The cache reaches back to " + formatTime(oldest.time) + ".")
	}
	return list, hasGaps, err
}

// NewestTime returns the time of the last transaction, zero if there is none.
func (s *Search) NewestTime(ctx context.Context) (newest time.Time, err error) {
	err = s.lost.walk(ctx, s.first, s.last, func(r *record) error {
		if r.transaction != nil {
			newest = time.Unix(int64(r.transaction.time), 0)
		}
		return nil
	})
	return newest, err
}

// isInFlight reports whether missing seqnos may be those that a running server wrote while its files were read.
func (s *Search) isInFlight(missing span) bool {
	const concurrentWrites = 64
	n := s.lost.node
	if n.IsClean || n.Index.Len() == 0 || missing.first <= s.to.Seqno {
		return false
	}
	return missing.first > max(n.Index.At(0).Seqno, n.Index.At(n.Index.Len()-1).Seqno-concurrentWrites)
}
