package ondisk

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// tableEnds is what the files of tables say about their own ends, by their names in the
// data directory.
type tableEnds struct {
	short []string
	blank map[string]*innodb.BlankPage
}

// readEnds finds the tablespaces that end before the size that their first page states,
// and those whose last page in use holds nothing. A server makes a file longer and
// flushes that before it writes the new size there (MariaDB
// storage/innobase/fsp/fsp0fsp.cc fsp_try_extend_data_file, fil/fil0fil.cc
// fil_space_extend_must_retry), so that not even a loss of power leaves a short one.
func (m *Reader) readEnds() (tableEnds, error) {
	ends := tableEnds{blank: map[string]*innodb.BlankPage{}}
	tableOf := func(name string) string { return strings.TrimPrefix(name, m.Data+"/") }
	names := lists.Where(m.Below(m.Data), func(name string) bool {
		return path.Ext(name) == ".ibd" && m.Sizes[name] > 0 && !m.isSkipped(tableOf(name))
	})
	m.reads.tablespaces = make(map[string]tablespaceRead, len(names))
	var err error
	for i, read := range readInParallel(names, m.readTablespace) {
		name := names[i]
		m.reads.tablespaces[name] = read
		err = cmp.Or(err, read.endErr)
		if read.blank != nil {
			ends.blank[tableOf(name)] = read.blank
		} else if m.isShort(name) {
			ends.short = append(ends.short, tableOf(name))
		}
	}
	return ends, err
}

// isShort reports whether readEnds has found a tablespace shorter than its first page states.
func (m *Reader) isShort(name string) bool {
	read := m.reads.tablespaces[name]
	return read.hasHeader && m.Sizes[name] < read.space.MinFileSize()
}

// pages are those that the redo log has to be asked about.
func (t tableEnds) pages() (out []pageID) {
	for _, page := range t.blank {
		out = append(out, pageID{page.Space, page.Number})
	}
	return out
}

// cut returns the tablespaces that were copied in part: the short ones, and those with a
// blank end that the redo log does not explain. Some programs make a file in its full
// length before they fill it.
func (t tableEnds) cut(e *Engine) []string {
	out := slices.Clone(t.short)
	for table, page := range t.blank {
		if e.wholeLog() && page.InUseAt <= e.Checkpoint && !e.Made[pageID{page.Space, page.Number}] {
			out = append(out, table)
		}
	}
	slices.Sort(out)
	return out
}

// wholeLog reports whether everything is known that the redo log does to pages.
func (e *Engine) wholeLog() bool {
	hides := []innodb.Cause{innodb.LogMissing, innodb.LogUnreadable, innodb.LogNotApplied, innodb.LogEncrypted,
		innodb.LogIncomplete, innodb.LogDamaged, innodb.LogCut}
	return e.Clean || !slices.ContainsFunc(e.Doubts, func(d Doubt) bool { return slices.Contains(hides, d.Cause()) })
}
