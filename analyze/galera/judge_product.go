package galera

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/plans"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
)

// showsGalera reports whether a file, an option, the log or another node ties the server to Galera.
func showsGalera(m *state.Model) bool {
	hasFiles := m.State != nil || m.View != nil || m.Cache != nil || m.SST != ""
	isMember := !m.UUID.IsZero() || m.Layout.Server.ClusterAddress.Set || m.ShowsMembership()
	return m.Arbitrator || hasFiles || isMember
}

// namePlainServers calls servers of which none shows Galera by the name of their own product.
func namePlainServers(g *state.Group, c *analyze.Cluster) {
	// The restore of a backup decides for itself what it starts.
	isBackup := func(m *state.Model) bool { return m.Backup != nil || m.Node.BackupSet != nil }
	if slices.ContainsFunc(g.All, showsGalera) || slices.ContainsFunc(g.All, isBackup) {
		return
	}

	hasMariaDB, hasMySQL := false, false
	for _, m := range g.All {
		m.Node.Start.Joins = false // there is no cluster to join
		if ondisk.IsFromMySQL(m.Node.Product) {
			m.Node.Product, hasMySQL = plans.PlainMySQL, true
		} else {
			hasMariaDB = true
		}
	}

	c.ShowsNoCluster = true
	switch {
	case !hasMySQL:
		c.ShownProduct = "MariaDB"
	case !hasMariaDB:
		c.Product, c.ShownProduct = plans.PlainMySQL, "MySQL"
	default:
		c.Product, c.ShownProduct = ondisk.MariaDB+", "+plans.PlainMySQL, "MariaDB and MySQL"
	}
}
