package logs

import (
	"cmp"
	"errors"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
)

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
	if err != nil || SeriesOf(file) == "" {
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
