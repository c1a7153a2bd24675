package audit

import (
	"cmp"
	"slices"
	"sort"
	"time"
)

// A Ledger is what the files of one cluster state.
type Ledger struct {
	IsRaft bool    `json:"raft"` // entries have terms, and a majority commits them. Otherwise all members do, by seqno
	Nodes  []*Node `json:"nodes"`

	// HasNewAddresses says that the operator has stated where the members are now.
	HasNewAddresses bool `json:"new_addresses"`
	// EqualTables counts the tables that Node.Tables omit, because they are equal wherever rows were read.
	EqualTables int `json:"equal_tables"`
}

// A Node is the evidence of one directory.
type Node struct {
	Name    string `json:"name"`
	ID      string `json:"id,omitempty"`      // as in Member, if its own files have it
	Alias   string `json:"alias,omitempty"`   // its wsrep_node_name
	Address string `json:"address,omitempty"` // that its application is configured with
	History string `json:"history,omitempty"` // the cluster UUID; "" in Raft, and without one
	Epoch   uint64 `json:"epoch,omitempty"`   // Manticore raises it when the set of tables changes

	// FilesSeqno replaces Epoch in Manticore 32: the seqno of the last such change, or of a bulk import.
	FilesSeqno uint64 `json:"files_seqno,omitempty"`
	// HasDropped says that the gcache of such a node has an ALTER CLUSTER DROP.
	HasDropped bool `json:"dropped,omitempty"`
	// IsErased says that a start of such a node has deleted the files of Galera.
	IsErased bool `json:"erased,omitempty"`

	IsRunning    bool `json:"running,omitempty"`  // it was read while it ran, so its position is a lower bound
	HasLeft      bool `json:"left,omitempty"`     // it was stopped cleanly, which ends its membership in a Galera view
	IsOutsider   bool `json:"outsider,omitempty"` // it has a database, and nothing ties it to any cluster
	IsBackup     bool `json:"backup,omitempty"`
	LacksCopy    bool `json:"lacks_copy,omitempty"` // it has data, of which the operator has provided only a description
	WasRecovered bool `json:"recovered,omitempty"`  // a Manticore node has the backups that the steps of a plan leave
	IsShared     bool `json:"shared,omitempty"`     // a Manticore host is in several clusters, and an effect on it may be for another one
	// RanAlone says that it has served without replication, and IsUnsafe that Galera has invalidated its state.
	RanAlone bool `json:"ran_alone,omitempty"`
	IsUnsafe bool `json:"unsafe,omitempty"`

	// Listed are the addresses in the table nodes of Incus. A quorum recovery leaves them there, and a removal does not.
	Listed []string `json:"listed,omitempty"`

	// MayReach is the highest seqno that its server may find, if the witnesses are only a lower bound.
	MayReach uint64 `json:"may_reach,omitempty"`
	// Unordered counts its last seqnos, if its recovery commits them in any order, and so may report an earlier one.
	Unordered uint64 `json:"unordered,omitempty"`
	// WithoutTID counts the writes in the Log of a Manticore node that raised no TID.
	WithoutTID uint64 `json:"without_tid,omitempty"`
	// LeastCommits counts those that raise a TID for certain.
	LeastCommits uint64 `json:"least_commits,omitempty"`
	// LeftAt is when a Manticore node was shut down in its earlier history, in Unix milliseconds.
	LeftAt int64 `json:"left_at,omitempty"`
	// Former has the last positions that it logged in earlier histories, if it began its present one itself.
	Former []Position `json:"former,omitempty"`

	// Awaits are the IDs in the saved view of a Galera server that was seen waiting for its cluster, sorted.
	Awaits []string `json:"awaits,omitempty"`
	// WritesDump says that its daemon replaces db.bin when it stops.
	WritesDump bool `json:"writes_dump,omitempty"`

	// Term is the one that a Raft member has stored. MayLackEnd says that nothing shows its last segment to be among its files.
	Term       uint64 `json:"term,omitempty"`
	MayLackEnd bool   `json:"may_lack_end,omitempty"`
	// WasClosedLater says that the times of its files put the end of its last segment after that term began.
	WasClosedLater bool `json:"closed_later,omitempty"`
	// HasBlankEnd says that its open segments have no entry, so that they would also follow a closed segment that is missing.
	HasBlankEnd bool `json:"blank_end,omitempty"`
	// MalformedFrom is the first entry with which its database may fail SQLite's check, 0 unless it fails at the end.
	MalformedFrom uint64 `json:"malformed_from,omitempty"`
	// EndsInRecovery says that a tool has written the last entry of its log.
	EndsInRecovery bool `json:"ends_in_recovery,omitempty"`

	// Directory tells that of a single server from its leftovers and backups. HasRowsOf are those whose rows were all found in it.
	Directory string   `json:"directory,omitempty"`
	HasRowsOf []string `json:"has_rows_of,omitempty"`
	// IdleFrom are indexes from which its entries change no row that a person has written.
	IdleFrom []uint64 `json:"idle_from,omitempty"`

	Holdings   []Holding   `json:"holdings,omitempty"`
	Witnesses  []Witness   `json:"witnesses"`
	Log        []Run       `json:"log"`
	Tables     []Table     `json:"tables"`
	Views      []View      `json:"views"` // its last ones, oldest first
	Overwrites []Overwrite `json:"overwrites"`
	Unread     []Source    `json:"unread" redact:"keep"`
}

// A Position is an index in a history.
type Position struct {
	History string `json:"history"`
	Index   uint64 `json:"index"`
}

