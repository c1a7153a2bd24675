package backups

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/internal/format/mariabackup"
	"github.com/lastwrite/lastwrite/parse/binlog"
)

// A Replay is the transactions in archived binary logs that follow a backup.
type Replay struct {
	Logs         []*Log // those with transactions to replay
	Start        int64  // offset in the first
	End          mariabackup.LogPosition
	Transactions uint64
	Time         time.Time // of the last one

	Seqno        uint64 // of the last one that has one; 0 unless they continue the backup's seqnos
	WithoutSeqno uint64 // transactions after that one: the logs have no seqnos for schema changes
	Unlogged     uint64 // seqnos up to Seqno that are no transaction in the logs

	first         time.Time // of the first transaction
	last          transaction
	databases     []databaseChange
	endsInOpenLog bool // its server may still be writing to the last log
}

// A Gap is the first place at which the logs cannot be followed.
type Gap struct {
	Log         string // the name of the missing or damaged log
	Text        string // a clause
	IsEncrypted bool   // nothing is damaged
	Resumes     time.Time
}

// A follower walks from a backup through the logs.
type follower struct {
	target        *Target
	backup        *Backup
	seen          Replay // includes transactions that cannot be placed against the target yet
	accepted      Replay
	state         gtidState
	set           gtidSet // of the backup
	replayed      reach
	acceptedState gtidState
	written       map[author]uint64 // the number of each server's last transaction with rows
	reached       bool              // the target
	gap           *Gap
}

// An author is a server in the GTIDs of MariaDB or MySQL.
type author struct {
	stream
	serverID uint32
}

// hasWritesBeyond reports whether the replay changes rows in a transaction that another one lacks.
func (f *follower) hasWritesBeyond(other *follower) bool {
	for key, number := range f.written {
		if number > other.written[key] {
			return true
		}
	}
	return false
}

// follow reads the logs from the position of a backup, up to the target or the first gap.
func follow(ctx context.Context, b *Backup, all []*Log, target *Target) *follower {
	f := &follower{backup: b, set: parseGTIDSet(b.origin.set), replayed: reach{}, acceptedState: gtidState{}, written: map[author]uint64{}}
	f.target = target.of(b)
	if b.Verdict.HasSeqno {
		f.seen.Seqno = b.Verdict.Seqno
	}
	f.accepted = f.seen
	_, number := binlog.SplitName(b.Position.File)
	logs := sortedCopies(b.laterLogs(all), b)
	var previous *Log
	var end ending
	for len(logs) > 0 && !f.reached && f.gap == nil {
		copies := lists.Where(logs[:min(len(logs), maxCopies)], func(l *Log) bool { return l.number == logs[0].number })
		logs = logs[len(copies):]
		if previous != nil && copies[0].number == previous.number {
			continue
		}
		l := lists.First(copies, func(l *Log) bool { return f.continuesWith(previous, end, l) })
		if l == nil && previous != nil && !slices.ContainsFunc(copies, previous.mayPrecede) && copies[0].Created.Before(end.lastEvent) {
			continue
		}
		if l == nil {
			f.gap = f.gapBefore(previous, end, copies[0], number)
			break
		}
		previous = l
		end = f.walk(ctx, l, l.number == number)
		if slices.Contains(f.accepted.Logs, l) {
			f.accepted.endsInOpenLog = end.isInUse
		}
	}
	f.accepted.End.GTIDs = f.acceptedState.String()
	isTruncated := previous != nil && end.isTruncated && !end.isInUse // mariadb-binlog --raw clears that flag, and writes whole events
	if f.gap == nil && !f.reached && isTruncated {
		f.gap = &Gap{Log: previous.Name, Text: fmt.Sprintf("%s is truncated at byte %d", previous.Name, end.offset)}
	}
	if f.gap == nil && !f.reached && previous != nil {
		f.gap = resetAfter(ctx, previous, all)
	}
	if f.gap != nil && f.gap.Resumes.IsZero() && len(logs) > 0 {
		f.gap.Resumes = logs[0].Created
	}
	f.reached = f.reached || f.gap == nil && !target.time.IsZero() && end.lastEvent.After(target.time)
	return f
}

