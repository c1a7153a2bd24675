package dump_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/rows/replay"
)

// These tests read the SQL for live tables. That a server treats it as they assume is tested in forced_load_test.go.

var procedureFile = regexp.MustCompile(`(?s)\nDELIMITER ;;\n.*?\nDELIMITER ;\n`)

// withLiveLoads calls test with each kind of load that changes live tables, split into what the client runs and the procedures.
func withLiveLoads(t *testing.T, test func(t *testing.T, statements, procedures string)) {
	replaced, _ := run(t, 0, "dump", shop+"/all.sql", "--table", "shop.customers", "--replace")
	replayed, _ := run(t, 0, "dump", shop, "--table", "shop.orders", "--until", "bin.000003:1257", "--replace")

	for name, sql := range map[string]string{"replace": replaced, "replace after a replay": replayed, "undo": stagedUndo(t)} {
		t.Run(name, func(t *testing.T) {
			test(t, procedureFile.ReplaceAllString(sql, "\n"), strings.Join(procedureFile.FindAllString(sql, -1), ""))
		})
	}
}

func TestALoadRefusesBeforeItCreatesAnything(t *testing.T) {
	t.Parallel()
	withLiveLoads(t, func(t *testing.T, statements, _ string) {
		const stops = `\nSET SESSION sql_mode = IF\(@found IS NULL`
		head, _, _ := strings.Cut(statements, "\nCREATE ")

		assertInOrder(t, head, replay.StartCountingErrors,
			`engine = 'InnoDB'`, stops, // no other engine rolls back
			`_results\.summary`, stops, // it was loaded before
			`information_schema\.schemata`, stops, // it is being loaded
			replay.HasNoErrors+`, NULL, 'SET SESSION TRANSACTION READ ONLY'`, "\nEXECUTE ")
	})
}

// An error that is not counted would let an incomplete stage replace the live rows.
func TestEveryWriteOfALoadCountsItsError(t *testing.T) {
	t.Parallel()
	write := regexp.MustCompile(`(?ms)^(?:CREATE|ALTER|INSERT|UPDATE|DELETE|BINLOG|CALL|COMMIT)\b.*?;\n`)
	withLiveLoads(t, func(t *testing.T, statements, _ string) {
		writes := write.FindAllStringIndex(statements, -1)
		require.NotEmpty(t, writes)

		for _, at := range writes {
			assert.True(t, strings.HasPrefix(statements[at[1]:], replay.CountError), statements[at[0]:at[1]])
		}
	})
}

// After a failed USE, the session is still in the database before it. The staged tables have the names of the live ones.
func TestAFailedUseReachesNoLiveTable(t *testing.T) {
	t.Parallel()
	write := regexp.MustCompile(`^(CREATE|ALTER|DROP|TRUNCATE|RENAME|INSERT|UPDATE|DELETE) `)
	ownDatabase := regexp.MustCompile("^[A-Z ]+ `?lastwrite_")
	withLiveLoads(t, func(t *testing.T, statements, _ string) {
		mayBeLive, unqualified := true, 0 // the client may have selected any database
		for line := range strings.Lines(statements) {
			switch {
			case line == "USE information_schema;\n": // every account may use it
				mayBeLive = false
			case ownDatabase.MatchString(line):
			case strings.HasPrefix(line, "USE "):
				mayBeLive = true
			case write.MatchString(line):
				unqualified++
				assert.False(t, mayBeLive, line)
			}
		}
		assert.Positive(t, unqualified)
	})
}

// A file that is cut anywhere has either the whole stage or no call that changes live rows.
func TestACutLoadAppliesNoPartialStage(t *testing.T) {
	t.Parallel()
	withLiveLoads(t, func(t *testing.T, statements, _ string) {
		parts := strings.Split(statements, ".apply_changes(")
		require.Len(t, parts, 2)

		assert.NotRegexp(t, `reverse_run|perform\(\d+, '+(insert|update|delete)`, statements)
		assert.NotRegexp(t, `(?m)^(CREATE|ALTER|INSERT|UPDATE|DELETE|BINLOG|COMMIT)\b|\.perform\(`, parts[1])
	})
}

func TestLiveRowsChangeInOneGuardedTransaction(t *testing.T) {
	t.Parallel()
	withLiveLoads(t, func(t *testing.T, _, procedures string) {
		for _, once := range []string{"START TRANSACTION;", "COMMIT;", "CALL reverse_run()"} {
			assert.Equal(t, 1, strings.Count(procedures, once), once)
		}
		assertInOrder(t, procedures, `\.apply_changes\(`, `HANDLER FOR SQLEXCEPTION[^;]*;\s*ROLLBACK;`,
			`CALL refuse\(IF\(`+replay.HasNoErrors, `HANDLER FOR [^;]*1213[^;]*;\s*ROLLBACK;`,
			"START TRANSACTION;", `CALL reverse_run\(`, `CALL refuse_obstacles\(`, "COMMIT;")

		// A row that a client has written since is neither updated nor deleted, with a key or without.
		assertInOrder(t, procedures, `SET is_pending = [^;]*is_unchanged`, `'UPDATE IGNORE '[^;]*is_pending`,
			`'DELETE FROM l [^;]*equal_l_n`, `'DELETE FROM o USING ', live_name[^;]*c\.in_live = c\.in_new`)
	})
}

func TestSavedRowsAreDroppedOnlyAfterARefusal(t *testing.T) {
	t.Parallel()
	sql, _ := run(t, 0, "dump", shop+"/all.sql", "--table", "shop.customers", "--replace")

	drops := regexp.MustCompile(".*DROP [A-Z ]+`shop`.*").FindAllString(sql, -1)
	require.Len(t, drops, 1)
	assertInOrder(t, drops[0], replay.HasNoErrors, "AND @lastwrite_refusal IS NOT NULL", "AND @lastwrite_saved > 0", "`customers_replaced_")
}

func TestReplaceNeedsNamedTablesAndNoOtherDestination(t *testing.T) {
	t.Parallel()
	for _, flags := range []string{"", "--table shop.orders --into copy", "--table shop.orders --unrecovered"} {
		sql, _ := run(t, 3, append([]string{"dump", shop + "/all.sql", "--replace"}, strings.Fields(flags)...)...)
		assert.Empty(t, sql, flags)
	}
}
