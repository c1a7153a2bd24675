package manticore

import (
	"cmp"
	"io/fs"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/manticore/ondisk"
	"github.com/lastwrite/lastwrite/analyze/manticore/state"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/manticore"
)

// Lost is what one host has and another lacks, and where it is stored.
type Lost struct {
	FS     fs.FS
	Tables []LostTable
	Logs   []LostLog // in the order of their numbers

	WriteSets []LostWriteSets
	Clusters  []LostCluster // Tables and WriteSets, by cluster
}

// A LostCluster is what a host has of one cluster and another lacks.
type LostCluster struct {
	Name   string
	Metas  map[string]string // the file with the schema of each table
	Tables []LostTable
	// Suffix has the same transactions as Tables by their seqnos, nil if those are not known. Unlike
	// TIDs, it includes truncations, and is right after a fork that the binary logs no longer show.
	Suffix *LostWriteSets
	// Unapplied are the write sets that no table holds, nil if there are none.
	Unapplied *LostWriteSets
	// OpenStart says that the histories may have diverged before these transactions.
	OpenStart bool
	// MayOverlap says that the other host may have the first of these transactions too.
	MayOverlap bool
	// HasRival says that the other host may have transactions that are not part of this history.
	HasRival bool
	// FilesSeqno is that of an ALTER CLUSTER or a bulk import that the other host may lack, 0 if there is none. No TID counts it.
	FilesSeqno int64
	// Kept is the position of the cluster after the recovery, as long as no client has written to it.
	Kept KeptPosition
	// Descent is set if the history of one host began on tables of the other's.
	Descent *Descent
	// Overwritten is set if an SST has taken further transactions from the host, and left their binlogs.
	Overwritten *Overwritten
	// OtherHistory has, by the path of a binlog, the tables whose records there belong to another history with the same TIDs.
	OtherHistory map[string][]string
}

// A KeptPosition is that of the member that a cluster continues from.
type KeptPosition struct {
	UUID  string
	Seqno int64            // -1 if it is not known. A bootstrap then begins another history, at 0
	TIDs  map[string]int64 // without the tables whose TID is not known
}

// A LostTable is a range of TIDs of one table.
type LostTable struct {
	Name        string
	First, Last uint64
}

// A LostLog is a binary log.
type LostLog struct {
	Path string
	Log  *manticore.Log
}

// A LostWriteSets is a range of seqnos in a galera.cache.
type LostWriteSets struct {
	Path        string
	Index       *galera.Index
	First, Last int64
}

// LostOf returns the transactions of replicated tables that x has and y lacks. If y is
// nil, it returns those that the files of x hold and that a start of x does not serve.
func LostOf(x, y *analyze.Node) (*Lost, bool) {
	a, ok := x.Model.(*judged)
	b := a
	if ok && y != nil {
		b, ok = y.Model.(*judged)
	}
	if !ok {
		return nil, false
	}
	out := &Lost{FS: a.FS, Logs: lostLogs(a.Host)}
	for _, s := range a.in {
		c := s.lostTo(lists.First(b.in, func(o seat) bool { return o.g == s.g }).m)
		out.Clusters, out.Tables = append(out.Clusters, c), append(out.Tables, c.Tables...)
		if c.Unapplied != nil {
			out.WriteSets = append(out.WriteSets, *c.Unapplied)
		}
	}
	return out, true
}

func lostLogs(h *ondisk.Host) (logs []LostLog) {
	for _, l := range h.Logs {
		if !l.Missing && l.Log != nil && !l.HasEarlierLife { // its TIDs are ambiguous
			logs = append(logs, LostLog{l.Path, l.Log})
		}
	}
	return logs
}

func metaFiles(h *ondisk.Host) map[string]string {
	files := map[string]string{}
	for name, t := range h.Tables {
		if t.Meta != nil {
			files[name] = t.Meta.File
		}
	}
	return files
}

