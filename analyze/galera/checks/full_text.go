package checks

import (
	"fmt"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
)

// checkFullTextFiles reports missing and truncated tablespaces of full-text indexes.
func checkFullTextFiles(g *state.Comparison, m *state.Model) check.Problems {
	files := m.Tables.FullText
	if len(files) == 0 || !m.HasDatabase() {
		return nil
	}
	tables := ondisk.FileList(ondisk.TablesOf(m.Tables.Indexed))
	loss := fmt.Sprintf("the full-text index of %s. Rebuild the index before clients connect, or a search can crash the server", tables)
	return check.Problems{check.New("LWG076", m.Name(), fileEvidence(g, m, files, "missing or truncated"),
		"Files of the full-text index of %s are missing or truncated: %s. The rows are intact, but the server can crash at the first search. %s",
		tables, ondisk.FileList(files), elsewhere(g, m, files)).
		With(check.NeedsResync).
		Loses(analyze.Loss{Node: m.Name(), Text: loss, Brief: loss}).
		Warns("Restore the FTS_ files of %s on %s, or copy the rows into a new table before applications connect.", tables, m.Name())}
}
