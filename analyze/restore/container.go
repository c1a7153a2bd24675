package restore

import (
	"path"

	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/shell"
)

// The host of a container has no programs of the database. A restore changes the files on the host, and runs the programs in the server's image.

// NewVolumeHost returns a host whose container has its data directory in a named volume, or in a directory of the host.
func NewVolumeHost(node, product, options, volume string) *recovery.Host {
	h := recovery.NewHost(node, product, volume+"/_data", options, "")
	if named := recovery.VolumeDirectory.FindStringSubmatch(path.Clean(volume)); named != nil { // the engine finds it only by its name
		h.Object, h.Data, h.Mount = named[1], named[0], ""
	} else if path.IsAbs(volume) {
		h.SetBindMount(path.Clean(volume))
	}
	return h
}

// FindsContainerByVolume reports whether the hosts of a kind need the name of a volume.
func FindsContainerByVolume(options string) bool {
	return recovery.ParseHostOptions(options).Kind.Environment().Traits().StartsByMount
}

// imageEngine returns the program that runs the server's image, "" unless a known volume is the data directory of a container.
func imageEngine(h *recovery.Host) string {
	if h.Object == "" || h.Data != h.Object && path.Base(h.Data) != "_data" {
		return ""
	}
	return h.Traits().Engine
}

// findContainer sets $c.
func findContainer(h *recovery.Host) shell.Code {
	return shell.Cmd("c=$(" + imageEngine(h) + recovery.Line(" ps -aq --filter volume=%s)", h.Object))
}

func inspect(h *recovery.Host, format string) string {
	return imageEngine(h) + " inspect -f '" + format + `' "$c"`
}

// RequireContainer demands that exactly one container has the volume, as the data directory of its image.
func RequireContainer(h *recovery.Host) recovery.Guard {
	mounts := shell.Cmd(inspect(h, "{{range .Mounts}}{{println .Source .Destination}}{{end}}"))
	isMounted := shell.Pipe(mounts, recovery.Commandf("grep -qxF %s", h.Data+" "+recovery.ImageDataDir))
	return demand("exactly one container must mount this volume at "+recovery.ImageDataDir, findContainer(h), isMounted)
}

// inBareImage runs a command in the image of $c, without any volume.
func inBareImage(h *recovery.Host, command string) shell.Code {
	return shell.Cmd(imageEngine(h)+" run --rm --entrypoint env", `"$(`+inspect(h, "{{.Image}}")+`)" `+command)
}

// defineInImage makes "in_image COMMAND" run as root in the image, with the server's mounts and the work directory, and without a network.
func defineInImage(h *recovery.Host, options string) shell.Code {
	if imageEngine(h) == "" {
		return shell.Code{}
	}
	run := shell.Cmd(imageEngine(h)+" run --rm -i -u 0 --network none --security-opt label=disable",
		`--volumes-from "$c" -v "$PWD:$PWD" -w "$PWD" --entrypoint env`+options, `"$(`+inspect(h, "{{.Image}}")+`)" "$@"`)
	return shell.And(findContainer(h), shell.Group(run).Between("in_image() ", ""))
}

// tool returns the start of a command that runs a program of the database.
func tool(h *recovery.Host, program string) string {
	if imageEngine(h) != "" {
		return "in_image " + program
	}
	return program
}

// storageOptions matches the arguments of a container that a server needs to open its files.
const storageOptions = `--(loose.)?(innodb|lower|plugin|file|aria|gtid|enforce)[^ "]*`

// findStorageOptions is a filter that prints them with their values, from a command in JSON.
func findStorageOptions() shell.Code {
	return shell.Pipe(shell.Cmd(recovery.JoinValues), shell.Cmd("grep -oE -e '"+storageOptions+"'"), shell.Cmd("xargs"))
}

// asServer runs code that starts the server's program on $DATA. In an image, code has the environment of the container, and its
// options as "$@". It must have no single quotes there.
func asServer(h *recovery.Host, code shell.Code) shell.Code {
	if imageEngine(h) == "" {
		return code
	}
	options := shell.Pipe(shell.Cmd(inspect(h, "{{json .Args}}")), findStorageOptions())
	inside := shell.And(shell.Cmd("DATA="+recovery.ImageDataDir+` && chown mysql "$DATA"`), code)
	return shell.And(defineInImage(h, " --env-file /dev/stdin"), shell.Capture("options", options),
		shell.Pipe(shell.Cmd(inspect(h, "{{range .Config.Env}}{{println .}}{{end}}")), shell.InShell(inside).Between("in_image ", "").With("- $options")))
}

// serverArguments is the end of a command line of the server's program within asServer.
func serverArguments(h *recovery.Host) string {
	if imageEngine(h) != "" {
		return `--user=mysql "$@"`
	}
	return "--user=mysql"
}
