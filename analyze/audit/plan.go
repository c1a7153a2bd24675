package audit

import "slices"

// A Plan is what a recovery plan does, and what it admits.
type Plan struct {
	ID      string   `json:"id"`
	Base    string   `json:"base"` // the node whose data it says it keeps
	Effects []Effect `json:"effects"`
	// Origin is nil if the plan continues only from the log or the tables of its base.
	Origin *Origin `json:"origin,omitempty"`
	// Stops are those before the first start, in their order.
	Stops []StopStep `json:"stops,omitempty"`
	// Steps are in their order. Installation has those that put repaired copies in place, if they differ.
	Steps        []Step `json:"steps,omitempty"`
	Installation []Step `json:"installation,omitempty"`
	// EndsInAnalysis says that it is no complete recovery: a new analysis continues from the state that it leaves.
	EndsInAnalysis bool `json:"ends_in_analysis,omitempty"`
	// SavesEveryNode says that its family keeps the files of each node that a transfer overwrites.
	SavesEveryNode bool `json:"saves_every_node,omitempty"`

	Losses []Loss `json:"losses"`
	// Doubts are the nodes whose writes it says that it may give up. "" says that of all writes after the kept data.
	Doubts []string `json:"doubts"`
	// Conditions are the nodes of which it says that another directory may have later writes. "" says that of the whole input.
	Conditions []string `json:"conditions,omitempty"`
	// DoubtsMembers says that it allows for members that were not provided.
	DoubtsMembers bool `json:"doubts_members"`
	// DoubtsFlushes says that it allows for commits that had not reached a disk.
	DoubtsFlushes bool `json:"doubts_flushes,omitempty"`
	// IsUnproven says that its statement is "Data loss is unknown".
	IsUnproven bool `json:"unproven,omitempty"`
	// DeniesLoss says that its statement is "Nothing is lost", without a condition.
	DeniesLoss bool `json:"denies_loss"`
}

// An Origin is what a plan makes its data of. It says which input is used, and never that this has everything.
type Origin struct {
	// Node, Source and Name identify a holding. Source is Text for a file of the operator, and RaftLog for a state of the node's own files.
	Node   string `json:"node,omitempty"`
	Source Source `json:"source" redact:"keep"`
	Name   string `json:"name,omitempty"`

	// Index is the last numbered entry that is applied, and Files are the holdings of Node that are applied too.
	Index uint64   `json:"index,omitempty"`
	Files []string `json:"files,omitempty"`
	// Through is the last index that is applied of these, as they count. It is 0 if they are applied whole.
	Through uint64 `json:"through,omitempty"`
	// LacksFiles says that the evidence is of a bundle that does not list them.
	LacksFiles bool `json:"lacks_files,omitempty"`
	// HasGaps says that entries are missing between those, whose pages may not have been written again.
	HasGaps bool `json:"gaps,omitempty"`
	// IsRestIdle says that the later entries of Node were laid over it, and changed no row that a person has written.
	IsRestIdle bool `json:"rest_idle,omitempty"`
	// IsContinued says that the log of the base follows it.
	IsContinued bool `json:"continued,omitempty"`
}

// has reports whether a holding is applied. o may be nil.
func (o *Origin) has(n *Node, h *Holding) bool {
	if o == nil || o.Node != n.Name {
		return false
	}
	return h.Name == o.Name || slices.Contains(o.Files, h.Name) || o.Source == Sibling && h.Directory == o.Name
}

// A Kind is what an operation does to a node.
type Kind string

// The kinds of effects.
const (
	Stop        Kind = "stop"
	Start       Kind = "start"
	Bootstrap   Kind = "bootstrap"    // it starts as the first member, and the others take its data
	Edit        Kind = "edit"         // files change, in a way that may have no kind of its own
	Keep        Kind = "keep"         // its data stays in use
	Replace     Kind = "replace"      // its data is set aside, or overwritten with that of another node
	SetPosition Kind = "set-position" // Index becomes the seqno in its state file
	EndAt       Kind = "end-at"       // its data ends at Index afterwards, by a repair or a replay
	Replay      Kind = "replay"       // it gets the write sets of another node, from Index on
	DropEntry   Kind = "drop-entry"   // its log loses the segment that has only the entry at Index
	SetMembers  Kind = "set-members"  // its log gets a configuration of Members

	RecoverPosition Kind = "recover-position" // its server recovers a seqno, and the plan goes on if that is at least Index
	SetAside        Kind = "set-aside"        // its data is moved or copied to where no transfer overwrites it
	RewriteDump     Kind = "rewrite-dump"     // its daemon is stopped while db.bin has no copy
)

