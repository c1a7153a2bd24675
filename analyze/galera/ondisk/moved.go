package ondisk

import (
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// addMoved adds the first file of the system tablespace or the redo log if
// nothing has its name but one file that somebody renamed or moved: ibdata1.old,
// old/ib_logfile0. It returns what has to be put back. refusal is what the server
// says without them, "" if it makes a new log.
func (m *Reader) addMoved(f *engineFiles, refusal string) (out []Obstacle) {
	put := func(to *[]innodb.File, dir, name, refusal string) {
		found := m.Renamed(m.Data, name)
		if len(*to) > 0 || found == "" {
			return
		}
		if file, err := f.add(m.FS, found, name); err == nil {
			*to = append(*to, file)
			out = append(out, Obstacle{Error: refusal, At: parse.Span{File: path.Join(dir, name)}, From: found})
		}
	}
	folders := lists.Distinct(lists.Where(m.Below(m.Data), func(name string) bool { return redoFile.MatchString(path.Base(name)) }), path.Dir)
	if len(folders) == 0 {
		put(&f.Log, m.Layout.Redo, "ib_logfile0", refusal)
		put(&f.System, m.Layout.System, "ibdata1", noSystem)
		return out
	}
	if home := path.Join(m.Layout.Redo, "#innodb_redo"); len(folders) == 1 && folders[0] != home && m.addRedo(f, folders[0]) == nil {
		out = append(out, Obstacle{Error: innodb.NoRedo, At: parse.Span{File: home}, From: folders[0]})
	}
	put(&f.System, m.Layout.System, "ibdata1", innodb.NoSystem)
	return out
}

// noSystem is what MariaDB 10.11 says when it finds a redo log alone.
const noSystem = "InnoDB: redo log file './ib_logfile0' exists. Creating system tablespace with existing redo log file is not recommended."

// foreign reports whether a redo log is visibly not of these tablespaces, or of an
// earlier time: a start with it would harm them. A clean one is never beside the
// view of a node that was killed.
func (m *Directory) foreign(r *innodb.Recovery) bool {
	return r.Log.Clean && m.View != nil || slices.ContainsFunc(r.Reasons, func(x innodb.Reason) bool {
		return slices.Contains([]innodb.Cause{innodb.PageAhead, innodb.LogForeign, innodb.PagesOlder, innodb.LogIncomplete, innodb.LogUnreadable}, x.Cause)
	})
}
