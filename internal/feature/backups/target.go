package backups

import (
	"cmp"
	"errors"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/parse/binlog"
)

// A Target is the last moment that a restore includes. The zero value is the newest that the files reach.
type Target struct {
	Text string // as it was typed

	time   time.Time
	seqno  uint64
	gtid   *binlog.GTID
	source binlog.SourceGTID // of MySQL; see of
	series string            // of a log position
	number int64
	offset int64
}

var (
	gtidSyntax  = regexp.MustCompile(`^(\d{1,10})-(\d{1,10})-(\d{1,19})$`)
	dateSyntax  = regexp.MustCompile(`^\d{4}-\d\d-\d\d$`)
	timeSyntax  = regexp.MustCompile(`^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d)(:\d\d)? ?(Z|UTC|[+-]\d\d(?::?\d\d)?)?$`)
	seqnoSyntax = regexp.MustCompile(`^(?:([0-9a-f-]{36}):(?:1-)?)?([1-9][\d,]*)$`)
)

// ParseTarget reads a time, a seqno, a GTID or FILE:OFFSET. A time needs a zone, unless local is UTC.
func ParseTarget(text string, local *time.Location) (Target, error) {
	text = strings.TrimSpace(text)
	t := Target{Text: text}
	var err error
	file, offset, _ := strings.Cut(text, ":")
	if m := timeSyntax.FindStringSubmatch(text); m != nil {
		t.time, err = parseTime(m[1]+" "+m[2]+m[3]+":00"[len(m[3]):], m[4], local)
	} else if dateSyntax.MatchString(text) {
		err = errors.New("add the time of day, as in '" + text + " 23:59:59Z'")
	} else if m := seqnoSyntax.FindStringSubmatch(text); m != nil {
		t.seqno, err = strconv.ParseUint(strings.ReplaceAll(m[2], ",", ""), 10, 63)
		t.source = binlog.SourceGTID{UUID: m[1], Number: int64(t.seqno)}
	} else if g, ok := parseGTID(text); ok {
		t.gtid = &g
	} else if t.series, t.number = binlog.SplitName(file); t.number >= 0 && offset != "" {
		t.offset, err = strconv.ParseInt(offset, 10, 64)
	} else if text != "" {
		err = errors.New("expected a time ('2026-03-14 09:30:00Z'), a seqno, a GTID (0-1-4711 or UUID:4711) or a log position (mysql-bin.000042:1234)")
	}
	return t, err
}

func parseTime(clock, zone string, local *time.Location) (time.Time, error) {
	t, err := time.Parse(time.DateTime, clock)
	if _, offset := t.In(local).Zone(); err != nil || slices.Contains([]string{"Z", "UTC"}, zone) || zone == "" && offset == 0 {
		return t, err
	}
	if zone == "" {
		return t, errors.New("add the time zone: Z for UTC, in which lastwrite prints times, or " + t.In(local).Format("-07:00") + " for local time")
	}
	t, err = time.Parse(time.DateTime+"-0700", clock+(strings.ReplaceAll(zone, ":", "") + "00")[:5])
	return t.UTC(), err
}

func parseGTID(text string) (binlog.GTID, bool) {
	m := gtidSyntax.FindStringSubmatch(text)
	if m == nil {
		return binlog.GTID{}, false
	}
	domain, domainErr := strconv.ParseUint(m[1], 10, 32)
	server, serverErr := strconv.ParseUint(m[2], 10, 32)
	sequence, err := strconv.ParseUint(m[3], 10, 64)
	return binlog.GTID{Domain: uint32(domain), Server: uint32(server), Sequence: sequence}, errors.Join(domainErr, serverErr, err) == nil
}

// IsSet reports whether the user chose a target.
func (t *Target) IsSet() bool { return t.Text != "" }

// IsPosition reports whether the target is a place in a log. Any other includes the transaction that it names.
func (t *Target) IsPosition() bool { return t.series != "" }

func (t *Target) isIn(l *Log) bool { return l.series == t.series && l.number == t.number }

// of returns what the target means for a backup: UUID:NUMBER is a seqno for Galera, and a GTID for MySQL.
func (t *Target) of(b *Backup) *Target {
	if t.source.UUID == "" || b.StatedGTIDs() == "" || b.isOfGalera() {
		return t
	}
	return &Target{Text: t.Text, source: t.source}
}

// compareBackup orders a backup and the target. ok is false if the backup has no position of the target's kind.
func (t *Target) compareBackup(b *Backup) (order int, ok bool) {
	switch t = t.of(b); {
	case !t.IsSet():
		return -1, true
	case !t.time.IsZero():
		return t.compareTime(b.Time), b.HasTime
	case t.seqno > 0:
		return cmp.Compare(b.Verdict.Seqno, t.seqno), b.Verdict.HasSeqno
	case t.source.UUID != "":
		set := parseGTIDSet(b.StatedGTIDs())
		if own := set[t.source.UUID]; len(own) > 0 {
			return cmp.Compare(own[len(own)-1].last, t.source.Number), true
		}
		return -1, set != nil
	case t.gtid != nil:
		for text := range strings.SplitSeq(b.Position.GTIDs, ",") {
			if g, ok := parseGTID(text); ok && g.Domain == t.gtid.Domain {
				if g.Server != t.gtid.Server && g.Sequence == t.gtid.Sequence { // see compareTransaction
					return -1, true
				}
				return cmp.Compare(g.Sequence, t.gtid.Sequence), true
			}
		}
		return 0, false
	}
	series, number := binlog.SplitName(b.Position.File)
	return t.comparePosition(number, b.Position.Offset), series == t.series && !b.placement.missesTarget
}

// compareTransaction orders a transaction and the target. ok is false if it cannot be placed.
func (t *Target) compareTransaction(l *Log, x transaction) (order int, ok bool) {
	switch {
	case !t.IsSet():
		return -1, true
	case !t.time.IsZero():
		return t.compareTime(x.time), true
	case t.seqno > 0:
		return cmp.Compare(x.xid, t.seqno), x.xid > 0
	case t.source.UUID != "":
		return cmp.Compare(x.source.Number, t.source.Number), x.source.UUID == t.source.UUID
	case t.gtid != nil: // a local statement on a replica takes a number that its source uses later
		isComparable := x.gtid.Server == t.gtid.Server || x.gtid.Sequence < t.gtid.Sequence
		return cmp.Compare(x.gtid.Sequence, t.gtid.Sequence), x.hasGTID && x.gtid.Domain == t.gtid.Domain && isComparable
	}
	return t.comparePosition(l.number, x.end), true
}

// compareTime never returns 0, because more may have happened in the same second.
func (t *Target) compareTime(when time.Time) int {
	if when.After(t.time) {
		return 1
	}
	return -1
}

func (t *Target) comparePosition(number, offset int64) int {
	return cmp.Or(cmp.Compare(number, t.number), cmp.Compare(offset, t.offset))
}
