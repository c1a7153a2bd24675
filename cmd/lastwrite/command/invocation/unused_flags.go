package invocation

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/analysis/conclude"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/cowsql/hostlayout"
)

// whyAddressIsUnused explains, by family, when --address has an effect.
var whyAddressIsUnused = map[string]string{
	"galera":    "Galera has the addresses in the option files. Change wsrep_cluster_address and wsrep_node_address there",
	"manticore": "the plan takes the addresses from manticore.json and manticore.conf. Change them there, and analyze again",
	"wesql":     "no step changes the address of that member. For a member without a copy, add --lost",
	"cowsql":    "no step changes the address of that member. For a member without a copy, add --lost",
}

// joinCommands are, by product, the commands that let a new host join. A member of these has keys and settings that no
// other member holds, so no plan can make its directory from another copy.
var joinCommands = map[string]string{
	"incus":      "incus cluster add NAME on a member, and incus admin init on the new host",
	"lxd":        "lxc cluster add NAME on a member, and lxd init on the new host",
	"microceph":  "microceph cluster add NAME on a member, and microceph cluster join TOKEN on the new host",
	"microovn":   "microovn cluster add NAME on a member, and microovn cluster join TOKEN on the new host",
	"microcloud": "microcloud add on a member, and microcloud join on the new host",
	"microk8s":   "microk8s add-node on a member, and the line that it prints on the new host",
	"k8sd":       "k8s get-join-token NAME on a member, and k8s join-cluster TOKEN on the new host",
	"k8s-dqlite": "k8s get-join-token NAME on a member, and k8s join-cluster TOKEN on the new host",
}

// explainUnusedAddress says why no step uses the new address of a member, and what does work.
func explainUnusedAddress(c *analyze.Cluster, member string) string {
	hasCopy := slices.ContainsFunc(c.Nodes, func(n *analyze.Node) bool { return n.Name == member || n.Identity.Address == member })
	if join := joinCommands[c.Product]; join != "" && !hasCopy {
		return "a member of " + c.ProductName() + " cannot be made from another one's copy, because it has keys and settings of its own. " +
			"Recover with --lost " + member + " and without this flag, remove that member from the cluster, and then run " + join
	}
	return whyAddressIsUnused[c.System]
}

// unusedFlags returns a warning for each flag that the plans to follow do not use.
func (o *InputOptions) unusedFlags(clusters []analyze.Cluster) (warnings []string) {
	planned := lists.Where(clusters, func(c analyze.Cluster) bool { return len(c.Plans) > 0 })
	if len(planned) == 0 {
		return nil
	}
	for _, name := range slices.Sorted(maps.Keys(o.Addresses)) {
		uses := func(c analyze.Cluster) bool {
			return mentionsAddress(&c.Plans[max(0, conclude.PlanFrom(c.Plans, o.Choose))], o.Addresses[name])
		}
		if !slices.ContainsFunc(planned, uses) {
			warnings = append(warnings, fmt.Sprintf("--address %s=%s has no effect: %s", name, o.Addresses[name], explainUnusedAddress(&planned[0], name)))
		}
	}
	nodes := analyze.Gather(clusters, func(c analyze.Cluster) []*analyze.Node { return c.Nodes })
	for _, name := range slices.Sorted(maps.Keys(o.Members)) {
		if !slices.ContainsFunc(nodes, func(n *analyze.Node) bool { return n.Name == name && n.Identity.Source == "--id" }) {
			warnings = append(warnings, fmt.Sprintf("--id %s=%s has no effect: it assigns a cowsql or dqlite directory to a current member", name, o.Members[name]))
		}
	}
	return warnings
}

// mentionsAddress reports whether a plan writes or types an address, which may lack its port.
func mentionsAddress(p *analyze.Plan, address string) bool {
	address = hostlayout.WithPort(address, "") // the colon keeps 10.0.0.1 from matching 10.0.0.12
	inPart := func(part analyze.Part) bool { return bytes.Contains(part.Data, []byte(address)) }
	return slices.ContainsFunc(p.Commands, func(c analyze.Command) bool {
		return c.Work != nil && strings.Contains(c.Spec.Object.Argument, address)
	}) ||
		slices.ContainsFunc(p.Steps, func(s analyze.Step) bool { return slices.ContainsFunc(s.Parts, inPart) })
}
