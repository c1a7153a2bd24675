package containerstart

import (
	"cmp"
	"encoding/json"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// A Config is the part of a container's configuration that Docker's and Podman's clients print, and that Docker's daemon stores.
type Config struct {
	Image, User     string
	Env             []string
	Entrypoint, Cmd words
	Labels          map[string]string
	Timezone        string // of Podman
}

// words is a list, which Podman before 5 prints as one string.
type words []string

// UnmarshalJSON implements json.Unmarshaler.
func (w *words) UnmarshalJSON(data []byte) error {
	var text string
	if json.Unmarshal(data, &text) == nil {
		*w = strings.Fields(text)
		return nil
	}
	return json.Unmarshal(data, (*[]string)(w))
}

// An EngineMount is a mount as the engines describe it.
type EngineMount struct {
	Type, Name, Source, Destination string
	RW                              *bool
}

// MayBeWritable reports whether the mount is not known to be read-only.
func (m EngineMount) MayBeWritable() bool { return m.RW == nil || *m.RW }

// IsKollaConfig reports whether a mount has the configuration of a container of kolla-ansible
// (openstack/kolla-ansible ansible/roles/mariadb/defaults/main.yml).
func (m EngineMount) IsKollaConfig() bool {
	return path.Clean(m.Destination) == "/var/lib/kolla/config_files"
}

// Definition returns the definition of a container. The labels are those of docker/compose pkg/api/labels.go.
func (c Config) Definition(name string, mounts []EngineMount) *Definition {
	label := func(key string) string { return c.Labels["com.docker.compose."+key] }
	list := func(key string) []string {
		return strings.FieldsFunc(label(key), func(r rune) bool { return r == ',' })
	}
	d := &Definition{Name: name, Image: c.Image, Project: label("project"), Command: slices.Concat(c.Entrypoint, c.Cmd), Env: Variables(c.Env)}
	if d.Project != "" && label("oneoff") != "True" {
		d.Compose = &nodestate.Compose{
			Service: label("service"), Dir: label("project.working_dir"), Files: list("project.config_files"), EnvFiles: list("project.environment_file"),
		}
	}
	if unit := c.Labels["PODMAN_SYSTEMD_UNIT"]; unitName.MatchString(unit) && !strings.HasPrefix(unit, "podman-compose@") { // that one need not exist
		d.Unit = unit
	}
	for _, m := range mounts {
		mount := Mount{Destination: m.Destination}
		if m.Type == "bind" {
			mount.HostPath = m.Source
		}
		d.Mounts = append(d.Mounts, mount)
	}
	return d
}

// DockerRoot returns the data-root of a machine's daemon, as far as daemon.json tells.
func DockerRoot(machine fs.FS) string {
	var config struct {
		DataRoot string `json:"data-root"`
	}
	if text, err := fs.ReadFile(machine, "etc/docker/daemon.json"); err == nil {
		_ = json.Unmarshal(text, &config) // the daemon does not start with an invalid file
	}
	return path.Join("/", cmp.Or(config.DataRoot, "/var/lib/docker"))
}

// dataBelowMount has the mount points of the images of Galera, each with the data directory below it.
var dataBelowMount = map[string]string{"/var/lib/mysql": "", "/bitnami/mariadb": "data", "/bitnami": "mariadb/data"}

// NamedDataMount returns the innermost mount around the --datadir of a container's server, and the path below it.
func (c Config) NamedDataMount(mounts []EngineMount) (mount EngineMount, below string, found bool) {
	command := parseCommand(slices.Concat(c.Entrypoint, c.Cmd))
	dir, _ := command.server().Value("datadir")
	if !path.IsAbs(dir) || !command.isStandard(nil) { // other programs have an option of that name
		return mount, "", false
	}

	for _, m := range mounts {
		rest, isInside := strings.CutPrefix(path.Clean(dir)+"/", path.Clean(m.Destination)+"/")
		if isInside && len(m.Destination) > len(mount.Destination) {
			mount, below, found = m, strings.TrimSuffix(rest, "/"), true
		}
	}
	return mount, below, found
}

// dataBelow returns the path of the data directory below one of the mounts of a container.
func (c Config) dataBelow(m EngineMount, mounts []EngineMount) (below string, holdsData bool) {
	if named, below, found := c.NamedDataMount(mounts); found {
		return below, named.Destination == m.Destination
	}
	below, holdsData = dataBelowMount[path.Clean(m.Destination)]
	return below, holdsData
}

// A Stored is a database container, as the files of Docker's daemon describe it.
type Stored struct {
	Definition *Definition
	Volume     string // its name, or the source of the bind mount
	DataDir    string // on the host

	dir string // of the daemon's files about it, below the root of the host
}

// ReadStored returns the database containers below a data-root, by name. It needs no daemon (moby/moby container/container.go, config.v2.json).
func ReadStored(machine fs.FS, dockerRoot string) (all []Stored) {
	dir := path.Join(dockerRoot, "containers")[1:]
	entries, _ := fs.ReadDir(machine, dir) // most machines have none, and only root may read it
	for _, e := range entries {
		var c struct {
			Name        string
			Config      Config
			MountPoints map[string]EngineMount
		}
		text, err := fs.ReadFile(machine, path.Join(dir, e.Name(), "config.v2.json"))
		if err != nil || json.Unmarshal(text, &c) != nil { // it is being created or removed
			continue
		}
		mounts := lists.Map(slices.Sorted(maps.Keys(c.MountPoints)), func(key string) EngineMount { return c.MountPoints[key] })
		for _, m := range mounts {
			below, holdsData := c.Config.dataBelow(m, mounts)
			if !holdsData || !m.MayBeWritable() || slices.ContainsFunc(mounts, EngineMount.IsKollaConfig) {
				continue
			}
			s := Stored{c.Config.Definition(strings.TrimPrefix(c.Name, "/"), mounts), m.Source, path.Join(m.Source, below), path.Join(dir, e.Name())}
			if m.Type == "volume" {
				s.Volume = m.Name
				s.DataDir = path.Join(dockerRoot, "volumes", m.Name, "_data", below)
			}
			all = append(all, s)
		}
	}
	slices.SortStableFunc(all, func(a, b Stored) int { return cmp.Compare(a.Definition.Name, b.Definition.Name) })
	return all
}

// OnHost returns the start of the only container that writes to a data directory of a machine, nil if there is none.
func OnHost(machine fs.FS, dataDir string) *nodestate.ContainerStart {
	users := usersOf(machine, dataDir)
	if len(users) != 1 {
		return nil
	}
	start := (&resolver{Definition: users[0].Definition, host: machine}).resolve()
	start.Volume = users[0].Volume
	start.DataDir = dataDir
	return start
}

// DirectoryOf returns where Docker keeps the files of that container below the root of the machine, "" if there is none.
func DirectoryOf(machine fs.FS, dataDir string) string {
	if users := usersOf(machine, dataDir); len(users) == 1 {
		return users[0].dir
	}
	return ""
}

// Defined returns the database containers that the files of a machine describe.
func Defined(machine fs.FS) []Stored {
	return append(ReadStored(machine, DockerRoot(machine)), ReadQuadlets(machine)...)
}

func usersOf(machine fs.FS, dataDir string) []Stored {
	return lists.Where(Defined(machine), func(s Stored) bool { return s.DataDir == dataDir })
}
