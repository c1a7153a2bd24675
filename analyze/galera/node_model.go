package galera

import (
	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/internal/ondisk"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/provider"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/audit"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// A model is one directory: what is in its files, and what follows from
// that alone.
type model struct {
	*ondisk.Directory

	Condition condition
	Why       string      // one sentence on the condition
	UUID      galera.UUID // of the history that the data belongs to, zero if none
	Lost      []string    // tablespaces that are gone or empty here, and that another node has
	Span      bounds
	Forks     map[string]uint64     // by node: the seqno from which only views show a split brain with it
	Concluded map[*model]conclusion // by peer
	Problems  check.Problems        // of the node checks

	Overwritten *overwrite // nil unless an SST has replaced write sets of its own
	Twin        *model     // a node of another history with the same data, to which this one gives way

	// See cluster_branches.go.
	Origin     *lineage            // of the founder of its history, nil if no log shows it
	Crossings  map[*model]crossing // by the nodes of other UUIDs
	Succession *model              // the founder of its history, if that had all that an SST has taken from this node

	hasTriedDigests bool
	rowSelection    rowSelection                 // from which Digests are read
	columnDigests   map[string]map[string]uint64 // by table and column, of tables that differ

	// IsReinstated says that the saved position was invalidated, and the node is a candidate all the same: see reinstate.
	IsReinstated bool
	// IsOfOtherProject says that the server's container belongs to another Compose project or stateful set than all members.
	IsOfOtherProject bool
	IsNamedByMember  bool // another node has its name in a view or in wsrep_cluster_address; set only for a node without a history
}

var (
	_ analyze.ConfiguredModel    = (*model)(nil)
	_ analyze.DataWitness        = (*model)(nil)
	_ analyze.EmptinessWitness   = (*model)(nil)
	_ analyze.HistoryWitness     = (*model)(nil)
	_ analyze.ReplicationWitness = (*model)(nil)
	_ audit.Directory            = (*model)(nil)
	_ recovery.HostedModel       = (*model)(nil)
)

// A condition says what a data directory is worth.
type condition uint8

const (
	sound        condition = iota // a complete database with a position
	schemaChange                  // sound, but grastate.dat lost its UUID in a schema change
	stateLost                     // sound, but grastate.dat has no UUID or is not there
	backwards                     // the redo log is damaged in the middle: the server starts in the past
	inconsistent                  // the cluster expelled it
	incomplete                    // a state transfer did not finish
	fresh                         // it never joined
	arbitrator                    // a vote, no data
)

// usable reports whether the data may be continued from.
func (c condition) usable() bool { return c == sound || c == schemaChange || c == stateLost }

func (m *model) name() string { return m.Node.Name }

// clean reports whether the server was shut down: InnoDB and the provider.
func (m *model) clean() bool { return m.Engine != nil && m.Engine.Clean && m.View == nil }

// safe reports whether the provider would allow a bootstrap.
func (m *model) safe() bool { return provider.AllowsBootstrap(m.State) }

// refusal is the error that ends a start which the provider allows, "" if there is none.
func (m *model) refusal() string {
	if why := m.Problems.Refusal(); why != "" || m.hasPrivileges() {
		return why
	}
	return noPrivileges // of an empty or incomplete directory, which has its own finding
}

// stuck reports whether no repair in place makes the server start.
func (m *model) stuck() bool { return m.Problems.Has(check.BlocksStart) }

// hasLostData reports whether the node lacks data that its position counts. An older
// node that is intact is then worth a second plan.
func (m *model) hasLostData() bool { return len(m.Problems.Losses()) > 0 }

// A conclusion is how a node differs from a peer, by all evidence. The fields are as in a relation.
type conclusion struct {
	Diverge            uint64
	IsFork, MayBeFork  bool
	Tables, Backfilled []string
}