// lostTo returns what s has and other lacks. other is nil for a host that is not in the cluster.
func (s seat) lostTo(other *state.Member) LostCluster {
	m, c := s.m, LostCluster{Name: s.g.Name, Metas: metaFiles(s.m.Host)}
	if only, ok := s.g.Surviving(); ok && only.Member == m {
		c.Unapplied = &LostWriteSets{m.Cache.File, &m.Cache.Index, only.First, only.Last}
	}
	c.Kept = s.keptPosition(other)
	if other == nil {
		return c
	}
	if s.g.MayHaveOwnFiles(m, other) {
		c.FilesSeqno = m.Entry.FilesSeqno
	}
	c.Overwritten, c.OtherHistory = staleWrites(s.g, m, other), loggedTables(m.Host, true)
	for _, name := range m.Tables {
		if t := m.Host.Tables[name]; t != nil && counted(t) && s.firstLacking(other, name) <= t.Whole {
			c.Tables = append(c.Tables, LostTable{name, uint64(s.firstLacking(other, name)), uint64(t.Whole)})
		}
	}
	c.HasRival = !s.g.Relate(m, other).OK || s.g.Relate(m, other).MayHaveForked
	c.OpenStart = m.Member != "no" && !s.g.IsForkLocated(m, other)
	servesAll := other.Start.Discards == nil && len(other.Host.Unserved(m.Tables)) == 0
	if own, ok := s.g.Suffix(m, other); ok && (servesAll || s.g.Relate(m, other).Diverged) {
		c.Suffix = &LostWriteSets{Index: &galera.Index{}, First: own.First, Last: own.Last}
		if m.Cache != nil {
			c.Suffix.Path, c.Suffix.Index = m.Cache.File, m.Cache.Own
		}
		if c.Unapplied != nil && c.Unapplied.First > own.First {
			c.Suffix.Last = min(own.Last, c.Unapplied.First-1)
		}
		if m.MayHaveLostCacheEnd() && m.UUID == other.UUID { // the TIDs show how far the history goes on behind it
			c.Suffix.Last += max(0, leadInTIDs(s.g, m, other)-m.Applied(own.First, own.Last))
		}
	}
	if m.UUID != other.UUID && (c.OpenStart || s.g.Relate(m, other).Foreign) {
		c.widenToCache(m)
	}
	if c.HasRival && c.Unapplied == nil {
		c.Descent = descent(s.g, m, other)
	}
	return c
}

// keptPosition returns that of a member that the cluster continues from. What no start of s serves is added to the most advanced one.
func (s seat) keptPosition(other *state.Member) KeptPosition {
	if other == s.m && s.g.Verdict.Decided {
		other = s.g.Member(s.g.Verdict.Recommended)
	}
	kept := cmp.Or(other, s.m)

	seqno, isProven, _ := s.g.Seqno(kept)
	if exact, isExact := kept.Exact(false); isExact && (!isProven || kept.IsUp()) {
		seqno = exact
	}

	p := KeptPosition{UUID: kept.UUID, Seqno: seqno, TIDs: map[string]int64{}}
	for _, name := range state.Union(s.m.Tables, kept.Tables) {
		if tid, ok := kept.TID(name); ok {
			p.TIDs[name] = tid
		}
	}
	return p
}

// leadInTIDs counts the transactions that the tables of m have and those of another member of its history lack.
func leadInTIDs(g *state.Group, m, other *state.Member) (count int64) {
	for _, name := range m.Tables {
		count += max(0, m.Host.Held(name)-g.Alone(m, other, name)+1)
	}
	return count
}

// widenToCache selects all write sets since the member's last ALTER CLUSTER. The seqnos of two state UUIDs do
// not show where the histories parted, and a replay that starts too early still ends with the member's values.
func (c *LostCluster) widenToCache(m *state.Member) {
	last, known := m.LastSeqno()
	if !known || m.Cache == nil || m.Cache.UUID != m.UUID || c.Unapplied != nil {
		return
	}
	cached := last
	if m.IsUp() { // its position may have been read after its cache
		cached = min(last, m.Cache.LastOwn())
	}

	first := last + 1
	for e, ok := m.Cache.Own.Find(cached); ok && !m.Cache.IsAlter(e); e, ok = m.Cache.Own.Find(first - 1) {
		first = e.Seqno
	}
	if first <= last {
		c.Suffix, c.OpenStart, c.MayOverlap = &LostWriteSets{m.Cache.File, m.Cache.Own, first, last}, true, true
	}
}

// firstLacking returns the first TID of a table of s that other, which may be the same member, does not serve after a start.
func (s seat) firstLacking(other *state.Member, name string) int64 {
	t := other.Host.Tables[name]
	switch {
	case t == nil, !counted(t), t.Refused != "":
		return 1
	case other == s.m:
		return t.Start + 1
	case s.g.Relate(s.m, other).Foreign: // the TIDs do not compare
		return 1
	}
	return max(1, min(s.g.Alone(s.m, other, name), t.Start+1))
}
