// Package mariabackup reads what mariadb-backup and xtrabackup write beside the data: their record of a run,
// the pages of an incremental backup, and their notes on schema changes. It presents a chain of backups
// as the one directory that --prepare makes of it.
//
// The formats are those of MariaDB/server extra/mariabackup: xtrabackup.cc (xtrabackup_print_metadata,
// xtrabackup_prepare_func), backup_mysql.cc (write_xtrabackup_info) and write_filt.cc.
package mariabackup

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"io"
	"io/fs"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/kit/wallclock"
	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// Files of every backup of MariaDB.
const (
	OptionFile = "backup-my.cnf"
	RedoLog    = "ib_logfile0"
)

// A Record is what a backup says about itself.
type Record struct {
	Checkpoints string // name of the file with the LSNs, "" if it is missing
	Info        string // name of the file with times and versions, "" if it is missing

	Type     string         // backup_type
	FromLSN  uint64         // an increment has the pages that changed after it
	ToLSN    uint64         // the server's last checkpoint during the run
	LastLSN  uint64         // the end of the copied redo log
	RunID    string         // a UUID that the server made for the run
	Server   string         // its version
	End      wallclock.Time // zero if it is not recorded
	Partial  bool           // made with --databases, --tables or their like
	Position LogPosition
	GTIDSet  string // MySQL's

	IsOfReplica bool        // --slave-info has found a source
	Source      LogPosition // in the log of that

	SystemFile   string // the first file of the system tablespace, "" if the options do not name it
	IsXtraBackup bool
	UsesKeys     bool // the server has keys for encryption at rest
	HasDeltas    bool
	HasLSNs      bool // the checkpoints file has a known type and all three LSNs

	info *galera.BackupInfo
	log  logHeader

	unread []Defect // for a file of the record that could not be opened
}

// A LogPosition is a place in the binary log of one server.
type LogPosition struct {
	File   string `json:"file"` // "" if it is not known
	Offset int64  `json:"offset"`
	GTIDs  string `json:"gtids"` // of MariaDB, the last one of each domain; "" if they are not known
}

// IsIncremental reports whether the backup needs a base.
func (r *Record) IsIncremental() bool { return r.Type == "incremental" || r.Type == "" && r.HasDeltas }

// IsPrepared reports whether --prepare has applied the redo log.
func (r *Record) IsPrepared() bool { return r.Type == "log-applied" || r.Type == "full-prepared" }

// Process identifies the server process that was backed up, "" if that is not known. It is the second half of RunID, which
// a server draws once after its start (measured with MariaDB 10.11).
func (r *Record) Process() string { return r.RunID[min(len(r.RunID), len("xxxxxxxx-xxxx-xxxx-")):] }

// keyOption matches the lines of backup-my.cnf that only a server with keys has (measured with MariaDB 10.11;
// percona/percona-xtrabackup backup_mysql.cc write_backup_config_file).
var keyOption = regexp.MustCompile(`(?m)^(plugin_load=.*key_management|master_key_id=[1-9])`)

var systemFileOption = regexp.MustCompile(`(?m)^innodb_data_file_path\s*=\s*(?:[^:\n]*/)?([\w.-]+):`)

// ReadRecord reads the record of the backup at the root of fsys. What cannot be read stays zero.
func ReadRecord(fsys fs.FS) *Record {
	r := &Record{info: &galera.BackupInfo{}, log: readLogHeader(fsys)}
	var text []byte
	if r.Checkpoints, text = r.readEither(fsys, "checkpoints"); r.Checkpoints != "" {
		r.readCheckpoints(galera.ParseBackupInfo(r.Checkpoints, text))
	}
	if r.Info, text = r.readEither(fsys, "info"); r.Info != "" {
		r.info = galera.ParseBackupInfo(r.Info, text)
	}
	r.RunID = r.info.Get("uuid")
	r.Server = r.info.Get("server_version")
	r.Partial = r.info.Get("partial") == "Y"
	r.End = endTime(r.info.Get("end_time"), r.RunID)
	r.readPosition(fsys)
	r.readSource(fsys)
	isMySQL := r.Server != "" && !strings.Contains(r.Server, "MariaDB") && !exists(fsys, "aria_log_control")
	r.IsXtraBackup = !r.log.isOfBackup && (isMySQL || exists(fsys, innodb.CopiedLog))
	options, _ := readHead(fsys, OptionFile, galera.MaxText) // Defects reports an unreadable file
	r.UsesKeys = keyOption.Match(options)
	if m := systemFileOption.FindSubmatch(options); m != nil {
		r.SystemFile = string(m[1])
	}
	r.HasDeltas = exists(fsys, "ibdata1.delta") || exists(fsys, "ibdata1.meta")
	return r
}

func (r *Record) readCheckpoints(c *galera.BackupInfo) {
	switch kind := c.Get("backup_type"); kind {
	case "full-backuped", "incremental", "log-applied", "full-prepared":
		r.Type = kind
	}
	r.HasLSNs = r.Type != ""
	for key, lsn := range map[string]*uint64{"from_lsn": &r.FromLSN, "to_lsn": &r.ToLSN, "last_lsn": &r.LastLSN} {
		n, err := strconv.ParseUint(c.Get(key), 10, 64)
		*lsn = n
		r.HasLSNs = r.HasLSNs && err == nil
	}
}

