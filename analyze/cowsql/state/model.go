package state

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/audit"
	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/cowsql/hostlayout"
)

// A Model is what this family knows of a node.
type Model struct {
	*ondisk.Directory
	ID       uint64 // own id, 0 if unknown
	Layout   *layout
	Default  ondisk.Implementation // the one that the forecast is for
	Why      prose.Text            // why that one
	Assumed  bool                  // nothing points to Default
	Load     *ondisk.Load          // under Default
	Others   []*ondisk.Load        // under the other implementations
	Log      *ondisk.History       // the real content
	Kept     bool                  // comes from a bundle: no file has content
	Node     *analyze.Node
	Versions []Version      // of the members, as the newest state of the global database has them
	Database *DatabaseState // nil for other products, and in older bundles

	Summary          *SourceSummary
	IsTooLargeToList bool // the objects of one of its databases could not be listed for that reason

	digests     *PageDigests    // see pageDigests
	digestedLog *ondisk.History // that digests are of
	searched    searchCache
	tempFile    parse.TempFiles

	AcceptedQuarantines []ondisk.Leftover // not among those of Log

	Siblings    []*Model // other states of the database on the same host
	Destination string   // of a sibling: the directory that the server opens
}

var (
	_ analyze.DataWitness      = (*Model)(nil)
	_ analyze.LeftoverComparer = (*Model)(nil)
	_ audit.Directory          = (*Model)(nil)
)

func newModel(d *ondisk.Directory, l *layout, dir string, o analyze.Options) *Model {
	m := &Model{Directory: d, Layout: l, tempFile: o.TempFile}
	m.Default, m.Why = m.choose(o.Server, dir)
	m.Default.MayBeLater = o.Server == ""
	id, _ := l.Identity()
	m.ID = id
	m.Load = ondisk.Simulate(d, m.Default, id)
	for _, im := range ondisk.Implementations {
		if im.Name != m.Default.Name {
			m.Others = append(m.Others, ondisk.Simulate(d, im, id))
		}
	}
	m.readLog()
	return m
}

func (m *Model) readLog() {
	m.Log = ondisk.ReadHistory(m.Directory, m.NewestState())
	m.Log.FindArtificial(m.NewestSnapshot())
}

// choose picks the implementation that the forecast is for, and says why. dir is
// where the node was found in its input.
func (m *Model) choose(server, dir string) (ondisk.Implementation, string) {
	if im, ok := ondisk.ImplementationNamed(server); ok {
		return im, "chosen with --server"
	}
	if im, why, ok := m.shipped(); ok {
		return im, why
	}
	dqlite, _ := ondisk.ImplementationNamed("dqlite")
	older, _ := ondisk.ImplementationNamed("dqlite-1.17")
	cow, _ := ondisk.ImplementationNamed("cowsql")
	why := ""
	for _, f := range m.Files {
		if f.Snapshot != nil && f.Snapshot.LZ4.Used {
			return dqlite, f.Name.File + " is an LZ4 frame, which dqlite writes"
		}
	}
	switch {
	case m.Layout.Name == hostlayout.LXD && strings.HasSuffix("/"+dir, "/var/lib/lxd"):
		return older, "the Debian package of LXD comes with dqlite 1.18.1 or older"
	case m.File("dqlite-lock") != nil:
		why = "dqlite-lock exists"
	case slices.Contains([]string{"lxd", "microk8s", "k8s-dqlite", "k8sd", "microcluster", "microcloud", "microceph", "microovn", "juju", "dqlite"}, m.Layout.Name):
		why = m.Layout.Name + " is built on dqlite"
	case m.Layout.Name == "incus":
		return cow, "incus is built on cowsql"
	default:
		m.Assumed = true
		return cow, "nothing indicates dqlite; override with --server"
	}
	plain := lists.First(m.Files, func(f *ondisk.File) bool { return f.Snapshot != nil && len(f.Damage) == 0 })
	if s := m.NewestSnapshot(); s != nil {
		plain = s.Data
	}
	if plain != nil && plain.Snapshot != nil {
		return older, why + ", and " + plain.Name.File + " is uncompressed, which newer versions neither write nor read"
	}
	return dqlite, why
}

// node makes the shared view of the node.
func (m *Model) node(name string, c analyze.Candidate) *analyze.Node {
	_, identity := m.Layout.Identity()
	n := &analyze.Node{
		Name: name, Dir: c.Dir, System: "cowsql", Product: cmp.Or(m.Layout.Name, c.Product), Member: "unknown",
		Identity: identity, Model: m, Empty: len(m.Files) == 0 && m.Layout.Link == "",
	}
	for _, f := range m.Files {
		for _, d := range f.Damage {
			d.File = path.Join(c.Data, d.File)
			n.Damage = append(n.Damage, d)
		}
	}
	for _, d := range m.newerEntries() {
		d.File = path.Join(c.Data, d.File)
		n.Damage = append(n.Damage, d)
	}
	n.Damage = append(n.Damage, m.Layout.Damage...)
	parse.SortDamage(n.Damage)
	n.DespiteNewer = m.despiteNewer()
	n.Start = m.start()
	n.Facts = m.facts()
	for _, f := range m.Files {
		n.DataBytes += max(f.Size, 0)
	}
	n.Position = m.position()
	m.Node = n
	n.Names = m.names()
	return n
}

