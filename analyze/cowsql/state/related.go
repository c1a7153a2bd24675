package state

import (
	"cmp"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/cowsql"
	"github.com/lastwrite/lastwrite/parse/cowsql/hostlayout"
)

// few nodes are compared with each other, more of them only with those that have
// something in common with them: to find out what that is takes longer for few.
const few = 100

// Clusters puts nodes of one cluster together.
func Clusters(nodes []*analyze.Node) [][]*Member {
	cards := lists.Map(nodes, NewCard)
	var groups [][]*Card
	if len(nodes) <= few {
		groups = rank.Group(cards, Related)
	} else {
		groups = rank.GroupMarked(cards, (*Card).Has, (*Card).Seeks, Related)
	}
	return lists.Map(groups, func(of []*Card) []*Member {
		members := lists.Map(of, func(c *Card) *Member { return &Member{Model: c.Model} })
		slices.SortFunc(members, func(a, b *Member) int { return cmp.Compare(a.Name(), b.Name()) })
		return members
	})
}

// A Card is what tells whose cluster a directory is of.
type Card struct {
	*Model
	certificate string            // of the cluster
	servers     map[uint64]string // that its files ever name
	alone       bool
	waits       bool // to join others
}

func NewCard(n *analyze.Node) *Card {
	m := n.Model.(*Model)
	return &Card{m, m.Layout.ClusterCertificate(), m.EveryServer(), m.StandsAlone() || m.IsMidJoin(), m.WaitsToJoin()}
}

// joins reports whether the node waits to join the cluster of another one.
func (c *Card) joins(o *Card) bool {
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

// IsMidJoin reports whether a daemon has recorded itself as a new member and still has its standalone
// log. A join does the first before it replaces the second (lxc/incus internal/server/cluster/membership.go Join).
func (m *Model) IsMidJoin() bool {
	_, own := m.Configuration()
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
func (m *Model) sameServer(o *Model) bool {
	return m.ID != 0 && m.ID == o.ID && m.Node.Identity.Address == o.Node.Identity.Address
}

// Related reports whether two nodes belong to one cluster: they share a
// certificate or entries, or name each other as members.
func Related(a, b *Card) bool {
	if a.joins(b) || b.joins(a) {
		return true
	}
	sameCertificate := a.certificate != "" && a.certificate == b.certificate
	if sameCertificate && !a.alone && !b.alone {
		return true
	}
	r := Compare(a.Log, b.Log)
	if a.alone || b.alone {
		bothOfFounder := a.alone != b.alone && r.Equal > 0 // an early copy of the first member
		return (sameCertificate || bothOfFounder) && len(r.Diffs) == 0 || a.sharesHistory(b, r)
	}
	if r.From == 1 && r.Overlap() && r.Shift == 0 {
		// Every log begins with the configuration of its bootstrap.
		x, _, _ := a.Log.At(1)
		y, _, _ := b.Log.At(1)
		if x.Type == cowsql.Change && x.SameContent(y) && (len(r.Diffs) == 0 || !a.beganWithDefaults()) {
			return true
		}
	}
	mostlyEqual := r.Overlap() && r.Equal > (r.To-r.From)/2
	if r.Shift != 0 || mostlyEqual || a.sameServer(b.Model) && !bootstraps(a.ID) {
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
func (c *Card) sharesHistory(o *Card, r Relation) bool {
	otherHost := c.Layout.IsOtherHost(o.Layout)
	if len(r.Diffs) == 0 {
		return r.Commands >= provenCommands || r.Commands > 0 && !otherHost
	}
	if otherHost && c.alone && o.alone {
		return false
	}
	commonPrefix := c.Log.CommandsIn(r.From, r.Diffs[0].First-1) >= provenCommands
	mostlyEqual := r.Commands >= provenCommands && r.Commands > (r.To-r.From)/2
	return r.Shift != 0 || commonPrefix || mostlyEqual
}

// IsOtherHost reports whether two hosts have different certificates for the same purpose.
func (l *layout) IsOtherHost(o *layout) bool {
	differ := func(a, b string) bool { return a != "" && b != "" && a != b }
	return differ(l.ClusterCertificate(), o.ClusterCertificate()) || differ(l.OwnCertificate(), o.OwnCertificate())
}

// beganWithDefaults reports whether the log starts with the configuration that every new
// server of a product has.
func (c *Card) beganWithDefaults() bool {
	list := c.Log.Configurations()
	if len(list) == 0 {
		return false
	}
	first := list[0].Configuration.Servers
	return len(first) == 1 && isDefaultIdentity(first[0].ID, first[0].Address)
}
