package ondisk

import (
	"cmp"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/audit"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/manticore"
)

// zeroUUID is the state UUID of a node that never joined, or whose provider
// gave up on its data.
const zeroUUID = "00000000-0000-0000-0000-000000000000"

// A Host is what the files of one server say.
type Host struct {
	Files Files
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
	Logs        []*LogFile
	Tables      map[string]*Table
	Parts       []*Part // the host in each of its clusters
	Orphans     []*Part // directories of clusters that manticore.json does not name
	Replay      replay
	LastReplay  map[string]loggedReplay // by table; nil if searchd.log does not have the last start
	SkippedDups []manticore.Cluster

	overwritten   []Overwrite // see findOverwrites
	HasUnreadLogs bool        // binlogs of a newer format may have transactions that the tables lack

	SkippedAtStart int64 // logged transactions that the last start did not replay
}

var _ audit.Directory = (*Host)(nil)

// A Table is the forecast for one real-time or percolate table.
type Table struct {
	Name    string
	Base    string // path of its files without their endings, below the host root; "" if outside
	Meta    *manticore.TableMeta
	Refused string // why the server does not serve it, "" if it does
	RAM     int64  // size of the RAM chunk, -1 without one
	Start   int64  // TID after the next start of the server
	Listed  int64  // TID with what the listed logs hold before damage
	Whole   int64  // TID with all valid records before damage, as a repair keeps them
	Known   bool   // the TIDs mean something
	Fresh   bool   // Whole comes from a log

	Logs       []TableLog
	DeadChunks []deadChunk
	Census     *Census // nil after a clean shutdown, and if the IDs cannot be read
	Rewind     *Rewind // nil if a start replays all that the chunks lack

	EarlierLife string // a binlog with records of a replaced table that a start would replay

	IsOpaque   bool // see hasUnknownLayout; its chunks are not examined
	IsNameless bool // Name is that of its directory, which is a hash
}

// Held is how many transactions of a table the files of the host hold, 0 if it
// has no such table.
func (h *Host) Held(name string) int64 {
	if t := h.Tables[name]; t != nil {
		return t.Whole
	}
	return 0
}

// Truncated reports whether the table looks as TRUNCATE leaves it: transactions
// were counted, and neither documents nor disk chunks are there.
// A percolate table always looks so, because its queries are in its .meta.
func (t *Table) Truncated() bool {
	if t.Meta == nil || !t.Known || t.Meta.Percolate {
		return false
	}
	counted := t.Meta.TID > 0 && t.Meta.TID == t.Whole

	// A later start saves an empty RAM chunk. TRUNCATE also resets the count of indexed bytes (both measured with 32.2.41).
	isRAMEmpty := t.RAM < 0 || t.Meta.Bytes == 0
	return counted && t.Meta.Documents == 0 && isRAMEmpty && len(t.Meta.Chunks) == 0
}

// Build resolves the paths of the configuration.
func (h *Host) Build() {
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
	h.HasUnreadLogs = h.HasNewerLogs() && !h.HasFlushedAll()
	h.Server = h.findServer()
}

func (h *Host) findConfig() {
	at := func(name string) *manticore.Config { return h.Files.At(path.Join(h.Data, name)).Config }
	h.Config = at("manticore.json")
	h.Salvage = h.Config
	if h.Broken() {
		for name, c := range Each(h.Files, func(f *File) *manticore.Config { return f.Config }) {
			if path.Dir(name) != h.Data || !h.IsUsable(c) {
				continue
			}
			if h.Salvage = c; strings.HasSuffix(name, ".new") { // the newest
				return
			}
		}
	}
}

// Broken reports whether a start finds no usable manticore.json.
func (h *Host) Broken() bool { return !h.IsPlain && !h.IsUsable(h.Config) }

// IsUsable reports whether a manticore.json is intact. A server that started on an empty one saves one without any table.
func (h *Host) IsUsable(c *manticore.Config) bool {
	return c != nil && c.Whole && (len(c.Tables)+len(c.Clusters) > 0 || len(h.TableDirs) == 0)
}

func (h *Host) findTableDirs() {
	for file := range Each(h.Files, func(f *File) *manticore.TableMeta { return f.Table }) {
		if name := strings.TrimSuffix(path.Base(file), ".meta"); file == path.Join(h.Data, name, name+".meta") {
			h.TableDirs = append(h.TableDirs, name)
		}
	}
}

