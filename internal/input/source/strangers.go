package source

import (
	"cmp"
	"io/fs"
	"maps"
	"slices"
)

// Strangers returns what was met so far and is not served, sorted by path. A
// listing meets the links, FIFOs, devices and sockets of its directory, an
// attempt to open a file meets that it is not readable; after Sweep or
// Snapshot the list is complete.
func (t *Tree) Strangers() []Stranger {
	t.mu.Lock()
	defer t.mu.Unlock()

	all := slices.SortedFunc(maps.Values(t.strangers), func(a, b Stranger) int {
		return cmp.Or(cmp.Compare(a.Path, b.Path), cmp.Compare(a.Reason, b.Reason))
	})
	for i := range all {
		all[i].Unread = all[i].Unread && !t.optional[all[i].Path]
	}
	return all
}

// DoWithout declares that the readers of a file allow for not seeing it, so it never counts as unread.
func (t *Tree) DoWithout(name string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.optional[name] = true
}

func (t *Tree) report(s Stranger) {
	if s.Unread && t.store != nil && t.inInstanceStorage(s.Path) {
		s.Unread = false // no verdict depends on it
	}

	t.mu.Lock()
	defer t.mu.Unlock()
	key := s.Path + "\x00" + s.Reason
	if earlier := t.strangers[key]; earlier.Unread { // a reader needed it
		s = earlier
	}
	t.strangers[key] = s
}

// reportEntry reports an entry that is neither file nor directory. Servers make sockets and
// links, overlay file systems devices for what was deleted, and people pipes for LOAD DATA.
func (t *Tree) reportEntry(name string, mode fs.FileMode) {
	_, text := describeMode(mode)
	t.report(Stranger{Path: name, Reason: text})
}

// reportNeededPipe reports a named pipe in the place of a file that a reader needs. The server would wait for it.
func (t *Tree) reportNeededPipe(name string) {
	info, err := t.store.lstat(name)
	if err != nil {
		return
	}
	if problem, text := describeMode(info.Mode()); problem == FIFO {
		t.report(Stranger{Path: name, Kind: Stray, Reason: text, Unread: true})
	}
}
