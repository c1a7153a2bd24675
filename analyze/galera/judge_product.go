package galera

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/plans"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
)

// showsGalera reports whether a file, an option, the log or another node ties the server to Galera.
func showsGalera(m *state.Model) bool {
	hasFiles := m.State != nil || m.View != nil || m.Cache != nil || m.SST != ""
	isMember := !m.UUID.IsZero() || m.Layout.Server.ClusterAddress.Set || m.ShowsMembership()
	return m.Arbitrator || hasFiles || isMember
}

// forecastWithoutGalera takes the provider out of the forecast, and does not promise the data of a server that has no other copy of damaged rows.
func forecastWithoutGalera(m *state.Model) {
	start := &m.Node.Start
	start.Joins, start.Changes = false, nil
	hasDataError := slices.ContainsFunc(m.Problems, func(p check.Problem) bool {
		return p.Severity == analyze.Error && p.Impact.Harmless == "" && !p.Has(check.OutsideData) && len(p.Fix) == 0
	})

	switch {
	case start.Outcome != analyze.Clean:
	case m.Engine.Beyond != nil && !m.IsWritingRedo():
		start.Outcome, start.Discards = analyze.Discards, &analyze.Range{}
	case hasDataError:
		start.Outcome = analyze.Unknown
	case m.IsStandalone() && m.WasShutDown(): // without grastate.dat, only InnoDB tells
		m.Node.Ending = analyze.EndingClean
	}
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
		forecastWithoutGalera(m)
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
