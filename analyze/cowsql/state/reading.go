package state

import (
	"bufio"
	"bytes"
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
	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/cowsql"
	"github.com/lastwrite/lastwrite/parse/cowsql/hostlayout"
)

// A Reading is one node while it is read.
type Reading struct {
	Name      string
	Dir       fs.FS
	Candidate analyze.Candidate
	Options   analyze.Options

	mu    sync.Mutex
	Files map[string]*ondisk.File

	kept           bool    // files and layout come from a bundle
	layout         *layout // once it is known
	versions       []Version
	database       *DatabaseState
	summary        SourceSummary
	siblings       []*Reading
	digests        *PageDigests // of a bundle
	decidedProduct string       // see decideProduct; a sibling has that of its server
	model          *Model       // once it is finished
}

var (
	_ analyze.LoggedReading   = (*Reading)(nil)
	_ analyze.RepeatedReading = (*Reading)(nil)
	_ analyze.TracedReading   = (*Reading)(nil)
)

// Take returns the consumer of a file of the raft directory, and of segments
// that somebody moved to another place of the host.
func (r *Reading) Take(name string) analyze.Take {
	dir, base := path.Split(name)
	dir = path.Clean(dir)
	if s := lists.First(r.siblings, func(s *Reading) bool { return s.Candidate.Data == dir }); s != nil {
		return s.Take(name)
	}
	n := cowsql.ParseName(base)
	kind := n.Kind
	if n.Of != "" {
		kind = cowsql.ParseName(n.Of).Kind
	}
	if kind == cowsql.KindOther && dir == r.Candidate.Data && r.isRegularFile(name) { // its content may tell that it is a segment
		n.Kind, kind = cowsql.KindMoved, cowsql.KindIgnored
	}
	isSegment := kind == cowsql.KindClosed || kind == cowsql.KindOpen
	switch {
	case kind == cowsql.KindOther, n.Kind == cowsql.KindTemporary:
		return nil
	case dir != r.Candidate.Data:
		if !isSegment || r.isCopy(dir) {
			return nil
		}
		n = nameOf(Relative(r.Candidate.Data, name))
	}
	return func(in io.Reader, at io.ReaderAt, size int64) error {
		if n.Kind == cowsql.KindMoved { // many other files have two numbers in their name
			buffered := bufio.NewReader(in)
			if word, _ := buffered.Peek(8); !bytes.Equal(word, ondisk.FormatWord()) {
				return nil
			}
			in = buffered
		}
		f, err := readFile(n, kind, in, at, size)
		if n.Kind == cowsql.KindMoved && n.Of == "" && f.Segment.Len() == 0 { // other files begin with the same word
			return err
		}
		r.mu.Lock()
		r.Files[n.File] = f
		r.mu.Unlock()
		return err
	}
}

func (r *Reading) isRegularFile(name string) bool {
	info, err := fs.Stat(r.Dir, name)
	return err != nil || info.Mode().IsRegular() // reading it reports the error
}

// nameOf parses the path of a file as seen from the raft directory.
func nameOf(file string) cowsql.Name {
	dir, base := path.Split(file)
	n := cowsql.ParseName(base)
	if dir != "" {
		n.Of = cmp.Or(n.Of, base)
		n.File, n.Kind = file, cowsql.KindMoved
	}
	return n
}

// isCopy reports whether a directory is another state of the database, and no
// place for single segments.
func (r *Reading) isCopy(dir string) bool {
	_, err1 := fs.Stat(r.Dir, path.Join(dir, "metadata1"))
	_, err2 := fs.Stat(r.Dir, path.Join(dir, "metadata2"))
	return err1 == nil || err2 == nil
}

// Relative returns the path of a file as seen from a directory.
func Relative(dir, name string) string {
	if dir == "." {
		return name
	}
	from, to := strings.Split(dir, "/"), strings.Split(name, "/")
	for len(from) > 0 && len(to) > 1 && from[0] == to[0] {
		from, to = from[1:], to[1:]
	}
	return strings.Repeat("../", len(from)) + strings.Join(to, "/")
}

