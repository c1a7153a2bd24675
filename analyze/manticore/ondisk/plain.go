package ondisk

import (
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/manticore"
)

// In plain mode manticore.conf has no data_dir and defines the tables itself. There is no manticore.json and no replication
// (src/searchdconfig.cpp LoadConfigInt).
const LayoutPlain = "plain"

const packagedDataDir = "/var/lib/manticore"

// localTables returns the tables of a configuration that have files.
func localTables(conf *manticore.ServerConf) []manticore.Table {
	if conf == nil || conf.DataDir.Value != "" {
		return nil
	}
	return lists.Where(conf.Tables, func(t manticore.Table) bool {
		return t.Path != "" && slices.Contains([]string{"rt", "percolate", "plain"}, t.Type)
	})
}

// PlainDataDir returns the directory that takes the place of data_dir, "" if the configuration has no table with an absolute path.
func PlainDataDir(conf *manticore.ServerConf) string {
	tables := lists.Where(localTables(conf), func(t manticore.Table) bool { return path.IsAbs(t.Path) })
	if len(tables) == 0 {
		return ""
	}
	holdsAll := func(dir string) bool {
		return !slices.ContainsFunc(tables, func(t manticore.Table) bool { return !Below(t.Path, dir) })
	}
	first := path.Dir(tables[0].Path)
	switch parent := path.Dir(first); {
	case Below(tables[0].Path, packagedDataDir):
		return packagedDataDir
	case !holdsAll(first) && holdsAll(parent) && parent != "/var/lib":
		return parent
	}
	return first
}

// findPlainTables takes the tables from the configuration, or else from the names of the files.
func (h *Host) findPlainTables() {
	found := map[string][]string{} // paths without the extension, by the name of the header
	var tables []manticore.Table
	for _, file := range slices.Sorted(maps.Keys(h.Files)) {
		base := strings.TrimSuffix(file, path.Ext(file))
		found[path.Base(file)] = append(found[path.Base(file)], base)
		if f := h.Files[file]; (f.Table != nil || f.DiskChunk != nil && path.Ext(base) == "") && !strings.Contains(file, analyze.Aside) {
			tables = append(tables, manticore.Table{Name: path.Base(base), Type: prose.Either(f.Table != nil, "rt", "plain"), Path: base})
		}
	}
	if configured := localTables(h.Conf); len(configured) > 0 {
		tables = configured
	}
	h.PlainTables = map[string]string{}
	for _, t := range tables {
		extension := prose.Either(t.Type == "plain", ".sph", ".meta")
		base, _ := h.inTree(t.Path)
		if same := found[path.Base(t.Path)+extension]; !slices.Contains(same, base) && len(same) == 1 {
			base = same[0]
		}
		switch {
		case !slices.Contains(found[path.Base(t.Path)+extension], base):
			h.Unlocated = append(h.Unlocated, t.Name)
		case t.Type == "plain":
			h.PlainTables[t.Name] = base
		default:
			h.addTable(t.Name, base)
		}
	}
}

// UnmatchedLogTables returns the tables with logged transactions whose files only a configuration could name.
func (h *Host) UnmatchedLogTables() (names []string) {
	if !h.IsPlain || len(localTables(h.Conf)) > 0 {
		return nil
	}
	for _, l := range h.Logs {
		for _, x := range l.Tables {
			if x.Transactions > 0 && h.Tables[x.Name] == nil {
				names = append(names, x.Name)
			}
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}
