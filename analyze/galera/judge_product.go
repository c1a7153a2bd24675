package galera

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/internal/ondisk"
)

// showsGalera reports whether a file, an option, the log or another node ties the server to Galera.
func (m *model) showsGalera() bool {
	hasFiles := m.State != nil || m.View != nil || m.Cache != nil || m.SST != ""
	isMember := !m.UUID.IsZero() || m.Layout.Server.ClusterAddress.Set || m.showsMembership()
	return m.Arbitrator || hasFiles || isMember
}

// namePlainServers calls servers of which none shows Galera by the name of their own product.
func (g *group) namePlainServers(c *analyze.Cluster) {
	// The restore of a backup decides for itself what it starts.
	isBackup := func(m *model) bool { return m.Backup != nil || m.Node.BackupSet != nil }
	if slices.ContainsFunc(g.all, (*model).showsGalera) || slices.ContainsFunc(g.all, isBackup) {
		return
	}

	hasMariaDB, hasMySQL := false, false
	for _, m := range g.all {
		m.Node.Start.Joins = false // there is no cluster to join
		if ondisk.IsFromMySQL(m.Node.Product) {
			m.Node.Product, hasMySQL = plainMySQL, true
		} else {
			hasMariaDB = true
		}
	}

	c.ShowsNoCluster = true
	switch {
	case !hasMySQL:
		c.ShownProduct = "MariaDB"
	case !hasMariaDB:
		c.Product, c.ShownProduct = plainMySQL, "MySQL"
	default:
		c.Product, c.ShownProduct = ondisk.MariaDB+", "+plainMySQL, "MariaDB and MySQL"
	}
}
