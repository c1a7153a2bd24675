package galera

import (
	"path"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/internal/isam"
)

// ariaCheckpoint returns the place in the Aria log that the next start reads first.
func (m *model) ariaCheckpoint() (isam.Checkpoint, bool) {
	name := m.Layout.data("aria_log_control")
	if !m.Has(name) {
		return isam.Checkpoint{}, false
	}
	control, _, err := readSmall(m.FS, name)
	if err != nil {
		return isam.Checkpoint{}, false
	}
	return isam.ReadCheckpoint(control)
}

// endsBeforeCheckpoint reports whether a file of the Aria log lacks the page of its checkpoint.
// The server then prints "last_log_page is less than checkpoint page" (measured with MariaDB 10.11).
func (m *model) endsBeforeCheckpoint(name string) bool {
	checkpoint, ok := m.ariaCheckpoint()
	return ok && path.Base(name) == checkpoint.File && m.Sizes[name] <= checkpoint.Page
}

// missingAriaLog returns the missing log file of a crashed server that has Aria tables of applications.
func (m *model) missingAriaLog(clean bool) string {
	checkpoint, ok := m.ariaCheckpoint()
	if !ok || clean || m.Backup != nil || m.Has(m.Layout.data(checkpoint.File)) {
		return ""
	}
	for file := range m.sizes() {
		if path.Ext(file) == ".MAI" && strings.Count(file, "/") == 1 && holdsRows(file) {
			return checkpoint.File
		}
	}
	return ""
}
