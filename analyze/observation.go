package analyze

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/startlog"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/secret"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/logs/loghistory"
)

// An Observation is what is known of a node's server, as opposed to its data. Bundles store it.
type Observation struct {
	Running bool `json:"running,omitempty"` // a process held the directory while it was read
	// Opened says that the process had opened its storage engine. A Galera server that still
	// waits for its cluster has not.
	Opened  bool     `json:"opened,omitempty"`
	Stopped bool     `json:"stopped,omitempty"` // it is the server's own directory, and no process held it
	Last    *LastRun `json:"last_run,omitempty"`
	Backup  *LastRun `json:"backup,omitempty"` // of a donor's backup program, if it failed

	// HostPath is where a collection found the directory on its host, if that is neither a usual nor a configured place.
	HostPath string `json:"host_path,omitempty"`

	Unused *UnusedDirectory `json:"unused,omitempty"`

	Start *nodestate.ContainerStart `json:"start,omitempty"` // nil unless the server's container or pod was seen

	// Fingerprint is the SHA-256 of the first FingerprintBytes of FingerprintFile, which usually differ between the members.
	Fingerprint     string `json:"fingerprint,omitempty" redact:"keep"`
	FingerprintFile string `json:"fingerprint_file,omitempty"` // below the node's directory

	Leftovers *Leftovers `json:"leftovers,omitempty"`

	Preparing bool                `json:"preparing,omitempty"` // see Host.Starting
	Facts     *nodestate.Facts    `json:"facts,omitempty"`
	Settings  *nodestate.Settings `json:"settings,omitempty"`
	Log       *startlog.Excerpt   `json:"log,omitempty"` // if set, Last is derived from it

	LooksRunning bool `json:"-"` // the files are those of a crashed or a running server
	// IsAuxiliary says that the server is no data node of its cluster, so that its state says nothing about the cluster's.
	IsAuxiliary bool `json:"-"`
	// SchemaChange and PeerIsJoining are those of nodestate.Evidence.
	SchemaChange  *nodestate.SchemaChange `json:"-"`
	PeerIsJoining bool                    `json:"-"`
	// PeerIsBusy says that a member to which it may relay queries was too busy to answer.
	PeerIsBusy bool `json:"-"`
	// IsFarBehind says that the server answers, and has yet to receive much of what its peers have.
	IsFarBehind bool `json:"-"`
	// IsOutdated is that of nodestate.Evidence.
	IsOutdated bool `json:"-"`

	History          *startlog.History `json:"-"`
	OverruledHistory *startlog.History `json:"-"` // in the place of History, if the operator says that the server runs by now
	Stuck            string            `json:"-"` // see MarkStuck
	IsDirectoryEmpty bool              `json:"-"` // in the copy of its host, so the node's position is from its log
}

// A RunState is the state of a server at the end of its log. A killed server logs nothing,
// so its log ends in the state that it was in.
type RunState string

// The states. "" is not known.
const (
	StateStarting   RunState = "starting"
	StateServing    RunState = "serving"
	StateNoQuorum   RunState = "no_quorum"
	StateNotServing RunState = "not_serving" // stopped, failed, aborted, or it left the cluster
)

// A LastRun is what a log shows since the server's last start.
type LastRun struct {
	File      string    `json:"file"`
	State     RunState  `json:"state,omitempty"`
	WasUp     bool      `json:"was_up,omitempty"` // the start succeeded
	Start     time.Time `json:"start,omitzero"`
	End       time.Time `json:"end,omitzero"`
	Cause     *Cause    `json:"cause,omitempty"`      // of its own failure
	PeerCause *Cause    `json:"peer_cause,omitempty"` // why another node could not join it
	Error     string    `json:"error,omitempty"`      // the line that ended a failed start, without secrets; also if no cause is known

	Served *ServedRun `json:"served,omitempty"` // this run or an earlier one
}

