package state

import (
	"fmt"
	"maps"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/manticore/ondisk"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// Node makes the member's node of a host's.
func (g *Group) Node(m *Member) *analyze.Node {
	h := m.Host
	n := *h.Node
	n.Member = m.Member
	n.Identity = h.Identity(m.View)
	n.Position = g.Position(m)
	n.Ending = m.ending()
	n.Lacks = g.lagByTID(m)
	if g.wasOnlyReadEarlier(m) {
		n.Lacks = "synced (collected earlier)"
	}
	if s, ok := g.Surviving(); ok && s.Member == m {
		n.Lacks = "behind, but has " + prose.Count(s.Count(), "extra transaction") + " in its gcache"
	}
	if g.Verdict.Decided && m.LacksDocuments() && !slices.Contains(g.Verdict.MostRecent, m.NodeName()) {
		hasEarlierLife := len(h.TablesWhere(m.Tables, func(t *ondisk.Table) bool { return t.EarlierLife != "" })) > 0
		n.Lacks = prose.Either(hasEarlierLife, "has the binlog of a replaced table", "its tables lack documents")
	}
	n.Start = m.Start
	n.DespiteNewer = g.despiteNewer(m)
	n.DataBytes = h.BytesBelow(h.Data)
	n.Facts = g.facts(m)
	n.Names = h.Names()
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
func (g *Group) lagByTID(m *Member) string {
	if !g.Verdict.Decided || slices.Contains(g.Maxima, m) || !slices.Contains(g.Counted(), m) {
		return ""
	}
	best := g.Member(g.Verdict.Recommended)
	ahead, isAheadKnown := best.Sum()
	own, isOwnKnown := m.Sum()
	if last, hasSeqno := m.LastSeqno(); hasSeqno && m.UUID == best.UUID {
		ahead += best.CountImports(last+1, best.Revision().FilesSeqno)
	}

	isComparable := isAheadKnown && isOwnKnown && !HasReplacedTable(m, best)
	isShownBySeqno := g.Position(m).Bound != analyze.None && g.Position(m).Index < g.Position(best).Index
	if !isComparable || own >= ahead || isShownBySeqno {
		return ""
	}
	return prose.Count(ahead-own, "transaction") + " behind (by its tables)"
}

func (g *Group) facts(m *Member) *ondisk.Facts {
	h := m.Host
	f := &ondisk.Facts{Cluster: g.Name, CleanStop: m.Clean(), Server: h.Server.String(), Difference: map[string]int64{}}
	if h.Salvage != nil {
		for _, c := range h.Salvage.Clusters {
			f.Clusters = append(f.Clusters, ondisk.ClusterFacts{
				Name: c.Name, Path: c.Path, Nodes: c.Nodes, Indexes: c.Tables, Epoch: c.Epoch, FilesSeqno: c.FilesSeqno, SelfBootstrap: c.SelfBootstrap,
			})
		}
	}
	if s := m.State; s != nil {
		f.Grastate = &ondisk.StateFacts{Version: s.Version, UUID: s.UUID.String(), Seqno: s.Seqno, SafeToBootstrap: rank.Int(s.SafeToBootstrap)}
	}
	if v := m.View; v != nil {
		f.Gvwstate = &ondisk.ViewFacts{MyUUID: v.MyUUID.String(), ViewID: fmt.Sprintf("%d %s %d", v.Type, v.Representative, v.Seq), Bootstrap: v.Bootstrap}
		for _, x := range v.Members {
			f.Gvwstate.Members = append(f.Gvwstate.Members, x.UUID.String())
		}
	}
	if c := m.Cache; c != nil && c.Last > 0 {
		f.Gcache = &ondisk.CacheFacts{UUID: c.UUID, First: c.First, Last: c.Last}
	}
	if m.Memory != nil {
		f.SharedMemory = &ondisk.MemoryFacts{File: m.Memory.Span.File, UUID: m.Memory.UUID, Seqno: m.Memory.Seqno}
	}
	tables := m.Tables
	if len(tables) == 0 && m.Entry == nil {
		tables = slices.Sorted(maps.Keys(h.Tables))
	}
	for _, name := range tables {
		if t := h.Tables[name]; t != nil && t.Meta != nil {
			f.Tables = append(f.Tables, ondisk.TableFacts{
				Name: name, TID: t.Start, MetaTID: t.Meta.TID, OnDisk: t.Whole, Documents: t.Meta.Documents,
				Chunks: len(t.Meta.Chunks), Served: t.Refused == "", AfterStart: h.ServedDocuments(t), AfterRepair: h.RecoverableDocuments(t),
			})
		}
	}
	f.Binlog = h.BinlogFacts()
	for _, v := range g.votes(m) {
		f.Difference[v.Source] = v.K
	}
	if seqno, proven, _ := g.Seqno(m); proven {
		f.Proven = &seqno
	}
	return f
}

// picture draws the seqnos of a member: what its tables hold, and what it
// received beyond that.
func (m *Member) picture(p analyze.Position) []analyze.Stretch {
	var out []analyze.Stretch
	first := uint64(1)
	if p.Bound != analyze.None && p.Index > 0 {
		out = append(out, analyze.Stretch{Mark: analyze.MarkStored, First: 1, Last: p.Index, Label: "tables"})
		first = p.Index + 1
	}
	if c := m.Cache; c != nil && c.UUID == m.UUID && uint64(c.LastOwn()) >= max(first, 1) {
		from, to := c.OwnRun()
		out = append(out, analyze.Stretch{Mark: analyze.MarkCache, First: max(first, uint64(from)), Last: uint64(to), Label: path.Base(c.File)})
	}
	return out
}
