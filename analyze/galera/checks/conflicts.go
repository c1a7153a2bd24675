package checks

import (
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/recovery"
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

// checkCopiedTablespaces reports copies in the data directory of MySQL 8.
func checkCopiedTablespaces(_ *state.Comparison, m *state.Model) (found check.Problems) {
	for _, o := range m.ObstaclesOf(ondisk.CopiedTablespace) {
		evidence := m.At(o.At, "duplicate tablespace ID")
		p := check.New("LWG144", m.Name(), evidence, "The data directory has a copy of a tablespace (%s), so the server %s.", o.Quote, ends(o.Error))
		if len(o.Without) == 0 {
			p = check.New("LWG144", m.Name(), evidence, "Files share a tablespace ID (%s), so the server %s. The dictionary does not show which is "+
				"the copy. Move that one out of the data directory.", o.Quote, ends(o.Error))
			p = p.With(check.NeedsFix | check.Demoted)
		} else {
			p = p.FixedBy(hideCopies(m, o.Without)...)
		}

		p.Severity = analyze.Error
		found = append(found, p.Refuses(o.Error).Harmless("the server ends before it changes a file"))
	}
	return found
}

// hideCopies returns the renames after which the server no longer finds the copies.
func hideCopies(m *state.Model, copies []string) (actions []recovery.Action) {
	const why = "the server does not start beside a copy of a tablespace"
	h, isCopy := m.Host(), map[string]bool{}
	for _, name := range copies {
		isCopy[name] = true
	}

	// A folder is in use if it has another tablespace, or a table of another engine, whose definition is in a .sdi file.
	isUsed := map[string]bool{".": true, "mysql": true}
	for file := range m.DataFiles() {
		folder, rest, _ := strings.Cut(file, "/")
		isOtherTablespace := path.Ext(file) == ".ibd" && !isCopy[m.Layout.DataFile(file)]
		isDefinition := path.Ext(rest) == ".sdi" && !strings.Contains(rest, "/")
		isUsed[folder] = isUsed[folder] || rest == "" || isOtherTablespace || isDefinition
	}

	var names []string
	for _, name := range copies {
		file := strings.TrimPrefix(name, m.Data+"/")
		folder, _, _ := strings.Cut(file, "/")
		switch {
		case isUsed[folder]:
			names = append(names, file)
			actions = append(actions, do.SetAside{Path: m.On(h, name), Why: why}.On(h))
		case !slices.Contains(names, folder):
			names = append(names, folder)
			from, to := m.On(h, m.Layout.DataFile(folder)), m.On(h, m.Layout.DataFile("."+folder+".copy"))
			actions = append(actions, do.Rename{Path: from, To: to, Why: why}.On(h))
		}
	}

	actions[0].Title = "rename " + ondisk.FileList(names)
	return actions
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
