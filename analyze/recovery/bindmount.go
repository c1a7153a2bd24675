package recovery

import (
	"encoding/json"
	"io/fs"
	"path"
	"slices"
)

// The files in which the engines describe their containers, as patterns below the root of a host.
const (
	dockerContainers = "var/lib/docker/containers/*/config.v2.json"
	podmanContainers = "var/lib/containers/storage/overlay-containers/*/userdata/config.json" // the OCI runtime specification
)

// ImageDataDir is the data directory in the images of MariaDB and Percona.
const ImageDataDir = "/var/lib/mysql"

// A mount is an entry of Docker's MountPoints, or of the mounts of a runtime specification.
type mount struct {
	Type, Source, Destination string
	RW                        bool     // Docker
	Options                   []string // Podman
}

// recognise finds the container that has a data directory of the host as a bind mount. The
// object is the source of that mount: the engines filter by it as they do by a volume's name.
func (e *container) recognise(host fs.FS, data string) (object string, ok bool) {
	_, source := e.bindMount(host, data)
	return source, source != ""
}

// bindMount returns the description of a container that mounts a data directory where a server
// writes, and the source of the mount. The directory of a server that is installed on the host
// does not count: a container on it is a backup job. If data is ".", host is the data directory
// itself, and has only the description that Markers chose for it.
func (e *container) bindMount(host fs.FS, data string) (file, source string) {
	installed := data == "var/lib/mysql" && (exists(host, "usr/sbin/mariadbd") || exists(host, "usr/sbin/mysqld") || exists(host, "usr/libexec/mysqld"))
	if installed || isInVolume(data) {
		return "", ""
	}
	files, _ := fs.Glob(host, e.descriptions) // the pattern is valid
	for _, file := range files {
		for _, m := range mountsOf(host, file) {
			source := path.Clean(m.Source)
			holdsData := source == "/"+data || data == "." && len(files) == 1 && path.IsAbs(source)
			writable := m.RW || m.Options != nil && !slices.Contains(m.Options, "ro")
			if m.Type == "bind" && holdsData && writable && path.Clean(m.Destination) == ImageDataDir {
				return file, source
			}
		}
	}
	return "", ""
}

func isInVolume(dir string) bool {
	kind, _, _ := volumeOf(dir)
	return kind.Environment().Traits().StartsByMount
}

// mountsOf returns the mounts in the description of a container, none if it does not parse.
func mountsOf(host fs.FS, file string) []mount {
	var description struct {
		MountPoints map[string]mount
		Mounts      []mount
	}
	if json.Unmarshal([]byte(start(host, file)), &description) != nil {
		return nil
	}
	return append(description.Mounts, description.MountPoints[ImageDataDir])
}

// IsBindMounted reports whether the files of a host show that a container runs on a data directory of it.
func IsBindMounted(host fs.FS, data string) bool {
	_, object := Recognise(host, data)
	return path.IsAbs(object)
}

// SetBindMount notes that the server's container mounts a directory of the host as its data directory.
func (h *Host) SetBindMount(source string) { h.Object, h.Data, h.Mount = source, source, "" }

func isContainerDescription(name string) bool {
	docker, _ := path.Match(dockerContainers, name)
	podman, _ := path.Match(podmanContainers, name)
	return docker || podman
}
