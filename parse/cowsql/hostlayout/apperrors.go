package hostlayout

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/goccy/go-yaml"

	"github.com/lastwrite/lastwrite/parse"
)

// bootstrapID is the id of the first node that the Go applications create
// (go-cowsql node.go BootstrapID).
const bootstrapID = 0x2dc171858c3155be

// An AppError is a refusal of the application layer, before or around the raft
// library.
type AppError struct {
	Message string // the program's words; "" for the C server interface, which prints nothing
	Exact   bool   // every word is certain; otherwise the end, a library's own text or a path, is a guess or left out
	File    string // the file that causes it, relative to the host root
}

// AppErrors forecasts the start refusals of the application layer, in the
// order of its checks: a start prints the first, the others show once that is
// mended. address is the one that the operator or the daemon's configuration
// gives the node, "" for none; microcluster applications always give that of
// daemon.yaml.
//
// It says nothing about the raft directory itself.
func (a *Application) AppErrors(address string) []AppError {
	if a.Init != nil || a.Update != nil { // k8s-dqlite carries these out first
		return append(a.startErrors(address), a.certificateErrors()...)
	}
	return append(a.certificateErrors(), a.startErrors(address)...)
}

// Unloadable are the certificates and keys in which a start finds nothing. All the daemons
// load what they know each other by in pairs, with crypto/tls LoadX509KeyPair
// (lxc/incus shared/tls/cert.go KeyPairAndCA, canonical/k8s-dqlite pkg/server/server.go New).
func (a *Application) Unloadable() (out []string) {
	if a.Product == Bare || a.Product == GoApp {
		return nil // they load what they like
	}
	loaded := func(file string) bool {
		return slices.Contains([]string{"cluster.crt", "server.crt", "cluster.key", "server.key"}, path.Base(file))
	}
	for _, c := range a.Certificates {
		if loaded(c.File) && c.Fingerprint == "" && !a.isWhole(c.File) {
			out = append(out, c.File)
		}
	}
	for _, key := range a.EmptyKeys {
		if loaded(key) {
			out = append(out, key)
		}
	}
	return out
}

func (a *Application) certificateErrors() (out []AppError) {
	for _, file := range a.Unloadable() {
		what := "certificate"
		if path.Ext(file) == ".key" {
			what = "key"
		}
		out = append(out, AppError{"tls: failed to find any PEM data in " + what + " input", true, file})
	}
	return out
}

func (a *Application) startErrors(address string) []AppError {
	switch a.Product {
	case Incus:
		return a.oldLog("please reinstall") // lxc/incus internal/server/cluster/gateway.go init
	case LXD:
		return a.oldLog("please first upgrade to LXD 4.0") // canonical/lxd lxd/cluster/gateway.go init
	case Bare:
		return a.serverErrors()
	case MicroK8s, K8sDqlite:
		if out, final := a.k8sDqliteErrors(); final {
			return out
		}
		return prefixed("failed to create dqlite app: ", a.goErrors(address))
	case Microcluster, Microcloud, Microceph, Microovn, K8sd:
		if address == "" && a.Daemon != nil {
			address = a.Daemon.Address.V
		}
		return slices.Concat(a.trustErrors(), a.daemonErrors(), prefixed("Failed to re-establish cluster connection: Failed to join dqlite cluster ", a.goErrors(address)))
	}
	return a.goErrors(address)
}

// Blank returns the files without any record, as a power cut leaves them, with
// which the Go applications start and never serve: without members in cluster.yaml
// they look for no leader, and without an id in info.yaml they are none of them
// (go-dqlite app/app.go New, client/store.go NewYamlNodeStore).
func (a *Application) Blank() []string {
	var out []string
	if i := a.Info; i != nil && !i.ID.Set && !i.Address.Set && a.isBlank("info.yaml") {
		out = append(out, a.file("info.yaml"))
	}
	if c := a.Cluster; c != nil && len(c.Nodes) == 0 {
		if a.isBlank("cluster.yaml") || c.Size > 0 && a.isWhole(a.file("cluster.yaml")) {
			out = append(out, a.file("cluster.yaml"))
		}
	}
	return out
}

