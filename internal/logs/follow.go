package logs

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/mariabackup"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// A Start is the point from which a replay continues: the end of a backup.
type Start struct {
	Name     string // of the backup, for messages
	Position mariabackup.LogPosition
	OwnLog   *Log // has the position, if the server of the backup has written it; else nil

	State binlog.GTIDState // of MariaDB
	Set   string           // of MySQL

	IsOfGalera bool
	Seqno      uint64
	HasSeqno   bool

	// Lacks is nil if the backup has everything. With EndsAtLack, the server would stop at the first unmet need, so the replay ends there.
	Lacks      func(Need) bool
	EndsAtLack bool
	AfterLack  string // the advice for that end
}

// A Course is how far the logs lead from a start.
type Course struct {
	Replay  Replay
	Gap     *Gap // ends the replay; nil if the logs or the target do
	Reached bool // the target

	// These include transactions after the replay that cannot be placed against the target.
	Reach     Reach
	Writes    Writes
	Sightings []Sighting // only with Start.Lacks and a decoder
}

// Writes has the number of each server's last transaction with rows.
type Writes map[author]uint64

// An author is a server in the GTIDs of MariaDB or MySQL.
type author struct {
	stream
	serverID uint32
}

// Exceed reports whether rows were changed in a transaction that the others lack.
func (w Writes) Exceed(others Writes) bool {
	for key, number := range w {
		if number > others[key] {
			return true
		}
	}
	return false
}

// A follower walks from a start through the logs.
type follower struct {
	target               *Target
	start                *Start
	seen                 Replay // includes transactions that cannot be placed against the target yet
	accepted             Replay
	state                binlog.GTIDState
	set                  binlog.GTIDSet // of the backup
	replayed             Reach
	acceptedState        binlog.GTIDState
	stops, acceptedStops binlog.GTIDState // see Replay.StopGTIDs
	written              Writes
	reached              bool // the target
	gap                  *Gap

	decoder  *rowlog.DecoderCheck // nil unless the server's decoder and client are to replay the transactions
	obstacle *Gap                 // what it has found since the last transaction
	needs    *needFinder          // nil without a decoder, or if the backup has everything
}

// Follow reads a run from a start, up to the target or the first gap. It also ends before the first transaction in which decoder,
// unless it is nil, finds an obstacle.
func Follow(ctx context.Context, start *Start, run Run, target *Target, decoder *rowlog.DecoderCheck) Course {
	f := &follower{start: start, target: target.For(start), decoder: decoder, set: binlog.ParseGTIDSet(start.Set)}
	f.replayed, f.written, f.acceptedState = Reach{}, Writes{}, binlog.GTIDState{}
	f.stops, f.acceptedStops = binlog.GTIDState{}, binlog.GTIDState{}
	if start.HasSeqno {
		f.seen.Seqno = start.Seqno
	}
	f.accepted = f.seen
	if decoder != nil && start.Lacks != nil {
		f.needs = newNeedFinder(start.Lacks)
	}

	_, number := splitName(start.Position.File)
	var previous *Log
	var end ending
	for l := range run.from(ctx, number) {
		if f.gap = f.gapBefore(ctx, previous, l); f.gap != nil {
			break
		}

		previous = l
		end = f.walk(ctx, l, l.number == number)
		if slices.Contains(f.accepted.Logs, l) {
			f.accepted.EndsInOpenLog = end.isInUse
		}
		if f.reached || f.gap != nil {
			break
		}
	}
	f.accepted.End.GTIDs, f.accepted.StopGTIDs = f.acceptedState.String(), f.acceptedStops.String()

	isTruncated := previous != nil && end.isTruncated && !end.isInUse // mariadb-binlog --raw clears that flag, and writes whole events
	if f.gap == nil && !f.reached && isTruncated {
		f.gap = &Gap{Log: previous.Name, Text: fmt.Sprintf("%s is truncated at byte %d", previous.Name, end.offset)}
	}
	if f.gap != nil && f.gap.Resumes.IsZero() && previous != nil {
		if next := lists.First(run, func(l *Log) bool { return l.number > previous.number && l.HasHeader }); next != nil {
			f.gap.Resumes = next.Created
		}
	}

	f.reached = f.reached || f.gap == nil && !target.Time.IsZero() && end.lastEvent.After(target.Time)
	return Course{Replay: f.accepted, Gap: f.gap, Reached: f.reached, Reach: f.replayed, Writes: f.written, Sightings: f.needs.sightings()}
}

// gapBefore returns nil if no transaction is missing before a log. previous is nil for the first one.
func (f *follower) gapBefore(ctx context.Context, previous, l *Log) *Gap {
	if previous != nil {
		return previous.gapBefore(ctx, l)
	}

	start := f.start.Position
	if l.Name == start.File || start.GTIDs != "" && l.State.IsAt(start.GTIDs) {
		return nil
	}
	_, number := splitName(start.File)
	return gapFrom(number, l)
}