// readFile parses one file of the raft directory from its first byte on.
func readFile(n cowsql.Name, kind cowsql.FileKind, in io.Reader, at io.ReaderAt, size int64) (*ondisk.File, error) {
	f := &ondisk.File{Name: n, Size: size}
	var err error
	switch kind {
	case cowsql.KindMetadata:
		var buf []byte
		if buf, err = io.ReadAll(io.LimitReader(in, cowsql.MetadataSize)); err == nil {
			var damage *parse.Damage
			f.Metadata, damage = cowsql.ParseMetadata(n.File, buf, size)
			damaged(f, damage)
		}
	case cowsql.KindClosed, cowsql.KindOpen, cowsql.KindIgnored:
		if f.Segment, err = cowsql.ReadSegment(in, at, n.File, size); err == nil && at != nil {
			f.Healed, f.Flips, err = f.Segment.Heal(at)
		}
		if tail := kind == cowsql.KindOpen && f.Segment.NonZero < 0 && !f.Segment.Stop.Cut(); !tail {
			damaged(f, f.Segment.Damage)
		}
	case cowsql.KindSnapshotMeta:
		var buf []byte
		if buf, err = io.ReadAll(io.LimitReader(in, cowsql.MetaMaxSize)); err == nil {
			meta, damage := cowsql.ParseSnapshotMeta(n.File, buf)
			f.Meta = &meta
			damaged(f, damage)
		}
	case cowsql.KindSnapshotData:
		f.Snapshot, err = cowsql.ReadSnapshot(in, n.File, size)
		f.Damage = append(f.Damage, f.Snapshot.Damage...)
		for _, d := range f.Snapshot.Databases {
			f.Damage = append(f.Damage, d.StructuralProblems...)
		}
	}
	return f, err
}

func damaged(f *ondisk.File, d *parse.Damage) {
	if d != nil {
		f.Damage = append(f.Damage, *d)
	}
}

// isLink reports whether a directory is a link to another place.
func isLink(fsys fs.FS, dir string) bool {
	_, err := fs.ReadLink(fsys, dir)
	return err == nil
}

// Finish lists the directory and builds the node.
func (r *Reading) Finish(ctx context.Context) (*analyze.Node, error) {
	d := &ondisk.Directory{FS: r.Dir, Data: r.Candidate.Data}
	entries, err := fs.ReadDir(r.Dir, r.Candidate.Data)
	if err != nil && !errors.Is(err, fs.ErrNotExist) && !isLink(r.Dir, r.Candidate.Data) {
		return nil, err
	}
	var errs []error
	names := make([]ondisk.File, 0, len(entries))
	for _, e := range entries {
		switch {
		case e.IsDir():
			d.Dirs = append(d.Dirs, e.Name())
		case e.Type().IsRegular():
			names = append(names, ondisk.File{Name: cowsql.ParseName(e.Name()), Size: -1})
		}
	}
	d.Files = make([]*ondisk.File, len(names))
	for i := range names {
		f := &names[i]
		if read := r.Files[f.Name.File]; read != nil {
			f = read
		}
		if f.Name.Kind == cowsql.KindSnapshotMeta && f.Meta == nil { // it could not be read
			f.Meta = &cowsql.SnapshotMeta{Stop: cowsql.MetaShortHeader}
		}
		d.Files[i] = f
	}
	if byName := func(a, b *ondisk.File) int { return cmp.Compare(a.Name.File, b.Name.File) }; !slices.IsSortedFunc(d.Files, byName) {
		slices.SortFunc(d.Files, byName)
	}
	for _, name := range slices.Sorted(maps.Keys(r.Files)) {
		if strings.Contains(name, "/") {
			d.Moved = append(d.Moved, r.Files[name])
		}
	}
	d.Index()
	findGivenUp(d)
	if !r.kept {
		if r.layout, err = readLayout(r.Dir, r.Candidate); err != nil {
			errs = append(errs, err)
		}
	}
	r.decideProduct()
	if !r.kept {
		errs = append(errs, takeOverwritten(d), findPlaces(d), findFollowed(d))
	}
	m := newModel(d, r.layout, r.Candidate.Dir, r.Options)
	m.Kept = r.kept
	m.digests = r.digests
	r.model = m
	if !r.kept {
		r.versions, r.database, err = m.readGlobalDatabase()
		errs = append(errs, err)
	}
	m.Versions, m.Database = r.versions, r.database
	m.Summary = &r.summary
	node := m.node(r.Name, r.Candidate)
	errs = append(errs, r.finishSiblings(ctx, m))
	return node, errors.Join(errs...)
}

