package recovery

import "slices"

// withReplacements makes each SetAside depend on the next file that its host takes from the output of repair before a start.
// Otherwise a missing OUT would leave the node with neither its old files nor the new ones.
func withReplacements(actions []Action) []Action {
	out, next := slices.Clone(actions), map[string]string{}
	for i, a := range slices.Backward(out) {
		switch node := a.Host.Node; {
		case a.Op == Place, a.Op == PlaceTree:
			next[node] = a.From
		case a.Op == Start, a.Op == Bootstrap, a.Op == Restart:
			delete(next, node)
		case a.Op == SetAside && a.From == "":
			out[i].From = next[node]
		}
	}
	return out
}
