package paste

import (
	"slices"
	"strings"
)

// maxRepeated is the most lines that a remark repeats. Three can be a state file without its first lines.
const maxRepeated = 2

// withoutRepetitions drops the nodes that are only a remark: a line or two that another node of the text has too.
// An equal value changes no order. The lines that grep prints for several nodes stay, because none of them has more than another.
func withoutRepetitions(nodes []*Node) []*Node {
	// The nodes that a value can be quoted from, by that value.
	sources := map[string][]*Node{}
	for _, n := range nodes {
		if values := n.values(); n.isHost() || len(values) > maxRepeated {
			for _, value := range values {
				sources[value] = append(sources[value], n)
			}
		}
	}

	return slices.DeleteFunc(nodes, func(n *Node) bool {
		values := n.values()
		if !n.mayBeRemark() || len(values) == 0 || len(values) > maxRepeated {
			return false
		}
		return !slices.ContainsFunc(values, func(value string) bool { return !slices.ContainsFunc(sources[value], n.canQuote) })
	})
}

// isHost reports whether a command printed the node's file, or its name is like a host's. Headings such as "Update" have no digit.
func (n *Node) isHost() bool { return n.asked != "" || strings.ContainsAny(n.Name, "0123456789") }

// mayBeRemark reports whether nothing shows that the node's lines were printed by a command, or come from a file.
func (n *Node) mayBeRemark() bool {
	hasOtherLog := n.Log != nil && len(positionsIn(n.Log)) != strings.Count(string(n.Log), "\n")
	return n.asked == "" && len(n.Directories) == 0 && !hasOtherLog && !strings.HasPrefix(string(n.State), "#")
}

// canQuote reports whether the node can be a remark about another one. A heading without a digit names a node only among others of its kind.
func (n *Node) canQuote(source *Node) bool {
	switch {
	case source == n:
		return false
	case n.Name == "":
		return true
	case n.isHost():
		return source.Name == n.Name && len(source.values()) > len(n.values())
	}
	return strings.ContainsAny(source.Name, "0123456789")
}

// values returns what the node states, in a form that does not depend on blanks.
func (n *Node) values() (values []string) {
	for line := range strings.Lines(string(n.State) + string(n.View)) {
		values = append(values, strings.Join(strings.Fields(line), ""))
	}
	for name, value := range n.Status {
		values = append(values, name+":"+value)
	}
	return append(values, positionsIn(n.Log)...)
}

// positionsIn returns the recovered positions of a log.
func positionsIn(log []byte) (positions []string) {
	for _, after := range strings.Split(string(log), string(recoveredPosition))[1:] {
		position, _, _ := strings.Cut(after, "\n")
		positions = append(positions, strings.Trim(position, ": \t"))
	}
	return positions
}
