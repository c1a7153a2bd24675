package backups

import (
	"context"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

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
func (p *Pages) last() Offset { return offsetOfMark(p.Last) }

func offsetOfMark(m innodb.CommitMark) Offset {
	if m.File == "" {
		return Offset{}
	}
	return Offset{path.Base(m.File), int64(m.Offset)}
}

// markOf returns the mark that the commit of a transaction has left, nil if there is none.
func (p *Pages) markOf(x logged) *innodb.CommitMark {
	at := slices.IndexFunc(p.Marks, func(m innodb.CommitMark) bool { return offsetOfMark(m) == x.endOffset() })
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
func (b *Backup) recorded() Offset { return Offset{b.Record.Position.File, b.Record.Position.Offset} }

// outrunsRecord reports whether the pages alone prove that the recorded position is wrong. That needs a commit of Galera in the redo log:
// older marks may be a donor's, and only outside of a cluster can RESET MASTER have come between a commit and the backup.
func (b *Backup) outrunsRecord() bool {
	p := b.pages()
	if p == nil || p.Last.Seqno == 0 || p.last().Log == "" || b.recorded().Log == "" {
		return false
	}
	return SeriesOf(p.last().Log) != SeriesOf(b.recorded().Log) || isBefore(b.recorded(), p.last())
}

// isBefore orders two places in the logs of one run.
func isBefore(a, b Offset) bool {
	_, numberOfA := binlog.SplitName(a.Log)
	_, numberOfB := binlog.SplitName(b.Log)
	return numberOfA < numberOfB || numberOfA == numberOfB && a.Bytes < b.Bytes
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

func (o origin) offset() Offset { return Offset{o.position.File, o.position.Offset} }

// isMoved reports whether the logs have shown that a physical backup is not at its recorded position.
func (b *Backup) isMoved() bool {
	return b.IsPhysical() && b.recorded().Log != "" && b.origin.offset() != b.recorded()
}

// placeByPages replaces the recorded position of a backup if the logs show that its data is at another. It returns a gap if they show
// that, but not the true position.
func (f *Folder) placeByPages(ctx context.Context, b *Backup) *Gap {
	p := b.pages()
	if p == nil || b.recorded().Log == "" {
		return nil
	}
	b.adoptRecordedPosition() // more logs are known than before

	// The replay can only commit or roll back all of them.
	if p.Committed > 0 && p.Committed < p.Prepared {
		b.origin = origin{}
		return &Gap{Log: b.recorded().Log, Text: "only some of the prepared transactions of " + b.Name + " are committed, so no log continues it"}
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
		return &Gap{Log: b.recorded().Log, Text: text}
	}

	position := mariabackup.LogPosition{File: found.Log, Offset: found.Bytes}
	if l := run.named(ctx, found.Log); l != nil && l.probe(ctx, found.Bytes).isBoundary {
		position.GTIDs = l.probe(ctx, found.Bytes).state.String()
	}
	b.origin.position, b.origin.state = position, binlog.ParseGTIDState(position.GTIDs)
	return nil
}

// A logged transaction knows its log.
type logged struct {
	transaction
	log *Log
}

func (x logged) startOffset() Offset { return Offset{x.log.Name, x.Start} }

func (x logged) endOffset() Offset { return Offset{x.log.Name, x.End} }

// walkFrom shows the transactions of consecutive logs to visit, until that returns false.
func (r logRun) walkFrom(ctx context.Context, first *Log, visit func(logged) bool) {
	goesOn := true
	for l := first; l != nil && goesOn; l = r.furthest(ctx, l.number+1) {
		_, _ = l.walk(ctx, func(x transaction) bool { // the replay reports what cannot be read
			goesOn = visit(logged{x, l})
			return goesOn
		})
	}
}

// rotatedFrom returns the log that the same process of the server has written before another, nil if the run lacks it.
func (r logRun) rotatedFrom(ctx context.Context, l *Log) *Log {
	if l.isAfterStart {
		return nil
	}
	return r.furthest(ctx, l.number-1)
}

// commitBefore returns the last transaction with an XID that the server's process has logged up to a place. Its log is nil if there is none.
func (r logRun) commitBefore(ctx context.Context, place Offset) (last logged) {
	for l := r.named(ctx, place.Log); l != nil && last.log == nil; l = r.rotatedFrom(ctx, l) {
		_, _ = l.walk(ctx, func(x transaction) bool { // the replay reports what cannot be read
			isEarlier := l.Name != place.Log || x.End <= place.Bytes
			if isEarlier && x.XID > 0 {
				last = logged{x, l}
			}
			return isEarlier
		})
	}
	return last
}

// hasRecorded reports whether a run has the recorded position of a backup, with its GTIDs.
func (b *Backup) hasRecorded(ctx context.Context, r logRun) bool {
	l := r.named(ctx, b.recorded().Log)
	if l == nil {
		return false
	}
	_, ok := b.positionIn(ctx, l)
	return ok
}

// findWithoutSeqnos returns where the data of a backup ends by its newest mark, or else the recorded position. InnoDB commits in the order
// of the binary log, so the data has all transactions up to that mark, and no later one.
func (b *Backup) findWithoutSeqnos(ctx context.Context, runs []logRun) (Offset, logRun) {
	p, recorded := b.pages(), b.recorded()
	last := p.last()
	if p.Last.Seqno > 0 || last.Log == "" || SeriesOf(last.Log) != SeriesOf(recorded.Log) {
		return recorded, nil
	}

	// Without a sign of a missing lock, a commit after the mark may be one that has changed nothing in InnoDB.
	isUnlocked := p.Prepared > 0 || b.WasMadeWithoutLock(ctx)
	if !isUnlocked && !isBefore(recorded, last) {
		return recorded, nil
	}

	for _, r := range runs {
		if !b.hasRecorded(ctx, r) {
			continue
		}

		// A commit of this run has replaced the marks from before any reset.
		previous, marked := r.commitBefore(ctx, recorded), r.commitBefore(ctx, last)
		isConfirmed := isUnlocked && marked.log != nil && marked.endOffset() == last
		if isBefore(recorded, last) && (previous.log != nil || isConfirmed) {
			return last, r
		}

		if isConfirmed && previous.log != nil && isBefore(last, previous.endOffset()) {
			return r.commitAfter(ctx, marked), r
		}
	}
	return recorded, nil
}

// commitAfter returns the start of the next transaction with an XID, or else the end of the given one.
func (r logRun) commitAfter(ctx context.Context, earlier logged) Offset {
	start := earlier.endOffset()
	r.walkFrom(ctx, earlier.log, func(x logged) bool {
		isNext := x.XID > 0 && isBefore(earlier.endOffset(), x.endOffset())
		if isNext {
			start = x.startOffset()
		}
		return !isNext
	})
	return start
}

// maxUnlogged bounds the seqnos in a row that views, conflicts and schema changes take. An XID further from a seqno may be the number of a
// statement that ran without Galera.
const maxUnlogged = 64

// A crossing is the place at which the XIDs of a Galera node's logs pass a seqno.
type crossing struct {
	seqno         uint64
	before, after logged   // the nearest transactions with XIDs; their logs are nil if there are none
	between       []Offset // the ends of those without, such as schema changes. More than maxUnlogged are not kept
}

// findBySeqno returns where the seqno of a backup ends in the logs. That is the recorded position unless they contradict it,
// and zero if they do not show the true one.
func (b *Backup) findBySeqno(ctx context.Context, runs []logRun) (Offset, logRun) {
	p, recorded := b.pages(), b.recorded()

	// The logs of the copied node have its last commit, at the mark and with its seqno.
	for i := 0; i < len(runs) && p.Last.Seqno > 0; i++ {
		r := runs[i]
		if marked := r.commitBefore(ctx, p.last()); marked.log != nil && marked.endOffset() == p.last() && marked.XID == p.Last.Seqno {
			c := b.crossingNear(ctx, r, marked.log, p.last())
			if c.contains(recorded) && !b.outrunsRecord() && (!r.has(recorded.Log) || b.hasRecorded(ctx, r)) {
				return recorded, r
			}
			return c.place(), r
		}
	}

	found, run := recorded, logRun(nil)
	for _, r := range runs {
		if !r.has(recorded.Log) {
			continue
		}

		c, isContradicted := b.contradictionIn(ctx, r)
		switch {
		case !isContradicted && len(runs) == 1: // that spares a reading of the log
		case !b.hasRecorded(ctx, r):
		case !isContradicted:
			return recorded, r
		default:
			found, run = c.place(), r
		}
	}

	// Without its log, nothing tests a position that is known to be wrong.
	if run == nil && b.outrunsRecord() && continuesWithoutLog(b, runs) {
		return Offset{}, nil
	}
	return found, run
}

// continuesWithoutLog reports whether a later log begins with the recorded GTIDs, and the recorded log is missing.
func continuesWithoutLog(b *Backup, runs []logRun) bool {
	for _, r := range runs {
		for i := 0; i < len(r) && !r.has(b.recorded().Log); i++ {
			if r[i].before.IsAt(b.Record.Position.GTIDs) {
				return true
			}
		}
	}
	return false
}

// contradictionIn reports whether a run has a later seqno than the backup before its recorded position, or one of the backup after that.
func (b *Backup) contradictionIn(ctx context.Context, r logRun) (crossing, bool) {
	p, recorded, seqno := b.pages(), b.recorded(), b.Verdict.Seqno
	first := r.named(ctx, recorded.Log)
	previous := r.commitBefore(ctx, recorded)

	// A transaction that has left its mark is in the data. With another number than the seqno there, it was written without Galera.
	if previous.log != nil {
		if mark := p.markOf(previous); mark != nil && mark.Seqno != previous.XID {
			return crossing{}, false
		}
	}

	if previous.XID > seqno {
		for first = previous.log; r.firstXID(ctx, first) > seqno && r.rotatedFrom(ctx, first) != nil; {
			first = r.rotatedFrom(ctx, first)
		}
		return b.crossingNear(ctx, r, first, previous.startOffset()), true
	}

	// Data can only be ahead of the position if its node has committed during the backup.
	if !p.WritesSeqnos && !b.Record.IsPrepared() {
		return crossing{}, false
	}
	c := b.crossingNear(ctx, r, first, recorded)
	return c, c.before.log != nil && isBefore(recorded, c.before.endOffset()) && seqno-c.before.XID <= maxUnlogged
}

// firstXID returns the first one from a log on, 0 if there is none.
func (r logRun) firstXID(ctx context.Context, l *Log) (xid uint64) {
	r.walkFrom(ctx, l, func(x logged) bool {
		xid = x.XID
		return xid == 0
	})
	return xid
}

// crossingNear reads from a log on. It returns the last crossing of the backup's seqno before a place, or else the first after it.
func (b *Backup) crossingNear(ctx context.Context, r logRun, first *Log, place Offset) crossing {
	const clockError = time.Minute // between the nodes
	c := crossing{seqno: b.Verdict.Seqno}

	r.walkFrom(ctx, first, func(x logged) bool {
		isPast := !isBefore(x.startOffset(), place)
		isAfterBackup := b.HasTime && b.Time.IsBefore(x.Time.Add(-clockError))
		isInData := x.XID <= c.seqno && (!isPast || x.XID > c.before.XID && !isAfterBackup)

		switch {
		case x.XID > 0 && isInData:
			c = crossing{seqno: c.seqno, before: x}
		case c.after.log != nil:
		case x.XID > 0:
			c.after = x
		case len(c.between) <= maxUnlogged:
			c.between = append(c.between, x.endOffset())
		}
		return !isPast || c.after.log == nil && !isAfterBackup
	})
	return c
}

// contains reports whether a place is between the two transactions.
func (c crossing) contains(place Offset) bool {
	isTooEarly := c.before.log != nil && isBefore(place, c.before.endOffset())
	isTooLate := c.after.log != nil && isBefore(c.after.startOffset(), place)
	return !isTooEarly && !isTooLate
}

// place returns where the seqno ends, zero if the logs do not show that. They have no seqnos for schema changes, so those can only be counted.
func (c crossing) place() Offset {
	hasBefore, hasAfter := c.before.log != nil, c.after.log != nil
	schemaChanges := uint64(len(c.between))

	switch {
	case hasBefore && (c.before.XID == c.seqno || schemaChanges == 0):
		return c.before.endOffset()
	case hasAfter && c.after.XID == c.seqno+1:
		return c.after.startOffset()
	case hasBefore && hasAfter && schemaChanges <= maxUnlogged && c.after.XID == c.before.XID+schemaChanges+1:
		return c.between[c.seqno-c.before.XID-1]
	}
	return Offset{}
}
