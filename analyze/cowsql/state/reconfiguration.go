package state

import (
	"path"
	"slices"
	"strconv"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/cowsql"
	"github.com/lastwrite/lastwrite/parse/cowsql/hostlayout"
)

// A Reconfiguration is a recovery entry at the end of a log that changes members, addresses or roles. It is no part
// of the node's position, because it has no data. But it may state the members that the operator intends.
type Reconfiguration struct {
	ondisk.ConfigurationAt
	before *cowsql.Configuration // the last one with which the server has run
}

// PendingReconfiguration returns the reconfiguration with which the server has not run yet, nil if there is none.
func (m *Model) PendingReconfiguration() *Reconfiguration {
	all := m.Log.Configurations()
	if len(all) == 0 {
		return nil
	}
	last := all[len(all)-1]
	if last.Index <= m.Log.End || last.Damage != nil {
		return nil
	}

	_, before := m.lastRunConfiguration()
	if before == nil || ondisk.ServersChanged(*before, last.Configuration) == 0 {
		return nil
	}
	return &Reconfiguration{last, before}
}

// RepeatedConfiguration returns a recovery entry at the end of the log that changes no member, and with which the member
// can start: it hides no entry of a peer. repair writes such entries. It is nil if there is none.
func (g *Register) RepeatedConfiguration(m *Member) *Reconfiguration {
	all := m.Log.Configurations()
	if len(all) == 0 || m.PendingReconfiguration() != nil || g.ReferenceReconfiguration() != nil {
		return nil
	}
	last := all[len(all)-1]
	if last.Index != m.Log.End+1 || last.Index != m.Log.Last || last.Damage != nil {
		return nil
	}

	// The vendors' tools write term 1, in which a leader may have had other entries. repair takes a term that none has used.
	base := m.NewestSnapshot()
	followsImport := base != nil && base.IsImported() && base.Index == m.Log.End && base.Term == last.Term
	if last.Term <= 1 || !followsImport && last.Term <= m.Node.Position.Term {
		return nil
	}

	// Its term would win an election against a member that did not get the repaired directory.
	if slices.ContainsFunc(g.Members, func(o *Member) bool {
		entry, _, ok := o.Log.At(last.Index)
		hasEntry := ok && entry.Term == last.Term && entry.Type == cowsql.Change
		return o.TakesPart() && !o.IsSpare() && !hasEntry
	}) {
		return nil
	}
	return &Reconfiguration{last, &last.Configuration}
}

// lastRunConfiguration returns the newest configuration before the recovery entries at the end of the log.
func (m *Model) lastRunConfiguration() (uint64, *cowsql.Configuration) {
	hasRun := func(c ondisk.ConfigurationAt, _ *cowsql.Configuration) bool { return c.Index <= m.Log.End }
	return m.latest(m.NewestSnapshot(), hasRun)
}

// Moved returns the servers that keep their IDs, with their new addresses.
func (r *Reconfiguration) Moved() []cowsql.Server {
	return ondisk.MovedServers(*r.before, r.Configuration)
}

// LeftOut returns the servers whose IDs it drops.
func (r *Reconfiguration) LeftOut() []cowsql.Server {
	return lists.Where(r.before.Servers, func(s cowsql.Server) bool {
		_, isKept := ServerOf(&r.Configuration, s.ID)
		return !isKept
	})
}

// isOnlyRemoval reports whether every server that it lists was a member at that address before.
func (r *Reconfiguration) isOnlyRemoval() bool {
	return len(r.Moved()) == 0 && r.before.HasAll(r.Configuration)
}

// hasOldAddress reports whether the application's own files still have the address that r takes from the node.
func (m *Model) hasOldAddress(r *Reconfiguration) bool {
	id, own := m.Layout.Identity()
	old, _ := ServerOf(r.before, id)
	isMoved := slices.ContainsFunc(r.Moved(), func(s cowsql.Server) bool { return s.ID == id })
	return isMoved && own.Address == old.Address
}

