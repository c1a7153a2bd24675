package ondisk

import (
	"io"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
	"github.com/lastwrite/lastwrite/parse/wesql"
)

// The layouts of candidates.
const (
	LayoutServer = "server"      // a data directory with raft parts
	LayoutStore  = "objectstore" // one branch of an object store
	LayoutPlain  = "plain"       // a MySQL 8.0 data directory without raft parts
)

func Depth(name string) int {
	if name == "." {
		return 0
	}
	return strings.Count(name, "/") + 1
}

// LayoutOf tells what a directory is, "" if it is nothing of this family.
func LayoutOf(fsys fs.FS, name string, l analyze.Listing) string {
	if l.File("grastate.dat", "gvwstate.dat", "galera.cache", "wsrep_cert.pem", "aria_log_control", "manticore.json") {
		return ""
	}
	if isStore(fsys, name, l) {
		return LayoutStore
	}
	if name != "." && path.Base(name) == "smartengine" {
		return ""
	}
	mysql8 := l.File("mysql.ibd") && (l.Dir("mysql", "#innodb_redo") || l.File("auto.cnf", "ibdata1"))
	isBackup := l.File("xtrabackup_checkpoints", "xtrabackup_logfile") && !l.File("auto.cnf")
	isMySQL := mysql8 || hasMySQL8Schema(fsys, name, l)
	plain := isMySQL && !isBackup && l.Dir("mysql", "#innodb_redo")
	switch {
	case l.Dir("smartengine") && (mysql8 || l.File("auto.cnf", "ibdata1", "my.cnf")), LogIndex(fsys, name, l) != "":
		return LayoutServer
	case plain && !mayBeMember(fsys, name, l) && !innodb.InGroup(fsys, path.Join(name, "ibdata1")):
		return LayoutPlain
	}
	return ""
}

// hasMySQL8Schema recognizes a directory of MySQL 8 without its data dictionary. Only that release
// describes the tables of the mysql schema in .sdi files.
func hasMySQL8Schema(fsys fs.FS, name string, l analyze.Listing) bool {
	if !l.File("auto.cnf") || !l.Dir("mysql") {
		return false
	}

	isDefinition := func(e fs.DirEntry) bool { return path.Ext(e.Name()) == ".sdi" }
	hasOwnDirectory := l.Dir("#innodb_redo", "#innodb_temp")
	return hasOwnDirectory || slices.ContainsFunc(analyze.List(fsys, path.Join(name, "mysql")), isDefinition)
}

// mayBeMember reports whether a MySQL server without raft parts has the relay log of Group Replication, or only logs whose kind
// cannot be read, which may be consensus logs.
func mayBeMember(fsys fs.FS, name string, l analyze.Listing) bool {
	logs := lists.Where(l, func(e fs.DirEntry) bool { _, number := binlog.SplitName(e.Name()); return number > 0 })
	if slices.ContainsFunc(logs, func(e fs.DirEntry) bool { return strings.Contains(e.Name(), "group_replication_") }) {
		return true
	}

	logs = slices.DeleteFunc(logs, func(e fs.DirEntry) bool { return isRelayLog(e.Name()) })
	return len(logs) > 0 && !slices.ContainsFunc(logs, func(e fs.DirEntry) bool { return headOfLog(fsys, path.Join(name, e.Name())).Format })
}

func isRelayLog(file string) bool {
	base, number := binlog.SplitName(path.Base(file))
	return number > 0 && strings.Contains(base, "relay")
}

// HasRelayLog reports whether a server is a replica, or was one: RESET REPLICA ALL leaves such a file.
func (m *Model) HasRelayLog() bool { return slices.ContainsFunc(m.Below(m.Data), isRelayLog) }

