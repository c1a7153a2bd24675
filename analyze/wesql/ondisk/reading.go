package ondisk

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/logs/loghistory"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
	"github.com/lastwrite/lastwrite/parse/mysql/optionfile"
	"github.com/lastwrite/lastwrite/parse/wesql"
)

// A Reading is one node while it is read. Log files, slices of the archive and
// mysql.ibd are taken from the pass over the input, the rest is small and read
// when it is over.
type Reading struct {
	M       *Model
	Options analyze.Options

	hasReadLogs bool

	mu       sync.Mutex
	Diagnose func(*Engine) // records the faults of an engine whose files were read
}

var (
	_ analyze.LogReader     = (*Reading)(nil)
	_ analyze.LoggedReading = (*Reading)(nil)
	_ analyze.TracedReading = (*Reading)(nil)
)

// used are the options that a judgement rests on.
var used = []string{
	"datadir", "log_bin", "log_bin_index", "innodb_data_file_path", "innodb_log_group_home_dir", "innodb_undo_directory",
	"serverless", "source_verify_checksum", "recovery_snapshot_from_objectstore",
	"raft_replication_cluster_info", "raft_replication_cluster_id", "raft_replication_log_type_node", "raft_replication_current_term",
	"raft_replication_force_change_meta", "raft_replication_force_reset_meta", "raft_replication_force_single_mode", "raft_replication_force_recover_index",
	"raft_replication_recover_backup", "raft_replication_archive_recovery",
	"objectstore_provider", "objectstore_region", "objectstore_endpoint", "objectstore_bucket", "repo_objectstore_id", "branch_objectstore_id", "server_id_on_objectstore",
	"smartengine_data_dir", "smartengine_wal_dir", innodb.Folding,
	"sync_binlog", "innodb_flush_log_at_trx_commit", "smartengine_flush_log_at_trx_commit",
	"port", "socket", "server_id", "sync_relay_log", "raft_replication_auto_leader_transfer", "objectstore_use_https",
}

func (m *Model) Configure() {
	for _, name := range []string{m.In("my.cnf"), "my.cnf", "etc/my.cnf", "etc/mysql/my.cnf", "etc/mysql/mysql.conf.d/mysqld.cnf"} {
		c, err := optionfile.Read(m.FS, name, optionfile.Below(m.FS, "."))
		if err != nil {
			continue
		}
		m.ConfFile, m.Refused = name, c.Refused
		settings := c.Settings.In(optionfile.ServerGroups(optionfile.MySQL, "8.0"))
		for _, option := range used {
			if s, ok := settings.Last(option); ok {
				m.Settings = append(m.Settings, s)
			}
		}
		m.Conf, _ = optionfile.NewServer(m.Settings)
		return
	}
}

// Locate finds the log: where the option says, else in the data directory, else
// in a directory of its own beside it.
func (m *Model) Locate() {
	m.LogDir, m.Base = m.Data, "binlog"
	if v := m.Conf.LogBin; v.Set && v.V != "" {
		m.Base = path.Base(v.V)
	}
	dirs := []string{m.Data}
	if v := m.Conf.LogBin.V; strings.Contains(v, "/") {
		if at, ok := optionfile.Below(m.FS, ".")(v + ".index"); ok {
			dirs = append(dirs, path.Dir(at))
		}
	}
	const most = 4
	_ = analyze.Directories(m.FS, func(name string, l analyze.Listing) bool {
		if Depth(name) > most || isStore(m.FS, name, l) || path.Base(name) == "recovery_tmp" {
			return false
		}
		dirs = append(dirs, name)
		return true
	})
	for _, dir := range dirs {
		if at := LogIndex(m.FS, dir, analyze.List(m.FS, dir)); at != "" {
			m.found(at)
			return
		}
	}
	for _, e := range analyze.List(m.FS, m.Data) { // the list is left of a log that is gone
		if !m.Conf.LogBin.Set && e.Type().IsRegular() && strings.HasSuffix(e.Name(), ".index") {
			m.found(path.Join(m.Data, e.Name()))
			return
		}
	}
	m.found(path.Join(m.LogDir, m.Base+".index"))
}

func (m *Model) found(index string) {
	m.IndexPath, m.LogDir = index, path.Dir(index)
	m.Base = strings.TrimSuffix(path.Base(index), ".index")
	if v := m.Conf.LogBinIndex; v.Set && v.V != "" {
		m.IndexPath = path.Join(m.LogDir, path.Base(v.V))
	}
}

