// Package manticore judges data directories of Manticore Search nodes that
// take part in replication clusters. A host may be a member of several
// clusters: every cluster is judged alone, and one plan starts them together.
package manticore
