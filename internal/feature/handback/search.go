package handback

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"
	"time"

	node "github.com/lastwrite/lastwrite/analyze/galera"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/internal/feature/tables"
	"github.com/lastwrite/lastwrite/internal/format/ddl"
	"github.com/lastwrite/lastwrite/internal/format/rowlog"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// A Search selects transactions of one node, which may be running, to list them or to undo them.
type Search struct {
	*Extraction
	from, to   Bound
	tables     *tables.Selection // nil for all
	isSelected map[string]bool   // by the name of a table map
}

func newSearch(patterns []string) *Search {
	s := &Search{isSelected: map[string]bool{}}
	if len(patterns) > 0 {
		s.tables = tables.NewSelection(patterns)
	}
	return s
}

// OpenSearch makes the selection. r.NotIn must be nil. The caller closes the result.
func OpenSearch(ctx context.Context, r Request, patterns []string) (*Search, error) {
	s := newSearch(patterns)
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

func (s *Search) hasTable(m *tableMap) bool {
	isSelected, isKnown := s.isSelected[m.name]
	if !isKnown {
		isSelected = s.tables == nil || s.tables.Has(m.Database, m.Table)
		s.isSelected[m.name] = isSelected
	}
	return isSelected
}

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
	return s.tables == nil || slices.ContainsFunc(slices.Concat(st.Tables, redefined(st, false)), s.tables.MayHave)
}

// List prints one line for each gap, and for each selected statement and transaction that changes at
// least minRows rows of the selected tables. The caller escapes the lines.
func (s *Search) List(ctx context.Context, minRows int64, printLine func(string)) (matches int, hasGaps bool, err error) {
	var oldest *transaction
	err = s.lost.walk(ctx, s.first, s.end(), func(r *record) error {
		if r.kind == gap && !s.isInFlight(span{r.first, r.last}) {
			printLine(fmt.Sprintf("GAP: %s: %s", prose.Range("seqno", r.first, r.last), r.reason))
			hasGaps = true
		}
		t := r.transaction
		if oldest = cmp.Or(oldest, t); t == nil || !s.isInPeriod(t) {
			return nil
		}
		changes, err := s.describe(t, minRows)
		if changes != "" {
			printLine(fmt.Sprintf("%s  %s  %s  %s", prose.Seqno(t.seqno), formatTime(t.time), s.lost.origin(t), changes))
			matches++
		}
		return err
	})
	for _, note := range s.lost.notes {
		printLine(note)
	}
	if oldest != nil && s.from.Seqno == 0 {
		printLine("The cache reaches back to " + formatTime(oldest.time) + ".")
	}
	return matches, hasGaps, err
}

// describe returns the row counts of a transaction and the statement that changed the most rows, "" if it is not selected.
func (s *Search) describe(t *transaction, minRows int64) (string, error) {
	if i := slices.IndexFunc(t.parsed, s.hasStatement); i >= 0 {
		return "statement  " + ddl.Brief(t.statements[i]) + ddl.Mark(t.statements[i], 0, 0), nil
	}
	counts := &Summary{tables: map[string]*Table{}}
	var statement, largest []byte
	var total, ofStatement, ofLargest int64
	var changed [3]int64 // by operation
	err := s.decoder.events(t, func(e *rowlog.Event, m *tableMap) error {
		if text := e.Annotation(); text != nil {
			statement, ofStatement = bytes.Clone(text), 0
		}
		if m == nil {
			return nil
		}
		rows, _ := rowlog.ParseRows(e) // inspect has parsed it
		n := rows.Count(m.TableMap, &s.lost.change)
		if counts.countRows(m, t.seqno, rows.Operation, n, ""); s.hasTable(m) {
			total, ofStatement = total+max(n, 1), ofStatement+max(n, 1)
			changed[rows.Operation] += n
		}
		if ofStatement > ofLargest {
			largest, ofLargest = statement, ofStatement
		}
		return nil
	})
	if total < max(minRows, 1) {
		return "", err
	}
	var parts []string
	for _, name := range slices.Sorted(maps.Keys(counts.tables)) {
		c := counts.tables[name]
		text := prose.If(c.Inserted > 0, " %d inserted,", c.Inserted) + prose.If(c.Updated > 0, " %d updated,", c.Updated) +
			prose.If(c.Deleted > 0, " %d deleted", c.Deleted)
		parts = append(parts, name+":"+strings.TrimSuffix(text, ","))
	}
	mark := ddl.Mark(largest, changed[rowlog.Update], changed[rowlog.Delete])
	return strings.Join(parts, "; ") + "  " + cmp.Or(ddl.Brief(largest), "(statement not logged)") + mark, err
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