var (
	recordedPosition = regexp.MustCompile(`^filename '([^']+)', position '?(\d+)'?(?:, GTID of the last change '([^']*)')?`)
	gtidList         = regexp.MustCompile(`^\d+-\d+-\d+(,\d+-\d+-\d+)*$`)
)

// readPosition takes the position from the info file, or else from the binlog_info file. If the two disagree, it is not known.
func (r *Record) readPosition(fsys fs.FS) {
	var recorded LogPosition
	if m := recordedPosition.FindStringSubmatch(r.info.Get("binlog_pos")); m != nil {
		recorded = newPosition(m[1:])
	}
	fields := append(strings.Fields(r.readText(fsys, "binlog_info")), "", "", "")
	noted := newPosition(fields)
	switch {
	case recorded.File == "":
		r.Position = noted
	case noted.File == "", noted == recorded:
		r.Position = recorded
	}
	if r.Position.File != "" {
		r.adoptGTIDSet(fields[2:])
	}
}

func newPosition(fields []string) LogPosition {
	offset, err := strconv.ParseInt(fields[1], 10, 64)
	if err != nil {
		return LogPosition{}
	}
	p := LogPosition{File: fields[0], Offset: offset}
	if gtidList.MatchString(fields[2]) {
		p.GTIDs = fields[2]
	}
	return p
}

// endTime reads end_time, which is local and has no zone. The UUID of the run is made at the same moment and
// has the time in UTC (RFC 9562, version 1), which gives the zone.
func endTime(local, runID string) wallclock.Time {
	reading, err := time.Parse(time.DateTime, local)
	if err != nil {
		return wallclock.Time{}
	}

	var zone wallclock.Zone
	if id, err := hex.DecodeString(strings.ReplaceAll(runID, "-", "")); err == nil && len(id) == 16 && id[6]>>4 == 1 {
		const secondsBeforeUnix = 12219292800
		ticks := uint64(binary.BigEndian.Uint16(id[6:])&0xfff)<<48 | uint64(binary.BigEndian.Uint16(id[4:]))<<32 | uint64(binary.BigEndian.Uint32(id))
		zone = wallclock.Measure(reading, time.Unix(int64(ticks/1e7)-secondsBeforeUnix, 0), 2*time.Minute)
	}
	return zone.At(reading)
}

// readEither reads a file under the name that MariaDB 11.1 and later use, or the older one.
func (r *Record) readEither(fsys fs.FS, suffix string) (name string, text []byte) {
	for _, prefix := range []string{"mariadb_backup_", "xtrabackup_"} {
		text, err := readHead(fsys, prefix+suffix, galera.MaxText)
		if err == nil {
			return prefix + suffix, text
		}
		if !errors.Is(err, fs.ErrNotExist) {
			r.unread = defect(Unpreparable, prefix+suffix, "its record was not checked (%s)", err)
		}
	}
	return "", nil
}

func readHead(fsys fs.FS, name string, limit int64) ([]byte, error) {
	f, err := fsys.Open(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return io.ReadAll(io.LimitReader(f, limit))
}

func exists(fsys fs.FS, name string) bool { return sizeOf(fsys, name) >= 0 }

// sizeOf returns -1 for a file that is missing.
func sizeOf(fsys fs.FS, name string) int64 {
	info, err := fs.Stat(fsys, name)
	if err != nil {
		return -1
	}
	return info.Size()
}

// A logHeader is the beginning of ib_logfile0 (MariaDB storage/innobase/log/log0log.cc log_t::header_write).
type logHeader struct {
	size       int64
	firstLSN   uint64
	isLinear   bool // MariaDB 10.8 and later: each LSN is one byte of the file
	isOfBackup bool
	isOfServer bool
	isEmpty    bool // it has a checkpoint at most
}

const linearLogStart = 12288

func readLogHeader(fsys fs.FS) logHeader {
	const offFirstLSN, offCreator, checkpointRecord = 8, 16, 16
	h := logHeader{size: sizeOf(fsys, RedoLog)}
	head, _ := readHead(fsys, RedoLog, offCreator+8) // an unreadable log is reported by the analysis
	if len(head) < offCreator+8 {
		return h
	}
	h.firstLSN = binary.BigEndian.Uint64(head[offFirstLSN:])
	h.isLinear = head[0]&0x7f == 'P' && string(head[1:4]) == "hys" // the first bit marks encryption
	h.isOfBackup = bytes.HasPrefix(head[offCreator:], []byte("Backup "))
	h.isOfServer = bytes.HasPrefix(head[offCreator:], []byte("MariaDB ")) && h.size%(1<<20) == 0
	h.isEmpty = h.size <= linearLogStart+checkpointRecord+8 // encryption adds a nonce
	return h
}
