package binlog

import (
	"strconv"

	"github.com/lastwrite/lastwrite/parse"
)

// A Type is the type of an event (MariaDB/server sql/log_event.h
// Log_event_type; mysql/mysql-server libbinlogevents/include/binlog_event.h;
// wesql/wesql for 101 to 104).
type Type uint8

// The types that the package knows more of than the name.
const (
	QueryType             Type = 2
	StopType              Type = 3
	RotateType            Type = 4
	IntvarType            Type = 5
	RandType              Type = 13
	UserVarType           Type = 14
	FormatDescriptionType Type = 15
	XIDType               Type = 16
	ExecuteLoadQueryType  Type = 18
	TableMapType          Type = 19
	WriteRowsV1Type       Type = 23
	DeleteRowsV1Type      Type = 25
	IncidentType          Type = 26
	IgnorableType         Type = 28
	RowsQueryType         Type = 29 // MySQL: the original statement
	WriteRowsType         Type = 30
	DeleteRowsType        Type = 32
	MySQLGTIDType         Type = 33
	AnonymousGTIDType     Type = 34
	PreviousGTIDsType     Type = 35
	XAPrepareType         Type = 38
	PartialUpdateType     Type = 39 // MySQL: an update with JSON differences
	PayloadType           Type = 40 // a compressed transaction
	TaggedGTIDType        Type = 42

	ConsensusLogType           Type = 101 // WeSQL
	PreviousConsensusIndexType Type = 102
	ConsensusClusterInfoType   Type = 103
	ConsensusEmptyType         Type = 104

	AnnotateType            Type = 160 // MariaDB
	BinlogCheckpointType    Type = 161
	GTIDType                Type = 162
	GTIDListType            Type = 163
	StartEncryptionType     Type = 164
	QueryCompressedType     Type = 165
	FirstCompressedRowsType Type = 166
	LastCompressedRowsType  Type = 171
	PartialRowsType         Type = 172 // a fragment of a rows event, since 12.3

	MissingPartType Type = 255 // no server writes it: package ibb shows it instead of events whose file is missing or damaged
)

// typeNames are the names that SHOW BINLOG EVENTS prints.
var typeNames = [...]string{
	1: "Start_v3", 2: "Query", 3: "Stop", 4: "Rotate", 5: "Intvar", 6: "Load", 7: "Slave", 8: "Create_file", 9: "Append_block",
	10: "Exec_load", 11: "Delete_file", 12: "New_load", 13: "RAND", 14: "User_var", 15: "Format_desc", 16: "Xid",
	17: "Begin_load_query", 18: "Execute_load_query", 19: "Table_map", 20: "Pre_GA_write_rows", 21: "Pre_GA_update_rows",
	22: "Pre_GA_delete_rows", 23: "Write_rows_v1", 24: "Update_rows_v1", 25: "Delete_rows_v1", 26: "Incident", 27: "Heartbeat",
	28: "Ignorable", 29: "Rows_query", 30: "Write_rows", 31: "Update_rows", 32: "Delete_rows", 33: "Gtid", 34: "Anonymous_Gtid",
	35: "Previous_gtids", 36: "Transaction_context", 37: "View_change", 38: "XA_prepare", 39: "Partial_update_rows",
	40: "Transaction_payload", 41: "Heartbeat_v2", 42: "Gtid_tagged",
	101: "Consensus_log", 102: "Previous_consensus_index", 103: "Consensus_cluster_info", 104: "Consensus_empty",
	160: "Annotate_rows", 161: "Binlog_checkpoint", 162: "Gtid", 163: "Gtid_list", 164: "Start_encryption", 165: "Query_compressed",
	166: "Write_rows_compressed_v1", 167: "Update_rows_compressed_v1", 168: "Delete_rows_compressed_v1",
	169: "Write_rows_compressed", 170: "Update_rows_compressed", 171: "Delete_rows_compressed", 172: "Partial_rows",
}

// Known reports whether servers write events of this type.
func (t Type) Known() bool { return int(t) < len(typeNames) && typeNames[t] != "" }

func (t Type) String() string {
	if t.Known() {
		return typeNames[t]
	}
	return "type " + strconv.Itoa(int(t))
}

// Unread describes an event that may change data in a way that no package here decodes. It is "" for all others.
// A server skips an unknown event only if that has FlagIgnorable (MariaDB/server sql/log_event.cc Log_event::read_log_event).
func (e *Event) Unread() string {
	switch t := e.Type; {
	case e.fault != "":
		return e.fault
	case t == PartialRowsType, t == PayloadType: // it has not passed an Unpacker
		return "an event of the type " + t.String()
	case t == MissingPartType:
		return "events that are stored in a missing or damaged earlier log"
	case e.Flags&FlagIgnorable != 0:
	case !t.Known():
		return "an event of the unknown " + t.String()
	case t >= 6 && t <= 8, t == 10, t == 12, t >= 20 && t <= 22: // LOAD DATA before MySQL 5.0, and rows before 5.1.16
		return "an event of the obsolete type " + t.String()
	}
	return ""
}

// The flags of an event.
const (
	FlagInUse     uint16 = 0x0001 // of a format description: the log was not closed
	FlagRelayLog  uint16 = 0x0040 // of a format description: a replica has written it for its relay log
	FlagIgnorable uint16 = 0x0080
)

// A Checksum is the checksum algorithm of a log.
type Checksum uint8

// The algorithms.
const (
	NoChecksum Checksum = 0
	CRC32      Checksum = 1
)

func (c Checksum) String() string {
	return parse.Word("algorithm", c, "none", "CRC-32")
}

// checksumSize is the length of a checksum in bytes.
const checksumSize = 4

// HeaderSize is the length of an event header in bytes.
const HeaderSize = 19
