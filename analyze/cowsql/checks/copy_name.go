package checks

import (
	"net/netip"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// checkCopyName reports a copy that has the name of one member and the identity of another. Its steps would go to the wrong host.
func checkCopyName(g *state.Parting, m *state.Member) check.Problems {
	own, ok := MisnamedAs(&g.Register, m)
	if !ok {
		return nil
	}
	return check.Problems{check.New("LWC097", m.Name(), m.Itself("id "+m.Node.Identity.ID+", "+own.Address),
		"This copy is named %s, but %s says that it is the member %s.", prose.Name(m.Name()), m.Node.Identity.Source, ProperName(&g.Register, own))}
}

// MisnamedAs returns the server that a copy belongs to, if the copy is named after another one. A directory that was read on its host, or
// whose identity another directory has too, is really in the wrong place, and no new name helps.
func MisnamedAs(g *state.Register, m *state.Member) (own cowsql.Server, isMisnamed bool) {
	isReadOnHost := m.Node.Observed.Facts != nil || m.Node.Observed.Running
	namesItself := m.Server != nil && m.Node.Identity.Source != "--id"
	if g.Reference == nil || !namesItself || m.IsBackup() || isReadOnHost {
		return own, false
	}
	isNamedAfter := func(s cowsql.Server) bool {
		host := strings.Trim(s.Address[:max(0, strings.LastIndexByte(s.Address, ':'))], "[]")
		names := []string{g.NameInLists(s), s.Address, host}
		if _, err := netip.ParseAddr(host); err != nil {
			label, _, _ := strings.Cut(host, ".")
			names = append(names, label)
		}
		return slices.Contains(names, m.Name())
	}
	if isNamedAfter(*m.Server) || !slices.ContainsFunc(g.Reference.Servers, isNamedAfter) {
		return own, false
	}
	return *m.Server, len(lists.Where(g.Members, func(o *state.Member) bool { return o.ID == m.ID })) == 1
}

// ProperName returns the name that the application has for a server, or else its address.
func ProperName(g *state.Register, s cowsql.Server) string {
	if name := g.NameInLists(s); name != "" {
		return name
	}
	return s.Address
}