// resetAfter returns a gap if the folder of the last log has a newer series with lower numbers, and otherwise nil.
func resetAfter(ctx context.Context, last *Log, all []*Log) *Gap {
	logs := append(sortedByNumber(lists.Where(all, func(l *Log) bool { return last.Follows(l) && l.Directory() == last.Directory() })), last)
	for i, l := range logs[:len(logs)-1] {
		if !l.mayPrecede(last) && logs[i+1].isFromBeforeReset(ctx, l) {
			return &Gap{Log: l.Name, Text: l.Name + " is newer than " + last.Name + ", so the logs were reset after the backup", Resumes: l.Created}
		}
	}
	return nil
}

// isFromBeforeReset reports whether a log is older than one with a lower number. A clock that was set back does not count.
func (l *Log) isFromBeforeReset(ctx context.Context, previous *Log) bool {
	return !previous.mayPrecede(l) && !previous.probe(ctx, math.MaxInt64).end.isRotationTo(l)
}

// laterLogs returns the logs that are named like that of the position, or like one after it.
func (b *Backup) laterLogs(all []*Log) []*Log {
	series, number := binlog.SplitName(b.Position.File)
	return lists.Where(all, func(l *Log) bool { return l.series == series && l.number >= number })
}

// sortedCopies orders logs by number. Of several copies, the nearest to the backup and the longest is first.
func sortedCopies(logs []*Log, b *Backup) []*Log {
	slices.SortStableFunc(logs, func(x, y *Log) int {
		nearness := cmp.Compare(sharedPrefix(y.Path, b.Path), sharedPrefix(x.Path, b.Path))
		return cmp.Or(cmp.Compare(x.number, y.number), nearness, cmp.Compare(y.storedSize, x.storedSize))
	})
	return logs
}

// maxCopies is how many logs of one name are tried.
const maxCopies = 16

func sharedPrefix(a, b string) (directories int) {
	for i := 0; i < min(len(a), len(b)) && a[i] == b[i]; i++ {
		if a[i] == '/' {
			directories++
		}
	}
	return directories
}

// continuesWith reports whether no transaction is missing before a log. A missing log without transactions is no gap.
func (f *follower) continuesWith(previous *Log, end ending, l *Log) bool {
	start := f.backup.Position
	switch {
	case previous == nil:
		return l.Name == start.File || start.GTIDs != "" && l.before.isAt(start.GTIDs)
	case end.isTruncated: // mariadb-binlog stops there
		return false
	case f.state != nil && l.before != nil:
		return maps.Equal(f.state, l.before) && (end.isRotationTo(l) || previous.mayPrecede(l))
	case l.number != previous.number+1:
		return false
	case end.isRotated: // without GTIDs, only the time tells the next log from another server's
		return end.isRotationTo(l) || l.Directory() == previous.Directory() && previous.mayPrecede(l)
	}
	return (end.isClosed || end.isInUse) && previous.mayPrecede(l)
}

// isRotationTo reports whether a log was started when the one before it was closed.
func (e ending) isRotationTo(next *Log) bool {
	return e.isRotated && next.Created.Sub(e.lastEvent).Abs() <= 2*time.Second
}

// mayPrecede is false if the other log is older, despite its higher number. An archive keeps such logs after RESET MASTER.
func (l *Log) mayPrecede(next *Log) bool {
	return next.Created.IsZero() || !next.Created.Before(l.Created)
}

func (f *follower) gapBefore(previous *Log, end ending, next *Log, first int64) *Gap {
	g := &Gap{Resumes: next.Created}
	if previous != nil {
		first = previous.number + 1
	}
	g.Log, g.Text = missingLogs(first, next)
	switch {
	case previous != nil && (end.isTruncated || !end.isClosed && first == next.number):
		g.Log = previous.Name
		g.Text = fmt.Sprintf("%s ends early, at byte %d", previous.Name, end.offset)
	case first == next.number && next.Created.IsZero():
		g.Text = next.Name + " is damaged at its beginning"
	case first == next.number:
		g.Text = next.Name + " does not continue " + prose.If(next.before != nil, "the GTIDs of ") + "the log before it"
	}
	return g
}