// isStore reports whether a directory is a branch of an object store.
func isStore(fsys fs.FS, name string, l analyze.Listing) bool {
	archived := func(e fs.DirEntry) bool { _, ok := wesql.ParseIndexName(e.Name()); return ok }
	switch {
	case l.Dir("binlog") && slices.ContainsFunc(analyze.List(fsys, path.Join(name, "binlog")), archived):
		return true
	case l.Dir("snapshot") && currentSnapshotIndex(fsys, name) != "":
		return true
	}
	return l.File("data.lock") && l.Dir("cluster_mgmt", "binlog", "snapshot")
}

// LogIndex returns the path of the index of a consensus log in a directory, ""
// if there is none. Where no index is left, one that would belong to the log
// files is returned.
func LogIndex(fsys fs.FS, name string, l analyze.Listing) string {
	var bases []string
	for _, e := range l {
		n := e.Name()
		base, number := binlog.SplitName(n)
		if number > 0 && e.Type().IsRegular() && !slices.Contains(bases, base) && mayBeConsensusLog(headOfLog(fsys, path.Join(name, n)), l) {
			bases = append(bases, base)
		}
	}
	if len(bases) == 0 {
		return ""
	}
	slices.Sort(bases)
	for _, b := range bases {
		if l.File(b + ".index") {
			return path.Join(name, b+".index")
		}
	}
	return path.Join(name, bases[0]+".index")
}

// mayBeConsensusLog also accepts a log whose format is too new to show its kind, unless it is beside the tables of a plain server.
func mayBeConsensusLog(head *wesql.Log, beside analyze.Listing) bool {
	isPlain := beside.Dir("mysql") && !beside.Dir("smartengine")
	return head.Consensus() || !isPlain && slices.ContainsFunc(head.Damage, parse.Damage.IsNewer)
}

// headOfLog reads the first events of a file. The result is empty if it cannot be read.
func headOfLog(fsys fs.FS, name string) *wesql.Log {
	in, err := fsys.Open(name)
	if err != nil {
		return &wesql.Log{}
	}
	defer in.Close()
	head := make([]byte, 1024)
	n, _ := io.ReadFull(in, head)
	l, err := wesql.ReadLog(strings.NewReader(string(head[:n])), nil, name, int64(n), wesql.Options{})
	if err != nil {
		return &wesql.Log{}
	}
	return l
}

// HostRoot splits the path of a data directory into the root of its host and
// the rest.
func HostRoot(fsys fs.FS, name string) (root, data string) {
	for _, tail := range []string{"var/lib/mysql", "var/lib/wesql"} {
		if name == tail {
			return ".", tail
		}
		if front, ok := strings.CutSuffix(name, "/"+tail); ok {
			return front, tail
		}
	}
	if name != "." {
		l := analyze.List(fsys, path.Dir(name))
		if l.File("my.cnf") || l.Dir("etc") {
			return path.Dir(name), path.Base(name)
		}
	}
	for root = name; root != "."; { // an option file that names the directory shows the root
		root = path.Dir(root)
		data = strings.TrimPrefix(name, root+"/")
		host, err := fs.Sub(fsys, root)
		if err != nil || !analyze.List(fsys, root).Dir("etc") {
			continue
		}
		m := &Model{FS: host, Data: "etc"}
		if m.Configure(); path.Clean(m.Conf.DataDir.V) == "/"+data {
			return root, data
		}
	}
	return name, "."
}

// NamesDataDirectory reports whether the options of the server, or the index of its log, have the path of its data.
func (m *Model) NamesDataDirectory() bool { return path.IsAbs(m.Conf.DataDir.V) || m.volume() != "" }

// MissingSystemFiles returns the absent files without which no MySQL opens the directory.
func (m *Model) MissingSystemFiles() (missing []string) {
	if !m.HasFile("mysql.ibd") {
		missing = append(missing, "mysql.ibd")
	}

	// An option can give the system tablespace another name and place.
	if !m.HasFile("ibdata1") && !m.HasFile("ibdata") && len(m.Conf.DataFilePath.V) == 0 {
		missing = append(missing, "ibdata1")
	}
	return missing
}
