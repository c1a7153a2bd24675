package recovery

import (
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/internal/steps/shell"
)

// withRequiredOutput makes each SetAside depend on the next file that its host takes from the output of repair before a start.
// Otherwise a missing OUT would leave the node with neither its old files nor the new ones.
func withRequiredOutput(actions []Action) []Action {
	out, next := slices.Clone(actions), map[string]string{}
	for i, a := range slices.Backward(out) {
		switch node := a.Host.Node; {
		case a.Installs():
			next[node] = a.From
		case a.startsServer():
			delete(next, node)
		case a.Op == SetAside && a.From == "":
			out[i].From = next[node]
		}
	}
	return out
}

// needsReplacement lets a SetAside fail without its replacement. OUT is where the operator's shell is, whatever the rest runs on.
func (c command) needsReplacement(from string) command {
	test := Line("test -e %s", path.Join("OUT", from))
	c.code = shell.And(shell.Cmd(test), c.code)
	if c.block != nil && c.block.Within != "" {
		c.block.Within = test + " &&\n" + c.block.Within
	}
	return c
}
