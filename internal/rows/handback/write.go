package handback

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/internal/rows/replay"
	"github.com/lastwrite/lastwrite/internal/rows/sqlout"
	"github.com/lastwrite/lastwrite/kit/escape"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// The names of the files, without the endings .sql and .binlog, or .txt and .html.
const (
	ReplayFiles   = "replay"
	WithheldFiles = "withheld"
	ConflictFiles = "conflicts"
)

// reviewGuard is the error with which a script of withheld transactions fails.
const reviewGuard = "lastwrite: review this file and delete this line"

// A Format selects the replay files.
type Format string

// The formats.
const (
	SQLOnly    Format = "sql"    // replay.sql
	BinlogOnly Format = "binlog" // replay.binlog, which overwrites rows without a check
	Script     Format = "script" // replay.sh, and a replay.sql that records its progress

	sqlAndBinlog Format = "" // for withheld transactions, some of which SQL cannot express
)

// Formats are the values of Format.
var Formats = []Format{SQLOnly, BinlogOnly, Script}

// A script is the forms of one list of transactions. Those that are not wanted are nil.
type script struct {
	sql       *replay.SQL
	binlog    *replay.Binlog
	resumable *replay.Resumable
	decoder   rowlog.DecoderCheck // of the binary log so far
}

// A writer distributes the selection over the files.
type writer struct {
	*Extraction
	outputs
	summary            *Summary
	replayed, withheld *script
	withheldRows       *withheldTables
	blocked            *Withheld        // the reason for all further transactions, nil while there is none
	change             rowlog.Change    // reused
	failures           map[int64]string // the evidence that a schema change failed at its origin
}

// Write writes the files into the directory dir.
func (x *Extraction) Write(ctx context.Context, dir string, f Format) (_ *Summary, err error) {
	w := &writer{Extraction: x, outputs: outputs{dir: dir}, summary: x.newSummary(), failures: x.findFailures()}
	defer func() {
		if err = w.outputs.close(err); err == nil && w.summary.UnsafeSeqno != 0 {
			err = w.refuseLoad()
		}
	}()
	if x.unsafe != "" {
		w.block(Unverified, x.unsafe)
	}
	head := []string{w.summary.title() + ".", "Run it once, as an account with all privileges, before applications write. It stops at the first error."}
	if f == Script {
		head[1] = "Run it with " + ReplayFiles + ".sh, as an account with all privileges, before applications write."
	} else {
		head = append(head, "If it stops at a changed row, summary.txt has the command that continues. Its SEQNO is that of the block with the reported line.")
	}
	if w.replayed, err = w.newScript(ReplayFiles, f, head, ""); err != nil {
		return nil, err
	}
	if err := x.lost.walk(ctx, x.first, x.last, w.record); err != nil {
		return nil, err
	}
	w.advanceSequences(ctx)
	w.withheldRows.finish()
	missing := prose.If(!w.summary.Complete(), "summary.txt lists the transactions that are withheld or missing")
	if f == SQLOnly && missing != "" {
		w.replayed.sql.EndPartial(missing)
	} else if f != BinlogOnly && (w.withheld != nil || missing != "") {
		w.replayed.sql.Heading("This file is not all: summary.txt lists what is withheld or missing.")
	}
	if f == Script {
		shell, err := w.create(ReplayFiles + ".sh")
		if err != nil {
			return nil, err
		}
		w.replayed.resumable.Finish(shell, missing)
	}
	if x.fork != nil && len(x.fork.conflicts) > 0 {
		if err := x.writeConflicts(ctx, &w.outputs); err != nil {
			return nil, err
		}
	}
	if f != BinlogOnly && w.replayed.sql.NeedsConfirmation() {
		w.summary.Confirmation = replay.ConfirmNoWrites
	}
	if f != BinlogOnly && w.summary.Replayable > 0 {
		w.summary.targetNote = x.describeTarget()
	}
	w.summary.finish(x)
	return w.summary, nil
}

