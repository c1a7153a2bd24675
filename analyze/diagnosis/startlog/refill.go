package startlog

import (
	"strings"
	"time"
)

// noState is the position of a node that can join only by a full transfer. The lines about a received SST do not show
// that: an IST has them too.
const noState = "Local state: 00000000-0000-0000-0000-000000000000:-1"

// lastRefill returns the time of the last request from that position after which the node has joined, or the zero time.
func lastRefill(attempts []*Attempt) (refilled time.Time) {
	for _, a := range attempts {
		var requested time.Time
		for _, line := range a.lines {
			hasJoined := line.milestone == stateReceived || line.milestone == nodeSynced
			if strings.Contains(line.Text, noState) {
				requested = line.Time
			} else if hasJoined && !requested.IsZero() {
				refilled = requested
			}
		}
	}
	return refilled
}
