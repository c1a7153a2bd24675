package ondisk

import (
	"bytes"
	"cmp"
	"fmt"
	"io/fs"
	"path"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
)

// An Obstacle is a file that ends every start although InnoDB is sound. File
// systems leave small files empty or full of zeros when the power goes.
type Obstacle struct {
	Error   string // the server's own words, hangs if it says nothing
	At      parse.Span
	Quote   string
	Without []string // files without which the server starts; nil if that does not help
	Like    string   // a file with the owner that this one has to get, "" if that does not help
	Tree    bool     `json:",omitempty"` // and so does everything else in the data directory
	Index   string   // of the binary log, whose last line has to go as well
	From    string   // where the file lies that the server misses
	Option  string   `json:",omitempty"` // what the option file has to say instead, "name = value", or a name to take out
	Absent  bool     `json:",omitempty"` // the file is not there, and neither is another copy of it

	ReadOnly  bool `json:",omitempty"` // the mode denies its owner the access
	Conflict  bool `json:",omitempty"` // it is an innodb.Conflict
	Discarded bool `json:",omitempty"` // as in innodb.Conflict
	Unrenamed bool `json:",omitempty"` // likewise
	Copied    bool `json:",omitempty"` // MySQL 8 finds a tablespace twice; Without has the copies

	// AllFiles: every file has this owner or mode, as in many copies. It is an obstacle only on the server's own host.
	AllFiles bool `json:",omitempty"`
}

// OfBinlog reports whether the newest binary log cannot be read, which decides
// about transactions that were prepared when the server died.
func (o Obstacle) OfBinlog() bool { return o.Index != "" || o.Absent && len(o.Without) > 0 }

// An ObstacleKind selects the check that describes an obstacle.
type ObstacleKind int

// The kinds of obstacles.
const (
	StartupFile ObstacleKind = iota // damaged or missing
	WrongOwner
	MovedFile
	WrongOption
	WrongMode
	ConflictingFile
	CopiedTablespace
)

// Kind returns which check describes the obstacle.
func (o Obstacle) Kind() ObstacleKind {
	switch {
	case o.ReadOnly:
		return WrongMode
	case o.Copied:
		return CopiedTablespace
	case o.Conflict:
		return ConflictingFile
	case o.Like != "" || o.Tree:
		return WrongOwner
	case o.From != "":
		return MovedFile
	case o.Option != "":
		return WrongOption
	}
	return StartupFile
}

// FindObstacles looks at the beginnings of the files that a start needs beside
// InnoDB, in the order in which the server opens them.
func (m *Reader) FindObstacles() {
	add := func(name, quote, err string, without ...string) {
		m.Obstacles = append(m.Obstacles, Obstacle{Error: err, At: parse.Span{File: name}, Quote: quote, Without: without})
	}
	head := func(name string) (b []byte, size int64, quote string, there bool) {
		b, size, err := readSmall(m.FS, name)
		quote = fmt.Sprintf("%d bytes", size)
		if size > 0 {
			quote += fmt.Sprintf(", starting with % x", b[:min(len(b), 4)])
		}
		return b, size, quote, err == nil
	}
	// The log of Aria and what says where it ends: the server makes both again.
	aria := lists.Map(lists.Where(m.FilesIn(m.Data), func(name string) bool { return name == ariaControl || ariaLogFile.MatchString(name) }), m.Layout.DataFile)
	for _, name := range aria {
		b, size, quote, ok := head(name)
		switch control := path.Base(name) == "aria_log_control"; {
		case !ok:
		case control && size < ariaControlSize:
			add(name, quote, "Got error 'Size of control file is smaller than expected' when trying to use aria control file", aria...)
		case control && !bytes.HasPrefix(b, []byte{0xfe, 0xfe, 0x0c}):
			add(name, quote, "Got error 'Missing valid id at start of file. File is not a valid aria control file' when trying to use aria control file", aria...)
		case !control && size == 0:
			add(name, quote, SilentHang, aria...)
		case !control && (!bytes.HasPrefix(b, []byte{0xfe, 0xfe, 0x0b}) || m.endsBeforeCheckpoint(name)):
			add(name, quote, "Aria engine: log initialization failed", aria...)
		}
	}
	name := m.Layout.DataFile(path.Base(cmp.Or(m.Layout.Server.LogTC.V, "tc.log")))
	if b, size, quote, ok := head(name); ok && !m.writesBinlog() { // with a binary log that one is the coordinator
		switch {
		case size == 0 || size%coordinatorPage != 0:
			add(name, quote, "Can't init tc log", name)
		case !bytes.HasPrefix(b, []byte{0xfe, 0x23, 0x05, 0x74}):
			add(name, quote, "Bad magic header in tc log", name)
		}
	}
	m.findRefusedOption()
	m.findBrokenBinlog()
	m.findDeniedFiles()
	m.findLostPrivileges()
	const locked = "Fatal error: Can't open and lock privilege tables: "
	for _, table := range []string{"global_priv", "user", "db", "proxies_priv", "roles_mapping"} { // without others it starts (measured with 10.11)
		for _, end := range []string{".frm", ".MAI", ".MYI"} { // definition, index of Aria, index of MyISAM
			name := m.Layout.DataFile("mysql/" + table + end)
			switch b, _, quote, ok := head(name); {
			case !ok || bytes.HasPrefix(b, []byte{0xfe, 0xfe}):
			case end != ".frm":
				add(name, quote, fmt.Sprintf(locked+"Incorrect file format '%s'", table))
			case !bytes.HasPrefix(b, []byte{0xfe, 0x01}) && !bytes.HasPrefix(b, []byte("TYPE=VIEW")):
				add(name, quote, fmt.Sprintf(locked+"Incorrect information in file: './mysql/%s.frm'", table))
			}
		}
	}
}