// position is how far the node's real content goes.
func (m *Model) position() analyze.Position {
	h := m.Log
	p := analyze.Position{Term: h.EndTerm, Index: h.End, Bound: analyze.Exact}
	if s := m.NewestState(); s != nil && (s.Index > p.Index || s.Index == p.Index && p.Term == 0) {
		p.Term, p.Index = s.Term, s.Index
	}
	switch {
	case len(h.Unplaced) > 0 || h.Floating != "":
		p.Bound = analyze.AtLeast
	case p.Index == 0 && len(m.Files) == 0:
		p.Bound = analyze.None
	}
	return p
}

// start is the forecast for the report.
func (m *Model) start() analyze.Start {
	l := m.Load
	out := analyze.Start{Outcome: l.Outcome, Server: l.Implementation.Describe(), Why: m.Why, Error: l.Err(), Changes: l.Changes}
	if lost := m.lost(l); lost != nil {
		out.Discards = lost
		if out.Outcome == analyze.Clean {
			out.Outcome = analyze.Discards
		}
	}
	if old := m.Layout.AppErrors(""); m.Layout.OldLog && len(old) > 0 && m.IsIncusOrLXD() {
		return analyze.Start{Outcome: analyze.Refuses, Server: m.Layout.Name, Why: "the directory has the logs.db of LXD 3.14 or older", Error: old[0].Message}
	}
	if m.Layout.HasCorruptLocalDB() {
		return analyze.Start{Outcome: analyze.Refuses, Server: m.Layout.Name, Why: "the daemon reads local.db first", Error: "SQLite cannot read local.db"}
	}
	if m.Layout.HasDamagedLocalDB() && l.Starts() {
		return analyze.Start{Outcome: analyze.Unknown, Server: m.Layout.Name, Why: "local.db is damaged, and the daemon may need the damaged part"}
	}
	if _, c := m.Configuration(); m.ForgotSettings() && c != nil && len(c.Servers) > 1 && l.Starts() {
		return analyze.Start{Outcome: analyze.Unknown, Server: m.Layout.Name, Why: "local.db has no cluster settings, so the daemon may exit or hang"}
	}
	for _, o := range m.Others {
		if o.Implementation.NoWAL && m.successorDoes(o) {
			continue
		}
		if o.Outcome != l.Outcome && !(o.Starts() && l.Starts()) || o.Err() != l.Err() {
			out.Others = append(out.Others, analyze.OtherStart{Server: o.Implementation.Describe(), Outcome: o.Outcome, Error: o.Err()})
		}
	}
	return out
}

// ForgotSettings reports whether local.db is there and says nothing of the cluster whose
// log the member has. A start without the file makes such a one.
func (m *Model) ForgotSettings() bool {
	db := m.Layout.LocalDB
	if db == nil || len(db.Nodes) > 0 || db.ClusterAddress.Set {
		return false
	}
	_, c := m.Configuration()
	return m.Layout.LostSettings() || c != nil && len(c.Servers) > 1
}

// successorDoes reports whether the newest dqlite does what the releases before it do.
func (m *Model) successorDoes(o *ondisk.Load) bool {
	return slices.ContainsFunc(append(m.Others, m.Load), func(l *ondisk.Load) bool {
		return l.Implementation.Name == "dqlite" && l.Outcome == o.Outcome && l.Err() == o.Err()
	})
}

// lost returns the entries that are on disk and not in what the loader holds.
func (m *Model) lost(l *ondisk.Load) *analyze.Range {
	if !l.Starts() {
		return nil
	}
	h := m.Log
	out := analyze.Range{}
	for _, s := range h.Stretches {
		if s.Last() > l.LastIndex {
			from := max(s.First, l.LastIndex+1)
			out.From = cmp.Or(out.From, from)
			out.To = s.Last()
			out.Entries += s.Last() - from + 1
		}
	}
	for _, s := range h.Unplaced {
		if !slices.ContainsFunc(l.Pieces, func(p ondisk.Piece) bool { return p.File == s.File }) || strings.HasPrefix(s.File, "open-") {
			out.Entries += uint64(s.To - s.From)
		}
	}
	if out.Entries == 0 {
		return nil
	}
	return &out
}

// file returns the path of a file of the raft directory relative to the host
// root.
func (m *Model) Path(name string) string { return path.Join(m.Data, name) }
