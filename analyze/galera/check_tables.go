package galera

import (
	"fmt"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
)

// checkTableFiles reports table files that are missing, outdated, truncated or of another table.
func checkTableFiles(g *comparison, m *model) (found check.Problems) {
	lost := lists.Where(m.Lost, func(name string) bool { return !m.replacedFile(name) })
	if len(lost) > 0 {
		found = append(found, g.missingTablesProblem(m, lost))
	}
	if older := m.Engine.Older; len(older) > 0 {
		found = append(found, check.New("LWG072", m.name(), g.fileEvidence(m, older, "older than the redo log"),
			"%s %s older than the rest of the data: %s. The redo log still has changes that were in %s before, and that it does not write "+
				"again. %s The server starts, serves the old rows and says nothing, and CHECK TABLE finds nothing wrong. "+
				"Somebody put back files of an earlier backup, or copied them before the others. Put the files of the moment of the rest back.",
			prose.Count(len(older), "table file"), prose.Verb(len(older), "is", "are"), fileList(older), prose.Verb(len(older), "it", "them"), g.elsewhere(m, older)))
	}
	if cut := m.cutTables(); len(cut) > 0 && m.Condition.usable() {
		found = append(found, g.truncatedTablesProblem(m, cut))
	}
	if swapped := m.Engine.Swapped; len(swapped) > 0 {
		found = append(found, check.New("LWG073", m.name(), g.fileEvidence(m, swapped, "the tablespace of another table"),
			"%s %s not what the name says: %s. The number of the tablespace inside is another one than InnoDB has for the table. "+
				"%s The server starts, and calls the table corrupted when somebody reads it.",
			prose.Count(len(swapped), "table file"), prose.Verb(len(swapped), "is", "are"), fileList(swapped), g.elsewhere(m, swapped)))
	}
	for i, p := range found {
		if len(m.Lost) > 0 { // it is not computed for a directory that is unusable anyway
			found[i] = p.With(check.NeedsResync).Loses(tableLoss(m))
			found[i].Files = m.Lost
		}
	}
	return found
}

func (g *comparison) truncatedTablesProblem(m *model, cut []string) check.Problem {
	return check.New("LWG074", m.name(), g.fileEvidence(m, cut, "shorter than its first page says, or filled up with zeros"),
		"%s %s cut short: %s. The first page of a tablespace says how long it is, and the rest is not there: a copy broke off, its "+
			"disk was full, or somebody copied over %s and stopped. %s The server starts, and the table is corrupted when somebody reads "+
			"as far. Copy the files again from where these came from.",
		prose.Count(len(cut), "table file"), prose.Verb(len(cut), "is", "are"), fileList(cut), prose.Verb(len(cut), "it", "them"), g.elsewhere(m, cut))
}

// missingTablesProblem describes tables without a data file or a definition.
func (g *comparison) missingTablesProblem(m *model, lost []string) check.Problem {
	then := "The server starts and does not mention it, and a full state transfer from here would take the data from the others too: put the files back first."
	if m.Engine.NeedsTables {
		then = fmt.Sprintf("The redo log changes %s, so that the server does not start before %s back.", prose.Verb(len(lost), "it", "them"), prose.Verb(len(lost), "the file is", "the files are"))
	}
	what := "data file"
	if !slices.ContainsFunc(lost, func(name string) bool { return path.Ext(name) != ".frm" && path.Ext(name) != ".par" }) {
		what = "definition"
	}
	tables := len(tablesOf(lost))
	why := "A folder may have been deleted or moved, or its disk is not mounted."
	if folded := m.inOtherLetters(lost[0]); folded != "" {
		why = fmt.Sprintf("%s is there: the files went through a system that does not tell small letters from capital ones, as Windows and macOS. Rename files and folders back.", folded)
	}
	return check.New("LWG063", m.name(), g.fileEvidence(m, lost, "no data"),
		"%s on %s %s no %s any more, or an empty one: %s. %s %s %s",
		prose.Count(tables, "table"), m.name(), prose.Verb(tables, "has", "have"), what, fileList(lost), g.elsewhere(m, lost), why, then)
}

// tableLoss is what a cluster that goes on from w gives up unless somebody puts
// the files of its tables back.
func tableLoss(w *model) analyze.Loss {
	tables := tablesOf(w.Lost)
	n := len(tables)
	if !slices.ContainsFunc(w.Lost, func(name string) bool { return !slices.Contains(w.Engine.Older, name) }) {
		return analyze.Loss{Node: w.name(), Text: fmt.Sprintf("what was written last to %s (%s): %s of an earlier time", prose.Count(n, "table"), fileList(tables), prose.Verb(n, "its file is", "their files are"))}
	}
	return analyze.Loss{Node: w.name(), Text: fmt.Sprintf("the data of %s (%s) unless %s back first", prose.Count(n, "table"), fileList(tables), prose.Verb(n, "its file is put", "their files are put"))}
}

func (g *comparison) fileEvidence(m *model, files []string, quote string) []analyze.Evidence {
	return analyze.Gather(files[:min(len(files), maxNamed)], func(name string) []analyze.Evidence { return m.whole(m.Layout.data(name), quote) })
}

// elsewhere says which other nodes have these tables.
func (g *comparison) elsewhere(m *model, tables []string) string {
	from := names(lists.Where(g.usable(), func(o *model) bool { return o != m && o.UUID == m.UUID && o.holds(tables) }))
	if len(from) == 0 {
		return "No other node that was given has all of them."
	}
	return haveThem(from, len(tables)) + "."
}
