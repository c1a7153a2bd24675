package invocation

import (
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/parse/cowsql/hostlayout"
)

// readTargetMembers reads the file of --cluster-yaml; nil without the flag.
func readTargetMembers(path string) ([]analyze.TargetMember, error) {
	if path == "" {
		return nil, nil
	}
	f, err := os.Open(path)
	if err != nil {
		return nil, Usage("--cluster-yaml: %v", err)
	}
	defer f.Close()
	data, err := io.ReadAll(io.LimitReader(f, 16<<20)) // the parser refuses a much smaller one
	if err != nil {
		return nil, Usage("--cluster-yaml: %v", err)
	}
	nodes, damage := hostlayout.ParseCluster(path, data)
	if len(damage) > 0 {
		return nil, Usage("--cluster-yaml %s: %s", path, hostlayout.Describe(damage[0], data))
	}
	var members []analyze.TargetMember
	for i, n := range nodes {
		m := analyze.TargetMember{ID: n.ID.V, Address: n.Address.V, Role: uint8(n.Role.V)}
		isDirectoryName := filepath.Base(m.Address) == m.Address && m.Address[0] != '.'
		switch {
		case m.ID == 0 || !isDirectoryName || n.Role.V > hostlayout.Spare:
			return nil, Usage("--cluster-yaml: member %d needs an ID above 0, an Address HOST:PORT, and a Role of 0, 1 or 2", i+1)
		case slices.ContainsFunc(members, func(o analyze.TargetMember) bool { return o.ID == m.ID || o.Address == m.Address }):
			return nil, Usage("--cluster-yaml: member %d has the ID or the address of an earlier one", i+1)
		}
		members = append(members, m)
	}
	if !slices.ContainsFunc(nodes, func(n hostlayout.Node) bool { return n.Role.V == hostlayout.Voter }) {
		return nil, Usage("--cluster-yaml: %s lists no voter (Role: 0)", path)
	}
	return members, nil
}
