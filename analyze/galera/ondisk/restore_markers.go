package ondisk

import (
	"io/fs"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// restoreMarkers returns the markers of restores on a host. A work directory is next to
// the data directory, or next to its usual place.
func restoreMarkers(host fs.FS, data string) (files []string) {
	for _, dir := range slices.Compact([]string{data, "var/lib/mysql"}) {
		for _, marker := range []string{recovery.MarkerEmptied, recovery.MarkerInstalled, recovery.MarkerReplaying, recovery.MarkerReplayed} {
			found, _ := fs.Glob(host, path.Join(dir+".restore-*", marker)) // a name that is no pattern has no work directory
			files = append(files, lists.Where(found, func(file string) bool { return recovery.RestoreID(path.Dir(file)) != "" })...)
		}
	}
	return files
}

// isEmptiedByRestore reports whether a directory has only the keys that a restore has carried over.
func isEmptiedByRestore(host fs.FS, data string, entries []fs.DirEntry) bool {
	isOfServer := func(e fs.DirEntry) bool {
		return !e.IsDir() && !recovery.IsSecret(e.Name()) && !slices.Contains([]string{".pem", ".crt"}, path.Ext(e.Name()))
	}
	return !slices.ContainsFunc(entries, isOfServer) && len(restoreMarkers(host, data)) > 0
}
