package ondisk

import (
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/logs/loghistory"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
	"github.com/lastwrite/lastwrite/parse/mysql/serverstart"
)

// AsideName matches what people and scripts call a data directory that they moved
// out of the way before they tried something: mysql.old, mysql-backup,
// mysql.before-recovery.~1~.
var AsideName = regexp.MustCompile(`^(mysql|mariadb)[._-]?(old|orig|bak|back|save|broken|corrupt|crash|bad|copy|before|prev|aside|20\d\d)`)

// ConfiguredMember returns the candidate for a directory without files, if the option files make
// its server a member of a cluster.
func ConfiguredMember(fsys fs.FS, data string) (analyze.Candidate, bool) {
	entries, err := fs.ReadDir(fsys, data)
	hasFiles := slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return !e.IsDir() })
	if err != nil || hasFiles && !isEmptiedByRestore(fsys, data, entries) {
		return analyze.Candidate{}, false
	}
	c, server := analyze.Candidate{Product: MariaDB, Layout: layoutServer, Dir: ".", Data: "."}, ReadLayout(fsys, data, MariaDB).Server
	if !server.WsrepOn.Set { // MariaDB replicates only with it
		c.Product = Percona
	}
	return c, len(server.ClusterAddress.V.Members) > 0
}

// Find returns the data directories of servers and arbitrators. What cannot be
// listed is left out here and reported by whoever reads it; the error is for the
// root.
func Find(fsys fs.FS) ([]analyze.Candidate, error) {
	out := []analyze.Candidate{}
	err := analyze.Directories(fsys, func(name string, l analyze.Listing) bool {
		if foreign(l) {
			return false
		}
		c, ok := candidate(l)
		if !ok && l.File("ibdata1") && l.File("mysql.ibd") && innodb.InGroup(fsys, path.Join(name, "ibdata1")) {
			c, ok = analyze.Candidate{Product: Percona, Layout: layoutServer}, true // its state files are gone
		}
		if !ok {
			c, ok = plainServer(fsys, name, l)
		}
		if !ok && isEmptiedJoiner(fsys, name, l) {
			c, ok = analyze.Candidate{Product: MariaDB, Layout: layoutServer}, true
		}
		if ok {
			c.Dir, c.Data = hostRoot(fsys, name)
			out = append(out, c)
		}
		return !ok
	})
	placeInHostCopies(fsys, out)
	analyze.Separate(out)
	return out, err
}

// plainServer recognizes the data directory of MariaDB, or of MySQL before 8.0, by its system tables.
// It needs neither Galera's files nor InnoDB's, which may be what is missing.
func plainServer(fsys fs.FS, dir string, l analyze.Listing) (analyze.Candidate, bool) {
	isBackup := l.File("backup-my.cnf", "xtrabackup_checkpoints", "mariadb_backup_checkpoints")
	if isBackup || !l.Dir("mysql") || l.File("mysql.ibd") {
		return analyze.Candidate{}, false
	}

	switch {
	case l.File("aria_log_control"):
		return analyze.Candidate{Product: MariaDB, Layout: layoutServer}, true
	case l.File("auto.cnf") && analyze.List(fsys, path.Join(dir, "mysql")).File("user.frm", "db.frm"):
		return analyze.Candidate{Product: Percona, Layout: layoutServer}, true
	}
	return analyze.Candidate{}, false
}

// isEmptiedJoiner reports whether a server started on an empty directory and received no SST.
// It leaves its cache, and a grastate.dat that is empty or names no history.
func isEmptiedJoiner(fsys fs.FS, dir string, l analyze.Listing) bool {
	if !l.File("galera.cache") {
		return false
	}
	name := path.Join(dir, "grastate.dat")
	text, size, err := readSmall(fsys, name)
	return err == nil && (size == 0 || l.Dir(".sst") && galera.ParseState(name, text, size).UUID.IsZero())
}

