package analyze

import "time"

// A BackupSet says how to make a data directory of a backup as it is kept: in archives, as a chain of
// increments, and with archived binary logs.
type BackupSet struct {
	Backups []KeptBackup // the full backup, then its increments
	Dump    *KeptDump    // instead of Backups
	// IsSelection says that the input has other backups, which the analysis does not see.
	IsSelection bool

	Logs         []KeptFile // to replay, in order
	Start, Stop  int64      // offsets in the first and in the last of them
	Transactions uint64
	Reaches      string // the time and position of the last one
	Seqno        uint64 // of the last one that has a seqno, 0 if none has
}

// A KeptDump is a complete SQL dump of all databases of a server, with its accounts.
type KeptDump struct {
	KeptFile // a compressed dump ends with a Packing without a Format

	Name, Path string
	Server     string    // the version that it states
	IsGalera   bool      // it has the table mysql.wsrep_cluster
	Size       int64     // of the text, in bytes
	Completed  time.Time // zero if it is not stated
}

// A DumpRestorer is a System that plans the restore of an SQL dump.
type DumpRestorer interface {
	// JudgeDump returns a cluster whose only node is set.Dump. It still has to pass the gate.
	JudgeDump(set *BackupSet, o Options) Cluster
}

// A KeptBackup is one run of a backup tool.
type KeptBackup struct {
	KeptFile
	IsPrepared bool

	// The files of its record, and the values in them that tell it from other backups. Info and RunID may be "".
	Checkpoints, ToLSN string
	Info, RunID        string
}

// A KeptFile is the way to a file or directory that may be inside archives.
type KeptFile struct {
	Paths    []string  // on this machine; several for the parts of a split archive
	Packings []Packing // the outermost first

	HasCompressedFiles bool // a backup made with --compress
	IsPiped            bool // it was read from standard input, so Paths names no file
}

// A Packing is one archive or compressed file around a KeptFile.
type Packing struct {
	Format       string   // "tar", "zip" or "xbstream"; "" for a single compressed file
	Compressions []string // the programs, the outer one first
	Member       string   // the path inside, "." for all of it
}

// A BackupSource is a Source that knows how its backups are kept.
type BackupSource interface {
	// BackupSetOf returns nil unless the directory is a backup.
	BackupSetOf(dir string) *BackupSet
}
