package checks

import (
	"fmt"

	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/parse"
)

// checkServesAlone reports a former member whose server runs without replication. An IST would keep its own rows.
func checkServesAlone(_ *state.Comparison, m *state.Model) check.Problems {
	if !m.ServesAlone() {
		return nil
	}
	lead := fmt.Sprintf("%s serves clients without replication, so it may have writes of its own. Keep clients away from it.", m.Name())
	evidence := m.At(parse.Span{File: ".", Field: "wsrep_cluster_status"}, "Disconnected")
	p := check.New("LWG151", m.Name(), evidence, "%s Compare its tables, and let it join by SST.", lead).
		With(check.NeedsResync | check.MayBeAhead | state.RunningServer).LossUnknown(m.Name() + " may have written without replication")
	p.Lead = lead
	return check.Problems{p}
}
