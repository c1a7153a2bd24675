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
)

// retry.sql runs in another session, and has to withhold the same rows.
func TestARetryOnGaleraKeepsLaterWrites(t *testing.T) {
	t.Parallel()
	c := newCutTrial(t)
	c.sql("CREATE DATABASE shop; CREATE TABLE shop.t (id INT PRIMARY KEY, paid INT); INSERT INTO shop.t VALUES (1, 0), (2, 0)")
	c.shell(`mkdir backup; mariadb-dump "$@" --single-transaction --master-data=2 --databases shop > backup/shop.sql`)
	mistake := c.write("UPDATE shop.t SET paid = 1")
	c.sql("UPDATE shop.t SET paid = 2 WHERE id = 2; UPDATE shop.t SET paid = 1 WHERE id = 2; FLUSH BINARY LOGS")
	log, _, _ := strings.Cut(mistake, ":")
	c.shell(`cp "$0/` + log + `" backup`)

	undo := exec.CommandContext(t.Context(), c.program, "undo", "backup", "--at", mistake, "--out", "undo")
	undo.Dir = c.dir
	screen, _ := undo.CombinedOutput()
	require.Equal(t, 1, undo.ProcessState.ExitCode(), "%s", screen)
	read := func(name string) string {
		text, err := os.ReadFile(filepath.Join(c.dir, "undo", name))
		require.NoError(t, err)
		return string(text)
	}

	// The first load ends where a conflict would end it.
	sql := read("undo.sql")
	c.sql(sql[:regexp.MustCompile(`CALL \w+\.apply_changes`).FindStringIndex(sql)[0]])
	_, err := c.node.SQL(t.Context(), read("retry.sql"))
	assert.ErrorContains(t, err, "rows withheld: 1")
	assert.Equal(t, "0\n1\n", c.sql("SELECT paid FROM shop.t ORDER BY id"))
}