// writesBinlog reports whether the binary log is on. Its index stays behind when log_bin is removed from the options.
func (m *Reader) writesBinlog() bool {
	isComplete := m.Layout.resolveStart(m.FS).IsComplete
	return m.BinlogIndex() != "" && (m.Layout.Server.LogBin.Set || !isComplete)
}

// newestBinlog returns the path of the last file in an index, and its name there; "" if it is unknown.
func (m *Reader) newestBinlog(index string) (name, listed string) {
	text, err := fs.ReadFile(m.FS, cmp.Or(index, "."))
	if err != nil {
		return "", ""
	}
	list := binlog.ParseIndex(index, text)
	last, ok := list.Last()
	if !ok {
		return "", ""
	}
	dir := m.Layout.Binlog
	if last.Absolute() {
		if dir, ok = locate(m.FS, path.Dir(last.Path), m.Data, m.Layout.HostData(), m.Data, true); !ok {
			return "", "" // of a directory that was not given nobody knows
		}
	}
	return path.Join(dir, last.Base()), last.Path
}

// findBrokenBinlog looks at the newest binary log, which the server opens at every
// start. A disk that is full when it makes one, or a power loss, leaves it empty.
func (m *Reader) findBrokenBinlog() {
	index := m.BinlogIndex()
	name, listed := m.newestBinlog(index)
	if name == "" {
		return
	}
	if !m.Has(name) {
		m.Obstacles = append(m.Obstacles, AbsentBinlog(m.Directory, name, listed, index))
		return
	}
	in, err := m.FS.Open(name)
	if err != nil {
		return
	}
	defer in.Close()
	info, err := in.Stat()
	if err != nil {
		return
	}
	r := binlog.NewReader(in, name, info.Size(), binlog.Options{})
	if r.Next() || r.Encrypted || r.Err() != nil {
		return
	}
	m.Obstacles = append(m.Obstacles, Obstacle{
		Error: "Can't init tc log", At: parse.Span{File: name}, Quote: fmt.Sprintf("%d bytes", info.Size()), Without: []string{name}, Index: index,
	})
}

const (
	// hangs stands for a start that neither ends nor says why.
	SilentHang = "hangs"
	// ariaControlSize is that of the smallest aria_log_control that a server
	// takes, in bytes (MariaDB/server storage/maria/ma_control_file.c).
	ariaControlSize = 52
	// coordinatorPage divides the size of tc.log (sql/log.cc TC_LOG_MMAP::open).
	coordinatorPage = 4096
)
