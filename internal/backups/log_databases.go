package backups

import (
	"context"
	"slices"

	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/frm"
)

// Databases returns the databases of the application at the point, sorted. ok is false if the backup cannot be listed.
func (p *Point) Databases(ctx context.Context) (names []string, ok bool) {
	b := p.Backup
	switch {
	case b.Kind == Copy:
		if names, ok = DatabasesOfServer(ctx, b.Entry, true); !ok {
			return nil, false
		}
	case b.catalog == nil:
		return nil, false
	case b.IsPhysical():
		names = lists.Map(b.databases(), frm.NameOfFile)
	default:
		names = b.databases()
	}

	for _, change := range p.Replay.Databases {
		names = slices.DeleteFunc(names, func(name string) bool { return name == change.Name })
		if !change.IsDropped {
			names = append(names, change.Name)
		}
	}
	return slices.Sorted(slices.Values(names)), true
}

// DatabasesOfServer returns the databases of the application in a data directory, sorted.
func DatabasesOfServer(ctx context.Context, e *pathlist.Entry, withEmpty bool) (names []string, ok bool) {
	c := listDataDirectory(ctx, e)
	if c == nil {
		return nil, false
	}

	hasTables := map[string]bool{}
	for table := range c.rows {
		hasTables[table.Database] = true
	}
	names = lists.Map(lists.Where(c.databases, func(name string) bool { return withEmpty || hasTables[name] }), frm.NameOfFile)
	return slices.Sorted(slices.Values(names)), true
}
