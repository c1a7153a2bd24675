package checks

import (
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// checkTablespaceConflicts reports files that end crash recovery, because they have the name of another tablespace.
func checkTablespaceConflicts(_ *state.Comparison, m *state.Model) (found check.Problems) {
	for _, o := range m.ObstaclesOf(ondisk.ConflictingFile) {
		h, file := m.Host(), o.At.File
		if o.Unrenamed {
			found = append(found, unrenamedProblem(m, o))
			continue
		}
		p := check.New("LWG140", m.Name(), m.At(o.At, o.Quote),
			"%s is not the tablespace that the redo log knows under this name, so the server %s.", file, ends(o.Error))
		if o.Discarded {
			p.Detail += " The file was put there after that tablespace was discarded or dropped. Rename it for the start, and import it afterwards."
		} else {
			p.Detail += " No server leaves this state: files were probably copied over an older directory, so others may be outdated too."
			p = p.With(check.NeedsResync | check.Demoted).LossUnknown("the files of " + m.Name() + " are not from one point in time")
		}
		found = append(found, p.Refuses(o.Error).FixedBy(do.SetAside{
			Path: m.On(h, file), Title: "rename " + path.Base(file), Why: "crash recovery fails on this file",
		}.On(h)))
	}
	return found
}

// checkTablespaceIDs reports leftover files that the server ignores, and on which mariabackup fails (measured with MariaDB 10.11).
func checkTablespaceIDs(g *state.Comparison, m *state.Model) check.Problems {
	files, unused := duplicateTablespaces(m)
	if len(files) == 0 {
		return nil
	}

	p := check.New("LWG144", m.Name(), fileEvidence(g, m, files, "duplicate tablespace ID"),
		"Files share a tablespace ID: %s. No table uses %s. The server starts, but mariabackup refuses to copy the directory, for a backup or an SST.",
		ondisk.FileList(files), ondisk.FileList(unused)).
		Warns("An SST by mariabackup from %s fails until you move %s out of its data directory (LWG144).", m.Name(), ondisk.FileList(unused))

	h := m.Host()
	for _, name := range RemovableDuplicates(m) { // without NeedsFix, because the node starts as it is
		rename := do.SetAside{Path: m.On(h, name), Title: "rename " + path.Base(name), Why: "no table uses this file, and mariabackup fails on it"}
		p.Fix = append(p.Fix, rename.On(h))
	}
	return check.Problems{p}
}

// duplicateTablespaces returns the files that still share an ID after a start, and those of them that no table uses.
func duplicateTablespaces(m *state.Model) (files, unused []string) {
	if m.Node.Product != ondisk.MariaDB || m.Backup != nil || !m.Condition.Usable() {
		return nil, nil
	}

	// Since 10.6, a start removes the temporary files of a schema change.
	release := m.Release()
	keepsTemporary := release != [2]int{} && slices.Compare(release[:], []int{10, 6}) < 0
	goesAway := func(file string) bool {
		return !keepsTemporary && strings.Contains(file, "/#sql") || slices.Contains(m.InTheWay(), m.Layout.DataFile(file))
	}

	isUnused := func(file string) bool { return m.IsUnused(file) || isSpare(m, file) }
	for _, pair := range m.Tables.SameID {
		// If tables claim both files, one has replaced a tablespace, which has its own finding.
		if slices.ContainsFunc(pair[:], isUnused) && !slices.ContainsFunc(pair[:], goesAway) {
			files = append(files, pair[:]...)
		}
	}
	files = slices.Compact(slices.Sorted(slices.Values(files)))
	return files, lists.Where(files, isUnused)
}

func isSpare(m *state.Model, file string) bool { return slices.Contains(m.Tables.Spare, file) }

// RemovableDuplicates returns the files that the steps rename, and that a repaired copy leaves out.
func RemovableDuplicates(m *state.Model) []string {
	// The dictionary of a running server may have changed since. A fix replaces the warning, so it has to cover all files.
	_, unused := duplicateTablespaces(m)
	if !m.IsOutsideCluster() || len(lists.Where(unused, func(file string) bool { return isSpare(m, file) })) < len(unused) {
		return nil
	}
	return lists.Map(unused, m.Layout.DataFile)
}
