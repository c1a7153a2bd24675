package cowsql

import (
	"fmt"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/steps/step"
	"github.com/lastwrite/lastwrite/parse/cowsql"
	"github.com/lastwrite/lastwrite/parse/sqlite"
)

// standaloneAddress is the address of a standalone server in the table nodes.
const standaloneAddress = "0.0.0.0"

// checkMemberRows reports a daemon that does not find its own row in the table nodes. It
// takes the row with 0.0.0.0 if that is the only row, else the one with its cluster
// address (lxc/incus internal/server/db/cluster/open.go EnsureSchema, internal/server/db/db.go
// OpenCluster).
func checkMemberRows(g *group, w *member) (found check.Problems) {
	rows := w.Versions
	isStandalone := len(rows) == 1 && rows[0].Address == standaloneAddress
	if !g.hasFinalRows(w) || len(rows) == 0 || isStandalone {
		return nil
	}
	for _, m := range g.members {
		db := m.Layout.LocalDB
		if !m.isStarted() || db == nil || m.Server == nil || hasAddress(rows, db.ClusterAddress.V) {
			continue
		}
		switch own, ok := g.ownRow(m, rows); {
		case m.hasBrokenSettings() && !g.isStandaloneDaemon(): // checkSettings restores the file
		case len(g.reference.Servers) == 1 && len(db.Nodes) == 0:
			found = append(found, m.standaloneRowProblem(w))
		case ok && len(db.Nodes) > 0 && db.ClusterAddress.V == m.Server.Address:
			found = append(found, m.addressProblem(w, own, m.Server.Address, "local.db and the log have it at "+m.Server.Address))
		}
	}
	return found
}

// hasFinalRows reports whether the rows that were read of w are those that the daemons
// find at their next start.
func (g *group) hasFinalRows(w *member) bool {
	isPatched := len(g.options.Addresses) > 0 || slices.ContainsFunc(g.members, func(m *member) bool { return len(m.Layout.Patches) > 0 })
	if isPatched || g.options.Database != nil || g.reference == nil || w.Best == nil {
		return false
	}
	reaches := w.Database != nil && min(w.Database.Index, w.Node.Position.Index) == w.Best.End
	return reaches && w.Best.Dump == nil && w.Log.Floating == "" && g.newerDump(w) == nil
}

func hasAddress(rows []Version, address string) bool {
	return slices.ContainsFunc(rows, func(v Version) bool { return v.Address == address })
}

// ownRow returns the row with the name or the certificate of a member, unless its address
// is that of another member.
func (g *group) ownRow(m *member, rows []Version) (Version, bool) {
	name, certificate := m.nameOf(m.ID), m.Layout.ownCertificate()
	own := lists.First(rows, func(v Version) bool {
		return name != "" && v.Name == name || certificate != "" && v.Certificate == certificate
	})
	return own, own.Name != "" && !slices.ContainsFunc(g.reference.Servers, func(s cowsql.Server) bool { return s.Address == own.Address })
}

func (m *member) standaloneRowProblem(w *member) check.Problem {
	const expected = "local.db describes a standalone server, which needs one row with " + standaloneAddress
	if len(w.Versions) == 1 {
		return m.addressProblem(w, w.Versions[0], standaloneAddress, expected)
	}
	rows := prose.Join(lists.Map(w.Versions, func(v Version) string { return v.Name + " at " + v.Address }))
	p := check.New("LWC091", m.name(), w.itself("nodes: "+rows), "The nodes table has %s, but %s. The daemon fails at every start.", rows, expected)
	// Deleting a member also deletes its instances and volumes from the database.
	task := fmt.Sprintf(
		"Write statements into %s that leave only this server's row in the nodes table, with the address %s.", m.globalPatch(), standaloneAddress)
	fix := do.Run{Text: analyze.Task(task), Why: "only you know which row that is, and whether the other " +
		"servers' instances are needed"}.With(step.Edits).On(m.host())
	return p.FixedBy(fix).Titled("Correct the nodes table of " + m.name())
}

