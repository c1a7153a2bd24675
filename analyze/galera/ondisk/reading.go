package ondisk

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/clutter"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/logs/loghistory"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// A Reading is one node while it is read. The write-set cache is
// taken from the pass over the input; the position needs a few pages and the
// redo log, which are read at random when the pass is over.
type Reading struct {
	name      string
	dir       fs.FS
	candidate analyze.Candidate
	options   analyze.Options
	layout    Layout

	mu     sync.Mutex
	cache  *Cache
	log    *ErrorLog         // nil until ReadLogs
	pages  []Tablespace      // with Options.Deep
	copies []innodb.PageCopy // the same
	model  *Reader           // what Finish made, or what comes from a bundle
}

var (
	_ analyze.LogReader     = (*Reading)(nil)
	_ analyze.LoggedReading = (*Reading)(nil)
	_ analyze.TracedReading = (*Reading)(nil)
)

// Take returns the consumer of the cache, and in a deep run of
// tablespaces, whose pages are to be checked.
func (r *Reading) Take(name string) analyze.Take {
	switch {
	case clutter.Is(name):
	case name == r.layout.Cache && !r.options.SkipsWriteSets:
		return r.takeCache
	case r.options.SkipsTable != nil && r.isTableFile(name) && r.options.SkipsTable(name):
	case r.options.Deep && (r.layout.holds(name) || r.isNewTablespace(name)):
		return r.checkPages(name)
	case r.options.Deep && isDoublewrite(name):
		return r.readCopies(name)
	case r.options.Deep && r.layout.isRedo(name):
		return func(io.Reader, io.ReaderAt, int64) error { return nil } // Finish reads it
	}
	return nil
}

// isTableFile reports whether a file is the tablespace of one table. MySQL's dictionary is at the top of the data directory.
func (r *Reading) isTableFile(name string) bool {
	return path.Ext(name) == ".ibd" && path.Dir(name) != r.layout.Data
}

// Finish reads what is small or has to be read at random, and returns the node.
func (r *Reading) Finish(ctx context.Context) (*analyze.Node, error) {
	if r.model != nil {
		return r.recalled(ctx)
	}
	if r.log == nil { // the caller knows only the directory
		r.ReadLogs(loghistory.Within(r.dir, r.LogPlaces()))
	}

	var errs []error
	var pageCheck *limitedCheck
	m := NewReader(&Directory{Data: r.candidate.Data, Pages: r.pages, Copies: r.copies, Evidence: Evidence{Layout: r.layout, Cache: r.cache, Arbitrator: r.candidate.Layout == LayoutArbitrator}}, r.dir)
	tree, err := analyze.NewTree(ctx, r.dir)
	maps.DeleteFunc(tree.Sizes, func(name string, _ int64) bool { return clutter.Is(name) })
	m.Tree, errs = tree, append(errs, err)
	m.Log = *r.log
	m.selectRelease()
	m.Damage = append(m.Damage, m.Layout.Damage...)
	m.hasSkippedCache = r.options.SkipsWriteSets && m.Has(r.layout.Cache)
	errs = append(errs, m.states(), m.readSkippedCache())
	m.surroundings()
	m.linkPlaces()
	errs = append(errs, m.follow(ctx))
	m.listings = m.listFiles()
	m.readHints()
	if !m.Arbitrator {
		m.recognizeUpgrade()
		m.transfers()
		m.FindObstacles()
		errs = append(errs, m.findFolding())
		m.FindBackup()
		m.inspectBackup()
		m.Certificate = m.ReadCertificate()
		m.reads.skips = r.options.SkipsTable
		if r.options.Deep {
			m.reuseDeepCheck()
		} else {
			pageCheck = m.beginPageCheck(ctx, r.options.PageBudget)
		}
		engine, err := readEngine(ctx, m)
		m.Engine = engine
		errs = append(errs, m.readSkippedCache())
		m.noted()
		m.findPagedEnd()
		m.findUnrecordedEnd()
		m.Late = lateReader{m}
		errs = append(errs, err, m.scanGap(ctx, maxEagerScan))
		m.Damage = append(m.Damage, engine.Damage...)
	}
	m.Node = r.node(m)
	if !m.Arbitrator {
		if pageCheck != nil {
			pageCheck.finish(ctx)
		}
		m.ExcuseRemadePages()
		m.readAlterStart()
		if r.options.Deep || m.Backup != nil {
			errs = append(errs, m.checkOtherFiles(ctx, r.options.Deep && r.options.SkipsTable == nil))
		}
		m.Node.Caveats = m.Caveats()
	}
	if m.Cache != nil {
		m.Damage = append(m.Damage, m.Cache.Damage...)
	}
	m.MergeViews()
	m.Node.Damage = m.Damage
	r.model = m
	return m.Node, errors.Join(errs...)
}

// Directory returns what Finish has read.
func (r *Reading) Directory() *Directory { return r.model.Directory }

func (r *Reading) node(m *Reader) *analyze.Node {
	product := ProductOf(r.candidate.Product, m.LastVersion())
	return &analyze.Node{Name: r.name, System: "galera", Product: product, Release: m.releaseOf(product), Damage: m.Damage}
}

// readHints reads what a bundle has in its list of files, or what one of an older release has only together with the data.
func (m *Reader) readHints() {
	m.UpgradedTo = cmp.Or(m.UpgradedTo, m.readUpgradeInfo())
	if info, err := fs.Stat(m.FS, m.Layout.StateFile("grastate.dat")); err == nil {
		m.StateModified = info.ModTime()
	}
}

