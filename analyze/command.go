package analyze

import (
	"strings"

	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// A Command is one command line for the operator.
type Command struct {
	Node string     `json:"node"` // where to run it, "" for any host
	Run  string     `json:"run"`
	Why  prose.Text `json:"why"`
	// Step is the number of its step in every output, 0 for a precondition.
	Step int `json:"step,omitempty"`
	// NoReturn marks the first command of a procedure that cannot be undone.
	NoReturn bool `json:"no_return,omitempty"`
	// IsBackup marks the task of making a backup.
	IsBackup bool `json:"backup,omitempty"`
	// Does says in a few words what it does: "stop the service".
	Does prose.Text `json:"does,omitempty"`
	// Later says that it is done once the first node serves again.
	Later bool `json:"later,omitempty" report:"-"`
	// Check says that Why tells what it has to print before one goes on.
	Check bool `json:"check,omitempty"`
	// Remote says that it is typed where kubectl is, not on the node.
	Remote bool `json:"remote,omitempty"`
	// Within says that Why begins with when or how it is forbidden, as in "before n2
	// is up: ...", for a command that must not be run.
	Within bool `json:"within,omitempty"`
	// Changes says that it changes the files of the node.
	Changes bool `json:"changes,omitempty"`
	// Block is the same as Run for people, nil if Run is simple enough.
	Block *Block `json:"block,omitempty"`
	// Preliminary says that it precedes the recovery: it removes the cause of a failed start,
	// or asks whether a server is up.
	Preliminary bool `json:"-"`
	// Finding is the ID of the error whose risk a forbidden command states, "" for none.
	Finding string `json:"-" redact:"keep"`
	// Rule is the NEVER line that stands for this forbidden command and others in short outputs, "" for none.
	Rule string `json:"-"`
	// Repairs says that it is lastwrite repair.
	Repairs bool `json:"-"`
	// Order says how a start relates to those of the other nodes.
	Order StartOrder `json:"-"`
	// Spec says what it does. It is zero in a stored plan.
	Spec step.Step `json:"-"`
	// Work says where a script runs it, nil where only a person can.
	Work *Work `json:"-"`

	// AsksServer marks the check whether a server that the steps stop is up.
	AsksServer bool `json:"-"`
}

// Server returns what the command does with the servers of its nodes.
func (c *Command) Server() ServerWork {
	switch c.Spec.Kind {
	case step.Stop, step.Hold:
		return Stops
	case step.Start, step.Restart:
		return Starts
	case step.Bootstrap:
		return Forms
	}
	return Untouched
}

// A StartOrder says how several servers have to be started.
type StartOrder uint8

// The orders of starts.
const (
	InAnyOrder  StartOrder = iota
	OneAtATime             // each has joined before the next one starts
	AllTogether            // each waits for the others
)

// Nodes are the names in Node.
func (c *Command) Nodes() []string { return strings.Split(c.Node, ", ") }

// On reports whether the command is run on a node.
func (c *Command) On(node string) bool {
	const between = ", "
	if node == "" {
		return c.Node == ""
	}
	for from := 0; ; { // not with Nodes: thousands of nodes are looked for in commands for thousands
		i := strings.Index(c.Node[from:], node)
		if i < 0 {
			return false
		}
		start, end := from+i, from+i+len(node)
		begins := start == 0 || strings.HasSuffix(c.Node[:start], between)
		ends := end == len(c.Node) || strings.HasPrefix(c.Node[end:], between)
		if begins && ends {
			return true
		}
		from = start + 1
	}
}

// taskMark begins the Run of a task: a shell takes it for a comment.
const taskMark = "# "

// Task makes the Run of what only a person can do.
func Task(what string) string { return taskMark + what }

// Task returns what only a person can do, "" if Run is a command line.
func (c *Command) Task() string {
	if what, ok := strings.CutPrefix(c.Run, taskMark); ok {
		return what
	}
	return ""
}

// A Block is a command as data, from which reports make the lines that a person pastes. Neighbours
// can share their directory and guards. All texts but the messages are shell code, and may have several lines.
type Block struct {
	Within    string   `json:"within,omitempty"`    // the command that runs a shell where the files are, "" for the host's shell
	Variables []string `json:"variables,omitempty"` // assignments, made before the change of directory
	Directory string   `json:"directory,omitempty"`
	Guards    []string `json:"guards,omitempty"`     // tests of its assumptions: access, the node, its files, the stopped server
	Refusals  []string `json:"refusals,omitempty"`   // what the failure of each guard prints after "STOP: ", unless all print Failure
	Pending   string   `json:"pending,omitempty"`    // a test that fails once the block has run
	Backups   []string `json:"backups,omitempty"`    // files that are copied before the actions
	SetsAside []string `json:"sets_aside,omitempty"` // files that are renamed before the actions
	Actions   []string `json:"actions,omitempty"`
	Failures  []string `json:"failures,omitempty"` // what the failure of each action prints, unless all print Failure
	Checks    []string `json:"checks,omitempty"`   // tests of the result
	Failure   string   `json:"failure,omitempty"`  // what a failure prints after "STOP: "
	Merges    bool     `json:"merges,omitempty"`   // it can be one block with a neighbour
}
