package backups

import (
	"cmp"
	"errors"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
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

// ParseTarget reads the value of --until; see ParseMoment.
func ParseTarget(text string, local *time.Location) (Target, error) {
	t := Target{Text: strings.TrimSpace(text)}
	if !t.IsSet() {
		return t, nil
	}
	if t.IsEnd() { // every transaction is earlier
		t.time = time.Date(9999, time.January, 1, 0, 0, 0, 0, time.UTC)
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
		return targetAt(m.Position), err
	}
	t.time, t.seqno, t.gtid = m.Time, m.Number, m.GTID
	t.source = binlog.SourceGTID{UUID: m.UUID, Number: int64(m.Number)}
	return t, err
}

func targetAt(end Offset) Target {
	t := Target{Text: end.String(), offset: end.Bytes}
	t.series, t.number = splitLogName(end.Log)
	return t
}

var innoDBLogName = regexp.MustCompile(`^binlog-(\d{6,10})\.ibb$`)

// splitLogName also takes the logs of binlog_storage_engine=innodb. They are not read, but a backup states its position in one.
func splitLogName(name string) (series string, number int64) {
	return binlog.SplitName(innoDBLogName.ReplaceAllString(name, "ibb.$1"))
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
	return t.time.Truncate(time.Second)
}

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
	case !t.time.IsZero() && !b.loggedTime.IsZero():
		return t.compareTime(b.loggedTime), true
	case !t.time.IsZero():
		return t.compareTime(b.Time.Latest()), b.HasTime
	case t.seqno > 0:
		return cmp.Compare(b.Verdict.Seqno, t.seqno), b.Verdict.HasSeqno
	case t.source.UUID != "":
		set := binlog.ParseGTIDSet(b.StatedGTIDs())
		if own := set[t.source.UUID]; len(own) > 0 {
			return cmp.Compare(own[len(own)-1].Last, t.source.Number), true
		}
		return -1, set != nil
	case t.gtid != nil:
		for text := range strings.SplitSeq(b.Position.GTIDs, ",") {
			if g, ok := binlog.ParseGTIDText(text); ok && g.Domain == t.gtid.Domain {
				if g.Server != t.gtid.Server && g.Sequence == t.gtid.Sequence { // see compareTransaction
					return -1, true
				}
				return cmp.Compare(g.Sequence, t.gtid.Sequence), true
			}
		}
		return 0, false
	}
	series, number := splitLogName(b.Position.File)
	return t.comparePosition(number, b.Position.Offset), series == t.series && !b.placement.missesTarget
}

// compareTransaction orders a transaction and the target. ok is false if it cannot be placed.
func (t *Target) compareTransaction(l *Log, x transaction) (order int, ok bool) {
	switch {
	case !t.IsSet():
		return -1, true
	case !t.time.IsZero():
		return t.compareTime(x.Time), true
	case t.seqno > 0:
		return cmp.Compare(x.XID, t.seqno), x.XID > 0
	case t.source.UUID != "":
		return cmp.Compare(x.Source.Number, t.source.Number), x.Source.UUID == t.source.UUID
	case t.gtid != nil: // a local statement on a replica takes a number that its source uses later
		isComparable := x.GTID.Server == t.gtid.Server || x.GTID.Sequence < t.gtid.Sequence
		return cmp.Compare(x.GTID.Sequence, t.gtid.Sequence), x.HasGTID && x.GTID.Domain == t.gtid.Domain && isComparable
	}
	return t.comparePosition(l.number, x.End), true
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

// A Moment is a time, a position or a transaction, as typed after --until, --from or --to.
type Moment struct {
	Time   time.Time
	Length time.Duration // of the day or the minute that the text names; 0 if it has seconds

	Position Offset
	Number   uint64       // a seqno, or the number in a GTID of MySQL
	UUID     string       // before Number, "" if there is none
	GTID     *binlog.GTID // of MariaDB
}

// ErrNoMoment means that a text has none of the forms. Each flag says which of them it takes.
var ErrNoMoment = errors.New("neither a time nor a position")

var (
	timeSyntax   = regexp.MustCompile(`^(\d{4}-\d\d-\d\d)(?:[T ](\d\d?:\d\d)(:\d\d(?:[.,]\d+)?)?)? ?(Z|UTC|[+-]\d\d(?::?\d\d)?)?$`)
	numberSyntax = regexp.MustCompile(`^(?:([[:xdigit:]-]{36}):(?:1-)?)?0*([1-9][\d,]*)$`)
)

// ParseMoment reads a time, a seqno, a GTID or LOG:OFFSET. A time needs a zone, unless local is UTC at that time.
func ParseMoment(text string, local *time.Location) (Moment, error) {
	text = strings.TrimSpace(text)
	if m := timeSyntax.FindStringSubmatch(text); m != nil {
		return parseTime(m[1], m[2], m[3], m[4], local)
	}
	if m := numberSyntax.FindStringSubmatch(text); m != nil {
		number, err := strconv.ParseUint(strings.ReplaceAll(m[2], ",", ""), 10, 62)
		return Moment{Number: number, UUID: strings.ToLower(m[1])}, err
	}
	if g, ok := binlog.ParseGTIDText(text); ok {
		return Moment{GTID: &g}, nil
	}

	file, digits, _ := strings.Cut(text, ":")
	offset, err := strconv.ParseUint(digits, 10, 63)
	if err != nil || SeriesOf(file) == "" && !innoDBLogName.MatchString(file) {
		return Moment{}, ErrNoMoment
	}
	return Moment{Position: Offset{file, int64(offset)}}, nil
}

func parseTime(day, minute, second, zone string, local *time.Location) (m Moment, err error) {
	if minute == "" {
		m.Length = 24 * time.Hour
	} else if second == "" {
		m.Length = time.Minute
	}

	offset := "+0000"
	if strings.ContainsAny(zone, "+-") {
		offset = (strings.ReplaceAll(zone, ":", "") + "00")[:len(offset)]
	}
	t, err := time.Parse(time.DateTime+"-0700", day+" "+cmp.Or(minute, "00:00")+cmp.Or(second, ":00")+offset)
	if err != nil {
		return Moment{}, errors.New("there is no such time")
	}

	// The user may have read the time in our output, which is in UTC, or on the wall.
	onWall := time.Date(t.Year(), t.Month(), t.Day(), t.Hour(), t.Minute(), t.Second(), t.Nanosecond(), local)
	if zone == "" && !onWall.Equal(t) {
		return Moment{}, errors.New("add the time zone: Z for UTC, in which lastwrite prints times, or " + onWall.Format("-07:00") + " for local time")
	}
	m.Time = t.UTC()
	return m, nil
}
