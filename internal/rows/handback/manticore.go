package handback

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	family "github.com/lastwrite/lastwrite/analyze/manticore"
	"github.com/lastwrite/lastwrite/internal/rows/sqlout"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/manticore/searchlog"
)

// A searchScript is a file of SQL for searchd.
type searchScript struct {
	name         string
	out          *bufio.Writer
	transactions int
	wholeTables  int // statements that are not limited to IDs
	tables       map[string]bool
}

// A documentWriter saves the transactions of one Manticore host.
type documentWriter struct {
	outputs
	listing          *Listing
	lines            *json.Encoder
	replay, withheld searchScript
	kept             map[string]family.KeptPosition // by cluster
}

// WriteDocuments writes the transactions that the Manticore host x has and y lacks as SQL, as far as its binary logs
// and caches hold them. If y is nil, it writes those that a start of x does not serve.
//
// A transaction is withheld if it follows a gap, or may touch a document that y or a withheld transaction has changed.
// Running the withheld file after the other one therefore has the effect of the original order.
func WriteDocuments(ctx context.Context, dir string, x, y *analyze.Node) (_ *Listing, err error) {
	lost, ok := family.LostOf(x, y)
	if !ok {
		return nil, errors.New("the nodes are not Manticore hosts")
	}
	w := &documentWriter{outputs: outputs{dir: dir}, listing: &Listing{Node: x.Name, Complete: true}, kept: map[string]family.KeptPosition{}}
	defer func() { err = w.close(err) }()
	w.replay = searchScript{name: ReplayFiles + ".sql", tables: map[string]bool{}}
	w.withheld = searchScript{name: WithheldFiles + ".sql", tables: map[string]bool{}}
	if w.replay.out, err = w.createSQL(w.replay.name, sqlout.MySQL); err != nil {
		return nil, err
	}
	lines, err := w.create(documentsFile)
	if err != nil {
		return nil, err
	}
	w.lines = json.NewEncoder(lines)
	kept := &family.Lost{}
	if y != nil {
		w.listing.NotIn = y.Name
		kept, _ = family.LostOf(y, x)
	}
	isInStep := false
	for _, c := range lost.Clusters {
		w.kept[c.Name] = c.Kept
		if c.Overwritten != nil && c.Overwritten.IsInStep { // any other difference is only that between the times of the copies
			c.Tables, c.Suffix = nil, nil
			isInStep = len(lost.Clusters) == 1
		}
		if err := w.writeOverwritten(ctx, c.Overwritten); err != nil {
			return nil, err
		}

		var rival *searchSide
		if i := slices.IndexFunc(kept.Clusters, func(k family.LostCluster) bool { return k.Name == c.Name }); i >= 0 && c.HasRival {
			rival = newSearchSide(y, kept, kept.Clusters[i])
		}
		if err := w.writeCluster(ctx, newSearchSide(x, lost, c), rival); err != nil {
			return nil, err
		}
	}

	if y != nil && x.Running && !isInStep {
		w.listing.add("%s was running, so what it committed after its copy is not saved. Move its clients away, and collect again.", x.Name)
	}
	if y != nil && y.Running && w.replay.transactions > 0 {
		w.listing.add("%s was running. If clients have written to these tables since its copy, pause them, and collect and extract again.", y.Name)
	}
	w.summarize()
	return w.listing, w.writeGuardedReplay()
}

// writeOverwritten saves the transactions of stale binlogs, if there are any. They are older than all others of the host.
func (w *documentWriter) writeOverwritten(ctx context.Context, o *family.Overwritten) error {
	if o == nil {
		return nil
	}
	w.listing.add("An SST has replaced the tables of %s. Its earlier transactions come from the binlogs that remained.", w.listing.Node)

	side := func(b family.Branch) *searchSide { return newSearchSide(b.Node, b.Files, b.Files.Clusters[0]) }
	return w.writeCluster(ctx, side(o.Before), side(o.Since))
}

// writeCluster saves one side of a cluster. rival is nil if the kept host has no transactions of its own.
func (w *documentWriter) writeCluster(ctx context.Context, side, rival *searchSide) error {
	if side.Descent != nil {
		lost, kept, err := sidesOfDescent(ctx, side.Descent)
		if err != nil {
			return err
		}
		side, rival = cmp.Or(lost, side), cmp.Or(kept, rival)
	}

	cw := &clusterWriter{documentWriter: w, side: side, conflicts: newDocumentSet()}
	if rival != nil {
		if err := cw.conflicts.addSide(ctx, rival); err != nil {
			return err
		}
	}
	return cw.write(ctx)
}

func (w *documentWriter) incomplete(format string, args ...any) {
	w.listing.add(format, args...)
	w.listing.Complete = false
}

func (w *documentWriter) summarize() {
	l := w.listing
	if len(l.Summary) == 0 {
		l.add("%s has no transaction that %s lacks.", l.Node, cmp.Or(l.NotIn, "its next start"))
	}
	if s := w.replay; s.transactions > 0 {
		l.add("%s has %s. Run this on one node of the recovered cluster, before clients write again. It refuses if they have:",
			s.name, prose.Count(s.transactions, "transaction"))
		l.add("sh %s", guardedReplayFile)
	}
	if s := w.withheld; s.transactions > 0 {
		w.incomplete("%s has %s that may overwrite newer documents or depend on a missing transaction. Review it, and run it last.",
			s.name, prose.Count(s.transactions, "transaction"))
	}
	for _, s := range []searchScript{w.replay, w.withheld} {
		if s.wholeTables > 0 {
			l.add("%s has %s with TRUNCATE or a condition, which can also change documents that %s never had.",
				s.name, prose.Count(s.wholeTables, "statement"), l.Node)
		}
	}
}