// UnlistedTables returns the table directories that manticore.json does not name.
func (h *Host) UnlistedTables() []string {
	isListed := map[string]bool{}
	for _, t := range h.Tables {
		isListed[path.Base(t.Base)] = true
	}
	return lists.Where(h.TableDirs, func(name string) bool { return !h.IsPlain && !isListed[name] })
}

func (h *Host) findServerConf() {
	h.DataDir = packagedDataDir
	for name, c := range Each(h.Files, func(f *File) *manticore.ServerConf { return f.Conf }) {
		if c.Searchd && (h.Conf == nil || strings.Contains(name, "etc/manticoresearch")) {
			h.Conf = c
		}
		if !c.Searchd && c.Refused != nil {
			h.Unread = c
		}
	}
	for _, l := range Each(h.Files, func(f *File) *manticore.ServerLog { return f.Journal }) {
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
		h.DataDir = cmp.Or(PlainDataDir(h.Conf), h.DataDir)
	}
	h.Addresses = h.Conf.Addresses()
}

// findAddresses looks for the host's own address where the configuration does
// not tell it, as in a pod: in the log, or by the name of the node in the lists
// of its clusters.
func (h *Host) findAddresses() {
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
func (h *Host) findMemory() {
	want := manticore.SharedMemoryName(h.DataDir)
	all := maps.Collect(Each(h.Files, func(f *File) *manticore.SharedMemory { return f.Memory }))
	for _, name := range slices.Sorted(maps.Keys(all)) {
		m := all[name]
		if path.Base(name) == want || h.Files.At(name).MemoryOf == h.DataDir || h.Conf == nil && len(all) == 1 {
			h.Memory = m
		} else {
			h.Strangers = append(h.Strangers, m)
		}
	}
}

func (h *Host) addTable(name, base string) {
	t := &Table{Name: name, Base: base, RAM: -1}
	if base != "" {
		t.Meta = h.Files.At(base + ".meta").Table
		if size, ok := h.Sizes[base+".ram"]; ok {
			t.RAM = size
		}
	}
	t.IsOpaque = h.hasUnknownLayout(t)
	t.Refused = h.refused(t)
	h.Tables[name] = t
}

// hasNoFiles reports whether manticore.json has all there is of a table.
func hasNoFiles(t manticore.Table) bool {
	return t.Type == "distributed" || t.Type == "template" || t.Type == "shard"
}

func (h *Host) findTables() {
	h.Tables = map[string]*Table{}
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
	if !h.Broken() || h.Salvage != h.Config {
		return
	}
	for _, dir := range h.UnlistedTables() {
		name, isNamed := manticore.TableIn(dir)
		if h.Tables[name] != nil {
			continue
		}
		h.addTable(name, path.Join(h.Data, dir, dir))
		if t := h.Tables[name]; !isNamed { // searchd ignores an entry under the name of the directory
			t.IsNameless, t.Refused, t.DeadChunks = true, "only manticore.json had its name", nil
		}
	}
}

func (h *Host) refused(t *Table) string {
	switch m := t.Meta; {
	case t.Base == "":
		return "its directory is not in the copy"
	case m == nil:
		return "it has no .meta"
	case m.Binary && m.Percolate, t.IsOpaque: // its own release serves it
		return ""
	case t.IsNewer():
	case m.Damage != nil && m.Damage.Kind == parse.BadVersion:
		return "its .meta has a different version: " + m.Damage.Got
	case m.Damage != nil:
		return "its .meta cannot be parsed"
	}
	return h.loadChunks(t)
}

func (h *Host) At(span parse.Span, quote string) []analyze.Evidence {
	return analyze.Quote(h.Name, span, quote)
}

func (h *Host) File(name, quote string) []analyze.Evidence {
	return h.At(parse.Span{File: name}, quote)
}

func (h *Host) Damage(d *parse.Damage) []analyze.Evidence {
	if d == nil {
		return nil
	}
	return h.At(d.Span, d.Quote())
}

// Unserved lists those of the tables that a start leaves out.
func (h *Host) Unserved(tables []string) []string {
	return slices.DeleteFunc(slices.Clone(tables), func(name string) bool {
		t := h.Tables[name]
		return t == nil || t.Refused == ""
	})
}