// walk adds the transactions of one log. In the backup's own log, those before its position only prove that it is the right log.
func (f *follower) walk(ctx context.Context, l *Log, hasStart bool) ending {
	start := f.start.Position
	f.state = maps.Clone(l.State)
	isForeign := false
	isBeforeStart := hasStart
	arrive := func() {
		isBeforeStart = false
		isForeign = start.GTIDs != "" && !f.state.IsAt(start.GTIDs) || f.set != nil && !f.set.Includes(l.Set)
	}
	d, inspect := f.inspection(l, hasStart)
	end, err := l.walkWith(ctx, d, inspect, func(x Transaction) bool {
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
		gap.Text = fmt.Sprintf("%s does not match the position of %s, so it is another server's log", l.Name, f.start.Name)
	}
	if gap.Text != "" {
		f.gap = gap
	} else if f.obstacle != nil && !f.obstacle.IsLimit && !f.reached { // changes are missing, although no transaction follows
		f.gap = f.obstacle
	}
	return end
}

// add reports whether the walk goes on.
func (f *follower) add(l *Log, x Transaction) bool {
	order, isPlaced := f.target.compareTransaction(l, x)
	if isPlaced && order > 0 {
		f.reached = true
		return false
	}
	if f.gap = cmp.Or(f.obstacle, f.addStop(l, x)); f.gap != nil {
		return false
	}
	if f.gap = f.addNeeds(x); f.gap != nil {
		return false
	}

	r := &f.seen
	if f.decoder != nil {
		r.Filters = f.decoder.Filters
	}
	if len(r.Logs) == 0 {
		r.Start = x.Start
		r.FirstTime = x.Time
	}
	if len(r.Logs) == 0 || r.Logs[len(r.Logs)-1] != l {
		r.Logs = append(r.Logs, l)
	}
	if x.database.Name != "" {
		r.Databases = append(r.Databases, x.database)
	}
	r.addNeighbours(l.container.neighboursOf(x.Start))
	r.followLoad(x)
	f.replayed.add(x)
	r.Transactions++
	r.End = mariabackup.LogPosition{File: l.Name, Offset: x.End}
	r.Last = x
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
	if isPlaced && (f.target.Seqno == 0 || r.Seqno > 0) {
		f.accepted = *r
		maps.Copy(f.acceptedState, f.state)
		maps.Copy(f.acceptedStops, f.stops)
		f.reached = order == 0
	}
	return !f.reached
}

// addNeeds returns nil unless the replay has to end before a transaction.
func (f *follower) addNeeds(x Transaction) *Gap {
	if f.needs == nil || len(f.needs.unmet) == 0 {
		return nil
	}

	unmet := f.needs.unmet
	f.needs.unmet = nil
	f.seen.Unmet = append(f.seen.Unmet, unmet...)
	if !f.start.EndsAtLack {
		return nil
	}
	f.accepted.Unmet = unmet
	return unmet[0].gapBefore(x, f.start.Name, f.start.AfterLack)
}

// addStop returns nil unless the decoder cannot be told to stop after a transaction. It ends a domain at the first number that is not
// below the stop (MariaDB/server sql/rpl_gtid.cc Window_gtid_event_filter::exclude), and without gtid_strict_mode numbers may go back.
func (f *follower) addStop(l *Log, x Transaction) *Gap {
	if f.decoder == nil || !l.format.isOneStream || f.obstacle != nil {
		return nil
	}
	if last, isKnown := f.stops[x.GTID.Domain]; isKnown && x.GTID.Sequence <= last.Sequence {
		text := fmt.Sprintf("%s cannot be replayed safely: GTID %s follows %s, and mariadb-binlog selects in such a log only by ascending GTIDs",
			l.Name, x.GTID, last)
		return &Gap{Log: l.Name, Text: text, IsLimit: true, IsUnsupported: true}
	}
	f.stops[x.GTID.Domain] = x.GTID
	return nil
}

// contains reports whether the GTIDs of a backup include a transaction that follows its position. It must not be applied twice.
func (f *follower) contains(x Transaction) bool {
	if !x.HasGTID {
		return f.set.Has(x.Source)
	}

	// What a server writes after the position in its own log is new, whatever numbers gtid_slave_pos has kept.
	if own := f.start.OwnLog; own != nil && x.GTID.Server == own.ServerID {
		return false
	}

	// In a domain of the position itself, numbers may go back: gtid_strict_mode is off by default.
	_, isLogged := f.state[x.GTID.Domain]
	last := f.start.State[x.GTID.Domain]
	return f.state != nil && !isLogged && x.GTID.Server == last.Server && x.GTID.Sequence <= last.Sequence
}

// inspection returns how a walk has to read a log to find its first obstacle after the position of the backup.
func (f *follower) inspection(l *Log, hasStart bool) (depth, func(*binlog.Event)) {
	f.obstacle = nil // the last log has ended inside that transaction
	if f.decoder == nil {
		return noBodies, func(*binlog.Event) {}
	}

	f.decoder.IsMySQL = l.State == nil
	return statementBodies, func(e *binlog.Event) {
		if f.obstacle == nil && (!hasStart || e.Offset >= f.start.Position.Offset) {
			f.obstacle = l.obstacleIn(e, f.decoder)
			if f.needs != nil {
				f.needs.add(l, e)
			}
		}
	}
}

// obstacleIn returns nil if the server's decoder and client can replay an event.
func (l *Log) obstacleIn(e *binlog.Event, decoder *rowlog.DecoderCheck) *Gap {
	if e.Type == binlog.IncidentType { // the decoder prints a syntax error for it
		return &Gap{Log: l.Name, Text: fmt.Sprintf("the server has logged that changes are missing, in %s at byte %d", l.Name, e.Offset)}
	}
	o := decoder.Check(e)
	if o == nil {
		return nil
	}

	object := DescribeObject(o.Object)
	text := fmt.Sprintf("%s cannot be replayed safely: at byte %d%s it has %s", l.Name, e.Offset, prose.If(object != "", ", for %s,", object), o.Event)
	return &Gap{Log: l.Name, Text: text, IsLimit: true, IsUnsupported: true, Names: NamesOf(o.Object)}
}