// A clusterWriter saves the transactions of one cluster.
type clusterWriter struct {
	*documentWriter
	side      *searchSide
	conflicts *documentSet
	tables    map[string]*documentCounts
	undecoded map[string]*undecodedCount // by reason
}

type documentCounts struct{ transactions, written, deleted, updates, truncations int }

type undecodedCount struct {
	transactions int
	first        string
	isImport     bool
}

func (w *clusterWriter) write(ctx context.Context) error {
	w.tables, w.undecoded = map[string]*documentCounts{}, map[string]*undecodedCount{}
	w.conflicts.isUnknown = w.conflicts.isUnknown || w.side.OpenStart
	committed, err := w.side.committed(ctx)
	if err != nil {
		return err
	}
	gaps, err := committed(ctx, w.transaction)
	if r := w.side.Unapplied; r != nil && err == nil {
		w.listing.add("Only the galera.cache of %s has %s.", w.listing.Node, prose.Range("seqno", r.First, r.Last))
		w.conflicts.isUnknown = w.conflicts.isUnknown || len(gaps) > 0
		var more []string
		more, err = w.side.cacheSource(r)(ctx, w.transaction)
		gaps = append(gaps, more...)
	}
	if w.side.MayOverlap {
		w.listing.add("The nodes have different state UUIDs, so all cached transactions were saved. %s may have the earlier ones too.", w.listing.NotIn)
	}
	if w.side.OpenStart {
		gaps = append(gaps, "no cache or binary log shows where the nodes diverged, so earlier transactions may be missing")
	}
	w.summarizeCluster(gaps)
	return err
}

func (w *clusterWriter) transaction(t *searchTransaction) error {
	statements, problem := t.sql(w.side.Name)
	if err := w.lines.Encode(newDocumentChange(t, statements)); err != nil {
		return err
	}
	if t.afterGap {
		w.conflicts.wholeTables[t.table] = true
	}
	if problem != nil {
		u := cmp.Or(w.undecoded[problem.Error()], &undecodedCount{first: t.position() + prose.If(t.table != "", " of %s", t.table)})
		u.transactions++
		u.isImport = errors.Is(problem, searchlog.ErrBulkImport)
		w.undecoded[problem.Error()] = u
		w.conflicts.add(t)
		return nil
	}
	script := &w.replay
	if len(statements) > 0 && w.conflicts.overlaps(t) {
		w.conflicts.add(t)
		script = &w.withheld
	}
	w.count(t, script)
	return w.appendTo(script, t.position(), statements)
}

func (t *searchTransaction) sql(cluster string) (statements []string, err error) {
	if t.problem != nil {
		return nil, t.problem
	}
	for _, c := range t.changes {
		more, err := c.SQL(cluster)
		if err != nil {
			return nil, err
		}
		statements = append(statements, more...)
	}
	return statements, nil
}

func (w *documentWriter) appendTo(s *searchScript, position string, statements []string) (err error) {
	if len(statements) == 0 { // a DELETE that matched nothing
		return nil
	}
	if s.out == nil {
		if s.out, err = w.createSQL(s.name, sqlout.MySQL); err != nil {
			return err
		}
	}
	_, err = fmt.Fprintf(s.out, "/* %s */\n%s\n", position, strings.Join(statements, "\n")) // searchd has no -- comments
	return err
}

func (w *clusterWriter) count(t *searchTransaction, script *searchScript) {
	n := cmp.Or(w.tables[t.table], &documentCounts{})
	w.tables[t.table] = n
	n.transactions++
	script.transactions++
	script.tables[t.table] = true
	for _, c := range t.changes {
		n.written, n.deleted, n.updates = n.written+len(c.Documents), n.deleted+len(c.Deleted), n.updates+len(c.Updates)
		if c.Truncate {
			n.truncations++
		}
		if _, wholeTable := c.IDs(); wholeTable {
			script.wholeTables++
		}
	}
}

func (w *clusterWriter) summarizeCluster(gaps []string) {
	for _, table := range slices.Sorted(maps.Keys(w.tables)) {
		n := w.tables[table]
		w.listing.add("Table %s, %s: %s written, %d deleted, %s%s.", table, prose.Count(n.transactions, "transaction"), prose.Count(n.written, "document"),
			n.deleted, prose.Count(n.updates, "update"), prose.If(n.truncations > 0, ", %s", prose.Count(n.truncations, "truncation")))
		if fields := w.side.schema(table).UnstoredFields(); len(fields) > 0 && n.written > 0 {
			w.incomplete("MISSING: table %s indexes %s without storing the text, so no file has it. Index the written documents again from their source.",
				table, prose.Join(fields))
		}
	}
	for _, reason := range slices.Sorted(maps.Keys(w.undecoded)) {
		u := w.undecoded[reason]
		advice := "See " + documentsFile
		if u.isImport {
			advice = "Import them again from their source, or keep the table files of " + w.listing.Node
		}
		w.incomplete("GAP: no SQL for %s%s: %s. %s.", u.first, prose.If(u.transactions > 1, " and %d more", u.transactions-1), reason, advice)
	}
	for _, gap := range gaps {
		w.incomplete("GAP: %s. Keep the table files of %s.", gap, w.listing.Node)
	}
}
