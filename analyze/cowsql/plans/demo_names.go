package plans

import (
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/cowsql"
	"github.com/lastwrite/lastwrite/parse/cowsql/hostlayout"
)

// cowsql-demo opens the subdirectory that is named after its address, and refuses one whose info.yaml has another address
// (cowsql/go-cowsql cmd/cowsql-demo/cowsql-demo.go, app/app.go New). Section B.2 of its restore guide first copies the old data
// into directories with the new names, and corrects info.yaml last.

// newAddressesInNames returns the addresses that the directories are named after, if all differ from those of the members.
func newAddressesInNames(g *state.Group) (addresses []string) {
	for _, m := range g.Members {
		name := path.Base(m.Node.Path)
		colon := strings.LastIndexByte(name, ':')
		_, err := strconv.ParseUint(name[colon+1:], 10, 16)
		isNew := colon > 0 && err == nil && m.Layout.Info != nil && m.Layout.Info.Address.V != name
		if !isNew || m.Layout.Product != hostlayout.GoApp || m.IsBackup() {
			return nil
		}
		addresses = append(addresses, name)
	}
	return addresses
}

// targetInNames returns the members of a reconfiguration that has not run yet, if it has exactly the addresses that the directories
// are named after. A name alone is no proof of an intention: it may be the address of anything on that host.
func targetInNames(g *state.Group) []analyze.TargetMember {
	named := slices.Sorted(slices.Values(newAddressesInNames(g)))
	for _, m := range g.Members {
		r := m.PendingReconfiguration()
		if r == nil || len(named) == 0 {
			continue
		}
		addresses := lists.Map(r.Configuration.Servers, func(s cowsql.Server) string { return s.Address })
		if slices.Equal(named, slices.Sorted(slices.Values(addresses))) {
			return lists.Map(r.Configuration.Servers, func(s cowsql.Server) analyze.TargetMember {
				role, _ := hostlayout.RoleFromLog(uint8(s.Role))
				return analyze.TargetMember{ID: s.ID, Address: s.Address, Role: uint8(role)}
			})
		}
	}
	return nil
}

// warnOfNames says how to move the members, if a plan keeps their addresses and the names of the directories suggest new ones.
func warnOfNames(g *state.Group, d *plan.Draft) {
	if len(g.Options.Target)+len(g.Options.Addresses) > 0 || len(newAddressesInNames(g)) == 0 || len(d.Nodes) == 0 {
		return
	}
	const advice = "The directories are named after addresses that their info.yaml does not have, and no node starts at such an address. " +
		"To move the members there, analyze again with --cluster-yaml FILE"
	if d.Kind != analyze.Begin || d.Title.Opening() != "" {
		d.Title.Suffix += ". " + advice
		return
	}
	d.Title.Lead = advice
	d.Title.Condition = "If they keep their old addresses"
}
