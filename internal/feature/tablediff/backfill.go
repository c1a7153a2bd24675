package tablediff

import (
	"bytes"
	"encoding/binary"
	"regexp"
	"slices"

	"github.com/twmb/murmur3"

	"github.com/lastwrite/lastwrite/internal/feature/tables"
	"github.com/lastwrite/lastwrite/internal/format/ddl"
)

// Galera replicates ALTER TABLE as a statement, before it runs. The event has the time in seconds, and the microseconds only if
// the statement has already used them (MariaDB sql/log_event_server.cc Query_log_event::write, Q_HRNOW).

// fractionalNow matches a default that is the time of the statement, with a fraction of a second.
var fractionalNow = regexp.MustCompile(`(?i)\b(current_timestamp|now|utc_timestamp|curtime|utc_time)\([1-6]\)`)

// A backfill divides the columns of a table for analyze.Backfill.
type backfill struct {
	added []tables.Column // each node has computed their values for the older rows
	times []tables.Column // those of added whose whole seconds are replicated
	rest  []tables.Column
}

func newBackfill(t *tables.Table, wasAdded func(tables.Column) bool) (b backfill) {
	codec := newCodec(t)
	for _, c := range codec.columns {
		isKey := slices.ContainsFunc(codec.key, func(k tables.Column) bool { return k.Name == c.Name })
		switch value := c.ComputedDefault(); {
		case isKey, value == "", !wasAdded(c): // rows with other keys are other rows, and an INSERT replicates its values
			b.rest = append(b.rest, c)
		case ddl.HasVolatileDefault(value):
			b.added = append(b.added, c)
		case fractionalNow.MatchString(value):
			b.added = append(b.added, c)
			b.times = append(b.times, c)
		default:
			b.rest = append(b.rest, c)
		}
	}
	return b
}

func (b backfill) hashCount() int {
	if len(b.added) == 0 {
		return 0
	}
	return 1 + len(b.added)
}

// appendHashes appends the hash of the replicated part of a row, and one for each added column.
func (b backfill) appendHashes(out []byte, row *tables.Row) ([]byte, error) {
	if len(b.added) == 0 {
		return out, nil
	}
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
		if dot := bytes.IndexByte(text[start:], '.'); dot >= 0 {
			text = text[:start+dot]
		}
	}

	rest := murmur3.Sum64(text[len(out):])
	return appendColumnHashes(binary.LittleEndian.AppendUint64(text[:len(out)], rest), rest, b.added, row)
}
