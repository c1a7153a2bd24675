package ondisk

import (
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
)

// absolute reports whether the server writes whole paths into the list of the
// log files, as it does if log_bin is one: all lines name one directory.
func (m *Model) absolute() bool {
	list := m.Index.Entries
	return len(list) > 0 && path.IsAbs(list[0].Path) && !slices.ContainsFunc(list, func(e Entry) bool { return path.Dir(e.Path) != path.Dir(list[0].Path) })
}

// Elsewhere reports whether a line of the index leads to a place where the
// server does not keep its log.
func (m *Model) Elsewhere(line string) bool {
	dir := path.Dir(line)
	switch {
	case !path.IsAbs(line):
		return false
	case m.ConfFile == "": // the server that wrote it knew
		return !m.absolute()
	case path.IsAbs(m.Conf.LogBin.V):
		return dir != path.Dir(m.Conf.LogBin.V)
	}
	return !m.Conf.DataDir.Set || dir != path.Clean(m.Conf.DataDir.V)
}

// HasOnlyFormerLog reports whether log_bin names a directory that is not in the copy, and the log in the data directory predates that
// option. With an absolute log_bin the server writes absolute lines, so a current log that was copied into the data directory has those.
func (m *Model) HasOnlyFormerLog() bool {
	configured, data := m.Conf.LogBin.V, m.Conf.DataDir.V
	isOutside := path.IsAbs(configured) && path.IsAbs(data) && path.Dir(configured) != path.Clean(data)
	isRelative := len(m.Index.Entries) > 0 && !slices.ContainsFunc(m.Index.Entries, func(e Entry) bool { return path.IsAbs(e.Path) })
	return m.Layout == LayoutServer && isOutside && m.LogDir == m.Data && isRelative
}

// LinePrefix is what comes before the names in the index.
func (m *Model) LinePrefix() string {
	switch {
	case path.IsAbs(m.Conf.LogBin.V) && m.LogDir != m.Data:
		return path.Dir(m.Conf.LogBin.V) + "/"
	case m.ConfFile == "" && m.absolute():
		return path.Dir(m.Index.Entries[0].Path) + "/"
	}
	return "./"
}

// volume is where the root of the node lies on its host, as far as the list of
// the log files tells: the whole paths in it end like the paths of the files.
func (m *Model) volume() string {
	for _, e := range m.Index.Entries {
		if dir := path.Dir(e.Path); m.absolute() && m.LogDir != "." {
			root, _ := strings.CutSuffix(dir, "/"+m.LogDir)
			if root != dir {
				return root
			}
		}
	}
	return ""
}

// NewLogOnly reports whether the only listed file is an empty log that begins
// with entry 1, beside older ones.
func (m *Model) NewLogOnly() bool {
	listed := m.Listed()
	if len(listed) != 1 || len(m.Chain) < 2 || listed[0].Log == nil {
		return false
	}
	return listed[0].Log.First == 1 && listed[0].Log.Entries == 0
}

// An Entry is a line of an index.
type Entry = binlog.Entry
