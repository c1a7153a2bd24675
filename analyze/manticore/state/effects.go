package state

import (
	"github.com/lastwrite/lastwrite/analyze/internal/check"
)

// The effects that only this family's ranking and plans distinguish.
const (
	// BlocksVerdict: no node is named the most advanced, for the reason in Impact.LossUnknown.
	BlocksVerdict = check.FamilyEffect << iota
	// UnservedTable: a start leaves out a replicated table. Plans from complete nodes are offered too.
	UnservedTable
	// ReplacedByTransfer: the fault ends when the node has joined a peer. It costs no data
	// if the plan compared the node's tables with those that it keeps.
	ReplacedByTransfer
	// Rewritten: the fault is in a file that every plan writes anew: manticore.json,
	// grastate.dat, binlog.meta or the .meta of a table.
	Rewritten
	// IncompleteTable: the files of a table lack documents. The node is never a donor while another one is complete.
	IncompleteTable
	// NeedsOtherRelease: the binlogs are intact, but only the release that wrote them replays them.
	NeedsOtherRelease
)
