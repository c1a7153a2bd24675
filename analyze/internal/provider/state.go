// Package provider has the rules of the Galera library that hold for every server that loads it: MariaDB,
// Percona XtraDB Cluster and Manticore Search. A nil file is a missing one.
//
// The comparison of write-set caches is in parse/galera.
package provider

import "github.com/lastwrite/lastwrite/parse/galera"

// HasHistory reports whether grastate.dat has a state UUID. The provider writes the zero UUID while the data is
// unsafe or inconsistent (galera galera/src/saved_state.cpp mark_unsafe, mark_corrupt).
func HasHistory(s *galera.StateFile) bool { return s != nil && !s.UUID.IsZero() }

// HasPosition reports whether grastate.dat has a state UUID and a seqno, as after a clean stop.
func HasPosition(s *galera.StateFile) bool { return HasHistory(s) && s.Seqno >= 0 }

// LacksSeqno reports whether grastate.dat exists without a seqno, as while the node runs and after a crash.
func LacksSeqno(s *galera.StateFile) bool { return s != nil && s.Seqno < 0 }

// AllowsBootstrap reports whether the provider would bootstrap from the node. It does without the line or the
// file too (saved_state.cpp SavedState).
func AllowsBootstrap(s *galera.StateFile) bool { return s == nil || s.SafeToBootstrap }

// IsMarkedSafe reports whether grastate.dat has the line safe_to_bootstrap: 1. Unlike the default, that is
// evidence: the node was the only member of its last Primary Component, or an operator has edited the file.
func IsMarkedSafe(s *galera.StateFile) bool {
	return s != nil && s.SafeField.Present && s.SafeToBootstrap
}