// isBlank reports whether nothing but space was found in a YAML file.
func (a *Application) isBlank(name string) bool {
	return slices.ContainsFunc(a.Damage, func(d parse.Damage) bool {
		return d.File == a.file(name) && d.Kind == parse.Truncated && d.Got == noContent
	})
}

// isWhole reports whether nothing is wrong with a file.
func (a *Application) isWhole(file string) bool {
	return !slices.ContainsFunc(a.Damage, func(d parse.Damage) bool { return d.File == file })
}

func prefixed(prefix string, list []AppError) []AppError {
	for i := range list {
		list[i].Message = prefix + list[i].Message
	}
	return list
}

// daemonErrors follows what microcluster does with daemon.yaml before it opens the
// database (canonical/microcluster internal/daemon/daemon.go reloadIfBootstrapped and
// StartAPI). It writes the file in place, so that a power loss can empty it.
func (a *Application) daemonErrors() []AppError {
	if a.Daemon == nil || a.Info == nil {
		return nil
	}
	file := a.Daemon.At.File
	for _, d := range a.Damage {
		if d.File == file && (isNoMap(d) || d.Want == keyOnce) {
			return []AppError{{"Failed to retrieve daemon configuration yaml: Failed to parse daemon config from yaml: ", false, file}}
		}
	}
	if a.Daemon.Name.V == "" || a.Daemon.Address.V == "" {
		return []AppError{{"Cannot start network API without valid daemon configuration", true, file}}
	}
	return nil
}

// trustErrors follows what microcluster does with its trust store before anything else
// (canonical/microcluster internal/trust/remotes.go Remotes.Load): one record that it
// cannot read ends the start.
func (a *Application) trustErrors() (out []AppError) {
	for _, n := range a.TrustStore {
		file := n.At.File
		bad := slices.IndexFunc(a.Damage, func(d parse.Damage) bool {
			notYAML := isNoMap(d) || d.Want == keyOnce
			return d.File == file && (notYAML || noRecord(d) || d.Want == aCertificate)
		})
		switch {
		case bad < 0:
		case a.Damage[bad].Got == noCertificate || noRecord(a.Damage[bad]):
			out = append(out, AppError{fmt.Sprintf("Failed to initialize trust store: Failed to parse local record %q. Found empty certificate", n.Name.V), true, file})
		default:
			out = append(out, AppError{fmt.Sprintf("Failed to initialize trust store: Unable to parse yaml for %q: ", path.Base(file)), false, file})
		}
	}
	return out
}

// noRecord reports whether a YAML file says nothing.
func noRecord(d parse.Damage) bool {
	return d.Kind == parse.Truncated && d.Got == noContent || d.Got == onlyComments
}

func (a *Application) file(name string) string {
	if a.Raft == "." {
		return name
	}
	return a.Raft + "/" + name
}

func (a *Application) oldLog(advice string) []AppError {
	if !a.OldLog {
		return nil
	}
	return []AppError{{"Unsupported upgrade path, " + advice, true, a.file("logs.db")}}
}

// goErrors follows New of the package app (go-cowsql and go-dqlite app/app.go).
func (a *Application) goErrors(address string) (out []AppError) {
	fail := func(file, message string, exact bool) {
		out = append(out, AppError{message, exact, a.file(file)})
	}
	info, cluster := a.Info != nil, a.Cluster != nil
	if info {
		if message, bad := a.unmarshal("unmarshall info.yaml: ", "info.yaml", a.InfoError); bad {
			fail("info.yaml", message, false)
		} else if given := a.Info.Address.V; address != "" && address != given {
			fail("info.yaml", fmt.Sprintf("address %q in info.yaml does not match %q", given, address), true)
		}
		if a.Join && a.Info.ID.Set && a.Info.ID.V == bootstrapID {
			fail("join", "bootstrap node can't join a cluster", true)
		}
	} else if a.Join && cluster && !OnMicrocluster(a.Product) {
		// without info.yaml a node takes the bootstrap id, unless the program
		// names other members at every start, as microcluster does
		fail("join", "bootstrap node can't join a cluster", true)
	}
	if cluster {
		if message, bad := a.unmarshal("open cluster.yaml node store: ", "cluster.yaml", a.ClusterError); bad {
			fail("cluster.yaml", message, false)
		}
	}
	if info != cluster {
		missing := "cluster.yaml"
		if cluster {
			missing = "info.yaml"
		}
		fail(missing, "inconsistent info.yaml and cluster.yaml", true)
	}
	return out
}

