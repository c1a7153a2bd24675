package ondisk

import (
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/internal/provider"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/manticore"
)

// A Part is one host in one cluster.
type Part struct {
	Host    *Host
	Entry   *manticore.Cluster // nil for an orphan
	Name    string
	Stored  []string // the tables of Entry, without those that have no files
	Dir     string   // of grastate.dat, below the host root; "" if it is outside or missing
	Outside bool     // the path leads out of the copy
	State   *galera.StateFile
	View    *galera.ViewFile
	Cache   *cache
	Memory  *manticore.Committed
	Left    []string // grastate.dat.new, grastate.dat.old

	IsLeftBehind bool     // see hasLostViewToNewHistory
	Arrival      *arrival // nil unless a logged start has begun its history

	isViewAccountedFor bool // each member of View is a given node with that view
}

// HistoryUUID is the history that the part belongs to, "" if no file tells.
func (p *Part) HistoryUUID() string {
	if provider.HasHistory(p.State) {
		return p.State.UUID.String()
	}
	if p.Memory != nil && p.Memory.UUID != zeroUUID {
		return p.Memory.UUID
	}
	if p.Cache != nil && p.Cache.UUID != "" && p.Cache.UUID != zeroUUID {
		return p.Cache.UUID
	}
	return ""
}

// Zeroed reports whether the provider marked the data as unsafe or
// inconsistent, or a plan has reset the node. A node that never joined has safe_to_bootstrap: 1.
func (p *Part) Zeroed() bool {
	marked := p.State != nil && p.State.UUIDField.Present && p.State.UUID.IsZero()
	return marked && (!p.State.SafeToBootstrap || p.Cache != nil && p.Cache.UUID != "")
}

// IsErased reports whether a start has deleted Galera's files, and got no new state. It does so unless a peer answers with
// its own revision, which a closed one never does (src/searchdreplication.cpp ForceSst, ClusterGetRemoteFilesSeqNo).
func (p *Part) IsErased() bool {
	hasBlankState := p.State != nil && !provider.HasHistory(p.State) && !p.Zeroed()
	hasBlankCache := p.Cache != nil && p.Cache.UUID == ""
	return hasBlankState && hasBlankCache && p.Entry != nil && p.Host.Server.Version.AtLeast(StaysClosed)
}

// Revision returns that of the member's tables. It is zero if manticore.json does not have it.
func (p *Part) Revision() manticore.Revision {
	if p.Entry == nil {
		return manticore.Revision{}
	}
	return p.Entry.Revision()
}

// Clean reports whether grastate.dat has a position.
func (p *Part) Clean() bool { return provider.HasPosition(p.State) }

// Safe reports whether the provider lets this node begin a cluster. A missing
// line or file counts as yes.
func (p *Part) Safe() bool { return provider.AllowsBootstrap(p.State) }

// Crashed reports whether the node was not stopped.
func (p *Part) Crashed() bool { return provider.LacksSeqno(p.State) }

// Exact returns the position that the provider or the server wrote down.
func (p *Part) Exact(cleanOnly bool) (int64, bool) {
	switch {
	case p.Clean():
		return p.State.Seqno, true
	case !cleanOnly && p.Memory != nil && p.Memory.UUID == p.HistoryUUID():
		return p.Memory.Seqno, true
	}
	return 0, false
}

func (h *Host) findClusters() {
	used := map[string]bool{}
	if h.Salvage != nil {
		for i := range h.Salvage.Clusters {
			c := &h.Salvage.Clusters[i]
			if c.Skipped != "" {
				h.SkippedDups = append(h.SkippedDups, *c)
				continue
			}
			p := &Part{Host: h, Entry: c, Name: c.Name, Stored: h.storedTables(c)}
			p.Dir, p.Outside = h.clusterDir(c.Path)
			h.fill(p)
			used[p.Dir] = true
			h.Parts = append(h.Parts, p)
		}
	}
	var dirs []string
	for name, f := range h.Files {
		if dir := path.Dir(name); (f.State != nil || f.Cache != nil) && !used[dir] {
			used[dir] = true
			dirs = append(dirs, dir)
		}
	}
	slices.Sort(dirs)
	for _, dir := range dirs {
		p := &Part{Host: h, Dir: dir}
		h.fill(p)
		h.Orphans = append(h.Orphans, p)
	}
}

// storedTables leaves out the distributed tables of a cluster, which have neither documents nor a TID.
func (h *Host) storedTables(c *manticore.Cluster) []string {
	stored := slices.Clone(c.Tables)
	for _, t := range lists.Where(h.Salvage.Tables, hasNoFiles) {
		stored = slices.DeleteFunc(stored, func(name string) bool { return name == t.Name })
	}
	return stored
}

// clusterDir is the directory of a cluster: data_dir and the path of its entry
// (src/searchdconfig.cpp GetDatadirPath). An absolute path is looked for in
// the copy, and never followed out of it.
func (h *Host) clusterDir(rel string) (dir string, outside bool) {
	if rel == "" {
		return h.Data, false
	}
	rel = path.Clean(strings.ReplaceAll(rel, `\`, "/"))
	p, ok := h.inData(strings.TrimPrefix(rel, "/"))
	if ok && h.Dirs[p] {
		return p, false
	}
	if path.IsAbs(rel) {
		if q, inside := h.inTree(rel); inside && h.Dirs[q] {
			return q, false
		}
		return "", true
	}
	return "", !ok
}

func (h *Host) fill(p *Part) {
	if p.Name != "" && h.Memory != nil && h.Memory.Damage == nil {
		for i := range h.Memory.Clusters {
			if c := &h.Memory.Clusters[i]; c.Name == p.Name {
				p.Memory = c
			}
		}
	}
	if p.Dir == "" {
		return
	}
	p.State = h.Files.At(path.Join(p.Dir, "grastate.dat")).State
	p.View = h.Files.At(path.Join(p.Dir, "gvwstate.dat")).View
	cacheFile := h.Files.At(path.Join(p.Dir, "galera.cache"))
	if p.Cache = received(cacheFile.Cache); p.Cache != nil {
		p.readHistory(cacheFile.WriteSets)
	}
	for _, name := range []string{"grastate.dat.new", "grastate.dat.old"} {
		if h.Has(path.Join(p.Dir, name)) {
			p.Left = append(p.Left, path.Join(p.Dir, name))
		}
	}
}