func missingLogs(first int64, next *Log) (name, text string) {
	name = fmt.Sprintf("%s.%06d", next.series, first)
	if first+1 == next.number {
		return name, name + " is missing"
	}
	return name, fmt.Sprintf("%s to %06d are missing", name, next.number-1)
}

// walk adds the transactions of one log. In the backup's own log, those before its position only prove that it is the right log.
func (f *follower) walk(ctx context.Context, l *Log, hasStart bool) ending {
	start := f.backup.Position
	f.state = maps.Clone(l.before)
	isForeign := false
	isBeforeStart := hasStart
	arrive := func() {
		isBeforeStart = false
		isForeign = start.GTIDs != "" && !f.state.isAt(start.GTIDs) || f.set != nil && !f.set.includes(l.previous)
	}
	end, err := l.walk(ctx, func(x transaction) bool {
		if isBeforeStart && x.end > start.Offset {
			arrive()
			isForeign = isForeign || x.start < start.Offset
		}
		isForeign = isForeign || !isBeforeStart && f.contains(x)
		if x.hasGTID && f.state != nil {
			f.state[x.gtid.Domain] = x.gtid
		}
		return isBeforeStart || !isForeign && f.add(l, x)
	})
	if isBeforeStart && end.offset >= start.Offset {
		arrive()
	}
	gap := &Gap{Log: l.Name, IsEncrypted: end.isEncrypted}
	switch {
	case f.reached:
	case end.isEncrypted:
		gap.Text = l.Name + " is encrypted, so only a server with its key can read it"
	case err != nil:
		gap.Text = fmt.Sprintf("%s cannot be read (%s)", l.Name, err)
	case end.isDamaged:
		gap.Text = fmt.Sprintf("%s is damaged at byte %d", l.Name, end.offset)
	case isForeign, isBeforeStart && end.isClosed:
		gap.Text = fmt.Sprintf("%s does not match the position of %s, so it is another server's log", l.Name, f.backup.Name)
	}
	if gap.Text != "" {
		f.gap = gap
	}
	return end
}

// add reports whether the walk goes on.
func (f *follower) add(l *Log, x transaction) bool {
	order, isPlaced := f.target.compareTransaction(l, x)
	if isPlaced && order > 0 {
		f.reached = true
		return false
	}
	r := &f.seen
	if len(r.Logs) == 0 {
		r.Start = x.start
		r.first = x.time
	}
	if len(r.Logs) == 0 || r.Logs[len(r.Logs)-1] != l {
		r.Logs = append(r.Logs, l)
	}
	if x.database.name != "" {
		r.databases = append(r.databases, x.database)
	}
	f.replayed.add(x)
	r.Transactions++
	r.End = mariabackup.LogPosition{File: l.Name, Offset: x.end}
	r.last = x
	if x.xid > 0 {
		f.written[author{stream{x.gtid.Domain, x.source.UUID}, x.gtid.Server}] = max(x.gtid.Sequence, uint64(x.source.Number))
	}
	if x.time.After(r.Time) {
		r.Time = x.time
	}
	switch {
	case x.xid == 0:
		r.WithoutSeqno++
	case r.Seqno > 0 && x.xid > r.Seqno:
		r.Unlogged += x.xid - r.Seqno - 1 - min(r.WithoutSeqno, x.xid-r.Seqno-1)
		r.Seqno = x.xid
		r.WithoutSeqno = 0
	default: // written without Galera, or in another history
		r.Seqno = 0
	}
	if isPlaced && (f.target.seqno == 0 || r.Seqno > 0) {
		f.accepted = *r
		maps.Copy(f.acceptedState, f.state)
		f.reached = order == 0
	}
	return !f.reached
}

// Describe says how far a replay reaches: "seqno 1,345", or else its GTID or its log position.
func (r *Replay) Describe() string {
	if r.Seqno > 0 && r.WithoutSeqno == 0 {
		return prose.Seqno(r.Seqno)
	}
	return describePosition(r.End)
}

func describePosition(p mariabackup.LogPosition) string {
	switch {
	case p.GTIDs != "":
		return "GTID " + p.GTIDs
	case p.File != "":
		return fmt.Sprintf("%s:%d", p.File, p.Offset)
	}
	return ""
}
