package choice

import (
	"context"
	"maps"
	"slices"

	"github.com/lastwrite/lastwrite/internal/backups"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/sqldump"
)

// Relatives has what the other backups of a folder show about the foreign keys that refer to the tables of a partial dump.
type Relatives struct {
	// Children has the tables that the dump lacks, by their direct parents. It includes the children of these children.
	Children map[sqldump.TableName][]sqldump.TableName
	// Sources has the dump for each of them and of Tables.Others, with its logs. A child has none if no dump leads to the target without doubt.
	Sources map[sqldump.TableName]*backups.Point
	// HasWhole says that there is a usable backup of the whole server.
	HasWhole bool
	// HasPhysical says that one of those is no dump. Its foreign keys are not in Children, because only its dictionary shows them.
	HasPhysical bool
}

// findRelatives follows the choice of a dump. accepts is that of its need.
func (t *Tables) findRelatives(ctx context.Context, f *backups.Folder, accepts func(*backups.Backup) bool) {
	own := t.Point.Backup
	if own.IsOfWholeServer() || own.Summary == nil {
		return
	}

	r := &t.Relatives
	r.Children, r.Sources = childrenOutside(own, t.Others, f.Backups), map[sqldump.TableName]*backups.Point{}
	whole := lists.Where(f.Backups, func(b *backups.Backup) bool { return b.IsOfWholeServer() && accepts(b) })
	r.HasWhole = len(whole) > 0
	r.HasPhysical = slices.ContainsFunc(whole, func(b *backups.Backup) bool { return b.Kind != backups.Dump })

	byDatabase := map[string][]sqldump.TableName{}
	for _, children := range append(slices.Collect(maps.Values(r.Children)), t.Others) {
		for _, child := range children {
			byDatabase[child.Database] = append(byDatabase[child.Database], child)
		}
	}
	for _, children := range byDatabase {
		source := t.sourceOf(ctx, f, children, accepts)
		for _, child := range children {
			r.Sources[child] = source
		}
	}
}

// childrenOutside follows the foreign keys of all dumps that were read, from the tables of one and some others.
func childrenOutside(own *backups.Backup, others []sqldump.TableName, all []*backups.Backup) map[sqldump.TableName][]sqldump.TableName {
	known := map[sqldump.TableName][]sqldump.TableName{}
	for _, b := range lists.Where(all, func(b *backups.Backup) bool { return b.Summary != nil && b != own }) {
		for child, parents := range b.Summary.Parents {
			if _, isOwn := own.Summary.Shapes[child]; isOwn {
				continue
			}
			for _, parent := range parents {
				known[parent] = append(known[parent], child)
			}
		}
	}

	reached := map[sqldump.TableName][]sqldump.TableName{}
	for queue := slices.AppendSeq(slices.Clone(others), maps.Keys(own.Summary.Shapes)); len(queue) > 0; queue = queue[1:] {
		if parent := queue[0]; reached[parent] == nil && known[parent] != nil {
			reached[parent] = known[parent]
			queue = append(queue, known[parent]...)
		}
	}
	return reached
}

// sourceOf returns a dump that has some tables, and whose logs are those of t.Point. It returns nil if there is none.
func (t *Tables) sourceOf(ctx context.Context, f *backups.Folder, names []sqldump.TableName, accepts func(*backups.Backup) bool) *backups.Point {
	matches := func(database, table string) bool {
		return slices.Contains(names, sqldump.TableName{Database: database, Table: table})
	}
	isSource := func(b *backups.Backup) bool { return b.Kind == backups.Dump && b.HasTable(matches) && accepts(b) }
	resolved := f.Resolve(ctx, backups.Need{Tables: matches, Accepts: isSource})
	if resolved.Refusal != nil || resolved.Point == nil || shortfall(ctx, resolved.Point, f) != "" {
		return nil
	}

	// The rows of another server, or of a dump that lacks some, would be restored as those of the cascade.
	p := resolved.Point.ContinuedTo(ctx, t.Through)
	theirs, ours := p.Origin(), t.Point.Origin()
	theirs.Cluster = ours.Cluster // only a dump of the system tables shows it
	lacksRows := slices.ContainsFunc(names, func(name sqldump.TableName) bool { return p.Backup.Omission(name) != 0 })
	if !p.Reached || theirs != ours || p.Caveat() != "" || lacksRows {
		return nil
	}
	return p
}
