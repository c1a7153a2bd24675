package cowsql

import (
	"context"
	"errors"
	"io/fs"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/parse/hostlayout"
)

// SiblingEvidence is what a bundle holds of another state of a node's database, such as global.bak.
type SiblingEvidence struct {
	Data     string                   `json:"data"`
	Files    map[string]*FileEvidence `json:"files"`
	Layout   *hostlayout.Application  `json:"layout"`
	Versions []Version                `json:"versions,omitempty"`
	Database *DatabaseState           `json:"database,omitempty"`
	Summary  SourceSummary            `json:"summary,omitempty,omitzero"`
	Pages    *PageDigests             `json:"page_digests,omitempty"`
}

// A SourceSummary has the conclusions from the rows of one directory of a single server. A bundle has it instead of the rows.
type SourceSummary struct {
	Holds        []analyze.ObjectCount `json:"holds,omitempty"`     // after its first plan
	LogHolds     []analyze.ObjectCount `json:"log_holds,omitempty"` // without db.bin
	DumpHolds    []analyze.ObjectCount `json:"dump_holds,omitempty"`
	IsUnused     bool                  `json:"unused,omitempty"`
	Origin       uint64                `json:"origin,omitempty"`      // as in inventory.Inventory
	Supersedes   []string              `json:"supersedes,omitempty"`  // the siblings whose writes it has
	HasObjectsOf []string              `json:"has_objects,omitempty"` // those whose objects it has, perhaps with other content
	Losses       []analyze.ObjectLoss  `json:"losses,omitempty"`      // of its plans, without names

	Dumps            []DumpEvidence         `json:"dumps,omitempty"`
	IsSegmentMissing bool                   `json:"segment_missing,omitempty"` // the pages show that, before the open segments
	Integrity        Integrity              `json:"integrity,omitempty" redact:"keep"`
	Malformed        *MalformedLog          `json:"malformed,omitempty"`
	Usage            *analyze.DatabaseUsage `json:"usage,omitempty"`      // without the names of keys
	IdleSince        []uint64               `json:"idle_since,omitempty"` // indexes from which the daemon wrote only its own state
}

func (r *reading) addSibling(data string) *reading {
	c := analyze.Candidate{Dir: r.candidate.Dir, Data: data, Product: r.candidate.Product, Layout: r.candidate.Layout}

	s := &reading{name: r.name, dir: r.dir, candidate: c, options: r.options, files: map[string]*file{}}
	r.siblings = append(r.siblings, s)
	return s
}

// finishSiblings gives a model its siblings.
func (r *reading) finishSiblings(ctx context.Context, m *model) error {
	var errs []error
	r.siblings = lists.Where(r.siblings, func(s *reading) bool {
		s.decidedProduct = r.decidedProduct
		n, err := s.Finish(ctx)
		errs = append(errs, err)
		if n != nil {
			sibling := n.Model.(*model)
			sibling.Destination = m.home()
			m.Siblings = append(m.Siblings, sibling)
			m.Node.Names = append(m.Node.Names, n.Names...)
		}
		return n != nil
	})
	return errors.Join(errs...)
}

func (m *model) withSiblings() []*model { return append([]*model{m}, m.Siblings...) }

// shareHost gives the nodes of the siblings what the run has observed of their host.
func (m *model) shareHost() {
	for _, s := range m.Siblings {
		n := *m.Node
		n.Model = s
		n.Identity = s.Node.Identity
		n.Position = s.Node.Position
		n.Start = s.Node.Start
		n.Facts = s.Node.Facts
		n.Damage = s.Node.Damage
		n.Empty = s.Node.Empty
		*s.Node = n
	}
}

// represent makes a sibling the directory that the node of the report describes.
func (m *model) represent(n *analyze.Node) {
	former := n.Model.(*model)
	if former == m {
		return
	}
	m.Siblings = lists.Where(former.withSiblings(), func(s *model) bool { return s != m })
	former.Siblings = nil
	former.Node = new(*n)
	*n = *m.Node
	m.Node = n
}

