package hostlayout

import (
	"path"
	"regexp"
	"slices"
	"strings"
)

// A Leftover is the role that a recovery gave a directory by its name.
type Leftover int

// The leftovers.
const (
	NoLeftover Leftover = iota
	SetAside            // the original that a recovery renamed
	Staged              // the replacement that a recovery began to copy
)

const aside = ".before-recovery"

// leftoverName matches what the steps of a recovery add to the name of a directory.
var leftoverName = regexp.MustCompile(`^(.+?)(\.before-recovery(?:-\w+|\.~\d+~)?|\.recovery-staged|\.incoming-\w{6})$`)

// LeftoverOf returns the role of a raft directory, by its own name or that of its parent, and the path without that suffix.
func LeftoverOf(raftDir string) (role Leftover, original string) {
	elements := strings.Split(raftDir, "/")
	for i := max(0, len(elements)-2); i < len(elements); i++ {
		if match := leftoverName.FindStringSubmatch(elements[i]); match != nil {
			elements[i] = match[1]
			role = Staged
			if strings.HasPrefix(match[2], aside) {
				role = SetAside
			}
		}
	}
	return role, strings.Join(elements, "/")
}

// HasNamedDatabase reports whether a product other than Incus and LXD keeps its raft directory under a fixed name, next to its other state.
func HasNamedDatabase(product string) bool { return OnMicrocluster(product) || product == Juju }

// originalBase returns the name of the raft directory before a recovery renamed it.
func (l *layout) originalBase() string {
	_, original := LeftoverOf(l.base())
	return original
}

// leftoverDestination returns the directory that the application opens instead of a leftover, "" if f is none or has no known place.
func leftoverDestination(f Found) string {
	role, original := LeftoverOf(f.Path())
	switch {
	case role == NoLeftover || strings.Contains(original, aside):
		return ""
	case f.Product == Incus || f.Product == LXD:
		return path.Join(path.Dir(original), "global")
	case f.Product == MicroK8s && path.Base(original) == "backend", HasNamedDatabase(f.Product):
		return original
	}
	return ""
}

// dropLeftovers drops the directories that earlier recoveries set aside and that cannot be a source of their server, unless nothing else is there.
func (w *walk) dropLeftovers(found []Found) []Found {
	isSetAside := func(f Found) bool { return strings.Contains(f.Path(), aside) }
	if !slices.ContainsFunc(found, func(f Found) bool { return !isSetAside(f) }) {
		return found
	}
	return slices.DeleteFunc(found, func(f Found) bool {
		role, _ := LeftoverOf(path.Base(f.Path()))
		isSource := leftoverDestination(f) != "" || f.Raft == "." && role == SetAside
		return isSetAside(f) && (!isSource || !w.dirs[f.Path()].raft)
	})
}