// refuseLoad makes the finished replay fail before its first change. Any tenant can choose a name or a statement that ends it early.
func (w *writer) refuseLoad() error {
	missing := "what summary.txt lists from " + prose.Seqno(w.summary.UnsafeSeqno) + " on"
	return w.outputs.prepend(ReplayFiles+".sql", sqlout.MySQL.RefuseAsPartial(missing))
}

func (w *writer) newScript(name string, f Format, head []string, guard string) (*script, error) {
	out, events := &script{}, w.decoder.outputFormat()
	w.summary.MySQL = !events.IsMariaDB()
	if f != BinlogOnly {
		sql, err := w.createSQL(name+".sql", sqlout.MySQL)
		if err != nil {
			return nil, err
		}
		out.sql = replay.NewSQL(sql, events, head, guard)
		out.sql.RequireOrigin(w.target())
	}
	if f == Script {
		out.resumable = replay.NewResumable(out.sql, w.lost.node.History, w.first)
	}
	if f == sqlAndBinlog || f == BinlogOnly {
		log, err := w.create(name + ".binlog")
		if err != nil {
			return nil, err
		}
		out.binlog = replay.NewBinlog(log, events)
	}
	return out, nil
}

// target returns the cluster that lacks the transactions. Only a kept node shows it: a plan keeps that node's UUID,
// but a restored backup and a cluster under the zero UUID get a new one.
func (x *Extraction) target() replay.Origin {
	if x.kept == nil || x.kept.node.IsBackup || x.kept.node.HistoryName().IsZero() {
		return replay.Origin{}
	}
	return replay.Origin{Cluster: x.kept.node.History.String(), IsMySQL: !x.decoder.outputFormat().IsMariaDB()}
}

func (x *Extraction) describeTarget() string {
	target := x.target()
	if !target.IsKnown() {
		return "The replay does not check its server, because the files do not show which cluster UUID that will have."
	}
	return fmt.Sprintf("%s.sql runs only in the cluster %s. For a rehearsal, or if the recovery has changed that UUID, add --init-command='%s'.",
		ReplayFiles, target.Cluster, replay.AnyServer)
}

// block withholds all further transactions.
func (w *writer) block(reason Reason, text string) {
	if w.blocked == nil {
		w.blocked = &Withheld{Reason: reason, Text: text}
	}
}

func (w *writer) record(r *record) error {
	if r.kind == gap && w.isContained(r) {
		return nil
	}
	w.summary.count(r, r.first > w.committed)
	if r.kind == gap && r.first <= w.committed {
		w.block(AfterGap, "they follow a gap, and may depend on what is missing")
	}
	t := r.transaction
	if t == nil {
		return nil
	}
	if w.isShared(t) {
		w.summary.Shared++
		return nil
	}

	why, detail, err := w.judge(t)
	if err != nil {
		return err
	}
	out := w.replayed
	if why != nil {
		if w.withheld == nil {
			head := []string{"Transactions that are not safe to replay. Each block says why. Copy those that you have reviewed."}
			if w.withheld, err = w.newScript(WithheldFiles, sqlAndBinlog, head, reviewGuard); err != nil {
				return err
			}
			if w.withheldRows, err = w.newWithheldTables(); err != nil {
				return err
			}
		}
		if err := w.withheldRows.addTransaction(w.lost, t, detail); err != nil {
			return err
		}
		out = w.withheld
	}
	if out.resumable != nil {
		out.resumable.Mark(t.seqno)
	}
	if out.sql != nil {
		out.sql.Heading(w.lost.heading(t))
	}
	if why != nil {
		out.sql.Comment("withheld: " + detail)
	}
	if evidence := w.failures[t.seqno]; evidence != "" && why == nil {
		w.summary.FailedAtOrigin = append(w.summary.FailedAtOrigin, t.seqno)
		if out.sql != nil {
			out.sql.Comment("It seems to have failed at its origin: " + evidence + ". Its error does not stop the replay.")
		}
	}
	w.summary.countTransaction(t, why)
	return w.transaction(out, t)
}

// isContained reports whether the kept side has all seqnos of a record.
func (x *Extraction) isContained(r *record) bool {
	isInRecord := func(seqno uint64) bool { return r.first <= int64(seqno) && int64(seqno) <= r.last }
	return r.last <= x.contained && !slices.ContainsFunc(x.lost.rejected, isInRecord)
}

