package checks

import (
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/cowsql/sqlite"
)

// Incus starts without an unavailable pool (lxc/incus cmd/incusd/storage.go storageStartup), unless an
// upgrade has to patch all pools (internal/server/storage/pool_load.go Patch), or the pool holds the
// daemon's own images, backups or logs (cmd/incusd/daemon_storage.go daemonStorageMount). LXD 3 stops at
// every unavailable pool (canonical/lxd issues 6009 and 6149).
var (
	poolError     = regexp.MustCompile(`(?i)storage pool|storage volume|volume group|no such pool`)
	daemonStorage = regexp.MustCompile(`Failed (?:to mount|mounting) (images|backups|logs) storage`)
	quotedName    = regexp.MustCompile(`["'\[]([\w./ -]+)`)
)

// A storagePool is a row of the table storage_pools.
type storagePool struct {
	id           int64
	name, driver string
	sources      []string // one for each member
	volumes      int
}

func storagePoolsIn(tables map[string][]sqlite.Row) []storagePool {
	return lists.Map(tables["storage_pools"], func(row sqlite.Row) (p storagePool) {
		p.id, _ = row["id"].(int64)
		p.name, _ = row["name"].(string)
		p.driver, _ = row["driver"].(string)
		isOwn := func(row sqlite.Row) bool { return row["storage_pool_id"] == p.id }
		sources := lists.Where(tables["storage_pools_config"], func(row sqlite.Row) bool { return isOwn(row) && row["key"] == "source" })
		p.sources = lists.Distinct(sources, func(row sqlite.Row) string { return fmt.Sprint(row["value"]) })
		p.volumes = len(lists.Where(tables["storage_volumes"], isOwn))
		return p
	})
}

// isNamedIn reports whether a line quotes the pool's name, its source or one of its volumes.
func (p storagePool) isNamedIn(line string) bool {
	return slices.ContainsFunc(quotedName.FindAllStringSubmatch(line, -1), func(m []string) bool {
		return slices.ContainsFunc(strings.Fields(m[1]), func(name string) bool {
			return name == p.name || strings.HasPrefix(name, p.name+"/") || slices.Contains(p.sources, name)
		})
	})
}

func (p storagePool) String() string {
	source := prose.If(len(p.sources) > 0, ", source %s", strings.Join(p.sources, " or "))
	return fmt.Sprintf("%s (%s%s, %s)", p.name, p.driver, source, prose.Count(p.volumes, "volume"))
}

// unavailablePoolProblem returns the problem of a start that failed at the storage pools that its error names.
func unavailablePoolProblem(m *state.Member, w *state.Member) (p check.Problem, ok bool) {
	line := m.Node.Observed.Last.Error
	if !poolError.MatchString(line) {
		return p, false
	}
	tables, _, _ := w.ReadTables(state.AtEnd, "storage_pools", "storage_pools_config", "storage_volumes") // without them the log's own cause is reported
	pools := lists.Where(storagePoolsIn(tables), func(pool storagePool) bool { return pool.isNamedIn(line) })
	if len(pools) == 0 {
		return p, false
	}
	noun, rows := prose.Verb(len(pools), "storage pool", "storage pools"), prose.Join(lists.Map(pools, storagePool.String))
	names := prose.Join(lists.Map(pools, func(pool storagePool) string { return pool.name }))
	task := fmt.Sprintf("Make the %s %s available on this host.", noun, names)
	if patch := patchWithoutPools(m, w, pools); patch != "" {
		task += " Only if the storage is permanently lost, do this instead: " + patch
	}
	p = failedStartProblem(m, "LWC094", "The daemon needs the %s %s at startup. The database is intact.", noun, rows)
	p.Lead = fmt.Sprintf("The last start of %s failed because the %s %s cannot be mounted %s.", m.Name(), noun, rows, quotedError(m))
	return p.FixedBy(manualFix(m, task)).Titled("Restore the " + noun + " " + names), true
}

// patchWithoutPools describes the patch with which the daemon starts without the pools, "" if none
// could be tried. It deletes no instance and no volume from the database.
func patchWithoutPools(m *state.Member, w *state.Member, pools []storagePool) string {
	const tried = "It was tested on a copy of the database"
	if kind := daemonStorage.FindStringSubmatch(m.Node.Observed.Last.Error); kind != nil && m.Layout.LocalDB != nil {
		key := "storage." + kind[1] + "_volume"
		statement := recovery.SQL("DELETE FROM config WHERE key = %s;", key)
		hasKey := func(row sqlite.Row) bool { return row["key"] == key }
		local, _ := fs.ReadFile(m.FS, m.Layout.LocalDB.File) // the layout has reported an error
		if after, err := sqlite.Try(local, []string{statement}, "config"); err != nil || slices.ContainsFunc(after["config"], hasKey) {
			return ""
		}
		database := path.Dir(GlobalPatch(m))
		return fmt.Sprintf("remove the symlink %s, and add this statement to %s. %s: %s",
			path.Join(path.Dir(database), kind[1]), path.Join(database, "patch.local.sql"), tried, statement)
	}
	if len(w.Versions) != 1 { // the state holds for all members
		return ""
	}
	// The daemon mounts only pools in the state 1, "created" (lxc/incus internal/server/db/storage_pools.go).
	ids := idList(lists.Map(pools, func(pool storagePool) int64 { return pool.id }))
	statement := "UPDATE storage_pools SET state = 0 WHERE id IN (" + ids + ");"
	image, _, err := w.Image(state.AtEnd)
	if _, tryErr := sqlite.Try(image, []string{statement}); err != nil || tryErr != nil {
		return ""
	}
	return fmt.Sprintf("add this statement to %s, so that the daemon skips the pool. %s: %s", GlobalPatch(m), tried, statement)
}