// isPreparedFor reports whether the application's own files have the node's ID and address as c does, and list no
// address outside c.
func (m *Model) isPreparedFor(c *cowsql.Configuration) bool {
	id, own := m.Layout.Identity()
	s, isListed := ServerOf(c, id)
	if !isListed || s.Address != own.Address {
		return false
	}
	return !slices.ContainsFunc(m.Layout.listed(), func(n hostlayout.Node) bool {
		return !slices.ContainsFunc(c.Servers, func(s cowsql.Server) bool { return s.Address == n.Address.V })
	})
}

// IntendedReconfiguration returns the member's pending reconfiguration if a plan has to keep it, and otherwise nil.
func (g *comparison) IntendedReconfiguration(m *Member) *Reconfiguration {
	r := m.PendingReconfiguration()
	switch {
	case r == nil, m.hasOldAddress(r): // the server would not start with the new address
		return nil
	case len(r.LeftOut()) == 0:
		return r
	case r.isOnlyRemoval() && !g.isQuorumRecovery(m, r): // the search for the newest node leaves the same entry, and the others may be ahead
		return nil
	case !m.isPreparedFor(&r.Configuration), g.wentOn(m, r.ConfigurationAt):
		return nil
	}
	return r
}

// intendedMembers returns the configuration that a plan from the member's log has to keep, and its index.
func (g *comparison) intendedMembers(m *Member) (uint64, *cowsql.Configuration) {
	if r := g.IntendedReconfiguration(m); r != nil {
		return r.Index, &r.Configuration
	}
	if r := m.PendingReconfiguration(); r != nil && m.hasOldAddress(r) {
		return m.lastRunConfiguration()
	}
	return m.trueConfiguration(func(c ondisk.ConfigurationAt) bool {
		if c.Index < m.Log.End && m.lostListAfter(c) {
			return g.leavesOutOnlyAbsent(m, c)
		}
		return m.settled(c) && !g.wentOn(m, c)
	})
}

// ReferenceReconfiguration returns the pending reconfiguration that gives the cluster its members, nil if none does.
func (g *Register) ReferenceReconfiguration() *Reconfiguration {
	if g.RefNode == nil {
		return nil
	}
	return g.IntendedReconfiguration(g.RefNode)
}

// IsEquallyReconfigured reports whether all logs end with the same intended configuration, so that a plan need not write one.
func (g *Register) IsEquallyReconfigured() bool {
	r := g.ReferenceReconfiguration()
	if r == nil || slices.ContainsFunc(g.Absent, func(s cowsql.Server) bool { return s.Role != cowsql.Spare }) {
		return false
	}
	return !slices.ContainsFunc(g.Members, func(m *Member) bool {
		if !m.TakesPart() || m.AwaitsReadmission {
			return false
		}
		if m.IsSpare() && m.Node.Position.Index == 0 { // it gets no entries
			return m.hasOldAddress(r)
		}
		own := g.IntendedReconfiguration(m)
		if own == nil || !own.Configuration.Equal(r.Configuration) {
			return true
		}
		return m.Compare(g.RefNode) == 0 && (own.Index != r.Index || own.Term != r.Term)
	})
}

// SkippingMembers returns those of equally reconfigured members that need the log of the most advanced one. Raft takes the
// recovery entry of a shorter log for any entry of the same term that the leader has at that index.
func (g *Register) SkippingMembers() []*Member {
	behind := lists.Where(g.Members, func(m *Member) bool {
		return m.TakesPart() && m.PendingReconfiguration() != nil && m.Compare(g.RefNode) != 0
	})

	// If one of them can be elected, the longer logs keep an entry that the leader lacks.
	voters := lists.Where(behind, func(m *Member) bool { return IsVoterIn(g.Reference, m.ID) })
	if len(voters) >= (g.Reference.Voters()+1)/2 {
		return behind
	}
	return lists.Where(behind, func(m *Member) bool { return !g.catchesUpIntact(m) })
}

