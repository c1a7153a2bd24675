package backups

import (
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/mariabackup"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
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

	filtered      *ddl.Place // see rowlog.DecoderCheck
	first         time.Time  // of the first transaction
	last          transaction
	databases     []databaseChange
	announced     uint64 // seqnos that a load of lastwrite is still to leave out of the log
	endsInOpenLog bool   // its server may still be writing to the last log
}

// A follower walks from a backup through the logs.
type follower struct {
	target        *Target
	backup        *Backup
	run           logRun
	seen          Replay // includes transactions that cannot be placed against the target yet
	accepted      Replay
	state         binlog.GTIDState
	set           binlog.GTIDSet // of the backup
	replayed      reach
	acceptedState binlog.GTIDState
	written       map[author]uint64 // the number of each server's last transaction with rows
	reached       bool              // the target
	gap           *Gap

	decoder  *rowlog.DecoderCheck // nil unless the server's decoder and client are to replay the transactions
	obstacle *Gap                 // what it has found since the last transaction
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

// follow reads a run from the position of a backup, up to the target or the first gap.
func follow(ctx context.Context, b *Backup, run logRun, target *Target) *follower {
	return followChecked(ctx, b, run, target, nil)
}

// followChecked also ends before the first transaction in which decoder, unless it is nil, finds an obstacle.
func followChecked(ctx context.Context, b *Backup, run logRun, target *Target, decoder *rowlog.DecoderCheck) *follower {
	f := &follower{backup: b, run: run, set: binlog.ParseGTIDSet(b.origin.set), replayed: reach{}, acceptedState: binlog.GTIDState{}, written: map[author]uint64{}}
	f.decoder = decoder
	f.target = target.of(b)
	if b.Verdict.HasSeqno {
		f.seen.Seqno = b.Verdict.Seqno
	}
	f.accepted = f.seen

	_, number := binlog.SplitName(b.Position.File)
	var previous *Log
	var end ending
	for l := range run.from(ctx, number) {
		if f.gap = f.gapBefore(ctx, previous, l); f.gap != nil {
			break
		}

		previous = l
		end = f.walk(ctx, l, l.number == number)
		if slices.Contains(f.accepted.Logs, l) {
			f.accepted.endsInOpenLog = end.isInUse
		}
		if f.reached || f.gap != nil {
			break
		}
	}
	f.accepted.End.GTIDs = f.acceptedState.String()

	isTruncated := previous != nil && end.isTruncated && !end.isInUse // mariadb-binlog --raw clears that flag, and writes whole events
	if f.gap == nil && !f.reached && isTruncated {
		f.gap = &Gap{Log: previous.Name, Text: fmt.Sprintf("%s is truncated at byte %d", previous.Name, end.offset)}
	}
	if f.gap != nil && f.gap.Resumes.IsZero() && previous != nil {
		if next := lists.First(run, func(l *Log) bool { return l.number > previous.number && l.hasHeader }); next != nil {
			f.gap.Resumes = next.Created
		}
	}

	f.reached = f.reached || f.gap == nil && !target.time.IsZero() && end.lastEvent.After(target.time)
	return f
}

// gapBefore returns nil if no transaction is missing before a log. previous is nil for the first one.
func (f *follower) gapBefore(ctx context.Context, previous, l *Log) *Gap {
	if previous != nil {
		return previous.gapBefore(ctx, l)
	}

	start := f.backup.Position
	if l.Name == start.File || start.GTIDs != "" && l.before.IsAt(start.GTIDs) {
		return nil
	}
	_, number := binlog.SplitName(start.File)
	return gapFrom(number, l)
}

// walk adds the transactions of one log. In the backup's own log, those before its position only prove that it is the right log.
func (f *follower) walk(ctx context.Context, l *Log, hasStart bool) ending {
	start := f.backup.Position
	f.state = maps.Clone(l.before)
	isForeign := false
	isBeforeStart := hasStart
	arrive := func() {
		isBeforeStart = false
		isForeign = start.GTIDs != "" && !f.state.IsAt(start.GTIDs) || f.set != nil && !f.set.Includes(l.previous)
	}
	options, inspect := f.inspection(l, hasStart)
	end, err := l.walkWith(ctx, options, inspect, func(x transaction) bool {
		if isBeforeStart && x.End > start.Offset {
			arrive()
			isForeign = isForeign || x.Start < start.Offset
		}
		isForeign = isForeign || !isBeforeStart && f.contains(x)
		if x.HasGTID && f.state != nil {
			f.state[x.GTID.Domain] = x.GTID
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
	case l.limit != nil:
		gap.Text, gap.IsLimit = l.describeLimit(), true
	case err != nil:
		gap.Text = fmt.Sprintf("%s cannot be read (%s)", l.Name, err)
	case end.isDamaged:
		gap.Text = fmt.Sprintf("%s is damaged at byte %d", l.Name, end.offset)
	case isForeign, isBeforeStart && end.isClosed:
		gap.Text = fmt.Sprintf("%s does not match the position of %s, so it is another server's log", l.Name, f.backup.Name)
	}
	if gap.Text != "" {
		f.gap = gap
	} else if f.obstacle != nil && !f.obstacle.IsLimit && !f.reached { // changes are missing, although no transaction follows
		f.gap = f.obstacle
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
	if f.obstacle != nil {
		f.gap = f.obstacle
		return false
	}

	r := &f.seen
	if f.decoder != nil {
		r.filtered = f.decoder.Filtered
	}
	if len(r.Logs) == 0 {
		r.Start = x.Start
		r.first = x.Time
	}
	if len(r.Logs) == 0 || r.Logs[len(r.Logs)-1] != l {
		r.Logs = append(r.Logs, l)
	}
	if x.database.name != "" {
		r.databases = append(r.databases, x.database)
	}
	r.followLoad(x)
	f.replayed.add(x)
	r.Transactions++
	r.End = mariabackup.LogPosition{File: l.Name, Offset: x.End}
	r.last = x
	if x.XID > 0 {
		f.written[author{stream{x.GTID.Domain, x.Source.UUID}, x.GTID.Server}] = max(x.GTID.Sequence, uint64(x.Source.Number))
	}
	if x.Time.After(r.Time) {
		r.Time = x.Time
	}
	switch {
	case x.XID == 0:
		r.WithoutSeqno++
	case r.Seqno > 0 && x.XID > r.Seqno:
		r.countUnlogged(x.XID - r.Seqno - 1 - min(r.WithoutSeqno, x.XID-r.Seqno-1))
		r.Seqno = x.XID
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

// The load of an undo creates its procedures and triggers without logging them, but Galera gives each a seqno. So it first logs
// their number. Otherwise those seqnos would look like writes of other nodes that the log lacks.

// AnnounceUnlogged returns that statement, for a table of the load.
func AnnounceUnlogged(table string, statements int) string {
	return fmt.Sprintf("ALTER TABLE %s COMMENT 'lastwrite_unlogged_%d'", table, statements)
}

var announcement = regexp.MustCompile(`ALTER TABLE lastwrite_[0-9a-f]{8}_work\.\w+ COMMENT 'lastwrite_unlogged_(\d{1,3})'$`)

// announcedBy returns the number in such a statement, and 0 for any other query event.
func announcedBy(e *binlog.Event) uint64 {
	const longest = 120
	m := announcement.FindSubmatch(e.Body[max(0, len(e.Body)-longest):])
	if m == nil {
		return 0
	}
	n, _ := strconv.ParseUint(string(m[1]), 10, 64) // it has only digits
	return n
}

// countUnlogged takes the seqnos that are missing before a transaction.
func (r *Replay) countUnlogged(missing uint64) {
	explained := min(r.announced, missing)
	r.announced -= explained
	r.Unlogged += missing - explained
}

// followLoad keeps an announcement until its load has ended. What is left then must not excuse later gaps.
func (r *Replay) followLoad(x transaction) {
	r.announced += x.announced
	if x.database.isDropped && strings.HasPrefix(x.database.name, "lastwrite_") && strings.HasSuffix(x.database.name, "_work") {
		r.announced = 0
	}
}
