//go:build trials

// Package suites compares the analysis with a real server on the data directories that
// MariaDB's own test suites produce: workloads that this project did not write.
//
// A run has two stages. The first runs the tests, takes snapshots and records what a server
// makes of each. The second analyzes the snapshots, and can be repeated without a server.
// docs/dev/trials.md describes the properties and the flags.
package suites
