package ondisk

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// firstRecreating is the first patch level of each series whose crash recovery creates a missing file from
// FILE_CREATE (MDEV-38026, released in February 2026; measured with 10.11.19 and 11.8.9).
var firstRecreating = map[[2]int]int{{10, 6}: 25, {10, 11}: 16, {11, 4}: 10, {11, 8}: 6, {12, 2}: 2}

// recreatesTablespaces reports whether any file shows that such a release has run. creator is that of the redo log.
func (m *Directory) recreatesTablespaces(creator string) bool {
	return slices.ContainsFunc([]string{m.Log.Version, m.UpgradedTo, strings.TrimPrefix(creator, "MariaDB ")}, func(version string) bool {
		var release [2]int
		var patch int
		_, _ = fmt.Sscanf(version, "%d.%d.%d", &release[0], &release[1], &patch)
		if first, ok := firstRecreating[release]; ok {
			return patch >= first
		}
		return slices.Compare(release[:], []int{12, 2}) > 0
	})
}

// unwrittenTablespaces returns the missing files that the redo log creates, and of which it therefore has
// every change. The server does not flush the directory after it creates one.
func (m *Directory) unwrittenTablespaces(r *innodb.Recovery) (files []string) {
	for _, t := range slices.Concat(r.Tables, r.Created) {
		name := m.Layout.DataFile(t.Name + ".ibd")
		isRebuilt := t.New && t.Former == "" && !t.Remote // a renamed one is rebuilt under its first name
		if isRebuilt && !m.Has(name) && m.Has(m.Layout.DataFile(DefinitionOf(t.Name))) && m.InOtherLetters(t.Name+".ibd") == "" {
			files = append(files, t.Name+".ibd")
		}
	}
	slices.Sort(files)
	return files
}

// findZeroedSystemDefinitions completes Tables.Zeroed after a crash. findTruncatedParts reads the other definitions.
func (m *Reader) findZeroedSystemDefinitions(crashed bool) {
	const enough = 64
	for file, size := range m.DataFiles() {
		if !crashed || size == 0 || !isSystemDatabase(file) || path.Ext(file) != ".frm" {
			continue
		}
		if head, err := readHead(m.FS, m.Layout.DataFile(file), enough); err == nil && parse.IsZero(head) {
			m.Tables.Zeroed = append(m.Tables.Zeroed, file)
		}
	}
	slices.Sort(m.Tables.Zeroed)
}
