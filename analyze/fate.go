package analyze

import "github.com/lastwrite/lastwrite/kit/lists"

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

	Transfer `json:"-"`
}

// A Transfer says what can happen to the files of a Galera node beyond its fate.
type Transfer struct {
	IsOverwritten bool // an SST replaces them
	AwaitsIST     bool // it keeps them only if it starts before the cache of the base has moved on
	HandsOver     bool // it is a damaged base, and gets an SST once others have joined by IST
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

// TransferTo returns the zero value for a node that is no Galera node.
func (p *Plan) TransferTo(node string) Transfer {
	return lists.First(p.Fates, func(f NodeFate) bool { return f.Node == node }).Transfer
}
