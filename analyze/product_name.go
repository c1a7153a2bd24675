package analyze

import (
	"cmp"
	"strings"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// productNames are the names that their makers give to products.
var productNames = map[string]string{
	"mariadb": "MariaDB Galera", "percona-xtradb-cluster": "Percona XtraDB", "mysql-wsrep": "MySQL Galera", "garbd": "Galera",
	"mysql": "MySQL", "wesql": "WeSQL", "manticore": "Manticore",
	"incus": "Incus", "lxd": "LXD", "microk8s": "MicroK8s", "microcloud": "MicroCloud", "microceph": "MicroCeph", "microovn": "MicroOVN",
	"k8s-dqlite": "Kubernetes (k8s-dqlite)", "k8sd": "Kubernetes (k8sd)", "juju": "Juju",
}

// ProductName returns the name of the product that a cluster runs.
func (c *Cluster) ProductName() string {
	if c.ShownProduct != "" {
		return c.ShownProduct
	}

	kinds := strings.Split(cmp.Or(c.Product, c.System), ", ")
	return strings.Join(lists.Map(kinds, func(kind string) string { return cmp.Or(productNames[kind], kind) }), ", ")
}

// ProductName returns the name of the product that a node runs. A server outside of any cluster is not
// named after the cluster software whose family reads it.
func (n *Node) ProductName() string {
	if n.Standalone && n.System == "galera" {
		return prose.Either(n.Product == "mariadb", "MariaDB", "MySQL")
	}
	return cmp.Or(productNames[n.Product], n.Product, n.System)
}
