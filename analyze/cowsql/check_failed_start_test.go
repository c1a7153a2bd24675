package cowsql_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/kit/lists"
)

const startupRows = `
CREATE TABLE volumes (id INTEGER PRIMARY KEY, name TEXT, description TEXT, size INTEGER, pool INTEGER REFERENCES storage_pools (id));
CREATE TABLE volumes_config (id INTEGER PRIMARY KEY, volume INTEGER REFERENCES volumes (id) ON DELETE CASCADE, key TEXT);
INSERT INTO storage_pools (id, name, driver, description, state) VALUES (41, 'main', 'dir', '', 1), (42, 'tank', 'dir', '', 1);
INSERT INTO storage_pools_config (storage_pool_id, key, value) VALUES (42, 'source', '/srv/disk/tank');
INSERT INTO volumes VALUES (7, 'a', NULL, NULL, 41), (8, 'a', 'x', 1, 41);
INSERT INTO volumes_config VALUES (1, 7, 'k'), (2, 7, 'k'), (3, 99, 'k');`

func TestFailedStart(t *testing.T) {
	fixtures.FullTier(t)
	server := withRows(t, standalone(t), startupRows)
	failed := func(err string) string {
		return fmt.Sprintf(`time="2026-01-05T10:00:00Z" level=error msg="Failed to start the daemon" err=%q`+"\n", err)
	}
	update := func(err string) string {
		return failed("Failed to initialize global database: failed to ensure schema: failed to apply update 34: " + err)
	}
	const unmounted = `time="2026-01-05T09:59:59Z" level=error msg="Failed mounting storage pool" err="no such file or directory" pool=tank` + "\n"
	for _, tt := range []struct{ name, log, id, says, step string }{
		{"a warning", `time="2026-01-05T10:00:00Z" level=warning msg="AppArmor support has been disabled"` + "\n", "", "", "systemctl start"},
		{"a NULL", update(`sql: Scan error on column index 5, name "description": converting NULL to string is unsupported`),
			"LWC093", "1 row with NULL in description (id 7)", "UPDATE volumes SET description = '' WHERE description IS NULL;"},
		{"a NULL in a number", update("NOT NULL constraint failed: volumes_new.size"), "LWC093", "NULL in size (id 7)", "the table volumes."},
		{"a copy", update("Failed adding unique index to volumes_config: UNIQUE constraint failed: index 'x'"),
			"LWC093", "of an earlier row (id 2)", "DELETE FROM volumes_config WHERE rowid IN (2);"},
		{"rows that differ", update("UNIQUE constraint failed: volumes_new.name, volumes_new.pool"),
			"LWC093", "same name and pool (id 7, 8)", "patch.global.sql"},
		{"an orphan", update("FOREIGN KEY constraint failed"), "LWC093", "of deleted volumes (id 3)", "DELETE FROM volumes_config WHERE rowid IN (3);"},
		{"another update", update("no such table: x"), "LWC093", "", "patch.global.sql"},
		{"the operator's patch", failed("failed to ensure schema: failed to execute queries from /var/lib/incus/database/patch.global.sql: no such table: x"),
			"LWC093", "", "Correct the statement in /var/lib/incus/database/patch.global.sql"},
		{"an index", update("UNIQUE constraint failed: index 'volumes_config_unique_key'"), "LWC093", "earlier row (id 2)", "DELETE FROM volumes_config"},
		{"a patch needs a pool", string(fixtures.Log(t, "incus-pool-patch")),
			"LWC094 LWX007", "tank (dir, source /srv/disk/tank, 0 volumes)", "SET state = 0 WHERE id IN (42);"},
		{"the images are on a pool", string(fixtures.Log(t, "incus-pool-images")), "LWC094 LWX007", "tank (dir", "DELETE FROM config WHERE key = 'storage.images_volume';"},
		{"a pool without a row", failed(`Failed initializing storage pool "other": no such pool`), "LWX007", "storage pool", "systemctl start"},
		{"a pool is not the cause", unmounted + failed("Bind network address: listen tcp 10.0.0.1:8443: bind: address already in use"), "LWX007", "8443", "systemctl start"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			host := below("var/lib/incus", server)
			host["var/log/incus/incusd.log"] = file([]byte(tt.log))
			c := judge(t, map[string]fstest.MapFS{"server1": host})
			faults := lists.Where(c.Findings, func(f analyze.Finding) bool { return f.Severity != analyze.Info })
			assert.Equal(t, tt.id, strings.Join(lists.Map(faults, func(f analyze.Finding) string { return f.ID }), " "))
			assert.Contains(t, strings.Join(lists.Map(faults, func(f analyze.Finding) string { return f.Lead }), " "), tt.says)
			assert.Contains(t, c.Plans[0].Commands[1+min(1, len(faults))].Run, tt.step, "a stop comes first after a failed start")
		})
	}
}

