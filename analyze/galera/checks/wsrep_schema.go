package checks

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// checkWsrepSchema reports missing and truncated tablespaces of the tables in which Galera stores its view.
func checkWsrepSchema(g *state.Comparison, m *state.Model) check.Problems {
	truncated := lists.Where(m.Engine.Cut, func(file string) bool { return strings.HasPrefix(file, "mysql/wsrep_") })
	files := slices.Concat(m.Tables.WsrepSchema, truncated)
	if len(files) == 0 || !m.Condition.Usable() {
		return nil
	}
	return check.Problems{check.New("LWG078", m.Name(), fileEvidence(g, m, files, "no data"),
		"Tablespaces of Galera's system tables are missing or truncated: %s. The server fails with %q. Application data is not affected.",
		ondisk.FileList(files), ondisk.NoWsrepSchema).
		With(check.NeedsFix|check.NeedsResync|check.Demoted).
		Refuses(ondisk.NoWsrepSchema).
		Warns("%s does not start with Galera yet. Start it once with --wsrep-on=OFF --skip-networking, drop %s, and stop it. "+
			"The next start creates the tables again.", m.Name(), ondisk.FileList(ondisk.TablesOf(files)))}
}
