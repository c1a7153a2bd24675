package ondisk

import "strings"

// An Implementation is one of the code bases that load a raft directory, with
// the differences that matter to a start.
type Implementation struct {
	Name string // as --server takes it and the report prints it
	// Fallback: when the newest snapshot cannot be loaded the next older one
	// is tried (cowsql/raft src/uv.c uvLoadSnapshotAndEntries).
	Fallback bool
	// LZ4Only: snapshot data that is not an LZ4 frame is refused (canonical/
	// dqlite since 1.18.3, src/raft/uv_fs.c).
	LZ4Only bool
	// Asserts: assertions of the raft layer end the process.
	Asserts bool
	// BeginsWithChange: a log without snapshot that does not begin with a
	// configuration ends the process.
	BeginsWithChange bool
	// ShortProducts: releases that this one stands for restore a snapshot with
	// products of 32 bits (canonical/dqlite up to 1.14, src/vfs.c).
	ShortProducts bool
	// NoWAL: a snapshot with a write-ahead log, as releases up to 1.16 wrote it, ends
	// the process (canonical/dqlite 1.18.3 and 1.18.4, src/fsm.c decodeDatabase).
	NoWAL bool
	// DecodesAllConfigurations: a start decodes every configuration entry after that of the snapshot
	// (cowsql/raft since 0.20, src/restore.c). The others decode only the last one.
	DecodesAllConfigurations bool
	// OpensAtStart: two open segments are prepared as soon as the node runs.
	OpensAtStart bool
	// MayBeLater: the user has not named the server, so it may be the release that wrote a newer format.
	MayBeLater bool
}

// Implementations lists what --server accepts; the first is the default when
// the files do not tell.
var Implementations = []Implementation{
	{Name: "cowsql", Fallback: true, OpensAtStart: true, DecodesAllConfigurations: true},
	{Name: "dqlite", LZ4Only: true, BeginsWithChange: true, Asserts: true},
	{Name: "dqlite-1.18.4", LZ4Only: true, BeginsWithChange: true, Asserts: true, NoWAL: true},
	{Name: "dqlite-1.17", Asserts: true},
	{Name: "raft", ShortProducts: true},
}

func ImplementationNamed(name string) (Implementation, bool) {
	for _, i := range Implementations {
		if i.Name == strings.ToLower(name) {
			return i, true
		}
	}
	return Implementation{}, false
}

// Describe is the implementation as the report names it.
func (i Implementation) Describe() string {
	switch i.Name {
	case "cowsql":
		return "cowsql 1.15 (cowsql/raft 0.22)"
	case "dqlite":
		return "dqlite 1.18.5 and newer"
	case "dqlite-1.18.4":
		return "dqlite 1.18.3 and 1.18.4"
	case "dqlite-1.17":
		return "dqlite 1.17 to 1.18.2"
	}
	return "canonical raft up to 0.18 (dqlite up to 1.16)"
}
