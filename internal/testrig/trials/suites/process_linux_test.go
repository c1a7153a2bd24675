//go:build trials

package suites

import (
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// asMySQL runs a command as the server's user.
var asMySQL = []string{"setpriv", "--reuid=mysql", "--regid=mysql", "--clear-groups"}

// processes are command lines by process ID.
type processes map[int][]string

// statFields returns the fields of a stat file after the command name: the state, the parent, and so on.
func statFields(name string) []string {
	stat := readText(name)
	return strings.Fields(stat[strings.LastIndex(stat, ")")+1:])
}

func commandLine(pid int) []string {
	return strings.FieldsFunc(readText("/proc/"+strconv.Itoa(pid)+"/cmdline"), func(r rune) bool { return r == 0 })
}

// processTree returns a process and its descendants.
func processTree(root int) processes {
	children := map[string][]int{}
	for _, dir := range glob("/proc/[0-9]*") {
		pid, err := strconv.Atoi(filepath.Base(dir))
		if fields := statFields(dir + "/stat"); err == nil && len(fields) > 1 {
			children[fields[1]] = append(children[fields[1]], pid)
		}
	}
	tree := processes{}
	for queue := []int{root}; len(queue) > 0; queue = queue[1:] {
		tree[queue[0]] = commandLine(queue[0])
		queue = append(queue, children[strconv.Itoa(queue[0])]...)
	}
	return tree
}

func (ps processes) signal(s syscall.Signal) {
	for pid := range ps {
		_ = syscall.Kill(pid, s) // it may have ended
	}
}

// areStopped reports whether no thread is still in a system call.
func (ps processes) areStopped() bool {
	for pid := range ps {
		for _, thread := range glob("/proc/" + strconv.Itoa(pid) + "/task/*") {
			if fields := statFields(thread + "/stat"); len(fields) > 0 && slices.Contains([]string{"R", "D"}, fields[0]) {
				return false
			}
		}
	}
	return true
}

// suspendTree stops a process and its descendants, including those that start meanwhile.
// ok is false if one of them did not stop in time. The caller resumes them in any case.
func suspendTree(root int) (stopped processes, ok bool) {
	stopped = processes{}
	for deadline := time.Now().Add(5 * time.Second); time.Now().Before(deadline); time.Sleep(30 * time.Millisecond) {
		known, wereStopped := len(stopped), stopped.areStopped()
		for pid, args := range processTree(root) {
			stopped[pid] = args
		}
		if wereStopped && len(stopped) == known {
			return stopped, true
		}
		stopped.signal(syscall.SIGSTOP)
	}
	return stopped, false
}

// optionValue returns the rest of the first argument with a prefix, "" if there is none.
func optionValue(args []string, prefix string) string {
	for _, arg := range args {
		if value, ok := strings.CutPrefix(arg, prefix); ok {
			return value
		}
	}
	return ""
}
