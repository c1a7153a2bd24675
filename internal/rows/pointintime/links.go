package pointintime

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
)

// A Link is a foreign key along which a DELETE can change a child table.
type Link struct {
	Parent, Child Name
	OnlyClears    bool // ON DELETE SET NULL, which deletes nothing
}

// Links returns those between the tables of a backup, which may be nil.
func (b *Backup) Links() (links []Link) {
	if b == nil {
		return nil
	}

	named := map[ddl.Name][]Name{}
	for _, t := range b.Tables {
		named[t.Name.folded()] = append(named[t.Name.folded()], t.Name)
	}

	for _, t := range b.Tables {
		for _, statement := range t.Statements {
			for _, k := range ddl.Parse(statement, t.Name.Database).ForeignKeys {
				if k.OnDelete == ddl.Restrict {
					continue
				}
				for _, parent := range named[k.Parent] {
					links = append(links, Link{Parent: parent, Child: t.Name, OnlyClears: k.OnDelete == ddl.SetNull})
				}
			}
		}
	}
	return links
}

// Reach returns the other tables that a DELETE in the selected ones can change, directly or not, in the order of their names.
func Reach(links []Link, isSelected func(database, table string) bool) (reached []Name) {
	losesRows := map[Name]bool{}
	for hasGrown := true; hasGrown; {
		hasGrown = false
		for _, l := range links {
			isAffected := losesRows[l.Parent] || isSelected(l.Parent.Database, l.Parent.Object)
			if !isAffected || isSelected(l.Child.Database, l.Child.Object) {
				continue
			}

			reached = appendNew(reached, l.Child)
			if !l.OnlyClears && !losesRows[l.Child] {
				losesRows[l.Child], hasGrown = true, true
			}
		}
	}

	slices.SortFunc(reached, func(a, b Name) int { return strings.Compare(a.String(), b.String()) })
	return reached
}

// Descendants returns Children, and the further tables of the backup that a DELETE can reach.
func (p *Plan) Descendants() []Name {
	names, own := p.Children(), p.Tables()
	isOwn := func(database, table string) bool { return slices.Contains(own, Name{database, table}) }
	for _, name := range Reach(p.schema.backup.Links(), isOwn) {
		names = appendNew(names, name)
	}
	return names
}
