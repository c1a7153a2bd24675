package step

import "slices"

// An Effect is the set of a step's consequences for its own nodes. Every step has at least one.
type Effect uint16

// The effects.
const (
	Reads        Effect = 1 << iota // it asks or tests something
	ReadsAllRows                    // it fails unless the server can read all its data
	Prepares                        // it changes no data and no service, so nothing has to be undone
	Saves                           // it moves or copies the node's data to where no transfer overwrites it
	Edits                           // it changes files or settings
	Stops
	Starts
	MayReplace // the node's data gives way to a copy, a backup or a state transfer
	Recovers   // the server runs its crash recovery, which can roll back prepared transactions
	Promotes   // a running server becomes Primary, or its members change
	Commits    // a statement changes a running server
)

// Irreversible are the effects that let a server write, after which no undo puts the data back.
const Irreversible = Starts | Recovers | Promotes | Commits

// Has reports whether any of the effects is set.
func (e Effect) Has(some Effect) bool { return e&some != 0 }

// If returns the effects if a condition holds, and otherwise none.
func (e Effect) If(condition bool) Effect {
	if condition {
		return e
	}
	return 0
}

// Reach has the consequences that the nodes of a step do not show. The lists have the names of nodes.
type Reach struct {
	Stops      []string // it ends their servers, as one command does for all pods of a stateful set
	Starts     []string // a manager starts them afterwards, without a command of their own
	Overwrites []string // a state transfer replaces their data afterwards

	// Workloads names what ends together with the server, as in "all its instances". The step's reason announces that.
	Workloads string
}

// A Leftover is a temporary setting, which stays if the recovery ends early.
type Leftover struct {
	Setting string // its name in the environment
	Owner   string // the node or the resource that has it
	Remedy  string // the command line that removes it

	IsHold   bool   // it only keeps the server of Owner from starting
	IsProbed bool   // recover.sh asks for it at every exit, and names it if it is set
	Risk     string // the sentence on the harm that it does if it stays; "" if it may stay
}

// Is reports whether both are the same setting.
func (l Leftover) Is(other Leftover) bool {
	return l.Setting == other.Setting && l.Owner == other.Owner
}

// IsNamed reports whether the text of its step names it. That of a hold does not: the heading says that the server stays stopped.
func (l Leftover) IsNamed() bool { return !l.IsHold }

// Include adds the consequences that the same command has on behalf of another node.
func (s *Step) Include(other *Step) {
	s.Effect |= other.Effect & MayReplace
	s.Reach.Overwrites = append(s.Reach.Overwrites, other.Reach.Overwrites...)
	s.Leaves = append(s.Leaves, other.Leaves...)
	s.Removes = append(s.Removes, other.Removes...)

	for _, wait := range other.Code.Waits { // each pod is asked by its name
		if !slices.Contains(s.Code.Waits, wait) {
			s.Code.Waits = append(s.Code.Waits, wait)
		}
	}
}
