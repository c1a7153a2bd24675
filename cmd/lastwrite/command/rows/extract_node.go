package rows

import (
	"errors"
	"fmt"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	cowsqlstate "github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// A raftNode is a cowsql or dqlite node of the inputs.
type raftNode struct {
	*analyze.Node
	view  cowsqlstate.View
	input *pathlist.Input
}

func isRaftNode(n *analyze.Node) bool {
	_, ok := cowsqlstate.ViewOf(n)
	return ok
}

// findRaftNode returns the cowsql or dqlite node of that name, or the only one if
// name is "".
func findRaftNode(a *invocation.Analysis, name string) (*raftNode, error) {
	var all []*raftNode
	for _, n := range a.Nodes() {
		if view, ok := cowsqlstate.ViewOf(n); ok {
			all = append(all, &raftNode{n, view, a.Inputs[n.Input]})
		}
	}
	found := lists.Where(all, func(n *raftNode) bool { return n.Name == name || name == "" })
	names := lists.Map(all, func(n *raftNode) string { return n.Name })
	switch {
	case len(found) == 1:
		return found[0], nil
	case len(all) == 0:
		return nil, &invocation.Exit{Status: invocation.ExitIncomplete, Err: fmt.Errorf("%s: no cowsql or dqlite node was recognized\nto see its contents: %s",
			a.Args[0].Path, a.AnalyzeLine())}
	case name == "":
		return nil, invocation.Usage("%s contains several nodes; choose one with --node: %s", a.Args[0].Path, strings.Join(names, ", "))
	default:
		return nil, invocation.Usage("--node %s: the available nodes are %s", name, strings.Join(names, ", "))
	}
}

// Nothing is the error for inputs in which no node directory was recognised.
func Nothing(a *invocation.Analysis) error {
	if a.Undecided != nil {
		return a.Undecided
	}

	reason := "no node directory was recognized"
	if v := a.Choice.Verification; v != nil && v.Backups != nil && v.Backups.Newest != nil {
		return &invocation.Exit{Status: invocation.ExitIncomplete, Err: errors.New("these backups can be restored, but only into a running server, so there are no steps and no script")}
	}
	if len(a.Choice.BackupNotes) > 0 { // the problems say why
		reason += ", and no backup can be used"
	}
	return &invocation.Exit{Status: invocation.ExitIncomplete, Err: fmt.Errorf("%s\nto see the contents: %s", reason, a.AnalyzeLine())}
}
