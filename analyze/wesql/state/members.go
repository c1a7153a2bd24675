package state

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/wesql/ondisk"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/wesql"
)

// NoCluster is the default of raft_replication_cluster_id, and no name.
const NoCluster = "1"

// ClusterID is raft_replication_cluster_id as the files have it.
func (r *Roster) ClusterID() string {
	var rows, options []string
	for _, m := range r.Nodes {
		if r := m.RaftRows(); r != nil {
			rows = append(rows, r.ClusterID)
		}
		options = append(options, m.Conf.WeSQL.ClusterID.V)
	}
	return cmp.Or(slices.Concat(rows, options, []string{NoCluster})...)
}

// Seated finds the members, and gives each directory its seat among them. What
// only the cluster tells of a directory is written into it here, and nowhere else.
func (r *Roster) Seated() *Membership {
	c := &Membership{Roster: r}
	c.Addr, c.Learners = r.asLeaderLists(r.configuration())
	identities := r.identities(c.Addr)
	for _, m := range r.Nodes {
		id := identities[m]
		if id.Address != m.Own() {
			m.Node.Names = append(m.Node.Names, analyze.Name{Kind: analyze.HostName, Text: id.Address})
		}
		m.Node.Identity = id
		m.Node.Member = c.seat(m)
		m.Node.Observed.IsFarBehind = r.isFarBehind(id.Address)
		if r.engineGone(m) {
			m.Stripped = true
			m.Node.Start.Outcome = analyze.Discards // the server makes an empty one and starts
		}
	}
	for i, b := range r.Branches {
		for _, m := range b {
			m.Node.Position.History = historyID(i)
		}
	}
	return c
}

// engineGone reports whether a node has no smartengine directory, although others
// have tables in theirs.
func (r *Roster) engineGone(m *ondisk.Model) bool {
	if m.Layout != ondisk.LayoutServer || m.Logger() || m.Serverless() {
		return false
	}
	return m.Engine == nil && m.Tablespaces() && r.Holder() != nil
}

// seat says whether a directory is that of a member: yes, no, or unknown.
func (c *Membership) seat(m *ondisk.Model) string {
	switch own := m.Own(); {
	case m.Layout == ondisk.LayoutStore:
		return "no"
	case own == "":
		return "unknown"
	case slices.Contains(c.Addr, own), slices.Contains(c.Learners, own), m.Forced():
		return "yes"
	case len(c.Addr) > 1 && m.Node.Role != ondisk.RoleLearner:
		return "no"
	}
	return "unknown"
}

// configuration returns the addresses of the members and the learners by the
// newest evidence.
func (r *Roster) configuration() (members, learners []string) {
	newest := slices.Clone(r.Nodes)
	slices.SortStableFunc(newest, func(a, b *ondisk.Model) int { return Order(b, a) })
	for _, m := range newest { // of the newest that names more than itself
		x, _ := m.Members()
		if len(x.Addresses()) > 1 {
			members = x.Addresses()
			break
		}
		if len(members) == 0 && x.Position > 0 {
			members = x.Addresses()
		}
	}
	if len(members) <= 1 {
		members = r.storedMembers(members)
	}
	if i := slices.IndexFunc(newest, func(m *ondisk.Model) bool { return m.Layout == ondisk.LayoutServer }); i >= 0 {
		return changed(members, newest[i].Changes())
	}
	return members, nil
}

// storedMembers returns the longest list of members that an object store keeps, and
// the given one if none is longer.
func (r *Roster) storedMembers(members []string) []string {
	for _, m := range r.Nodes {
		if m.Layout != ondisk.LayoutStore {
			continue
		}
		for _, name := range slices.Sorted(maps.Keys(m.Store.Clusters)) {
			if x := m.Store.Clusters[name].Members.Addresses(); len(x) > len(members) {
				members = x
			}
		}
	}
	return members
}

// changed applies membership changes to a configuration without learners.
func changed(members []string, changes []*wesql.Change) (after, learners []string) {
	drop := func(list []string, a string) []string {
		return slices.DeleteFunc(list, func(x string) bool { return x == a })
	}
	after = slices.Clone(members)
	for _, c := range changes {
		for _, a := range c.Addresses {
			a, _, _ = strings.Cut(a, "#")
			addsLearner := c.Kind == wesql.LearnerChange && (c.Op == wesql.AddNode || c.Op == wesql.AddAutoChange)
			switch {
			case addsLearner, c.Op == wesql.DowngradeNode:
				after, learners = drop(after, a), append(drop(learners, a), a)
			case c.Kind == wesql.MemberChange && c.Op == wesql.AddNode:
				after, learners = append(drop(after, a), a), drop(learners, a)
			case c.Op == wesql.DeleteNode:
				after, learners = drop(after, a), drop(learners, a)
			}
		}
	}
	return after, learners
}

// identities says who each directory is: by its own files, by the object store that
// keeps the membership under its name, or because one address is left.
func (r *Roster) identities(members []string) map[*ondisk.Model]analyze.Identity {
	out := map[*ondisk.Model]analyze.Identity{}
	taken := map[string]bool{}
	var nameless []*ondisk.Model
	for _, m := range r.Nodes {
		id := m.Node.Identity
		if m.Layout == ondisk.LayoutServer {
			id = r.identity(m)
			taken[id.Address] = true
			if id.Address == "" {
				nameless = append(nameless, m)
			}
		}
		out[m] = id
	}
	left := lists.Where(members, func(a string) bool { return !taken[a] })
	if len(nameless) == 1 && len(left) == 1 && len(members) > 1 {
		id := out[nameless[0]]
		id.Address, id.ID = left[0], strconv.Itoa(slices.Index(members, left[0])+1)
		out[nameless[0]] = id
	}
	return out
}

