// Package tiebreak orders nodes that are equally good to continue from. It uses the identity of a member, so that the
// choice depends neither on the names of the copies nor on the pseudonyms of a strict bundle.
package tiebreak

import (
	"cmp"
	"strconv"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// A Key has the parts of a member's identity that no redaction changes.
type Key struct {
	ordinal int    // of a pod, 0 for other hosts
	id      uint64 // 0 if the member has no numeric ID
	uuid    string
	name    string
}

// KeyOf returns the key of the member on a host.
func KeyOf(identity analyze.Identity, h *recovery.Host) Key {
	id, _ := strconv.ParseUint(identity.ID, 10, 64)
	key := Key{id: id, uuid: identity.UUID, name: h.Node}
	if h.Kind.HasPods() {
		key.ordinal = h.Ordinal()
	}
	return key
}

// Compare returns a negative number if a is preferred.
func Compare(a, b Key) int {
	return cmp.Or(
		// A stateful set starts its pods in this order. Starting a later one first takes more steps.
		cmp.Compare(a.ordinal, b.ordinal),

		rank.Int(a.id == 0)-rank.Int(b.id == 0),
		cmp.Compare(a.id, b.id),
		rank.Int(a.uuid == "")-rank.Int(b.uuid == ""),
		cmp.Compare(a.uuid, b.uuid),

		// The files do not tell these members apart, and neither does the code of a ticket.
		cmp.Compare(a.name, b.name),
	)
}