// Take returns the consumer of a file.
func (r *Reading) Take(name string) analyze.Take {
	m, dir, file := r.M, path.Dir(name), path.Base(name)
	server := m.Layout == LayoutServer
	base, number := binlog.SplitName(file)
	slice, archived := wesql.ParseSliceName(file)
	switch {
	case server && number > 0 && base == m.Base && dir == m.LogDir:
		return r.takeLog(name, 0)
	case server && name == m.In("mysql.ibd"):
		return func(in io.Reader, _ io.ReaderAt, size int64) error {
			x, err := wesql.ReadRows(in, name, size)
			r.mu.Lock()
			defer r.mu.Unlock()
			m.Rows = x
			return err
		}
	case archived && path.Base(dir) == "binlog" && m.Layout != LayoutPlain:
		return r.takeLog(name, slice.End)
	}
	return nil
}

// takeLog returns the consumer of a file of the log, or of a slice of one up to
// byte end.
func (r *Reading) takeLog(name string, end int64) analyze.Take {
	return func(in io.Reader, at io.ReaderAt, size int64) error {
		o := wesql.Options{Offset: max(end-size, 0)}
		l := newLedger()
		o.Visit = func(e *wesql.Entry) { l.add(name, e) }
		x, err := wesql.ReadLog(in, at, name, size, o)
		r.mu.Lock()
		defer r.mu.Unlock()
		r.M.Logs[name] = LogEvidence{x, l}
		if end == 0 { // what is wrong with slices is told with their store
			r.M.Damage = append(r.M.Damage, x.Damage...)
		}
		return err
	}
}

// Finish reads what is small, and returns the node.
func (r *Reading) Finish(ctx context.Context) (*analyze.Node, error) {
	m := r.M
	var errs []error
	tree, err := analyze.NewTree(ctx, m.FS)
	if err != nil {
		return nil, err
	}
	m.Tree = tree
	if m.Stored == nil && !r.hasReadLogs { // the caller knows only the directory
		r.ReadLogs(loghistory.Within(m.FS, r.LogPlaces()))
	}
	if m.Stored == nil {
		errs = m.small(ctx, r.Options.Deep)
		if m.Engine != nil {
			r.Diagnose(m.Engine)
		}
	}
	switch m.Layout {
	case LayoutStore:
		m.Runs, m.Bad, m.Large = m.Store.Runs, m.Store.Bad, m.Store.Large
	case LayoutServer:
		m.Assemble()
		if m.Stored == nil {
			errs = append(errs, m.findMissing())
		}
	}
	m.node()
	m.describePages()
	return m.Node, errors.Join(errs...)
}

// small reads auto.cnf, the index, the redo log, stores and engine.
func (m *Model) small(ctx context.Context, deep bool) (errs []error) {
	m.findStore(&errs)
	errs = append(errs, m.checkSnapshot(ctx, deep))
	if m.Layout == LayoutStore {
		return errs
	}
	if b, err := m.Read(m.In("auto.cnf"), wesql.MaxText); err == nil {
		m.Auto, m.HasAuto = wesql.ParseAutoConf(m.In("auto.cnf"), b), true
		m.Damage = append(m.Damage, m.Auto.Damage...)
	}
	if deep {
		errs = append(errs, m.scanPages(ctx))
	}
	if m.Layout == LayoutPlain {
		return append(errs, m.readRedo(ctx))
	}
	if b, err := m.Read(m.IndexPath, wesql.MaxText); err == nil {
		m.HasIndex, m.IndexRaw = true, b
		m.Index = binlog.ParseIndex(m.IndexPath, b)
		m.Damage = append(m.Damage, m.Index.Damage...)
	} else if !errors.Is(err, fs.ErrNotExist) {
		errs = append(errs, err)
	}
	return append(errs, m.readRedo(ctx), m.readEngine(ctx, deep), m.readFolding())
}

func (m *Model) Read(name string, limit int64) ([]byte, error) {
	if b, ok := m.Stored[name]; ok {
		return b[:min(int64(len(b)), limit)], nil
	}
	in, err := m.FS.Open(name)
	if err != nil {
		return nil, err
	}
	defer in.Close()
	info, err := in.Stat()
	if err != nil {
		return nil, err
	}
	if !info.Mode().IsRegular() {
		return nil, fs.ErrNotExist
	}
	return io.ReadAll(io.LimitReader(in, limit))
}

// A readable is an open file whose parts are read in any order.
type readable interface {
	fs.File
	io.ReaderAt
}

func (m *Model) Open(name string) (readable, error) {
	in, err := m.FS.Open(name)
	if err != nil {
		return nil, err
	}
	at, ok := in.(readable)
	if !ok {
		in.Close()
		return nil, &fs.PathError{Op: "read", Path: name, Err: errors.ErrUnsupported}
	}
	return at, nil
}

// evidenceSchema names the layout of Evidence. A change of any field below it
// that an older or newer version would misread raises the number.
const evidenceSchema = "wesql/3"

