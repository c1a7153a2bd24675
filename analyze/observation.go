package analyze

import (
	"bytes"
	"io"
	"io/fs"
	"maps"
	"path"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/docs/messages"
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

	LooksRunning bool `json:"-"` // the files are those of a crashed or a running server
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
	Offset   int64     `json:"offset"`
	Time     time.Time `json:"time,omitzero"`
	Quote    string    `json:"quote"`              // without secrets
	Clause   string    `json:"clause"`             // follows "because"
	Fix      string    `json:"fix"`                // an imperative sentence
	Probable bool      `json:"probable,omitempty"` // the line has other explanations
	// BlamesPeers says that one of them is that the other nodes were off.
	BlamesPeers bool `json:"blames_peers,omitempty"`
}

// State returns the state of the server at the end of its log.
func (o *Observation) State() RunState {
	if o.Last == nil {
		return ""
	}
	return o.Last.State
}

// IsUp reports whether the server was seen running and had completed its start.
func (o *Observation) IsUp() bool {
	state := o.State()
	started := state == StateServing || state == StateNoQuorum || state == "" && o.Opened
	return o.Running && started
}

// MayBeUp reports whether the evidence leaves open that the server is up.
func (o *Observation) MayBeUp() bool {
	state := o.State()
	knownDown := o.Stopped || state == StateStarting || state == StateNotServing
	return o.IsUp() || o.LooksRunning && !o.Running && !knownDown
}

// Traces are the signs of its server that a family finds for a node.
type Traces struct {
	Logs         []string // of the server, below the node's directory
	HostLogs     []string // where the server logs on its host, as absolute paths
	BackupLogs   []string // of the program that sends a state transfer
	LooksRunning bool
}

// A TracedReading reports the traces of its server. Traces is called after Finish.
type TracedReading interface {
	Reading
	Traces() Traces
}

// A Host is what a source sees of the machine that a directory is on.
type Host struct {
	Running, Opened, Stopped bool              // as in Observation
	Logs                     map[string][]byte // the ends of logs outside the directory, the journal included
	// Starting says that the running process only prepares a start. The logs are those of an earlier one.
	Starting bool
}

// An ObservingSource is an input on this machine.
type ObservingSource interface {
	Source
	// Observe looks for the server of a data directory. logs are Traces.HostLogs.
	Observe(dir, product string, logs []string) Host
}

// observe collects what is known of the server of a node that has been read.
func (r *run) observe(f *found) (o Observation) {
	var traces Traces
	if reading, ok := f.reading.(TracedReading); ok {
		traces = reading.Traces()
	}
	if f.stored != nil {
		o = f.stored.Observed
	} else {
		o = observeSource(r.sources[f.source], f.candidate, traces)
	}
	if slices.Contains(r.options.Running, f.name) {
		o.Running, o.Opened, o.Stopped = true, true, false
		if state := o.State(); state == StateStarting || state == StateNotServing { // the log is older than that
			o.Last = nil
		}
	}
	o.LooksRunning = traces.LooksRunning
	return o
}

func observeSource(src Source, c Candidate, traces Traces) (o Observation) {
	for _, name := range traces.Logs {
		o.Last = laterRun(o.Last, lastRunOfFile(src.FS(), c.Dir, name))
	}
	for _, name := range traces.BackupLogs {
		o.Backup = laterRun(o.Backup, lastRunOfFile(src.FS(), c.Dir, name))
	}
	if o.Backup != nil && o.Backup.Cause == nil {
		o.Backup = nil
	}
	if s, ok := src.(ObservingSource); ok {
		host := s.Observe(path.Join(c.Dir, c.Data), c.Product, traces.HostLogs)
		o.Running, o.Opened, o.Stopped = host.Running, host.Opened, host.Stopped
		for _, name := range slices.Sorted(maps.Keys(host.Logs)) {
			o.Last = laterRun(o.Last, lastRun(name, bytes.NewReader(host.Logs[name]), int64(len(host.Logs[name]))))
		}
		if host.Starting {
			o.Opened = false
			if o.IsUp() { // by the log of a server that was killed
				o.Last.State = StateStarting
			}
		}
	}
	return o
}

func laterRun(a, b *LastRun) *LastRun {
	if b == nil || a != nil && !b.End.After(a.End) {
		return a
	}
	return b
}

// lastRunOfFile returns nil for a file that cannot be read: the source reports that.
func lastRunOfFile(fsys fs.FS, dir, name string) *LastRun {
	f, err := fsys.Open(path.Join(dir, name))
	if err != nil {
		return nil
	}
	defer f.Close()
	info, err := f.Stat()
	at, ok := f.(io.ReaderAt)
	if err != nil || !ok {
		return nil
	}
	return lastRun(name, at, info.Size())
}

var runStates = map[messages.State]RunState{
	messages.Starting: StateStarting, messages.Running: StateServing, messages.NonPrimary: StateNoQuorum,
	messages.Disconnected: StateNotServing, messages.Stopping: StateNotServing, messages.Stopped: StateNotServing,
	messages.Failed: StateNotServing, messages.Crashed: StateNotServing,
}

// lastRun returns nil for a log that shows neither a state nor a cause.
func lastRun(name string, log io.ReaderAt, size int64) *LastRun {
	r, err := messages.LastRun(log, size)
	if err != nil || r.State == messages.UnknownState && r.Cause == nil && r.PeerCause == nil {
		return nil
	}
	last := &LastRun{File: name, State: runStates[r.State], WasUp: r.WasUp, Start: r.Start, End: r.End, Cause: causeOf(r.Cause), PeerCause: causeOf(r.PeerCause)}
	last.Served = lastServedRun(log, size)
	if r.State == messages.Failed && r.Error != nil {
		last.Error = r.Error.Text
	}
	return last
}

func causeOf(c *messages.Cause) *Cause {
	if c == nil {
		return nil
	}
	return &Cause{Offset: c.Offset, Time: c.Time, Quote: c.Message(), Clause: c.Clause, Fix: c.Fix, Probable: c.Probable, BlamesPeers: c.BlamesPeers()}
}
