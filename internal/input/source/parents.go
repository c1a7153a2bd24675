package source

import (
	"os"
	"sync"
)

// maxParents bounds the descriptors that a tree keeps. The files of one directory are mostly read together.
const maxParents = 8

// parents keeps the directories of the latest files open. An os.Root opens and closes every directory on the
// way to a file, which costs more than reading a small table.
type parents struct {
	mu   sync.Mutex
	open map[string]*os.Root
}

// get returns nil for the root itself, and for a directory that cannot be opened.
func (p *parents) get(root *os.Root, name string) *os.Root {
	if name == "." {
		return nil
	}

	p.mu.Lock()
	defer p.mu.Unlock()
	if dir := p.open[name]; dir != nil {
		return dir
	}

	// The last element makes the name before it a directory on the way, which is never opened if it is a FIFO or a device.
	dir, err := root.OpenRoot(NativeName(name) + "/.")
	if err != nil {
		return nil
	}
	if len(p.open) >= maxParents || p.open == nil {
		p.closeLocked()
		p.open = map[string]*os.Root{}
	}
	p.open[name] = dir
	return dir
}

func (p *parents) close() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.closeLocked()
}

func (p *parents) closeLocked() {
	for _, dir := range p.open {
		_ = dir.Close() // it was only read
	}
	p.open = nil
}