// judge returns why a transaction is withheld, nil if it is not, and the same for this one alone.
func (w *writer) judge(t *transaction) (why *Withheld, detail string, err error) {
	this, isFirstObstacle := prose.Seqno(t.seqno), w.blocked == nil
	switch {
	case w.lost.isRejected(t.seqno): // it has failed on these rows before
		w.block(Rejected, "the majority could not apply "+this+" and rolled it back in a vote, and later ones may depend on it")
	case t.seqno > w.committed:
		text := w.lost.node.Name + " received them and did not commit them; --to includes them"
		return &Withheld{Reason: Uncommitted, Text: text}, "received and not committed", nil
	case t.notRendered != nil:
		w.block(NotRendered, fmt.Sprintf("%s cannot be replayed exactly (%s), and later ones may depend on it", this, t.notRendered))
	case t.failedOn != "":
		w.block(Unverified, fmt.Sprintf("%s failed to apply on %s, and no file shows whether another node committed it", this, t.failedOn))
	}
	if isFirstObstacle && w.replayed != nil { // a dry run has no script
		if err := w.checkReplayable(t); err != nil {
			return nil, "", err
		}
	}
	if w.blocked == nil && w.fork != nil {
		c, known, err := w.fork.check(t)
		switch {
		case err != nil:
			return nil, "", err
		case !known:
			w.block(Unverified, "conflicts cannot be excluded: no cache has the keys of "+this)
		case c != nil && len(c.with) > 0:
			return &Withheld{Reason: Conflict, Text: "they conflict with transactions of " + w.kept.node.Name}, w.explain(c) + ": " + c.collision.String(), nil
		case c != nil:
			return &Withheld{Reason: Dependent, Text: "they may depend on a withheld transaction"}, w.explain(c) + ": " + c.collision.String(), nil
		}
	}
	if w.blocked != nil {
		return w.blocked, w.blocked.Text, nil
	}

	if detail, err = w.skips.check(t); detail != "" {
		why = &Withheld{Reason: Skipped, Text: "--skip names them, or they may depend on one that it names"}
	}
	return why, detail, err
}

// checkReplayable keeps a replay from beginning if it cannot pass t. A binary log cannot refuse its load, so none is written.
func (w *writer) checkReplayable(t *transaction) error {
	if w.replayed.binlog == nil {
		if t.notRendered != nil {
			w.summary.UnsafeSeqno = t.seqno
		}
		return nil
	}

	obstacle := prose.If(t.notRendered != nil, "cannot be replayed exactly (%s)", t.notRendered)
	if w.blocked == nil {
		_, obstacle = w.checkForDecoder(w.replayed, t)
	}
	if obstacle == "" {
		return nil
	}
	return fmt.Errorf("%s %s\nuse --format sql, or --to %d for the earlier transactions", prose.Seqno(t.seqno), obstacle, t.seqno-1)
}

func (h *history) heading(t *transaction) string { return h.headingWith(h.name(t.seqno), t) }

func (h *history) headingWith(name string, t *transaction) string {
	return name + ", " + h.clock.format(t.time) + ", written on " + h.origin(t)
}

// A clock remembers the last time that it has formatted: neighboring transactions mostly share it.
type clock struct {
	seconds uint32
	text    string
}

func (c *clock) format(seconds uint32) string {
	if c.text == "" || c.seconds != seconds {
		c.seconds, c.text = seconds, formatTime(seconds)
	}
	return c.text
}

func formatTime(seconds uint32) string {
	return time.Unix(int64(seconds), 0).UTC().Format(time.DateTime) + " UTC"
}