// addressProblem reports that the row of m has another address than the daemon looks for.
func (m *member) addressProblem(w *member, row Version, address, expected string) check.Problem {
	p := check.New("LWC091", m.name(), w.itself(fmt.Sprintf("nodes: name %s, address %s", row.Name, row.Address)),
		"Its row in the nodes table has the address %s, but %s. The daemon fails at every start with \"updated 0 rows instead of 1\". The data is intact.",
		row.Address, expected)
	update := recovery.SQL("UPDATE nodes SET address = %s WHERE address = %s;", address, row.Address)
	return m.withPatch(p, w, "Set the address of "+m.name()+
		" in the nodes table to "+address+" instead of "+row.Address, []string{update}, "nodes", func(tables map[string][]sqlite.Row) bool {
		return hasAddress(versionsIn(tables), address)
	})
}

// checkSchemaVersions reports a gap in the table schema, at which every daemon stops
// (lxc/incus internal/server/db/schema/schema.go queryCurrentVersion).
func checkSchemaVersions(g *group, w *member) check.Problems {
	if !g.hasFinalRows(w) {
		return nil
	}
	before, after, ok := schemaGap(w.Database.Schema)
	if !ok {
		return nil
	}
	p := check.New("LWC092", w.name(), w.itself(fmt.Sprintf("schema: version %d, then %d", before, after)),
		"The schema table has no rows between versions %d and %d. The daemon fails at every start with \"Missing updates: %d to %d\".",
		before, after, before, after)
	insert := "WITH RECURSIVE v(n) AS (SELECT min(version) FROM schema UNION ALL SELECT n + 1 FROM v WHERE n < (SELECT max(version) FROM schema) LIMIT " +
		"1000) " +
		"INSERT INTO schema (version, updated_at) SELECT n, strftime('%s') FROM v WHERE n NOT IN (SELECT version FROM schema);"
	return check.Problems{w.withPatch(p, w,
		"Add the missing versions to the schema table", []string{insert}, "schema", func(tables map[string][]sqlite.Row) bool {
			_, _, remains := schemaGap(schemaVersions(tables))
			return !remains
		})}
}

// schemaGap returns the versions around the first gap that the daemon does not fill itself.
func schemaGap(versions []int64) (before, after int64, ok bool) {
	for i := 1; i < len(versions); i++ {
		before, after = versions[i-1], versions[i]
		mayBeFilled := after == before+2 && (before == 30 || before == 37)
		if after != before+1 && !mayBeFilled {
			return before, after, true
		}
	}
	return 0, 0, false
}

// withPatch gives a problem the fix that adds statements to patch.global.sql of m, which
// the daemon executes before it reads any row. They are tried on the database of w first:
// isRepaired gets a table as it is afterwards. Statements that fail are not offered.
func (m *member) withPatch(p check.Problem, w *member, title string, statements []string, table string, isRepaired func(map[string][]sqlite.Row) bool) check.Problem {
	why := "the daemon executes it at its next start. It was not tested, because a bundle has no rows"
	if !w.Kept {
		image, _, err := w.image(atEnd)
		tables, tryErr := sqlite.Try(image, statements, table)
		if err != nil || tryErr != nil || !isRepaired(tables) {
			return p.With(check.NeedsFix).Harmless(beforeDatabase)
		}
		why = triedPatch
	}
	return p.Titled(title).FixedBy(m.patchActions(statements, why)...)
}

const triedPatch = "the daemon runs it at the next start. lastwrite tested it on a copy of the database"

// patchActions add statements to patch.global.sql.
func (m *member) patchActions(statements []string, why string) []recovery.Action {
	return lists.Map(statements, func(statement string) recovery.Action {
		return do.Append{
			Path: m.globalPatch(), Lines: []string{statement}, Does: "add a statement to patch.global.sql", Why: why,
		}.On(m.host())
	})
}

// globalPatch is the path of patch.global.sql on the host.
func (m *member) globalPatch() string {
	return m.live(m.host(), path.Join(path.Dir(m.Data), "patch.global.sql"))
}
