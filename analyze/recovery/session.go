package recovery

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/internal/steps/shell"
	"github.com/lastwrite/lastwrite/internal/steps/step"
)

// A session is the shell that a list of commands is typed into.
type session struct {
	running map[string]pods // of each stateful set
	all     []instruction
	alike   []instruction // the current one, for all its hosts
	started []command     // the lines that did it for all of them
	set     string        // whose pods these lines start; "" for all
	halted  []string      // pods that KubeBlocks must not start
	once    []string      // nodes whose server runs in a container for this start only
	unnamed []string      // nodes whose container has a placeholder that was explained
	define  shell.Code    // a function that the next command needs

	servers   []*Host // of all analyzed nodes, if a manager has one switch for them
	survivors []*Host // see survivorsOf

	// consequences are the reach and the leftovers of the current instruction. Its environment states them beside the commands.
	consequences step.Step

	isProcedure bool // the commands are steps, and not only quoted, as after NEVER
}

// beginRun notes which of the remaining instructions do the same as the first, on their hosts.
func (s *session) beginRun(rest []instruction) {
	s.alike, s.started = rest, nil
	if n := slices.IndexFunc(rest, func(b instruction) bool { return !alike(rest[0], b) }); n > 0 {
		s.alike = rest[:n]
	}
}

// alsoStops states that the commands end the servers of all hosts that pass a test, whichever node they are for.
func (s *session) alsoStops(isReached func(*Host) bool) {
	for _, h := range lists.Where(s.servers, isReached) {
		s.consequences.Reach.Stops = append(s.consequences.Reach.Stops, h.Node)
	}
}

// leaves states that the commands make temporary settings.
func (s *session) leaves(settings ...step.Leftover) {
	s.consequences.Leaves = append(s.consequences.Leaves, settings...)
}

// removes states that the commands take such settings back.
func (s *session) removes(settings ...step.Leftover) {
	s.consequences.Removes = append(s.consequences.Removes, settings...)
}

// hold returns the setting that keeps the host's server from starting, until a command releases it.
func (h *Host) hold(release shell.Code) step.Leftover {
	return step.Leftover{Setting: "a hold", Owner: h.Node, Remedy: release.Line(), IsHold: true}
}

// noteHold states the holds that all environments have in common. One without a command for Enable has none.
func (s *session) noteHold(a instruction) {
	switch h := a.Host; {
	case a.Op == Enable, a.Unlock:
		s.removes(h.hold(shell.Code{}))
	case a.Op == Disable:
		if release := h.code(Action{Op: Enable}); !release.IsEmpty() {
			s.leaves(h.hold(release))
		}
	}
}