func (w *writer) transaction(out *script, t *transaction) error {
	if out.binlog != nil {
		if after, hazard := w.checkForDecoder(out, t); hazard == "" {
			out.decoder = after
		} else { // judge has withheld it, so the SQL has it
			out.sql.Comment("It is not in the binary log, because it " + hazard + ".")
			out = &script{sql: out.sql}
		}
	}

	// A schema change commits by itself; that of CREATE TABLE ... SELECT is inside of its transaction.
	framed := out.binlog != nil && (t.hasRows || len(t.statements) == 0)
	if framed {
		out.binlog.Begin(t.time, t.serverID)
	}
	if out.sql != nil {
		out.sql.Seqno(t.seqno)
	}
	if out.resumable != nil {
		out.resumable.Begin(t.seqno, len(t.statements) > 0)
	}
	if t.notRendered != nil {
		out.sql.NotRendered(t.notRendered.Error()) // it is withheld, so both forms are written
	}
	err := w.decoder.events(t, func(e *binlog.Event, table *tableMap) error {
		if e.Type == binlog.QueryType && t.notRendered == nil {
			e = w.forClient(out, t, e)
		}
		if out.binlog != nil {
			out.binlog.Event(e)
		}
		if out.sql != nil {
			w.eventAsSQL(out.sql, t, e, table)
		} else if table != nil {
			rows, _ := rowlog.ParseRows(e) // inspect has parsed it
			w.summary.countRows(table, t.seqno, rows.Operation, rows.Count(table.TableMap, &w.change), "")
		}
		return nil
	})
	if framed {
		out.binlog.Commit(t.time, t.serverID, t.seqno)
	}
	if out.resumable != nil {
		out.resumable.End(t.seqno)
	} else if out.sql != nil {
		out.sql.Commit()
	}
	return err
}

// checkForDecoder returns why a part of a transaction would run as SQL if the binary log of out had it, "" if none would.
// No filter is offered for that file: whoever gets it will decode it in the usual way.
func (w *writer) checkForDecoder(out *script, t *transaction) (after rowlog.DecoderCheck, hazard string) {
	after = out.decoder
	if len(t.statements) == 0 && t.notRendered == nil && !t.hasLineBreak {
		return after, ""
	}

	after.IsMySQL = w.summary.MySQL
	_ = w.decoder.events(t, func(e *binlog.Event, table *tableMap) error { // the writing reports what cannot be read
		if e.Type == binlog.QueryType && t.notRendered == nil {
			e = w.forClient(&script{}, t, e)
		}
		if table != nil && table.hasLineBreak {
			hazard = cmp.Or(hazard, "changes "+escape.Text(table.name)+", whose name has a line break and would run as SQL")
		} else if o := after.Check(e); o != nil && e.Unread() == "" { // only this form can keep an unread event
			hazard = cmp.Or(hazard, "has "+o.Event)
		}
		return nil
	})
	if after.BrokenName != nil {
		hazard = cmp.Or(hazard, "opens a table whose name has a line break and would run as SQL")
	}
	return after, hazard
}

func (w *writer) eventAsSQL(sql *replay.SQL, t *transaction, e *binlog.Event, table *tableMap) {
	switch {
	case rowlog.Annotation(e) != nil:
		sql.Original(rowlog.Annotation(e))
	case e.Type == binlog.QueryType:
		s, _ := rowlog.ParseStatement(e) // inspect has parsed it
		if t.notRendered != nil {
			sql.Original(s.Text)
		} else {
			sql.Statement(&s)
		}
	case table != nil && t.notRendered == nil:
		rows, _ := rowlog.ParseRows(e)
		table.event.Time = e.Time
		if rows.Operation != rowlog.Insert {
			sql.SetTime(e.Time)
		}
		count, inexact := sql.Rows(w.lost.table(table, t.seqno), &table.event, e)
		w.summary.countRows(table, t.seqno, rows.Operation, count, inexact)
	}
}

// forClient returns a query event whose statement has its original effect when a client sends it.
func (w *writer) forClient(out *script, t *transaction, e *binlog.Event) *binlog.Event {
	s, _ := rowlog.ParseStatement(e) // inspect has parsed it
	text := replay.ForClient(&s, !t.isMySQL, w.failures[t.seqno] != "")
	if out.sql != nil && !bytes.HasPrefix(text, s.Text) {
		out.sql.Original(s.Text)
	}
	return new(s.WithText(e, text))
}
