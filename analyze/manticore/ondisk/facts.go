package ondisk

import (
	"maps"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/manticore"
)

// Facts are what the report says about a host in one cluster.
type Facts struct {
	Cluster      string         `json:"cluster"` // whose grastate, gvwstate, gcache and tables these are; "" for a host without one
	Clusters     []ClusterFacts `json:"clusters"`
	Grastate     *StateFacts    `json:"grastate"`
	Gvwstate     *ViewFacts     `json:"gvwstate"`
	Gcache       *CacheFacts    `json:"gcache"`
	SharedMemory *MemoryFacts   `json:"shared_memory"`
	Tables       []TableFacts   `json:"tables"`
	Binlog       BinlogFacts    `json:"binlog"`
	CleanStop    bool           `json:"clean_shutdown"`
	// Difference is seqno minus the sum of TIDs, for each source that has a
	// seqno. Equal numbers on several nodes prove each other.
	Difference map[string]int64 `json:"seqno_minus_tids"`
	Proven     *int64           `json:"proven_seqno"` // what the tables hold, null if it cannot be told
	Server     string           `json:"server"`
}

// ClusterFacts is one entry of manticore.json.
type ClusterFacts struct {
	Name          string   `json:"name"`
	Path          string   `json:"path"`
	Nodes         []string `json:"nodes"`
	Indexes       []string `json:"indexes"`
	Epoch         int64    `json:"cluster_epoch"`
	SelfBootstrap bool     `json:"self_bootstrap_on_startup"`
	FilesSeqno    int64    `json:"files_seqno,omitempty"`
}

// StateFacts is grastate.dat.
type StateFacts struct {
	Version         string `json:"version"`
	UUID            string `json:"uuid"`
	Seqno           int64  `json:"seqno"`
	SafeToBootstrap int    `json:"safe_to_bootstrap"`
}

// ViewFacts is gvwstate.dat.
type ViewFacts struct {
	MyUUID    string   `json:"my_uuid"`
	ViewID    string   `json:"view_id"`
	Members   []string `json:"members"`
	Bootstrap bool     `json:"bootstrap"`
}

// CacheFacts is the gapless end of galera.cache: received, not all applied.
type CacheFacts struct {
	UUID  string `json:"uuid"`
	First int64  `json:"first"`
	Last  int64  `json:"last"`
}

// MemoryFacts is the cluster's entry in the shared memory copy.
type MemoryFacts struct {
	File  string `json:"file"`
	UUID  string `json:"uuid"`
	Seqno int64  `json:"seqno"`
}

// TableFacts is one table. TID is what the server counts after its next
// start.
type TableFacts struct {
	Name      string `json:"name"`
	TID       int64  `json:"tid"`
	MetaTID   int64  `json:"meta_tid"` // as the header has it, -1 without one
	OnDisk    int64  `json:"tid_on_disk"`
	Documents int64  `json:"documents"` // in the header, when it was saved
	Chunks    int    `json:"disk_chunks"`
	Served    bool   `json:"served"`

	// The documents after a start, without and with the repairs; absent if they cannot be counted.
	AfterStart  *int64 `json:"documents_after_start,omitempty"`
	AfterRepair *int64 `json:"documents_after_repair,omitempty"`
}

// BinlogFacts is the transaction log.
type BinlogFacts struct {
	Path    string     `json:"path"`
	Version uint32     `json:"version"`
	Files   []LogFacts `json:"files"`
}

// LogFacts is one file of it.
type LogFacts struct {
	File         string `json:"file"`
	Version      uint32 `json:"version"`
	Bytes        int64  `json:"bytes"`
	Transactions uint64 `json:"transactions"`
	ValidBytes   int64  `json:"valid_bytes"`
	Listed       bool   `json:"listed"`
	State        string `json:"state"` // good, missing, or why it ends
}

// NewNode is the host as the run knows it; Judge makes nodes of clusters of it.
func (h *Host) NewNode(c analyze.Candidate) *analyze.Node {
	n := &analyze.Node{Name: h.Name, System: "manticore", Product: c.Product, Model: h, Release: h.release()}
	add := func(d *parse.Damage) {
		if d != nil {
			n.Damage = append(n.Damage, *d)
		}
	}
	for _, c := range Each(h.Files, func(f *File) *manticore.Config { return f.Config }) {
		n.Damage = append(n.Damage, c.Damage...)
	}
	if h.Meta != nil {
		add(h.Meta.Damage)
	}
	for _, l := range h.Logs {
		if !l.Missing {
			add(l.Damage)
		}
	}
	for _, t := range Each(h.Files, func(f *File) *manticore.TableMeta { return f.Table }) {
		add(t.Damage)
	}
	for _, c := range Each(h.Files, func(f *File) *manticore.DiskChunk { return f.DiskChunk }) {
		add(c.Newer)
	}
	for _, m := range Each(h.Files, func(f *File) *manticore.SharedMemory { return f.Memory }) {
		add(m.Damage)
	}
	return n
}

func (h *Host) Identity(v *galera.ViewFile) analyze.Identity {
	id := analyze.Identity{}
	if h.Conf != nil {
		id.ID, id.Source = h.Conf.ServerID.Value, h.Conf.File
	}
	if len(h.Addresses) > 0 {
		id.Address = h.Addresses[0]
	}
	if v != nil && !v.MyUUID.IsZero() {
		id.UUID = v.MyUUID.String()
	}
	return id
}

func (h *Host) BinlogFacts() BinlogFacts {
	out := BinlogFacts{Path: h.BinlogDir}
	if h.Meta != nil {
		out.Version = h.Meta.Version
	}
	for _, l := range h.Logs {
		x := LogFacts{File: l.Path, Listed: l.Listed, State: "good"}
		if l.Missing {
			x.State = "missing"
		} else {
			x.Version, x.Bytes, x.Transactions, x.ValidBytes = l.Version, l.Size, l.Transactions, l.End
			if l.Stop != "" {
				x.State = string(l.Stop)
			}
		}
		out.Files = append(out.Files, x)
	}
	return out
}

// Names are the addresses of nodes and the names of clusters, of their
// directories, and of tables that the report may show.
func (h *Host) Names() []analyze.Name {
	var out analyze.Names
	out.Add(analyze.HostName, h.Addresses...)
	for _, p := range slices.Concat(h.Parts, h.Orphans) {
		out.Add(analyze.ClusterName, p.Name)
		if p.Entry != nil {
			out.Add(analyze.ClusterName, p.Entry.Path)
			out.Add(analyze.HostName, p.Entry.Nodes...)
			out.Add(analyze.TableName, p.Entry.Tables...)
		}
	}
	for _, c := range h.SkippedDups {
		out.Add(analyze.ClusterName, c.Name, c.Path)
		out.Add(analyze.HostName, c.Nodes...)
		out.Add(analyze.TableName, c.Tables...)
	}
	out.Add(analyze.TableName, slices.Sorted(maps.Keys(h.Tables))...)
	out.Add(analyze.TableName, slices.Concat(h.TableDirs, h.UnmatchedLogTables(), slices.Sorted(maps.Keys(h.PlainTables)))...)
	if h.Conf != nil {
		for _, t := range h.Conf.Tables {
			out.Add(analyze.TableName, t.Name)
		}
	}
	return out.List
}
