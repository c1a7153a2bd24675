package plans

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/checks"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// directorySteps makes the steps for one node: every file of its database as it
// is, a new grastate.dat, and nothing that belongs to a process of the past.
func directorySteps(m *state.Model, state galera.SavedState, because string) []analyze.Step {
	steps := []analyze.Step{{
		Op: analyze.Write, Node: m.Name(), File: m.Layout.StateFile("grastate.dat"), Because: because, Parts: []analyze.Part{{Data: state.Encode()}},
	}}
	steps = slices.Grow(steps, len(m.Sizes))
	duplicates := checks.RemovableDuplicates(m)
	for _, name := range m.Below(".") {
		if !Belongs(m, name) || name == m.Layout.StateFile("grastate.dat") {
			continue
		}
		why := omitted(name)
		if slices.Contains(m.InTheWay(), name) {
			why = "LWG054"
		}
		if slices.Contains(duplicates, name) {
			why = "LWG144"
		}
		if name == m.Layout.Cache && m.Unnamed() { // see setAsideOldCache
			why = "LWG009"
		}
		if m.CompletedName(name) == "" {
			why = "LWG161"
		}
		if why != "" {
			steps = append(steps, analyze.Step{Op: analyze.LeaveOut, Node: m.Name(), File: name, Because: why})
			continue
		}
		steps = append(steps, copyStep(m, name))
	}
	for _, dir := range m.NeededSubdirs() { // steps make files, and the directories around them
		inside := func(s analyze.Step) bool {
			return s.Op != analyze.LeaveOut && strings.HasPrefix(s.File, m.Layout.DataFile(dir)+"/")
		}
		if !slices.ContainsFunc(steps, inside) {
			steps = append(steps, analyze.Step{
				Op: analyze.Write, Node: m.Name(), File: m.Layout.DataFile(dir + "/.keep"), Because: "the server does not start without this directory",
				Parts: []analyze.Part{{Data: []byte("The server needs this directory. This file may be deleted.\n")}},
			})
		}
	}
	if text := pathOptions(&m.Layout); text != "" {
		steps = append(steps, analyze.Step{Op: analyze.Write, Node: m.Name(), File: "etc/mysql/my.cnf", Because: "records the paths of this copy; " +
			"it is not the node's own option file", Parts: []analyze.Part{{Data: []byte(text)}}})
	}
	return steps
}

func copyStep(m *state.Model, name string) analyze.Step {
	whole := analyze.Part{Node: m.Name(), File: m.GivenPath(name), Length: -1}
	return analyze.Step{Op: analyze.Copy, Node: m.Name(), File: m.PutBack(m.CompletedName(name)), Parts: []analyze.Part{whole}}
}

// Belongs reports whether a file is a part of the node's database.
func Belongs(m *state.Model, name string) bool {
	if slices.ContainsFunc(m.Layout.Places, func(p ondisk.Place) bool {
		return p.Link != "" && p.Given != "" && (name == p.Given || strings.HasPrefix(name, p.Given+"/"))
	}) {
		return false // it is a part under the name of the link
	}
	if m.InData(name) {
		isOfHost := strings.HasPrefix(name, "etc/") || recovery.IsMarker(name) || slices.Contains(m.Layout.CommandFiles, name)
		return m.Data != "." || !isOfHost
	}
	list := []string{m.Layout.States, path.Dir(m.Layout.Cache), m.Layout.System, m.Layout.Redo, m.Layout.Undo, m.Layout.Binlog}
	return slices.ContainsFunc(list, func(dir string) bool { return dir != "." && strings.HasPrefix(name, dir+"/") })
}

// omitted says why a file is not taken over into a repaired copy, "" if it is.
func omitted(name string) string {
	switch base := path.Base(name); {
	case base == "gvwstate.dat" || base == "gvwstate.dat.tmp":
		return "a stale view; the node would wait for its former members"
	case strings.HasPrefix(base, "gcache.page."):
		return "a gcache page that the server does not read at startup"
	}
	why, _ := recovery.LeftOut(name)
	return string(why)
}

// pathOptions writes the options that say where the parts of a split layout lie, ""
// if everything is in the data directory.
func pathOptions(l *ondisk.Layout) string {
	var b strings.Builder
	line := func(name, dir string) {
		if dir != l.Data {
			fmt.Fprintf(&b, "%s = /%s\n", name, dir)
		}
	}
	line("wsrep_data_home_dir", l.States)
	line("innodb_data_home_dir", l.System)
	line("innodb_log_group_home_dir", l.Redo)
	line("innodb_undo_directory", l.Undo)
	if l.Index != "" {
		fmt.Fprintf(&b, "log_bin = /%s\n", path.Join(l.Binlog, strings.TrimSuffix(path.Base(l.Index), ".index")))
	} else if l.Binlog != l.Data { // the log has its default name
		fmt.Fprintf(&b, "log_bin\nbinlog_directory = /%s\n", l.Binlog)
	}
	if dir := path.Dir(l.Cache); dir != l.States && dir != l.Data {
		fmt.Fprintf(&b, "wsrep_provider_options = \"gcache.dir = /%s\"\n", dir)
	}
	if files := l.DataFiles(); files != "" {
		fmt.Fprintf(&b, "innodb_data_file_path = %s\n", files)
	}
	if b.Len() == 0 {
		return ""
	}
	return "[mysqld]\ndatadir = /" + l.Data + "\n" + b.String()
}
