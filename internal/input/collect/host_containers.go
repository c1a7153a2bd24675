package collect

import (
	"context"
	"encoding/json"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/input/containerstart"
	"github.com/lastwrite/lastwrite/internal/input/hostfacts"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// This file finds the containers of the host on which the agent runs.

const podmanContainers = "var/lib/containers/storage/overlay-containers"

// bindMounts returns the directories of a machine that containers have as their data. It asks no engine.
func bindMounts(machine fs.FS) []string {
	sources := lists.Map(containerstart.Defined(machine), func(s containerstart.Stored) string { return s.Volume })

	files, _ := fs.Glob(machine, podmanContainers+"/*/userdata/config.json") // the pattern is valid
	for _, file := range files {
		var specification struct{ Mounts []containerMount }
		if text, err := fs.ReadFile(machine, file); err != nil || json.Unmarshal(text, &specification) != nil { // it is being created or removed
			continue
		}
		for _, m := range specification.Mounts {
			if path.Clean(m.Destination) == "/var/lib/mysql" {
				sources = append(sources, m.Source)
			}
		}
	}
	return lists.Map(lists.Where(sources, path.IsAbs), func(source string) string { return path.Clean(source)[1:] })
}

// ObserveContainer completes what this machine shows of a data directory with the only container that writes to it.
// Between two automatic starts, such a container has no process.
func ObserveContainer(ctx context.Context, dir string, h analyze.Host) analyze.Host {
	c := containerOn(ctx, dir)
	if c == nil {
		return h
	}
	return c.observeFromHost(dir, h)
}

func (c *Container) observeFromHost(dir string, h analyze.Host) analyze.Host {
	c.HasImageZone = false // the agent has that of the host
	ofHost := h.Facts
	h = c.Observe(h)
	if ofHost != nil {
		ofHost.Manager = h.Facts.Manager
		if c.Reply != nil {
			ofHost.Reply = c.Reply
		}
		h.Facts = ofHost
	}

	// A server is not called healthy while its free space is unknown.
	if storage, err := hostfacts.StatStorage(dir); err == nil && h.Facts.Storage == nil {
		storage.Owner, storage.Mode = "", "" // the host has other names for the container's users
		h.Facts.Storage = storage
	}

	h.Facts.Transfer = c.SampleTransfer(os.DirFS(dir))
	h.Facts.HostName, _ = os.Hostname() // without it, the steps tell the hosts apart by their files
	return h
}

func containerOn(ctx context.Context, dir string) *Container {
	holdsDir := func(m containerMount) bool {
		return m.MayBeWritable() && strings.HasPrefix(dir+"/", path.Clean(m.Source)+"/")
	}
	isServer := func(c container) bool {
		hasOtherManager := slices.ContainsFunc(c.Mounts, containerMount.IsKollaConfig) || strings.Contains(c.Name, "galera-bundle")
		return slices.ContainsFunc(c.dataMounts(nil), holdsDir) && !hasOtherManager
	}

	for _, engine := range enginesInUse() {
		short, cancel := context.WithTimeout(ctx, logWait)
		all, _ := inspectContainers(short, engine, nil) // the files and the processes still count
		cancel()
		if servers := lists.Where(all, isServer); len(servers) == 1 {
			return servers[0].observe(ctx, engine, lists.Where(servers[0].dataMounts(nil), holdsDir))
		}
	}
	return nil
}

// enginesInUse returns the engines that a query neither starts nor initializes.
func enginesInUse() (engines []Transport) {
	if isProcessRunning("dockerd") && strings.HasPrefix(dockerEndpoint(), "unix:") {
		engines = append(engines, Docker)
	}
	if _, err := os.ReadDir("/" + podmanContainers); err == nil {
		engines = append(engines, Podman)
	}
	return engines
}
