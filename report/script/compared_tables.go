package script

import (
	"bytes"
	"fmt"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/escape"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// maxNamedTables keeps the statement that lists the tables within one argument of a command.
const maxNamedTables = 60

// comparedTables writes the tables whose rows the script compares at its end.
func (r *Recovery) comparedTables(b *bytes.Buffer, members []analyze.Site) {
	if !speaksGalera(members) {
		return
	}

	var tables []analyze.Table
	hasSchemaChange := false
	for _, n := range r.Cluster.Nodes {
		tables = append(tables, n.LastChanges.Tables...)
		hasSchemaChange = hasSchemaChange || n.LastChanges.HasSchemaChange
	}
	tables = lists.Distinct(tables, func(t analyze.Table) analyze.Table { return t })

	// Where the list may lack a table, the script continues with all others. The caches say nothing about a restored backup.
	needsAll := len(tables) == 0 || len(tables) > maxNamedTables || hasSchemaChange || r.Plan.Restore != nil
	needsAll = needsAll || analyze.HaveDifferentRows(r.Cluster.Nodes) // the donor of the repair may not have been compared
	needsAll = needsAll || r.onlyCompares()
	tables = tables[:min(len(tables), maxNamedTables)]

	b.WriteString("\n# The tables of the last write sets, in hexadecimal, and whether the other tables are compared after them.\n")
	for _, t := range tables {
		fmt.Fprintf(b, "#   %s\n", escape.Text(t.Database+"."+t.Name))
	}
	encoded := lists.Map(tables, func(t analyze.Table) string { return fmt.Sprintf("%X.%X", t.Database, t.Name) })
	fmt.Fprintf(b, "last_tables='%s' all_tables=%s\n", strings.Join(encoded, " "), prose.Either(needsAll, "yes", "no"))
}