// foreign reports whether the directory belongs to a server of another family
// that has files of the same names: Manticore keeps grastate.dat, gvwstate.dat
// and galera.cache in its data directory and below it, WeSQL is a MySQL with
// an engine and a log of its own.
func foreign(l analyze.Listing) bool {
	return l.File("manticore.json", "consensus_log.index") || l.Dir("smartengine", ".smartengine", "xengine", ".xengine")
}

// candidate tells whether the directory is a server's or an arbitrator's.
func candidate(l analyze.Listing) (analyze.Candidate, bool) {
	state := l.File("grastate.dat", "gvwstate.dat", "gvwstate.dat.tmp", "galera.cache")
	server := l.File("ib_logfile0", "undo001", "aria_log_control", "ib_buffer_pool", "auto.cnf", "mysql_upgrade_info", "sst_in_progress") || l.Dir("mysql", "#innodb_redo")
	mysql8 := l.File("mysql.ibd", "auto.cnf") || l.Dir("#innodb_redo")
	product := MariaDB
	if mysql8 || l.File("wsrep_cert.pem") {
		product = Percona
	}
	isXtraBackup := l.File(innodb.CopiedLog) || l.File("xtrabackup_checkpoints") && l.File("mysql.ibd")
	switch {
	case l.File("ibdata1") && isXtraBackup && !l.File("auto.cnf", "aria_log_control"):
		return analyze.Candidate{Product: Percona, Layout: layoutServer}, true
	case l.File("ibdata1") && server && !mysql8, state && (server || l.File("ibdata1")): // PXC always has a state file
		return analyze.Candidate{Product: product, Layout: layoutServer}, true
	case l.File("gvwstate.dat", "gvwstate.dat.tmp") && !l.File("grastate.dat", "galera.cache"), garbd(l):
		return analyze.Candidate{Product: "garbd", Layout: LayoutArbitrator}, true
	}
	return analyze.Candidate{}, false
}

// garbd reports whether the directory holds an arbitrator's log.
func garbd(l analyze.Listing) bool {
	for _, e := range l.From("garb") {
		name := e.Name()
		if !strings.HasPrefix(name, "garb") {
			break
		}
		if e.Type().IsRegular() && strings.HasSuffix(loghistory.Stem(name), ".log") {
			return !l.File("grastate.dat", "galera.cache", "ibdata1")
		}
	}
	return false
}

// hostRoot splits the path of a data directory into the root of its host and
// the rest: the tree of a host has var/lib/mysql and etc/mysql beside each
// other, other copies have an option file beside the data directory.
func hostRoot(fsys fs.FS, name string) (root, data string) {
	for _, tail := range []string{"var/lib/mysql", "var/lib/mariadb", "var/lib/garbd", "var/lib/percona-xtradb-cluster"} {
		if name == tail {
			return ".", tail
		}
		if front, ok := strings.CutSuffix(name, "/"+tail); ok {
			return front, tail
		}
	}
	if dir, base := path.Split(name); strings.HasSuffix("/"+dir, "/var/lib/") && AsideName.MatchString(base) {
		return path.Clean("./" + strings.TrimSuffix(dir, "var/lib/")), "var/lib/" + base
	}
	for _, volumes := range []string{"var/lib/docker/volumes", "var/lib/containers/storage/volumes"} {
		if i := strings.LastIndex("/"+name, "/"+volumes+KollaVolume); i >= 0 {
			if root := path.Clean("./" + name[:i]); analyze.List(fsys, path.Join(root, "etc")).Dir("kolla") {
				return root, volumes + KollaVolume
			}
		}
	}
	if name == "." || recovery.IsBindMounted(fsys, name) {
		return ".", name
	}
	beside := analyze.List(fsys, path.Dir(name))
	options := beside.File("my.cnf", "mysqld.cnf", "server.cnf", "my.ini") || beside.Dir("etc", "conf.d")
	operator := path.Base(name) == "storage" && beside.Dir("galera") // mariadb-operator
	if options || operator {
		return path.Dir(name), path.Base(name)
	}
	return name, "."
}

