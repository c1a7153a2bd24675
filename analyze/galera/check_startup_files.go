package galera

import (
	"cmp"
	"fmt"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// checkStartupFiles reports damaged or missing files that every start needs besides
// InnoDB's: the Aria log, the transaction coordinator's log, the newest binary log and
// the privilege tables.
func checkStartupFiles(_ *comparison, m *model) (found check.Problems) {
	for _, o := range m.obstacles(startupFile) {
		describe := m.damagedFileProblem
		if o.Absent {
			describe = m.missingFileProblem
		}
		p := describe(o).Refuses(o.Error)
		if o.Without == nil {
			p = p.With(check.BlocksStart | check.NeedsResync)
		} else {
			p = p.FixedBy(m.quarantine(o)...)
		}
		if o.ofBinlog() && !m.Span.Exact() {
			p = p.LossUnknown("the lost binary log decided about the last transactions")
		}
		found = append(found, p)
	}
	return found
}

// checkSystemDatabase reports a directory without any privilege table.
func checkSystemDatabase(_ *comparison, m *model) check.Problems {
	if m.hasPrivileges() || !m.Condition.usable() {
		return nil
	}
	p := check.New("LWG066", m.name(), m.whole(m.Layout.data("mysql"), "no privilege tables"),
		"The database mysql has no privilege tables, so the server %s. The data is not affected. "+
			"Restore that directory from another node or a backup.", ends(noPrivileges))
	return check.Problems{p.With(check.BlocksStart | check.NeedsResync).Refuses(noPrivileges)}
}

// quarantine renames the files without which the server starts.
func (m *model) quarantine(o obstacle) (fix []recovery.Action) {
	h := m.host()
	if o.Index != "" {
		fix = append(fix, recovery.Action{Op: recovery.CutLine, Host: h, Path: m.on(h, o.Index), Text: path.Base(o.At.File),
			Why: "the server does not start with the empty binary log that it names last"})
	}
	files := slices.Clone(o.Without)
	slices.SortStableFunc(files, func(x, y string) int { // the commands read the index, so it goes last
		return cmp.Compare(rank.Int(path.Ext(x) == ".index"), rank.Int(path.Ext(y) == ".index"))
	})
	for _, name := range files {
		rename := recovery.Action{Op: recovery.SetAside, Host: h, Path: m.on(h, name), Why: "the server does not start with it, and makes it again"}
		if o.Absent {
			rename.List = m.on(h, o.Without[0])
			rename.Why = fmt.Sprintf("the newest binary log that %s names is missing, and the server does not start with such a list. "+
				"Where the log is still there, this changes nothing", path.Base(o.Without[0]))
		}
		fix = append(fix, rename)
	}
	return fix
}

func (m *model) damagedFileProblem(o obstacle) check.Problem {
	text := fmt.Sprintf("%s is damaged (%s), so the server %s.", o.At.File, o.Quote, ends(o.Error))
	switch {
	case o.Index != "":
		text += fmt.Sprintf(" Nothing was written to this binary log. Without it, and without its line at the end of %s, the server starts.", o.Index)
	case len(o.Without) > 0:
		text += fmt.Sprintf(" InnoDB does not need it. Move %s away: the server starts, and makes a new one.", prose.Join(o.Without))
	default:
		text += " The data is not affected. Take the files of this table from another node or a backup, of the same moment or older."
	}
	return check.New("LWG054", m.name(), m.at(o.At, o.Quote), "%s", text)
}

func (m *model) missingFileProblem(o obstacle) check.Problem {
	if !o.ofBinlog() {
		return check.New("LWG066", m.name(), m.at(o.At, o.Quote),
			"%s is not there, so the server %s. The data is not affected. Take all files of this table from another node or a backup.",
			o.At.File, ends(o.Error))
	}
	index := o.Without[0]
	text := "The server was shut down cleanly, so this log decides about no transaction."
	if !m.Engine.Clean {
		text = "It would decide which of the last transactions a start commits; without it they are rolled back, and come again from the other nodes."
	}
	return check.New("LWG065", m.name(), append(m.at(o.At, o.Quote), m.whole(index, "names it last")...),
		"%s names %s last, and that file is not there, so the server %s. "+
			"Look for it on the host: it may have been left out of the copy alone. "+
			"If it is gone there too, set aside %s as well; the server then begins a new binary log. %s",
		index, o.At.File, ends(o.Error), prose.Join(o.Without), text)
}

func ends(refusal string) string {
	switch refusal {
	case hangs:
		return "hangs without a message"
	case "":
		return "makes a new one, and loses what only this one holds"
	}
	return fmt.Sprintf("ends with %q", refusal)
}
