package collect

import (
	"context"
	"fmt"
	"os"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/internal/input/containerstart"
	"github.com/lastwrite/lastwrite/internal/input/hostfacts"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// A container is the part of "container inspect" that Docker and Podman have in common.
type container struct {
	ID    string `json:"Id"`
	Name  string
	Image string
	State struct {
		Running, Restarting, OOMKilled bool
		Error                          string // a successful start clears it: moby/moby container/state.go, SetRunning
		StartedAt                      string
	}
	HostConfig   struct{ Memory int64 }
	RestartCount int
	Config       containerstart.Config
	Mounts       []containerMount
}

func (c container) hasImageZone() bool {
	return c.Config.Timezone == "" && !slices.ContainsFunc(c.Config.Env, func(v string) bool { return strings.HasPrefix(v, "TZ=") })
}

type containerMount = containerstart.EngineMount

func (c container) settings() map[string]string {
	return map[string]string{"Image": c.Config.Image, "User": c.Config.User, "MemoryMax": prose.If(c.HostConfig.Memory > 0, "%d", c.HostConfig.Memory)}
}

// definition returns how the container starts. The helper has its image and its mounts, but not the files that were changed in it.
func (c container) definition(ctx context.Context, engine Transport) *containerstart.Definition {
	d := c.Config.Definition(c.Name, c.Mounts)
	if engine != Docker { // the steps know only Docker's Compose
		d.Compose = nil
	}
	changes, err := runClient(ctx, nil, string(engine), "diff", c.ID)
	d.IsPartial = err != nil || slices.ContainsFunc(strings.Fields(string(changes)), func(file string) bool {
		isMounted := slices.ContainsFunc(c.Mounts, func(m containerMount) bool { return path.Clean(m.Destination) == file })
		return path.Ext(file) == ".cnf" && strings.HasPrefix(file, "/etc/") && !isMounted // Bitnami's entrypoint writes its own
	})
	return d
}

// AfterComposeDown is the advice for a host without the containers of a cluster.
const AfterComposeDown = `After "docker compose down", run "docker compose create" in the project's directory, and collect again. ` +
	`Do not use "up": it starts the servers`

// volumeRoots are where the engines keep named volumes. The helper mounts a volume under
// that path, by which the analysis knows the engine and the volume.
var volumeRoots = map[Transport]string{Docker: "var/lib/docker/volumes", Podman: "var/lib/containers/storage/volumes"}

// ContainerTargets returns a target for each named container. Without names it takes the
// containers, running or not, that mount a usual data directory or one of paths.
func ContainerTargets(ctx context.Context, engine Transport, names, paths []string) ([]Target, error) {
	if i := slices.IndexFunc(names, func(name string) bool { return !validName.MatchString(name) }); i >= 0 {
		return nil, fmt.Errorf("--%s %q is not the name of a container", engine, names[i])
	}
	containers, err := inspectContainers(ctx, engine, names)
	if err != nil {
		return nil, err
	}

	var targets []Target
	for _, c := range containers {
		c.Name = strings.TrimPrefix(c.Name, "/")
		mounts := c.dataMounts(paths)
		switch {
		case len(mounts) > 0 && slices.ContainsFunc(c.Mounts, containerMount.IsKollaConfig):
			return nil, fmt.Errorf("container %s belongs to kolla-ansible, whose unit and options are on the host; collect all controllers with:\n"+
				"lastwrite collect --ssh CONTROLLER,... --out DIR", c.Name)
		case len(mounts) > 0 && validName.MatchString(c.Name):
			targets = append(targets, containerTarget(engine, c, mounts))
		case len(names) > 0:
			return nil, fmt.Errorf("container %s mounts no known data directory; name the mount point with --path DIR", c.Name)
		}
	}
	if len(targets) == 0 && engine == Podman {
		if units := containerstart.ReadQuadlets(os.DirFS("/")); len(units) > 0 {
			return nil, fmt.Errorf("the units of Quadlet have removed their containers. Leave them stopped, and read the volumes:\n%s", analyzeStored(units))
		}
	}
	if len(targets) == 0 {
		return nil, fmt.Errorf("no container of %s mounts a known data directory. %s. For another mount point, add --path DIR", engine, AfterComposeDown)
	}
	slices.SortFunc(targets, func(a, b Target) int { return strings.Compare(a.record.Name, b.record.Name) })
	return targets, nil
}

// dataMounts returns the mounts that hold one of paths, else the one of the server's --datadir, else those of usual data directories.
func (c container) dataMounts(paths []string) []containerMount {
	if named, _, found := c.Config.NamedDataMount(c.Mounts); found && len(paths) == 0 {
		return []containerMount{named}
	}
	return lists.Where(c.Mounts, func(m containerMount) bool { return holdsDataDir(m.Destination, paths) })
}

// holdsDataDir reports whether a mount point is a data directory, or above one. They are
// paths, or the usual ones if there are none.
func holdsDataDir(mountPoint string, paths []string) bool {
	if len(paths) == 0 {
		paths = imageDataDirs
	}
	return slices.ContainsFunc(paths, func(dir string) bool {
		below, ok := strings.CutPrefix(path.Clean(dir)+"/", path.Clean(mountPoint)+"/")
		return ok && (below == "" || mountPoint != "/var" && mountPoint != "/var/lib") // not an agent that mounts the host
	})
}

// imageDataDirs are the data directories of the usual images.
var imageDataDirs = []string{"/var/lib/mysql", "/bitnami/mariadb", "/var/lib/manticore", "/data/mysql"}

// containerTarget reads the mounts of a container from a second one with the same image,
// which has no network and mounts them read-only.
func containerTarget(engine Transport, c container, mounts []containerMount) Target {
	argv := []string{
		string(engine), "run", "--rm", "--interactive", "--pull=never", "--network=none", "--user=0", "--workdir=/", "--no-healthcheck",
		"--log-driver=none", "--security-opt=label=disable", "--entrypoint=sh", "--volumes-from=" + c.ID + ":ro",
	}
	req := request{Host: string(engine)}
	for _, m := range mounts {
		dir := strings.TrimPrefix(m.Destination, "/")
		if m.Type == "volume" && validName.MatchString(m.Name) {
			dir = volumeMountPoint(engine, m)
			argv = append(argv, "--volume="+m.Name+":/"+dir+":ro")
		} else if m.Type == "bind" && path.IsAbs(m.Source) {
			// At its own mount point, the directory would get the option files of the unmodified image.
			dir = path.Join("bind-mounts", m.Source, "_data")
			argv = append(argv, "--volume="+m.Source+":/"+dir+":ro")
		}
		req.Paths = append(req.Paths, dir)
	}
	argv = append(argv, "--", c.Image, "-c", bootstrapScript())
	return Target{
		record: Record{Name: c.Name, Transport: engine, Address: c.Name}, request: req,
		inspect: func(ctx context.Context) *Container { return c.observe(ctx, engine, mounts) },
		connect: func(context.Context, bool) ([]string, func() error, error) { return argv, nil, nil },
	}
}

// volumeMountPoint returns where the helper mounts a named volume. If Docker has another data-root, the path tells the analysis that too.
func volumeMountPoint(engine Transport, m containerMount) string {
	usual := path.Join(volumeRoots[engine], m.Name, "_data")

	// The path of another driver's volume may exist only while it is mounted, and a colon would end the path in --volume.
	isLocal := path.IsAbs(m.Source) && strings.HasSuffix(m.Source, "/volumes/"+m.Name+"/_data")
	if engine != Docker || !isLocal || m.Source == "/"+usual || strings.Contains(m.Source, ":") {
		return usual
	}
	return path.Join("docker-data-root", path.Clean(m.Source))
}

// inspectContainers describes the named containers, or all of them.
func inspectContainers(ctx context.Context, engine Transport, names []string) ([]container, error) {
	if engine == Docker {
		if err := requireDockerDaemon(ctx); err != nil {
			return nil, err
		}
	}
	ids := names
	if len(names) == 0 {
		out, err := runClient(ctx, nil, string(engine), "ps", "--all", "--quiet")
		if err != nil {
			return nil, err
		}
		ids = strings.Fields(string(out))
	}
	var containers []container
	if len(ids) > 0 {
		if err := queryClient(ctx, &containers, append([]string{string(engine), "container", "inspect", "--"}, ids...)...); err != nil {
			return nil, err
		}
	}
	return containers, nil
}

// observe reads the state and the log of a container, and asks its server. mounts are those of its data.
func (c container) observe(ctx context.Context, engine Transport, mounts []containerMount) *Container {
	seen := &Container{
		Running: c.State.Running, Restarting: c.State.Restarting, OOMKilled: c.State.OOMKilled, Restarts: c.RestartCount,
		Error: c.State.Error, Settings: c.settings(), IsReadOnly: !slices.ContainsFunc(mounts, containerMount.MayBeWritable),
		Holds: hostfacts.Local().ContainerHolds(string(engine), c.ID), HasImageZone: c.hasImageZone(),
	}
	if slices.ContainsFunc(c.Mounts, containerMount.IsKollaConfig) {
		seen.Holds = append(hostfacts.Local().KollaHolds(), seen.Holds...)
	}

	if engine != Docker || strings.HasPrefix(dockerEndpoint(), "unix:") { // the records of a remote engine are on its own host
		seen.Recoveries = c.readRecoveries(hostfacts.Local(), mounts, time.Now())
	}

	definition := inBackground(func() *containerstart.Definition { return c.definition(ctx, engine) })
	log := inBackground(func() []byte { return readLog(ctx, string(engine), "logs", "--tail="+logLines, "--", c.ID) })
	seen.ask(ctx, lists.Map(mounts, func(m containerMount) string { return m.Destination }), string(engine), "exec", c.ID)
	seen.Definition, seen.Log = definition(), log()
	return seen
}
