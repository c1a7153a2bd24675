package backups

import (
	"context"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
	"github.com/lastwrite/lastwrite/parse/mysql/mariabackup"
)

// Pages is what the data of a physical backup says about its position. The tool asks a server for the position that it records, and locks
// that one. Behind a load balancer, that is not the server whose files it copies.
type Pages struct {
	innodb.Commits

	// Prepared counts the transactions that were being committed. Committed of them count for the position, and the others are rolled back.
	Prepared, Committed int
}

// last returns the end of the newest logged commit, zero if that is not known.
func (p *Pages) last() logs.Offset { return offsetOfMark(p.Last) }

func offsetOfMark(m innodb.CommitMark) logs.Offset {
	if m.File == "" {
		return logs.Offset{}
	}
	return logs.Offset{Log: path.Base(m.File), Bytes: int64(m.Offset)}
}

// markOf returns the mark that the commit of a transaction has left, nil if there is none.
func (p *Pages) markOf(x logs.Transaction) *innodb.CommitMark {
	at := slices.IndexFunc(p.Marks, func(m innodb.CommitMark) bool { return offsetOfMark(m) == x.EndOffset() })
	if at < 0 {
		return nil
	}
	return &p.Marks[at]
}

// pages returns nil unless the pages were read exactly.
func (b *Backup) pages() *Pages {
	if b.Verdict == nil || !b.IsPhysical() {
		return nil
	}
	return b.Verdict.Pages
}

// recorded returns the position in its own logs that a physical backup states, zero if it states none.
func (b *Backup) recorded() logs.Offset {
	return logs.Offset{Log: b.Record.Position.File, Bytes: b.Record.Position.Offset}
}

// outrunsRecord reports whether the pages alone prove that the recorded position is wrong. That needs a commit of Galera in the redo log:
// older marks may be a donor's, and only outside of a cluster can RESET MASTER have come between a commit and the backup.
func (b *Backup) outrunsRecord() bool {
	p := b.pages()
	if p == nil || p.Last.Seqno == 0 || p.last().Log == "" || b.recorded().Log == "" {
		return false
	}
	return logs.SeriesOf(p.last().Log) != logs.SeriesOf(b.recorded().Log) || b.recorded().IsBefore(p.last())
}

// LockFault says what shows that the files of a backup were copied without a lock on their server, "" if nothing does. Its InnoDB tables
// are still consistent, and the steps allow for it. Placing the backup in the logs may reveal more.
func (b *Backup) LockFault(ctx context.Context) string {
	p := b.pages()
	if p == nil {
		return ""
	}

	var faults []string
	switch {
	case b.isMoved() && b.origin.position.File != "":
		faults = append(faults, fmt.Sprintf("its recorded position %s does not match its data, which ends at %s", b.recorded(), b.origin.offset()))
	case b.isMoved(), b.outrunsRecord():
		faults = append(faults, fmt.Sprintf("its recorded position %s does not match its data", b.recorded()))
	}
	if p.Prepared > 0 {
		faults = append(faults, "it holds "+prose.Count(p.Prepared, "prepared transaction")+", with which a server without Galera does not start")
	}
	if len(faults) == 0 {
		return ""
	}

	cause := prose.Either(b.WasMadeWithoutLock(ctx), "remove --no-lock from the job",
		"the job may lock another node than it copies, so let it use the local socket")
	return strings.Join(faults, ", and ") + "; only lastwrite's own restore allows for that; " + cause
}

func (o origin) offset() logs.Offset {
	return logs.Offset{Log: o.position.File, Bytes: o.position.Offset}
}

// isMoved reports whether the logs have shown that a physical backup is not at its recorded position.
func (b *Backup) isMoved() bool {
	return b.IsPhysical() && b.recorded().Log != "" && b.origin.offset() != b.recorded()
}

// placeByPages replaces the recorded position of a backup if the logs show that its data is at another. It returns a gap if they show
// that, but not the true position.
func (f *Folder) placeByPages(ctx context.Context, b *Backup) *logs.Gap {
	p := b.pages()
	if p == nil || b.recorded().Log == "" {
		return nil
	}
	b.adoptRecordedPosition() // more logs are known than before

	// The replay can only commit or roll back all of them.
	if p.Committed > 0 && p.Committed < p.Prepared {
		b.origin = origin{}
		return &logs.Gap{Log: b.recorded().Log, Text: "only some of the prepared transactions of " + b.Name + " are committed, so no log continues it"}
	}
	if p.last() == b.recorded() && p.Committed == 0 {
		return nil
	}

	runs := f.possibleRuns(ctx, b)
	found, run := b.findWithoutSeqnos(ctx, runs)
	if b.Verdict.HasSeqno && found == b.recorded() {
		found, run = b.findBySeqno(ctx, runs)
	}

	switch {
	case found == b.recorded():
		return nil
	case found.Log == "":
		b.origin = origin{}
		text := fmt.Sprintf("the recorded position of %s does not match its data, and no log shows where %s ends", b.Name, prose.Seqno(b.Verdict.Seqno))
		return &logs.Gap{Log: b.recorded().Log, Text: text}
	}

	position := mariabackup.LogPosition{File: found.Log, Offset: found.Bytes}
	if l := run.Named(ctx, found.Log); l != nil && l.Probe(ctx, found.Bytes).IsBoundary {
		position.GTIDs = l.Probe(ctx, found.Bytes).State.String()
	}
	b.origin.position, b.origin.state = position, binlog.ParseGTIDState(position.GTIDs)
	return nil
}

