package nodestate

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/catalogue"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/startlog"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// A Cause is why a start failed or does not complete.
type Cause struct {
	ID       string     `json:"id" redact:"keep"`
	Clause   string     `json:"clause"`          // follows "because"; "" if only Title is known
	Title    prose.Text `json:"title,omitempty"` // of the page about an error that has no single cause
	Fix      string     `json:"fix"`             // "" if the recovery of the cluster removes the cause
	Probable bool       `json:"probable,omitempty"`
	Node     string     `json:"node"` // whose log or host shows it
	File     string     `json:"file,omitempty"`
	Offset   int64      `json:"offset,omitempty"`
	Quote    string     `json:"quote,omitempty"`
	Finding  string     `json:"finding,omitempty" redact:"keep"` // the ID of a finding that explains the failure better
	// Endpoint is the IP:PORT that Node cannot connect to.
	Endpoint string `json:"endpoint,omitempty"`
	// Test is a read-only command that shows on Node the fact that Clause states.
	Test string `json:"test,omitempty" redact:"keep"`

	Related []string `json:"-"` // the findings that the page with Title refers to

	// Symptom is the ID of the page with Title, if that only describes how a start with an unknown cause ended.
	Symptom string `json:"symptom,omitempty" redact:"keep"`

	isAboutNetwork, isOfPeer bool
}

// IsObservation reports whether Clause is a fact that explains no line of a log.
func (c *Cause) IsObservation() bool { return c.Clause != "" && c.Quote == "" && c.ID != NoCluster }

func (c *Cause) isCertain() bool { return c.Clause != "" && !c.Probable && !c.IsObservation() }

// IDs of causes that have no page in the catalogue.
const (
	UnknownCause = "unknown"
	NoCluster    = "no-cluster" // the other members were down too
)

// noPrimaryComponent is the page that leaves open whether the other members are down or unreachable.
const noPrimaryComponent = "no-primary-component"

const peersUnreachable = "peers-unreachable"

// causeOfFailure never returns nil. Who ended the attempt comes first, then facts, then known lines.
func (c *cluster) causeOfFailure(e *Evidence, a *startlog.Attempt) *Cause {
	if cause := cmp.Or(c.missingVolume(e, a), e.outOfMemory(a)); cause != nil {
		return cause
	}
	logged := c.loggedCause(e, a)
	if logged != nil && a.EndedBy != startlog.Server && !logged.Probable && logged.ID != readOnly { // the host shows why it is read-only
		return logged
	}
	if fact := e.hostFault(a); fact != nil && (!fact.IsObservation() || logged == nil || logged.Probable) {
		return fact
	}
	if logged != nil && !logged.Probable {
		return e.withHostDetails(logged)
	}
	explainsDonorErrors := logged != nil && !logged.isAboutNetwork && a.Reached >= startlog.Joined
	if mayHaveConnected(a) && !explainsDonorErrors {
		logged = cmp.Or(c.peerCause(e, a), c.blockedPort(e), c.damagedDonor(e, a), logged)
	}
	if a.Reached == startlog.Connecting && logged != nil && logged.Probable && logged.isAboutNetwork {
		logged = cmp.Or(c.isolation(e), logged)
	}
	if logged != nil {
		return logged
	}
	unknown := &Cause{ID: UnknownCause, Node: e.Node, File: a.File, Fix: "Find the cause in the server's log of that start, and remove it."}
	if a.EndedBy == startlog.Manager && a.Reached == startlog.Connecting {
		return c.causeOfWait(e, a)
	}
	if a.Error == nil {
		return cmp.Or(c.causeOfSilentPeers(e, a), unknown)
	}

	// loggedCause has rejected this line because no peer was up. Unless it is an error, it must not return as a title.
	isRejected := a.Cause != nil && a.Reached == startlog.Connecting && !a.Error.IsError()
	switch page := a.Error.Answer; {
	case page.Stages == catalogue.Connecting && !c.hadPeersUp(e, a.Error.Time):
		return noCluster(e).quoting(a.Error)
	case isRejected:
		return noCluster(e)
	case page.ID == noPrimaryComponent && len(c.serving) > 0:
		return c.causeOfWait(e, a).quoting(a.Error)
	case !page.Unknown && !page.Consequence:
		advice := strings.Join(strings.Fields(strings.ReplaceAll(page.Next, "`", "")), " ")
		cause := &Cause{ID: page.ID, Node: e.Node, Title: page.Title, Fix: advice, Related: page.Findings}
		if page.IsSymptom() {
			cause.ID, cause.Symptom = UnknownCause, page.ID
		}
		return cause.quoting(a.Error)
	}
	return unknown.quoting(a.Error)
}