// unmarshal says what the program prints about a YAML file that it cannot
// read. The text after the prefix is that of go-cowsql's YAML library, and a
// guess: go-dqlite, and go-cowsql before April 2025, use another one, of which
// just the refusal of broken syntax is certain.
func (a *Application) unmarshal(prefix, name, cowsql string) (message string, bad bool) {
	if cowsql != "" && a.Product == GoApp && !slices.Contains(a.Locks, a.file("dqlite-lock")) {
		return prefix + cowsql, true
	}
	for _, d := range a.Damage {
		if d.File == a.file(name) && (isNoMap(d) || d.Want == aList) {
			return prefix, true
		}
	}
	return "", false
}

// k8sDqliteErrors follows New of k8s-dqlite (pkg/server/server.go). final is true when that decides:
// after init.yaml or update.yaml the YAML files are written again.
func (a *Application) k8sDqliteErrors() (out []AppError, final bool) {
	fail := func(file, message string, exact bool) {
		out = append(out, AppError{message, exact, a.file(file)})
	}
	address := func(file string, v Value[string]) {
		for _, d := range a.Damage {
			if d.File == a.file(file) && isNoMap(d) {
				fail(file, "failed to read "+file+": failed to parse as yaml: ", false)
				return
			}
		}
		if v.V == "" {
			fail(file, "empty address in "+file, true)
		}
	}
	switch {
	case a.Init != nil:
		if a.Unexpected != "" {
			fail(a.Unexpected, "data directory seems to have existing state '"+a.Unexpected+"'. please remove the file and restart", true)
		}
		address("init.yaml", a.Init.Address)
		return out, true
	case a.Update != nil:
		address("update.yaml", *a.Update)
		if a.Info == nil {
			fail("info.yaml", "failed to read info.yaml: failed to read file contents: ", false)
		}
		return out, true
	}
	return nil, false
}

// expectedAtInit lists what may lie in the directory at a first start of
// k8s-dqlite (pkg/server/server.go expectedFilesDuringInitialization).
func expectedAtInit(name string) bool {
	switch name {
	case "cluster.crt", "cluster.key", "init.yaml", "failure-domain", "tuning.yaml":
		return true
	}
	return false
}

// serverErrors follows cowsql_server_start (cowsql src/server.c), which only returns a code.
func (a *Application) serverErrors() (out []AppError) {
	fail := func(file string) {
		out = append(out, AppError{"", true, file})
	}
	damaged := func(file string) bool {
		for _, d := range a.Damage {
			// the server takes any byte for text
			if d.File == file && d.Want != printableText {
				return true
			}
		}
		return false
	}
	for _, name := range []string{"server-info", "node-store"} {
		if f := a.file(name); damaged(f) {
			fail(f)
		}
	}
	if a.NodeStore != nil && a.NodeStore.Size > 0 && (a.ServerInfo == nil || a.ServerInfo.At.Length == 0) {
		fail(a.NodeStore.File)
	}
	return out
}

// unmarshalError returns what go-cowsql prints after "unmarshall info.yaml: "
// or, for a list, after "open cluster.yaml node store: ". It is "" if the
// file can be read or is not given to the YAML library.
func unmarshalError(data []byte, list bool) (message string) {
	type NodeRole int
	type NodeInfo struct { // the names are part of the messages
		ID      uint64   `yaml:"ID"`
		Address string   `yaml:"Address"`
		Role    NodeRole `yaml:"Role"`
	}
	if unboundedYAML(data) != "" || strings.Contains(string(data), "*") { // an alias is enough for a bomb
		return ""
	}
	defer func() {
		if recover() != nil { // the real program dies of it as well
			message = ""
		}
	}()
	var into any = new(NodeInfo)
	if list {
		into = new([]NodeInfo)
	}
	if err := yaml.Unmarshal(data, into); err != nil {
		text := err.Error()
		n := max(0, strings.IndexByte(text, '\n')) // the lines after the first quote the file
		return strings.ReplaceAll(text[:n], "hostlayout.", "protocol.") + text[n:]
	}
	return ""
}
