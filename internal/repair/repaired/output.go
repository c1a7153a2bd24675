// Package repaired evaluates the directories that the repair command wrote: whether they meet the
// postconditions of their plan, and which recovery plan applies when they are analyzed again.
package repaired

import (
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/lastwrite/lastwrite/internal/repair"
)

// The files that repair writes next to the node directories.
const (
	ManifestName = "MANIFEST.txt"
	NotesName    = "restore-notes.txt"
	PlanName     = "plan.json"
	ScriptName   = "recover.sh" // only for a plan that has a script
)

// maxPlanSize limits the bytes read from a plan file that the operator did not name.
const maxPlanSize = 64 << 20

// RebuildPlan returns the plan of a repair output that has no data directory because
// the servers create theirs themselves. It returns nil for any other tree.
func RebuildPlan(tree fs.FS) *repair.File {
	f := readPlan(tree)
	if f == nil || len(f.Plan.Promise) > 0 {
		return nil
	}
	return f
}

// isRepairOutput reports whether a directory has the three files that repair always writes. A plan file
// alone proves nothing: operators save one next to the directories that it is going to repair.
func isRepairOutput(dir fs.FS) bool {
	for _, name := range []string{PlanName, ManifestName, NotesName} {
		if info, err := fs.Lstat(dir, name); err != nil || !info.Mode().IsRegular() {
			return false
		}
	}
	return true
}

// findPlan searches the parents of dir, up to and including top, for the output of a repair.
func findPlan(dir, top string) (output string, f *repair.File) {
	for dir != top && dir != filepath.Dir(dir) {
		dir = filepath.Dir(dir)
		if f := readPlan(os.DirFS(dir)); f != nil {
			return dir, f
		}
	}
	return "", nil
}

// readPlan returns nil unless the directory is the output of a repair, with a valid plan file.
func readPlan(dir fs.FS) *repair.File {
	if !isRepairOutput(dir) {
		return nil
	}
	file, err := dir.Open(PlanName)
	if err != nil {
		return nil
	}
	defer file.Close()
	f, err := repair.Read(io.LimitReader(file, maxPlanSize))
	if err != nil {
		return nil
	}
	return f
}
