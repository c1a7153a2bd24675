package analyze

import "time"

// The Model of a node can answer more questions than every family has to. Each implementation has a compile-time
// assertion, because a method that is renamed or lost would only make the answer false.

// An EmptinessWitness is a Model that knows which of its files a start on an empty directory makes.
type EmptinessWitness interface {
	HoldsNoData() bool
	HoldsNoTables() bool
}

// A LeftoverComparer is a Model that can prove that a leftover is one of its ancestors.
type LeftoverComparer interface {
	HasWritesOf(leftover *Node) bool
}

// A ReplicationWitness is a Model that can prove that its server has never been in a cluster.
type ReplicationWitness interface {
	HasNeverReplicated() bool
}

// A ConfiguredModel is a Model that has read the options of its server.
type ConfiguredModel interface {
	NamesDataDirectory() bool
}

// An InstanceModel is the Model of a server that can run under another unit than that of its package.
type InstanceModel interface {
	// Instance returns that unit. If the evidence does not tell, it returns the candidates instead.
	Instance() (unit string, possible []string)
}

// A ClusterComparer is the Model of a node that can be in several clusters.
type ClusterComparer interface {
	CompareIn(cluster string, other *Node) *Section
}

// A TableCounter is the Model of a node whose tables count their transactions, as those of Manticore do.
type TableCounter interface {
	// TransactionsSince returns how many transactions the tables have gained, less than 0 if one lacks any.
	// isExplained says that the node's position has advanced by exactly these.
	TransactionsSince(cluster string, earlier *Node) (count int64, isExplained bool)
}

// A DataWitness is a Node.Model that settles DataPresent. It is shown by the files that were decoded, and never by
// the absence of findings. It is a standing assumption for a role that has no data, such as an arbitrator.
type DataWitness interface {
	DataPremise() Premise
}

// A HistoryWitness is a Node.Model that can tell what became of its former history.
type HistoryWitness interface {
	FormerHistory() FormerHistory
}

// A WriteWitness is a Node.Model whose files date their transactions.
type WriteWitness interface {
	// LastWrite returns when the node's last transaction was made, the zero time if no file shows that.
	LastWrite() time.Time
}
