//go:build trials

// Package wesql walks WeSQL's guide "Rebuild a WeSQL Cluster Data Node" on a test host. The directories are those of a real cluster.
// The servers are a mock, because no package of WeSQL exists. docs/dev/trials.md describes it.
package wesql
