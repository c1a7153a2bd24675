package logline

import (
	"bytes"
	"time"
)

// A Stamp is a timestamp in a line. The zero value means that there is none.
type Stamp struct {
	Clock      time.Time     // as printed, labelled UTC; in the year 0 if it has no year
	Zone       time.Duration // east of UTC
	HasZone    bool
	Start, End int // within the line
}

// IsSet reports whether the line has a timestamp.
func (s Stamp) IsSet() bool { return s.End > 0 }

// UTC returns the time in UTC, or as printed if its zone is unknown.
func (s Stamp) UTC() time.Time { return s.Clock.Add(-s.Zone) }

// Second returns the time as printed, in the resolution that all logs have.
func (s Stamp) Second() time.Time { return s.Clock.Add(-time.Duration(s.Clock.Nanosecond())) }

// FirstStamp returns the first timestamp of a line, which is that of syslog or the journal if they wrote the line.
func FirstStamp(line []byte) Stamp {
	if stamp := syslogStamp(line, 0); stamp.IsSet() {
		return stamp
	}
	return DatedStamp(line)
}

// DatedStamp returns the first timestamp of a line that has a year, or else that of syslog.
func DatedStamp(line []byte) Stamp {
	if stamp := numericStamp(line); stamp.IsSet() {
		return stamp
	}
	if stamp := searchdStamp(line); stamp.IsSet() {
		return stamp
	}
	const yearLength = 4
	for start := 1; start+yearLength < len(line); start++ {
		skipped := bytes.IndexByte(line[start+yearLength:], '-')
		if skipped < 0 {
			break
		}
		start += skipped
		if stamp := numericStamp(line[start:]); stamp.IsSet() {
			stamp.Start, stamp.End = start, start+stamp.End
			return stamp
		}
	}
	return syslogStamp(line, 0)
}

// numericStamp parses a leading "2026-11-21 23:51:00", the same in the form of RFC 3339, or "261121 23:51:00".
func numericStamp(b []byte) Stamp {
	d := digits{b: b}
	var year, month, day int
	switch {
	case len(b) > 17 && b[4] == '-' && (b[10] == ' ' || b[10] == 'T'):
		year, month, day = d.number(4, '-'), d.number(2, '-'), d.number(2, b[10])
	case len(b) > 13 && b[6] == ' ':
		year, month, day = 2000+d.number(2, 0), d.number(2, 0), d.number(2, ' ')
	default:
		return Stamp{}
	}
	stamp := d.clock(year, month, day)
	if zone, ok := d.zone(); ok && !d.bad && stamp.IsSet() {
		stamp.Zone, stamp.HasZone, stamp.End = zone, true, d.at
	}
	return stamp
}

// syslogStamp parses a leading "Nov 21 23:51:00". Some locales write the month in lower case.
func syslogStamp(b []byte, year int) Stamp {
	if len(b) < len("Nov 1 23:51:00") || b[3] != ' ' {
		return Stamp{}
	}
	for month := time.January; month <= time.December; month++ {
		if bytes.EqualFold(b[:3], []byte(month.String()[:3])) {
			d := digits{b: b, at: len("Nov ")}
			day := d.upTo2(' ')
			return d.clock(year, int(month), day)
		}
	}
	return Stamp{}
}

// searchdStamp parses a leading "[Sat Nov 21 23:51:00.123 2026]".
func searchdStamp(b []byte) Stamp {
	const weekday = len("[Sat ")
	if len(b) < weekday || b[0] != '[' {
		return Stamp{}
	}
	d := digits{b: b, at: weekday + syslogStamp(b[weekday:], 0).End}
	d.skip(' ')
	stamp := syslogStamp(b[weekday:], d.number(4, ']'))
	if d.bad || !stamp.IsSet() {
		return Stamp{}
	}
	stamp.End = d.at
	return stamp
}

// clock reads the time of day, and combines it with a date.
func (d *digits) clock(year, month, day int) Stamp {
	hour, minute, second, nanos := d.upTo2(':'), d.number(2, ':'), d.number(2, 0), d.fraction()
	if d.bad || hour > 23 || minute > 59 || second > 60 {
		return Stamp{}
	}
	clock := time.Date(year, time.Month(month), day, hour, minute, min(second, 59), nanos, time.UTC)
	if int(clock.Month()) != month { // no such date
		return Stamp{}
	}
	return Stamp{Clock: clock, End: d.at}
}

// digits reads numbers of fixed width.
type digits struct {
	b   []byte
	at  int
	bad bool
}

// number reads n digits and the byte after them, unless that is 0.
func (d *digits) number(n int, behind byte) int {
	if d.at+n > len(d.b) {
		d.bad = true
		return 0
	}
	out := 0
	for _, c := range d.b[d.at : d.at+n] {
		if c < '0' || c > '9' {
			d.bad = true
			return 0
		}
		out = out*10 + int(c-'0')
	}
	d.at += n
	d.skip(behind)
	return out
}

func (d *digits) skip(c byte) {
	switch {
	case c == 0:
	case d.at < len(d.b) && d.b[d.at] == c:
		d.at++
	default:
		d.bad = true
	}
}

// upTo2 reads one or two digits, which may be padded with a blank.
func (d *digits) upTo2(behind byte) int {
	if d.at < len(d.b) && d.b[d.at] == ' ' {
		d.at++
	}
	if d.at+1 < len(d.b) && d.b[d.at+1] == behind {
		return d.number(1, behind)
	}
	return d.number(2, behind)
}

// fraction reads up to nine digits after a point.
func (d *digits) fraction() int {
	if d.at >= len(d.b) || d.b[d.at] != '.' {
		return 0
	}
	out, unit := 0, int(time.Second)
	for d.at++; d.at < len(d.b) && d.b[d.at] >= '0' && d.b[d.at] <= '9'; d.at++ {
		unit /= 10
		out += unit * int(d.b[d.at]-'0')
	}
	return out
}

// zone reads Z, +hh:mm or +hhmm.
func (d *digits) zone() (offset time.Duration, ok bool) {
	if d.at >= len(d.b) {
		return 0, false
	}
	sign := time.Duration(1)
	switch d.b[d.at] {
	case 'Z':
		d.at++
		return 0, true
	case '-':
		sign = -1
	case '+':
	default:
		return 0, false
	}
	d.at++
	hours := d.number(2, 0)
	if d.at < len(d.b) && d.b[d.at] == ':' {
		d.at++
	}
	return sign * (time.Duration(hours)*time.Hour + time.Duration(d.number(2, 0))*time.Minute), true
}
