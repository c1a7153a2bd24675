//go:build trials

// Package raft holds the randomized Raft trials of docs/dev/trials.md. Incus daemons on test
// hosts and the ledger of their acknowledged writes decide whether the program was right.
//
// The package has tests only. They need root, and run only with -trials.
package raft
