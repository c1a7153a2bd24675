package checks

import (
	"fmt"
	"io/fs"
	"path"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/manticore/ondisk"
	"github.com/lastwrite/lastwrite/analyze/manticore/state"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// checkServerConf reports a manticore.conf with which searchd serves no table.
func checkServerConf(k *state.Ranking, m *state.Member) check.Problems {
	h := m.Host
	x := h.ConfProblem()
	if x == nil {
		return nil
	}
	does := fmt.Sprintf("searchd exits with %q before it reads any data", x.Says)
	if x.Says == "" {
		does = "searchd silently starts without tables or clusters, because it does not look for manticore.json"
	}
	p := check.New("LWM048", h.Name, h.At(x.At, x.Is),
		"%s has %s: %s. The tables are not affected. Correct the file before you start the node.", path.Base(x.File), x.Is, does)
	if h.OnHost().Remote() { // the file comes from the pod's definition
		return check.Problems{p.Harmless("searchd opens no table with this configuration")}
	}
	task := fmt.Sprintf("Correct %s, which has %s", path.Base(x.File), x.Is)
	if o := lists.First(k.Members, func(o *state.Member) bool { return o.Host.Conf != nil && o.Host.ConfProblem() == nil }); o != nil {
		task += "; the file of " + o.NodeName() + " is valid"
	}
	why := "searchd reads " + path.Base(x.File) + " first, and would load no tables"
	return check.Problems{p.FixedBy(do.Run{Text: analyze.Task(task), Why: why}.With(step.Edits).On(nil))}
}

// checkRegistry reports a manticore.json that is missing, damaged or half saved, and
// clusters in it that searchd skips.
func checkRegistry(_ *state.Ranking, m *state.Member) (found check.Problems) {
	h := m.Host
	if h.IsPlain {
		return nil
	}
	name := path.Join(h.Data, "manticore.json")
	other := ""
	if h.Salvage != nil && h.Salvage != h.Config {
		other = fmt.Sprintf(" %s is intact and was read instead.", h.Salvage.File)
	}
	var left []analyze.Evidence
	for _, suffix := range []string{".new", ".old"} {
		if h.Has(name + suffix) {
			left = append(left, h.File(name+suffix, "left behind")...)
		}
	}
	switch c := h.Config; {
	case c != nil && len(c.Damage) > 0:
		p := check.New("LWM001", h.Name, append(h.Damage(&c.Damage[0]), left...),
			"searchd exits immediately and reports this only on the console, not in its log. The tables are not affected.%s", other)
		found = append(found, p.With(state.Rewritten))
	case c == nil:
		found = append(found, check.New("LWM002", h.Name, append(h.File(name, "missing"), left...),
			"Without this file searchd silently starts with no tables and no clusters.%s Restore it before you start the node.", other))
	case h.RefusesEmptyRegistry():
		found = append(found, check.New("LWM002", h.Name, append(h.File(name, "0 bytes"), left...),
			"searchd exits with \"file is empty\". The tables are not affected. Do not delete the file: searchd would then start without them.%s", other))
	case c.Empty:
		found = append(found, check.New("LWM002", h.Name, append(h.File(name, "0 bytes"), left...),
			"searchd treats an empty file as a node without tables or clusters, and starts without a warning.%s", other))
	case h.Broken():
		found = append(found, check.New("LWM002", h.Name, append(h.File(name, "no table"), left...),
			"The file lists no table, although the directory has %s. searchd saves it like this after a start on an empty file.%s",
			prose.Count(len(h.TableDirs), "table"), other))
	case len(left) > 0:
		found = append(found, check.New("LWM002", h.Name, left,
			"searchd was interrupted while saving manticore.json. The file is intact, but the last change may be only in the leftover file."))
	}
	startsEmpty := h.Broken() && (h.Config == nil || len(h.Config.Damage) == 0)
	if startsEmpty && len(h.Tables) > 0 && !h.IsBackup {
		if found[0] = found[0].With(state.Rewritten); !h.RefusesEmptyRegistry() {
			found[0] = found[0].Forbids(do.Start{Within: "before the repair", Why: "searchd would serve no table"}.On(nil))
		}
		if len(h.Parts)+len(h.Orphans) == 0 && !h.IsUsable(h.Salvage) { // no peer has the file
			found[0].Severity = analyze.Error
			found[0].Detail += " The repair rebuilds the file from the table directories."
		}
	}
	if unlisted := h.UnlistedTables(); len(unlisted) > 0 {
		found = append(found, check.New("LWM002", h.Name, h.File(path.Join(h.Data, unlisted[0], unlisted[0]+".meta"), "not listed"),
			"The file does not list table %s, so searchd does not serve it. If it is needed, add it to \"indexes\" before the start.", prose.Join(unlisted)))
	}
	for _, c := range h.SkippedDups {
		p := check.New("LWM003", h.Name, h.At(c.Span, c.Skipped),
			"searchd loads the first of the two and always skips cluster %s. Each cluster needs its own path; only one per node may omit it.", c.Name)
		found = append(found, p.Harmless("the tables of the skipped cluster are not changed"))
	}
	return found
}

// checkAuthFile reports an auth.json that others can read. Only its mode is looked at.
func checkAuthFile(_ *state.Ranking, m *state.Member) check.Problems {
	h := m.Host
	name := path.Join(h.Data, "auth.json")
	if !h.Has(name) || !h.Server.Version.AtLeast(ondisk.ChecksPeers) {
		return nil
	}
	info, err := fs.Stat(h.FS, name)
	if err != nil || info.Mode().Perm()&0o077 == 0 {
		return nil
	}
	p := check.New("LWM042", h.Name, h.File(name, fmt.Sprintf("mode %04o", info.Mode().Perm())),
		"searchd 27.0.0 and later exits if other users can read this file. A copy often has wider permissions than the original: set its mode to 0600.")
	return check.Problems{p.Harmless("the permissions of a file without table data only prevent a start")}
}
