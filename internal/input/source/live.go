package source

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
)

// A LiveSign is one hint that a running server holds a directory.
type LiveSign struct {
	Path string // of the file that gives it away, within the tree or absolute
	Text string
}

// RefuseLive returns a *LiveError if a running server seems to hold one of
// dirs, unless Options.LiveOK says that this is fine.
func (t *Tree) RefuseLive(dirs ...string) error {
	if t.options.LiveOK || t.kind != Directory {
		return nil
	}
	running := t.processes()
	for _, dir := range dirs {
		if signs := t.live(dir, running); len(signs) > 0 {
			return &LiveError{Path: filepath.Join(t.path, filepath.FromSlash(dir)), Signs: signs}
		}
	}
	return nil
}

// HeldByServer reports whether a running server holds dir, and whether it has opened its storage
// engine. Without Options.LiveOK, RefuseLive has ruled that out.
func (t *Tree) HeldByServer(dir string) (running, opened bool) {
	if !t.options.LiveOK || t.kind != Directory {
		return false, false
	}
	signs := t.live(dir, t.processes())
	// A Galera server opens InnoDB only after it has joined its cluster.
	_, err := t.store.lstat(join(dir, "ibdata1"))
	locked := slices.ContainsFunc(signs, func(s LiveSign) bool { return isLockFile(filepath.Base(s.Path)) })
	return len(signs) > 0, len(signs) > 0 && (err != nil || locked)
}

// IsRecoveringPosition reports whether dir is held only by --wsrep-recover, which the units
// run before each start of a Galera server (MariaDB scripts/galera_recovery.sh). It opens
// InnoDB like a server that is up, and logs to a temporary file.
func (t *Tree) IsRecoveringPosition(dir string) bool {
	list, _ := t.listing(dir) // a directory that cannot be listed has been reported
	holders := t.holders(dir, list, t.processes())
	for pid := range holders {
		if args := processArguments(pid); !slices.Contains(args, "--wsrep_recover") && !slices.Contains(args, "--wsrep-recover") {
			return false
		}
	}
	return len(holders) > 0
}

// live returns the signs that a running server holds dir, a directory within
// the tree: locks on its files, a pid file with a live process, and on Linux
// processes that have files below dir open or mapped, and listening sockets
// there. Only what the caller may see on this host is found. A lock is probed
// through a descriptor for reading and given back at once.
func (t *Tree) live(dir string, running processes) []LiveSign {
	if !fs.ValidPath(dir) {
		return nil
	}
	var signs []LiveSign
	list, _ := t.listing(dir) // a directory that cannot be listed has been reported
	for _, e := range list {
		if !e.Type().IsRegular() {
			continue
		}
		name := join(dir, e.Name())
		if isLockFile(e.Name()) {
			if text := t.lockSign(name); text != "" {
				signs = append(signs, LiveSign{name, text})
			}
		}
		if strings.HasSuffix(e.Name(), ".pid") {
			if text := t.pidSign(name); text != "" {
				signs = append(signs, LiveSign{name, text})
			}
		}
	}
	signs = append(signs, t.heldSigns(dir, list, running)...)
	slices.SortFunc(signs, func(a, b LiveSign) int {
		return cmp.Or(cmp.Compare(a.Path, b.Path), cmp.Compare(a.Text, b.Text))
	})
	return slices.Compact(signs)
}

// incusUserSocket belongs to incus-user.socket, a proxy for unprivileged users. It listens while the daemon is stopped.
const incusUserSocket = "unix.socket.user"

// heldSigns returns a sign for each process that has files in or below dir
// open or mapped, and for each listening socket there.
func (t *Tree) heldSigns(dir string, list []fs.DirEntry, running processes) (signs []LiveSign) {
	if running.root == "" {
		return nil
	}
	full := filepath.Join(running.root, filepath.FromSlash(dir))
	signs = slices.Collect(maps.Values(t.holders(dir, list, running)))
	for _, name := range running.sockets {
		if isBelow(name, full) && filepath.Base(name) != incusUserSocket {
			signs = append(signs, LiveSign{name, "a process listens on this socket"})
		}
	}
	return signs
}

// holders returns the processes that have files in or below dir open or mapped, by their IDs.
func (t *Tree) holders(dir string, list []fs.DirEntry, running processes) map[int]LiveSign {
	full := filepath.Join(running.root, filepath.FromSlash(dir))
	held := make(map[int]LiveSign)
	hold := func(pid int, path, text string) {
		if have, ok := held[pid]; !ok || path < have.Path {
			held[pid] = LiveSign{path, fmt.Sprintf("the process %s %s", describeProcess(pid), text)}
		}
	}
	for _, f := range running.open {
		if isBelow(f.path, full) && writes(f.link) {
			hold(f.pid, f.path, "has it open")
		} else if base := path.Base(f.path); t.isSame(dir, base, list, f.link) && writes(f.link) {
			hold(f.pid, filepath.Join(full, base), "has it open")
		}
	}
	for _, f := range running.mapped {
		if _, ok := held[f.pid]; !ok && isBelow(f.path, full) {
			hold(f.pid, f.path, "has it memory-mapped")
		}
	}
	return held
}

