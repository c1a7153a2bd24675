package checks

import (
	"path"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/manticore/state"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
)

// checkScratchName reports a table named tmp. Each start creates a file with that name to test whether it can write to the
// data directory, and exits if that fails (src/fileutils.cpp CheckPath; measured with 32.2.41).
func checkScratchName(_ *state.Ranking, m *state.Member) check.Problems {
	h := m.Host
	dir := path.Join(h.Data, "tmp")
	if t := h.Tables["tmp"]; t == nil || path.Dir(t.Base) != dir || !h.Dirs[dir] {
		return nil
	}

	// searchd takes the names of the files from that of the directory. With the old ones it would serve an empty table.
	const task = "Rename the table's directory tmp to tmp_1, its files tmp.* to tmp_1.*, and its path in manticore.json to tmp_1"
	p := check.New("LWM065", h.Name, h.File(dir, "a directory"),
		"searchd cannot start while table tmp has the directory of that name, which must not be deleted.")
	p.OnlyBlocksStart = true
	if h.Node.Observed.Running {
		p.Remedy = "Copy the documents to a table with another name, and drop tmp, before any node is restarted."
		return check.Problems{p.Harmless("the table is intact")}
	}

	fix := do.Run{Text: analyze.Task(task), Why: "searchd needs that name for a file of its own"}.With(step.Edits).On(nil)
	return check.Problems{p.With(check.OutsideData).Refuses("write error: failed to open tmp: Is a directory").FixedBy(fix)}
}
