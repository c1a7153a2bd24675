package manticore

import (
	"fmt"
	"io/fs"
	"path"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// checkServerConf reports a manticore.conf with which searchd serves no table.
func checkServerConf(k *ranking, m *member) check.Problems {
	h := m.Host
	x := h.confProblem()
	if x == nil {
		return nil
	}
	does := fmt.Sprintf("searchd ends with %q before it looks at any data", x.Says)
	if x.Says == "" {
		does = "searchd starts without any table and any cluster, and no message: it does not look for manticore.json"
	}
	p := check.New("LWM048", h.Name, h.at(x.At, x.Is),
		"%s has %s: %s. The tables are not affected. Correct the file before any start.", path.Base(x.File), x.Is, does)
	if h.onHost().Remote() { // the file comes from the pod's definition
		return check.Problems{p.Harmless("searchd opens no table with this configuration")}
	}
	task := fmt.Sprintf("correct %s, which has %s", path.Base(x.File), x.Is)
	if o := lists.First(k.members, func(o *member) bool { return o.Host.Conf != nil && o.Host.confProblem() == nil }); o != nil {
		task += "; that of " + o.name() + " is whole"
	}
	why := "the server reads " + path.Base(x.File) + " before anything else, and would serve no table"
	return check.Problems{p.FixedBy(recovery.Action{Op: recovery.Run, Text: analyze.Task(task), Why: why})}
}

// checkRegistry reports a manticore.json that is missing, damaged or half saved, and
// clusters in it that searchd skips.
func checkRegistry(_ *ranking, m *member) (found check.Problems) {
	h := m.Host
	name := path.Join(h.Data, "manticore.json")
	other := ""
	if h.Salvage != nil && h.Salvage != h.Config {
		other = fmt.Sprintf(" %s is whole and was read in its place.", h.Salvage.File)
	}
	var left []analyze.Evidence
	for _, suffix := range []string{".new", ".old"} {
		if h.Has(name + suffix) {
			left = append(left, h.file(name+suffix, "left behind")...)
		}
	}
	switch c := h.Config; {
	case c != nil && len(c.Damage) > 0:
		p := check.New("LWM001", h.Name, append(h.damage(&c.Damage[0]), left...),
			"searchd ends at once and says so on the console only, not in its log. The tables are not affected.%s", other)
		found = append(found, p.With(rewritten))
	case c == nil:
		found = append(found, check.New("LWM002", h.Name, append(h.file(name, "not there"), left...),
			"Without the file searchd starts with no table and no cluster, and no message.%s Put it back before any start.", other))
	case c.Empty:
		found = append(found, check.New("LWM002", h.Name, append(h.file(name, "0 bytes"), left...),
			"searchd reads an empty file as a node without tables and clusters, and starts silently.%s", other))
	case len(left) > 0:
		found = append(found, check.New("LWM002", h.Name, left,
			"The server was interrupted while it saved manticore.json. The file itself is whole; what the interrupted save would have "+
				"changed may be in the other."))
	}
	for _, c := range h.SkippedDups {
		p := check.New("LWM003", h.Name, h.at(c.Span, c.Skipped),
			"searchd takes the first of the two and leaves cluster %s out of every start. "+
				"A cluster needs a path of its own: only one per node can do without.", c.Name)
		found = append(found, p.Harmless("the tables of the skipped cluster stay as they are"))
	}
	return found
}

// checkAuthFile reports an auth.json that others can read. Only its mode is looked at.
func checkAuthFile(_ *ranking, m *member) check.Problems {
	h := m.Host
	name := path.Join(h.Data, "auth.json")
	if !h.Has(name) || !h.Server.Version.atLeast(checksPeers) {
		return nil
	}
	info, err := fs.Stat(h.FS, name)
	if err != nil || info.Mode().Perm()&0o077 == 0 {
		return nil
	}
	p := check.New("LWM042", h.Name, h.file(name, fmt.Sprintf("mode %04o", info.Mode().Perm())),
		"searchd 27.0.0 or newer ends when others can read this file. A copy often has a wider mode than the original: set 0600.")
	return check.Problems{p.Harmless("the mode of a file without table data only stops a start")}
}
