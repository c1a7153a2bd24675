package logs

import (
	"cmp"
	"context"
	"maps"
	"time"

	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/mariabackup"
)

// EndOfSet returns the offset before which the logs have the transactions of a set, and after which this log has none of them.
func (l *Log) EndOfSet(ctx context.Context, set binlog.GTIDSet) (offset int64, ok bool) {
	logged := binlog.GTIDSet{}
	maps.Copy(logged, l.Set.Clone())

	var next *Transaction
	isMixed := false
	end, err := l.walk(ctx, func(x Transaction) bool {
		switch isIn := set.Has(x.Source); {
		case isIn && next != nil:
			isMixed = true
		case isIn:
			logged.Add(x.Source)
		case next == nil:
			next = &x
		}
		return !isMixed
	})
	if err != nil || isMixed {
		return 0, false
	}

	// The logs of a server that was itself restored lack the GTIDs that it was given (mysql/mysql-server sql/rpl_gtid_state.cc
	// Gtid_state::add_lost_gtids). So only the last number of each source in the logs has to agree.
	for uuid, intervals := range logged {
		if stated := set[uuid]; len(stated) == 0 || stated[len(stated)-1].Last != intervals[len(intervals)-1].Last {
			return 0, false
		}
	}
	if next == nil {
		return end.offset, len(logged) > 0
	}
	continuesSet := set.Has(binlog.SourceGTID{UUID: next.Source.UUID, Number: next.Source.Number - 1})
	return next.Start, len(logged) > 0 || continuesSet // else it may be any server's first log
}

// EndOfState returns the position at which each domain of a log has a wanted GTID of MariaDB, and the time of the transaction before it.
// The wanted state may have more domains.
func (l *Log) EndOfState(ctx context.Context, wanted binlog.GTIDState, s *Subject) (position mariabackup.LogPosition, last time.Time, ok bool) {
	state := maps.Clone(l.State)
	r := s.newRelation()
	var d digest
	see := func(e *binlog.Event) {
		if !r.hasOwn {
			d.add(e)
		}
	}

	end, err := l.walkEvents(ctx, see, func(x Transaction) bool {
		if !r.hasOwn {
			r.add(s, &d)
		}

		switch domain := x.GTID.Domain; {
		case position.Offset > 0:
		case state[domain] == wanted[domain]: // also a domain that is not wanted
			position.Offset = x.Start
		default:
			state[domain], last = x.GTID, x.Time
		}
		return position.Offset == 0 || !r.hasOwn
	})

	// Equal GTIDs are chance if the log is about other databases.
	ok = err == nil && len(state) > 0 && !r.isForeign()
	for domain, g := range state {
		ok = ok && g == wanted[domain]
	}
	return mariabackup.LogPosition{File: l.Name, Offset: cmp.Or(position.Offset, end.offset), GTIDs: state.String()}, last, ok
}

// PreferStated returns the stated position if only events that are no transaction lie between it and one that was found in the log.
func (l *Log) PreferStated(ctx context.Context, stated, found mariabackup.LogPosition) mariabackup.LogPosition {
	if stated.File != l.Name || stated.Offset >= found.Offset {
		return found
	}

	isEvent, skipsNothing := false, true
	_, _ = l.walkEvents(ctx, func(e *binlog.Event) { isEvent = isEvent || e.Offset == stated.Offset }, func(x Transaction) bool { // it was read before
		skipsNothing = x.End <= stated.Offset || x.Start >= found.Offset
		return x.End <= stated.Offset
	})
	if isEvent && skipsNothing {
		found.Offset = stated.Offset
	}
	return found
}

// A Reach has the highest transaction number of each domain of MariaDB, or of each source of MySQL.
type Reach map[stream]uint64

type stream struct {
	domain uint32
	uuid   string
}

// ReachOf takes the GTIDs of both products.
func ReachOf(state binlog.GTIDState, set binlog.GTIDSet) Reach {
	r := Reach{}
	for domain, g := range state {
		r[stream{domain: domain}] = g.Sequence
	}
	for uuid, intervals := range set {
		r[stream{uuid: uuid}] = uint64(intervals[len(intervals)-1].Last)
	}
	return r
}

func (r Reach) add(x Transaction) {
	if x.HasGTID {
		r[stream{domain: x.GTID.Domain}] = x.GTID.Sequence
	} else if key := (stream{uuid: x.Source.UUID}); key.uuid != "" {
		r[key] = max(r[key], uint64(x.Source.Number))
	}
}

// Exceeds reports whether r has transactions that other lacks. It is false if they have nothing in common.
func (r Reach) Exceeds(other Reach) bool {
	isRelated, hasMore := false, false
	for key, number := range r {
		isRelated = isRelated || other[key] > 0
		hasMore = hasMore || number > other[key]
	}
	return isRelated && hasMore
}

// Covers reports whether r has all transactions of other, which has some.
func (r Reach) Covers(other Reach) bool {
	for key, number := range other {
		if number > r[key] {
			return false
		}
	}
	return len(other) > 0
}

// Merge adds the transactions of another reach.
func (r Reach) Merge(other Reach) {
	for key, number := range other {
		r[key] = max(r[key], number)
	}
}
