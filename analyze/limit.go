package analyze

import (
	"fmt"

	"github.com/lastwrite/lastwrite/kit/prose"
)

// mostCompared is how many directories are judged together, each of which is compared with
// every other. Clusters have up to some ten members, and people add copies that were made
// of them over weeks.
const mostCompared = 500

// Comparable returns an error if there are too many directories to compare them.
func Comparable(nodes []*Node) error {
	if len(nodes) <= mostCompared {
		return nil
	}
	return fmt.Errorf("%s directories would have to be compared with each other, from %s to %s, but the limit is %d: "+
		"pass the directories of one day, or the latest of each node",
		prose.Number(len(nodes)), nodes[0].Name, nodes[len(nodes)-1].Name, mostCompared)
}
