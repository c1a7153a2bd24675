package backups

import (
	"cmp"
	"context"
	"encoding/binary"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
)

// A gtidSet has MySQL's transactions by the UUID of their source, in ascending intervals that do not touch.
type gtidSet map[string][]interval

type interval struct{ first, last int64 }

// parseGTIDSet reads the form "UUID:1-5:7,UUID:1". It returns nil for any other, such as one with tags.
func parseGTIDSet(text string) gtidSet {
	const uuidLength = 36
	set := gtidSet{}
	for part := range strings.SplitSeq(strings.ToLower(text), ",") {
		uuid, intervals, _ := strings.Cut(strings.TrimSpace(part), ":")
		for numbers := range strings.SplitSeq(intervals, ":") {
			from, to, _ := strings.Cut(numbers, "-")
			first, errFirst := strconv.ParseUint(from, 10, 62)
			last, errLast := strconv.ParseUint(cmp.Or(to, from), 10, 62)
			if len(uuid) != uuidLength || errFirst != nil || errLast != nil || first > last {
				return nil
			}
			set.add(uuid, interval{int64(first), int64(last)})
		}
	}
	return set
}

// parsePreviousGTIDs reads the set at the start of a log (mysql/mysql-server sql/rpl_gtid_set.cc Gtid_set::encode).
// It returns nil for the encoding with tags, which marks the number of sources.
func parsePreviousGTIDs(body []byte) gtidSet {
	const numberSize, uuidSize = 8, 16
	if len(body) < numberSize {
		return nil
	}
	set := gtidSet{}
	rest := body[numberSize:]
	for range binary.LittleEndian.Uint64(body) {
		if len(rest) < uuidSize+numberSize {
			return nil
		}
		uuid := parse.UUID([uuidSize]byte(rest))
		count := binary.LittleEndian.Uint64(rest[uuidSize:])
		rest = rest[uuidSize+numberSize:]

		for range count {
			if len(rest) < 2*numberSize {
				return nil
			}
			first, end := int64(binary.LittleEndian.Uint64(rest)), int64(binary.LittleEndian.Uint64(rest[numberSize:]))
			if first < 1 || end <= first {
				return nil
			}
			set.add(uuid, interval{first, end - 1})
			rest = rest[2*numberSize:]
		}
	}
	return set
}

func (s gtidSet) clone() gtidSet {
	cloned := maps.Clone(s)
	for uuid, intervals := range cloned {
		cloned[uuid] = slices.Clone(intervals)
	}
	return cloned
}

func (s gtidSet) add(uuid string, added interval) {
	all := s[uuid]
	from, _ := slices.BinarySearchFunc(all, added.first-1, func(i interval, n int64) int { return cmp.Compare(i.last, n) })
	to := from
	for ; to < len(all) && all[to].first <= added.last+1; to++ {
		added = interval{min(added.first, all[to].first), max(added.last, all[to].last)}
	}
	s[uuid] = slices.Replace(all, from, to, added)
}

func (s gtidSet) covers(uuid string, part interval) bool {
	return slices.ContainsFunc(s[uuid], func(i interval) bool { return i.first <= part.first && part.last <= i.last })
}

func (s gtidSet) has(g binlog.SourceGTID) bool { return s.covers(g.UUID, interval{g.Number, g.Number}) }

func (s gtidSet) includes(other gtidSet) bool {
	for uuid, intervals := range other {
		if slices.ContainsFunc(intervals, func(i interval) bool { return !s.covers(uuid, i) }) {
			return false
		}
	}
	return true
}

// endOf returns the offset before which the logs have the transactions of a set, and after which this log has none of them.
func (l *Log) endOf(ctx context.Context, set gtidSet) (offset int64, ok bool) {
	logged := gtidSet{}
	maps.Copy(logged, l.previous.clone())

	var next *transaction
	isMixed := false
	end, err := l.walk(ctx, func(x transaction) bool {
		switch isIn := set.has(x.source); {
		case isIn && next != nil:
			isMixed = true
		case isIn:
			logged.add(x.source.UUID, interval{x.source.Number, x.source.Number})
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
		if stated := set[uuid]; len(stated) == 0 || stated[len(stated)-1].last != intervals[len(intervals)-1].last {
			return 0, false
		}
	}
	if next == nil {
		return end.offset, len(logged) > 0
	}
	continuesSet := set.has(binlog.SourceGTID{UUID: next.source.UUID, Number: next.source.Number - 1})
	return next.start, len(logged) > 0 || continuesSet // else it may be any server's first log
}