// Evidence is what a bundle holds of a node.
type Evidence struct {
	Schema string `json:"schema"`
	Taken
	Index   *string                `json:"index,omitempty"` // the list of the log files, as it is
	Logs    map[string]LogEvidence `json:"logs"`            // by path
	Auto    *wesql.AutoConf        `json:"auto,omitempty"`
	Options []Option               `json:"options"`
	Heads   map[string][]byte      `json:"heads"` // the first bytes of some files
}

// Taken is what a node and its evidence have alike.
type Taken struct {
	LogDir    string           `json:"log_dir"` // directory of the log files
	Base      string           `json:"base"`    // of their names: "master-bin"
	IndexPath string           `json:"index_path"`
	ConfFile  string           `json:"option_file"`       // "" if none was found
	Refused   *parse.Damage    `json:"refused,omitempty"` // because of which no server program reads its options, or starts
	Folding   *int             `json:"folding,omitempty"` // lower_case_table_names of the dictionary, nil if unknown
	Rows      *wesql.Rows      `json:"rows,omitempty"`
	Redo      redoState        `json:"redo"`
	Store     *Store           `json:"store,omitempty"`  // inside of the data directory, or the node itself
	Engine    *Engine          `json:"engine,omitempty"` // nil if there is no smartengine directory
	Damage    []parse.Damage   `json:"damage"`
	Loans     []Loan           `json:"loans,omitempty"`
	Told      []analyze.Moment `json:"told,omitempty"` // by error logs
}

// LogEvidence is one log file with the digests of its entries; nil if it was not
// read.
type LogEvidence struct {
	Log    *wesql.Log `json:"log,omitempty"`
	Ledger *ledger    `json:"ledger,omitempty"`
}

// An Option is a setting of the option file that a judgement rests on.
type Option struct {
	Name     string     `json:"name"`
	HasValue bool       `json:"has_value"`
	Value    string     `json:"value"`
	At       parse.Span `json:"at"`
}

// maxKept is how many of the newest entries of a node keep their digests in a
// bundle.
const maxKept = 1 << 18

// heads are the files of which Judge reads the first bytes: a position of the
// redo log, and the stage of a rebuild.
func (m *Model) heads() []string {
	return []string{m.In("ibdata"), m.In("ibdata1"), m.In("#status_snapshot_recovery")}
}

const headSize = 34

// Evidence implements analyze.Reading.
func (r *Reading) Evidence(func(string) string) any {
	m := r.M
	k := Evidence{Schema: evidenceSchema, Taken: m.Taken, Logs: map[string]LogEvidence{}, Heads: map[string][]byte{}}
	if m.HasIndex {
		text := string(m.IndexRaw)
		k.Index = &text
	}
	if m.HasAuto {
		k.Auto = &m.Auto
	}
	for _, s := range m.Settings {
		k.Options = append(k.Options, Option{s.Name, s.HasValue, s.Value, s.Span})
	}
	room := maxKept
	for _, l := range slices.Backward(m.Chain) {
		x := l.LogEvidence
		if x.Ledger != nil {
			ledger := *x.Ledger
			x.Ledger = &ledger
			ledger.Behind = newest(ledger.Behind, &room)
			ledger.Runs = newest(ledger.Runs, &room)
		}
		k.Logs[l.Path] = x
	}
	if m.Store != nil {
		s := *m.Store
		s.Runs = newest(s.Runs, &room)
		k.Store = &s
	}
	for _, name := range m.heads() {
		if b, err := m.Read(name, headSize); err == nil {
			k.Heads[name] = b
		}
	}
	return k
}

// newest takes room for the entries of runs, beginning with the last, and cuts
// off what has none.
func newest(runs []Run, room *int) []Run {
	out := slices.Clone(runs)
	for i := len(out) - 1; i >= 0; i-- {
		x := &out[i]
		if n := len(x.Digests); n > *room {
			cut := n - *room
			x.First, x.Digests = x.First+uint64(cut), x.Digests[cut:]
		}
		*room -= len(x.Digests)
	}
	return slices.DeleteFunc(out, func(x Run) bool { return len(x.Digests) == 0 })
}

// Missing implements analyze.Reading.
func (r *Reading) Missing() []string {
	n := 0
	count := func(runs []Run) {
		for _, x := range runs {
			n += len(x.Digests)
		}
	}
	for _, l := range r.M.Chain {
		if l.Ledger != nil {
			count(l.Ledger.Runs)
			count(l.Ledger.Behind)
		}
	}
	if r.M.Store != nil {
		count(r.M.Store.Runs)
	}
	if n > maxKept {
		return []string{fmt.Sprintf("the digests of the oldest %d log entries", n-maxKept)}
	}
	return nil
}
