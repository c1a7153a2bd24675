package innodb

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"io"
	"math"
	"strings"

	"github.com/lastwrite/lastwrite/parse"
)

// A File is one file of a data directory.
type File struct {
	Name string // path relative to the data directory, slash separated
	At   io.ReaderAt
	Size int64 // bytes
}

// A Format says which servers write a redo log and how.
type Format string

// The formats of redo logs; "" is that of no log, or of an empty one.
const (
	FormatUnknown     Format = "unknown"            // a number that no server is known to write
	Format3           Format = "before 10.2"        // MySQL before 5.7.9, MariaDB before 10.2.2
	FormatMySQL57     Format = "MySQL 5.7"          // also MariaDB 10.2.2 to 10.2
	FormatMariaDB3    Format = "MariaDB 10.3"       //
	FormatMariaDB4    Format = "MariaDB 10.4"       //
	FormatMySQL8      Format = "MySQL 8.0"          // 8.0.1 to 8.0.29: ib_logfile0, ib_logfile1
	FormatMySQL8030   Format = "MySQL 8.0.30"       // and later: #innodb_redo/#ib_redoN
	Format105         Format = "MariaDB 10.5"       // to 10.7: physical records in blocks of 512 bytes
	Format108         Format = "MariaDB 10.8"       // and later: physical records without blocks
	Format11Encrypted Format = "MariaDB 11 encrypt" // late 10.11 and later, with innodb_encrypt_log=ON
	FormatArchive     Format = "MariaDB 13 archive" // with innodb_log_archive=ON: ib_LSN.log, with the records of 10.8
)

// A framing is how mini-transactions are laid out in the files of a log.
type framing uint8

const (
	unframed framing = iota // one after the other, each with a checksum
	grouped                 // in blocks, over a group of files of equal size
	numbered                // in blocks, in files that each begin at an LSN of their own
	folded                  // in blocks with the checksum of MySQL before 5.7.9
)

// A version is one format of redo logs. A new one is a row here, and a
// language if its records are new as well.
type version struct {
	number uint32 // the first four bytes of the log, without flagEncrypted
	Format
	framing
	records language // nil: they are not applied
}

// versions are the formats that servers write (MariaDB
// storage/innobase/include/log0log.h log_t::FORMAT_*, MySQL
// storage/innobase/include/log0types.h Log_format).
var versions = []version{
	{0, Format3, folded, nil},
	{1, FormatMySQL57, grouped, logical{mariaShapes}},
	{2, FormatMySQL8, grouped, logical{mysqlShapes}},
	{3, FormatMySQL8, grouped, logical{mysqlShapes}},
	{4, FormatMySQL8, grouped, logical{mysqlShapes}},
	{5, FormatMySQL8, grouped, logical{mysqlShapes}},
	{6, FormatMySQL8030, numbered, logical{mysqlShapes}},
	{103, FormatMariaDB3, grouped, logical{mariaShapes}},
	{104, FormatMariaDB4, grouped, logical{mariaShapes}},
	{0x50485953, Format105, grouped, physical{}},
	{0x50687973, Format108, unframed, physical{}},
	{0xf09f979d, Format11Encrypted, unframed, physical{}},
}

// Numbers that the formats begin with; all are big-endian.
const (
	flagEncrypted = 1 << 31 // in the number of a log of blocks
	physFirst     = 12288   // file offset of the first LSN
	physBlock1    = 4096
	physBlock2    = 8192
	blockFirst    = 2048 // the same for logs of blocks
	blockSize     = 512
	minPhysLog    = physFirst + 16
	headerFormat  = 0
	headerPad     = 4
	headerLSN     = 8
	headerMaker   = 16
	headerMakerN  = 48
	headerSum     = 508

	headerFull = 1 << 3 // in the u32 after the name of the server: a newer file follows (MySQL 8.0.30)
)

// A Log is what the redo log says about itself and about its end.
type Log struct {
	File      string // the first file
	Files     int
	Format    Format
	Number    uint32 // the format as it is in the header
	Creator   string // such as "MariaDB 10.11.19"
	Encrypted bool

	First         uint64 // LSN of the first byte after the headers
	Checkpoint    uint64 // LSN of the checkpoint that a start would use, 0: none
	CheckpointEnd uint64 // where the record of that checkpoint is; equal to Checkpoint unless names of files are between
	End           uint64 // "End of log at LSN=", 0 if the log was not read so far
	Confirmed     bool   // nothing is missing between the checkpoint and its record
	Clean         bool   // nothing to apply: the server was shut down, or had nothing left to write
	Pending       bool   // something follows the checkpoint, whatever it is, in a log of MariaDB before 10.8 or MySQL before 8.0.30

	Mtrs  int64 // mini-transactions after the checkpoint
	Bytes int64 // that they take
	Stop  Stop

	version version
	number  uint64 // of the checkpoint, in a log of blocks
	message []byte // what the key of an encrypted log of MariaDB is made of
	nonce   []byte
	key     *cipherKey // nil: the log is plain, or there is no key
}

