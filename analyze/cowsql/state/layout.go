package state

import (
	"cmp"
	"io/fs"
	"path"
	"strconv"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/cowsql"
	"github.com/lastwrite/lastwrite/parse/cowsql/hostlayout"
)

// A layout is what the application's files say about the node.
type layout struct {
	*hostlayout.Application
	Name  string // product for the report
	Stale bool   // the host itself keeps this copy as old
	Note  string
	Etcd  bool // it has the state of Kubernetes, and was not read
}

func readLayout(dir fs.FS, c analyze.Candidate) (*layout, error) {
	app, err := hostlayout.ReadApplication(dir, hostlayout.Found{Root: ".", Raft: c.Data, Product: c.Layout})
	return &layout{Application: app, Name: c.Product, Stale: c.Stale, Note: c.Note, Etcd: c.Beside == "etcd"}, err
}

// ClusterCertificate is the fingerprint of the certificate that all members of a
// cluster share, "" if it is not there.
func (l *layout) ClusterCertificate() string { return l.Shared().Fingerprint }

func (l *layout) Shared() hostlayout.Certificate {
	return lists.First(l.Certificates, func(c hostlayout.Certificate) bool { return path.Base(c.File) == "cluster.crt" })
}

// Identity is who the application's files say the node is; id is 0 if they
// do not tell.
func (l *layout) Identity() (id uint64, out analyze.Identity) {
	take := func(n hostlayout.Node, source string) {
		if n.ID.Set && id == 0 {
			id = n.ID.V
			out = analyze.Identity{ID: strconv.FormatUint(id, 10), Address: n.Address.V, Name: n.Name.V, Source: source}
		}
	}
	if l.Info != nil {
		take(*l.Info, l.Info.At.File)
	}
	if l.LocalDB != nil && !l.LostSettings() {
		if own, ok := l.LocalDB.Own(); ok {
			take(own, l.LocalDB.File)
		}
	}
	if l.ServerInfo != nil {
		take(*l.ServerInfo, l.ServerInfo.At.File)
	}
	if l.NodeID.Set {
		take(hostlayout.Node{ID: l.NodeID}, l.NodeID.At.File)
	}
	if l.Daemon != nil {
		out.Name = cmp.Or(out.Name, l.Daemon.Name.V)
		out.Address = cmp.Or(out.Address, l.Daemon.Address.V)
	}
	return id, out
}

// names are the addresses and names of members, and the names of databases,
// that the report may show.
func (m *Model) names() []analyze.Name {
	var out analyze.Names
	for _, n := range m.Layout.Nodes() {
		out.Add(analyze.HostName, n.Address.V, n.Name.V)
	}
	for _, c := range m.EveryConfiguration() {
		out.Add(analyze.HostName, lists.Map(c.Servers, func(s cowsql.Server) string { return s.Address })...)
	}
	for _, d := range m.Node.Facts.(*Facts).Databases {
		out.Add(analyze.DatabaseName, d.Name)
	}
	return out.List
}

// Nodes are all records of members in the application's files.
func (l *layout) Nodes() []hostlayout.Node {
	var out []hostlayout.Node
	for _, n := range []*hostlayout.Node{l.Info, l.ServerInfo, l.Daemon} {
		if n != nil {
			out = append(out, *n)
		}
	}
	for _, list := range []*hostlayout.Members{l.Cluster, l.NodeStore, l.LocalNode, l.Recovery, l.RaftNodes} {
		if list != nil {
			out = append(out, list.Nodes...)
		}
	}
	out = append(out, l.TrustStore...)
	if l.LocalDB != nil {
		out = append(out, l.LocalDB.Nodes...)
		out = append(out, hostlayout.Node{Address: l.LocalDB.ClusterAddress}, hostlayout.Node{Address: l.LocalDB.CoreAddress})
	}
	if l.Init != nil {
		out = append(out, hostlayout.Node{Address: l.Init.Address})
		for _, a := range l.Init.Cluster {
			out = append(out, hostlayout.Node{Address: a})
		}
	}
	if l.Update != nil {
		out = append(out, hostlayout.Node{Address: *l.Update})
	}
	return out
}

// listed are the members in the lists that the application keeps up to date while
// it runs.
func (l *layout) listed() []hostlayout.Node {
	var out []hostlayout.Node
	for _, list := range []*hostlayout.Members{l.Cluster, l.NodeStore} {
		if list != nil {
			out = append(out, list.Nodes...)
		}
	}
	if l.LocalDB != nil {
		out = append(out, l.LocalDB.Nodes...)
	}
	return out
}

// members is the first list of members in the application's files that has a
// voter.
func (l *layout) members() *cowsql.Configuration {
	var lists [][]hostlayout.Node
	for _, file := range []*hostlayout.Members{l.Cluster, l.NodeStore} {
		if file != nil {
			lists = append(lists, file.Nodes)
		}
	}
	if l.LocalDB != nil {
		own, _ := l.LocalDB.Own()
		lists = append(lists, l.LocalDB.Nodes, []hostlayout.Node{own})
	}
	if l.Info != nil {
		lists = append(lists, []hostlayout.Node{*l.Info})
	}
	for _, nodes := range lists {
		out := &cowsql.Configuration{}
		for _, n := range nodes {
			if n.ID.V > 0 && n.Address.V != "" {
				out.Servers = append(out.Servers, cowsql.Server{ID: n.ID.V, Address: n.Address.V, Role: LogRole(n.Role.V)})
			}
		}
		if out.Voters() > 0 {
			return out
		}
	}
	return nil
}

// LogRole is the role as the raft log codes it.
func LogRole(r hostlayout.Role) cowsql.Role {
	switch r {
	case hostlayout.Standby:
		return cowsql.Standby
	case hostlayout.Spare:
		return cowsql.Spare
	}
	return cowsql.Voter
}
