package checks

import (
	"cmp"
	"fmt"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// checkStartupFiles reports damaged or missing files that every start needs besides
// InnoDB's: the Aria log, the transaction coordinator's log, the newest binary log and
// the privilege tables.
func checkStartupFiles(_ *state.Comparison, m *state.Model) (found check.Problems) {
	if m.UnflushedRefusal() != "" {
		return nil // see checkUnflushedCopy
	}
	for _, o := range m.ObstaclesOf(ondisk.StartupFile) {
		describe := func(o ondisk.Obstacle) check.Problem { return damagedFileProblem(m, o) }
		if o.Absent {
			describe = func(o ondisk.Obstacle) check.Problem { return missingFileProblem(m, o) }
		}
		p := describe(o).Refuses(o.Error)
		if o.Without == nil {
			p = p.With(check.BlocksStart | check.NeedsResync)
		} else {
			p = p.FixedBy(quarantine(m, o)...).With(check.Demoted) // an equal node without this repair is the better donor
		}
		if o.OfBinlog() && !m.Span.Exact() {
			p = p.With(state.InexactPosition).LossUnknown("the missing binary log determines whether the last transactions were committed")
		}
		found = append(found, p)
	}
	return found
}

// checkSystemDatabase reports a directory without any privilege table.
func checkSystemDatabase(_ *state.Comparison, m *state.Model) check.Problems {
	if m.HasPrivileges() || !m.HasDatabase() || m.IsPartialBackup() {
		return nil
	}
	p := check.New("LWG066", m.Name(), m.Whole(m.Layout.DataFile("mysql"), "no privilege tables"),
		"The mysql database has no privilege tables, so the server %s. Application data is not affected. "+
			"Restore that directory from another node or a backup.", ends(state.NoPrivileges))
	return check.Problems{p.With(check.BlocksStart | check.NeedsResync).Refuses(state.NoPrivileges)}
}

// quarantine renames the files without which the server starts.
func quarantine(m *state.Model, o ondisk.Obstacle) (fix []recovery.Action) {
	h := m.Host()
	if o.Index != "" {
		fix = append(fix, do.CutLine{Path: m.On(h, o.Index), Suffix: path.Base(o.At.File),
			Why: "the server cannot start while the index lists an empty binary log last"}.On(h))
	}
	files := slices.Clone(o.Without)
	slices.SortStableFunc(files, func(x, y string) int { // the commands read the index, so it goes last
		return cmp.Compare(rank.Int(path.Ext(x) == ".index"), rank.Int(path.Ext(y) == ".index"))
	})
	for _, name := range files {
		rename := do.SetAside{Path: m.On(h, name), Why: "the server cannot start with this file, and recreates it"}
		if o.Absent {
			rename.List = m.On(h, o.Without[0])
			rename.Why = "the server then stops looking for the missing binary log. The command first verifies that the log is missing"
		}
		fix = append(fix, rename.On(h))
	}
	return fix
}

func damagedFileProblem(m *state.Model, o ondisk.Obstacle) check.Problem {
	text := fmt.Sprintf("%s is damaged (%s), so the server %s.", o.At.File, o.Quote, ends(o.Error))
	switch {
	case o.Index != "":
		text += fmt.Sprintf(" Nothing was written to this binary log. The server starts once the file and its line at the end of %s are removed.", o.Index)
	case len(o.Without) > 0:
		text += fmt.Sprintf(" InnoDB does not need it. Move %s away, and the server recreates it at startup.", prose.Join(o.Without))
	default:
		text += prose.If(len(m.Lost) == 0, " Application data is not affected.") +
			" Restore the files of this table from another node, or from a backup that is not newer than this node."
	}
	return check.New("LWG054", m.Name(), m.At(o.At, o.Quote), "%s", text)
}

func missingFileProblem(m *state.Model, o ondisk.Obstacle) check.Problem {
	if !o.OfBinlog() {
		return check.New("LWG066", m.Name(), m.At(o.At, o.Quote),
			"%s is missing, so the server %s. Application data is not affected. Restore all files of this table from another node or a backup.",
			o.At.File, ends(o.Error))
	}
	index := o.Without[0]
	text := "The server was shut down cleanly, so no transaction depends on this log."
	if !m.Engine.Clean {
		text = "The log determines which of the last transactions are committed at startup. " +
			"Without it they are rolled back and received again from the other nodes."
	}
	return check.New("LWG065", m.Name(), append(m.At(o.At, o.Quote), m.Whole(index, "lists it last")...),
		"%s lists %s last, but that file is missing, so the server %s. Look for it on the host: it may be missing only from the copy. "+
			"If it is missing there too, rename %s, and the server starts a new binary log. %s",
		index, o.At.File, ends(o.Error), prose.Join(o.Without), text)
}

func ends(refusal string) string {
	switch refusal {
	case ondisk.SilentHang:
		return "hangs without a message"
	case "":
		return "creates a new one and loses the data that only this file has"
	}
	return fmt.Sprintf("fails with %q", refusal)
}