// readAlterStart needs the targets of ddl_recovery.log, and only the list of files that a bundle has too.
func (m *Reader) readAlterStart() {
	if len(m.Tables.Changing) == 0 {
		return
	}

	// An earlier crash can have left such a file too, but ddl_recovery.log no longer names that.
	for _, name := range m.AlterLeftovers() {
		if path.Ext(name) != ".frm" || !m.IsChanging(strings.TrimPrefix(name, m.Data+"/")) {
			continue
		}
		if info, err := fs.Stat(m.FS, name); err == nil {
			m.AlterStarted = info.ModTime()
		}
	}
}

func (m *Reader) states() error {
	var errs []error
	read := func(base string) (name string, buf []byte, size int64, ok bool) {
		name = m.Layout.StateFile(base)
		buf, size, err := readSmall(m.FS, name)
		if !errors.Is(err, fs.ErrNotExist) {
			errs = append(errs, err)
		}
		return name, buf, size, err == nil
	}
	if name, buf, size, ok := read("grastate.dat"); ok {
		m.State = galera.ParseState(name, buf, size)
		m.Damage = append(m.Damage, m.State.Damage...)
	}
	if name, buf, size, ok := read("gvwstate.dat"); ok {
		m.View = galera.ParseView(name, buf, size)
		m.Damage = append(m.Damage, m.View.Damage...)
	}
	if name, buf, size, ok := read("gvwstate.dat.tmp"); ok {
		m.Damage = append(m.Damage, galera.ParseView(name, buf, size).Damage...)
	}
	return errors.Join(errs...)
}

func readSmall(fsys fs.FS, name string) ([]byte, int64, error) {
	info, err := fs.Stat(fsys, name)
	if err != nil {
		return nil, 0, err
	}
	if !info.Mode().IsRegular() {
		return nil, 0, fs.ErrNotExist
	}
	in, err := fsys.Open(name)
	if err != nil {
		return nil, 0, err
	}
	defer in.Close()
	buf, err := io.ReadAll(io.LimitReader(in, galera.MaxText))
	return buf, info.Size(), err
}

// MergeViews merges the configurations of the cache and of the log.
func (m *Directory) MergeViews() {
	seen := map[uint64]bool{}
	address := map[string]string{}
	if c := m.Cache; c != nil {
		for _, ch := range c.Changes {
			if ch.ConfID < 0 || len(ch.Members) == 0 || ch.Seqno <= 0 {
				continue
			}
			at := Sighting{UUID: ch.Group, Seqno: uint64(ch.Seqno), Source: parse.Span{File: c.File, Field: "configuration change"}, ViewChange: ViewChange{Primary: true}}
			if e, ok := c.At(at.Seqno); ok {
				at.Source.Offset, at.Source.Length = e.Offset(), int64(e.Size)
			}
			for _, p := range ch.Members {
				address[p.Name] = p.Incoming
				at.Members = append(at.Members, Peer{p.UUID, p.Name, p.Incoming})
			}
			seen[at.Seqno] = true
			m.Sightings = append(m.Sightings, at)
		}
	}
	for _, s := range m.Log.Views {
		if m.Cache != nil && s.UUID == m.Cache.UUID && seen[s.Seqno] || len(s.Members) == 0 {
			continue
		}
		for i, p := range s.Members {
			known, ok := address[p.Name]
			switch {
			case ok:
				s.Members[i].Address = known
			case p.Name == "garb":
				s.Members[i].Address = ""
			}
		}
		m.Sightings = append(m.Sightings, s)
	}
	slices.SortStableFunc(m.Sightings, func(a, b Sighting) int { return cmp.Compare(a.Seqno, b.Seqno) })
}

// transfers looks for what state transfers and failed write sets left behind.
func (m *Reader) transfers() {
	for _, base := range m.FilesIn(m.Data) {
		name := path.Join(m.Data, base)
		switch n := galera.ParseName(base); n.Kind {
		case galera.KindTransferRunning:
			m.SST = name
		case galera.KindTransferInfo:
			if buf, _, err := readSmall(m.FS, name); err == nil {
				t := galera.ParseTransferInfo(name, buf)
				if t.Position.Present && !t.UUID.IsZero() {
					m.Transfers = append(m.Transfers, Transfer{name, t.UUID, t.Seqno})
				}
				if !t.Position.Present {
					m.Unread = append(m.Unread, t.Damage...)
				}
			}
		case galera.KindFailedWriteSet:
			if n.Seqno > 0 {
				m.Failed = append(m.Failed, FailedWriteSet{name, uint64(n.Seqno)})
			}
		}
	}
}

// maxKept is how many of the newest write sets of the cache a bundle holds.
const maxKept = 1 << 18

// Evidence implements analyze.Reading.
func (r *Reading) Evidence(func(string) string) any {
	r.model.digest()
	out := r.model.Evidence
	out.Schema = evidenceSchema
	out.Engine = cmp.Or(r.model.WithGap, out.Engine)
	out.Cache = cmp.Or(r.model.WholeCache, out.Cache)
	if out.Cache != nil {
		c := *out.Cache
		if c.Index = c.Index.Newest(maxKept); c.Activity != nil && c.Index != out.Cache.Index {
			c.Activity = c.Activity.Since(c.Index.At(0).Seqno)
		}
		out.Cache = &c
	}
	return out
}

// Missing implements analyze.Reading.
func (r *Reading) Missing() []string {
	if c := r.model.Cache; c != nil && c.Index.Len() > maxKept {
		return []string{fmt.Sprintf("the oldest %d write sets of %s", c.Index.Len()-maxKept, c.File)}
	}
	return nil
}
