package nodestate

import (
	"cmp"
	"slices"
	"strings"
)

// A ContainerStart is how a container or pod starts its server. Bundles store it, so it has no value that may be a secret.
type ContainerStart struct {
	Container string   `json:"container,omitempty"`
	Project   string   `json:"project,omitempty"` // of Compose, or the stateful set
	Compose   *Compose `json:"compose,omitempty"`
	Unit      string   `json:"unit,omitempty"` // of systemd, if that creates and removes the container

	Operator *Operator `json:"operator,omitempty"`

	// Options are those that matter to a recovery, each with the value that the server gets.
	Options []StartOption `json:"options,omitempty"`
	// IsComplete says that the entrypoint is known and all option files were read, so an option that is not listed has its default.
	IsComplete bool `json:"is_complete,omitempty"`
	// Upgrades says that the entrypoint may run a temporary server on the data to upgrade it.
	Upgrades bool `json:"upgrades,omitempty"`

	// Volume and DataDir are set if the start was read from the files of Docker's daemon: the name of the volume
	// or the source of the bind mount, and the data directory on the host.
	Volume  string `json:"volume,omitempty"`
	DataDir string `json:"data_dir,omitempty"`
}

// Compose locates the definition of a container.
type Compose struct {
	Service  string   `json:"service"`
	Dir      string   `json:"dir,omitempty"`
	Files    []string `json:"files,omitempty"`
	EnvFiles []string `json:"env_files,omitempty"` // the values of --env-file
}

// A StartOption is an option of the server, with the setting that gives it its value.
type StartOption struct {
	Name   string      `json:"name" redact:"keep"` // with "_" for "-"
	Value  string      `json:"value,omitempty"`
	Source StartSource `json:"source" redact:"keep"`

	Variable  string `json:"variable,omitempty" redact:"keep"`
	File      string `json:"file,omitempty"`       // as the container sees it
	HostFile  string `json:"host_file,omitempty"`  // the same file on the host, if it is a bind mount
	ConfigMap string `json:"config_map,omitempty"` // that has the file
}

// A StartSource is the kind of setting from which an option comes.
type StartSource string

// The sources.
const (
	FromArgument StartSource = "argument"
	FromFlags    StartSource = "flags"    // an argument in the value of Variable
	FromVariable StartSource = "variable" // the entrypoint makes the option from Variable
	FromScript   StartSource = "script"   // the same, but the script in the command exports Variable
	FromUnset    StartSource = "unset"    // the entrypoint's default, because Variable is not set
	FromFile     StartSource = "file"
)

// The options and variables by which a server bootstraps.
const (
	NewCluster      = "wsrep_new_cluster"
	ClusterAddress  = "wsrep_cluster_address"
	ProviderOptions = "wsrep_provider_options"
	EmptyAddress    = "gcomm://"

	BitnamiBootstrap = "MARIADB_GALERA_CLUSTER_BOOTSTRAP"
	BitnamiForce     = "MARIADB_GALERA_FORCE_SAFETOBOOTSTRAP"
	BitnamiAddress   = "MARIADB_GALERA_CLUSTER_ADDRESS"
)

// Option returns the option of that name, the zero value if it is not known to be set. s may be nil.
func (s *ContainerStart) Option(name string) StartOption {
	if s != nil {
		if at := slices.IndexFunc(s.Options, func(o StartOption) bool { return o.Name == name }); at >= 0 {
			return s.Options[at]
		}
	}
	return StartOption{}
}

// Bootstraps returns the options that make every start a bootstrap. s may be nil.
func (s *ContainerStart) Bootstraps() (found []StartOption) {
	if o := s.Option(NewCluster); o.Value == "1" {
		found = append(found, o)
	}
	if o := s.Option(ClusterAddress); o.Value == EmptyAddress {
		found = append(found, o)
	}
	if o := s.Option(ProviderOptions); strings.Contains(o.Value, "pc.bootstrap=1") {
		found = append(found, o)
	}
	return found
}

// Setting returns the option as its definition spells it.
func (o StartOption) Setting() string {
	switch {
	case o.Source == FromUnset:
		return "no " + o.Variable
	case o.Variable == BitnamiBootstrap:
		return o.Variable + "=yes"
	case o.Source == FromVariable:
		return o.Variable + "=" + o.Value
	}
	text := o.Name
	if o.Source != FromFile {
		text = "--" + strings.ReplaceAll(text, "_", "-")
	}
	if o.Name == NewCluster || o.Value == "" {
		return text
	}
	return text + "=" + o.Value
}

// Place returns the file or the part of the definition that has the option.
func (o StartOption) Place() string {
	switch o.Source {
	case FromFile:
		return cmp.Or(o.HostFile, o.File)
	case FromArgument, FromScript:
		return "container command"
	}
	return "container environment"
}
