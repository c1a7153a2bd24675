// Package collect gathers the evidence of a cluster from its hosts, pods or containers.
// It runs the operator's own ssh, kubectl, docker or podman, sends this program through
// that connection, and receives one bundle for each data directory. It opens no
// connection itself.
//
// A Target is one connection (ssh.go, kubernetes.go, containers.go). session.go is the local side
// of the protocol, with upload.go and reply.go, and agent.go the remote side. collection.go writes the result.
package collect

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/text/plain"
)

// ManifestName is the file that makes a directory a collection.
const ManifestName = "lastwrite-collection.json"

const (
	schema      = "lastwrite-collection/1"
	maxManifest = 16 << 20
)

// A Transport is the client program that reaches a target.
type Transport string

// The transports.
const (
	SSH        Transport = "ssh"
	Kubernetes Transport = "kubernetes"
	Docker     Transport = "docker"
	Podman     Transport = "podman"
)

// A Manifest records how each node of a collection was reached.
type Manifest struct {
	Schema  string   `json:"schema"`
	Targets []Record `json:"targets"`

	Paths    []string `json:"paths,omitempty"`    // the values of --path
	Programs []string `json:"programs,omitempty"` // the values of --program
}

// A Record is the outcome for one target.
type Record struct {
	Name      string    `json:"name"`
	Transport Transport `json:"transport"`
	Address   string    `json:"address"`         // [USER@]HOST, NAMESPACE/STATEFULSET or the container
	Error     string    `json:"error,omitempty"` // why nothing was collected
	Nodes     []Node    `json:"nodes"`

	Context string `json:"context,omitempty"` // the value of --context
}

// A Node is one data directory of a target.
type Node struct {
	Name    string `json:"name"`
	Path    string `json:"path"`           // where it was read
	Host    string `json:"host,omitempty"` // the value for --host; "" on a machine, where the bundle tells it
	Running bool   `json:"running"`        // a server used the directory
	Data    bool   `json:"data"`           // the collection has its files

	WithoutTables bool `json:"without_tables,omitempty"` // with Data: the files of the storage engine were left out
	// Withheld are files of the server's configuration that were not copied with the data.
	Withheld []string `json:"withheld,omitempty"`
}

// BundleFile returns the path of the node's bundle in the collection.
func (n Node) BundleFile() string { return n.Name + ".tar.zst" }

// DataFile returns the path of the archive with the node's files.
func (n Node) DataFile() string { return dataDir + "/" + n.Name + ".tar.zst" }

const dataDir = "data"