// catchesUpIntact reports whether a follower gets the database of the most advanced member in spite of its own recovery entries.
func (g *Register) catchesUpIntact(m *Member) bool {
	if len(g.Relation(m, g.RefNode).Diffs) > 0 || m.Log.Last > g.RefNode.Log.End {
		return false
	}
	for index := m.Log.End + 1; index <= m.Log.Last; index++ {
		own, _, _ := m.Log.At(index)
		leaders, _, isInLog := g.RefNode.Log.At(index)
		isTruncated := isInLog && own.Term != leaders.Term
		if !isTruncated && !g.RefNode.isOverwritten(index) {
			return false
		}
	}
	return true
}

func ServerOf(c *cowsql.Configuration, id uint64) (cowsql.Server, bool) {
	i := slices.IndexFunc(c.Servers, func(s cowsql.Server) bool { return s.ID == id })
	if i < 0 {
		return cowsql.Server{}, false
	}
	return c.Servers[i], true
}

// StartsWithoutMetadata reports whether a member that has no metadata needs none, as after step 5 of cowsql/go-cowsql docs/restore-db.md B.2.
// No election was held with the new configuration, so there is no vote to remember. But after a term above 1, the member would
// write lower terms than its log has, and lose those entries to any member that still has its metadata.
func (g *Register) StartsWithoutMetadata(m *Member) bool {
	hasNone := m.File("metadata1") == nil && m.File("metadata2") == nil
	isAtNewestEntry := hasNone && g.IsEquallyReconfigured() && m.Compare(g.RefNode) == 0
	loadsItsLog := m.Load.Starts() && !m.Load.Bootstraps
	return isAtNewestEntry && loadsItsLog && g.HighestTerm() == 1
}

// identifyByNewAddresses completes a change of IDs that some info.yaml files have already: a directory that still has a former
// ID, but the new configuration in its log, is the member whose address it is named after (docs/restore-db.md B.2, step 7).
func (g *Register) identifyByNewAddresses() {
	r := g.ReferenceReconfiguration()
	if r == nil {
		return
	}
	for _, m := range g.Members {
		own := m.PendingReconfiguration()
		s := lists.First(r.Configuration.Servers, func(s cowsql.Server) bool { return s.Address == path.Base(m.Node.Path) })
		hasFormerID := slices.ContainsFunc(r.LeftOut(), func(former cowsql.Server) bool { return former.ID == m.ID })
		hasNewMembers := own != nil && own.Configuration.Equal(r.Configuration)
		if hasFormerID && hasNewMembers && s.ID != 0 && g.Owner(s) == nil {
			m.ID = s.ID
			m.Node.Identity = analyze.Identity{ID: strconv.FormatUint(s.ID, 10), Address: s.Address}
		}
	}
}

// HasOutlivedRecovery reports whether the cluster has run on after the recovery entry that ends the log of a spare.
// A spare receives no entries, so that entry stays its last one, and says nothing about the present.
func (g *Register) HasOutlivedRecovery(m *Member) bool {
	r := m.PendingReconfiguration()
	if !m.IsSpare() || m.Log.Last == m.Log.End || m.Compare(g.RefNode) >= 0 {
		return false
	}
	if r == nil { // it changes nothing
		return g.RefNode.Log.Reconfigured()
	}
	return !slices.ContainsFunc(r.Moved(), func(s cowsql.Server) bool { return !g.RefNode.hasRunWith(s.Address) })
}

// hasRunWith reports whether a configuration before the end of the node's data has an address.
func (m *Model) hasRunWith(address string) bool {
	has := func(c cowsql.Configuration) bool {
		return slices.ContainsFunc(c.Servers, func(s cowsql.Server) bool { return s.Address == address })
	}
	inLog := slices.ContainsFunc(m.Log.Configurations(), func(c ondisk.ConfigurationAt) bool { return c.Index <= m.Log.End && has(c.Configuration) })
	return inLog || slices.ContainsFunc(m.Pairs, func(s *ondisk.Snapshot) bool { return has(s.Meta.Meta.Configuration) })
}