// opaque reports whether the records cannot be read.
func (l *Log) opaque() bool { return l.Encrypted && l.key == nil }

// Applied reports whether the records of the log can be applied here.
func (l Log) Applied() bool { return l.version.records != nil && !l.opaque() }

// A Stop says why a log ends where it ends.
type Stop string

// The ends of a log. The server does not tell them apart.
const (
	StopNone      Stop = ""            // the log was not read
	StopZero      Stop = "no record"   // a byte that begins no mini-transaction
	StopSequence  Stop = "old records" // the sequence bit or block number is that of another lap
	StopSum       Stop = "checksum"    // of a mini-transaction or block
	StopShape     Stop = "no end"      // records without an end
	StopLap       Stop = "full"        // the whole ring was read
	StopBlock     Stop = "last block"  // a block that is not full
	StopEncrypted Stop = "encrypted"   // a block whose content takes a key
)

// readLog reads the headers of a redo log. The log is the files in the order
// ib_logfile0, ib_logfile1, the #ib_redo files, or those of an archive.
func readLog(files []File) (l Log, g ring, problem *parse.Damage, message string, err error) {
	switch {
	case len(files) == 0:
		return l, g, nil, "", nil
	case IsArchivedLog(files[0].Name):
		return readArchive(files)
	}
	return readHeaders(files)
}

// readHeaders is readLog for the formats whose first file states them.
func readHeaders(files []File) (l Log, g ring, problem *parse.Damage, message string, err error) {
	f := files[0]
	l = Log{File: f.Name, Files: len(files)}
	if f.Size == 0 {
		return l, g, &parse.Damage{Span: parse.Span{File: f.Name, Field: "redo"}, Kind: parse.Truncated, Want: "a redo log", Got: "0 bytes"}, "", nil
	}
	head := make([]byte, min(f.Size, physFirst))
	if err := readFull(f, head, 0); err != nil {
		return l, g, nil, "", err
	}
	if len(head) >= blockSize {
		l.Number = binary.BigEndian.Uint32(head[headerFormat:])
		l.First = binary.BigEndian.Uint64(head[headerLSN:])
		l.Creator = text(head[headerMaker:headerMakerN])
		l.identify(head)
	}
	if f.Name == CopiedLog {
		g, problem = l.copied(f, head)
		return l, g, problem, "", nil
	}
	// The backup of an idle server before 10.8 has only a few blocks, and --prepare accepts that (measured with MariaDB 10.5).
	isShortBackup := l.version.framing == grouped && strings.HasPrefix(l.Creator, "Backup ") && f.Size >= blockFirst+blockSize
	if f.Size < minPhysLog && !isShortBackup {
		message = fmt.Sprintf("InnoDB: File ./%s is too small", f.Name)
		if l.Format == Format108 || len(head) < blockFirst {
			return l, g, &parse.Damage{Span: parse.Span{File: f.Name, Length: f.Size, Field: "redo"}, Kind: parse.Truncated,
				Want: fmt.Sprintf("%d bytes", minPhysLog), Got: fmt.Sprintf("%d", f.Size)}, message, nil
		}
	}
	if l.Format == Format105 {
		files = files[:1] // a second one is left from before
	}
	for _, g := range files[1:] {
		if g.Size != f.Size && l.version.framing != numbered {
			message = fmt.Sprintf("InnoDB: Log file ./%s is of different size %d bytes than other log files %d bytes!", g.Name, g.Size, f.Size)
		}
	}
	problem, late := l.check(head)
	if message == "" {
		message = late
	}
	if problem != nil {
		return l, g, problem, message, nil
	}
	switch l.version.framing {
	case unframed:
		g, problem, late = l.physical(f, head)
	case folded:
		problem, late, err = l.oldBlocks(files, head)
	case grouped:
		g, problem, late = l.group(files, head)
	case numbered:
		g, problem, late, err = l.numbered(files)
	}
	if problem == nil && g.length > 0 && (l.CheckpointEnd-l.Checkpoint > g.length || l.Checkpoint > math.MaxInt64) {
		problem = &parse.Damage{Span: parse.Span{File: l.File, Field: "redo.checkpoint.end-lsn"}, Kind: parse.BadValue,
			Want: fmt.Sprintf("at most %d bytes after %d", g.length, l.Checkpoint), Got: fmt.Sprint(l.CheckpointEnd)}
	}
	if message == "" {
		message = late
	}
	return l, g, problem, message, err
}