// validName matches names that are safe as file names on every system.
var validName = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]{0,199}$`)

// Nodes returns the nodes of all targets.
func (m *Manifest) Nodes() (all []Node) {
	for _, r := range m.Targets {
		all = append(all, r.Nodes...)
	}
	return all
}

// Failed returns the targets that were not collected.
func (m *Manifest) Failed() []Record {
	return lists.Where(m.Targets, func(r Record) bool { return r.Error != "" })
}

// memberUUID matches the name of a Galera member of which only the saved view tells.
var memberUUID = regexp.MustCompile(`^[0-9a-f]{8}(-[0-9a-f]{4})+([0-9a-f]{8})?$`)

// Uncollected returns the targets that failed and the flags that collect them, for a shell. If
// none failed, it does the same for the members that the evidence names as missing.
func (m *Manifest) Uncollected(missing []string) (names, flags []string) {
	retry := m.Failed()
	if len(retry) == 0 && m.Targets[0].Transport == SSH {
		user := m.Targets[0].Address[:strings.LastIndexByte(m.Targets[0].Address, '@')+1]
		for _, member := range missing {
			host := member
			if end := strings.LastIndexByte(member, ':'); end >= 0 { // without the port
				host = strings.Trim(member[:end], "[]")
			}
			if !validDestination.MatchString(host) || memberUUID.MatchString(host) { // the evidence has no address
				host = "HOST"
			}
			retry = append(retry, Record{Name: shortName(host), Transport: SSH, Address: user + host})
		}
	}
	names = missing
	if failed := m.Failed(); len(failed) > 0 {
		names = lists.Map(failed, func(r Record) string { return r.Name })
	}
	if len(retry) == 0 {
		return nil, nil
	}
	return names, lists.Distinct(retry, Record.flag)
}

// DataDir returns the directory that RecollectLine collects into.
func DataDir(dir string) string { return filepath.Clean(dir) + "-data" }

// RecollectLine returns the command line that collects the same targets next to dir, with
// the data that includes these files.
func (m *Manifest) RecollectLine(dir string, files []string) string {
	return m.recollectWith(dir, prose.Either(slices.ContainsFunc(files, isTableFile), "--all-data", "--data"))
}

// AllDataLine is RecollectLine for the entire data directories.
func (m *Manifest) AllDataLine(dir string) string { return m.recollectWith(dir, "--all-data") }

func (m *Manifest) recollectWith(dir, data string) string {
	flags := m.flags(lists.Where(m.Targets, func(r Record) bool { return r.Error == "" }))
	return recovery.Line("lastwrite collect --out %s ", DataDir(dir)) + strings.Join(append(flags, data), " ")
}

// CollectLine returns the command line that collects all targets again, without --out. It includes
// those that failed: they may be back.
func (m *Manifest) CollectLine() string {
	hasData := slices.ContainsFunc(m.Nodes(), func(n Node) bool { return n.Data })
	return "lastwrite collect " + strings.Join(m.flags(m.Targets), " ") + prose.If(hasData, " --data")
}

// flags returns the flags of collect that reach the targets and find their data directories.
func (m *Manifest) flags(targets []Record) []string {
	flags := lists.Distinct(targets, Record.flag)
	for _, p := range m.Paths {
		flags = append(flags, recovery.Line("--path %s", p))
	}
	for _, p := range m.Programs {
		flags = append(flags, recovery.Line("--program %s", p))
	}
	return flags
}

// flag returns the flag of collect that reaches the target, for a shell.
func (r Record) flag() string {
	value := r.Address
	if r.Transport == SSH && r.Name != shortName(r.Address) {
		value = r.Name + "=" + r.Address
	}
	flag := recovery.Line("--%s=%s", string(r.Transport), value)
	if r.Context != "" {
		flag += recovery.Line(" --context=%s", r.Context)
	}
	return flag
}

// Open reads the manifest of a collection. It returns nil if dir is not one.
func Open(dir string) (*Manifest, error) {
	if info, err := os.Stat(dir); err != nil || !info.IsDir() {
		return nil, nil //nolint:nilerr // whoever opens it as an input reports that
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil, nil //nolint:nilerr // the same
	}
	defer root.Close()
	if info, err := root.Lstat(ManifestName); err != nil || !info.Mode().IsRegular() {
		return nil, nil //nolint:nilerr // the same
	}
	m, err := readManifest(root.FS())
	if err != nil {
		return nil, fmt.Errorf("%s: %s: %w", dir, ManifestName, err)
	}
	return m, nil
}

func readManifest(dir fs.FS) (*Manifest, error) {
	f, err := dir.Open(ManifestName)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	var m Manifest
	if err := json.NewDecoder(plain.Decoded(io.LimitReader(f, maxManifest))).Decode(&m); err != nil {
		return nil, err
	}
	if m.Schema != schema {
		return nil, fmt.Errorf("its schema is %q, and this program reads %s", m.Schema, schema)
	}
	if slices.ContainsFunc(m.Targets, func(r Record) bool { return r.Transport == SSH && !validDestination.MatchString(r.Address) }) {
		return nil, errors.New("an ssh address is not [USER@]HOST")
	}
	return &m, checkNames(m.Nodes())
}

// checkNames refuses node names that are unsafe as file names, or not unique.
func checkNames(nodes []Node) error {
	seen := map[string]bool{}
	for _, n := range nodes {
		switch {
		case !validName.MatchString(n.Name):
			return fmt.Errorf("%q is not a valid node name", n.Name)
		case seen[n.Name]:
			return fmt.Errorf("two nodes have the name %s", n.Name)
		}
		seen[n.Name] = true
	}
	return nil
}