// NewReading begins to read a node.
func NewReading(name string, dir fs.FS, c analyze.Candidate, o analyze.Options) *Reading {
	r := &Reading{name: name, dir: dir, candidate: c, options: o, layout: readLayout(dir, c.Data, c.Product, "", path.Join(c.Path, c.Data))}
	if c.Instance != "" && r.layout.Instance == "" { // the copy has several servers, so this one is read without its options
		r.layout.PossibleInstances = []string{c.Instance}
	}
	if o.Deep {
		r.layout.findRemote(dir)
	}
	return r
}

// Parts returns the paths on a host that belong to the server of a data directory.
func Parts(host fs.FS, data string) []string {
	listing := analyze.List(host, data)
	c, ok := candidate(listing)
	if !ok {
		c, ok = ConfiguredMember(host, data)
	}
	if foreign(listing) || !ok {
		return nil
	}
	m := NewReader(&Directory{Data: data, Tree: analyze.Tree{Dirs: map[string]bool{}}}, host)
	m.Layout = ReadLayout(host, data, c.Product)
	home := "/" + serverstart.FollowLinks(host, m.Layout.HostData())
	markers := recovery.Markers(host, data)
	if slices.Contains(markers, recovery.KollaOptions) && strings.HasSuffix(data, KollaVolume) || recovery.IsBindMounted(host, data) {
		return markers // its options name paths in the container
	}
	if home != "/"+strings.TrimSuffix(data, analyze.Aside) {
		return nil // a copy, or the directory of another server
	}
	_ = fs.WalkDir(host, data, func(name string, e fs.DirEntry, err error) error { // what cannot be listed is reported later
		if err == nil && e.IsDir() {
			m.Dirs[name] = true
		}
		return nil
	})
	m.linkPlaces()
	out := slices.Concat(m.Layout.Options, m.Layout.CommandFiles, markers, restoreMarkers(host, data))
	if file := m.Layout.certificateFile(host); strings.HasPrefix(file, "etc/") {
		out = append(out, file)
	}
	for _, p := range m.Layout.Places {
		if "/"+p.Given == p.Path { // and not something of a similar name
			out = append(out, p.Given)
		}
	}
	return lists.Distinct(out, path.Clean)
}

// ConfiguredDirectory returns the data directory of the member that the files of a machine describe, "" if there is none.
func ConfiguredDirectory(machine fs.FS) (dir, product string) {
	l := ReadLayout(machine, "var/lib/mysql", MariaDB)
	switch {
	case len(l.Server.ClusterAddress.V.Members) == 0 && !slices.Contains(l.CommandFiles, serverstart.CIB): // the agent has the address
		return "", ""
	case !l.Server.WsrepOn.Set: // MariaDB replicates only with it
		return l.HostData(), Percona
	}
	return l.HostData(), MariaDB
}

// IsUnused reports whether a data directory of a host is as a MariaDB package installs it: without a table of an application,
// state files, binary logs, or options for a cluster.
func IsUnused(host fs.FS, data string) bool {
	l := analyze.List(host, data)
	if !l.File("aria_log_control") || !l.Dir("mysql") || l.File("grastate.dat", "gvwstate.dat", "galera.cache", "master.info") {
		return false
	}
	for _, e := range l {
		switch name := e.Name(); {
		case e.Type().IsRegular() && path.Ext(name) != ".index", isSystemDatabase(name), path.Ext(name) == ".sock":
		case name != "test":
			return false
		default:
			files, err := fs.ReadDir(host, path.Join(data, name))
			if err != nil || slices.ContainsFunc(files, func(f fs.DirEntry) bool { return f.Name() != "db.opt" }) {
				return false
			}
		}
	}
	return !ReadLayout(host, data, MariaDB).Server.ClusterAddress.Set
}
