package handback

import (
	"context"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/internal/rows/independence"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/tabledef"
)

func compareNames(a, b ddl.Name) int { return strings.Compare(a.String(), b.String()) }

// A catalog collects the foreign keys of one or both sides. InnoDB's dictionary has them; while its last
// changes are in the redo log alone, the schema changes in the caches supply the rest.
type catalog struct {
	sides     []*side
	keys      []ddl.ForeignKey
	isCurrent bool              // a dictionary has all foreign keys of the first side
	defined   map[ddl.Name]bool // tables whose foreign keys are known without it
}

// newCatalog returns the foreign keys that existed at any time from the seqno first on.
func newCatalog(ctx context.Context, first int64, sides ...*side) (*catalog, error) {
	c := &catalog{sides: sides, defined: map[ddl.Name]bool{}}
	for _, s := range sides {
		if err := c.readDictionary(ctx, s); err != nil {
			return nil, err
		}
	}
	if s := sides[0]; !c.isCurrent {
		if err := c.readEarlierStatements(ctx, s, first); err != nil {
			return nil, err
		}
	}
	for _, s := range sides {
		for _, t := range s.changes.statements {
			for _, st := range t.parsed {
				if t.seqno >= first {
					c.addStatement(st)
				}
			}
		}
	}
	return c, nil
}

func (c *catalog) readDictionary(ctx context.Context, s *side) error {
	if s.node.IsMySQL {
		for _, name := range slices.SortedFunc(maps.Keys(s.own.names()), compareNames) {
			if d := s.own.byName(name); d != nil && d.IsMySQL { // only MySQL 8 stores them with the table
				c.keys = append(c.keys, tabledef.Constraints(d.Database, d.Name, d.ForeignKeys)...)
				c.defined[name] = true
			}
		}
	}
	keys, isCurrent, err := s.own.catalog().ForeignKeys(ctx)
	c.isCurrent = c.isCurrent || isCurrent && (s == c.sides[0] || len(s.changes.statements) == 0)
	c.keys = append(c.keys, keys...)
	return err
}

func (c *catalog) readEarlierStatements(ctx context.Context, s *side, end int64) error {
	s.onlyStatements = true
	defer func() { s.onlyStatements = false }()
	return s.walk(ctx, s.nextCached(1), end-1, func(r *record) error {
		if r.kind == gap && !s.node.IsMySQL {
			clear(c.defined)
		}
		if r.transaction != nil {
			for _, st := range r.transaction.parsed {
				c.addStatement(st)
			}
		}
		return nil
	})
}

func (c *catalog) addStatement(st *ddl.Statement) {
	c.keys = append(c.keys, st.ForeignKeys...)
	if st.Kind != "TABLE" && st.Kind != "DATABASE" {
		return
	}

	for _, e := range st.OnTables {
		switch {
		case e.Kind == ddl.Created && !e.IsConditional:
			c.defined[e.Table.Name()] = true
		case e.Kind == ddl.Renamed:
			c.rename(e.Table.Name(), e.Other.Name())
		}
	}
}

// rename adds the foreign keys of a table under its new name.
func (c *catalog) rename(from, to ddl.Name) {
	c.defined[to] = c.defined[from]
	for _, k := range c.keys {
		if k.Child != from && k.Parent != from {
			continue
		}
		for _, name := range []*ddl.Name{&k.Child, &k.Parent} {
			if *name == from {
				*name = to
			}
		}
		if !slices.ContainsFunc(c.keys, func(other ddl.ForeignKey) bool { return reflect.DeepEqual(other, k) }) {
			c.keys = append(c.keys, k)
		}
	}
}

// Definition implements independence.Catalog.
func (c *catalog) Definition(name ddl.Name) *tabledef.Table { return c.sides[0].own.byName(name) }

// HasAllForeignKeys implements independence.Catalog.
func (c *catalog) HasAllForeignKeys(name ddl.Name) bool {
	return c.isCurrent || c.defined[name] || c.defined[ddl.Name{Database: name.Database}]
}

func (c *catalog) schema() *independence.Schema { return independence.NewSchema(c, c.keys) }
