package ondisk

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/manticore"
)

// findLogDir finds the directory of the transaction log: binlog_path names it,
// and without one it is binlog below data_dir (src/searchdconfig.cpp
// ModifyDaemonPaths). A volume holds no configuration, and the makers' Helm chart
// sets binlog_path to data_dir itself, before to its directory data
// (manticoresearch-helm charts/manticoresearch/values.yaml). So where nothing
// names it, the log is where its files are.
func (h *Host) findLogDir() {
	h.BinlogDir = path.Join(h.Data, "binlog")
	if h.Conf == nil || !h.Conf.BinlogPath.Set {
		if dirs := h.logDirs(); len(dirs) > 0 {
			h.BinlogDir = dirs[0]
		}
		return
	}
	switch v := h.Conf.BinlogPath.Value; {
	case v == "":
		h.BinlogOff = true
	case path.IsAbs(v):
		dir, ok := h.inTree(v)
		h.BinlogDir = dir
		h.BinlogAway = !ok || !h.Dirs[dir]
	default:
		h.BinlogDir, _ = h.inData(v)
		h.BinlogAway = !h.Dirs[h.BinlogDir]
	}
}

// MayLogElsewhere reports whether the binlog directory in the copy may be one that searchd no longer uses. The first start of a package
// creates the default one, and it keeps an empty list when binlog_path is set later. A node without unsaved writes has the same list.
func (h *Host) MayLogElsewhere() bool {
	return h.Conf == nil && h.Meta != nil && h.Meta.Damage == nil && len(h.Logs) == 0
}

func (h *Host) BinlogFlush() string {
	if value := h.Conf.BinlogFlush.Value; value == "0" || value == "1" || value == "3" {
		return value
	}
	return "2"
}

// logDirs returns the directories that hold files of a transaction log, the one
// in use first: that which the server replayed at its last start, then one that
// holds more than the tables, because a log that was left when binlog_path
// changed ends before them.
func (h *Host) logDirs() []string {
	replayed := ""
	if h.Journal != nil {
		for _, l := range h.Journal.Lines {
			if file, ok := strings.CutPrefix(l.Text, "binlog: replaying log "); ok {
				replayed, _ = h.inTree(path.Dir(file))
			}
		}
	}
	beyond := map[string]int64{}
	for name := range Each(h.Files, func(f *File) *manticore.BinlogMeta { return f.LogList }) {
		beyond[path.Dir(name)] += 0
	}
	for name, l := range Each(h.Files, func(f *File) *manticore.Log { return f.Log }) {
		dir := path.Dir(name)
		beyond[dir] += 0
		for _, x := range l.Tables {
			if t := h.Tables[x.Name]; t != nil && t.Meta != nil {
				beyond[dir] += max(0, int64(x.Last)-t.Meta.TID)
			}
		}
	}
	return slices.SortedFunc(maps.Keys(beyond), func(a, b string) int {
		return cmp.Or(
			rank.Int(b == replayed)-rank.Int(a == replayed),
			rank.Int(beyond[b] > 0)-rank.Int(beyond[a] > 0),
			rank.Int(b == h.BinlogDir)-rank.Int(a == h.BinlogDir),
			cmp.Compare(beyond[b], beyond[a]),
			cmp.Compare(a, b))
	})
}

// findLogs takes the logs in the order of their replay, and then those that no
// start replays.
func (h *Host) findLogs() {
	h.findLogDir()
	if h.BinlogOff || h.BinlogAway {
		return
	}
	h.Meta = h.Files.At(path.Join(h.BinlogDir, "binlog.meta")).LogList
	seen := map[uint64]*LogFile{}
	for name, l := range Each(h.Files, func(f *File) *manticore.Log { return f.Log }) {
		if path.Dir(name) != h.BinlogDir {
			continue
		}
		number, _ := manticore.LogNumber(path.Base(name))
		seen[number] = &LogFile{Log: l, Number: number, Path: name}
	}
	if h.Meta != nil {
		for _, n := range h.Meta.Files {
			l := seen[n]
			if l == nil {
				l = &LogFile{Log: &manticore.Log{}, Number: n, Listed: true, Missing: true, Path: path.Join(h.BinlogDir, logName(n, h.Meta))}
			}
			if !slices.Contains(h.Logs, l) {
				l.Listed = true
				h.Logs = append(h.Logs, l)
			}
		}
	}
	var rest []*LogFile
	for _, l := range seen {
		if !l.Listed {
			rest = append(rest, l)
		}
	}
	slices.SortFunc(rest, func(a, b *LogFile) int { return cmp.Compare(a.Number, b.Number) })
	h.Logs = append(h.Logs, rest...)
}

type LogFile struct {
	*manticore.Log
	Number  uint64
	Listed  bool // binlog.meta names it
	Missing bool // binlog.meta names it and it is not there
	Path    string

	HasEarlierLife bool            // of a table, whose records are not in Tables
	Superseded     map[string]bool // the tables that an SST has replaced since the log was written
}

func logName(n uint64, m *manticore.BinlogMeta) string {
	digits := 3
	if m.Version >= 15 {
		digits = int(m.Digits)
	}
	return fmt.Sprintf("binlog.%0*d", min(digits, 20), n)
}

// Digests returns what the logs of a host hold of a table, by TID.
func (h *Host) Digests(name string) map[uint64]manticore.Digest {
	out := map[uint64]manticore.Digest{}
	for _, l := range h.Logs {
		if l.Missing || l.Version < 15 || l.Superseded[name] {
			continue
		}
		for i := range l.Tables {
			if l.Tables[i].Name == name {
				for tid, d := range l.Tables[i].Digests.All {
					out[tid] = d
				}
			}
		}
	}
	return out
}

// How many documents a text names one by one, and how many it looks at.
const (
	maxListed = 8
	maxSought = 1 << 10
)

// Documents names the documents that transactions of a table write, as far as
// the logs show them: ", documents 5000 to 5003".
func (h *Host) Documents(name string, first, last int64) string {
	if last-first >= maxSought {
		return ""
	}
	var ids []int64
	logged := h.Digests(name)
	for tid := max(first, 1); tid <= last; tid++ {
		d, ok := logged[uint64(tid)]
		if !ok || d.Data && d.Rows != 1 {
			return "" // a list with gaps would mislead
		}
		if d.Data {
			ids = append(ids, d.ID)
		}
	}
	slices.Sort(ids)
	ids = slices.Compact(ids)
	switch n := len(ids); {
	case n == 0:
		return ""
	case ids[n-1]-ids[0] == int64(n-1):
		return ", " + prose.Range("document", ids[0], ids[n-1])
	case n <= maxListed:
		return ", documents " + prose.Join(strings.Fields(strings.Trim(fmt.Sprint(ids), "[]")))
	}
	return fmt.Sprintf(", %d documents from %d to %d", len(ids), slices.Min(ids), slices.Max(ids))
}

// Gains reports whether a log holds what a start would not see without it, or
// could not while it does not serve the table.
func (h *Host) Gains(l *LogFile) bool {
	return slices.ContainsFunc(l.Tables, func(x manticore.LogTable) bool {
		t := h.Tables[x.Name]
		if t == nil || x.Transactions == 0 {
			return false
		}
		return t.Meta == nil || int64(x.Last) > t.Listed || t.Rewind != nil && int64(x.Last) >= t.Rewind.First
	})
}