// A Cause is a line of a log that names the root cause of a failure.
type Cause struct {
	ID       string    `json:"id,omitempty" redact:"keep"`
	Offset   int64     `json:"offset"`
	Time     time.Time `json:"time,omitzero"`
	Quote    string    `json:"quote"`              // without secrets
	Clause   string    `json:"clause"`             // follows "because"
	Fix      string    `json:"fix"`                // an imperative sentence
	Probable bool      `json:"probable,omitempty"` // the line has other explanations
	// BlamesPeers says that one of them is that the other nodes were off.
	BlamesPeers bool `json:"blames_peers,omitempty"`
}

func (o *Observation) Evidence() nodestate.Evidence {
	if o.IsAuxiliary {
		return nodestate.Evidence{Stopped: o.Stopped, Facts: &nodestate.Facts{Holds: o.Holds()}}
	}
	e := nodestate.Evidence{Running: o.Running, Opened: o.Opened, Preparing: o.Preparing, Stopped: o.Stopped, Facts: o.Facts, Settings: o.Settings, Log: o.History}
	e.SchemaChange, e.PeerIsJoining = o.SchemaChange, o.PeerIsJoining
	e.PeerIsBusy = o.PeerIsBusy
	e.Stuck = o.Stuck
	e.IsOutdated = o.IsOutdated
	if e.Log == nil {
		e.Log = o.Last.history("")
	}
	return e
}

// NodeState returns what the server is doing.
func (o *Observation) NodeState() nodestate.State {
	e := o.Evidence()
	return e.State()
}

// NeedsStop reports whether the server has to be stopped before a command to start it has any effect.
func (o *Observation) NeedsStop() bool {
	e := o.Evidence()
	return e.NeedsStop()
}

// AwaitsCluster reports whether the server was seen in a start that has not joined a cluster.
func (o *Observation) AwaitsCluster() bool {
	state := o.NodeState()
	return o.Running && state.IsStarting() && state != nodestate.Receiving && o.History.Last().Reached < startlog.Joined
}

// IsOfLastStart reports whether a line of the server's logs was written since its last start began.
func (o *Observation) IsOfLastStart(file string, offset int64) bool {
	return o.History.Last().HasBegunBy(file, offset)
}

// HasRunSinceRestoredView reports whether the server's current run began with the restoration of a crashed Primary Component.
func (o *Observation) HasRunSinceRestoredView() bool {
	return o.History.Last().Mentions("promote to primary component")
}

// IsStalled reports whether a running server did not answer a query of its database, and no overload explains that.
func (o *Observation) IsStalled() bool {
	e := o.Evidence()
	return e.IsStalled()
}

// WasVotedOut reports whether the log shows that the server left its cluster as inconsistent, and has not served since.
func (o *Observation) WasVotedOut() bool { return o.History.WasVotedOut() }

// HasRestoredView reports whether the log shows that the last Primary Component was restored after a crash, and not forced.
func (o *Observation) HasRestoredView() bool { return o.History.HasRestoredView() }

// OnlyFailedSinceShutdown reports whether the log shows a clean shutdown, and after it only starts that cannot have applied a write set.
func (o *Observation) OnlyFailedSinceShutdown() bool {
	return o.OnlyStartedSinceShutdown() && len(o.History.FailedStarts()) > 0
}

// OnlyStartedSinceShutdown is OnlyFailedSinceShutdown, also for starts that still wait or were cancelled.
func (o *Observation) OnlyStartedSinceShutdown() bool {
	served := o.History.Served()
	if served == nil || served.State != startlog.Stopped || len(o.History.Attempts) == 1 {
		return false
	}
	return !slices.ContainsFunc(o.History.Attempts[1:], func(a *startlog.Attempt) bool { return a.Reached >= startlog.Received })
}

// HasUnfinishedTransfer reports whether a start since the server last served got a donor, but not all of its data.
func (o *Observation) HasUnfinishedTransfer() bool {
	return slices.ContainsFunc(o.History.FailedStarts(), func(a *startlog.Attempt) bool {
		return a.Reached == startlog.Transferring || a.Reached == startlog.Streaming
	})
}

