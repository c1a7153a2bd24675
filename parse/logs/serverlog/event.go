package serverlog

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/logs/logline"
)

// A Kind names what an event tells. The fields that are set are named after
// each kind.
type Kind string

// Kinds of the server's life.
const (
	Start             Kind = "start"              // Text: version
	Version           Kind = "version"            // Text: version
	Ready             Kind = "ready"              // ready for connections; Text: version, if in the line
	ServedAlone       Kind = "served-alone"       // it took connections without Galera; First, Last: transaction ids before and after, 0 if not stated
	ShutdownBegin     Kind = "shutdown-begin"     // a shutdown was asked for
	ShutdownComplete  Kind = "shutdown-complete"  // the process ends in order
	Aborting          Kind = "aborting"           // the start failed
	OptionRefused     Kind = "option-refused"     // Name: option that the server does not know
	Signal            Kind = "signal"             // First: number of the signal
	Assertion         Kind = "assertion"          // Text: file and line
	DiskFull          Kind = "disk-full"          // something could not be written
	PrivilegeTables   Kind = "privilege-tables"   // mysql.* tables are missing
	UnknownEngine     Kind = "unknown-engine"     // Text: engine that is not there
	PreparedFound     Kind = "prepared-found"     // First: number of prepared transactions, Text: engine
	CrashRecoveryLog  Kind = "crash-recovery-log" // recovery with the binary log or tc.log; Text: file
	CrashRecoveryDone Kind = "crash-recovery-done"
)

// Kinds of InnoDB.
const (
	CrashRecovery Kind = "innodb-crash-recovery" // First: LSN of the checkpoint, if in the line
	EndOfLog      Kind = "innodb-end-of-log"     // First: LSN
	LogSequence   Kind = "innodb-lsn"            // First: LSN, Last: transaction id (at start or after a shutdown)
	InnoDBError   Kind = "innodb-error"          // Code: which one; Name: file
	InnoDBOther   Kind = "innodb-other-error"    // an error that is not known here
)

// Kinds of positions and saved state.
const (
	RecoveredPosition   Kind = "recovered-position" // Position of InnoDB; Flag: read while the server starts
	SavedState          Kind = "saved-state"        // Position in grastate.dat
	StateFileUnreadable Kind = "state-file-unreadable"
	StartPosition       Kind = "start-position"       // Position given to the provider
	GCSPosition         Kind = "gcs-position"         // Position given to the group communication
	CertPosition        Kind = "cert-position"        // Position at which certification starts
	ProviderLoaded      Kind = "provider-loaded"      // Text: version of the provider
	ProviderConfig      Kind = "provider-config"      //
	GCachePreamble      Kind = "gcache-preamble"      // Position.UUID
	GCacheRecovered     Kind = "gcache-recovered"     // First, Last: seqnos
	GCacheUnrecovered   Kind = "gcache-unrecovered"   // the write sets in the cache cannot be used
	GCacheReset         Kind = "gcache-reset"         // Position -> Other
	ArbitratorConfig    Kind = "arbitrator-config"    // Options: name, group
	ServerStatus        Kind = "server-status"        // From -> To
	NewGroup            Kind = "new-group"            // Position.UUID: history begun here
	Bootstrapping       Kind = "bootstrapping"        // Name: cluster
	BootstrapOption     Kind = "bootstrap-option"     //
	BootstrapRefused    Kind = "bootstrap-refused"    // safe_to_bootstrap is 0
	ConnectFailed       Kind = "connect-failed"       // Name: cluster or address
	NoPrimary           Kind = "no-primary"           // no primary component was reached
	PCRestored          Kind = "pc-restored"          // gvwstate.dat was used
	PCNotRestored       Kind = "pc-not-restored"      //
	PCPromoted          Kind = "pc-promoted"          // every member of the saved view is there
	PCSaved             Kind = "pc-saved"             // gvwstate.dat was written
	BootstrapByOperator Kind = "bootstrap-by-command" // pc.bootstrap was set
)

