package analyze

// A Fate is what a plan does with the data of a node.
type Fate string

// The fates. Only the first keeps the node's data.
const (
	FateKept     Fate = "kept"     // its data stays in use, repaired or as it is
	FateResynced Fate = "resynced" // it starts as it is, and the server fetches a full copy
	FateEmptied  Fate = "emptied"  // it starts with an empty data directory
	FateReset    Fate = "reset"    // its saved position is removed, so that the server fetches a full copy
	FateRebuilt  Fate = "rebuilt"  // its directory is replaced with the data of the base
	FateUnused   Fate = "unused"   // no server uses its data
)

// A NodeFate is the fate of one node.
type NodeFate struct {
	Node string `json:"node"`
	Fate Fate   `json:"fate" redact:"keep"`
	// NeededBytes is the free space that a full copy to the node needs, 0 without one.
	NeededBytes uint64 `json:"-"`
	// IsUnchecked says that a Galera node keeps tables which are not known to be intact, and which an SST may copy.
	IsUnchecked bool `json:"-"`

	SecondCopy `json:"-"`
}

// SecondCopy marks the node whose files have to outlast the state transfers, until the donors are known to be intact.
type SecondCopy struct {
	IsSecondCopy bool
	AwaitsIST    bool // of any joiner: it keeps its files only if it starts before the cache of the base has moved on
	NeedsBackup  bool // no step can keep them, or read the base first
}

// IsReplaced reports whether a step has to discard the node's data before the node may start.
func (f Fate) IsReplaced() bool { return f == FateEmptied || f == FateReset || f == FateRebuilt }

// FateOf returns the fate of a node, "" if the plan does not decide it.
func (p *Plan) FateOf(node string) Fate {
	for _, f := range p.Fates {
		if f.Node == node {
			return f.Fate
		}
	}
	return ""
}
