package manticore

import (
	"fmt"
	"maps"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/rank"
)

// node makes the member's node of a host's.
func (g *group) node(m *member) *analyze.Node {
	h := m.Host
	n := *h.Node
	n.Member = m.Member
	n.Identity = h.identity(m.View)
	n.Position = g.position(m)
	n.Ending = m.ending()
	n.Lacks = g.lagByTID(m)
	if g.wasOnlyReadEarlier(m) {
		n.Lacks = "synced (collected earlier)"
	}
	if s, ok := g.surviving(); ok && s.member == m {
		n.Lacks = "behind, but has " + prose.Count(s.count(), "extra transaction") + " in its gcache"
	}
	if g.verdict.Decided && m.lacksDocuments() && !slices.Contains(g.verdict.MostRecent, m.name()) {
		hasEarlierLife := len(h.tablesWhere(m.Tables, func(t *table) bool { return t.EarlierLife != "" })) > 0
		n.Lacks = prose.Either(hasEarlierLife, "has the binlog of a replaced table", "its tables lack documents")
	}
	n.Start = m.Start
	n.DespiteNewer = g.despiteNewer(m)
	n.DataBytes = h.BytesBelow(h.Data)
	n.Facts = g.facts(m)
	n.Names = h.names()
	n.Damage = slices.Clone(n.Damage)
	if m.State != nil {
		n.Damage = append(n.Damage, m.State.Damage...)
	}
	if m.View != nil {
		n.Damage = append(n.Damage, m.View.Damage...)
	}
	n.Picture = m.picture(n.Position)
	return &n
}

// lagByTID returns the lag of a member whose seqno does not show it, and "" for all others.
func (g *group) lagByTID(m *member) string {
	if !g.verdict.Decided || slices.Contains(g.maxima, m) || !slices.Contains(g.counted(), m) {
		return ""
	}
	best := g.member(g.verdict.Recommended)
	ahead, isAheadKnown := best.sum()
	own, isOwnKnown := m.sum()
	isComparable := isAheadKnown && isOwnKnown && !hasReplacedTable(m, best)
	isShownBySeqno := g.position(m).Bound != analyze.None && g.position(m).Index < g.position(best).Index
	if !isComparable || own >= ahead || isShownBySeqno {
		return ""
	}
	return prose.Count(ahead-own, "transaction") + " behind (by its tables)"
}

func (g *group) facts(m *member) *Facts {
	h := m.Host
	f := &Facts{Cluster: g.name, CleanStop: m.clean(), Server: h.Server.String(), Difference: map[string]int64{}}
	if h.Salvage != nil {
		for _, c := range h.Salvage.Clusters {
			f.Clusters = append(f.Clusters, ClusterFacts{c.Name, c.Path, c.Nodes, c.Tables, c.Epoch, c.SelfBootstrap})
		}
	}
	if s := m.State; s != nil {
		f.Grastate = &StateFacts{s.Version, s.UUID.String(), s.Seqno, rank.Int(s.SafeToBootstrap)}
	}
	if v := m.View; v != nil {
		f.Gvwstate = &ViewFacts{MyUUID: v.MyUUID.String(), ViewID: fmt.Sprintf("%d %s %d", v.Type, v.Representative, v.Seq), Bootstrap: v.Bootstrap}
		for _, x := range v.Members {
			f.Gvwstate.Members = append(f.Gvwstate.Members, x.UUID.String())
		}
	}
	if c := m.Cache; c != nil && c.Last > 0 {
		f.Gcache = &CacheFacts{c.UUID, c.First, c.Last}
	}
	if m.Memory != nil {
		f.SharedMemory = &MemoryFacts{m.Memory.Span.File, m.Memory.UUID, m.Memory.Seqno}
	}
	tables := m.Tables
	if len(tables) == 0 && m.Entry == nil {
		tables = slices.Sorted(maps.Keys(h.Tables))
	}
	for _, name := range tables {
		if t := h.Tables[name]; t != nil && t.Meta != nil {
			f.Tables = append(f.Tables, TableFacts{
				Name: name, TID: t.Start, MetaTID: t.Meta.TID, OnDisk: t.Whole, Documents: t.Meta.Documents,
				Chunks: len(t.Meta.Chunks), Served: t.Refused == "", AfterStart: h.servedDocuments(t), AfterRepair: h.recoverableDocuments(t),
			})
		}
	}
	f.Binlog = h.binlogFacts()
	for _, v := range g.votes(m) {
		f.Difference[v.Source] = v.K
	}
	if seqno, proven, _ := g.seqno(m); proven {
		f.Proven = &seqno
	}
	return f
}

// picture draws the seqnos of a member: what its tables hold, and what it
// received beyond that.
func (m *member) picture(p analyze.Position) []analyze.Stretch {
	var out []analyze.Stretch
	first := uint64(1)
	if p.Bound != analyze.None && p.Index > 0 {
		out = append(out, analyze.Stretch{Mark: analyze.MarkStored, First: 1, Last: p.Index, Label: "tables"})
		first = p.Index + 1
	}
	if c := m.Cache; c != nil && c.Last > 0 && c.UUID == m.UUID && uint64(c.Last) >= first {
		out = append(out, analyze.Stretch{Mark: analyze.MarkCache, First: max(first, uint64(c.First)), Last: uint64(c.Last), Label: path.Base(c.File)})
	}
	return out
}
