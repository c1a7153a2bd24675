package paste

import (
	"bytes"
	"slices"
	"strings"
)

// mergeMentions makes one node of those that have the name of one host and do not contradict each other.
func mergeMentions(nodes []*Node) []*Node {
	first := map[string]*Node{}
	return slices.DeleteFunc(nodes, func(n *Node) bool {
		earlier := first[n.Name]
		if earlier == nil && strings.ContainsAny(n.Name, "0123456789") { // other headings, such as "Output", may repeat
			first[n.Name] = n
		}
		return earlier != nil && earlier.absorb(n)
	})
}

// absorb adds a later mention of the node, and reports whether that is possible.
func (n *Node) absorb(later *Node) bool {
	conflicts := func(a, b []byte) bool { return a != nil && b != nil && !bytes.Equal(a, b) }
	isRepeated := n.Status != nil && later.Status != nil || len(n.Directories) > 0 && len(later.Directories) > 0
	if isRepeated || conflicts(n.State, later.State) || conflicts(n.View, later.View) {
		return false
	}
	if n.State == nil {
		n.State, n.Path = later.State, later.Path
	}
	if n.View == nil {
		n.View = later.View
	}
	if n.Status == nil {
		n.Status = later.Status
	}
	n.Log = append(n.Log, later.Log...)
	n.Directories = append(n.Directories, later.Directories...)
	return true
}

// withoutLooseLine drops the only state file of a text if that is one line, and not the seqno that grep prints.
func withoutLooseLine(nodes []*Node) []*Node {
	withState := slices.DeleteFunc(slices.Clone(nodes), func(n *Node) bool { return n.State == nil })
	if len(withState) != 1 || bytes.Count(withState[0].State, []byte("\n")) != 1 {
		return nodes
	}
	n := withState[0]
	isSeqno := bytes.HasPrefix(n.State, []byte("seqno")) && !n.isFromSentence
	if isSeqno || n.State[0] == '#' || n.asked != "" {
		return nodes
	}
	n.State = nil
	return slices.DeleteFunc(nodes, func(n *Node) bool { return !n.tells() && len(n.Directories) == 0 })
}