// mayHaveConnected reports whether a start may depend on its peers. Incus and LXD log nothing of their first minute of attempts to connect.
func mayHaveConnected(a *startlog.Attempt) bool {
	return a.Reached >= startlog.Connecting || a.Family == "cowsql" && a.EndedBy != startlog.Server
}

func noCluster(e *Evidence) *Cause {
	return &Cause{ID: NoCluster, Node: e.Node, Clause: "there was no running cluster to join", isAboutNetwork: true}
}

// causeOfWait explains a start that finds no Primary Component or leader, and logs no reason.
func (c *cluster) causeOfWait(e *Evidence, a *startlog.Attempt) *Cause {
	isRaft := a.Family == "cowsql"
	switch {
	case isRaft && 2*len(c.serving) <= len(c.nodes):
		return &Cause{ID: "no-leader", Node: e.Node, File: a.File, Clause: "it finds no leader: it cannot reach a majority of the voters"}
	case len(c.serving) == 0:
		return noCluster(e)
	case c.isolation(e) != nil:
		return c.isolation(e)
	case a.Family == "galera" && a.HasFailed() && c.wasFormingAt(e, a.End):
		return noCluster(e)
	}
	return &Cause{
		ID: peersUnreachable, Node: e.Node, File: a.File, Probable: true, Clause: "it cannot reach the serving members, or they refuse it",
		isAboutNetwork: true,
		Fix:            "Check the addresses, firewalls and certificates between this node and the others, in both directions.",
	}
}

// wasFormingAt reports whether all members that serve now were still in their starts at a time. After a boot of all hosts, they
// restore their view only once a node outside it has given up.
func (c *cluster) wasFormingAt(e *Evidence, at time.Time) bool {
	return !slices.ContainsFunc(c.serving, func(peer *Evidence) bool {
		run := peer.Log.Last()
		return run.Start.IsZero() || e.onOwnClock(peer, run.Start).After(at) || !e.onOwnClock(peer, run.Changed).After(at)
	})
}

// loggedCause returns the cause that a node's own log names, unless it only shows that the peers were off.
func (c *cluster) loggedCause(e *Evidence, a *startlog.Attempt) *Cause {
	if a.Cause == nil || a.Cause.BlamesPeers() && !c.hadPeersUp(e, a.Cause.Time) {
		return nil
	}
	return fromLog(e.Node, a.Cause)
}

func fromLog(node string, c *startlog.Cause) *Cause {
	cause := &Cause{ID: c.Answer.ID, Clause: c.Clause, Fix: c.Fix, Probable: c.Probable, Node: node, File: c.File, isAboutNetwork: c.Answer.Stages != 0}
	if c.BlamesPeers() { // the line of a timeout adds nothing
		cause.Offset = c.Offset
		return cause
	}
	return cause.quoting(&c.Quote)
}

func fromPeerLog(peer string, c *startlog.Cause) *Cause {
	cause := fromLog(peer, c)
	cause.isOfPeer = true
	return cause
}

func (c *Cause) quoting(q *startlog.Quote) *Cause {
	if q != nil && c.Quote == "" {
		c.File, c.Offset, c.Quote = q.File, q.Offset, q.Message()
	}
	return c
}

// clockSlack allows for the clocks of two hosts, and for a line that is logged just after its event.
const clockSlack = 3 * time.Second

func isDuring(a *startlog.Attempt, at time.Time) bool {
	hasEnded := a.State != startlog.Starting
	return !at.Before(a.Start.Add(-clockSlack)) && !(hasEnded && at.After(a.End.Add(clockSlack)))
}

