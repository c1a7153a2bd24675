package galera

import (
	"maps"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/galera/internal/ondisk"
)

// ownRows lists the tables without replication that have something on m, and not the same
// on w.
func (m *model) ownRows(w *model) []string {
	var out []string
	mine, theirs := m.DataSizes(), w.DataSizes()
	left := int64(ondisk.MaxDigested)
	for _, name := range slices.Sorted(maps.Keys(mine)) {
		size := mine[name]
		if !ondisk.IsUnreplicatedFile(name, size) {
			continue
		}
		if size != theirs[name] || size > left {
			out = append(out, name)
			continue
		}
		left -= size
		here, known := m.DigestOf(name)
		there, too := w.DigestOf(name)
		if !known || !too || here != there {
			out = append(out, name)
		}
	}
	return out
}
