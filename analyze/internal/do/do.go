// Package do has the operations that plans are made of, one type for each kind:
//
//	do.Rename{Path: from, To: to, Why: "the server expects it there"}.On(host)
//
// Several kinds have these fields:
//
//	Path    the file or the directory on the host, whose server must be stopped
//	Why     the reason, for the person who runs the step
//	Does    the heading of the step, if the usual one does not fit
//	Title   how the title of a plan names it, where no file name does
//	Later   it is done once the first node serves again
//	Guards  what must hold before, in the place of the usual tests of the node's files
//	Leaves  what holds afterwards until the server runs, for a start to test
package do

import "github.com/lastwrite/lastwrite/analyze/recovery"

// An Operation is something to do on a host.
type Operation interface {
	// On returns the action for a host. That is nil where the plan supplies it later, as for the fix of a node's own problem.
	On(h *recovery.Host) recovery.Action
}

// OnEach returns the actions of one operation for several hosts.
func OnEach(hosts []*recovery.Host, o Operation) []recovery.Action {
	return recovery.Each(hosts, o.On(nil))
}
