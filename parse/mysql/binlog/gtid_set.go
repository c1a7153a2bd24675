package binlog

import (
	"cmp"
	"encoding/binary"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/parse"
)

// A GTIDSet has MySQL's transactions by the UUID of their source, in ascending intervals that do not touch.
type GTIDSet map[string][]Interval

// An Interval is consecutive numbers of one source, with both bounds.
type Interval struct{ First, Last int64 }

// ParseGTIDSet reads the form "UUID:1-5:7,UUID:1". It returns nil for any other, such as one with tags.
func ParseGTIDSet(text string) GTIDSet {
	const uuidLength = 36
	set := GTIDSet{}
	for part := range strings.SplitSeq(strings.ToLower(text), ",") {
		uuid, intervals, _ := strings.Cut(strings.TrimSpace(part), ":")
		for numbers := range strings.SplitSeq(intervals, ":") {
			from, to, _ := strings.Cut(numbers, "-")
			first, errFirst := strconv.ParseUint(from, 10, 62)
			last, errLast := strconv.ParseUint(cmp.Or(to, from), 10, 62)
			if len(uuid) != uuidLength || errFirst != nil || errLast != nil || first > last {
				return nil
			}
			set.add(uuid, Interval{int64(first), int64(last)})
		}
	}
	return set
}

// ParsePreviousGTIDs reads the set at the start of a log (mysql/mysql-server sql/rpl_gtid_set.cc Gtid_set::encode).
// It returns nil for the encoding with tags, which marks the number of sources.
func ParsePreviousGTIDs(body []byte) GTIDSet {
	const numberSize, uuidSize = 8, 16
	if len(body) < numberSize {
		return nil
	}
	set := GTIDSet{}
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
			set.add(uuid, Interval{first, end - 1})
			rest = rest[2*numberSize:]
		}
	}
	return set
}

// Clone returns an independent copy, nil for nil.
func (s GTIDSet) Clone() GTIDSet {
	cloned := maps.Clone(s)
	for uuid, intervals := range cloned {
		cloned[uuid] = slices.Clone(intervals)
	}
	return cloned
}

// Add puts a transaction into the set, which must not be nil.
func (s GTIDSet) Add(g SourceGTID) { s.add(g.UUID, Interval{g.Number, g.Number}) }

func (s GTIDSet) add(uuid string, added Interval) {
	all := s[uuid]
	from, _ := slices.BinarySearchFunc(all, added.First-1, func(i Interval, n int64) int { return cmp.Compare(i.Last, n) })
	to := from
	for ; to < len(all) && all[to].First <= added.Last+1; to++ {
		added = Interval{min(added.First, all[to].First), max(added.Last, all[to].Last)}
	}
	s[uuid] = slices.Replace(all, from, to, added)
}

func (s GTIDSet) covers(uuid string, part Interval) bool {
	return slices.ContainsFunc(s[uuid], func(i Interval) bool { return i.First <= part.First && part.Last <= i.Last })
}

// Has reports whether a transaction is in the set.
func (s GTIDSet) Has(g SourceGTID) bool { return s.covers(g.UUID, Interval{g.Number, g.Number}) }

// Includes reports whether the set has all transactions of another.
func (s GTIDSet) Includes(other GTIDSet) bool {
	for uuid, intervals := range other {
		if slices.ContainsFunc(intervals, func(i Interval) bool { return !s.covers(uuid, i) }) {
			return false
		}
	}
	return true
}
