package nodestate

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// A LossCause is the kind of a loss. Records store these words.
type LossCause string

// The losses of a plan's own steps, and its doubts.
const (
	LostData     LossCause = "data"     // entries, transactions or tables
	LostSettings LossCause = "settings" // those of one server, outside the database
	LossDoubt    LossCause = "doubt"    // a premise that is unknown
)

// The events before an outage that a plan announces.
const (
	Overwrite       LossCause = "overwrite"        // an SST has erased a branch that the gcache still shows
	Erasure         LossCause = "erasure"          // a sign that a Galera node was ahead before an SST
	ReplacedHistory LossCause = "replaced-history" // an SST has replaced the data of another cluster UUID
	ReplacedTables  LossCause = "replaced-tables"  // the same for the tables of a Manticore node
	Quarantine      LossCause = "quarantine"       // a sole Raft voter has started without a damaged segment
)

// otherLoss stands for a cause that a newer release has written.
const otherLoss LossCause = "other"

var lossCauses = []LossCause{LostData, LostSettings, LossDoubt, Overwrite, Erasure, ReplacedHistory, ReplacedTables, Quarantine}

// A LossKey identifies one loss without any words.
type LossKey struct {
	Cause LossCause `json:"cause" redact:"keep"`
	// Node is set in an analysis. A record has Number instead, because the next collection may give the node another name.
	Node   string `json:"-"`
	Number int    `json:"node,omitempty"` // as Record.Node; 0 for the cluster, or a node without steps
	From   uint64 `json:"from,omitempty"` // the indexes or seqnos, 0 if they are unknown
	To     uint64 `json:"to,omitempty"`
	// Event tells two events of one kind apart. It is their time as it was read, in seconds, so it needs no zone.
	Event int64 `json:"event,omitempty"`
}

// IsIdentified reports whether the key tells its loss from others of the same kind and node.
func (k LossKey) IsIdentified() bool { return k.To > 0 || k.Event != 0 }

// IsProven reports whether the key stands for data that is gone, and not for a doubt or a mere sign.
func (k LossKey) IsProven() bool {
	return k.Cause == LostData || k.Cause == Overwrite || k.Cause == Quarantine
}

// Covers reports whether another loss of the same node is this one, or what is left of it: caches and logs forget their oldest part.
func (k LossKey) Covers(other LossKey) bool {
	if k.Cause != other.Cause || k.From > other.From || k.To < other.To {
		return false
	}
	if k.Event == 0 || other.Event == 0 {
		return other.To > 0
	}
	return k.Event == other.Event
}

// String returns the value of the key's line in a record.
func (k LossKey) String() string {
	return fmt.Sprintf("%s %d %d %d %d", k.Cause, k.Number, k.From, k.To, k.Event)
}

// parseLossKey reads CAUSE NODE FROM TO EVENT. A newer release may append fields.
func parseLossKey(value string) (k LossKey, err error) {
	fields := strings.Fields(value)
	if len(fields) < 5 {
		return k, errors.New("it is incomplete")
	}

	if k.Cause = LossCause(fields[0]); !slices.Contains(lossCauses, k.Cause) {
		k.Cause = otherLoss
	}
	var errs [4]error
	k.Number, errs[0] = strconv.Atoi(fields[1])
	k.From, errs[1] = strconv.ParseUint(fields[2], 10, 64)
	k.To, errs[2] = strconv.ParseUint(fields[3], 10, 64)
	k.Event, errs[3] = strconv.ParseInt(fields[4], 10, 64)
	return k, errors.Join(errs[:]...)
}

// An AsidePosition is what a node's directory held when the plan to set it aside was made.
type AsidePosition struct {
	Node    int    `json:"node"` // as Record.Node
	History string `json:"history" redact:"keep"`
	// Last is 0 if the end was not known, or the server could still write.
	Last uint64 `json:"last,omitempty"`
}

// String returns the value of the position's line in a record.
func (p AsidePosition) String() string { return fmt.Sprintf("%d %s:%d", p.Node, p.History, p.Last) }

// IsUUID reports whether the name of a history is the same in every analysis. That of a Raft log is not.
func IsUUID(history string) bool {
	const length = 36
	return len(history) == length && strings.Trim(history, "0123456789abcdef-") == ""
}

// parseAsidePosition reads NODE UUID:SEQNO.
func parseAsidePosition(value string) (p AsidePosition, err error) {
	node, position, _ := strings.Cut(value, " ")
	history, last, _ := strings.Cut(position, ":")
	if !IsUUID(history) {
		return p, errors.New("it has no UUID")
	}

	var errs [2]error
	p.History = history
	p.Node, errs[0] = strconv.Atoi(node)
	p.Last, errs[1] = strconv.ParseUint(last, 10, 64)
	return p, errors.Join(errs[:]...)
}