// AbortedAhead reports whether a start since the server last served aborted because the node was ahead of its group, and no start
// got a donor. position is UUID:SEQNO or only the UUID. The abort names the seqno (gcs/src/gcs_group.cpp, group_post_state_exchange).
func (o *Observation) AbortedAhead(position string) bool {
	abort := "Reversing history: "
	if _, seqno, hasSeqno := strings.Cut(position, ":"); hasSeqno {
		abort += seqno + " ->"
	}
	return o.startedWithoutDonor(func(a *startlog.Attempt) bool { return a.Mentions(abort) })
}

// startedWithoutDonor reports whether a start since the server last served matches, and none of them got a donor.
func (o *Observation) startedWithoutDonor(matches func(*startlog.Attempt) bool) bool {
	if o.History == nil {
		return false
	}
	starts := lists.Where(o.History.Attempts, func(a *startlog.Attempt) bool { return !a.WasUp })
	gotDonor := func(a *startlog.Attempt) bool { return a.Reached >= startlog.Transferring }
	return slices.ContainsFunc(starts, matches) && !slices.ContainsFunc(starts, gotDonor)
}

// FoundNoDonor reports whether a start asked in vain for a state transfer from a position, UUID:SEQNO or only the UUID, and no start since
// the server last served got a donor. After an earlier, interrupted transfer, it would have asked with the zero UUID. So it does
// after a start that aborted because it was ahead of the group.
func (o *Observation) FoundNoDonor(position string) bool {
	wasAhead := o.AbortedAhead(position)
	return o.startedWithoutDonor(func(a *startlog.Attempt) bool {
		hadPosition := wasAhead || a.Mentions("Local state: "+position)
		return hadPosition && a.Mentions("impossible to select State Transfer donor")
	})
}

// Holds returns what keeps the server's unit from starting.
func (o *Observation) Holds() []nodestate.Hold { return cmp.Or(o.Facts, &nodestate.Facts{}).Holds }

// State returns NodeState in fewer terms for a running server, and otherwise the state at the end of its log.
func (o *Observation) State() RunState {
	if !o.Running {
		return cmp.Or(o.Last, &LastRun{}).State
	}
	switch state := o.NodeState(); {
	case state.HasQuorum():
		return StateServing
	case state == nodestate.NoQuorum:
		return StateNoQuorum
	case state == nodestate.Running:
		return ""
	case state.IsStarting():
		return StateStarting
	}
	return StateNotServing
}

// IsUp reports whether the server was seen running and had completed its start.
func (o *Observation) IsUp() bool { return o.Running && o.NodeState().IsUp() }

// Stored returns the observation as a bundle keeps it. withoutNames has no effect: findings rest on the log, so it gets pseudonyms like all evidence.
func (o *Observation) Stored(withoutNames bool) Observation {
	stored := *o
	stored.LooksRunning, stored.History = false, nil
	stored.IsAuxiliary = false
	stored.Stuck = ""
	stored.SchemaChange, stored.PeerIsJoining = nil, false
	stored.PeerIsBusy = false
	stored.IsFarBehind = false
	stored.IsOutdated = false
	stored.OverruledHistory = nil
	return stored
}

// MayBeUp reports whether the evidence leaves open that the server is up.
func (o *Observation) MayBeUp() bool {
	state := o.State()
	knownDown := o.Stopped || o.IsAuxiliary || state == StateStarting || state == StateNotServing
	return o.IsUp() || o.LooksRunning && !o.Running && !knownDown
}

// Traces are the signs of its server that a family finds for a node.
type Traces struct {
	BackupLogs   []string // of the program that sends a state transfer
	OptionFiles  []string // that were read, below the node's directory; their secrets are removed from the logs
	Distinctive  []string // files that usually differ between the members; the first with content gets the fingerprint
	LooksRunning bool
	Options      map[string]string // in effect; a value that may be a secret is ""
	SetIn        map[string]string // the file of each option
	Loose        []string          // the options with the prefix loose_
}

// A TracedReading reports the traces of its server. Traces is called after Finish.
type TracedReading interface {
	Reading
	Traces() Traces
}

