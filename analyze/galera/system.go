// Package galera judges data directories of MariaDB and Percona XtraDB
// Cluster nodes that replicate with Galera, and of their arbitrators.
//
// The names of its files begin with their room. node is one directory: what
// was read, where it ends, how a start goes. cluster compares several of them.
// check detects one fault each, plan offers recoveries. system.go, judge.go,
// difference.go and excerpt.go are what other packages see.
package galera

import (
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/innodb"
)

// System is the Galera family.
type System struct{}

// Name returns "galera".
func (System) Name() string { return "galera" }

// Units returns how Galera counts.
func (System) Units() analyze.Units {
	return analyze.Units{Entry: "transaction", Seqnos: true, Bootstrap: true, Recovery: analyze.RecoveryTraits{SparesServing: true, MayBeAutomatic: true}}
}

// Servers returns nil: the files tell the release.
func (System) Servers() []string { return nil }

// Find returns the data directories of servers and arbitrators. What cannot be
// listed is left out here and reported by whoever reads it; the error is for the
// root.
func (System) Find(fsys fs.FS) ([]analyze.Candidate, error) {
	out := []analyze.Candidate{}
	err := analyze.Directories(fsys, func(name string, l analyze.Listing) bool {
		if foreign(l) {
			return false
		}
		c, ok := candidate(l)
		if !ok && l.File("ibdata1") && l.File("mysql.ibd") && innodb.InGroup(fsys, path.Join(name, "ibdata1")) {
			c, ok = analyze.Candidate{Product: percona, Layout: layoutServer}, true // its state files are gone
		}
		if !ok && isEmptiedJoiner(fsys, name, l) {
			c, ok = analyze.Candidate{Product: mariaDB, Layout: layoutServer}, true
		}
		if ok {
			c.Dir, c.Data = hostRoot(fsys, name)
			out = append(out, c)
		}
		return !ok
	})
	analyze.Separate(out)
	return out, err
}

// FindEmpty recognizes the empty data directory of a member, which has the option files of its host beside it.
func (System) FindEmpty(fsys fs.FS) (analyze.Candidate, bool) { return configuredMember(fsys, ".") }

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
	product := mariaDB
	if mysql8 || l.File("wsrep_cert.pem") {
		product = percona
	}
	isXtraBackup := l.File(innodb.CopiedLog) || l.File("xtrabackup_checkpoints") && l.File("mysql.ibd")
	switch {
	case l.File("ibdata1") && isXtraBackup && !l.File("auto.cnf", "aria_log_control"):
		return analyze.Candidate{Product: percona, Layout: layoutServer}, true
	case l.File("ibdata1") && server && !mysql8, state && (server || l.File("ibdata1")): // PXC always has a state file
		return analyze.Candidate{Product: product, Layout: layoutServer}, true
	case l.File("gvwstate.dat", "gvwstate.dat.tmp") && !l.File("grastate.dat", "galera.cache"), garbd(l):
		return analyze.Candidate{Product: "garbd", Layout: layoutArbitrator}, true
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
		if e.Type().IsRegular() && strings.HasSuffix(name, ".log") {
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
	if dir, base := path.Split(name); strings.HasSuffix("/"+dir, "/var/lib/") && asideName.MatchString(base) {
		return path.Clean("./" + strings.TrimSuffix(dir, "var/lib/")), "var/lib/" + base
	}
	for _, volumes := range []string{"var/lib/docker/volumes", "var/lib/containers/storage/volumes"} {
		if i := strings.LastIndex("/"+name, "/"+volumes+kollaVolume); i >= 0 {
			if root := path.Clean("./" + name[:i]); analyze.List(fsys, path.Join(root, "etc")).Dir("kolla") {
				return root, volumes + kollaVolume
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

// Open begins to read a node.
func (System) Open(name string, dir fs.FS, c analyze.Candidate, o analyze.Options) (analyze.Reading, error) {
	r := &reading{name: name, dir: dir, candidate: c, options: o, layout: readLayout(dir, c.Data, c.Product), logs: map[string]journal{}}
	if o.Deep {
		r.layout.findRemote(dir)
	}
	return r, nil
}

// Parts implements analyze.Scattered.
func (System) Parts(host fs.FS, data string) []string {
	listing := analyze.List(host, data)
	c, ok := candidate(listing)
	if !ok {
		c, ok = configuredMember(host, data)
	}
	if foreign(listing) || !ok {
		return nil
	}
	m := &model{FS: host, Data: data, Tree: analyze.Tree{Dirs: map[string]bool{}}}
	m.Layout = readLayout(host, data, c.Product)
	home := m.Layout.hostData()
	if to, err := fs.ReadLink(host, strings.TrimPrefix(home, "/")); err == nil {
		home = path.Join(path.Dir(home), to)
		if path.IsAbs(to) {
			home = path.Clean(to)
		}
	}
	markers := recovery.Markers(host, data)
	if slices.Contains(markers, recovery.KollaOptions) && strings.HasSuffix(data, kollaVolume) || recovery.IsBindMounted(host, data) {
		return markers // its options name paths in the container
	}
	if home != "/"+data {
		return nil // a copy, or the directory of another server
	}
	_ = fs.WalkDir(host, data, func(name string, e fs.DirEntry, err error) error { // what cannot be listed is reported later
		if err == nil && e.IsDir() {
			m.Dirs[name] = true
		}
		return nil
	})
	m.linkPlaces()
	out := slices.Concat(m.Layout.Options, markers)
	if file := m.Layout.certificateFile(host); strings.HasPrefix(file, "etc/") {
		out = append(out, file)
	}
	for _, p := range m.Layout.Places {
		if "/"+p.Given == p.Path { // and not something of a similar name
			out = append(out, p.Given)
		}
	}
	return out
}

// ConfiguredDirectory implements analyze.Configurable.
func (System) ConfiguredDirectory(machine fs.FS) (dir, product string) {
	l := readLayout(machine, "var/lib/mysql", mariaDB)
	switch {
	case len(l.Server.ClusterAddress.V.Members) == 0:
		return "", ""
	case !l.Server.WsrepOn.Set: // MariaDB replicates only with it
		return l.hostData(), percona
	}
	return l.hostData(), mariaDB
}
