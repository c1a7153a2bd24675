package manticore

import (
	"github.com/lastwrite/lastwrite/analyze/internal/check"
)

// The effects that only this family's ranking and plans distinguish.
const (
	// blocksVerdict: no node is named the most advanced, for the reason in Impact.LossUnknown.
	blocksVerdict = check.FamilyEffect << iota
	// unservedTable: a start leaves out a replicated table. Plans from complete nodes are offered too.
	unservedTable
	// replacedByTransfer: the fault ends when the node has joined a peer. It costs no data
	// if the plan compared the node's tables with those that it keeps.
	replacedByTransfer
	// rewritten: the fault is in a file that every plan writes anew: manticore.json,
	// grastate.dat, binlog.meta or the .meta of a table.
	rewritten
	// incompleteTable: the files of a table lack documents. The node is never a donor while another one is complete.
	incompleteTable
)
