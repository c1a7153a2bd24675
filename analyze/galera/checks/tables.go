package checks

import (
	"fmt"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// checkTableFiles reports table files that are missing, outdated, truncated or of another table.
func checkTableFiles(g *state.Comparison, m *state.Model) (found check.Problems) {
	if m.UnflushedRefusal() != "" {
		return nil // see checkUnflushedCopy
	}
	lost := lists.Where(m.Lost, func(name string) bool { return !m.ReplacedFile(name) })
	if len(lost) > 0 {
		found = append(found, missingTablesProblem(g, m, lost))
	}
	if older := m.Engine.Older; len(older) > 0 {
		found = append(found, check.New("LWG072", m.Name(), fileEvidence(g, m, older, "older than the redo log"),
			"%s %s older than the rest of the data: %s. Changes from before the last checkpoint are missing from %s, and the redo log does not replay "+
				"them. %s The server starts and silently serves the old rows, and CHECK TABLE finds no error. "+
				"The files were restored from an earlier backup, or copied before the others. Restore the files that match the rest of the data.",
			prose.Count(len(older), "table file"), prose.Verb(len(older), "is", "are"), ondisk.FileList(older), prose.Verb(len(older), "it", "them"),
			elsewhere(g, m, older)))
	}
	if cut := m.CutTables(); len(cut) > 0 && m.HasDatabase() {
		found = append(found, truncatedTablesProblem(g, m, cut))
	}
	if swapped := m.Engine.Swapped; len(swapped) > 0 {
		found = append(found, check.New("LWG073", m.Name(), fileEvidence(g, m, swapped, "the tablespace of another table"),
			"%s %s mislabeled: %s. The tablespace ID in the file differs from the ID in InnoDB's dictionary. "+
				"%s The server starts, and reports the table as corrupted when it is read.",
			prose.Count(len(swapped), "table file"), prose.Verb(len(swapped), "is", "are"), ondisk.FileList(swapped), elsewhere(g, m, swapped)))
	}
	for i, p := range found {
		if len(m.Lost) > 0 { // it is not computed for a directory that is unusable anyway
			found[i] = p.With(check.NeedsResync).Loses(tableLoss(m))
			found[i].Files = m.Lost
		}
	}
	return found
}

func truncatedTablesProblem(g *state.Comparison, m *state.Model, cut []string) check.Problem {
	return check.New("LWG074", m.Name(), fileEvidence(g, m, cut, "shorter than its header states, or padded with zeros"),
		"%s %s truncated: %s. The size is less than the tablespace header states: "+
			"a copy or an SST was interrupted or had not reached the disk, the disk was full, or an overwrite of %s was aborted. "+
			"%s If the server starts, it reports the table as corrupted when a read reaches the missing part. Copy the files again from their source.",
		prose.Count(len(cut), "table file"), prose.Verb(len(cut), "is", "are"), ondisk.FileList(cut), prose.Verb(len(cut), "it", "them"), elsewhere(g, m, cut))
}

// missingTablesProblem describes tables without a data file or a definition.
func missingTablesProblem(g *state.Comparison, m *state.Model, lost []string) check.Problem {
	then := "The server starts without a warning, and an SST from this node would remove the data from the others too. Restore the files first."
	if m.Condition == state.Fresh {
		then = "The server starts without a warning. Restore the files first."
	}
	if m.Engine.NeedsTables {
		then = fmt.Sprintf("The redo log has changes for %s, so the server does not start until "+
			"%s restored.", prose.Verb(len(lost), "it", "them"), prose.Verb(len(lost), "the file is", "the files are"))
	}
	what := "data file"
	if !slices.ContainsFunc(lost, func(name string) bool { return path.Ext(name) != ".frm" && path.Ext(name) != ".par" }) {
		what = "definition"
	}
	tables := len(ondisk.TablesOf(lost))
	why := "A directory may have been deleted or moved, or its disk is not mounted."
	if folded := m.InOtherLetters(lost[0]); folded != "" {
		why = fmt.Sprintf("%s exists: the files passed through a case-insensitive file system, as on Windows or macOS. "+
			"Restore the original case of the names.", folded)
	}
	state, quote := "missing or empty", "no data"
	if slices.ContainsFunc(lost, func(name string) bool { return m.Sizes[m.Layout.DataFile(name)] > 0 }) {
		state, quote = "missing or truncated", "missing, or shorter than a header states"
		why = "A copy may have been interrupted, or a disk was full."
		if !slices.ContainsFunc(lost, func(name string) bool { return m.Sizes[m.Layout.DataFile(name)] == 0 }) {
			state, quote = "truncated", "shorter than a header states"
		}
	}
	if !slices.ContainsFunc(lost, func(name string) bool { return !slices.Contains(m.Tables.Zeroed, name) }) {
		state = "zeroed"
		quote = "zeros instead of a definition"
		why = "A copy may not have reached the disk before a power failure."
	}
	return check.New("LWG063", m.Name(), fileEvidence(g, m, lost, quote),
		"%s on %s %s a %s %s: %s. %s %s %s",
		prose.Count(tables, "table"), m.Name(), prose.Verb(tables, "has", "have"), state, what, ondisk.FileList(lost), elsewhere(g, m, lost), why, then)
}

// tableLoss is what a cluster that goes on from w gives up unless somebody puts
// the files of its tables back.
func tableLoss(w *state.Model) analyze.Loss {
	tables := ondisk.TablesOf(w.Lost)
	n := len(tables)
	if !slices.ContainsFunc(w.Lost, func(name string) bool { return !slices.Contains(w.Engine.Older, name) }) {
		return analyze.Loss{Node: w.Name(), Text: fmt.Sprintf("the latest writes to %s %s: %s out of date",
			prose.Verb(n, "table", "tables"), ondisk.FileList(tables), prose.Verb(n, "its file is", "their files are"))}
	}
	return analyze.Loss{Node: w.Name(), Text: fmt.Sprintf("the data of %s %s if %s cannot be restored",
		prose.Verb(n, "table", "tables"), ondisk.FileList(tables), prose.Verb(n, "its file", "their files"))}
}

func fileEvidence(g *state.Comparison, m *state.Model, files []string, quote string) []analyze.Evidence {
	return analyze.Gather(files, func(name string) []analyze.Evidence { return m.Whole(m.Layout.DataFile(name), quote) })
}

// elsewhere says which other nodes have these tables.
func elsewhere(g *state.Comparison, m *state.Model, tables []string) string {
	from := state.Names(lists.Where(g.Usable(), func(o *state.Model) bool { return o != m && o.UUID == m.UUID && o.Holds(tables) }))
	if len(from) == 0 {
		return "No other analyzed node has all of them."
	}
	return state.HaveThem(from, len(tables)) + "."
}
