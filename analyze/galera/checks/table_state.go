package checks

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// checkCrashedTables reports MyISAM and Aria tables that the server has marked as crashed.
func checkCrashedTables(g *state.Comparison, m *state.Model) check.Problems {
	files := m.Tables.Crashed
	if len(files) == 0 || !m.HasDatabase() {
		return nil
	}
	tables := ondisk.TablesOf(files)
	state := ondisk.FileList(tables) + " on " + m.Name() + prose.Verb(len(tables), " is", " are") + " marked as crashed"
	return check.Problems{check.New("LWG141", m.Name(), fileEvidence(g, m, files, "marked as crashed"),
		"%s: the server found damage, or a repair did not finish. Such a table is unreadable until it is repaired, and a repair drops damaged rows. "+
			"Copy its files before the start, because the server may repair it at the first access.", state).
		With(check.Demoted).LossUnknown(state).
		FixedBy(do.Run{
			Title: "save a copy of the crashed tables", Why: state,
			Text: analyze.Task("Copy the files of each crashed table now. Once the server is up, run REPAIR TABLE on it."),
		}.With(step.Edits).On(m.Host()))}
}

// checkDiscardedTables reports tables that wait for IMPORT TABLESPACE. An import needs the file on
// each node, so a peer that has run the same statements may have the rows.
func checkDiscardedTables(g *state.Comparison, m *state.Model) check.Problems {
	files := m.Tables.Discarded
	if len(files) == 0 || !m.HasDatabase() {
		return nil
	}
	tables := ondisk.FileList(ondisk.TablesOf(files))
	p := check.New("LWG142", m.Name(), fileEvidence(g, m, files, "discarded"),
		"The tablespace of %s is discarded. Queries fail until ALTER TABLE ... IMPORT TABLESPACE has run.", tables)
	holders := lists.Where(g.Usable(), func(peer *state.Model) bool {
		isImported := func(file string) bool { return peer.Holds([]string{file}) && !peer.IsUnused(file) }
		return peer != m && peer.UUID == m.UUID && slices.ContainsFunc(files, isImported) && g.SameSchema(m, peer)
	})
	if len(holders) > 0 {
		p.Detail += " The data is on " + prose.Join(state.Names(holders)) + "."
		p = p.With(check.NeedsResync | check.Demoted).LossUnknown(m.Name() + " has not imported " + tables)
	}
	return check.Problems{p}
}
