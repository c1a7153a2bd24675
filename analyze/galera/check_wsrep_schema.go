package galera

import "github.com/lastwrite/lastwrite/analyze/internal/check"

// noWsrepSchema ends a start that cannot open the tables mysql.wsrep_* (measured with MariaDB 10.11).
const noWsrepSchema = "WSREP: Failed to init wsrep schema"

// checkWsrepSchema reports missing tablespaces of the tables in which Galera stores its view.
func checkWsrepSchema(g *comparison, m *model) check.Problems {
	files := m.Tables.WsrepSchema
	if len(files) == 0 || !m.Condition.usable() {
		return nil
	}
	return check.Problems{check.New("LWG078", m.name(), g.fileEvidence(m, files, "no data"),
		"Tablespaces of Galera's system tables are missing or empty: %s. The server fails with %q. Application data is not affected.",
		fileList(files), noWsrepSchema).
		With(check.NeedsFix|check.NeedsResync|check.Demoted).
		Refuses(noWsrepSchema).
		Warns("%s does not start with Galera yet. Start it once with --wsrep-on=OFF --skip-networking, drop %s, and stop it. "+
			"The next start creates the tables again.", m.name(), fileList(tablesOf(files)))}
}
