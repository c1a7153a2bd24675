package galera

import (
	"cmp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/internal/ondisk"
	"github.com/lastwrite/lastwrite/analyze/internal/provider"
	"github.com/lastwrite/lastwrite/parse/galera"
)

func (m *model) identity() analyze.Identity {
	u, name := m.self()
	seen := m.seen(func(p ondisk.Peer) bool { return name != "" && p.Name == name })
	id := analyze.Identity{Name: name, Address: cmp.Or(m.Layout.Server.NodeAddress.V, strings.TrimPrefix(seen.Address, ondisk.UnknownAddress))}
	if !u.IsZero() {
		id.UUID = u.String()
	}
	if provider.HasHistory(m.State) {
		id.ID, id.Source = m.State.UUID.String(), m.State.File
	} else if !m.historyName().IsZero() {
		id.ID, id.Source = m.UUID.String(), "ibdata1"
	}
	return id
}

// seen returns a member as the newest configuration shows it that has one like
// that, the zero value if none has.
func (m *model) seen(like func(ondisk.Peer) bool) ondisk.Peer {
	for _, s := range slices.Backward(m.knownViews()) {
		if i := slices.IndexFunc(s.Members, like); i >= 0 {
			return s.Members[i]
		}
	}
	return ondisk.Peer{}
}

// self returns the process UUID and the name of a node in its last run, as
// far as its own files tell.
func (m *model) self() (u galera.UUID, name string) {
	if m.View != nil {
		u = m.View.MyUUID
	}
	if u.IsZero() {
		u = m.Log.UUID
	}
	name = m.Layout.Server.NodeName.V
	if name == "" && (m.Log.UUID.IsZero() || u.IsZero() || m.Log.UUID.SameProcess(u)) {
		name = m.Log.Name
	}
	if name == "" {
		name = m.named(u)
	}
	if m.Layout.Server.NodeName.V == "" && len(name) == maxViewName { // it may be the prefix that all members share
		name = ""
	}
	if name == "" && m.seen(func(p ondisk.Peer) bool { return p.Name == m.Node.Name && !p.IsArbitrator() }).Name != "" {
		name = m.Node.Name // directories are named after nodes more often than not
	}
	return u, name
}

// named looks a process up in what the node saw.
func (m *model) named(u galera.UUID) string {
	return m.seen(func(p ondisk.Peer) bool { return p.Name != "" && !u.IsZero() && p.UUID.SameProcess(u) }).Name
}

// is reports whether a peer of a view is this node: its process, or another
// run of the node of that name.
func (m *model) is(p ondisk.Peer) bool {
	u, name := m.self()
	if !u.IsZero() && u.SameProcess(p.UUID) {
		return true
	}
	return name != "" && name == p.Name && !m.Arbitrator
}

// maxViewName is how many bytes of a member's name the server gets, and so writes to its log and its tables
// (codership/galera galera/src/galera_info.cpp galera_view_info_create). The gcache has entire names.
const maxViewName = 31

// isPrefixOf reports whether the name in a view can be a longer one. That identifies no node: the names of pods differ at their ends.
func isPrefixOf(inView, name string) bool {
	return len(inView) == maxViewName && len(name) > maxViewName && strings.HasPrefix(name, inView)
}

// mayBe reports whether a peer is this node, or has the prefix of its name.
func (m *model) mayBe(p ondisk.Peer) bool {
	_, name := m.self()
	return m.is(p) || isPrefixOf(p.Name, name)
}

// lastView returns the newest primary configuration that the node saw in its
// history, nil if none.
func (m *model) lastView() *ondisk.Sighting {
	last := m.recorded()
	if views := m.primaryViews(); len(views) > 0 && (last == nil || views[len(views)-1].Seqno >= last.Seqno) {
		return views[len(views)-1]
	}
	return last
}
