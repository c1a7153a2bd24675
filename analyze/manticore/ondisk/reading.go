package ondisk

import (
	"context"
	"fmt"
	"io"
	"io/fs"
	"iter"
	"maps"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/logs/loghistory"
	"github.com/lastwrite/lastwrite/parse/manticore"
)

type Reading struct {
	Name      string
	Dir       fs.FS
	Candidate analyze.Candidate
	Options   analyze.Options

	mu          sync.Mutex
	Files       Files
	hasReadLogs bool
	isRecalled  bool // from a bundle, which has no content of files
}

var (
	_ analyze.LogReader     = (*Reading)(nil)
	_ analyze.LoggedReading = (*Reading)(nil)
	_ analyze.TracedReading = (*Reading)(nil)
)

func Below(name, dir string) bool { return dir == "." || strings.HasPrefix(name, dir+"/") }

// Take returns the consumer of a file. Which paths count is known only when
// manticore.json has been read, so every file of a known kind is.
func (r *Reading) Take(name string) analyze.Take {
	isBackup := r.Candidate.Layout == LayoutBackup
	if isBackup && name == BackupManifest {
		return r.takeManifest
	}
	inData := Below(name, r.Candidate.Data) || isBackup && Below(name, backupTables)
	kind := manticore.KindOf(name)
	switch kind {
	case manticore.ConfigFile, manticore.ConfigNew, manticore.ConfigOld:
		if path.Dir(name) != r.Candidate.Data {
			return nil
		}
	case manticore.TableMetaFile, manticore.TableRAM, manticore.DiskChunkHeader, manticore.DeadRowMap,
		manticore.GrastateFile, manticore.GvwstateFile, manticore.GaleraCacheFile:
		if !inData {
			return nil
		}
	case manticore.BinlogMetaFile, manticore.LogFile, manticore.SharedMemoryFile, manticore.ServerConfFile:
	default:
		return nil
	}
	return func(in io.Reader, at io.ReaderAt, size int64) error {
		f, err := ParseFile(kind, name, in, at, size)
		r.mu.Lock()
		defer r.mu.Unlock()
		r.Files[name] = &f
		return err
	}
}

func (r *Reading) takeManifest(in io.Reader, _ io.ReaderAt, _ int64) error {
	manifest, err := readManifest(in)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.Files[BackupManifest] = &File{Manifest: manifest}
	return err
}

// ParseFile parses one file. galera.cache is walked in the order of its ring,
// not from its first byte to its last.
func ParseFile(kind manticore.Kind, name string, in io.Reader, at io.ReaderAt, size int64) (f File, err error) {
	text := func(limit int64) []byte {
		var buf []byte
		buf, err = io.ReadAll(io.LimitReader(in, limit))
		return buf
	}
	switch kind {
	case manticore.ConfigFile, manticore.ConfigNew, manticore.ConfigOld:
		f.Config, err = manticore.ReadConfig(in, name, size)
	case manticore.LogFile:
		f.Log, err = manticore.ReadLog(in, at, name, size)
	case manticore.TableMetaFile:
		f.Table, err = manticore.ReadTableMeta(in, name, size)
	case manticore.TableRAM:
		f.RAMChunk, err = manticore.ReadRAMChunk(at, name, size)
	case manticore.DiskChunkHeader:
		f.DiskChunk, err = manticore.ReadDiskChunk(in, name, size)
	case manticore.DeadRowMap:
		f.DeadRows = new(int64)
		*f.DeadRows, err = manticore.CountDeadRows(in)
	case manticore.ServerConfFile:
		f.Conf, err = manticore.ReadServerConf(in, name)
	case manticore.GaleraCacheFile:
		if f.Cache, err = galera.ReadCache(at, name, size); err == nil {
			f.WriteSets, err = manticore.ReadWriteSets(at, f.Cache)
		}
	case manticore.BinlogMetaFile:
		f.LogList = manticore.ParseBinlogMeta(name, text(manticore.BinlogMetaMaxSize), size)
	case manticore.SharedMemoryFile:
		f.Memory = manticore.ParseSharedMemory(name, text(manticore.SharedMemoryMaxSize))
	case manticore.GrastateFile:
		f.State = galera.ParseState(name, text(galera.MaxText), size)
	case manticore.GvwstateFile:
		f.View = galera.ParseView(name, text(galera.MaxText), size)
	}
	return f, err
}

// Finish lists the host's files, reads those that the pass did not bring, and
// builds the node.
func (r *Reading) Finish(ctx context.Context) (*analyze.Node, error) {
	tree, err := analyze.NewTree(ctx, r.Dir)
	if err != nil {
		return nil, err
	}
	if !r.isRecalled && !r.hasReadLogs { // the caller knows only the directory
		r.ReadLogs(loghistory.Within(r.Dir, r.LogPlaces()))
	}

	h := &Host{Name: r.Name, FS: r.Dir, Data: r.Candidate.Data, Files: r.Files, Tree: tree, IsBackup: r.Candidate.Layout == LayoutBackup}
	h.IsPlain = r.Candidate.Layout == LayoutPlain
	h.Build()
	if !r.isRecalled && !h.HasUnreadLogs {
		if err := h.scanTables(ctx, r.Options.Deep); err != nil {
			return nil, err
		}
	}
	h.Settle(r.Options)
	return h.NewNode(r.Candidate), nil
}

