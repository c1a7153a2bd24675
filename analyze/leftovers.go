package analyze

import "regexp"

// Aside is what recovery commands add to the name of a directory or file that
// they set aside. By it a second recovery knows the leftovers of the first; they
// are numbered and never overwritten.
const Aside = ".before-recovery"

// leftoverSuffix matches what the steps add to the name of a directory, and the directories that they make within a mounted volume.
var leftoverSuffix = regexp.MustCompile(`/?(\.before-recovery(-\w+|\.~\d+~)?|\.recovery-staged|\.incoming-\w{6})`)

// OriginalPath returns a slash-separated path without what the steps of a recovery have added to it.
func OriginalPath(name string) string { return leftoverSuffix.ReplaceAllString(name, "") }

// Leftovers are the directories that earlier recoveries have left on the host of a node.
type Leftovers struct {
	// Suffix is not empty if the node was read from such a directory, because the server's own has no database. It ends that name.
	Suffix string `json:"suffix,omitempty" redact:"keep"`
	// Home is the server's own directory behind any link, if it was seen on its host.
	Home string `json:"home,omitempty"`
	// IsHomeOccupied says that a start has left files there, which were read and hold no data.
	IsHomeOccupied bool       `json:"home_occupied,omitempty"`
	Others         []Leftover `json:"others,omitempty"`
}

// A Leftover is a directory that an earlier recovery has left, and that is no node.
type Leftover struct {
	Name     string   `json:"name"`
	Position Position `json:"position"` // known if it could be read
	// IsRedundant says that it has no data, or none that its node lacks.
	IsRedundant bool `json:"redundant,omitempty"`
}

// HasData reports whether the node's data is in a leftover, where its server does not look. l may be nil.
func (l *Leftovers) HasData() bool { return l != nil && l.Suffix != "" }

// HoldsNoData reports whether a node has at most the files that a start on an empty directory makes.
func (n *Node) HoldsNoData() bool {
	model, ok := n.Model.(EmptinessWitness)
	return n.Empty || ok && model.HoldsNoData()
}

// A LeftoverReader is a System that weighs the leftovers next to some of its directories itself.
type LeftoverReader interface{ ReadsLeftovers(Candidate) bool }
