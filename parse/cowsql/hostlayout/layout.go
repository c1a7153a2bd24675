package hostlayout

import (
	"io/fs"
	"path"
	"slices"
	"strings"
)

// Products that Detect tells apart.
const (
	Incus        = "incus"
	LXD          = "lxd"
	Microcluster = "microcluster"
	Microcloud   = "microcloud"
	Microceph    = "microceph"
	Microovn     = "microovn"
	K8sd         = "k8sd"
	MicroK8s     = "microk8s"
	K8sDqlite    = "k8s-dqlite"
	Juju         = "juju"
	K3s          = "k3s"
	GoApp        = "go-app"
	Bare         = "bare"
)

// OnMicrocluster reports whether a product is built on microcluster.
func OnMicrocluster(product string) bool {
	return slices.Contains([]string{Microcluster, Microcloud, Microceph, Microovn, K8sd}, product)
}

// Libraries that write a raft directory.
const (
	Cowsql = "cowsql"
	Dqlite = "dqlite"
)

// stateDqlite is the raft directory of k3s (pkg/cluster/dqlite.go, up to release
// 1.19).
const stateDqlite = "state.dqlite"

// A layout is what has been found out about one raft directory.
type layout struct {
	w      *walk
	dir    *directory
	parent *directory // nil above the root
	above  *directory // parent of the parent
	parts  []string   // elements of the directory's path
	found  Found
}

func (w *walk) classify(d *directory) Found {
	l := &layout{w: w, dir: d, found: Found{Root: d.path, Raft: "."}}
	if d.path != "." {
		l.parts = strings.Split(d.path, "/")
		l.parent = w.dirs[path.Dir(d.path)]
		if l.parent.path != "." {
			l.above = w.dirs[path.Dir(l.parent.path)]
		}
	}
	// the most specific row first
	switch {
	case l.global(), l.microcluster(), l.juju(), l.microk8s(), l.k8sDqlite():
	case l.originalBase() == stateDqlite:
		l.found.Product = K3s
	case d.has("info.yaml", "cluster.yaml"):
		l.found.Product = GoApp
	default:
		l.found.Product = Bare
	}
	l.library()
	return l.found
}

// has reports whether one of the files is in d, which may be nil.
func (d *directory) has(names ...string) bool {
	return d != nil && slices.ContainsFunc(names, func(name string) bool { return d.files[name] })
}

// within reports whether a directory of that name leads to the raft directory.
func (l *layout) within(name string) bool { return slices.Contains(l.parts, name) }

func (l *layout) base() string { return path.Base(l.dir.path) }

// global recognises Incus and LXD: database/global beside database/local.db.
func (l *layout) global() bool {
	base := l.base()
	if l.parent == nil || !strings.Contains(base, "global") { // people rename it in many ways
		return false
	}
	if !l.parent.has("local.db") && path.Base(l.parent.path) != "database" {
		return false
	}
	l.found.Root, l.found.Raft = l.parent.path, base
	if l.above != nil && path.Base(l.parent.path) == "database" {
		l.found.Root, l.found.Raft = l.above.path, path.Join("database", base)
	}
	switch base {
	case "global.bak":
		l.found.stale("copy of global made before a schema update")
	case "global.recover":
		l.found.stale("recovery archive that was unpacked and never put in place")
	}
	if l.parent.has("local.db.bak") {
		l.found.note("local.db.bak beside local.db is a copy made before a schema update")
	}
	archive := l.parent.has(lxdRecovery)
	if l.above != nil && l.found.Root == l.above.path {
		for name := range l.above.files {
			archive = archive || isBackup(name) // Incus takes none
		}
	}
	switch {
	case archive:
		l.found.Product = LXD
	case l.within("incus"):
		l.found.Product = Incus
	case l.within("lxd"):
		l.found.Product = LXD
	case l.writtenByDqlite(), l.dir.has("logs.db") && !l.dir.raft: // Incus never wrote that file, but can have a leftover next to its log
		l.found.Product = LXD
	default:
		l.found.Product = Incus
		l.found.note(incusOrLXD)
	}
	return true
}

