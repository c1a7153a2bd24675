package recovery

import (
	"path"

	"github.com/lastwrite/lastwrite/internal/steps/shell"
)

// The host of a container has no programs of the database. A restore changes the files on the host, and runs the programs in the server's image.

// NewVolumeHost returns a host whose container has its data directory in a named volume, or in a directory of the host.
func NewVolumeHost(node, product, options, volume string) *Host {
	h := NewHost(node, product, volume+"/_data", options, "")
	if named := volumeDirectory.FindStringSubmatch(path.Clean(volume)); named != nil { // the engine finds it only by its name
		h.Object, h.Data, h.Mount = named[1], named[0], ""
	} else if path.IsAbs(volume) {
		h.SetBindMount(path.Clean(volume))
	}
	return h
}

// FindsContainerByVolume reports whether the hosts of a kind need the name of a volume.
func FindsContainerByVolume(options string) bool {
	return ParseHostOptions(options).Kind.environment().traits().startsByMount
}

// imageEngine returns the program that runs the server's image, "" unless a known volume is the data directory of a container.
func (h *Host) imageEngine() string {
	if h.Object == "" || h.Data != h.Object && path.Base(h.Data) != "_data" {
		return ""
	}
	return h.traits().engine
}

// findContainer sets $c.
func (h *Host) findContainer() shell.Code {
	return shell.Cmd("c=$(" + h.imageEngine() + Line(" ps -aq --filter volume=%s)", h.Object))
}

func (h *Host) inspect(format string) string {
	return h.imageEngine() + " inspect -f '" + format + `' "$c"`
}

// requireContainer demands that exactly one container has the volume, as the data directory of its image.
func (h *Host) requireContainer() Guard {
	mounts := shell.Cmd(h.inspect("{{range .Mounts}}{{println .Source .Destination}}{{end}}"))
	isMounted := shell.Pipe(mounts, commandf("grep -qxF %s", h.Data+" "+imageDataDir))
	return demand("exactly one container must mount this volume at "+imageDataDir, h.findContainer(), isMounted)
}

// inBareImage runs a command in the image of $c, without any volume.
func (h *Host) inBareImage(command string) shell.Code {
	return shell.Cmd(h.imageEngine()+" run --rm --entrypoint env", `"$(`+h.inspect("{{.Image}}")+`)" `+command)
}

// defineInImage makes "in_image COMMAND" run as root in the image, with the server's mounts and the work directory, and without a network.
func (h *Host) defineInImage(options string) shell.Code {
	if h.imageEngine() == "" {
		return shell.Code{}
	}
	run := shell.Cmd(h.imageEngine()+" run --rm -i -u 0 --network none --security-opt label=disable",
		`--volumes-from "$c" -v "$PWD:$PWD" -w "$PWD" --entrypoint env`+options, `"$(`+h.inspect("{{.Image}}")+`)" "$@"`)
	return shell.And(h.findContainer(), shell.Group(run).Between("in_image() ", ""))
}

// tool returns the start of a command that runs a program of the database.
func (h *Host) tool(program string) string {
	if h.imageEngine() != "" {
		return "in_image " + program
	}
	return program
}

// storageOptions matches the arguments of a container that a server needs to open its files.
const storageOptions = `--(loose.)?(innodb|lower|plugin|file|aria|gtid|enforce)[^ "]*`

// findStorageOptions is a filter that prints them with their values, from a command in JSON.
func findStorageOptions() shell.Code {
	return shell.Pipe(shell.Cmd(joinValues), shell.Cmd("grep -oE -e '"+storageOptions+"'"), shell.Cmd("xargs"))
}

// asServer runs code that starts the server's program on $DATA. In an image, code has the environment of the container, and its
// options as "$@". It must have no single quotes there.
func (h *Host) asServer(code shell.Code) shell.Code {
	if h.imageEngine() == "" {
		return code
	}
	options := shell.Pipe(shell.Cmd(h.inspect("{{json .Args}}")), findStorageOptions())
	inside := shell.And(shell.Cmd("DATA="+imageDataDir+` && chown mysql "$DATA"`), code)
	return shell.And(h.defineInImage(" --env-file /dev/stdin"), shell.Capture("options", options),
		shell.Pipe(shell.Cmd(h.inspect("{{range .Config.Env}}{{println .}}{{end}}")), shell.InShell(inside).Between("in_image ", "").With("- $options")))
}

// serverArguments is the end of a command line of the server's program within asServer.
func (h *Host) serverArguments() string {
	if h.imageEngine() != "" {
		return `--user=mysql "$@"`
	}
	return "--user=mysql"
}
