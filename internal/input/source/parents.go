package source

import (
	"os"
	"path"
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
	if len(p.open) >= maxParents-1 || p.open == nil { // up to two are added
		p.closeLocked()
		p.open = map[string]*os.Root{}
	}

	// A node can have thousands of directories side by side. A link among them may leave their parent, and needs the root.
	if above := path.Dir(name); above != "." {
		isAboveOpen := p.open[above] != nil || p.add(above, root, above)
		if isAboveOpen && p.add(name, p.open[above], path.Base(name)) {
			return p.open[name]
		}
	}
	p.add(name, root, name)
	return p.open[name]
}

// add opens the directory that the tree calls name, and from calls local. It reports whether it could.
func (p *parents) add(name string, from *os.Root, local string) bool {
	// The last element makes the name before it a directory on the way, which is never opened if it is a FIFO or a device.
	dir, err := from.OpenRoot(NativeName(local) + "/.")
	if err == nil {
		p.open[name] = dir
	}
	return err == nil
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