// isSame reports whether link leads to the file called base in dir. A process
// in a container sees it under another path, but by the same base name.
func (t *Tree) isSame(dir, base string, list []fs.DirEntry, link string) bool {
	i, ok := slices.BinarySearchFunc(list, base, func(e fs.DirEntry, name string) int { return strings.Compare(e.Name(), name) })
	if !ok || !list[i].Type().IsRegular() || link == "" {
		return false
	}
	ours, err := t.store.lstat(join(dir, base))
	if err != nil {
		return false
	}
	theirs, err := os.Stat(link)
	return err == nil && os.SameFile(ours, theirs)
}

func isBelow(file, dir string) bool {
	return file == dir || strings.HasPrefix(file, strings.TrimSuffix(dir, string(filepath.Separator))+string(filepath.Separator))
}

// isLockFile tells the names of files on which servers hold locks: raft
// directories (dqlite-lock), Manticore (binlog.lock, TABLE.spl), InnoDB and
// Aria (ibdata1, aria_log_control).
func isLockFile(name string) bool {
	if name[0] >= '0' && name[0] <= '9' {
		return false // a segment; there can be 100,000 of them
	}
	switch name {
	case "dqlite-lock", "ibdata1", "aria_log_control":
		return true
	}
	switch path.Ext(name) {
	case ".lock", ".lck", ".spl":
		return true
	}
	return false
}

func (t *Tree) lockSign(name string) string {
	x, err := t.openFile(name)
	if err != nil {
		return ""
	}
	defer x.close()
	return lockHolder(x.file)
}

// pidSign looks for the process that a pid file names. Number 1 comes from a
// container and says nothing about this host; a process that is younger than
// the file is another one.
func (t *Tree) pidSign(name string) string {
	x, err := t.openFile(name)
	if err != nil {
		return ""
	}
	defer x.close()
	const longest = 32
	text, err := io.ReadAll(io.NewSectionReader(x, 0, min(x.size, longest)))
	if err != nil && !errors.Is(err, io.EOF) {
		return ""
	}
	first, _, _ := strings.Cut(strings.TrimSpace(string(text)), "\n")
	pid, err := strconv.Atoi(strings.TrimSpace(first))
	if err != nil || pid <= 1 || !processLives(pid, x.info.ModTime()) {
		return ""
	}
	if !mayBeServer(pid) || t.servesAnotherDirectory(pid, name) {
		return ""
	}
	return fmt.Sprintf("names the process %s, which is running", describeProcess(pid))
}

// serverPrograms are parts of the names of servers, and of the programs that their state transfers start.
var serverPrograms = []string{"maria", "mysql", "wesql", "garb", "searchd", "manticore", "incus", "lxd", "dqlite", "cowsql", "juju", "micro", "k8s",
	"wsrep_sst", "xtrabackup", "rsync", "socat", "stunnel"}

// mayBeServer reports whether a process can have written a pid file in a data directory. The number in a
// copied file belongs to whatever runs on this host. Where the system tells no names, no process counts.
func mayBeServer(pid int) bool {
	name := processName(pid)
	isServer := slices.ContainsFunc(serverPrograms, func(part string) bool { return strings.Contains(name, part) })
	isHidden := name == "" && runtime.GOOS == "linux" // by the hidepid option of /proc
	return isHidden || isServer || slices.ContainsFunc(processArguments(pid), func(arg string) bool { return strings.HasPrefix(arg, "--datadir") })
}

// servesAnotherDirectory reports whether a pid file was copied: the --datadir of its process, a
// server or an SST script, holds another file of that name.
func (t *Tree) servesAnotherDirectory(pid int, name string) bool {
	args, dir := processArguments(pid), ""
	for i, arg := range args {
		if value, ok := strings.CutPrefix(arg, "--datadir="); ok {
			dir = value
		} else if i > 0 && args[i-1] == "--datadir" {
			dir = arg
		}
	}
	ours, err := t.store.lstat(name)
	if err != nil || !path.IsAbs(dir) {
		return false
	}
	theirs, err := os.Stat(path.Join("/proc", strconv.Itoa(pid), "root", dir, path.Base(name))) // it may have mounts of its own
	return err == nil && !os.SameFile(ours, theirs)
}

func describeProcess(pid int) string {
	if name := processName(pid); name != "" {
		return fmt.Sprintf("%d (%s)", pid, Printable(name))
	}
	return strconv.Itoa(pid)
}
