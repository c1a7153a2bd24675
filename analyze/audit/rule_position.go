package audit

import "fmt"

// checkRecoveredPosition vetoes a step that accepts a lower seqno from the server than InnoDB's files have. That server
// has opened other files. As with a written position, no stated loss excuses it: the nodes would differ from then on.
func (a *audit) checkRecoveredPosition(n *Node) {
	if a.does(n, Replace) {
		return
	}

	var floor uint64
	for _, w := range n.Witnesses {
		if w.Source == Engine {
			floor = w.Index - min(w.Index, n.Unordered)
		}
	}
	for _, e := range a.effectsOn(n, RecoverPosition) {
		if e.Index < floor {
			a.veto(PositionTested, n, fmt.Sprintf("the files of %s reach %d, but the plan accepts a lower seqno from its server", n.Name, floor))
		}
	}
}
