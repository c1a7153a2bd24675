package binlog

import (
	"encoding/binary"
	"errors"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// A GTIDState has the last GTID of each replication domain of MariaDB.
type GTIDState map[uint32]GTID

var gtidSyntax = regexp.MustCompile(`^(\d{1,10})-(\d{1,10})-(\d{1,19})$`)

// ParseGTIDText reads the form "0-1-4711".
func ParseGTIDText(text string) (GTID, bool) {
	m := gtidSyntax.FindStringSubmatch(text)
	if m == nil {
		return GTID{}, false
	}
	domain, domainErr := strconv.ParseUint(m[1], 10, 32)
	server, serverErr := strconv.ParseUint(m[2], 10, 32)
	sequence, err := strconv.ParseUint(m[3], 10, 64)
	return GTID{Domain: uint32(domain), Server: uint32(server), Sequence: sequence}, errors.Join(domainErr, serverErr, err) == nil
}

// ParseGTIDState reads a list with commas, and leaves out what is no GTID.
func ParseGTIDState(list string) GTIDState {
	state := GTIDState{}
	for text := range strings.SplitSeq(list, ",") {
		if g, ok := ParseGTIDText(text); ok {
			state[g.Domain] = g
		}
	}
	return state
}

// ParseGTIDList reads the state at the start of a log (type 163). The last entry of a domain is its latest
// (MariaDB/server sql/rpl_gtid.cc rpl_binlog_state::get_gtid_list).
func ParseGTIDList(body []byte) GTIDState {
	const countSize, entrySize = 4, 16
	if len(body) < countSize {
		return nil
	}
	state := GTIDState{}
	count := binary.LittleEndian.Uint32(body) & 0x0fffffff
	for rest := body[countSize:]; count > 0 && len(rest) >= entrySize; rest = rest[entrySize:] {
		g := GTID{Domain: binary.LittleEndian.Uint32(rest), Server: binary.LittleEndian.Uint32(rest[4:]), Sequence: binary.LittleEndian.Uint64(rest[8:])}
		state[g.Domain] = g
		count--
	}
	return state
}

func (s GTIDState) String() string {
	var texts []string
	for _, domain := range slices.Sorted(maps.Keys(s)) {
		texts = append(texts, s[domain].String())
	}
	return strings.Join(texts, ",")
}

// IsAt compares the state with a list of GTIDs in any order.
func (s GTIDState) IsAt(gtids string) bool {
	sorted := func(list string) []string { return slices.Sorted(strings.SplitSeq(list, ",")) }
	return s != nil && slices.Equal(sorted(s.String()), sorted(gtids))
}

// WithLater returns the later GTID of each domain. Without log_slave_updates, the state of a replica's log has only its own writes.
func (s GTIDState) WithLater(other GTIDState) GTIDState {
	later := GTIDState{}
	maps.Copy(later, s)
	for domain, g := range other {
		if g.Sequence > later[domain].Sequence {
			later[domain] = g
		}
	}
	return later
}

// Includes reports whether no domain of other is ahead.
func (s GTIDState) Includes(other GTIDState) bool { return maps.Equal(s.WithLater(other), s) }

// HasAllOf reports whether another state differs only by domains that it lacks. FLUSH BINARY LOGS DELETE_DOMAIN_ID drops those from the list
// of the log that it begins (MariaDB/server sql/log.cc MYSQL_BIN_LOG::rotate_and_purge).
func (s GTIDState) HasAllOf(other GTIDState) bool {
	for domain, g := range other {
		if s[domain] != g {
			return false
		}
	}
	return true
}

// IsOutrunBy reports whether other has a higher number of the same server in a domain.
func (s GTIDState) IsOutrunBy(other GTIDState) bool {
	for domain, g := range s {
		if other[domain].Server == g.Server && other[domain].Sequence > g.Sequence {
			return true
		}
	}
	return false
}

// HasServer reports whether a server has written the last transaction of a domain.
func (s GTIDState) HasServer(id uint32) bool {
	for _, g := range s {
		if g.Server == id {
			return true
		}
	}
	return false
}
