package analyze

import "github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"

// Service returns what the server does for its clients.
func (o *Observation) Service() nodestate.Service {
	e := o.Evidence()
	return e.Service()
}

// Serves reports whether the server answered a query as a member with a quorum.
func (o *Observation) Serves() bool { return o.Service() == nodestate.Serves }

// MayServe reports whether the server serves, or runs and was not asked.
func (o *Observation) MayServe() bool { return o.Serves() || o.Service() == nodestate.NotAsked }

// MarkStuck records that the node's files or its position show that a running server takes no part in its cluster,
// and needs a restart. why follows "because". It outranks a reply, which a Raft member relays from its leader.
func (o *Observation) MarkStuck(why string) { o.Stuck = why }

// JoinedWithoutPosition reports whether a Galera server began its present run without a state of its own, so that all its data is a donor's.
func (o *Observation) JoinedWithoutPosition() bool {
	last := o.History.Last()
	return last.WasUp && last.Mentions("Local state: 00000000-0000-0000-0000-000000000000:-1")
}
