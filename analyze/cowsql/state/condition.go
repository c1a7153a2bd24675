package state

import (
	"net/netip"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// A tier says what a directory needs before a server holds all its entries.
type tier uint8

const (
	ready    tier = iota // nothing, or new metadata
	mendable             // a file left out or cut: its own files suffice
	needy                // entries of another node
	lost                 // entries that no rule can place
)

// tier says what the directory needs before a server holds all its entries.
func (m *Model) tier() tier {
	h, l, end := m.Log, m.Load, m.Node.Position.Index
	base, ok := m.Base()
	switch {
	case h.Floating != "" || slices.ContainsFunc(h.Unplaced, func(s ondisk.Stretch) bool { return strings.HasPrefix(s.File, "open-") }):
		return lost
	case l.Starts() && l.LastIndex >= end && !l.LosesRows:
		return ready
	case !ok || h.ContiguousFrom(base+1) < end:
		return needy
	case l.Stage == "raft_init" || l.Stage == "raft_bootstrap":
		return ready
	}
	return mendable
}

// Base returns the index of the newest snapshot that is sound and from which
// the log reads on without a hole, or 0 for a log that starts at 1.
func (m *Model) Base() (uint64, bool) {
	for i, s := range slices.Backward(m.Pairs) {
		leadsOn := m.Log.ContiguousFrom(s.Index+1) >= m.Log.End || i == 0 && m.Log.First != 1
		if s.Meta.Meta.Stop == cowsql.MetaGood && s.Sound() && leadsOn {
			return s.Index, true
		}
	}
	if s := m.NewestState(); s != nil && s.Meta == nil && m.Log.First != 1 && m.Log.ContiguousFrom(s.Index+1) >= m.Log.End {
		return s.Index, true
	}
	return 0, m.Log.First == 1 || len(m.Log.Stretches) == 0 && len(m.Pairs) == 0
}

// MetadataDoubtful reports whether the file that is authoritative now may not
// be the newest that the node wrote.
func (m *Model) MetadataDoubtful() bool {
	other := "metadata1"
	if m.Load.Metadata == "metadata1" {
		other = "metadata2"
	}
	f := m.File(other)
	return m.File(m.Load.Metadata).Metadata.Version >= 2 && (f == nil || f.Size != cowsql.MetadataSize)
}

// StandsAlone reports whether the node was never in a cluster with others, and
// has the identity that every such server has.
func (m *Model) StandsAlone() bool {
	servers := m.EveryServer()
	for id, address := range servers {
		if !isDefaultIdentity(id, address) {
			return false
		}
	}
	return len(servers) == 1
}

// isDefaultIdentity reports whether every new standalone server has this id and address.
func isDefaultIdentity(id uint64, address string) bool {
	place, err := netip.ParseAddrPort(address)
	isLocal := address == "1" || address == "" || err == nil && place.Addr().IsLoopback()
	return bootstraps(id) && isLocal
}

func bootstraps(id uint64) bool { return id == 1 || id == ondisk.BootstrapID }

// EveryConfiguration returns those of the snapshots and those in the log.
func (m *Model) EveryConfiguration() []cowsql.Configuration {
	out := lists.Map(m.Pairs, func(s *ondisk.Snapshot) cowsql.Configuration { return s.Meta.Meta.Configuration })
	return append(out, lists.Map(m.Log.Configurations(), func(c ondisk.ConfigurationAt) cowsql.Configuration { return c.Configuration })...)
}

// EveryServer returns all servers that the node's files ever name, by id.
func (m *Model) EveryServer() map[uint64]string {
	out := map[uint64]string{}
	if m.ID != 0 {
		out[m.ID] = m.Node.Identity.Address
	}
	for _, c := range m.EveryConfiguration() {
		for _, x := range c.Servers {
			out[x.ID] = x.Address
		}
	}
	if len(out) > 1 {
		return out
	}
	if m.Layout.Cluster != nil {
		for _, n := range m.Layout.Cluster.Nodes {
			out[n.ID.V] = n.Address.V
		}
	}
	if m.Layout.LocalDB != nil {
		for _, n := range m.Layout.LocalDB.Nodes {
			out[n.ID.V] = n.Address.V
		}
	}
	delete(out, 0)
	return out
}

// trueConfiguration is the newest configuration from which no recovery left
// anybody out, unless that is believed.
func (m *Model) trueConfiguration(believed func(c ondisk.ConfigurationAt) bool) (uint64, *cowsql.Configuration) {
	return m.latest(m.NewestSnapshot(), func(c ondisk.ConfigurationAt, before *cowsql.Configuration) bool {
		return before == nil || !m.Log.MadeBy(c.Index) || c.Configuration.HasAll(*before) || believed(c)
	})
}

// settled reports whether the program went on with the configuration that a
// recovery wrote, and forgot the members that it left out: none of the lists in
// which it keeps its members names another. A recovery that is only half done, or
// was tried on one host, does not get that far.
func (m *Model) settled(c ondisk.ConfigurationAt) bool {
	if c.Index >= m.Log.End {
		return false
	}
	var listed []string // addresses
	for _, v := range m.Versions {
		listed = append(listed, v.Address)
	}
	for _, n := range m.Layout.listed() {
		listed = append(listed, n.Address.V)
	}
	return len(listed) > 0 && !slices.ContainsFunc(listed, func(address string) bool {
		return !slices.ContainsFunc(c.Configuration.Servers, func(s cowsql.Server) bool { return s.Address == address })
	})
}

// latest returns the last configuration of the log that counts, or that of a
// snapshot if it is newer; nil if there is none.
func (m *Model) latest(s *ondisk.Snapshot, counts func(c ondisk.ConfigurationAt, before *cowsql.Configuration) bool) (index uint64, out *cowsql.Configuration) {
	if s != nil {
		index, out = s.Meta.Meta.ConfigurationIndex, &s.Meta.Meta.Configuration
	}
	for _, c := range m.Log.Configurations() {
		if c.Damage == nil && c.Index > index && counts(c, out) {
			index, out = c.Index, &c.Configuration
		}
	}
	return index, out
}

// hasTruncatedOpenSegment reports whether the last used open segment ends inside a batch. Nothing
// records how many entries followed. A torn write looks different, because open segments are preallocated.
func (m *Model) hasTruncatedOpenSegment() bool {
	for _, f := range slices.Backward(m.Open) {
		if s := f.Segment; s != nil && !s.AllZero && s.Stop != cowsql.EmptyFile {
			return s.Stop.Cut()
		}
	}
	return false
}

// HasCurrentOpenSegment reports whether the directory has the segment to which its last run appended: a used one, or the run's first.
func (m *Model) HasCurrentOpenSegment() bool {
	return slices.ContainsFunc(m.Open, func(f *ondisk.File) bool { return f.Segment == nil || !f.Segment.AllZero || f.Name.Counter <= 1 })
}
