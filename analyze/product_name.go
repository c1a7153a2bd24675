package analyze

import (
	"cmp"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/lists"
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
	kinds := strings.Split(cmp.Or(c.Product, c.System), ", ")
	return strings.Join(lists.Map(kinds, func(kind string) string { return cmp.Or(productNames[kind], kind) }), ", ")
}