// A Source is a kind of evidence.
type Source string

// The sources.
const (
	StateFile    Source = "state-file"     // grastate.dat
	Engine       Source = "engine"         // the position that InnoDB recovers
	RedoAfterGap Source = "redo-after-gap" // commits that InnoDB has logged, and cannot recover
	BinaryLog    Source = "binary-log"     // it decides which of the last transactions were committed
	ObjectStore  Source = "object-store"
	RaftLog      Source = "raft-log"
	Snapshot     Source = "snapshot"
	ServerLog    Source = "server-log"
	Text         Source = "text" // a pasted state file or listing
	Rows         Source = "rows"
	Cache        Source = "gcache"

	OpenSegment Source = "open-segment" // whose indexes are not proven
	Segment     Source = "segment"      // a closed, quarantined or renamed one, or a part of it, that has no place in the log
	Dump        Source = "dump"         // db.bin
	Sibling     Source = "sibling"      // another Raft directory of the same host, whose log was read
	Leftover    Source = "leftover"     // a directory that a recovery has set aside
	Finding     Source = "finding"      // data of which only a check of the family knows
	Gap         Source = "gap"          // entries of which only the name of a file is left
	StoredTerm  Source = "stored-term"
)

// A Witness is a file that shows how far the data of a node goes, at least.
type Witness struct {
	Source Source `json:"source" redact:"keep"`
	Term   uint64 `json:"term,omitempty"`
	Index  uint64 `json:"index"` // or seqno
}

// A Run is consecutive entries of a log or a gcache. The runs of two nodes have the same bounds, or do not overlap.
type Run struct {
	First   uint64 `json:"first"`
	Last    uint64 `json:"last"`
	Writes  uint64 `json:"writes"`  // the entries that change data
	Variant int    `json:"variant"` // equal on the nodes that have equal entries here

	Term      uint64 `json:"term,omitempty"`       // of its first entry
	LastWrite uint64 `json:"last_write,omitempty"` // the index of that
}

// A Table stands for the rows of one table.
type Table struct {
	Database string `json:"database,omitempty"`
	Table    string `json:"table"`
	Variant  int    `json:"variant"`           // equal on the nodes that have equal rows; 0 if they were not read
	Commits  uint64 `json:"commits,omitempty"` // Manticore's TID
	IsLocal  bool   `json:"local,omitempty"`   // Galera does not keep it equal: it is of another engine, or each node has filled an added column
}

// A View is a Galera view or a Raft configuration.
type View struct {
	Index   uint64   `json:"index"` // from which it is in force; 0 if the file does not tell
	Members []Member `json:"members"`
}

// A Member is one server of a view.
type Member struct {
	ID      string `json:"id"`
	Name    string `json:"name,omitempty"`
	Address string `json:"address,omitempty"`
	Commits bool   `json:"commits"` // it is a voter, or a Galera node with data
}

// OverwriteNotice is how long before the end of its log an overwrite belongs to the present outage.
const OverwriteNotice = 7 * 24 * time.Hour

// An Overwrite is a recent state transfer that took a node back from one position to a lower one, or into another history.
type Overwrite struct {
	Source  Source `json:"source" redact:"keep"`
	From    uint64 `json:"from"`
	History string `json:"history,omitempty"` // of From, if a Galera node has left that
	// WithoutTID counts the cached writes of a Manticore node, also from before it, that raised no TID.
	WithoutTID uint64 `json:"without_tid,omitempty"`
}

func (l *Ledger) node(name string) *Node {
	if i := slices.IndexFunc(l.Nodes, func(n *Node) bool { return n.Name == name }); i >= 0 {
		return l.Nodes[i]
	}
	return nil
}

// end returns the witness with the highest index, the zero value if there is none.
func (n *Node) end() (highest Witness) {
	for _, w := range n.Witnesses {
		if w.Index >= highest.Index {
			highest = w
		}
	}
	return highest
}

// recoverableEnd is the highest index with which the node's own server can start.
func (n *Node) recoverableEnd() (index uint64) {
	for _, w := range n.Witnesses {
		if w.Source != RedoAfterGap {
			index = max(index, w.Index)
		}
	}
	return index
}

func (n *Node) hasRead(s Source) bool { return !slices.Contains(n.Unread, s) }

// runAt returns the run that has an index.
func (n *Node) runAt(index uint64) (Run, bool) {
	i, _ := slices.BinarySearchFunc(n.Log, index, func(r Run, index uint64) int { return cmp.Compare(r.Last, index) })
	if i == len(n.Log) || n.Log[i].First > index {
		return Run{}, false
	}
	return n.Log[i], true
}

// runsBetween returns the runs with an entry after one index and up to another.
func (n *Node) runsBetween(after, last uint64) []Run {
	if last <= after {
		return nil
	}
	from := sort.Search(len(n.Log), func(i int) bool { return n.Log[i].Last > after })
	to := sort.Search(len(n.Log), func(i int) bool { return n.Log[i].First > last })
	return n.Log[from:to]
}

// between returns how many of the entries after one index and up to another the node has, and how many of these certainly are writes.
func (n *Node) between(after, last uint64) (entries, writes uint64) {
	for _, r := range n.runsBetween(after, last) {
		inside := min(r.Last, last) - max(r.First-1, after)
		outside := r.Last - r.First + 1 - inside
		entries += inside
		writes += r.Writes - min(r.Writes, outside)
	}
	return entries, writes
}
