package source

import (
	"path/filepath"
	"slices"
	"sync"
)

// A ProcessScan is what the other processes of this machine have open, as far as it can be seen. It looks at them once, when it is first asked.
// That reads the descriptors and maps of every process, so all trees of a command share one. The zero value is ready for use.
type ProcessScan struct {
	once  sync.Once
	found processes
}

func (s *ProcessScan) result() processes {
	s.once.Do(func() { s.found = listProcesses() })
	return s.found
}

// IsOpenForWriting reports whether a process writes to a file, or to one below a directory. Only root sees the processes of other users.
func (s *ProcessScan) IsOpenForWriting(name string) bool {
	name, err := filepath.Abs(name)
	if err == nil {
		name, err = filepath.EvalSymlinks(name)
	}
	if err != nil {
		return false
	}

	return slices.ContainsFunc(s.result().open, func(f openFile) bool { return isBelow(f.path, name) && writes(f.link) })
}

// processes is the result of a scan.
type processes struct {
	root    string     // the tree that asks, absolute and free of links
	open    []openFile // any file
	mapped  []openFile // shared and writable
	sockets []string   // listening ones
}

// An openFile is a file that a process has open.
type openFile struct {
	pid  int
	path string // as the process sees it
	link string // leads to the file, whatever its path; "" if there is none
}

func (t *Tree) processes() processes {
	root, err := t.directory()
	if err != nil {
		return processes{}
	}

	running := t.options.Processes.result()
	running.root = root
	return running
}
