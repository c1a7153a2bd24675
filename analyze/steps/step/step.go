// Package step describes a command of a recovery plan as data. A family says what is to be done, and an environment says how, and
// with what reach. The page, the typed steps, recover.sh and the audit read the result, and never each other's text.
package step

import (
	"strings"

	"github.com/lastwrite/lastwrite/kit/prose"
)

// A Step is one command of a plan, for one or more nodes. Neighbours can share a number.
type Step struct {
	Kind   Kind
	Object Object
	Effect Effect
	Traits Traits
	Reach  Reach

	// Leaves are the temporary settings that it makes. Removes are those of earlier steps that it takes back.
	Leaves, Removes []Leftover

	Block *Block // its guards and commands, for people; nil if Code.Line is simple enough
	Code  Code

	// No decision may depend on these words.
	Heading Heading
	Reason  prose.Text
}

// EditsText reports whether the step changes text files, which keep their names.
func (s *Step) EditsText() bool { return s.Kind == EditText }

// IsHarmless reports whether the step changes no data and no service.
func (s *Step) IsHarmless() bool {
	return s.Kind == Check || s.Traits.Has(IsTest) || s.Effect.Has(Prepares)
}

// DemandedPosition returns the position that a check demands, 0 if it demands none.
func (s *Step) DemandedPosition() uint64 {
	if !s.Traits.Has(Decides) {
		return 0
	}
	return s.Object.Position
}

// A Kind is what a step does to its object.
type Kind uint8

// The kinds.
const (
	Unknown Kind = iota // the command is from a stored plan, or is no step

	Stop
	Hold // stop the server, and keep it from starting
	Release
	Bootstrap
	Start
	Restart
	Settle // return from a bootstrap to the normal configuration

	EditText // files that keep their names
	Stage    // make the copy that a later step installs
	ChangeFiles

	Query
	Check
	Join   // wait for a joiner, and restart it if it gives up
	Run    // any other command or task
	Define // a shell function for later steps
)

// An Object is what a step works on, besides the server.
type Object struct {
	Files     []string // that it changes, makes or moves
	Preserves string   // the path whose original it keeps under another name, where no server overwrites it
	Takes     string   // the path below the output of repair that it needs
	Argument  string   // the SQL statement, or the options of one start
	Sets      []string // the lines "key: value" of an edit
	Writes    []string // the lines of a new file
	Position  uint64   // the lowest one that it accepts from the server
}

// Traits tell a script how to run a step.
type Traits uint32

// The traits.
const (
	Manual       Traits = 1 << iota // only a person can do it
	Decides                         // its output or status decides whether to continue
	IsTest                          // it has to succeed
	IsCompared                      // it prints one line, which must be the same on all its hosts
	ComparesRows                    // a script that reaches all members runs its own comparison instead
	TestsSpace                      // of a joiner, after the other nodes serve
	IsForDonor                      // of its hosts, only the one that will send the next SST needs it
	IsAdvice                        // it fixes an earlier failure, and a start without the fix cannot lose data
	NeedsServer                     // it waits for a server that an earlier step has started
	IsSlow                          // its wait can take as long as a state transfer
	InTurn                          // its hosts run it one after another
	StopsServing                    // the plan allows for all that the server commits until then
	ReplacesPod                     // the start deletes pods, whether or not their servers run
	ChangesNode                     // it is a change of the node's files that a script can undo
	Moves                           // its files only get other names
	CopiesNode                      // it reads the files of another host
	EndsReplay                      // after it, clients can connect
	IsUntested                      // it was derived from the source of its environment, and has not run there
	NeedsNetwork                    // the check passes only when the operator has reconnected its node
	ProvidesName                    // the bootstrap makes the name of a peer resolve while no pod is Ready
	IsFallback                      // the task is needed only if the bootstrap fails
	OnEveryNode                     // the operator types it on each server, whose names are not known
)

// Has reports whether any of the traits is set.
func (t Traits) Has(some Traits) bool { return t&some != 0 }

// If returns the traits if a condition holds, and otherwise none.
func (t Traits) If(condition bool) Traits {
	if condition {
		return t
	}
	return 0
}

// Code has the forms of a step for programs. Each stands alone.
type Code struct {
	Line   string
	Script string // with one command on each line
	// Identity is Line without its messages, and is not for running. A task has none.
	Identity string

	Shown   string // without guards and checks; "" if it has none
	Assumes string // the guards that only a new analysis can satisfy once they fail
	Repeat  string // a start without its guards, which its first attempt falsifies
	Undo    string // takes back what it did to the service

	Waits      []string // succeed once the step has had its effect
	AsksJoined string   // shows a person whether the node has caught up
}

// Until returns Waits in one line.
func (c *Code) Until() string { return strings.Join(c.Waits, " && ") }

// A Heading says what a step does. All fields may be empty.
type Heading struct {
	Text  string
	Short string // for an outline, where Text has too many details

	// Neighbours with one Verb share it in an outline: "remove a and b".
	Verb, File string
}
