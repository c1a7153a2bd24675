package containerstart

import (
	"cmp"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
)

const quadletDir = "etc/containers/systemd"

var unitName = regexp.MustCompile(`^\w[\w@.-]*\.service$`)

// ReadQuadlets returns the database containers that root's Quadlet files define. They exist only while their units run.
// The keys and the default names are those of podman-systemd.unit(5). Drop-ins are not read, so no option is taken from them.
// Specifiers have the values that systemd.unit(5) gives them for the system manager.
func ReadQuadlets(machine fs.FS) (all []Stored) {
	files := findQuadlets(machine)
	for _, file := range slices.Sorted(maps.Keys(files)) {
		name, isContainer := strings.CutSuffix(file, ".container")
		if !isContainer {
			continue
		}

		keys := readUnitFile(machine, files[file])
		d := &Definition{
			Name: cmp.Or(keys.last("ContainerName"), "systemd-"+name), Unit: cmp.Or(keys.last("ServiceName"), name) + ".service",
			HasImageCommand: true, IsPartial: true,
		}

		for _, m := range keys.mounts() {
			source := strings.NewReplacer("%%", "%", "%h", "/root", "%S", "/var/lib", "%N", strings.TrimSuffix(d.Unit, ".service")).Replace(m.source)
			below, holdsData := dataBelowMount[path.Clean(m.destination)]
			if !holdsData || m.isReadOnly || source == "" || !unitName.MatchString(d.Unit) {
				continue
			}

			if base, isUnit := strings.CutSuffix(source, ".volume"); isUnit {
				source = cmp.Or(readUnitFile(machine, files[source]).last("VolumeName"), "systemd-"+base)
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

// findQuadlets returns the path of each of root's Quadlet files by its name. The generator also reads subdirectories, except
// that of the rootless users, and takes the first file of a name (containers/podman pkg/systemd/quadlet/unitdirs.go getRootDirs).
func findQuadlets(machine fs.FS) map[string]string {
	files := map[string]string{}
	_ = fs.WalkDir(machine, quadletDir, func(dir string, e fs.DirEntry, err error) error { // an unreadable directory defines nothing
		switch {
		case err != nil, dir == quadletDir+"/users":
			return fs.SkipDir
		case e.IsDir():
			entries, _ := fs.ReadDir(machine, dir)
			for _, file := range entries {
				files[file.Name()] = cmp.Or(files[file.Name()], path.Join(dir, file.Name()))
			}
		}
		return nil
	})
	return files
}

// unitKeys has the values of each key of a unit file, whatever its section.
type unitKeys map[string][]string

func (k unitKeys) last(key string) string {
	if values := k[key]; len(values) > 0 {
		return values[len(values)-1]
	}
	return ""
}

type unitMount struct {
	source, destination string
	isReadOnly          bool
}

// mounts returns the values of Volume= and Mount=. They are those of --volume and --mount in podman-run(1).
func (k unitKeys) mounts() (all []unitMount) {
	for _, volume := range k["Volume"] {
		source, rest, _ := strings.Cut(volume, ":")
		destination, options, _ := strings.Cut(rest, ":")
		all = append(all, unitMount{source, destination, strings.Contains(","+options+",", ",ro,")})
	}

	for _, mount := range k["Mount"] {
		o := map[string]string{}
		for option := range strings.SplitSeq(mount, ",") {
			key, value, hasValue := strings.Cut(option, "=")
			if !hasValue {
				value = "true"
			}
			o[key] = value
		}
		if o["type"] == "bind" || o["type"] == "volume" {
			isReadOnly := cmp.Or(o["ro"], o["readonly"]) == "true"
			all = append(all, unitMount{cmp.Or(o["source"], o["src"]), cmp.Or(o["destination"], o["dst"], o["target"]), isReadOnly})
		}
	}
	return all
}

func readUnitFile(machine fs.FS, file string) unitKeys {
	text, _ := fs.ReadFile(machine, file) // an unreadable file defines nothing
	keys := unitKeys{}
	for line := range strings.Lines(string(text)) {
		key, value, _ := strings.Cut(line, "=")
		key = strings.TrimSpace(key)
		keys[key] = append(keys[key], strings.Trim(strings.TrimSpace(value), `"`))
	}
	return keys
}
