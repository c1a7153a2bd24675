package state

import (
	"cmp"
	"path"
	"slices"
	"strconv"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/cowsql"
	"github.com/lastwrite/lastwrite/parse/cowsql/hostlayout"
)

// identifyByTraces tells which server a directory is whose own files don't say its id:
// the one at the address that its application has for itself, the one whose certificate
// it has, or the one whose name or address a person gave to the directory.
func (g *Register) identifyByTraces(m *Member) {
	own := m.Layout.OwnCertificate()
	for _, has := range []func(s cowsql.Server) bool{
		func(s cowsql.Server) bool { return s.Address == m.Node.Identity.Address },
		func(s cowsql.Server) bool { return own != "" && g.certificateOf(s) == own },
		func(s cowsql.Server) bool { return s.Address == m.Name() || g.NameInLists(s) == m.Name() },
	} {
		i := slices.IndexFunc(g.Reference.Servers, func(s cowsql.Server) bool { return s.Address != "" && has(s) && g.IsAbsent(s) })
		if i < 0 {
			continue
		}
		s := g.Reference.Servers[i]
		m.ID = s.ID
		m.Node.Identity.ID, m.Node.Identity.Address = strconv.FormatUint(s.ID, 10), s.Address
		return
	}
}

// tellHosts gives a directory back to its host, where the database of another member was
// put on it with the file that says who that is: what lies outside the database was not
// copied.
func (g *Register) tellHosts() {
	for _, m := range g.Members {
		s := g.hostOutside(m)
		twice := slices.ContainsFunc(g.Members, func(o *Member) bool { return o != m && !o.Layout.Stale && m.sameServer(o.Model) })
		told := s != nil && s.ID != m.ID && !m.Layout.Stale
		if !told || !twice || !g.IsAbsent(*s) {
			continue
		}
		m.ID = s.ID
		m.Node.Identity = analyze.Identity{ID: strconv.FormatUint(s.ID, 10), Address: s.Address, Name: g.NameInLists(*s)}
	}
}

// hostOutside is the server that what lies outside the database directory names: daemon.yaml
// of microcluster, the certificate that only this member has, or the name that a person gave
// to the directory; nil if they name none.
func (g *Register) hostOutside(m *Member) *cowsql.Server {
	own, address := m.Layout.OwnCertificate(), ""
	if m.Layout.Daemon != nil {
		address = m.Layout.Daemon.Address.V
	}
	for _, is := range []func(s cowsql.Server) bool{
		func(s cowsql.Server) bool { return address != "" && s.Address == address },
		func(s cowsql.Server) bool { return own != "" && g.certificateOf(s) == own },
		func(s cowsql.Server) bool { return g.NameInLists(s) == m.Name() },
	} {
		if i := slices.IndexFunc(g.Reference.Servers, is); i >= 0 {
			return &g.Reference.Servers[i]
		}
	}
	return nil
}

// identifyCopies gives directories without an identity that of the member whose files they
// have: somebody copied one without what says whose it is. If all directories are the same,
// that of one host was put on the others, and they are different members.
func (g *Register) identifyCopies() {
	unknown := g.Unidentified()
	if len(unknown) == 0 {
		return
	}
	host, hosts := hostsOf(g.Members)
	if hosts < 2 {
		return
	}
	pairUnidentified(unknown, host)
	for _, m := range unknown {
		if of := lists.First(g.Members, func(o *Member) bool { return o.ID != 0 && host[m] == host[o] }); of != nil {
			m.ID = of.ID
			m.Node.Identity = analyze.Identity{ID: of.Node.Identity.ID, Address: of.Node.Identity.Address, Name: of.Node.Identity.Name}
		}
	}
}

// pairUnidentified takes one of two directories of the same host for a copy where neither
// says whose it is: the one that reaches less far, or that has fewer files.
func pairUnidentified(unknown []*Member, host map[*Member]int) {
	for i, m := range unknown {
		for _, o := range unknown[i+1:] {
			if m.Copy != "" || o.Copy != "" || host[m] != host[o] {
				continue
			}
			if cmp.Or(m.Compare(o), len(m.HostFiles())-len(o.HostFiles())) < 0 {
				m.Copy = o.Name()
			} else {
				o.Copy = m.Name()
			}
		}
	}
}

// leaveOut takes a directory without an identity for a copy if every member has one, and
// nothing in it is newer.
func (g *Register) leaveOut() {
	if slices.ContainsFunc(g.Reference.Servers, g.IsAbsent) || len(g.SameIdentity()) > 0 {
		return
	}
	for _, m := range g.Unidentified() {
		of := lists.First(g.Members, func(o *Member) bool {
			counts := o.ID != 0 && o.Copy == "" && !o.Layout.Stale
			return counts && o.Compare(m) >= 0 && len(g.Relation(m, o).Diffs) == 0
		})
		if of != nil && !m.WaitsToJoin() && m.Node.Position.Index > 0 {
			m.Copy = of.Name()
		}
	}
}

// OwnCertificate is the fingerprint of the certificate that only this member has.
func (l *layout) OwnCertificate() string {
	return lists.First(l.Certificates, func(c hostlayout.Certificate) bool { return path.Base(c.File) == "server.crt" }).Fingerprint
}

// certificateOf is the fingerprint that the global database has for a server.
func (g *Register) certificateOf(s cowsql.Server) string {
	return lists.First(g.versions(), func(v Version) bool { return v.Address == s.Address }).Certificate
}

// NameInLists is the name that the applications have for a server.
func (g *Register) NameInLists(s cowsql.Server) string {
	if g.listed == nil {
		g.listed = map[uint64]string{}
	}
	name, known := g.listed[s.ID]
	for i := 0; i < len(g.Members) && !known && name == ""; i++ {
		name = g.Members[i].NameOf(s.ID)
	}
	g.listed[s.ID] = name
	return cmp.Or(name, lists.First(g.versions(), func(v Version) bool { return v.Address == s.Address }).Name)
}

// versions are those that the member has whose configuration counts.
func (g *Register) versions() []Version { return g.RefNode.Versions }
