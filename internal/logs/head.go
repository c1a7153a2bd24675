package logs

import (
	"encoding/binary"
	"hash/crc32"
	"regexp"
	"time"

	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
)

// A Head is the state at the start of a log, and what its first events tell about its writer.
type Head struct {
	HasHeader bool      // its first event is readable
	StartedAt uint32    // the time in that event. It is 0 if an applier of Galera has rotated the log
	Created   time.Time // of its first event that has a time; zero if there is none
	ServerID  uint32
	Version   string

	State binlog.GTIDState // nil unless it is a log of MariaDB
	Set   binlog.GTIDSet   // nil unless it is a log of MySQL

	ownName        string   // as its header states it, "" if that has none
	isOfServer     bool     // it begins as a server's binary log does, unlike a relay log, a GRA file of Galera or an extract
	isUnwritten    bool     // the file is only allocated
	isAfterStart   bool     // a start of the server or a reset has begun it, and no rotation
	hasTransaction bool     // one starts among the events that were read
	firstAuthor    uint32   // the server_id of its first transaction, 0 if it has none
	firstOffset    int64    // of its first transaction, or else of its end
	lacksGroups    bool     // no GTID event starts its transactions, as before MySQL 5.7 and MariaDB 10.0
	marks          []uint32 // the checksums of its first events, which tell servers apart that started a log in the same second
}

// addFormat takes the format description. Its field "created" is set only at a start (MariaDB/server sql/log.cc
// MYSQL_BIN_LOG::open, mysql/mysql-server sql/binlog.cc MYSQL_BIN_LOG::open_binlog: dont_set_created).
func (h *Head) addFormat(e *binlog.Event) {
	const createdAt, createdSize = 52, 4
	h.HasHeader, h.StartedAt, h.ServerID = true, e.Time, e.ServerID
	h.Version = releaseOf(e)
	h.isAfterStart = len(e.Body) >= createdAt+createdSize && binary.LittleEndian.Uint32(e.Body[createdAt:]) != 0
	h.noteTime(e)
}

func releaseOf(format *binlog.Event) string {
	const versionAt = 2
	return ReleaseIn(string(format.Body[min(len(format.Body), versionAt):]))
}

// add takes a later event, and reports whether the head needs more.
func (h *Head) add(e *binlog.Event) bool {
	const markedEvents = 64
	h.noteTime(e)

	switch {
	case h.hasTransaction, h.lacksGroups:
		h.marks = append(h.marks, crc32.ChecksumIEEE(e.Body)^e.Time)
	case e.IsGTID():
		h.hasTransaction, h.firstAuthor, h.firstOffset = true, e.ServerID, e.Offset
	default:
		h.firstOffset, h.lacksGroups = e.End(), e.Type == binlog.QueryType
	}
	return len(h.marks) < markedEvents
}

func (h *Head) noteTime(e *binlog.Event) {
	if h.Created.IsZero() && e.Time > 0 {
		h.Created = time.Unix(int64(e.Time), 0).UTC()
	}
}

// HasNoTransactionBefore reports whether an offset is at the beginning of the log, where the logs of all servers look alike.
func (h *Head) HasNoTransactionBefore(offset int64) bool { return offset <= h.firstOffset }

var releaseNumber = regexp.MustCompile(`^\d+\.\d+\.\d+`)

// ReleaseIn returns the three numbers at the start of a server's version, "" if it has none.
func ReleaseIn(version string) string { return releaseNumber.FindString(version) }