// home is where the program looks for the raft directory, relative to the node's root: people rename it.
func (m *model) home() string {
	parent := path.Dir(m.Data)
	switch {
	case m.Destination != "":
		return m.Destination
	case m.Layout.Stale:
	case m.isIncusOrLXD() && m.Layout.Home != parent:
		return path.Join(m.Layout.Home, "database/global")
	case m.isIncusOrLXD():
		return path.Join(parent, "global")
	case m.Layout.Product == hostlayout.MicroK8s && m.Data != ".":
		return path.Join(parent, "backend")
	case m.Data != "." && hostlayout.HasNamedDatabase(m.Layout.Product):
		return analyze.OriginalPath(m.Data)
	}
	return m.Data
}

// relocated returns the path of a file once the raft directory is at another path. local.db moves with it.
func (m *model) relocated(file, raftDir string) string {
	if rest, ok := strings.CutPrefix(file+"/", m.Data+"/"); ok && m.Data != "." {
		return path.Join(raftDir, rest)
	}
	if m.isIncusOrLXD() && file != "." && path.Dir(file) == path.Dir(m.Data) {
		return path.Join(path.Dir(raftDir), path.Base(file))
	}
	return file
}

func (m *model) isBackup() bool { return m.Node.BackupSet != nil }

// isInPlace reports whether this is the directory that the server opens.
func (m *model) isInPlace() bool { return m.home() == m.Data && !m.isBackup() }

// isOldCopy reports whether the server is known to have continued after this directory was copied.
func (m *model) isOldCopy() bool {
	isRevision := m.Layout.Product == hostlayout.MicroK8s && path.Dir(m.Data) != path.Dir(m.home())
	return m.isBackup() || isRevision || path.Base(m.Data) == "global.bak"
}

// isLeftover reports whether an earlier recovery has given the directory this role.
func (m *model) isLeftover(role hostlayout.Leftover) bool {
	actual, _ := hostlayout.LeftoverOf(m.Data)
	return actual == role && !m.isBackup()
}

// leftoverDirectories returns what earlier recoveries have left next to the directory that the server opens.
func (m *model) leftoverDirectories() *analyze.Leftovers {
	if m.Data == "." {
		return m.Node.Observed.Leftovers
	}
	isOriginal := func(s *model) bool {
		return s.isLeftover(hostlayout.SetAside) && path.Dir(s.Data) == path.Dir(m.home())
	}
	name := func(s *model) analyze.Leftover { return analyze.Leftover{Name: path.Base(s.Data)} }
	return &analyze.Leftovers{Others: lists.Map(lists.Where(m.Siblings, isOriginal), name)}
}

// sourceName tells the directory from the other sources of its server.
func (m *model) sourceName() string {
	name := m.Data
	if path.Dir(m.Data) == path.Dir(m.home()) {
		name = path.Base(m.Data)
	}
	switch {
	case name == ".", m.isBackup() && m.home() == m.Data:
		return m.Node.Name
	case m.isBackup():
		return path.Join(m.Node.Name, name)
	}
	return name
}

// modified returns the time of the newest of these files, the zero time if none has one.
func (m *model) modified(files ...*file) (newest time.Time) {
	for _, f := range files {
		if info, err := fs.Stat(m.FS, m.path(f.Name.File)); err == nil && info.ModTime().After(newest) {
			newest = info.ModTime()
		}
	}
	return newest.UTC()
}

// lastWritten returns the time of the end of the log.
func (m *model) lastWritten() time.Time {
	files := slices.Concat(m.open, m.closed[max(0, len(m.closed)-1):])
	return m.modified(append(files, lists.Map(m.pairs, func(s *snapshot) *file { return s.Data })...)...)
}

// hasPeers reports whether the log or the application's files name other members.
func (m *model) hasPeers() bool {
	_, c := m.configuration()
	return c != nil && len(c.Servers) > 1 || len(m.Layout.listed()) > 1 || m.Layout.Join
}

// hasWrites reports whether the directory has more than member lists.
func (m *model) hasWrites() bool { return len(m.pairs) > 0 || m.Log.commandsIn(1, m.Log.End) > 0 }
