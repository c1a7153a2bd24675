package manticore

import (
	"cmp"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/internal/audit"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/manticore"
)

// zeroUUID is the state UUID of a node that never joined, or whose provider
// gave up on its data.
const zeroUUID = "00000000-0000-0000-0000-000000000000"

// A host is what the files of one server say.
type host struct {
	files Files
	Name  string
	FS    fs.FS  // rooted at the host root
	Data  string // data_dir below it
	analyze.Tree

	IsBackup bool     // see layoutBackup
	LeftOut  []string // tables that the backup was made without

	IsPlain     bool              // see layoutPlain
	PlainTables map[string]string // those that indexer builds: the path of their files, by name
	Unlocated   []string          // tables of manticore.conf whose files are not in the copy
	TableDirs   []string          // the directories below data_dir that have a .meta of their name

	Node      *analyze.Node
	Config    *manticore.Config // the one that a start reads; nil if there is none
	Salvage   *manticore.Config // Config, or the sibling that tells more when Config does not parse
	Conf      *manticore.ServerConf
	Unread    *manticore.ServerConf // in the place of Conf, and says nothing
	Journal   *manticore.ServerLog
	DataDir   string   // as configured, the packages' default otherwise
	Addresses []string // of the node's API
	Memory    *manticore.SharedMemory
	Strangers []*manticore.SharedMemory // shared memory files of another data_dir
	Server    server

	BinlogDir   string // below the host root, "" if it is not in the copy
	BinlogOff   bool   // binlog_path is empty
	BinlogAway  bool   // configured outside of what was copied
	Meta        *manticore.BinlogMeta
	Logs        []*logFile
	Tables      map[string]*table
	Parts       []*part // the host in each of its clusters
	Orphans     []*part // directories of clusters that manticore.json does not name
	Replay      replay
	LastReplay  map[string]loggedReplay // by table; nil if searchd.log does not have the last start
	SkippedDups []manticore.Cluster

	overwritten   []overwrite // see findOverwrites
	hasUnreadLogs bool        // binlogs of a newer format may have transactions that the tables lack

	SkippedAtStart int64 // logged transactions that the last start did not replay
}

var _ audit.Directory = (*host)(nil)

// A table is the forecast for one real-time or percolate table.
type table struct {
	Base    string // path of its files without their endings, below the host root; "" if outside
	Meta    *manticore.TableMeta
	Refused string // why the server does not serve it, "" if it does
	RAM     int64  // size of the RAM chunk, -1 without one
	Start   int64  // TID after the next start of the server
	Listed  int64  // TID with what the listed logs hold before damage
	Whole   int64  // TID with all valid records before damage, as a repair keeps them
	Known   bool   // the TIDs mean something
	Fresh   bool   // Whole comes from a log

	Logs       []tableLog
	DeadChunks []deadChunk
	Census     *Census // nil after a clean shutdown, and if the IDs cannot be read
	Rewind     *Rewind // nil if a start replays all that the chunks lack

	EarlierLife string // a binlog with records of a replaced table that a start would replay

	isOpaque bool // see hasUnknownLayout; its chunks are not examined
}

// held is how many transactions of a table the files of the host hold, 0 if it
// has no such table.
func (h *host) held(name string) int64 {
	if t := h.Tables[name]; t != nil {
		return t.Whole
	}
	return 0
}

// truncated reports whether the table looks as TRUNCATE leaves it: transactions
// were counted, and neither documents nor a RAM chunk nor disk chunks are there.
// A percolate table always looks so, because its queries are in its .meta.
func (t *table) truncated() bool {
	if t.Meta == nil || !t.Known || t.Meta.Percolate {
		return false
	}
	counted := t.Meta.TID > 0 && t.Meta.TID == t.Whole
	return counted && t.Meta.Documents == 0 && t.RAM < 0 && len(t.Meta.Chunks) == 0
}

