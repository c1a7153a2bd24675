package checks

import (
	"fmt"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/cowsql"
	"github.com/lastwrite/lastwrite/parse/cowsql/sqlite"
)

// standaloneAddress is the address of a standalone server in the table nodes.
const standaloneAddress = "0.0.0.0"

// checkMemberRows reports a daemon that does not find its own row in the table nodes. It
// takes the row with 0.0.0.0 if that is the only row, else the one with its cluster
// address (lxc/incus internal/server/db/cluster/open.go EnsureSchema, internal/server/db/db.go
// OpenCluster).
func checkMemberRows(g *state.Group, w *state.Member) (found check.Problems) {
	rows := w.Versions
	isStandalone := len(rows) == 1 && rows[0].Address == standaloneAddress
	if !hasFinalRows(g, w) || len(rows) == 0 || isStandalone {
		return nil
	}
	for _, m := range g.Members {
		db := m.Layout.LocalDB
		if !m.IsStarted() || db == nil || m.Server == nil || hasAddress(rows, db.ClusterEndpoint()) {
			continue
		}
		switch own, ok := ownRow(g, m, rows); {
		case HasBrokenSettings(m) && !IsStandaloneDaemon(g): // checkSettings restores the file
		case len(g.Reference.Servers) == 1 && len(db.Nodes) == 0:
			found = append(found, standaloneRowProblem(m, w))
		case ok && len(db.Nodes) > 0 && db.ClusterEndpoint() == m.Server.Address:
			found = append(found, addressProblem(m, w, own, m.Server.Address, "local.db and the log have it at "+m.Server.Address))
		}
	}
	return found
}

// hasFinalRows reports whether the rows that were read of w are those that the daemons
// find at their next start.
func hasFinalRows(g *state.Group, w *state.Member) bool {
	isPatched := len(g.Options.Addresses) > 0 || slices.ContainsFunc(g.Members, func(m *state.Member) bool { return len(m.Layout.Patches) > 0 })
	if isPatched || g.Options.Database != nil || g.Reference == nil || w.Best == nil {
		return false
	}
	reaches := w.Database != nil && min(w.Database.Index, w.Node.Position.Index) == w.Best.End
	return reaches && w.Best.Dump == nil && w.Log.Floating == "" && NewerDump(g, w) == nil
}

func hasAddress(rows []state.Version, address string) bool {
	return slices.ContainsFunc(rows, func(v state.Version) bool { return v.Address == address })
}

// ownRow returns the row with the name or the certificate of a member, unless its address
// is that of another member.
func ownRow(g *state.Group, m *state.Member, rows []state.Version) (state.Version, bool) {
	name, certificate := m.NameOf(m.ID), m.Layout.OwnCertificate()
	own := lists.First(rows, func(v state.Version) bool {
		return name != "" && v.Name == name || certificate != "" && v.Certificate == certificate
	})
	return own, own.Name != "" && !slices.ContainsFunc(g.Reference.Servers, func(s cowsql.Server) bool { return s.Address == own.Address })
}

func standaloneRowProblem(m *state.Member, w *state.Member) check.Problem {
	const expected = "local.db describes a standalone server, which needs one row with " + standaloneAddress
	if len(w.Versions) == 1 {
		return addressProblem(m, w, w.Versions[0], standaloneAddress, expected)
	}
	rows := prose.Join(lists.Map(w.Versions, func(v state.Version) string { return v.Name + " at " + v.Address }))
	p := check.New("LWC091", m.Name(), w.Itself("nodes: "+rows), "The nodes table has %s, but %s. The daemon fails at every start.", rows, expected)
	// Deleting a member also deletes its instances and volumes from the database.
	task := fmt.Sprintf(
		"Write statements into %s that leave only this server's row in the nodes table, with the address %s.", GlobalPatch(m), standaloneAddress)
	fix := do.Run{Text: analyze.Task(task), Why: "only you know which row that is, and whether the other " +
		"servers' instances are needed"}.With(step.Edits).On(m.Host())
	return p.FixedBy(fix).Titled("Correct the nodes table of " + m.Name())
}

// addressProblem reports that the row of m has another address than the daemon looks for.
func addressProblem(m *state.Member, w *state.Member, row state.Version, address, expected string) check.Problem {
	p := check.New("LWC091", m.Name(), w.Itself(fmt.Sprintf("nodes: name %s, address %s", row.Name, row.Address)),
		"Its row in the nodes table has the address %s, but %s. The daemon fails at every start with \"updated 0 rows instead of 1\". The data is intact.",
		row.Address, expected)
	update := recovery.SQL("UPDATE nodes SET address = %s WHERE address = %s;", address, row.Address)
	return withPatch(m, p, w, "Set the address of "+m.Name()+
		" in the nodes table to "+address+" instead of "+row.Address, []string{update}, "nodes", func(tables map[string][]sqlite.Row) bool {
		return hasAddress(state.VersionsIn(tables), address)
	})
}

// checkSchemaVersions reports a gap in the table schema, at which every daemon stops
// (lxc/incus internal/server/db/schema/schema.go queryCurrentVersion).
func checkSchemaVersions(g *state.Group, w *state.Member) check.Problems {
	if !hasFinalRows(g, w) {
		return nil
	}
	before, after, ok := schemaGap(w.Database.Schema)
	if !ok {
		return nil
	}
	p := check.New("LWC092", w.Name(), w.Itself(fmt.Sprintf("schema: version %d, then %d", before, after)),
		"The schema table has no rows between versions %d and %d. The daemon fails at every start with \"Missing updates: %d to %d\".",
		before, after, before, after)
	insert := "WITH RECURSIVE v(n) AS (SELECT min(version) FROM schema UNION ALL SELECT n + 1 FROM v WHERE n < (SELECT max(version) FROM schema) LIMIT " +
		"1000) " +
		"INSERT INTO schema (version, updated_at) SELECT n, strftime('%s') FROM v WHERE n NOT IN (SELECT version FROM schema);"
	return check.Problems{withPatch(w, p, w,
		"Add the missing versions to the schema table", []string{insert}, "schema", func(tables map[string][]sqlite.Row) bool {
			_, _, remains := schemaGap(state.SchemaVersions(tables))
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
func withPatch(m *state.Member, p check.Problem, w *state.Member, title string, statements []string, table string, isRepaired func(map[string][]sqlite.Row) bool) check.Problem {
	why := "the daemon executes it at its next start. It was not tested, because a bundle has no rows"
	if !w.Kept {
		image, _, err := w.Image(state.AtEnd)
		tables, tryErr := sqlite.Try(image, statements, table)
		if err != nil || tryErr != nil || !isRepaired(tables) {
			return p.With(check.NeedsFix).Harmless(beforeDatabase)
		}
		why = triedPatch
	}
	return p.Titled(title).FixedBy(patchActions(m, statements, why)...)
}

const triedPatch = "the daemon runs it at the next start. lastwrite tested it on a copy of the database"

// patchActions add statements to patch.global.sql.
func patchActions(m *state.Member, statements []string, why string) []recovery.Action {
	return lists.Map(statements, func(statement string) recovery.Action {
		return do.Append{
			Path: GlobalPatch(m), Lines: []string{statement}, Does: "add a statement to patch.global.sql", Why: why,
		}.On(m.Host())
	})
}

// GlobalPatch is the path of patch.global.sql on the host.
func GlobalPatch(m *state.Member) string {
	return m.Live(m.Host(), path.Join(path.Dir(m.Data), "patch.global.sql"))
}
