package galera

import (
	"fmt"

	"github.com/lastwrite/lastwrite/analyze/internal/provider"
)

// foundNoDonor reports whether the node asked for a state transfer that never began, so that its files are still its own. The request
// alone writes sst_in_progress and the zero UUID. All data nodes wait like this if they rejoin an arbitrator that has outlived them,
// because its seqno is higher (measured with MariaDB 11.8).
func (m *model) foundNoDonor() bool {
	e := m.Engine
	mayHaveAsked := m.State != nil && (!provider.HasHistory(m.State) || m.SST != "")
	if !mayHaveAsked || m.UUID.IsZero() || e.Missing {
		return false
	}
	if e.Exact {
		return m.Node.Observed.FoundNoDonor(fmt.Sprintf("%s:%d", e.UUID, e.Seqno))
	}
	return !m.isDown() && m.Node.Observed.FoundNoDonor(m.UUID.String()) // the log of a running server has lost no lines
}