func TestLogBesideDirectory(t *testing.T) {
	server := withRows(t, standalone(t), startupRows)
	c := judge(t, map[string]fstest.MapFS{"server1": server, "logs": {"journal.txt": file(fixtures.Log(t, "incus-pool-patch"))}})
	assert.Len(t, c.Nodes, 1)
	assert.Contains(t, c.Plans[0].Commands[2].Run, "UPDATE storage_pools", "after the stop")
}

func TestRowFailureIsAnError(t *testing.T) {
	for message, step := range map[string]string{
		`Failed applying patch "x": Error inserting volume "v" into database: Invalid option "size"`: "patch.global.sql",
		"Error creating database: Missing updates: 40 to 42":                                         "patch.local.sql",
		`Failed applying patch "x": field "size" should not be stored in volume config`:              "tables storage_volumes_config and volumes_config.",
	} {
		c := judge(t, withFailedStart(withRows(t, standalone(t), startupRows), message))
		analyzetest.AssertFound(t, []analyze.Cluster{c}, analyzetest.Want{ID: "LWC093", Node: "server1", Severity: analyze.Error})
		assert.Contains(t, allCommands(c.Plans[0]), step)
	}
}

func withFailedStart(host fstest.MapFS, message string) map[string]fstest.MapFS {
	host["incusd.log"] = file(fmt.Appendf(nil, `time="2026-01-05T10:00:00Z" level=error msg="Failed to start the daemon" err=%q`+"\n", message))
	return map[string]fstest.MapFS{"server1": host}
}

func TestComputedPatchNeedsNoSearchForTheCause(t *testing.T) {
	host := withRows(t, standalone(t), "INSERT INTO schema (version, updated_at) SELECT max(version) - 3, 0 FROM schema")
	c := judge(t, withFailedStart(host, "Failed to initialize global database: failed to ensure schema: Missing updates: 70 to 73"))
	assert.Equal(t, "LWC092", c.Nodes[0].Status.Cause.Finding)
	assert.Empty(t, c.StartFailures)
}

func TestAFailedBootstrapHasRemovedItsOwnCause(t *testing.T) {
	c := judge(t, withFailedStart(withRows(t, standalone(t), startupRows), "Failed to start cowsql server: raft_bootstrap(): "))
	assert.Equal(t, "start", c.Plans[0].ID)
	assert.False(t, slices.ContainsFunc(c.Plans[0].Commands, func(x analyze.Command) bool { return x.Task() != "" }), allCommands(c.Plans[0]))
}

func TestCauseThatNeedsTheOperatorIsAnError(t *testing.T) {
	for _, message := range []string{
		"The frobnicator is out of order",
		"Bind network address: listen tcp 10.0.0.1:8443: bind: address already in use",
	} {
		c := judge(t, withFailedStart(standalone(t), message))
		assert.Equal(t, analyze.Error, lists.First(c.Findings, func(f analyze.Finding) bool { return f.ID == "LWX007" }).Severity, message)
		assert.Empty(t, c.ProofGaps(&c.Plans[0]), message)
	}
}