// evidenceSchema names the layout of Evidence. A change of any field below it
// that an older or newer version would misread raises the number.
const evidenceSchema = "cowsql/3"

// Evidence is what a bundle holds of a node.
type Evidence struct {
	Schema   string                   `json:"schema"`
	Files    map[string]*FileEvidence `json:"files"` // by name, those that were parsed
	Layout   *hostlayout.Application  `json:"layout"`
	Product  string                   `json:"product"`
	Stale    bool                     `json:"stale"`
	Note     string                   `json:"note"`
	Versions []Version                `json:"versions,omitempty"`
	Etcd     bool                     `json:"etcd,omitempty"`
	Database *DatabaseState           `json:"database,omitempty"`
	Summary  SourceSummary            `json:"summary,omitempty,omitzero"`
	Siblings []SiblingEvidence        `json:"siblings,omitempty"`
	Pages    *PageDigests             `json:"page_digests,omitempty"`
}

// FileEvidence is what was parsed of a file.
type FileEvidence struct {
	ondisk.File
	Base64 [][]byte `json:"base64,omitempty"` // the entries of Segment, those of its islands, and the same of Healed: Run.Pack
}

// maxKeptPages is how many page checksums of snapshots a bundle holds of one
// node: 2 MiB.
const maxKeptPages = 1 << 19

// Evidence implements analyze.Reading.
func (r *Reading) Evidence(text func(string) string) any {
	k := Evidence{
		Schema: evidenceSchema, Layout: r.layout.Application, Product: r.layout.Name, Stale: r.layout.Stale, Note: r.layout.Note,
		Versions: r.versions, Etcd: r.layout.Etcd,
	}
	k.Database = r.database
	k.Summary = r.summary
	k.Files = r.fileEvidence(text)
	k.Pages = r.pageEvidence()
	for _, s := range r.siblings {
		k.Siblings = append(k.Siblings, SiblingEvidence{
			s.Candidate.Data, s.fileEvidence(text), s.layout.Application, s.versions, s.database, s.summary, s.pageEvidence(),
		})
	}
	return k
}

// HasLostFiles serves analyze.ReadNode. A running server renames an open segment when it is full, and before each snapshot
// (cowsql/raft src/uv_finalize.c, uvFinalizeWorkCb), while entries are read a second time for their pages.
func (r *Reading) HasLostFiles() bool {
	return !r.kept && r.model != nil && slices.ContainsFunc(r.model.Files, func(f *ondisk.File) bool {
		_, err := fs.Stat(r.model.FS, r.model.Path(f.Name.File))
		return errors.Is(err, fs.ErrNotExist)
	})
}

// pageEvidence returns the digests for a bundle. A single server has no other node to be compared with.
func (r *Reading) pageEvidence() *PageDigests {
	if r.model == nil || r.model.StandsAlone() {
		return nil
	}
	return r.model.pageDigests()
}

