package command

import (
	"errors"
	"fmt"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	cowsqlstate "github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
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

// raftNode returns the cowsql or dqlite node of that name, or the only one if
// name is "".
func (a *analysis) raftNode(name string) (*raftNode, error) {
	var all []*raftNode
	for _, n := range a.nodes() {
		if view, ok := cowsqlstate.ViewOf(n); ok {
			all = append(all, &raftNode{n, view, a.inputs[n.Input]})
		}
	}
	found := lists.Where(all, func(n *raftNode) bool { return n.Name == name || name == "" })
	names := lists.Map(all, func(n *raftNode) string { return n.Name })
	switch {
	case len(found) == 1:
		return found[0], nil
	case len(all) == 0:
		return nil, &exit{ExitIncomplete, fmt.Errorf("%s: no cowsql or dqlite node was recognized\nto see its contents: %s",
			a.args[0].path, a.analyzeLine())}
	case name == "":
		return nil, usage("%s contains several nodes; choose one with --node: %s", a.args[0].path, strings.Join(names, ", "))
	default:
		return nil, usage("--node %s: the available nodes are %s", name, strings.Join(names, ", "))
	}
}

// nothing is the error for inputs in which no node directory was recognised.
func (a *analysis) nothing() error {
	if a.undecided != nil {
		return a.undecided
	}

	reason := "no node directory was recognized"
	if v := a.choice.Verification; v != nil && v.Backups != nil && v.Backups.Newest != nil {
		return &exit{ExitIncomplete, errors.New("these backups can be restored, but only into a running server, so there are no steps and no script")}
	}
	if len(a.choice.BackupNotes) > 0 { // the problems say why
		reason += ", and no backup can be used"
	}
	return &exit{ExitIncomplete, fmt.Errorf("%s\nto see the contents: %s", reason, a.analyzeLine())}
}
