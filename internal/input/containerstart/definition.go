// Package containerstart derives the options that a MariaDB or MySQL server gets in a container or pod: from the arguments,
// the variables that the image's entrypoint interprets, and the option files. It keeps no value that may be a secret.
package containerstart

import (
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// A Definition is what the engine or Kubernetes reports of a container. Its command may hold secrets, so it is never stored.
type Definition struct {
	Name    string             `json:"name"`
	Image   string             `json:"image"`
	Project string             `json:"project"`
	Compose *nodestate.Compose `json:"compose"`
	Unit    string             `json:"unit"`
	Ordinal int                `json:"ordinal"` // of a pod

	Operator *nodestate.Operator `json:"operator"`

	Command []string          `json:"command"` // the entrypoint and its arguments
	Env     map[string]string `json:"env"`     // see Variables
	Mounts  []Mount           `json:"mounts"`

	// HasImageCommand says that the image's own entrypoint precedes Command. Kubernetes does not report it.
	HasImageCommand bool `json:"has_image_command"`
	// IsPartial says that variables or option files come from places that were not read.
	IsPartial bool `json:"is_partial"`
}

// A Mount is a volume or a file at a path of the container.
type Mount struct {
	Destination string `json:"destination"`
	HostPath    string `json:"host_path"`  // of a bind mount
	ConfigMap   string `json:"config_map"` // of a pod
	IsUnread    bool   `json:"is_unread"`  // the reader does not have it
}

// The variables of the images, beside those in nodestate.
const (
	bitnamiApp   = "BITNAMI_APP_NAME"
	bitnamiFlags = "MARIADB_EXTRA_FLAGS"
	autoUpgrade  = "MARIADB_AUTO_UPGRADE"
)

// bitnamiOptions are the variables that become options (bitnami/containers bitnami/mariadb-galera, libmariadbgalera.sh,
// mysql_galera_update_custom_config).
var bitnamiOptions = [][2]string{
	{nodestate.BitnamiAddress, nodestate.ClusterAddress},
	{"MARIADB_GALERA_CLUSTER_NAME", "wsrep_cluster_name"},
	{"MARIADB_GALERA_NODE_NAME", "wsrep_node_name"},
	{"MARIADB_GALERA_NODE_ADDRESS", "wsrep_node_address"},
}

// perconaPeers are the variables by which Percona's image finds its cluster (percona/percona-docker
// percona-xtradb-cluster-8.0/dockerdir/entrypoint.sh).
var perconaPeers = []string{"CLUSTER_JOIN", "DISCOVERY_SERVICE", "PXC_SERVICE"}

// IsRelevant reports whether a variable can change the start. Bitnami's image also reads each one from the file that NAME_FILE names.
func IsRelevant(variable string) bool {
	name := strings.TrimSuffix(variable, "_FILE")
	return slices.Contains([]string{nodestate.BitnamiBootstrap, bitnamiApp, bitnamiFlags, autoUpgrade, "CLUSTER_NAME"}, name) ||
		slices.Contains(perconaPeers, name) || slices.ContainsFunc(bitnamiOptions, func(pair [2]string) bool { return pair[0] == name })
}

// Variables returns the relevant ones of a list of NAME=VALUE.
func Variables(env []string) map[string]string {
	relevant := map[string]string{}
	for _, assignment := range env {
		if name, value, _ := strings.Cut(assignment, "="); IsRelevant(name) {
			relevant[name] = value
		}
	}
	return relevant
}

// optionPlaces are the files and directories from which the images read options.
var optionPlaces = []string{"/etc/my.cnf", "/etc/my.cnf.d", "/etc/mysql", "/etc/percona-xtradb-cluster.conf.d", bitnamiConf, bitnamiMountedConf}

// MayHoldOptions reports whether a mount point is in a place of option files, and is not named like another kind of file.
func MayHoldOptions(mountPoint string) bool {
	isInside := func(place string) bool { return isBelow(mountPoint, place) }
	isForKeys := slices.Contains([]string{"ssl", "tls", "certs"}, path.Base(mountPoint))
	return slices.ContainsFunc(optionPlaces, isInside) && slices.Contains([]string{"", ".cnf", ".d"}, path.Ext(mountPoint)) && !isForKeys
}

func isBelow(name, dir string) bool {
	return strings.HasPrefix(path.Clean(name)+"/", path.Clean(dir)+"/")
}

// mountOf returns the innermost mount that has a file, the zero value for a file of the image.
func (d *Definition) mountOf(file string) (innermost Mount) {
	for _, m := range lists.Where(d.Mounts, func(m Mount) bool { return isBelow(file, m.Destination) }) {
		if len(m.Destination) > len(innermost.Destination) {
			innermost = m
		}
	}
	return innermost
}
