package source

import (
	"maps"
	"slices"
)

// Holders returns the IDs of the processes that write to files in or below dir.
func (t *Tree) Holders(dir string) []int {
	list, _ := t.listing(dir) // a directory that cannot be listed has been reported
	return slices.Sorted(maps.Keys(t.holders(dir, list, t.processes())))
}
