package recovery

import (
	"path"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/internal/steps/shell"
)

// inVolume returns the start of a command that runs where a volume is mounted. helper defines that function.
func (s *session) inVolume(helper shell.Code, volume string) string {
	s.define = helper
	return Line("in_volume %s", volume)
}

// within runs a command in a volume. input, which may be empty, runs in the operator's shell and feeds it.
func (c command) within(volume string, input shell.Code) command {
	c.code = shell.Pipe(input, shell.Via(volume, shell.InShell(c.code)))
	if !c.shown.IsEmpty() {
		c.shown = shell.Pipe(input, shell.Via(volume, shell.InShell(c.shown)))
	}
	if c.block != nil {
		c.block.Within = prose.If(!input.IsEmpty(), "%s |\n", input.Block()) + volume
	}
	return c
}

// inVolume words an operation on files that the shell does not see. What repair wrote is sent there.
func inVolume(a instruction, volume string) []command {
	if a.Op != Place && a.Op != PlaceTree || a.phase == switchToStaged || a.phase == installStaged {
		return lists.Map(onFiles(a), func(c command) command { return c.within(volume, shell.Code{}) })
	}
	from := path.Join("OUT", a.From)
	if a.Op == PlaceTree {
		return []command{worded(a, (*composer).unpackTree).within(volume, shell.Cmd(Line("tar -C %s -cf - .", from)))}
	}
	pack := Line("tar -C %s -cf - ./%s", path.Dir(from), path.Base(from))
	return []command{worded(a, (*composer).unpack).within(volume, shell.Cmd(pack))}
}

// unpackTree installs the directory on standard input.
func (s *composer) unpackTree() {
	s.placeTree(func() shell.Code { return shell.Cmd(`tar -C "$new" -xpf -`) })
}

// unpack installs the file on standard input.
func (s *composer) unpack() {
	s.do(shell.Cmd("mkdir -p " + s.at(path.Dir(s.Path))))
	s.placeFile(func(to string) shell.Code { return shell.Cmd(Line("tar -xOf - ./%s", path.Base(s.From)), "> "+to) })
}

// piped copies a directory from one volume into another. What a pod prints before kubectl is attached is lost, so the
// sender waits for a line.
func piped(a instruction, from, to string) shell.Code {
	pack := shell.Cmd(Line("tar -C %s", path.Clean(a.sourcePath))+excluded(a.Lines), `--transform="s,^\./,/,;s,^/,./," -cf - .`)
	data := Quote(path.Clean(a.Host.Data))
	receive := shell.And(shell.Cmd("mkdir -p "+data), shell.Cmd("tar -C "+data+" -xpf -"))
	if a.fillsNewDirectory() {
		receive = worded(a, (*composer).unpackTree).code
	}
	return shell.Pipe(shell.Cmd("echo"), shell.Via(from, shell.InShell(shell.And(shell.Cmd("read go"), pack))), shell.Via(to, shell.InShell(receive)))
}
