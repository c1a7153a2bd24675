package cowsql

import (
	"net/netip"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/lists"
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
func (m *model) tier() tier {
	h, l, end := m.Log, m.Load, m.Node.Position.Index
	base, ok := m.base()
	switch {
	case h.Floating != "" || slices.ContainsFunc(h.Unplaced, func(s stretch) bool { return strings.HasPrefix(s.File, "open-") }):
		return lost
	case l.starts() && l.LastIndex >= end && !l.LosesRows:
		return ready
	case !ok || h.contiguousFrom(base+1) < end:
		return needy
	case l.Stage == "raft_init" || l.Stage == "raft_bootstrap":
		return ready
	}
	return mendable
}

// base returns the index of the newest snapshot that is sound and from which
// the log reads on without a hole, or 0 for a log that starts at 1.
func (m *model) base() (uint64, bool) {
	for i, s := range slices.Backward(m.pairs) {
		leadsOn := m.Log.contiguousFrom(s.Index+1) >= m.Log.End || i == 0 && m.Log.First != 1
		if s.Meta.Meta.Stop == cowsql.MetaGood && s.sound() && leadsOn {
			return s.Index, true
		}
	}
	if s := m.newestState(); s != nil && s.Meta == nil && m.Log.First != 1 && m.Log.contiguousFrom(s.Index+1) >= m.Log.End {
		return s.Index, true
	}
	return 0, m.Log.First == 1 || len(m.Log.Stretches) == 0 && len(m.pairs) == 0
}

// metadataDoubtful reports whether the file that is authoritative now may not
// be the newest that the node wrote.
func (m *model) metadataDoubtful() bool {
	other := "metadata1"
	if m.Load.Metadata == "metadata1" {
		other = "metadata2"
	}
	f := m.file(other)
	return m.file(m.Load.Metadata).Metadata.Version >= 2 && (f == nil || f.Size != cowsql.MetadataSize)
}

// standsAlone reports whether the node was never in a cluster with others, and
// has the identity that every such server has.
func (m *model) standsAlone() bool {
	servers := m.everyServer()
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

func bootstraps(id uint64) bool { return id == 1 || id == bootstrapID }

// everyConfiguration returns those of the snapshots and those in the log.
func (m *model) everyConfiguration() []cowsql.Configuration {
	out := lists.Map(m.pairs, func(s *snapshot) cowsql.Configuration { return s.Meta.Meta.Configuration })
	return append(out, lists.Map(m.Log.configurations(), func(c configurationAt) cowsql.Configuration { return c.Configuration })...)
}

// everyServer returns all servers that the node's files ever name, by id.
func (m *model) everyServer() map[uint64]string {
	out := map[uint64]string{}
	if m.ID != 0 {
		out[m.ID] = m.Node.Identity.Address
	}
	for _, c := range m.everyConfiguration() {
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
func (m *model) trueConfiguration(believed func(c configurationAt) bool) (uint64, *cowsql.Configuration) {
	return m.latest(m.newestSnapshot(), func(c configurationAt, before *cowsql.Configuration) bool {
		return before == nil || !m.Log.madeBy(c.Index) || c.Configuration.HasAll(*before) || believed(c)
	})
}

// settled reports whether the program went on with the configuration that a
// recovery wrote, and forgot the members that it left out: none of the lists in
// which it keeps its members names another. A recovery that is only half done, or
// was tried on one host, does not get that far.
func (m *model) settled(c configurationAt) bool {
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
func (m *model) latest(s *snapshot, counts func(c configurationAt, before *cowsql.Configuration) bool) (index uint64, out *cowsql.Configuration) {
	if s != nil {
		index, out = s.Meta.Meta.ConfigurationIndex, &s.Meta.Meta.Configuration
	}
	for _, c := range m.Log.configurations() {
		if c.Damage == nil && c.Index > index && counts(c, out) {
			index, out = c.Index, &c.Configuration
		}
	}
	return index, out
}
