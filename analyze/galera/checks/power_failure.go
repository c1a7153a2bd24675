package checks

import (
	"fmt"
	"path"

	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// unrenamedProblem describes a new tablespace whose rename did not reach the directory.
func unrenamedProblem(m *state.Model, o ondisk.Obstacle) check.Problem {
	h := m.Host()
	file := o.At.File
	p := check.New("LWG160", m.Name(), m.At(o.At, o.Quote),
		"The rename of %s is in the redo log but did not reach the disk, as after a power failure. The file has no tablespace ID yet, so the server %s.",
		file, ends(o.Error)).Refuses(o.Error).With(check.NeedsResync | check.Demoted)
	if !m.Engine.Recreates {
		return p.With(check.BlocksStart)
	}
	p.Detail += " Without the file, crash recovery rebuilds the table from the redo log."
	return p.FixedBy(do.SetAside{
		Path: m.On(h, file), Title: "rename " + path.Base(file),
		Why: "crash recovery fails on this file, and rebuilds it from the redo log",
	}.On(h))
}

// checkStaleTables reports tables whose files are from before a schema change that InnoDB has completed.
// The position may not count that statement, so no other node is known to have the same tables.
func checkStaleTables(_ *state.Comparison, m *state.Model) (found check.Problems) {
	if !m.HasDatabase() {
		return nil
	}
	for _, s := range m.Tables.Stale {
		p := check.New("LWG161", m.Name(), m.Whole(m.Layout.DataFile(s.File), "left by a completed schema change"),
			"%s, as after a power failure. The table may be unreadable or have the wrong definition, and neither a start nor an IST repairs that.",
			describeStaleTable(s)).With(check.NeedsResync | check.Demoted | check.ResyncsPeers)
		if s.IsRepairable() {
			p = p.FixedBy(completeSchemaChange(m, s)...)
		} else {
			p = p.LossUnknown("the files of a table on "+m.Name()+" do not match its last schema change").
				Warns("%s on %s. Check that table before you start the other nodes.", describeStaleTable(s), m.Name())
		}
		found = append(found, p)
	}
	return found
}

func describeStaleTable(s ondisk.StaleTable) string {
	switch {
	case s.Change == ondisk.TableDropped:
		return fmt.Sprintf("InnoDB has dropped %s, but its files are still in the directory", ondisk.TableOf(s.File))
	case s.Change == ondisk.TableRenamed:
		return fmt.Sprintf("InnoDB has renamed %s to %s, but its definition still has the old name", ondisk.TableOf(s.File), ondisk.TableOf(s.Target))
	case s.Change == ondisk.TableRebuilt:
		return fmt.Sprintf("InnoDB has rebuilt %s, but its new tablespace is still in %s", ondisk.TableOf(s.Target), s.File)
	case s.Target == "":
		return fmt.Sprintf("An ALTER TABLE is complete, but its new definition is still in %s", s.File)
	}
	return fmt.Sprintf("An ALTER TABLE of %s is complete, but its new definition is still in %s", ondisk.TableOf(s.Target), s.File)
}

// completeSchemaChange repeats the file operations that the directory has lost.
func completeSchemaChange(m *state.Model, s ondisk.StaleTable) []recovery.Action {
	h := m.Host()
	const title = "complete the last schema change"
	why := "the table was " + s.Change + ", but that did not reach the directory"
	fix := lists.Map(s.SetAside, func(file string) recovery.Action {
		return do.SetAside{Path: m.On(h, m.Layout.DataFile(file)), Title: title, Why: why}.On(h)
	})
	for _, rename := range s.Renames {
		fix = append(fix, do.Rename{
			Path: m.On(h, m.Layout.DataFile(rename.From)), To: m.On(h, m.Layout.DataFile(rename.To)), Title: title, Why: why,
		}.On(h))
	}
	return fix
}

// checkUnflushedCopy names the cause of the zeroed files on a node that lost power soon after it received them.
// Where they end the start, it stands for the findings about each of them.
func checkUnflushedCopy(g *state.Comparison, m *state.Model) check.Problems {
	if !m.IsUnflushedCopy() {
		return nil
	}
	zeroed := m.Tables.Zeroed
	p := check.New("LWG162", m.Name(), fileEvidence(g, m, zeroed[:min(len(zeroed), ondisk.MaxNamed)], "zeros instead of a definition"),
		"%s contain zeros: they were copied here, as by an rsync SST, and had not reached the disk when the host went down. "+
			"Any other file of that copy may be incomplete too, so the node needs another SST.",
		prose.Count(len(zeroed), "table definition")).With(check.NeedsResync | check.Demoted)
	if refusal := m.UnflushedRefusal(); refusal != "" {
		p = p.With(check.BlocksStart).Refuses(refusal)
	}
	return check.Problems{p.LossUnknown("files of " + m.Name() + " had not reached the disk")}
}
