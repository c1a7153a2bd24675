package handback

import (
	"context"
	"errors"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	node "github.com/lastwrite/lastwrite/analyze/galera"
	family "github.com/lastwrite/lastwrite/analyze/wesql"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/wesql"
)

// A tailWriter turns entries of a consensus log, which hold binary log events, into transactions.
type tailWriter struct {
	writer
	listing *Listing
	out     *script
	opened  map[string]*file
	pending []part             // of a large transaction that has not ended
	saved   []analyze.Interval // entries that were written, or that hold no data
	first   uint64             // of pending
	count   int

	surveying bool // nothing is written yet
}

// WriteTail writes the entries that the WeSQL node x has and y lacks. All go to the withheld
// files: without certification keys nothing excludes a conflict.
func WriteTail(ctx context.Context, dir string, x, y *analyze.Node) (_ *Listing, err error) {
	tail, err := family.TailOf(x, y)
	if err != nil {
		return nil, err
	}
	sources := &node.Sources{Name: x.Name, FS: tail.FS, Data: tail.Data, Index: &galera.Index{}, HasPosition: true, Upper: int64(x.Position.Index)}
	if len(tail.Ranges) > 0 { // the node may have applied any part of the tail
		sources.Lower = int64(tail.Ranges[0].First) - 1
	}
	e := &Extraction{decoder: newDecoder(), lost: &side{history: &history{node: sources}, own: newNodeTables(ctx, sources)}}
	defer e.Close()
	e.decoder.mysql = true
	w := &tailWriter{writer: writer{Extraction: e, outputs: outputs{dir: dir}, summary: e.newSummary()}, opened: map[string]*file{}}
	defer func() { err = w.outputs.close(err) }()
	w.listing = &Listing{Node: x.Name, NotIn: y.Name, Complete: true}
	head := []string{"Transactions that " + x.Name + " has and " + y.Name + " lacks. They were not checked for conflicts."}
	if w.out, err = w.newScript(WithheldFiles, sqlAndBinlog, head, reviewGuard); err != nil {
		return nil, err
	}
	// The first pass finds the schema changes, after which a definition is not that of earlier rows.
	for _, w.surveying = range []bool{true, false} {
		if err := w.pass(ctx, tail); err != nil {
			return nil, err
		}
	}
	w.summarize(tail)
	return w.listing, nil
}

func (w *tailWriter) pass(ctx context.Context, tail *family.Tail) error {
	var failed error
	var previous uint64
	w.pending, w.first = nil, 0
	for _, source := range tail.Parts {
		err := source.Each(ctx, func(entry *wesql.Entry, name string, offset int64, checksums bool) {
			if failed != nil || entry.Index <= previous || entry.Index > source.Last {
				return
			}
			if entry.Index != previous+1 { // a transaction does not continue across a gap
				w.pending, w.first = nil, 0
			}
			previous = entry.Index
			p := part{Extent: galera.Extent{Offset: offset, Length: entry.End - entry.Start}, checksums: checksums}
			if p.file, failed = w.openLog(&source, name); failed == nil {
				failed = w.entry(tail, entry, p)
			}
		})
		failed = errors.Join(failed, err)
	}
	return failed
}

func (w *tailWriter) openLog(source *family.TailPart, name string) (_ *file, err error) {
	key := source.Node + "/" + name
	if w.opened[key] == nil {
		w.opened[key], err = w.Extraction.files.open(&node.Sources{Name: source.Node, FS: source.FS}, name)
	}
	return w.opened[key], err
}

func (w *tailWriter) entry(tail *family.Tail, e *wesql.Entry, p part) error {
	if w.first == 0 {
		w.first = e.Index
	}
	if e.Bad != 0 {
		p.Length = 1 // the transaction is damaged, and fails to decode
	}
	if !e.Empty && e.Flag&wesql.FlagConfig == 0 {
		w.pending = append(w.pending, p)
	}
	if !e.EndsTransaction() {
		return nil
	}
	t, entries := &transaction{seqno: int64(e.Index), parts: w.pending}, analyze.Interval{First: w.first, Last: e.Index}
	w.pending, w.first = nil, 0
	if !slices.ContainsFunc(tail.Ranges, func(r analyze.Interval) bool { return r.First <= e.Index && e.Index <= r.Last }) {
		return nil
	}
	if err := w.decoder.inspect(t); isDamage(err) {
		return nil // it stays a gap
	} else if err != nil {
		return err
	}
	if w.surveying {
		w.lost.changes.add(&record{kind: applied, first: t.seqno, last: t.seqno, transaction: t})
		return nil
	}
	w.saved = appendInterval(w.saved, entries)
	if len(t.parts) == 0 {
		return nil
	}
	w.count++
	w.out.sql.Heading(prose.Range("entry", entries.First, entries.Last) + ", term " + prose.Number(e.Term) + ", " + formatTime(t.time))
	return w.transaction(w.out, t)
}

// appendInterval adds numbers above those of list.
func appendInterval(list []analyze.Interval, next analyze.Interval) []analyze.Interval {
	if n := len(list) - 1; n >= 0 && list[n].Last+1 == next.First {
		list[n].Last = next.Last
		return list
	}
	return append(list, next)
}

func (w *tailWriter) summarize(tail *family.Tail) {
	l := w.listing
	for _, r := range tail.Ranges {
		l.add("%s lacks %s of %s.", l.NotIn, prose.Range("entry", r.First, r.Last), l.Node)
	}
	var logged []analyze.Interval
	for _, p := range tail.Parts {
		if logged = appendInterval(logged, p.Interval); p.Node != l.Node {
			l.add("The log of %s supplied %s, which the log of %s no longer has.", p.Node, prose.Range("entry", p.First, p.Last), l.Node)
		}
	}
	w.summary.finish(w.Extraction)
	for _, t := range w.summary.Tables {
		l.add("%s: %d inserted, %d updated, %d deleted.", t.Name, t.Inserted, t.Updated, t.Deleted)
	}
	if tail.OpenStart {
		l.add("GAP: the logs do not reach back to where %s and %s diverged, so earlier entries may be missing.", l.Node, l.NotIn)
		l.Complete = false
	}
	for _, r := range analyze.Without(tail.Ranges, logged) {
		l.add("GAP: %s: purged or missing from the log of %s. Add another node or the object store.", prose.Range("entry", r.First, r.Last), l.Node)
		l.Complete = false
	}
	for _, r := range analyze.Without(logged, w.saved) {
		l.add("GAP: %s: damaged, or part of a transaction that does not end.", prose.Range("entry", r.First, r.Last))
		l.Complete = false
	}
	l.add("%[1]s.sql and %[1]s.binlog hold %s. They were not checked for conflicts: review them before you replay any.",
		WithheldFiles, prose.Count(w.count, "transaction"))
}
