package logs

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
)

// A Target is the last moment that a restore includes. The zero value is the newest that the files reach.
type Target struct {
	Text string // as it was typed

	Time  time.Time // zero unless it is a time or the end
	Seqno uint64

	gtid   *binlog.GTID
	source binlog.SourceGTID // of MySQL; see For
	series string            // of a log position
	number int64
	offset int64
}

// ParseTarget reads the value of --until; see ParseMoment.
func ParseTarget(text string, local *time.Location) (Target, error) {
	t := Target{Text: strings.TrimSpace(text)}
	if !t.IsSet() {
		return t, nil
	}
	if t.IsEnd() { // every transaction is earlier
		t.Time = time.Date(9999, time.January, 1, 0, 0, 0, 0, time.UTC)
		return t, nil
	}
	if day, _ := ParseMoment(text, time.UTC); day.Length > time.Minute { // the next call returns any error
		return t, errors.New("add the time of day, as in '" + t.Text[:len(time.DateOnly)] + " 23:59:59Z'")
	}

	m, err := ParseMoment(text, local)
	if errors.Is(err, ErrNoMoment) {
		err = errors.New("expected a time ('2026-03-14 09:30:00Z'), a seqno, a GTID (0-1-4711 or UUID:4711), " +
			"a log position (mysql-bin.000042:1234), or end")
	}
	if m.Position.Log != "" {
		return TargetAt(m.Position), err
	}
	t.Time, t.Seqno, t.gtid = m.Time, m.Number, m.GTID
	t.source = binlog.SourceGTID{UUID: m.UUID, Number: int64(m.Number)}
	return t, err
}

// TargetAt returns the target for a position.
func TargetAt(end Offset) Target {
	t := Target{Text: end.String(), offset: end.Bytes}
	t.series, t.number = splitName(end.Log)
	return t
}

// IsSet reports whether the user chose a target.
func (t *Target) IsSet() bool { return t.Text != "" }

// IsEnd reports whether the target is the end of the logs. No Point counts as having reached it.
func (t *Target) IsEnd() bool { return strings.EqualFold(t.Text, "end") }

// Second returns the last second that the target includes. It is zero unless the target is a time.
func (t *Target) Second() time.Time {
	if t.IsEnd() {
		return time.Time{}
	}
	return t.Time.Truncate(time.Second)
}

// IsPosition reports whether the target is a place in a log. Any other includes the transaction that it names.
func (t *Target) IsPosition() bool { return t.series != "" }

// IsIn reports whether the target is a position in a log of that name.
func (t *Target) IsIn(l *Log) bool { return l.series == t.series && l.number == t.number }

// IsAt reports whether the target is that very position.
func (t *Target) IsAt(o Offset) bool {
	series, number := splitName(o.Log)
	return series == t.series && t.comparePosition(number, o.Bytes) == 0
}

// For returns what the target means after a start: UUID:NUMBER is a seqno for Galera, and a GTID for MySQL.
func (t *Target) For(s *Start) *Target {
	if t.source.UUID == "" || s.Set == "" || s.IsOfGalera {
		return t
	}
	return &Target{Text: t.Text, source: t.source}
}

// CompareStart orders a start and a target that is no time. ok is false if the start has no position of the target's kind.
func (t *Target) CompareStart(s *Start) (order int, ok bool) {
	switch t = t.For(s); {
	case !t.IsSet():
		return -1, true
	case t.Seqno > 0:
		return cmp.Compare(s.Seqno, t.Seqno), s.HasSeqno
	case t.source.UUID != "":
		set := binlog.ParseGTIDSet(s.Set)
		if own := set[t.source.UUID]; len(own) > 0 {
			return cmp.Compare(own[len(own)-1].Last, t.source.Number), true
		}
		return -1, set != nil
	case t.gtid != nil:
		return t.compareGTIDs(s.Position.GTIDs)
	}
	series, number := splitName(s.Position.File)
	return t.comparePosition(number, s.Position.Offset), series == t.series
}

// compareGTIDs takes the first of a list that is in the domain of the target.
func (t *Target) compareGTIDs(list string) (order int, ok bool) {
	for text := range strings.SplitSeq(list, ",") {
		g, ok := binlog.ParseGTIDText(text)
		switch {
		case !ok || g.Domain != t.gtid.Domain:
		case g.Server != t.gtid.Server && g.Sequence == t.gtid.Sequence: // see compareTransaction
			return -1, true
		default:
			return cmp.Compare(g.Sequence, t.gtid.Sequence), true
		}
	}
	return 0, false
}

// ProbeIn reads up to the position of the target, in a run that has its log.
func (t *Target) ProbeIn(ctx context.Context, r Run) *Probe {
	return r.furthest(ctx, t.number).Probe(ctx, t.offset)
}

// IsPastEnd reports whether the target is a position after the end of its log, which it returns. A replay in the run has ended at last.
func (t *Target) IsPastEnd(ctx context.Context, r Run, last Offset, isReached bool) (endOfLog int64, isPast bool) {
	if !slices.ContainsFunc(r, t.IsIn) || t.IsAt(last) {
		return 0, false
	}

	// The copy of an open log may only be too old.
	end := t.ProbeIn(ctx, r).end
	return end.offset, end.offset < t.offset && (end.isClosed || isReached)
}

// IsGTIDOfMariaDB reports whether the target has the form 0-1-4711.
func (t *Target) IsGTIDOfMariaDB() bool { return t.gtid != nil }

// OtherRunWith returns a run that may have the GTID of MariaDB that a target names, besides the one with an index. It is nil if none may.
func (s *Sequence) OtherRunWith(ctx context.Context, t *Target, own int) Run {
	g := t.gtid
	for i, other := range s.Runs {
		// The latest run is the present, so it may be meant even if it has no log from that time.
		isBefore := i < own && other[0].State[g.Domain].Sequence >= g.Sequence
		isPast := i < own && s.Runs[own].IsLive()
		if i != own && !isBefore && !isPast && other.End(ctx).Reach[stream{domain: g.Domain}] >= g.Sequence {
			return other
		}
	}
	return nil
}

// compareTransaction orders a transaction and the target. ok is false if it cannot be placed.
func (t *Target) compareTransaction(l *Log, x Transaction) (order int, ok bool) {
	switch {
	case !t.IsSet():
		return -1, true
	case !t.Time.IsZero():
		return t.CompareTime(x.Time), true
	case t.Seqno > 0:
		return cmp.Compare(x.XID, t.Seqno), x.XID > 0
	case t.source.UUID != "":
		return cmp.Compare(x.Source.Number, t.source.Number), x.Source.UUID == t.source.UUID
	case t.gtid != nil: // a local statement on a replica takes a number that its source uses later
		isComparable := x.GTID.Server == t.gtid.Server || x.GTID.Sequence < t.gtid.Sequence
		return cmp.Compare(x.GTID.Sequence, t.gtid.Sequence), x.HasGTID && x.GTID.Domain == t.gtid.Domain && isComparable
	}
	return t.comparePosition(l.number, x.End), true
}

// CompareTime never returns 0, because more may have happened in the same second.
func (t *Target) CompareTime(when time.Time) int {
	if when.After(t.Time) {
		return 1
	}
	return -1
}

func (t *Target) comparePosition(number, offset int64) int {
	return cmp.Or(cmp.Compare(number, t.number), cmp.Compare(offset, t.offset))
}
