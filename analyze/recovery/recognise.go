package recovery

import (
	"cmp"
	"io"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
)

// Recognise tells from the files of a copied host how its servers are run, where
// the path of the copy does not tell. data is the data directory in it. kind is ""
// if nothing points to a certain kind; object is the name that the environment has
// for the server, if the files say it.
func Recognise(host fs.FS, data string) (kind Kind, object string) {
	for _, e := range slices.Backward(environments()) {
		if object, ok := e.recognise(host, data); ok {
			return e.kind(), object
		}
	}
	return "", ""
}

// Markers returns the files of a machine by which Recognise knows how the server of a data
// directory is run there, for an analysis or a bundle of that directory alone.
func Markers(host fs.FS, data string) []string {
	kind, _ := Recognise(host, data)
	return slices.DeleteFunc(kind.Environment().markers(host, data), func(name string) bool { return !exists(host, name) })
}

// IsMarker reports whether a file is one that Markers can return. It is no part of a database.
func IsMarker(name string) bool {
	return name == clusterSettings || name == KollaOptions || strings.HasPrefix(name, tripleOSettings+"/") || isContainerDescription(name)
}

func exists(host fs.FS, name string) bool {
	_, err := fs.Stat(host, path.Clean(name))
	return err == nil
}

// start returns the first megabyte of a text file, "" if there is none.
func start(host fs.FS, name string) string {
	f, err := host.Open(name)
	if err != nil {
		return ""
	}
	defer f.Close()
	text, err := io.ReadAll(io.LimitReader(f, 1<<20))
	if err != nil {
		return ""
	}
	return string(text)
}

// mariadbSockets are the socket units of MariaDB. They are patterns because older packages
// have none, and a stop fails for a name that is not there. A wider pattern would stop health
// checks, which no start of the server starts again: mariadbcheck.socket in
// openstack/openstack-ansible-galera_server tasks/galera_server_post_install.yml.
const mariadbSockets = "'mariadb.socket*' 'mariadb-extra.socket*'"

// jujuUnit finds the unit of the agent, whose name has the number of its machine. A pattern
// would not do: it matches only loaded units, so it starts none that is stopped
// (systemd/systemd src/systemctl/systemctl-start-unit.c). Newer sources name the agent jujuagentd.
const jujuUnit = `$(systemctl list-unit-files | grep -oE '^(jujud|jujuagentd)-machine-\S+')`

// holdVerbs returns the commands of systemctl that keep the units from starting, and that allow it again. Juju and
// K3s write their units to /etc/systemd/system, where mask fails because the file exists.
func (h *Host) holdVerbs() (hold, release string) {
	if h.Product == "juju" || h.Product == "k3s" {
		return "disable --now", "enable"
	}
	return "mask --now", "unmask"
}

// unknownDir is in commands for the data directory of a program that nobody
// knows. The command that stops the program explains it.
const unknownDir = "DATA_DIR"

// packed matches paths within archives.
var packed = regexp.MustCompile(`(?i)\.(tar|tgz|tzst|txz|tbz2?|zip)([._-][^/]*)?(/|$)`)

// NewHost returns the host of a node. dir is the path under which the directory was found, options is
// analyze.Options.Host (see HostOptions), and address is by which the other nodes know it.
// Whoever knows the live data directory better sets Data.
func NewHost(node, product, dir, options, address string) *Host {
	h := &Host{Node: node, Product: product, options: ParseHostOptions(options)}
	h.Kind = h.options.Kind
	h.Service = h.Program().Service
	h.Data = h.Program().Data
	found, object, below := volumeOf(dir)
	mounted, inPod := strings.CutPrefix(dir+"/", volumeRoot+"/")
	pod := podVolume(product, address)
	if _, isClaim := parseClaim(node); pod == "" && inPod && isClaim { // read in a helper pod
		pod = node
	}
	if object == "" && pod != "" {
		found, object = Kubernetes, pod
		if base := path.Base(dir); inPod {
			below = mounted
		} else if base == "data" { // the root of the volume lies above it
			below = base
		}
	}
	h.Object = object
	if h.Data == unknownDir && path.IsAbs(dir) && !packed.MatchString(dir) { // what was given is probably it
		h.Data = dir
	}
	switch {
	case h.Kind != "":
		h.Kind = h.Kind.withEngine(found)
	case object != "":
		h.Kind = found
	case strings.Contains("/"+dir+"/", "/var/lib/"+product+"/"):
		h.Kind = Systemd
	default:
		h.Kind = cmp.Or(h.Program().kind, Systemd)
	}
	h.Environment().locate(h, below)
	if volume := collectedVolume.FindStringSubmatch(dir); volume != nil && h.Kind.HasContainers() {
		h.Data = path.Join(volume[1], below)
	}
	return h
}
