package recovery

import (
	"cmp"
	"path"
	"regexp"
	"strings"
)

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
	if h.product == "juju" || h.product == "k3s" {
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
	h := &Host{Node: node, product: product, options: ParseHostOptions(options)}
	h.Kind = h.options.Kind
	h.Service = h.program().service
	h.Data = h.program().data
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
		h.Kind = cmp.Or(h.program().kind, Systemd)
	}
	h.environment().locate(h, below)
	if volume := collectedVolume.FindStringSubmatch(dir); volume != nil && h.Kind.HasContainers() {
		h.Data = path.Join(volume[1], below)
	}
	return h
}
