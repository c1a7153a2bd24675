package ondisk

import (
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/isam"
)

const ariaControl = "aria_log_control"

// ariaLogFile matches the files of the log, and none that an operator or an earlier recovery has renamed.
var ariaLogFile = regexp.MustCompile(`^aria_log\.\d{8}$`)

// ariaCheckpoint returns the place in the Aria log that the next start reads first.
func (m *Reader) ariaCheckpoint() (isam.Place, bool) {
	name := m.Layout.DataFile(ariaControl)
	if !m.Has(name) {
		return isam.Place{}, false
	}
	control, _, err := readSmall(m.FS, name)
	if err != nil {
		return isam.Place{}, false
	}
	return isam.ReadCheckpoint(control)
}

// endsBeforeCheckpoint reports whether a file of the Aria log lacks the page of its checkpoint.
// The server then prints "last_log_page is less than checkpoint page" (measured with MariaDB 10.11).
func (m *Reader) endsBeforeCheckpoint(name string) bool {
	checkpoint, ok := m.ariaCheckpoint()
	return ok && path.Base(name) == checkpoint.File && m.Sizes[name] <= checkpoint.Page
}

// missingAriaLog returns the missing log or control file of a crashed server that has Aria tables of applications.
func (m *Reader) missingAriaLog(clean bool) string {
	checkpoint, ok := m.ariaCheckpoint()
	needed := checkpoint.File
	if !ok && slices.ContainsFunc(m.FilesIn(m.Data), ariaLogFile.MatchString) {
		needed = ariaControl
	}
	if needed == "" || clean || m.Backup != nil || m.Has(m.Layout.DataFile(needed)) {
		return ""
	}
	return prose.Either(m.HasAriaTables(), needed, "")
}

// HasAriaTables reports whether an application has a table of the Aria engine.
func (m *Directory) HasAriaTables() bool {
	for file := range m.DataFiles() {
		if path.Ext(file) == ".MAI" && strings.Count(file, "/") == 1 && HoldsRows(file) {
			return true
		}
	}
	return false
}
