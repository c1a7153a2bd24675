package containerstart

import (
	"cmp"
	"io/fs"
	"path"
	"regexp"
	"strings"
)

const quadletDir = "etc/containers/systemd"

var unitName = regexp.MustCompile(`^\w[\w@.-]*\.service$`)

// ReadQuadlets returns the database containers that root's Quadlet files define. They exist only while their units run.
// The keys and the default names are those of podman-systemd.unit(5). Drop-ins are not read, so no option is taken from them.
func ReadQuadlets(machine fs.FS) (all []Stored) {
	files, _ := fs.Glob(machine, quadletDir+"/*.container") // the pattern is valid
	for _, file := range files {
		name := strings.TrimSuffix(path.Base(file), ".container")
		keys := readUnitFile(machine, file)
		d := &Definition{
			Name: cmp.Or(keys.last("ContainerName"), "systemd-"+name), Unit: cmp.Or(keys.last("ServiceName"), name) + ".service",
			HasImageCommand: true, IsPartial: true,
		}

		for _, volume := range keys["Volume"] {
			source, rest, _ := strings.Cut(volume, ":")
			destination, options, _ := strings.Cut(rest, ":")
			below, holdsData := dataBelowMount[path.Clean(destination)]
			if !holdsData || strings.Contains(","+options+",", ",ro,") || !unitName.MatchString(d.Unit) {
				continue
			}

			if base, isUnit := strings.CutSuffix(source, ".volume"); isUnit {
				source = cmp.Or(readUnitFile(machine, path.Join(quadletDir, source)).last("VolumeName"), "systemd-"+base)
			}
			dir := source
			if !path.IsAbs(source) {
				dir = path.Join("/var/lib/containers/storage/volumes", source, "_data")
			}
			all = append(all, Stored{Definition: d, Volume: source, DataDir: path.Join(dir, below)})
		}
	}
	return all
}

// unitKeys has the values of each key of a unit file, whatever its section.
type unitKeys map[string][]string

func (k unitKeys) last(key string) string {
	if values := k[key]; len(values) > 0 {
		return values[len(values)-1]
	}
	return ""
}

func readUnitFile(machine fs.FS, file string) unitKeys {
	text, _ := fs.ReadFile(machine, file) // an unreadable file defines nothing
	keys := unitKeys{}
	for line := range strings.Lines(string(text)) {
		key, value, _ := strings.Cut(line, "=")
		key = strings.TrimSpace(key)
		keys[key] = append(keys[key], strings.TrimSpace(value))
	}
	return keys
}
