package hostlayout

import (
	"errors"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/parse"
)

// Limits of what ReadApplication opens of files that come in numbers.
const (
	maxTrustEntries = 200
	maxCertificates = 16
)

// A Members is a file that lists members.
type Members struct {
	File  string `json:"file"`
	Nodes []Node `json:"nodes"`
	Size  int64  `json:"size"` // of the file, in bytes
}

// An Application is what lies around one raft directory. Absent files are
// nil, empty or false; a file that is there and damaged is not nil. All paths
// are relative to the host root.
type Application struct {
	Product string `json:"product"`
	Raft    string `json:"raft"` // raft directory, "." for the root itself
	Home    string `json:"home"` // what the product takes for its directory, "." for the root itself

	Info       *Node          `json:"info"`        // info.yaml
	Cluster    *Members       `json:"cluster"`     // cluster.yaml
	Join       bool           `json:"join"`        // the flag file: the node has not completed joining
	ServerInfo *Node          `json:"server_info"` // server-info
	NodeStore  *Members       `json:"node_store"`  // node-store
	NodeID     Value[uint64]  `json:"node_id"`     // node-id of k3s
	LocalNode  *Members       `json:"local_node"`  // localnode.yaml
	Init       *Init          `json:"init"`        // init.yaml
	Update     *Value[string] `json:"update"`
	Recovery   *Members       `json:"recovery"`   // recovery.yaml
	RaftNodes  *Members       `json:"raft_nodes"` // raft_nodes.yaml

	Daemon     *Node     `json:"daemon"` // daemon.yaml
	TrustStore []Node    `json:"trust_store"`
	LocalDB    *LocalDB  `json:"local_db"`
	Patches    []Patch   `json:"patches"`
	Tarballs   []Tarball `json:"tarballs"` // that the next start unpacks over the database

	Certificates []Certificate `json:"certificates"`
	Keys         []string      `json:"keys"` // private keys that are there; never opened
	EmptyKeys    []string      `json:"empty_keys,omitempty"`
	Locks        []string      `json:"locks"`   // lock files; one does not prove that a process holds it
	OldLog       bool          `json:"old_log"` // logs.db of LXD 3.14 or older in the raft directory

	Damage []parse.Damage `json:"damage"`

	InfoError    string `json:"info_error"`    // what go-cowsql's YAML library says about info.yaml
	ClusterError string `json:"cluster_error"` // the same about cluster.yaml
	Unexpected   string `json:"unexpected"`    // first name that a start with init.yaml refuses

	Link string `json:"link,omitempty"` // where the raft directory really is, if a link in its place leads out of the tree
}

// lxdRecovery is the archive that LXD unpacks over its database at the next
// start.
const lxdRecovery = "lxd_recovery_db.tar.gz"

// ReadApplication reads the application's files of one found directory. root
// is the tree at f.Root. The error joins what could not be read; the rest is
// returned with it.
func ReadApplication(root fs.FS, f Found) (*Application, error) {
	r := &reader{fsys: root, app: &Application{Product: f.Product, Raft: path.Clean(f.Raft)}}
	r.app.Home = home(f.Product, r.app.Raft)
	if target, err := fs.ReadLink(root, r.app.Raft); err == nil {
		if _, err := fs.ReadDir(root, r.app.Raft); err != nil {
			r.app.Link = target
		}
	}
	dirs := []string{r.app.Raft, r.app.Home}
	if r.app.Home != r.app.Raft {
		dirs = append(dirs, path.Dir(r.app.Raft))
	}
	slices.Sort(dirs)
	for _, dir := range slices.Compact(dirs) {
		if r.app.Link == "" || dir != r.app.Raft {
			r.directory(dir)
		}
	}
	if OnMicrocluster(f.Product) {
		r.trustStore()
	}
	parse.SortDamage(r.app.Damage)
	return r.app, errors.Join(r.errs...)
}

// home returns the directory that a product's files lie in, from its raft
// directory.
func home(product, raft string) string {
	switch parent := path.Dir(raft); {
	case product == Incus || product == LXD:
		if strings.Contains(path.Base(parent), "database") { // also a renamed one
			return path.Dir(parent)
		}
		return parent
	case product == Juju || OnMicrocluster(product):
		return parent
	}
	return raft
}

type reader struct {
	fsys fs.FS
	app  *Application
	errs []error
}

func (r *reader) damage(list []parse.Damage) { r.app.Damage = append(r.app.Damage, list...) }

// readWith reads and parses a small file. A file that cannot be read is an
// error and leaves the zero value.
func readWith[T any](r *reader, name string, limit int64, read func(string, []byte) (T, []parse.Damage)) (v T) {
	data, err := readFile(r.fsys, name, limit)
	if err != nil {
		r.errs = append(r.errs, err)
		return v
	}
	v, damage := read(name, data)
	r.damage(damage)
	return v
}

