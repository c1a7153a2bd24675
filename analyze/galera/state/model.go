package state

import (
	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/audit"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/provider"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// A Model is one directory: what is in its files, and what follows from
// that alone.
type Model struct {
	*ondisk.Directory

	Condition Condition
	Why       prose.Text  // one sentence on the condition
	UUID      galera.UUID // of the history that the data belongs to, zero if none
	Lost      []string    // tablespaces that are gone or empty here, and that another node has
	Span      bounds
	Forks     map[string]uint64     // by node: the seqno from which only views show a split brain with it
	Concluded map[*Model]Conclusion // by peer
	Problems  check.Problems        // of the node checks

	Overwritten *overwrite  // nil unless an SST has replaced write sets of its own
	Rejected    []Rejection // the write sets in its tables that a vote has rolled back on the other nodes, by seqno
	Twin        *Model      // a node of another history with the same data, to which this one gives way

	// See branches.go.
	Origin     *lineage            // of the founder of its history, nil if no log shows it
	Crossings  map[*Model]crossing // by the nodes of other UUIDs
	Succession *Model              // the founder of its history, if that had all that an SST has taken from this node

	hasTriedDigests bool
	RowSelection    rowSelection                 // from which Digests are read
	columnDigests   map[string]map[string]uint64 // by table and column, of tables that differ
	readAcrossGap   map[*Model]tableResults      // by the node that is ahead

	// IsReinstated says that the saved position was invalidated, and the node is a candidate all the same: see reinstate.
	IsReinstated bool
	// IsOfOtherProject says that the server's container belongs to another Compose project or stateful set than all members.
	IsOfOtherProject bool
	IsNamedByMember  bool // another node has its name in a view or in wsrep_cluster_address; set only for a node without a history
}

var (
	_ analyze.ConfiguredModel    = (*Model)(nil)
	_ analyze.DataWitness        = (*Model)(nil)
	_ analyze.EmptinessWitness   = (*Model)(nil)
	_ analyze.HistoryWitness     = (*Model)(nil)
	_ analyze.InstanceModel      = (*Model)(nil)
	_ analyze.ReplicationWitness = (*Model)(nil)
	_ analyze.WriteWitness       = (*Model)(nil)
	_ audit.Directory            = (*Model)(nil)
	_ recovery.HostedModel       = (*Model)(nil)
)

// A Condition says what a data directory is worth.
type Condition uint8

const (
	Sound        Condition = iota // a complete database with a position
	SchemaChange                  // sound, but grastate.dat lost its UUID in a schema change
	StateLost                     // sound, but grastate.dat has no UUID or is not there
	Backwards                     // the redo log is damaged in the middle: the server starts in the past
	Inconsistent                  // the cluster expelled it
	Incomplete                    // a state transfer did not finish
	Fresh                         // it never joined
	arbitrator                    // a vote, no data
)

// Usable reports whether the data may be continued from.
func (c Condition) Usable() bool { return c == Sound || c == SchemaChange || c == StateLost }

func (m *Model) Name() string { return m.Node.Name }

// Clean reports whether the server was shut down: InnoDB and the provider.
func (m *Model) Clean() bool { return m.Engine != nil && m.Engine.Clean && m.View == nil }

// Safe reports whether the provider would allow a bootstrap.
func (m *Model) Safe() bool { return provider.AllowsBootstrap(m.State) }

// Refusal is the error that ends a start which the provider allows, "" if there is none.
func (m *Model) Refusal() string {
	if why := m.Problems.Refusal(); why != "" || m.HasPrivileges() {
		return why
	}
	return NoPrivileges // of an empty or incomplete directory, which has its own finding
}

// Stuck reports whether no repair in place makes the server start.
func (m *Model) Stuck() bool { return m.Problems.Has(check.BlocksStart) }

// HasLostData reports whether the node lacks data that its position counts. An older
// node that is intact is then worth a second plan.
func (m *Model) HasLostData() bool { return len(m.Problems.Losses()) > 0 }

// A Conclusion is how a node differs from a peer, by all evidence. The fields are as in a relation.
type Conclusion struct {
	Diverge            uint64
	IsFork, MayBeFork  bool
	Tables, Backfilled []string
}
