package nodestate

// A Service says what a server does for its clients. It is the one model of a running server: every family, and every
// statement that a cluster is healthy or must not be stopped, depends on it.
type Service string

// The kinds of service.
const (
	// NoProcess: no server is known to run.
	NoProcess Service = ""
	// Serves: it answered a query as a member with a quorum.
	Serves Service = "serves"
	// DoesNotServe: it runs, but it refused or hung, or its log, its restarts or its files show that it is stuck.
	DoesNotServe Service = "does_not_serve"
	// NotAsked: only a process, a unit, a pod, a log or the operator's word is known. A query has to decide.
	NotAsked Service = "not_asked"
)

// Service decides what the server does for its clients. A log can show that it does not serve, but never that it does:
// a server that hangs logs nothing.
func (e *Evidence) Service() Service {
	if !e.Running {
		return NoProcess
	}

	state := e.State()
	if e.IsStalled() || state != Serving && state != Running {
		return DoesNotServe
	}

	if reply := e.facts().Reply; reply != nil && reply.State == Serving {
		return Serves
	}
	return NotAsked
}

// IsStuck reports whether the files or the position of a running server show that it needs a restart.
func (s *Status) IsStuck() bool { return s.State == Disconnected && s.stuck != "" }

// RunningLabel describes a running server in a few words. Only one that may serve is just "running".
func (s *Status) RunningLabel() string {
	switch {
	case s.Trouble() != "":
		return s.Trouble()
	case s == nil || s.Service != DoesNotServe:
		return "running"
	case s.State == NoQuorum:
		return "no quorum"
	}
	return "does not serve"
}