func (r *reader) directory(dir string) {
	entries, err := fs.ReadDir(r.fsys, dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		r.errs = append(r.errs, err)
	}
	for _, e := range entries {
		name := e.Name()
		if dir == r.app.Raft && r.app.Unexpected == "" && !expectedAtInit(name) {
			r.app.Unexpected = name
		}
		if name[0] >= '0' && name[0] <= '9' {
			continue // a segment; there can be 100,000 of them
		}
		p := path.Join(dir, name)
		switch {
		case !e.Type().IsRegular():
		case strings.HasSuffix(name, ".key"), strings.HasSuffix(name, ".pfx"), name == "server.pem", name == "system-identity":
			r.app.Keys = append(r.app.Keys, p)
			if info, err := e.Info(); err == nil && info.Size() == 0 {
				r.app.EmptyKeys = append(r.app.EmptyKeys, p)
			}
		case name == "dqlite-lock", strings.HasSuffix(name, ".lock"):
			r.app.Locks = append(r.app.Locks, p)
		case strings.HasSuffix(name, ".crt"):
			r.certificate(p)
		case name == lxdRecovery:
			r.tarball(p, LXDRecovery)
		case name == "recovery_db.tar.gz":
			r.tarball(p, MicroclusterRecovery)
		case name == "patch.local.sql", name == "patch.global.sql":
			r.app.Patches = append(r.app.Patches, readWith(r, p, maxText, ParsePatch))
		default:
			if dir == r.app.Raft {
				r.raftFile(name, p)
			}
			r.hostFile(name, dir, p)
		}
	}
}

// raftFile reads a file that counts in the raft directory only.
func (r *reader) raftFile(name, p string) {
	switch name {
	case "info.yaml":
		r.app.Info = new(readWith(r, p, maxYAML, func(file string, data []byte) (Node, []parse.Damage) {
			r.app.InfoError = unmarshalError(data, false)
			return ParseInfo(file, data)
		}))
	case "cluster.yaml":
		r.app.Cluster = r.members(p, maxYAML, func(file string, data []byte) ([]Node, []parse.Damage) {
			r.app.ClusterError = unmarshalError(data, true)
			return ParseCluster(file, data)
		})
	case "join":
		r.app.Join = true
	case "logs.db":
		r.app.OldLog = true
	case "server-info":
		r.app.ServerInfo = new(readWith(r, p, maxText, ParseServerInfo))
	case "node-store":
		r.app.NodeStore = r.members(p, maxText, ParseNodeStore)
	case "node-id":
		r.app.NodeID = readWith(r, p, maxText, parseNodeID)
	case "localnode.yaml":
		r.app.LocalNode = r.members(p, maxYAML, ParseLocalNode)
	case "recovery.yaml":
		r.app.Recovery = r.members(p, maxYAML, ParseRecovery)
	case "raft_nodes.yaml":
		r.app.RaftNodes = r.members(p, maxYAML, ParseRaftNodes)
	case "init.yaml":
		r.app.Init = new(readWith(r, p, maxYAML, ParseInit))
	case "update.yaml":
		r.app.Update = new(readWith(r, p, maxYAML, ParseUpdate))
	}
}

func (r *reader) members(p string, limit int64, read func(string, []byte) ([]Node, []parse.Damage)) *Members {
	m := &Members{File: p}
	m.Nodes = readWith(r, p, limit, func(file string, data []byte) ([]Node, []parse.Damage) {
		m.Size = int64(len(data))
		return read(file, data)
	})
	return m
}

// hostFile reads a file of the host root or of the directory above the raft
// directory.
func (r *reader) hostFile(name, dir, p string) {
	switch {
	case name == "daemon.yaml" && dir == r.app.Home:
		r.app.Daemon = new(readWith(r, p, maxYAML, parseNamed))
	case name == "local.db" && r.app.Raft != "." && dir == path.Dir(r.app.Raft):
		r.localDB(p)
	}
}

func (r *reader) certificate(p string) {
	if len(r.app.Certificates) < maxCertificates {
		r.app.Certificates = append(r.app.Certificates, readWith(r, p, maxText, ParseCertificate))
	}
}

func (r *reader) trustStore() {
	entries, err := fs.ReadDir(r.fsys, path.Join(r.app.Home, "truststore"))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		r.errs = append(r.errs, err)
	}
	for _, e := range entries {
		if !e.Type().IsRegular() || !strings.HasSuffix(e.Name(), ".yaml") || len(r.app.TrustStore) >= maxTrustEntries {
			continue
		}
		p := path.Join(r.app.Home, "truststore", e.Name())
		r.app.TrustStore = append(r.app.TrustStore, readWith(r, p, maxYAML, parseTrusted))
	}
}