// microcluster recognises <state>/database with the trust store beside it.
func (l *layout) microcluster() bool {
	base := l.base()
	if l.parent == nil || l.originalBase() != "database" && base != "recovery_db" {
		return false
	}
	certificates := l.parent.dirs["certificates"] || l.parent.has("server.crt") && l.parent.has("cluster.crt")
	state := l.parent.dirs["truststore"] || l.parent.has("daemon.yaml") || certificates
	if !state && !(path.Base(l.parent.path) == "state" && l.dir.has("info.yaml", "cluster.yaml")) {
		return false
	}
	l.found.Root, l.found.Raft, l.found.Product = l.parent.path, base, Microcluster
	for _, product := range []string{K8sd, Microcloud, Microceph, Microovn} {
		if l.within(product) {
			l.found.Product = product
			break
		}
	}
	if base == "recovery_db" {
		l.found.stale("recovery archive that was unpacked and never put in place")
	}
	if l.found.Product == K8sd {
		l.found.Etcd = l.besideEtcd()
	}
	return true
}

// besideEtcd reports whether etcd has its directory beside that of k8sd
// (canonical/k8s-snap docs/canonicalk8s/snap/reference/etcd.md).
func (l *layout) besideEtcd() bool {
	k8sd := path.Dir(l.found.Root)
	if path.Base(k8sd) != K8sd {
		return false
	}
	entries, err := fs.ReadDir(l.w.fsys, path.Join(path.Dir(k8sd), "etcd"))
	return err == nil && slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return e.IsDir() && (e.Name() == "data" || e.Name() == "member") })
}

// juju recognises <agent data>/dqlite beside agents/.
func (l *layout) juju() bool {
	if l.parent == nil || l.originalBase() != "dqlite" || !l.parent.dirs["agents"] && !l.within("juju") {
		return false
	}
	l.found.Root, l.found.Raft, l.found.Product = l.parent.path, l.base(), Juju
	return true
}

// microk8s recognises the backend directory and its inspection report.
func (l *layout) microk8s() bool {
	ok := l.dir.has("localnode.yaml") || strings.HasSuffix(l.dir.path, "kubernetes/backend")
	for name := range l.dir.files {
		ok = ok || strings.HasPrefix(name, "kine.sock")
	}
	if !ok && l.hasKubernetesFiles() && !l.isOfK8sDqlite() {
		ok = l.originalBase() == "backend" || l.usesPort(microK8sPort)
	}
	if l.dir.has("list.out") && l.dir.yamlOnly {
		ok = true
		l.found.stale("inspection report: names and sizes of the files, no data")
	}
	if !ok && !l.within(MicroK8s) {
		return false
	}
	l.found.Product = MicroK8s
	if base := l.base(); base != "backend" && strings.Contains(base, "backend") { // renamed
		l.found.Root, l.found.Raft = path.Dir(l.dir.path), base
	}
	return true
}

func (l *layout) k8sDqlite() bool {
	own := l.isOfK8sDqlite()
	if !l.hasKubernetesFiles() && !own {
		return false
	}
	l.found.Product = K8sDqlite
	if !own {
		l.found.note(eitherKubernetes)
	}
	return true
}

func (l *layout) isOfK8sDqlite() bool {
	return l.dir.has("k8s-dqlite.sock") || l.within(K8sDqlite) || l.originalBase() == K8sDqlite
}

// hasKubernetesFiles reports whether the directory has a file of the datastore that MicroK8s and Canonical Kubernetes share.
func (l *layout) hasKubernetesFiles() bool {
	return l.dir.has("failure-domain", "tuning.yaml", "cluster.crt", "cluster.key")
}

// microK8sPort is the port of its datastore (canonical/microk8s microk8s-resources/actions/common/utils.sh init_cluster).
const microK8sPort = ":19001"

// usesPort reports whether the node's own address, or else the first in its member list, ends with a port.
func (l *layout) usesPort(port string) bool {
	data, _ := readFile(l.w.fsys, path.Join(l.dir.path, "info.yaml"), maxYAML) // the analysis reports unreadable files
	if own, _ := ParseInfo("", data); own.Address.Set {
		return strings.HasSuffix(own.Address.V, port)
	}
	data, _ = readFile(l.w.fsys, path.Join(l.dir.path, "cluster.yaml"), maxYAML)
	nodes, _ := ParseCluster("", data)
	return len(nodes) > 0 && strings.HasSuffix(nodes[0].Address.V, port)
}

func (l *layout) writtenByDqlite() bool { return l.dir.has("dqlite-lock") || l.w.compressed(l.dir) }

// library follows the files first, then the product. cowsql neither locks a
// directory nor compresses snapshots.
func (l *layout) library() {
	written := l.writtenByDqlite()
	switch l.found.Product {
	case Incus:
		l.found.Library = Cowsql
		if written {
			l.found.Library = Dqlite
			l.found.note("the path names Incus, the files were written by dqlite")
		}
	case GoApp, Bare:
		if written {
			l.found.Library = Dqlite
		}
	default:
		l.found.Library = Dqlite
	}
}