// Kinds of the cluster's life.
const (
	Component          Kind = "component"           // Flag: primary, Bootstrap, First: my index, Last: number of members
	View               Kind = "view"                // of the group communication
	Quorum             Kind = "quorum"              // Position: group UUID and act_id
	ClusterView        Kind = "cluster-view"        // Position, To: status, Members
	RecoveredView      Kind = "recovered-view"      // like ClusterView: the one that a joiner finds in its tables
	Connected          Kind = "connected"           // Name: node, Position, Other.UUID: its id
	MemberSynced       Kind = "member-synced"       //
	Synced             Kind = "synced"              // this node is synced and takes connections
	NonPrimary         Kind = "non-primary"         //
	Desync             Kind = "desync"              //
	Shift              Kind = "shift"               // From -> To, First: the last seqno received
	SelfLeave          Kind = "self-leave"          // the node leaves the group
	Suspected          Kind = "suspected"           // Name: short UUID of a member
	TransferRequested  Kind = "transfer-requested"  // From: asked for, To: state of the donor
	TransferImpossible Kind = "transfer-impossible" //
	TransferDone       Kind = "transfer-done"       // Donor, Member, Flag: success
	TransferRequired   Kind = "transfer-required"   // Position: local, Other: group
	ISTReceiving       Kind = "ist-receiving"       //
	ISTReceived        Kind = "ist-received"        // Position
	ISTNotFound        Kind = "ist-not-found"       // First: seqno that the donor's cache does not hold
	ISTSending         Kind = "ist-sending"         //
	ISTFailed          Kind = "ist-failed"          //
	SSTReceived        Kind = "sst-received"        // Position
	SSTSent            Kind = "sst-sent"            // Position
	SSTInstalled       Kind = "sst-installed"       // Position
	SSTFailed          Kind = "sst-failed"          // Code
	SSTScript          Kind = "sst-script"          // Text: method, From: role
	ProviderPaused     Kind = "provider-paused"     // Position: grastate.dat holds it until the provider goes on
	ProviderResumed    Kind = "provider-resumed"    // First: local number
	VoteInitiated      Kind = "vote-initiated"      // Member, Position, Code, Text: number of the error
	VoteResponded      Kind = "vote-responded"      // Member, Position, Code
	VoteTally          Kind = "vote-tally"          // Position, Code: the winner
	Inconsistent       Kind = "inconsistent"        // Position: this node is out, by vote
	VotedConsistent    Kind = "voted-consistent"    // Position: this node stays
	InconsistencyOther Kind = "inconsistency"       // this node is out for another reason
	ApplyFailed        Kind = "apply-failed"        // Position of the write set, Other.UUID: source node
	EventApplyFailed   Kind = "event-apply-failed"  // Text: type of the event
	WsrepOther         Kind = "wsrep-other-error"   // an error that is not known here
	MarkedCorrupt      Kind = "marked-corrupt"      // the state was declared unusable
	HistoryAhead       Kind = "history-ahead"       // this node is ahead of the group
)

// A Level is the severity that a line has.
type Level uint8

// The levels.
const (
	NoLevel = Level(logline.NoLevel)
	Note    = Level(logline.Note)
	Warning = Level(logline.Warning)
	Error   = Level(logline.Error)
	Fatal   = Level(logline.Fatal)
)

// A Position is a place in a cluster's history.
type Position struct {
	Set   bool
	UUID  string // lower-case state UUID
	Seqno int64  // -1: not known
}

// A Member is a node as log lines name it.
type Member struct {
	Name string
	UUID string // of this incarnation
}

// An Option is one key of a configuration that was logged.
type Option struct{ Key, Value string }

// An Event is one line, or one block of lines, that matches a pattern. Its
// Kind says which fields are set.
type Event struct {
	parse.Span           // Field is the kind
	Line       int64     // counted from 1, through all files of the log
	Kind       Kind      //
	Time       time.Time // zero if the line has none; what the clock on the wall showed if it has no zone
	HasZone    bool      // the line names one, so Time is in UTC
	Incomplete bool      // the block ends before it is complete

	Position, Other Position
	Member, Donor   Member
	Members         []Member
	First, Last     int64
	From, To        string
	Name            string
	Code            string
	Text            string
	Flag, Bootstrap bool
	Options         []Option
}

// A Log is what a log tells.
type Log struct {
	File    string   // the last one
	Files   []string // all, the oldest first
	Lines   int64
	Matched int64            // lines that begin an event
	NULs    int64            // NUL bytes, as a file system leaves them where data was not written before a crash
	Damage  []parse.Damage   // runs of NUL bytes
	Kinds   map[Kind][]Event // the first and the last of each
}

// Of returns the kept events of some kinds in the order of the file.
func (l *Log) Of(kinds ...Kind) (out []Event) {
	for _, k := range kinds {
		out = append(out, l.Kinds[k]...)
	}
	slices.SortFunc(out, func(a, b Event) int {
		return cmp.Or(cmp.Compare(a.Line, b.Line), cmp.Compare(a.Offset, b.Offset), cmp.Compare(a.Kind, b.Kind))
	})
	return out
}

// All returns every kept event in the order of the file.
func (l *Log) All() []Event { return l.Of(slices.Sorted(maps.Keys(l.Kinds))...) }

// LastOf returns the last event of some kinds.
func (l *Log) LastOf(kinds ...Kind) (Event, bool) {
	all := l.Of(kinds...)
	if len(all) == 0 {
		return Event{}, false
	}
	return all[len(all)-1], true
}

// CompleteFrom returns the line from which all events of a kind were kept.
func (l *Log) CompleteFrom(kind Kind) int64 {
	if events := l.Kinds[kind]; len(events) >= 2*most {
		return events[len(events)-most].Line
	}
	return 0
}
