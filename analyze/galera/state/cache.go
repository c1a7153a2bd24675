package state

import (
	"fmt"
	"strconv"

	"github.com/lastwrite/lastwrite/analyze"
)

// Serves returns the lowest seqno that the node's cache can send after a start
// with its position: the provider cuts off what lies beyond the position, and
// drops the whole cache when that ends before it (gcache/src/GCache_seqno.cpp
// seqno_reset).
func (m *Model) Serves(position uint64) uint64 {
	c := m.Cache
	if !m.CacheFits() || c.First == 0 {
		return position + 1
	}

	// With gcache.recover=no, every start empties the cache (measured with MariaDB 11.8).
	if recovers := m.Layout.Server.Provider.GCacheRecover; recovers.Set && !recovers.V && !m.IsUp() {
		return position + 1
	}

	// A running donor drops nothing. Its position passes the end of the cache only because that was read first.
	if c.First <= position && (position <= c.Last || m.IsUp()) {
		return max(c.First, m.reportedCacheStart())
	}
	return position + 1
}

// reportedCacheStart returns the lowest seqno that a running server says it can send, 0 if it has not said so.
// Its file can still have older write sets, which the server has discarded (measured with MariaDB 11.8).
func (m *Model) reportedCacheStart() uint64 {
	facts := m.Node.Observed.Facts
	if facts == nil || facts.Reply == nil {
		return 0
	}

	// An empty cache reports -1, also as an unsigned number.
	seqno, err := strconv.ParseInt(facts.Reply.Values["wsrep_local_cached_downto"], 10, 64)
	if err != nil {
		return 0
	}
	return uint64(max(seqno, 0))
}

// CacheFits reports whether the node has a cache that is of the same history as
// its data.
func (m *Model) CacheFits() bool { return m.Cache != nil && m.Cache.UUID == m.UUID }

// SeqnoFlags returns the flags with which extract selects a range of seqnos.
func SeqnoFlags(first, last uint64) string { return fmt.Sprintf("--from %d --to %d", first, last) }

// ChangedTables returns the applications' tables whose rows some write sets of the cache change, each with the last such seqno.
func (m *Model) ChangedTables(isWanted func(seqno uint64) bool) map[analyze.Table]uint64 {
	latest := map[analyze.Table]uint64{}
	if m.Cache == nil || m.Cache.Activity == nil {
		return latest
	}

	m.Cache.Activity.Each(func(seqno, _ int64, tables []uint64) {
		if seqno <= 0 || !isWanted(uint64(seqno)) {
			return
		}
		for _, index := range tables {
			if t := m.Cache.Activity.Tables[index]; t.Database != "mysql" {
				table := analyze.Table{Database: t.Database, Name: t.Table}
				latest[table] = max(latest[table], uint64(seqno))
			}
		}
	})
	return latest
}
