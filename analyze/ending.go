package analyze

// An Ending is what the files of a node, apart from its logs, show of the end of its server's last run.
type Ending uint8

// The endings. No file tells a kill from a power loss, or either from a copy of a running server.
const (
	EndingUnknown       Ending = iota
	EndingClean                // the files are those of a shutdown
	EndingUnclean              // the files are those of a running server
	EndingNoPosition           // only a state file is known, and it has no seqno; a failed start also leaves that
	EndingSavedPosition        // only a state file is known, and it has a seqno; an edit or a paused donor also leaves that
	EndingClosedLog            // no Raft segment is open; a copy that omits them looks the same
)

// A RunEnd is what files, logs and host together show of the end of a server's last run.
type RunEnd uint8

// The ends. The zero value means that the evidence shows none, or contradicts itself.
const (
	EndedCleanly RunEnd = iota + 1
	SeemsEndedCleanly
	EndedInCrash
	SeemsEndedInCrash
	EndedOutside // its cluster
)
