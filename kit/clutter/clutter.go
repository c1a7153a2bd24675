// Package clutter recognizes the files and directories that desktops and file systems add to a copy.
// No server writes or needs them.
package clutter

import (
	"slices"
	"strings"
)

// LostAndFound is the directory of fsck. Its content is clutter, but its presence marks a mount point.
const LostAndFound = "lost+found"

var patterns = []string{
	"._*", ".DS_Store", "__MACOSX", ".AppleDouble", ".Spotlight-V100", ".Trashes", ".fseventsd", ".TemporaryItems", // macOS
	"Thumbs.db", "desktop.ini", "$RECYCLE.BIN", "System Volume Information", "*:Zone.Identifier", // Windows
	LostAndFound, ".Trash-*", ".directory", "@eaDir", // Linux, KDE and Synology
}

// Patterns returns the names of clutter, as find -name takes them.
func Patterns() []string { return slices.Clone(patterns) }

// Is reports whether a slash-separated path is clutter, or is inside it.
func Is(name string) bool {
	for element := range strings.SplitSeq(name, "/") {
		isListed := slices.ContainsFunc(patterns, func(pattern string) bool { return matches(pattern, element) })
		if isListed || isRenamedByServer(element) || isLinkedLostAndFound(element) {
			return true
		}
	}
	return false
}

// isLinkedLostAndFound recognizes the hard-linked copy of lost+found that a recovery makes before an SST. Patterns omits it: no step may delete it.
func isLinkedLostAndFound(name string) bool {
	return strings.HasPrefix(name, "before-recovery-") && strings.HasSuffix(name, "-sst_in_progress")
}

// isRenamedByServer recognizes both of those folders after MariaDB has taken them for databases, and encoded their names.
func isRenamedByServer(name string) bool {
	return name == "lost@002bfound" || isLinkedLostAndFound(strings.ReplaceAll(name, "@002d", "-"))
}

// matches is path.Match for patterns with a star at one end at most. It runs for every file of an input.
func matches(pattern, name string) bool {
	if prefix, ok := strings.CutSuffix(pattern, "*"); ok {
		return strings.HasPrefix(name, prefix)
	}
	if suffix, ok := strings.CutPrefix(pattern, "*"); ok {
		return strings.HasSuffix(name, suffix)
	}
	return name == pattern
}