// identify finds the format by its number.
func (l *Log) identify(head []byte) {
	l.Format = FormatUnknown
	for _, v := range versions {
		switch {
		case v.framing == unframed && v.number == l.Number:
			l.Encrypted = v.Format == Format11Encrypted || binary.BigEndian.Uint32(head[headerMakerN:]) != 0
			if v.Format == Format11Encrypted {
				l.message, l.nonce = head[headerMakerN+8:][:16], head[headerMakerN+24:][:4]
			}
		case v.framing != unframed && v.number == l.Number&^flagEncrypted:
			l.Encrypted = l.Number&flagEncrypted != 0
		default:
			continue
		}
		l.Format, l.version = v.Format, v
		return
	}
}

// check looks at the header block in the order in which
// recv_sys_t::find_checkpoint does (MariaDB storage/innobase/log/log0recv.cc).
func (l *Log) check(head []byte) (*parse.Damage, string) {
	if l.version.framing == folded {
		return nil, "" // had no checksum
	}
	want, got := crc(head[:headerSum]), binary.BigEndian.Uint32(head[headerSum:])
	if want != got {
		return &parse.Damage{Span: parse.Span{File: l.File, Offset: headerSum, Length: 4, Field: "redo.header.crc32c"}, Kind: parse.BadChecksum,
			Want: fmt.Sprintf("%08x", want), Got: fmt.Sprintf("%08x", got)}, "InnoDB: Invalid log header checksum"
	}
	if l.Format == FormatUnknown {
		return &parse.Damage{Span: parse.Span{File: l.File, Length: 4, Field: "redo.header.format"}, Kind: parse.NewVersion, // the checksum is right
			Want: "a known format", Got: fmt.Sprintf("%#08x", l.Number)}, ""
	}
	if l.version.framing != unframed {
		return nil, ""
	}
	if l.Files != 1 {
		return nil, "InnoDB: Expecting only ib_logfile0"
	}
	if pad := binary.BigEndian.Uint32(head[headerPad:]); pad != 0 || l.First < physFirst {
		return &parse.Damage{Span: parse.Span{File: l.File, Offset: headerPad, Length: 12, Field: "redo.header.first-lsn"}, Kind: parse.BadValue,
				Want: fmt.Sprintf("0 and at least %d", physFirst), Got: fmt.Sprintf("%d and %d", pad, l.First)},
			fmt.Sprintf("InnoDB: Invalid ib_logfile0 header block; the log was created with %s.", l.Creator)
	}
	return nil, ""
}

// physical finds the checkpoint of a log of MariaDB 10.8 and later.
func (l *Log) physical(f File, head []byte) (ring, *parse.Damage, string) {
	found := false
	for _, at := range []int{physBlock1, physBlock2} {
		b := head[at : at+64]
		lsn, end := binary.BigEndian.Uint64(b), binary.BigEndian.Uint64(b[8:])
		if lsn < l.First || end < lsn || !parse.IsZero(b[16:60]) || crc(b[:60]) != binary.BigEndian.Uint32(b[60:]) {
			continue
		}
		if lsn >= l.Checkpoint {
			l.Checkpoint, l.CheckpointEnd, found = lsn, end, true
		}
	}
	if !found {
		d, message := l.noCheckpoint(physBlock1, physBlock2)
		return ring{}, d, message
	}
	return newRing(l.First, extent{f, physFirst, uint64(f.Size - physFirst)}), nil, ""
}

func (l *Log) noCheckpoint(first, second int64) (*parse.Damage, string) {
	return &parse.Damage{Span: parse.Span{File: l.File, Offset: first, Length: second + 64 - first, Field: "redo.checkpoint"},
			Kind: parse.BadValue, Want: "a checkpoint with a valid checksum", Got: "none"},
		fmt.Sprintf("InnoDB: No valid checkpoint was found; the log was created with %s.", l.Creator)
}

// text returns what is before the first NUL byte.
func text(b []byte) string {
	if i := bytes.IndexByte(b, 0); i >= 0 {
		b = b[:i]
	}
	return string(b)
}