// asSeenBy returns the attempt that a peer can have logged. Hosts are not read at the same moment, so in a
// restart loop that may be the previous one, if it failed at the same point.
func (e *Evidence) asSeenBy(peer *Evidence, a *startlog.Attempt) *startlog.Attempt {
	read := e.onOwnClock(peer, peer.facts().Time)
	if !a.HasFailed() || read.IsZero() || read.After(a.End) {
		return a
	}
	for _, earlier := range slices.Backward(e.Log.FailedStarts()) {
		if earlier.Reached != a.Reached || read.Sub(earlier.End) > time.Minute {
			break
		}
		if !read.Before(earlier.Changed) {
			return earlier
		}
	}
	return a
}

// isAbout reports whether a peer logged a line during an attempt.
func (e *Evidence) isAbout(a *startlog.Attempt, peer *Evidence, q *startlog.Quote) bool {
	namesOtherHost := q.Client() != "" && !slices.Contains(e.facts().Addresses, q.Client())
	at := e.onOwnClock(peer, q.Time)
	return peer != e && !namesOtherHost && (isDuring(a, at) || isDuring(e.asSeenBy(peer, a), at))
}

// peerCause returns what a donor or another member logged about an attempt, at the time of that attempt.
func (c *cluster) peerCause(e *Evidence, a *startlog.Attempt) *Cause {
	if !mayHaveConnected(a) {
		return nil
	}
	for _, peer := range c.nodes {
		if peer.Backup != nil && a.Reached >= startlog.Joined && e.isAbout(a, peer, &peer.Backup.Quote) {
			return fromPeerLog(peer.Node, peer.Backup)
		}
	}
	isInTransfer := a.State == startlog.Starting && a.Reached >= startlog.Joined // a refused handshake is that of another node
	for _, peer := range c.nodes {
		for _, cause := range cmp.Or(peer.Log.Served(), peer.Log.Last()).JoinFailures {
			if e.isAbout(a, peer, &cause.Quote) && (!isInTransfer || cause.Answer.HasStage("transfer")) {
				return fromPeerLog(peer.Node, cause)
			}
		}
	}
	return nil
}

func (c *cluster) donorError(e *Evidence, a *startlog.Attempt) string {
	for _, peer := range c.serving {
		for _, q := range slices.Concat([]startlog.Quote{peer.BackupError}, peer.Log.Last().DonorErrors) { // the script only passes the first on
			if q.Text != "" && a.Reached >= startlog.Joined && !a.WasUp && e.isAbout(a, peer, &q) {
				return peer.Node + ": " + q.Message()
			}
		}
	}
	return ""
}

// blockedPort finds a connection between the node and a serving member whose SYN gets no answer. Both hosts
// are up, since facts were read on them, and a closed port would answer with a reset.
func (c *cluster) blockedPort(e *Evidence) *Cause {
	for _, peer := range c.serving {
		if cause := cmp.Or(unansweredConnection(e, peer), unansweredConnection(peer, e)); cause != nil {
			return cmp.Or(c.isolation(e), cause)
		}
	}
	return nil
}

func unansweredConnection(from, to *Evidence) *Cause {
	for _, endpoint := range from.facts().Unanswered {
		if target, err := netip.ParseAddrPort(endpoint); err == nil && slices.Contains(to.facts().Addresses, target.Addr().String()) {
			if at := slices.IndexFunc(to.facts().Listeners, func(l Listener) bool { return l.Port == int(target.Port()) }); at >= 0 {
				return takenPort(to.Node, to.facts().Listeners[at])
			}
			return &Cause{
				ID: "port-blocked", Node: from.Node, Endpoint: endpoint, isAboutNetwork: true,
				Clause: fmt.Sprintf("connections from %s to port %d of %s get no answer", from.Node, target.Port(), to.Node),
				Fix:    fmt.Sprintf("Open TCP port %d in the firewalls between the nodes. If it is open, check their routes.", target.Port()),
			}
		}
	}
	return nil
}

// takenPort explains connections that get no answer by the program that listens in the server's place: its backlog is full.
func takenPort(node string, l Listener) *Cause {
	return &Cause{
		ID: portInUse, Node: node, Test: testListeners,
		Clause: fmt.Sprintf("%s listens on port %d of %s in place of the server", l.Program, l.Port, node),
		Fix:    fmt.Sprintf("Stop %s (PID %d), or give it another port.", l.Program, l.PID),
	}
}