// An Effect is one consequence of a plan's operations.
type Effect struct {
	Node    string   `json:"node"`
	Kind    Kind     `json:"kind" redact:"keep"`
	Index   uint64   `json:"index,omitempty"`
	Members []Member `json:"members,omitempty"`
}

// A StopStep stops some servers, in any order.
type StopStep struct {
	Nodes   []string `json:"nodes"`
	IsFinal bool     `json:"final,omitempty"` // the plan says that it cannot be undone
}

// A Step is what one command does. The lists have the names of nodes.
type Step struct {
	Number     int      `json:"step"` // 0 for a precondition
	Stops      []string `json:"stops,omitempty"`
	Reaches    []string `json:"reaches,omitempty"` // it ends these servers, whether or not it names them
	Starts     []string `json:"starts,omitempty"`
	Saves      []string `json:"saves,omitempty"`
	Overwrites []string `json:"overwrites,omitempty"`

	EndsWorkloads  bool `json:"ends_workloads,omitempty"`
	NamesWorkloads bool `json:"names_workloads,omitempty"`

	Leaves  []Setting `json:"leaves,omitempty"`
	Removes []Setting `json:"removes,omitempty"`
}

// A Setting is a temporary change of a host, or of a resource of its manager.
type Setting struct {
	Name        string `json:"name" redact:"keep"`
	Owner       string `json:"owner"`
	IsHold      bool   `json:"hold,omitempty"` // it keeps the server of Owner from starting
	IsDangerous bool   `json:"dangerous,omitempty"`
	HasRemedy   bool   `json:"remedy,omitempty"` // a recovery that ends early can name the command that removes it
	IsNamed     bool   `json:"named,omitempty"`  // the page names it beside the step that leaves it
}

// A Loss is data of one node that a plan lists as lost.
type Loss struct {
	Node    string `json:"node"`
	Entries uint64 `json:"entries"` // 0 if it has no upper bound
	First   uint64 `json:"first,omitempty"`
	Last    uint64 `json:"last,omitempty"`

	IsUncommitted  bool `json:"uncommitted,omitempty"`
	IsUnreplicated bool `json:"unreplicated,omitempty"` // it counts no write set
}

// admits reports whether the plan tells the operator that so many writes of a node are lost, or may be.
func (a *audit) admits(n *Node, writes uint64) bool {
	// A doubt about another node, be it the base, is no warning about this one.
	if slices.Contains(a.plan.Doubts, n.Name) || slices.Contains(a.plan.Doubts, "") {
		return true
	}

	// Manticore counts by TIDs, which not every write set advances. A node without a position may not have applied all.
	isUncountable := n.hasTIDs() || len(n.Witnesses) == 0

	var counted uint64
	for _, loss := range a.plan.Losses {
		if loss.IsUnreplicated || !a.concerns(loss, n) {
			continue
		}
		if loss.Entries == 0 || isUncountable {
			return true
		}
		counted += loss.Entries
	}
	return counted >= writes
}

// concerns reports whether a loss is that of a node, or of one on the same branch. Their common writes need to be listed only once.
func (a *audit) concerns(loss Loss, n *Node) bool {
	holder := a.node(loss.Node)
	if holder == nil || holder == n { // without the holder's files, nothing shows that its writes are others
		return true
	}

	// What the base loses of its own says nothing about a node that goes further.
	common := n.end().Index
	if holder != a.base {
		common = min(common, holder.end().Index)
	}

	own, hasOwn := n.runAt(common)
	other, hasOther := holder.runAt(common)
	return hasOwn && hasOther && own == other && holder.History == n.History
}
