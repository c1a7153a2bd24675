package tablediff

import (
	"bytes"
	"encoding/binary"
	"regexp"
	"slices"
	"strconv"
	"time"

	"github.com/twmb/murmur3"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/rows/tables"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
)

// Galera replicates ALTER TABLE as a statement, before it runs. The event has the time in seconds, and the microseconds only if
// the statement has already used them (MariaDB sql/log_event_server.cc Query_log_event::write, Q_HRNOW).
// Nor does it have the time zone of the session, so each other node uses its own (measured with MariaDB 10.11).

// fractionalNow matches a default that is the time of the statement, with a fraction of a second.
var fractionalNow = regexp.MustCompile(`(?i)\b(current_timestamp|now|utc_timestamp|curtime|utc_time)\([1-6]\)`)

// A backfill divides the columns of a table for analyze.Backfill.
type backfill struct {
	added []tables.Column // each node has computed their values for the older rows
	times []tables.Column // those of added whose whole seconds are replicated
	rest  []tables.Column

	filled  [][]byte // for each of times, the whole seconds that InnoDB records for the older rows, or nil
	isZoned bool     // there are some
}

// newBackfill leaves the columns of the key in the rest, unless withKey is set.
func newBackfill(t *tables.Table, withKey bool, wasAdded func(tables.Column) bool) (b backfill) {
	codec := newCodec(t)
	for _, c := range codec.columns {
		isKey := slices.ContainsFunc(codec.key, func(k tables.Column) bool { return k.Name == c.Name })
		switch value := c.ComputedDefault(); {
		case isKey && !withKey, value == "", !wasAdded(c): // an INSERT replicates its values
			b.rest = append(b.rest, c)
		case ddl.HasVolatileDefault(value):
			b.added = append(b.added, c)
		case fractionalNow.MatchString(value):
			b.added = append(b.added, c)
			b.times = append(b.times, c)
			b.filled = append(b.filled, filledTime(t, c))
		default:
			b.rest = append(b.rest, c)
		}
	}
	b.isZoned = slices.ContainsFunc(b.filled, func(literal []byte) bool { return literal != nil })
	return b
}

func filledTime(t *tables.Table, c tables.Column) []byte {
	stored := t.InstantValue(c)
	if stored == nil {
		return nil
	}
	literal, _ := c.AppendSQL(nil, stored) // the scan reports an invalid value
	return wholeSeconds(literal)
}

func wholeSeconds(literal []byte) []byte {
	seconds, _, _ := bytes.Cut(literal, []byte("."))
	return seconds
}

// inQuarterHour returns the seconds since the last quarter of an hour, which are the same in all time zones, or -1 for anything but a time.
func inQuarterHour(literal []byte) int {
	literal = bytes.TrimRight(literal, "')")
	clock := literal[max(len(literal)-len("04:05"), 0):]
	t, err := time.Parse("04:05", string(clock))
	if err != nil {
		return -1
	}
	return t.Minute()%15*60 + t.Second()
}

func (b backfill) hashCount() int {
	if len(b.added) == 0 {
		return 0
	}
	if b.isZoned {
		return 2*(1+len(b.added)) + 1
	}
	return 1 + len(b.added)
}

// digests takes the sums of what appendHashes has appended.
func (b backfill) digests(sums []uint64) analyze.Backfill {
	d := analyze.Backfill{Rest: sums[0], Columns: byName(b.added, sums[1:])}
	if b.isZoned {
		zoned := sums[1+len(b.added):]
		d.Zoned = &analyze.ZonedBackfill{Rest: zoned[0], Columns: byName(b.added, zoned[1:]), Filled: zoned[len(zoned)-1]}
	}
	return d
}

// appendHashes appends hashCount hashes of a row.
func (b backfill) appendHashes(out []byte, row *tables.Row) (_ []byte, err error) {
	if len(b.added) == 0 {
		return out, nil
	}
	if out, err = b.appendDivided(out, row, false); err != nil || !b.isZoned {
		return out, err
	}

	start := len(out)
	if out, err = b.appendDivided(out, row, true); err != nil {
		return out, err
	}
	filled := binary.LittleEndian.Uint64(out[start:]) // the rest of the row keeps the time from being guessed
	for _, literal := range b.filled {
		filled = murmur3.SeedSum64(filled, literal)
	}
	return binary.LittleEndian.AppendUint64(out, filled), nil
}

// appendDivided appends the hash of the replicated part of a row, and one for each added column.
func (b backfill) appendDivided(out []byte, row *tables.Row, inAnyZone bool) ([]byte, error) {
	text, err := row.AppendSQL(out, b.rest)
	if err != nil {
		return out, err
	}

	// With the seconds, an UPDATE of such a column on one node remains a difference.
	for i := range b.times {
		start := len(text)
		if text, err = row.AppendSQL(text, b.times[i:i+1]); err != nil {
			return out, err
		}
		text = text[:start+len(wholeSeconds(text[start:]))]
		if !inAnyZone {
			continue
		}

		// A replicated UPDATE gives a row the filled time of its sender, so that of any zone can be on this node.
		if seconds := inQuarterHour(text[start:]); seconds >= 0 && seconds == inQuarterHour(b.filled[i]) {
			text = strconv.AppendInt(append(text[:start], '~'), int64(seconds), 10)
		}
	}

	rest := murmur3.Sum64(text[len(out):])
	return appendColumnHashes(binary.LittleEndian.AppendUint64(text[:len(out)], rest), rest, b.added, row)
}