// A Host is what a source sees of the machine that a directory is on.
type Host struct {
	Running, Opened, Stopped bool              // as in Observation
	Logs                     map[string][]byte // the ends of the journal and of a container's log
	// Starting says that the running process only prepares a start. The logs are those of an earlier one.
	Starting bool
	Facts    *nodestate.Facts
	Start    *nodestate.ContainerStart
	Path     string // as Observation.HostPath

	Leftovers *Leftovers // as far as their names show them
}

// An ObservingSource is an input on this machine.
type ObservingSource interface {
	Source
	// Observe looks for the server of a data directory.
	Observe(dir, product string) Host
}

// RanAfterReading reports whether the server logged something after the moment at which another host was read.
func (o *Observation) RanAfterReading(other *Observation) bool {
	if o.Facts == nil || o.Last == nil || other.Facts == nil || other.Facts.Time.IsZero() {
		return false
	}
	return !o.RunTime(o.Last.End).Earliest().Before(other.Facts.ReadAt().Truncate(time.Second))
}

// WasStoppedCleanly reports whether the log shows that the last run that served was shut down, and that all later starts failed.
func (o *Observation) WasStoppedCleanly() bool {
	served := o.History.Served()
	return served != nil && served.State == startlog.Stopped && len(o.History.FailedStarts()) == len(o.History.Attempts)-1
}

// JournalLog is the name of the systemd journal in Host.Logs.
const JournalLog = startlog.JournalFile

// ExcerptOfLogs returns the evidence of the last starts in a history, nil if there are no lines.
func ExcerptOfLogs(family string, logs *loghistory.History, secrets *secret.Set) *startlog.Excerpt {
	lines := startlog.ReadLatest(logs, secrets)
	if len(lines) == 0 {
		return nil
	}

	excerpt := startlog.NewHistory(family, lines).Excerpt()
	excerpt.MeasureZone(logs, lines)
	return excerpt
}

func ExcerptOfText(family, name string, text []byte) *startlog.Excerpt {
	var logs loghistory.History
	logs.Set(loghistory.InMemory(name, text), false)
	excerpt := ExcerptOfLogs(family, &logs, &secret.Set{})
	if excerpt != nil { // no file shows whether earlier damage was repaired
		excerpt.Corruptions = slices.DeleteFunc(excerpt.Corruptions, func(c startlog.Corruption) bool { return !c.IsCurrent })
	}
	return excerpt
}

// ServesAlone reports whether the server answered that it runs without replication.
func (o *Observation) ServesAlone() bool {
	e := o.Evidence()
	return e.ServesAlone()
}

// CommitBlocker returns what keeps a server that has a quorum from committing, or nil.
func (o *Observation) CommitBlocker() *nodestate.Cause {
	e := o.Evidence()
	return e.CommitBlocker()
}

// WitnessPremise returns the premise that a running node serves, according to its reply, its unit and its log.
func (n *Node) WitnessPremise() Premise {
	claim := WitnessesAgree.Of(n.Name)
	e := n.Observed.Evidence()
	var evidence []Evidence
	if said := e.Witnesses(); len(said) > 0 {
		evidence = Quote(n.Name, parse.Span{File: ".", Field: "server"}, strings.Join(said, "; "))
	}

	switch gaps := HealthEvidence(n)[0].CheckService(); {
	case len(gaps) == 0:
		return claim.Shown(n.Name+" serves ("+strings.Join(e.Witnesses(), "; ")+")", evidence)
	case gaps[0].IsUnseen, !e.Running:
		return claim.Unknown(gaps.String(), evidence...)
	default:
		return claim.Contradicted(gaps.String(), evidence...)
	}
}

// ServesApart reports whether a Galera server answered that its Primary Component has no other member, while another of the nodes serves.
func (n *Node) ServesApart(nodes []*Node) bool {
	e := n.Observed.Evidence()
	return e.IsOnlyMember() && slices.ContainsFunc(nodes, func(peer *Node) bool {
		return peer != n && peer.Observed.IsUp() && peer.Observed.State() == StateServing
	})
}