// hasRecorded reports whether a run has the recorded position of a backup, with its GTIDs.
func (b *Backup) hasRecorded(ctx context.Context, r logs.Run) bool {
	l := r.Named(ctx, b.recorded().Log)
	if l == nil {
		return false
	}
	_, ok := b.positionIn(ctx, l)
	return ok
}

// findWithoutSeqnos returns where the data of a backup ends by its newest mark, or else the recorded position. InnoDB commits in the order
// of the binary log, so the data has all transactions up to that mark, and no later one.
func (b *Backup) findWithoutSeqnos(ctx context.Context, runs []logs.Run) (logs.Offset, logs.Run) {
	p, recorded := b.pages(), b.recorded()
	last := p.last()
	if p.Last.Seqno > 0 || last.Log == "" || logs.SeriesOf(last.Log) != logs.SeriesOf(recorded.Log) {
		return recorded, nil
	}

	// Without a sign of a missing lock, a commit after the mark may be one that has changed nothing in InnoDB.
	isUnlocked := p.Prepared > 0 || b.WasMadeWithoutLock(ctx)
	if !isUnlocked && !recorded.IsBefore(last) {
		return recorded, nil
	}

	for _, r := range runs {
		if !b.hasRecorded(ctx, r) {
			continue
		}

		// A commit of this run has replaced the marks from before any reset.
		previous, marked := r.CommitBefore(ctx, recorded), r.CommitBefore(ctx, last)
		isConfirmed := isUnlocked && marked.Log != nil && marked.EndOffset() == last
		if recorded.IsBefore(last) && (previous.Log != nil || isConfirmed) {
			return last, r
		}

		if isConfirmed && previous.Log != nil && last.IsBefore(previous.EndOffset()) {
			return r.CommitAfter(ctx, marked), r
		}
	}
	return recorded, nil
}

// findBySeqno returns where the seqno of a backup ends in the logs. That is the recorded position unless they contradict it,
// and zero if they do not show the true one.
func (b *Backup) findBySeqno(ctx context.Context, runs []logs.Run) (logs.Offset, logs.Run) {
	p, recorded := b.pages(), b.recorded()

	// The logs of the copied node have its last commit, at the mark and with its seqno.
	for i := 0; i < len(runs) && p.Last.Seqno > 0; i++ {
		r := runs[i]
		if marked := r.CommitBefore(ctx, p.last()); marked.Log != nil && marked.EndOffset() == p.last() && marked.XID == p.Last.Seqno {
			c := b.crossingNear(ctx, r, marked.Log, p.last())
			if c.Contains(recorded) && !b.outrunsRecord() && (!r.Has(recorded.Log) || b.hasRecorded(ctx, r)) {
				return recorded, r
			}
			return c.Place(), r
		}
	}

	found, run := recorded, logs.Run(nil)
	for _, r := range runs {
		if !r.Has(recorded.Log) {
			continue
		}

		c, isContradicted := b.contradictionIn(ctx, r)
		switch {
		case !isContradicted && len(runs) == 1: // that spares a reading of the log
		case !b.hasRecorded(ctx, r):
		case !isContradicted:
			return recorded, r
		default:
			found, run = c.Place(), r
		}
	}

	// Without its log, nothing tests a position that is known to be wrong.
	if run == nil && b.outrunsRecord() && continuesWithoutLog(b, runs) {
		return logs.Offset{}, nil
	}
	return found, run
}

// continuesWithoutLog reports whether a later log begins with the recorded GTIDs, and the recorded log is missing.
func continuesWithoutLog(b *Backup, runs []logs.Run) bool {
	for _, r := range runs {
		for i := 0; i < len(r) && !r.Has(b.recorded().Log); i++ {
			if r[i].State.IsAt(b.Record.Position.GTIDs) {
				return true
			}
		}
	}
	return false
}

// contradictionIn reports whether a run has a later seqno than the backup before its recorded position, or one of the backup after that.
func (b *Backup) contradictionIn(ctx context.Context, r logs.Run) (logs.Crossing, bool) {
	p, recorded, seqno := b.pages(), b.recorded(), b.Verdict.Seqno
	first := r.Named(ctx, recorded.Log)
	previous := r.CommitBefore(ctx, recorded)

	// A transaction that has left its mark is in the data. With another number than the seqno there, it was written without Galera.
	if previous.Log != nil {
		if mark := p.markOf(previous); mark != nil && mark.Seqno != previous.XID {
			return logs.Crossing{}, false
		}
	}

	if previous.XID > seqno {
		first = r.LogOfSeqno(ctx, previous.Log, seqno)
		return b.crossingNear(ctx, r, first, previous.StartOffset()), true
	}

	// Data can only be ahead of the position if its node has committed during the backup.
	if !p.WritesSeqnos && !b.Record.IsPrepared() {
		return logs.Crossing{}, false
	}
	c := b.crossingNear(ctx, r, first, recorded)
	return c, c.IsAfter(recorded)
}

// crossingNear looks for the seqno of a backup; see logs.Run.CrossingNear.
func (b *Backup) crossingNear(ctx context.Context, r logs.Run, first *logs.Log, place logs.Offset) logs.Crossing {
	const clockError = time.Minute // between the nodes
	isAfterBackup := func(t time.Time) bool { return b.HasTime && b.Time.IsBefore(t.Add(-clockError)) }
	return r.CrossingNear(ctx, b.Verdict.Seqno, first, place, isAfterBackup)
}