func (r *Reading) fileEvidence(text func(string) string) map[string]*FileEvidence {
	files := map[string]*FileEvidence{}
	thinned := r.thinned()
	for _, name := range slices.Sorted(maps.Keys(r.Files)) {
		f := r.Files[name]
		x := &FileEvidence{File: *f}
		x.Segment, x.Healed = copySegment(f.Segment), copySegment(f.Healed)
		if x.Thinned = x.Thinned || slices.Contains(thinned, name); x.Thinned {
			s := *f.Snapshot
			s.Databases = slices.Clone(s.Databases)
			for i := range s.Databases {
				s.Databases[i].PageCRC = nil
			}
			x.Snapshot = &s
		}
		for _, run := range x.runs() {
			run.ReplaceSpecials(renamed(run.Specials, text))
			x.Base64 = append(x.Base64, run.Pack())
		}
		files[name] = x
	}
	return files
}

// copySegment copies what a bundle changes.
func copySegment(s *cowsql.Segment) *cowsql.Segment {
	if s == nil {
		return nil
	}
	out := *s
	out.Islands = slices.Clone(s.Islands)
	return &out
}

// runs returns all runs of entries of a file.
func (x *FileEvidence) runs() []*cowsql.Run {
	return analyze.Gather(lists.Where([]*cowsql.Segment{x.Segment, x.Healed}, func(s *cowsql.Segment) bool { return s != nil }), ondisk.RunsOf)
}

// renamed gives the addresses in configuration entries other names. A payload
// without any stays as it is.
func renamed(list []cowsql.Special, text func(string) string) []cowsql.Special {
	out := slices.Clone(list)
	for i := range out {
		if out[i].Type != cowsql.Change || out[i].Payload == nil {
			continue
		}
		c, damage := cowsql.ParseConfiguration("", "", 0, out[i].Payload)
		changed := false
		for j := range c.Servers {
			address := text(c.Servers[j].Address)
			changed = changed || address != c.Servers[j].Address
			c.Servers[j].Address = address
		}
		switch {
		case changed && damage != nil: // nobody knows what else is there
			out[i].Payload = []byte{}
		case changed:
			out[i].Payload = c.Encode()
		}
	}
	return out
}

// thinned returns the snapshots whose page checksums a bundle has no room for:
// the oldest.
func (r *Reading) thinned() []string {
	var out []string
	room := maxKeptPages
	for _, name := range slices.Backward(slices.Sorted(maps.Keys(r.Files))) {
		s := r.Files[name].Snapshot
		if s == nil {
			continue
		}
		n := 0
		for i := range s.Databases {
			n += len(s.Databases[i].PageCRC)
		}
		if room -= n; room < 0 && n > 0 {
			out = append(out, name)
		}
	}
	return out
}

// Missing implements analyze.Reading.
func (r *Reading) Missing() []string {
	return lists.Map(r.thinned(), func(name string) string {
		return fmt.Sprintf("the page checksums of %s: it is not compared with snapshots of other nodes", name)
	})
}

// unpack puts the entries back into the segments, from which Evidence took them.
func (x *FileEvidence) unpack() error {
	runs := x.runs()
	if len(runs) != len(x.Base64) {
		return fmt.Errorf("%d runs of entries instead of %d", len(x.Base64), len(runs))
	}
	for i, run := range runs {
		if err := run.Unpack(x.Base64[i]); err != nil {
			return err
		}
	}
	return nil
}

// consistent reports whether every file has what its kind asks for.
func (r *Reading) consistent() error {
	for _, name := range slices.Sorted(maps.Keys(r.Files)) {
		f := r.Files[name]
		kind := f.Name.Kind
		if f.Name.Of != "" {
			kind = cowsql.ParseName(f.Name.Of).Kind
		}
		missing := false
		switch kind {
		case cowsql.KindClosed, cowsql.KindOpen, cowsql.KindIgnored:
			missing = f.Segment == nil
		case cowsql.KindSnapshotMeta:
			missing = f.Meta == nil
		case cowsql.KindSnapshotData:
			missing = f.Snapshot == nil
		}
		if missing {
			return fmt.Errorf("%s: its content is missing", name)
		}
	}
	return nil
}
