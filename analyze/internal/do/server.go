package do

import (
	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// Stop stops the server.
type Stop struct {
	Force  bool // kill a server that ignores it
	InTurn bool // its hosts do it one after another
	Later  bool
	Why    prose.Text
}

// On implements Operation.
func (o Stop) On(h *recovery.Host) recovery.Action {
	return recovery.Action{Op: recovery.Stop, Host: h, Force: o.Force, InTurn: o.InTurn, Later: o.Later, Why: o.Why}
}

// Disable stops the server, and keeps it from starting by itself.
type Disable struct {
	Later bool
	Why   prose.Text
}

// On implements Operation.
func (o Disable) On(h *recovery.Host) recovery.Action {
	return recovery.Action{Op: recovery.Disable, Host: h, Later: o.Later, Why: o.Why}
}

// Enable undoes Disable.
type Enable struct{}

// On implements Operation.
func (Enable) On(h *recovery.Host) recovery.Action {
	return recovery.Action{Op: recovery.Enable, Host: h}
}

// Bootstrap starts the server as the first member of its cluster.
type Bootstrap struct {
	Options string // of this start alone, made with recovery.Line
	Unlock  bool   // undo Disable first
	Why     prose.Text
}

// On implements Operation.
func (o Bootstrap) On(h *recovery.Host) recovery.Action {
	return recovery.Action{Op: recovery.Bootstrap, Host: h, Text: o.Options, Unlock: o.Unlock, Why: o.Why}
}

// Start starts the server as a member that joins others.
type Start struct {
	Options string             // of this start alone, made with recovery.Line
	Unlock  bool               // undo Disable first
	Order   analyze.StartOrder // how it relates to the starts of the other nodes
	Within  string             // when a forbidden start is wrong: "before n2 is up"
	Later   bool
	Why     prose.Text
}

// On implements Operation.
func (o Start) On(h *recovery.Host) recovery.Action {
	return recovery.Action{
		Op: recovery.Start, Host: h, Text: o.Options, Unlock: o.Unlock, Order: o.Order, Within: o.Within,
		Later: o.Later, Why: o.Why,
	}
}

// Restart restarts the server, without the options of an earlier start.
type Restart struct {
	Why prose.Text
}

// On implements Operation.
func (o Restart) On(h *recovery.Host) recovery.Action {
	return recovery.Action{Op: recovery.Restart, Host: h, Why: o.Why}
}

// Settle changes from the service that bootstraps to the ordinary one.
type Settle struct {
	Later bool
	Why   prose.Text
}

// On implements Operation.
func (o Settle) On(h *recovery.Host) recovery.Action {
	return recovery.Action{Op: recovery.Settle, Host: h, Later: o.Later, Why: o.Why}
}

// Query runs a statement on the server.
type Query struct {
	SQL       string // made with recovery.SQL
	Else      string // the statement to run if the server refuses it
	When      string // a script runs it only where this statement returns a row
	Promotes  bool   // it makes the server Primary or changes the members, which cannot be undone
	OnlyReads bool
	Does      prose.Text
	Later     bool
	Why       prose.Text
}

// On implements Operation.
func (o Query) On(h *recovery.Host) recovery.Action {
	return recovery.Action{
		Op: recovery.Query, Host: h, Text: o.SQL, Else: o.Else, When: o.When, Promotes: o.Promotes, Does: o.Does,
		IsHarmless: o.OnlyReads, Later: o.Later, Why: o.Why,
	}
}

// Check asks the server a question whose answer decides whether to go on.
type Check struct {
	SQL    string        // made with recovery.SQL
	Expect recovery.Said // the right answer, where a program can tell
	Later  bool
	Why    prose.Text

	NeedsNetwork bool // the node is cut off until the operator repairs that
}

// On implements Operation.
func (o Check) On(h *recovery.Host) recovery.Action {
	a := recovery.Action{Op: recovery.Check, Host: h, Text: o.SQL, Expect: o.Expect, Later: o.Later, Why: o.Why}
	if o.NeedsNetwork {
		a.Stated = step.Step{Traits: step.NeedsNetwork}
	}
	return a
}

// Join waits until the server has joined its cluster, and starts it again whenever it gives up.
type Join struct {
	SQL    string // made with recovery.SQL
	Expect recovery.Said
	Later  bool
	Why    prose.Text
}

// On implements Operation.
func (o Join) On(h *recovery.Host) recovery.Action {
	return recovery.Action{Op: recovery.Join, Host: h, Text: o.SQL, Expect: o.Expect, Later: o.Later, Why: o.Why}
}

// RecoverPosition lets a stopped Galera server recover its position. If that fits the plan, Lines of grastate.dat change as for Edit.
type RecoverPosition struct {
	recovery.PositionRecovery
	Path   string // of grastate.dat
	Lines  []string
	Guards []recovery.Guard
	Why    prose.Text
}

// On implements Operation.
func (o RecoverPosition) On(h *recovery.Host) recovery.Action {
	return recovery.Action{
		Op: recovery.Recover, Host: h, Position: &o.PositionRecovery, Recovers: true, Path: o.Path, Lines: o.Lines, Guards: o.Guards, Why: o.Why,
	}
}
