package analyze

// A Replay is the part of a plan that rolls its base forward: transactions that the base
// lacks are extracted from the files of a node, and applied after the bootstrap.
type Replay struct {
	Node         string `json:"node"` // whose files hold them
	First        uint64 `json:"first_index"`
	Last         uint64 `json:"last_index"`
	Transactions uint64 `json:"transactions"` // schema changes included
	Extract      string `json:"extract"`      // the command line that writes them; it runs before the plan's commands
}

// A ReplayReader reads the transactions that source has and base lacks, and writes nothing. It
// selects the seqnos from first to last; 0 stands for the position of base, or that of source.
// all are the nodes whose files may fill gaps. ok is false if the files cannot be read.
type ReplayReader func(source, base *Node, all []*Node, first, last uint64) (r Replayable, ok bool)

// Replayable is how far a selection of transactions can be replayed.
type Replayable struct {
	First, Last  uint64 // Last is below First if nothing can be
	Transactions uint64 // schema changes included, conflicts not
	Statements   uint64 // of them, those that are not only row changes
	Forked       bool   // base has transactions of its own
	Obstacle     string // why Last is not the end of the selection, as a clause; "" if it is
}
