package galera

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/galera/internal/ondisk"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

var (
	// mysqlHeader is how MySQL 5.7 and 8 begin a message. MariaDB separates the date from the time by a blank, and has no message codes.
	mysqlHeader = regexp.MustCompile(`\dT[\d:.]+(?:Z|[+-]\d\d:\d\d) \d+ \[(?:Note|Warning|ERROR|System)\] |\] \[MY-\d+\] \[`)
	// perconaName is in the lines of Percona's server, SST script and unit.
	perconaName = regexp.MustCompile(`Percona XtraDB Cluster|FULL_PXC_CLUSTER_CRASH|wsrep_sst_xtrabackup-v2|mysql-systemd\[`)
)

// loggedProduct returns the product that wrote the log, or "".
func (r *remnant) loggedProduct() string {
	const sampled = 64 << 10
	end := r.Log[max(0, len(r.Log)-sampled):]
	switch version := r.log.Version; {
	case strings.Contains(version, "MariaDB"), ondisk.ReleaseOf(version)[0] >= 10:
		return ondisk.MariaDB
	case perconaName.Match(end):
		return ondisk.Percona
	case version != "":
		return ondisk.ProductOf(ondisk.Percona, version)
	case mysqlHeader.Match(end):
		return ondisk.Percona
	}
	return ""
}

// setProducts gives each node the product of its log, or else that of the others. It returns the product of the cluster.
func setProducts(nodes []*remnant) string {
	common := ""
	for _, r := range nodes {
		r.node.Product = r.loggedProduct()
		common = cmp.Or(common, r.node.Product)
	}
	common = cmp.Or(common, ondisk.MariaDB)
	for _, r := range nodes {
		r.node.Product = cmp.Or(r.node.Product, common)
	}
	return common
}

func (r *remnant) host() *recovery.Host {
	h := recovery.ExcerptHost(r.Excerpt, r.node.Product, r.node.Host)
	switch release := ondisk.ReleaseOf(r.log.Version); {
	case r.node.Product == ondisk.Percona && release[0] == 5:
		h.Service.UseInitScript(false)
	case r.node.Product == ondisk.MariaDB && release[0] > 0 && slices.Compare(release[:], []int{10, 5}) < 0:
		h.Service.Client = "mysql"
	}
	return h
}
