package invocation

import (
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// familyProducts are the product names that are accepted in place of each family.
var familyProducts = map[string][]string{
	"galera": {"mariadb", "mysql", "mysql-wsrep", "percona", "percona-xtradb-cluster", "pxc", "garbd"},
	"cowsql": {
		"dqlite", "incus", "lxd", "microk8s", "k8s-dqlite", "k8sd", "canonical-kubernetes",
		"microcluster", "microcloud", "microceph", "microovn", "juju", "k3s",
	},
	"manticore": {"manticoresearch", "searchd"},
	"wesql":     nil,
}

// FamilyOf returns the family for the name of a family or a product, in any case. Other names are returned unchanged.
func FamilyOf(name string) string {
	lower := strings.ToLower(name)
	for family, products := range familyProducts {
		if lower == family || slices.Contains(products, lower) {
			return family
		}
	}
	return name
}

// FamilyCompletions returns the families, each followed by its products.
func FamilyCompletions() (names []cobra.Completion) {
	for _, family := range slices.Sorted(maps.Keys(familyProducts)) {
		names = append(names, family)
		for _, product := range familyProducts[family] {
			names = append(names, cobra.CompletionWithDesc(product, "the same as "+family))
		}
	}
	return names
}

// AcceptOutputAliases makes -o, --out and --output one flag, if cmd has any of them.
func AcceptOutputAliases(cmd *cobra.Command) {
	flags := cmd.Flags()
	declared := flags.Lookup("output")
	if declared == nil {
		declared = flags.Lookup("out")
	}
	if declared == nil {
		return
	}
	declared.Shorthand = "o"
	cmd.ResetFlags() // pflag indexes a shorthand only when its flag is added
	cmd.Flags().AddFlagSet(flags)
	cmd.Flags().SetNormalizeFunc(func(_ *pflag.FlagSet, name string) pflag.NormalizedName {
		if name == "out" || name == "output" {
			name = declared.Name
		}
		return pflag.NormalizedName(name)
	})
}