// identity is who a node is by its own files, and else by the membership that an
// object store keeps under its name.
func (r *Roster) identity(m *ondisk.Model) analyze.Identity {
	id, name := m.Node.Identity, m.Conf.WeSQL.ServerIDOnStore
	if id.Address != "" || !name.Set {
		return id
	}
	for _, o := range r.Nodes {
		if o.Store == nil {
			continue
		}
		if c, ok := o.Store.Clusters[name.V]; ok && c.Members.Own() != "" {
			id.Address, id.Source, id.ID = c.Members.Own(), c.File, strconv.Itoa(c.Members.Position)
			return id
		}
	}
	return id
}

// AddressNow is where a member is reached from now on, which the operator says if
// its host moved.
func (c *Membership) AddressNow(address string) string {
	host, port, _ := strings.Cut(address, ":")
	called := []string{address, host}
	for _, m := range c.Servers() {
		if m.Own() == address {
			called = append(called, m.Name)
		}
	}
	for _, name := range called {
		switch now := c.Options.Addresses[name]; {
		case now == "" || address == "":
		case strings.Contains(now, ":"):
			return now
		default:
			return now + ":" + port
		}
	}
	return address
}

// Moved reports whether a member takes its directory to a new address, so that all need a new member list.
// The replacement of a lost member does not count: the leader adds it.
func (c *Membership) Moved() bool {
	isReplaced := func(a string) bool {
		return c.IsLost(a) && !slices.ContainsFunc(c.Servers(), func(m *ondisk.Model) bool { return m.Own() == a })
	}
	return slices.ContainsFunc(c.Addr, func(a string) bool { return c.AddressNow(a) != a && !isReplaced(a) })
}

// ListedAddress returns the address that the member lists have for a member once the survivors have started.
func (c *Membership) ListedAddress(address string) string {
	if c.Moved() {
		return c.AddressNow(address)
	}
	return address
}

// IsLost reports whether the operator says that a member is gone for good.
func (c *Membership) IsLost(address string) bool {
	host, _, _ := strings.Cut(address, ":")
	return slices.Contains(c.Options.Lost, address) || slices.Contains(c.Options.Lost, host)
}

// Votes reports whether a node is a member that elects leaders.
func (c *Membership) Votes(m *ondisk.Model) bool {
	return m.Node.Role != ondisk.RoleLearner && m.Node.Member != "no" && !slices.Contains(c.Learners, m.Own())
}

// Unknown returns the nodes that do not tell their addresses, and the members
// that no given node is known to be.
func (c *Membership) Unknown() (nameless []*ondisk.Model, absent []string) {
	nameless = lists.Where(c.Servers(), func(m *ondisk.Model) bool { return m.Own() == "" })
	return nameless, lists.Where(c.Addr, func(a string) bool {
		return !slices.ContainsFunc(c.Servers(), func(m *ondisk.Model) bool { return m.Own() == a })
	})
}

// missing lists the members that no given node is and that are not said to be
// lost. A node whose own address is not known may be any of them.
func (c *Membership) missing() []string {
	nameless, left := c.Unknown()
	left = slices.DeleteFunc(left, c.IsLost)
	if len(left) <= len(nameless) {
		return []string{}
	}
	slices.Sort(left)
	return left
}

// Need is how many members make a majority.
func (c *Membership) Need() int { return len(c.Addr)/2 + 1 }

// Place0 is the place of a node in the member list, 0 if it is not known.
func (c *Membership) Place0(m *ondisk.Model) int {
	if x, _ := m.Members(); x.Position > 0 {
		return x.Position
	}
	return slices.Index(c.Addr, m.Own()) + 1
}

// Copies reports whether a node can be replaced by a copy of the base: its
// tables are in its directory, and the place of the node in the member list is
// known.
func (c *Membership) Copies(m, base *ondisk.Model) bool {
	if base.OnStore() || base.Partial() || base.Forced() {
		return false
	}
	place := c.Place0(m)
	return base.RaftRows() != nil && base.Node.Role == ondisk.RoleData && 0 < place && place <= len(c.Addr)
}

// HasOnlyLoggers reports whether there are servers, and none of them ever had tables.
func (r *Roster) HasOnlyLoggers() bool {
	return len(r.Servers()) > 0 && !slices.ContainsFunc(r.Servers(), func(m *ondisk.Model) bool { return m.Node.Role != ondisk.RoleLogger })
}

// DroppedAddresses returns the former members that a log or a stored member list still names.
func (c *Membership) DroppedAddresses() []string {
	named := analyze.Gather(c.Nodes, (*ondisk.Model).Addresses)
	for _, change := range analyze.Gather(c.Servers(), (*ondisk.Model).Changes) {
		named = append(named, change.Addresses...)
	}

	named = lists.Distinct(named, func(weighted string) string { address, _, _ := strings.Cut(weighted, "#"); return address })
	return lists.Where(named, func(a string) bool { return !slices.Contains(c.Addr, a) && !slices.Contains(c.Learners, a) })
}
