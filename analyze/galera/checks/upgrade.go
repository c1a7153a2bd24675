package checks

import (
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
)

// checkOfflineUpgrade reports a run without Galera that is explained by mariadb-upgrade.
func checkOfflineUpgrade(_ *state.Comparison, m *state.Model) check.Problems {
	u := m.Log.Upgraded
	if u == nil {
		return nil
	}
	return check.Problems{check.New("LWG077", m.Name(), m.At(u.Span, u.Quote),
		"%s was upgraded to %s without Galera. That run used %d transaction IDs, no more than mariadb-upgrade needs, so it is not treated "+
			"as a divergence. If applications were connected at that time, compare CHECKSUM TABLE on all nodes.", m.Name(), u.UpgradeTo, u.Used)}
}