// Settle forecasts the next start of a host that was built.
func (h *Host) Settle(o analyze.Options) {
	if v, ok := parseVersion(o.Server); ok {
		h.Server = server{Version: v, Exact: true, Why: "chosen with --server"}
	}
	for _, name := range h.TablesWhere(h.TableNames(), (*Table).HasChunks) {
		t := h.Tables[name]
		t.Census = h.storedCensus(name)
		if t.Census != nil && len(t.Logs) > 0 {
			t.Rewind = t.Census.Rewind
		} else {
			t.Rewind = h.uncountedRewind(name)
		}
	}
	h.ReplayLogs()
}

// evidenceSchema names the layout of Evidence. A change of any field below it
// that an older or newer version would misread raises the number.
const evidenceSchema = "manticore/3"

// Evidence is what a bundle holds of a host.
type Evidence struct {
	Schema string `json:"schema"`
	Files  Files  `json:"files"`
}

// Files are the files of a host that were parsed, by path below its root.
type Files map[string]*File

// A File is what was parsed of one file: one of these.
type File struct {
	Config  *manticore.Config       `json:"config,omitempty"`
	LogList *manticore.BinlogMeta   `json:"log_list,omitempty"`
	Log     *manticore.Log          `json:"log,omitempty"`
	Table   *manticore.TableMeta    `json:"table,omitempty"`
	Memory  *manticore.SharedMemory `json:"memory,omitempty"`
	Conf    *manticore.ServerConf   `json:"conf,omitempty"`
	Journal *manticore.ServerLog    `json:"journal,omitempty"`
	State   *galera.StateFile       `json:"state,omitempty"`
	View    *galera.ViewFile        `json:"view,omitempty"`
	Cache   *galera.Cache           `json:"cache,omitempty"`

	WriteSets *manticore.WriteSets `json:"write_sets,omitempty"` // with Cache

	// The bundles of earlier releases lack these.
	RAMChunk  *manticore.RAMChunk  `json:"ram_chunk,omitempty"`
	DiskChunk *manticore.DiskChunk `json:"disk_chunk,omitempty"`
	DeadRows  *int64               `json:"dead_rows,omitempty"`
	Manifest  *Manifest            `json:"manifest,omitempty"`

	Census      *Census `json:"census,omitempty"`       // with Table
	DamagedFile string  `json:"damaged_file,omitempty"` // with DiskChunk: one of its files; with Table: its .settings or a word file

	// MemoryOf is the data_dir from which the name of a Memory file is derived. A pseudonym of the directory would give another name.
	MemoryOf string `json:"memory_of,omitempty"`
}

// At returns what was parsed of a file, and nothing if it is not there.
func (f Files) At(name string) File {
	if x := f[name]; x != nil {
		return *x
	}
	return File{}
}

// Each calls yield for the files of one kind, in the order of their paths.
func Each[T any](files Files, kind func(*File) *T) iter.Seq2[string, *T] {
	return func(yield func(string, *T) bool) {
		for _, name := range slices.Sorted(maps.Keys(files)) {
			if x := kind(files[name]); x != nil && !yield(name, x) {
				return
			}
		}
	}
}

// maxKept is how many of the newest write sets of a cache a bundle holds.
const maxKept = 1 << 18

// Evidence implements analyze.Reading.
func (r *Reading) Evidence(func(string) string) any {
	k := Evidence{evidenceSchema, maps.Clone(r.Files)}
	for name, c := range Each(r.Files, func(f *File) *galera.Cache { return f.Cache }) {
		newest := *c
		newest.Index = *c.Index.Newest(maxKept)
		k.Files[name] = &File{Cache: &newest, WriteSets: r.Files[name].WriteSets}
	}
	for name, memory := range Each(r.Files, func(f *File) *manticore.SharedMemory { return f.Memory }) {
		for _, conf := range Each(r.Files, func(f *File) *manticore.ServerConf { return f.Conf }) {
			if dir := conf.DataDir.Value; path.Base(name) == manticore.SharedMemoryName(dir) {
				k.Files[name] = &File{Memory: memory, MemoryOf: dir}
			}
		}
	}
	return k
}

// Missing implements analyze.Reading.
func (r *Reading) Missing() []string {
	var out []string
	for name, c := range Each(r.Files, func(f *File) *galera.Cache { return f.Cache }) {
		if n := c.Index.Len(); n > maxKept {
			out = append(out, fmt.Sprintf("the oldest %d write sets of %s", n-maxKept, name))
		}
	}
	return out
}
