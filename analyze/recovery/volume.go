package recovery

import (
	"path"

	"github.com/lastwrite/lastwrite/analyze/lists"
)

// A session is the shell that a list of commands is typed into.
type session struct {
	running map[string]pods // of each stateful set
	all     []Action
	alike   []Action // the current one, for all its hosts
	started []string // the lines that did it for all of them
	set     string   // whose pods these lines start; "" for all
	halted  []string // pods that KubeBlocks must not start
	once    []string // nodes whose server runs in a container for this start only
	unnamed []string // nodes whose container has a placeholder that was explained
	define  string   // a function that the next command needs
}

// inVolume words a line that runs where the volume is mounted. helper defines
// the function that does it for a volume.
func (s *session) inVolume(helper, volume string, l shellLine) string {
	s.define = helper
	if l.shell {
		return Line("in_volume %s sh -c %s", volume, l.text)
	}
	return Line("in_volume %s ", volume) + l.text
}

// inVolume words an operation on files that the shell does not see. in words a
// line that runs where they are; what repair wrote and new lines are sent there.
func (h *Host) inVolume(a Action, in func(shellLine) string) []string {
	switch p := path.Clean(a.Path); {
	case a.Op == Place || a.Op == PlaceTree:
		return []string{h.sent(path.Clean(a.From), p, func(l shellLine) string { return in(a.guarded(l)) })}
	case a.Op == Write && len(a.Lines) > 0:
		return []string{printed(a.Lines) + " | " + in(a.guarded(onlyShell(Line("cat > %s", p)).and(h.owned(p))))}
	}
	return lists.Map(h.onFiles(a), in)
}

// piped copies a directory from one volume into another. from and to word lines that run
// where these are mounted. What a pod prints before kubectl is attached is lost, so the
// sender waits for a line.
func (h *Host) piped(a Action, from, to func(shellLine) string) string {
	pack := Line("read go && tar -C %s"+excluded(a.Lines)+" --transform='s,^\\./,/,;s,^/,./,' -cf - .", path.Clean(a.Path))
	unpack := Line("mkdir -p %[1]s && tar -C %[1]s -xpf -", path.Clean(h.Data))
	return "echo | " + from(onlyShell(pack)) + " | " + to(onlyShell(unpack))
}

// sent sends a file or directory into the volume. The root of the volume is
// there already and takes what is in the directory.
func (h *Host) sent(from, to string, in func(shellLine) string) string {
	if to == h.Mount {
		return Line("tar -C OUT/%s -cf - . | ", from) + in(one(Line("tar -C %s -xpf -", to)).and(h.owned(to)))
	}
	dir, name := path.Dir(to), path.Base(from)
	unpack := onlyShell(Line("mkdir -p %[1]s && tar -C %[1]s -xpf -", dir))
	if name != path.Base(to) {
		unpack = unpack.and(Line("mv -T %s %s", path.Join(dir, name), to))
	}
	return Line("tar -C %s -cf - ./%s | ", path.Join("OUT", path.Dir(from)), name) + in(unpack.and(h.owned(to)))
}
