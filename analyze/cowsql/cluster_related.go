package cowsql

import (
	"cmp"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/parse/cowsql"
	"github.com/lastwrite/lastwrite/parse/hostlayout"
)

// few nodes are compared with each other, more of them only with those that have
// something in common with them: to find out what that is takes longer for few.
const few = 100

// clusters puts nodes of one cluster together.
func clusters(nodes []*analyze.Node) [][]*member {
	cards := lists.Map(nodes, newCard)
	var groups [][]*card
	if len(nodes) <= few {
		groups = rank.Group(cards, related)
	} else {
		groups = rank.GroupMarked(cards, (*card).has, (*card).seeks, related)
	}
	return lists.Map(groups, func(of []*card) []*member {
		members := lists.Map(of, func(c *card) *member { return &member{model: c.model} })
		slices.SortFunc(members, func(a, b *member) int { return cmp.Compare(a.name(), b.name()) })
		return members
	})
}

// A card is what tells whose cluster a directory is of.
type card struct {
	*model
	certificate string            // of the cluster
	servers     map[uint64]string // that its files ever name
	alone       bool
	waits       bool // to join others
}

func newCard(n *analyze.Node) *card {
	m := n.Model.(*model)
	return &card{m, m.Layout.clusterCertificate(), m.everyServer(), m.standsAlone() || m.isMidJoin(), m.waitsToJoin()}
}

// joins reports whether the node waits to join the cluster of another one.
func (c *card) joins(o *card) bool {
	if !c.waits || o.waits {
		return false
	}
	return slices.ContainsFunc(c.Layout.Cluster.Nodes, func(n hostlayout.Node) bool {
		for _, address := range o.servers {
			if address == n.Address.V {
				return true
			}
		}
		return false
	})
}

// isMidJoin reports whether a daemon has recorded itself as a new member and still has its standalone
// log. A join does the first before it replaces the second (lxc/incus internal/server/cluster/membership.go Join).
func (m *model) isMidJoin() bool {
	_, own := m.configuration()
	hasStandaloneLog := own != nil && len(own.Servers) == 1 && isDefaultIdentity(own.Servers[0].ID, own.Servers[0].Address)
	if !hasStandaloneLog || m.Layout.LocalDB == nil {
		return false
	}
	self, listed := m.Layout.LocalDB.Own()
	return listed && !bootstraps(self.ID.V) && len(m.Layout.LocalDB.Nodes) > 1
}

// provenCommands is how many equal commands prove that two stand-alone servers
// are copies of one: the first few can be the same on every new server.
const provenCommands = 8

// sameServer reports whether two directories say that they are of one server.
func (m *model) sameServer(o *model) bool {
	return m.ID != 0 && m.ID == o.ID && m.Node.Identity.Address == o.Node.Identity.Address
}

// related reports whether two nodes belong to one cluster: they share a
// certificate or entries, or name each other as members.
func related(a, b *card) bool {
	if a.joins(b) || b.joins(a) {
		return true
	}
	sameCertificate := a.certificate != "" && a.certificate == b.certificate
	if sameCertificate && !a.alone && !b.alone {
		return true
	}
	r := compare(a.Log, b.Log)
	if a.alone || b.alone {
		bothOfFounder := a.alone != b.alone && r.Equal > 0 // an early copy of the first member
		return (sameCertificate || bothOfFounder) && len(r.Diffs) == 0 || a.sharesHistory(b, r)
	}
	if r.From == 1 && r.overlap() && r.Shift == 0 {
		// Every log begins with the configuration of its bootstrap.
		x, _, _ := a.Log.at(1)
		y, _, _ := b.Log.at(1)
		if x.Type == cowsql.Change && x.sameContent(y) && (len(r.Diffs) == 0 || !a.beganWithDefaults()) {
			return true
		}
	}
	mostlyEqual := r.overlap() && r.Equal > (r.To-r.From)/2
	if r.Shift != 0 || mostlyEqual || a.sameServer(b.model) && !bootstraps(a.ID) {
		return true
	}
	shared := 0
	for id, address := range a.servers {
		if b.servers[id] == address {
			shared++
			if !bootstraps(id) && id > 1<<20 { // a random id is shared by no two clusters
				return true
			}
		}
	}
	return shared >= 2
}

// sharesHistory reports whether two logs, of which at least one is of a standalone
// server, have a common origin. All new servers of a product write the same first entry
// and some equal commands, so a few equal entries between differences prove nothing.
func (c *card) sharesHistory(o *card, r relation) bool {
	otherHost := c.Layout.isOtherHost(o.Layout)
	if len(r.Diffs) == 0 {
		return r.Commands >= provenCommands || r.Commands > 0 && !otherHost
	}
	if otherHost && c.alone && o.alone {
		return false
	}
	commonPrefix := c.Log.commandsIn(r.From, r.Diffs[0].First-1) >= provenCommands
	mostlyEqual := r.Commands >= provenCommands && r.Commands > (r.To-r.From)/2
	return r.Shift != 0 || commonPrefix || mostlyEqual
}

// isOtherHost reports whether two hosts have different certificates for the same purpose.
func (l *layout) isOtherHost(o *layout) bool {
	differ := func(a, b string) bool { return a != "" && b != "" && a != b }
	return differ(l.clusterCertificate(), o.clusterCertificate()) || differ(l.ownCertificate(), o.ownCertificate())
}

// beganWithDefaults reports whether the log starts with the configuration that every new
// server of a product has.
func (c *card) beganWithDefaults() bool {
	list := c.Log.configurations()
	if len(list) == 0 {
		return false
	}
	first := list[0].Configuration.Servers
	return len(first) == 1 && isDefaultIdentity(first[0].ID, first[0].Address)
}