// build resolves the paths of the configuration.
func (h *host) build() {
	h.findServerConf()
	h.findTableDirs()
	h.findConfig()
	h.findMemory()
	h.findTables()
	if !h.IsBackup {
		h.findLogs()
		h.findClusters()
		h.assignLogs()
		h.findLastReplay()
	}
	h.findAddresses()
	h.hasUnreadLogs = h.hasNewerLogs() && !h.hasFlushedAll()
	h.Server = h.findServer()
}

func (h *host) findConfig() {
	at := func(name string) *manticore.Config { return h.files.at(path.Join(h.Data, name)).Config }
	h.Config = at("manticore.json")
	h.Salvage = h.Config
	if h.broken() {
		for name, c := range each(h.files, func(f *File) *manticore.Config { return f.Config }) {
			if path.Dir(name) != h.Data || !h.isUsable(c) {
				continue
			}
			if h.Salvage = c; strings.HasSuffix(name, ".new") { // the newest
				return
			}
		}
	}
}

// broken reports whether a start finds no usable manticore.json.
func (h *host) broken() bool { return !h.IsPlain && !h.isUsable(h.Config) }

// isUsable reports whether a manticore.json is intact. A server that started on an empty one saves one without any table.
func (h *host) isUsable(c *manticore.Config) bool {
	return c != nil && c.Whole && (len(c.Tables)+len(c.Clusters) > 0 || len(h.TableDirs) == 0)
}

func (h *host) findTableDirs() {
	for file := range each(h.files, func(f *File) *manticore.TableMeta { return f.Table }) {
		if name := strings.TrimSuffix(path.Base(file), ".meta"); file == path.Join(h.Data, name, name+".meta") {
			h.TableDirs = append(h.TableDirs, name)
		}
	}
}

// unlistedTables returns the table directories that manticore.json does not name.
func (h *host) unlistedTables() []string {
	isListed := map[string]bool{}
	for _, t := range h.Tables {
		isListed[path.Base(t.Base)] = true
	}
	return lists.Where(h.TableDirs, func(name string) bool { return !h.IsPlain && !isListed[name] })
}

func (h *host) findServerConf() {
	h.DataDir = packagedDataDir
	for name, c := range each(h.files, func(f *File) *manticore.ServerConf { return f.Conf }) {
		if c.Searchd && (h.Conf == nil || strings.Contains(name, "etc/manticoresearch")) {
			h.Conf = c
		}
		if !c.Searchd && c.Refused != nil {
			h.Unread = c
		}
	}
	for _, l := range each(h.files, func(f *File) *manticore.ServerLog { return f.Journal }) {
		if h.Journal == nil || l.Starts > 0 {
			h.Journal = l
		}
	}
	if h.Conf == nil {
		return
	}
	h.IsPlain = h.IsPlain || len(localTables(h.Conf)) > 0 && !h.Has(path.Join(h.Data, "manticore.json"))
	h.DataDir = cmp.Or(h.Conf.DataDir.Value, h.DataDir)
	if h.IsPlain {
		h.DataDir = cmp.Or(plainDataDir(h.Conf), h.DataDir)
	}
	h.Addresses = h.Conf.Addresses()
}

// findAddresses looks for the host's own address where the configuration does
// not tell it, as in a pod: in the log, or by the name of the node in the lists
// of its clusters.
func (h *host) findAddresses() {
	if len(h.Addresses) > 0 {
		return
	}
	if h.Journal != nil {
		h.Addresses = h.Journal.Listen
	}
	name := "-" + strings.NewReplacer("_", "-", ".", "-").Replace(h.Name) + "-" // a volume has those of its project and its use too
	for _, p := range h.Parts {
		for _, a := range p.Entry.Nodes {
			host, _, _ := strings.Cut(a, ":")
			label, _, _ := strings.Cut(host, ".")
			named := strings.Trim(label, "0123456789[]") != ""
			if named && strings.Contains(name, "-"+strings.ReplaceAll(label, "_", "-")+"-") && !slices.Contains(h.Addresses, a) {
				h.Addresses = append(h.Addresses, a)
			}
		}
	}
}

