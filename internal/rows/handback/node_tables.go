package handback

import (
	"context"
	"sync"

	node "github.com/lastwrite/lastwrite/analyze/galera"
	"github.com/lastwrite/lastwrite/internal/rows/replay"
	"github.com/lastwrite/lastwrite/internal/rows/tables"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/tabledef"
)

// A definition is a table as one node has it.
type definition struct {
	table  *tabledef.Table // nil if it is not known
	reason string          // why it is not, or why plain SQL must not be used
}

// nodeTables opens the catalog of a node when it is first needed, and remembers its answers.
type nodeTables struct {
	node    *node.Sources
	catalog func() *tables.Definitions
	known   map[[2]string]definition
}

func newNodeTables(ctx context.Context, n *node.Sources) *nodeTables {
	open := func() *tables.Definitions { return tables.OpenDefinitions(ctx, n) }
	return &nodeTables{node: n, catalog: sync.OnceValue(open), known: map[[2]string]definition{}}
}

func (n *nodeTables) names() map[ddl.Name]ddl.Name { return n.catalog().Names }

func (n *nodeTables) byName(name ddl.Name) *tabledef.Table {
	if spelled := n.names()[name]; spelled.Object != "" {
		return n.lookup(spelled.Database, spelled.Object).table
	}
	return nil
}

func (n *nodeTables) lookup(database, table string) definition {
	name := [2]string{database, table}
	found, ok := n.known[name]
	if !ok {
		found = n.describe(n.catalog().Find(database, table))
		n.known[name] = found
	}
	return found
}

// describe turns every failure into a reason: a row event needs no definition.
func (n *nodeTables) describe(e *tables.Entry) definition {
	if e == nil || !e.HasDefinition() {
		return definition{reason: "no file has its definition"}
	}
	table, err := e.Definition()
	if err != nil {
		return definition{reason: "its definition cannot be read"}
	}
	if table.IsMySQL && !n.node.IsClean { // the last schema changes may be in the redo log alone
		return definition{table, n.node.Name + " did not shut down cleanly, so its dictionary may be out of date"}
	}
	switch hasTriggers, isKnown := n.catalog().HasTriggers(e); {
	case !isKnown:
		return definition{table, "no file shows whether it has triggers"}
	case hasTriggers:
		return definition{table, replay.HasTriggers}
	}
	return definition{table: table}
}
