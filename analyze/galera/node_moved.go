package galera

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/galera/internal/ondisk"
)

// forgets reports whether a start goes on without a redo log that somebody moved,
// and loses what only that one holds.
func (m *model) forgets() bool {
	return slices.ContainsFunc(m.Obstacles, func(o ondisk.Obstacle) bool { return o.From != "" && o.Error == "" })
}

// putBack returns the name by which the server looks for a file.
func (m *model) putBack(name string) string {
	for _, o := range m.Obstacles {
		if rest, ok := strings.CutPrefix(name, o.From); o.From != "" && ok && (rest == "" || rest[0] == '/') {
			return o.At.File + rest
		}
	}
	return name
}