// findMemory takes the shared memory file whose name belongs to the data_dir,
// or the only one there is when the configuration was not copied.
func (h *host) findMemory() {
	want := manticore.SharedMemoryName(h.DataDir)
	all := maps.Collect(each(h.files, func(f *File) *manticore.SharedMemory { return f.Memory }))
	for _, name := range slices.Sorted(maps.Keys(all)) {
		m := all[name]
		if path.Base(name) == want || h.files.at(name).MemoryOf == h.DataDir || h.Conf == nil && len(all) == 1 {
			h.Memory = m
		} else {
			h.Strangers = append(h.Strangers, m)
		}
	}
}

func (h *host) addTable(name, base string) {
	t := &table{Base: base, RAM: -1}
	if base != "" {
		t.Meta = h.files.at(base + ".meta").Table
		if size, ok := h.Sizes[base+".ram"]; ok {
			t.RAM = size
		}
	}
	t.isOpaque = h.hasUnknownLayout(t)
	t.Refused = h.refused(t)
	h.Tables[name] = t
}

// hasNoFiles reports whether manticore.json has all there is of a table.
func hasNoFiles(t manticore.Table) bool {
	return t.Type == "distributed" || t.Type == "template" || t.Type == "shard"
}

func (h *host) findTables() {
	h.Tables = map[string]*table{}
	if h.IsPlain {
		h.findPlainTables()
		return
	}
	if h.Salvage != nil {
		for _, x := range h.Salvage.Tables {
			if _, twice := h.Tables[x.Name]; twice || hasNoFiles(x) {
				continue
			}
			base := ""
			if h.IsBackup && h.isLeftOutOfBackup(x.Name) {
				h.LeftOut = append(h.LeftOut, x.Name)
				continue
			} else if h.IsBackup {
				base = path.Join(backupTables, x.Name, path.Base(x.Path))
			} else if strings.ContainsAny(x.Path, `/\`) {
				base, _ = h.inTree(strings.ReplaceAll(x.Path, `\`, "/"))
			} else if p, ok := h.inData(path.Join(x.Path, x.Path)); ok && x.Path != "" {
				base = p
			}
			h.addTable(x.Name, base)
		}
	}
	if !h.broken() || h.Salvage != h.Config {
		return
	}
	for _, name := range lists.Where(h.TableDirs, func(name string) bool { return h.Tables[name] == nil }) {
		h.addTable(name, path.Join(h.Data, name, name))
	}
}

func (h *host) refused(t *table) string {
	switch m := t.Meta; {
	case t.Base == "":
		return "its directory is not in the copy"
	case m == nil:
		return "it has no .meta"
	case m.Binary && m.Percolate, t.isOpaque: // its own release serves it
		return ""
	case t.isNewer():
	case m.Damage != nil && m.Damage.Kind == parse.BadVersion:
		return "its .meta has a different version: " + m.Damage.Got
	case m.Damage != nil:
		return "its .meta cannot be parsed"
	}
	return h.loadChunks(t)
}

func (h *host) at(span parse.Span, quote string) []analyze.Evidence {
	return analyze.Quote(h.Name, span, quote)
}

func (h *host) file(name, quote string) []analyze.Evidence {
	return h.at(parse.Span{File: name}, quote)
}

func (h *host) damage(d *parse.Damage) []analyze.Evidence {
	if d == nil {
		return nil
	}
	return h.at(d.Span, d.Quote())
}

// unserved lists those of the tables that a start leaves out.
func (h *host) unserved(tables []string) []string {
	return slices.DeleteFunc(slices.Clone(tables), func(name string) bool {
		t := h.Tables[name]
		return t == nil || t.Refused == ""
	})
}
