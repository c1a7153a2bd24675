package repair

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
)

// markRemoteCommands completes a plan file from before the key "remote". Such a file numbers no step either.
func (f *File) markRemoteCommands() {
	isCurrent := func(c analyze.Command) bool { return c.Remote || c.Step != 0 }
	if slices.ContainsFunc(slices.Concat(f.Plan.Commands, f.Plan.Placement), isCurrent) {
		return
	}

	for _, commands := range [][]analyze.Command{f.Plan.Commands, f.Plan.Placement} {
		for i := range commands {
			commands[i].Remote = strings.Contains(commands[i].Run, "kubectl ")
		}
	}
}
