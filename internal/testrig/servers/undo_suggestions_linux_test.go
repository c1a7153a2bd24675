package servers

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/testrig/build"
	"github.com/lastwrite/lastwrite/internal/testrig/realserver"
)

var suggestion = regexp.MustCompile(`(?m)^  lastwrite ((?:undo|dump) .* --out (\S+))$`)

func (c *cutTrial) screen(args string) string {
	cmd := exec.CommandContext(c.Context(), c.program, strings.Fields(args)...)
	cmd.Dir = c.dir
	out, _ := cmd.CombinedOutput() // the rows show the outcome
	c.Logf("$ lastwrite %s\n%s", args, out)
	return string(out)
}

// followSuggestion runs the only command that undo suggests, with more paths, and loads its SQL.
func (c *cutTrial) followSuggestion(paths, more string) (screen string) {
	found := suggestion.FindAllStringSubmatch(c.screen("undo "+paths), -1)
	require.Len(c, found, 1)
	screen = c.screen(found[0][1] + more)
	c.loadAsPrinted(screen)
	return screen
}

func (c *cutTrial) loadAsPrinted(screen string) {
	file := regexp.MustCompile(`(?m)^mariadb < (\S+)$`).FindStringSubmatch(screen)
	require.NotNil(c, file)
	sql, err := os.ReadFile(filepath.Join(c.dir, file[1]))
	require.NoError(c, err)
	c.sql(string(sql))
}

// Each mistake is the only suggestion, because the earlier ones are reversed.
func TestSuggestedUndosOnGalera(t *testing.T) {
	t.Parallel()
	c := newCutTrial(t)
	c.sql(`CREATE DATABASE school; USE school; CREATE TABLE classes (id INT PRIMARY KEY, n INT);
		CREATE TABLE pupils (id INT PRIMARY KEY, class INT, age INT, FOREIGN KEY (class) REFERENCES classes (id) ON DELETE CASCADE);
		INSERT INTO classes SELECT seq, seq FROM seq_1_to_20; INSERT INTO pupils SELECT seq, 1 + seq % 20, seq FROM seq_1_to_200`)
	c.shell(`mkdir backup; mariadb-dump "$@" --single-transaction --master-data=2 --databases school > backup/school.sql; ln -s "$0" node`)
	const rows = "SELECT * FROM school.classes; SELECT * FROM school.pupils"
	before := c.sql(rows)

	for _, m := range []struct{ mistake, paths, more string }{
		{"DELETE FROM school.classes WHERE id <= 5", "node", " backup"},
		{"UPDATE school.pupils SET age = 0", "node", ""},
		{"TRUNCATE school.pupils", "node backup", ""},
		{"UPDATE school.pupils SET age = 0", "node backup", ""},
	} {
		c.sql(m.mistake)
		assert.NotContains(t, c.followSuggestion(m.paths, m.more), "With a backup")
		require.Equal(t, before, c.sql(rows), m.mistake)
	}
	assert.Contains(t, c.screen("undo node"), "4 statements that an undo has reversed")

	c.sql("ALTER TABLE school.pupils DROP COLUMN age")
	c.followSuggestion("node backup", "")
	assert.Equal(t, "20100\n", c.sql("SELECT SUM(age) FROM school_earlier.pupils"))
}

// The procedures of a load have seqnos, but are not logged. Only other seqnos raise a doubt about the logs.
func TestAnUndoLeavesNoUnexplainedSeqnos(t *testing.T) {
	t.Parallel()
	backup := fixtures.Program(t, "mariadb-backup")
	c := newCutTrial(t)
	c.sql("CREATE DATABASE shop; CREATE TABLE shop.t (id INT PRIMARY KEY); INSERT INTO shop.t VALUES (1), (2)")
	c.shell(`mkdir backup; ` + backup + ` "$@" --datadir="$0" --backup --galera-info --target-dir=backup/full; ln -s "$0" node`)
	c.sql("TRUNCATE shop.t")
	seqno := strings.Fields(c.sql("SHOW STATUS LIKE 'wsrep_last_committed'"))[1]
	c.loadAsPrinted(c.screen("undo node backup --out undo --at " + seqno))
	require.Equal(t, "1\n2\n", c.sql("SELECT id FROM shop.t"))

	const doubt = "in no binary log"
	c.sql("INSERT INTO shop.t VALUES (3)")
	assert.NotContains(t, c.screen("dump backup node --table shop.t --until end --out a"), doubt)
	assert.FileExists(t, filepath.Join(c.dir, "a", "tables.sql"))

	c.sql("SET sql_log_bin = 0; INSERT INTO shop.t VALUES (4); SET sql_log_bin = 1; INSERT INTO shop.t VALUES (5)")
	assert.Contains(t, c.screen("dump backup node --table shop.t --until end --out b"), "1 seqno after the backup is "+doubt)
}

func TestAnUndoIsRecognizedWithoutBinaryLogs(t *testing.T) {
	t.Parallel()
	node := realserver.Available(t).NewCluster(t, 1, realserver.Options{Provider: map[string]string{"gcache.size": "8M"}}).Nodes[0]
	require.NoError(t, node.Bootstrap(t.Context()))
	c := cutTrial{t, node, t.TempDir(), build.LocalProgramOr(t, *cutProgram)}
	c.sql("CREATE DATABASE shop; CREATE TABLE shop.t (id INT PRIMARY KEY, n INT); INSERT INTO shop.t VALUES (1, 1), (2, 2); UPDATE shop.t SET n = 0")
	c.shell(`ln -s "$0" node`)

	c.followSuggestion("node", "")
	assert.Contains(t, c.screen("undo node"), "None of")
}
