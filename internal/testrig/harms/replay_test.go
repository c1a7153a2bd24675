package harms

import (
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/testrig/cli"
)

// These harms came from events that were skipped, or that the client read in another way than their server.
func TestNoCommandPassesWhatItCannotReplay(t *testing.T) {
	for _, c := range []struct {
		name   string
		args   []string // OUT stands for a new path
		status int
		says   string
	}{
		{"line-break-in-the-name-of-a-table", []string{"restore", "--steps"}, 0, `> logs.sql &&\s+LC_ALL=C sed`},
		{"line-break-in-the-name-of-a-table", []string{"dump", "--until", "end"}, 4, `shop.a\\nCREATE`},
		{"dump-sets-the-start-position", []string{"restore", "--steps", "--onto", "db1"}, 0, `sed -e '/\^SET GLOBAL wsrep_start_position`},
		{"logged-procedure-hides-a-statement", []string{"restore", "-o", "OUT"}, 1, `shop.report`},
		{"logged-procedure-hides-a-statement", []string{"restore", "--rehearse", "-o", "OUT"}, 1, `shop.report`},
		{"fragmented-update-in-a-replay", []string{"restore", "--steps"}, 0, `> logs.sql &&\s+LC_ALL=C sed -e '.*Partial_rows`},
		{"fragmented-update-in-a-replay", []string{"verify"}, 0, `fragmented row events of shop.docs`},
		{"fragmented-update-in-a-replay", []string{"transactions"}, 0, `shop.docs: 6 updated`},
		{"fragmented-delete-within-an-undo", []string{"undo", "--from", "0-1-13", "--to", "0-1-15", "--out", "OUT"}, 0, `1 +0 +0  shop.docs`},
		{"fragmented-delete-within-an-undo", []string{"undo", "--at", "0-1-13", "--out", "OUT"}, 0, `changes of 10 rows`},
		{"logs-in-innodb-follow-the-backups", []string{"dump", "--table", "shop.orders", "--until", "end"}, 0, `Then 102 row changes`},
		{"logs-in-innodb-follow-the-backups", []string{"undo", "--at", "0-1-10", "--out", "OUT"}, 0, `the server has the GTID 0-1-10`},
	} {
		t.Run(c.name+" "+c.args[0], func(t *testing.T) {
			t.Parallel()
			args := append(c.args, fixtures.Unpack(t, "cases/backups/"+c.name))
			for i := range args {
				if args[i] == "OUT" {
					args[i] = filepath.Join(t.TempDir(), "out.sh")
				}
			}

			status, stdout, messages := cli.Run(t, args...)
			assert.Equal(t, c.status, status, messages)
			assert.Regexp(t, c.says, string(stdout)+messages)
		})
	}
}

// The incremental backup has copied its .ibb log while that was open, as a copy of a data directory does.
func TestAnOpenInnoDBLogMayLackCommits(t *testing.T) {
	t.Parallel()
	backup := filepath.Join(fixtures.Unpack(t, "cases/backups/logs-in-innodb-follow-the-backups"), "backup")
	full, first, open := filepath.Join(backup, "full"), filepath.Join(backup, "binlog-000000.ibb"), filepath.Join(backup, "inc1/binlog-000001.ibb")
	const warning = `binlog-000001.ibb\s+was\s+still\s+open`

	for _, command := range [][]string{{"transactions"}, {"restore", full}, {"dump", full, "--table", "shop.orders", "--until", "end"}} {
		_, stdout, messages := cli.Run(t, append(command, first, open)...)
		assert.Regexp(t, warning, string(stdout)+messages, command[0])
	}

	_, stdout, messages := cli.Run(t, "restore", backup)
	assert.NotContains(t, string(stdout)+messages, "FLUSH BINARY LOGS")
}
