//go:build trials

package backups

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/backups/verify"
	"github.com/lastwrite/lastwrite/internal/rows/replay"
	"github.com/lastwrite/lastwrite/internal/testrig/cli"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// A pairHistory takes a pair through changes of its roles. The spare server has the results of the vendor's tools, and ours.
type pairHistory struct {
	*pair
	spare *plainServer
}

// TestHistories restores backups from after a failover, a reset of the logs, and the rebuilding of a primary from its replica.
func TestHistories(t *testing.T) {
	if *replicaServer == "" {
		t.Skip("a long trial that runs only with -replicas: see docs/dev/trials-backups.md")
	}

	for _, hasGTIDs := range []bool{true, false} {
		t.Run(fmt.Sprint("gtids=", hasGTIDs), func(t *testing.T) {
			h := pairHistory{pair: startPair(t, *replicaServer, hasGTIDs, hasGTIDs)}
			defer keepIfFailed(t, h.folder)
			h.spare = startPlainServer(t, *replicaServer, append(h.primary.gtidOptions(), "--server-id=3", "--log-error=error.log")...)
			h.run()
		})
	}
}

func (s *plainServer) gtidOptions() []string {
	return lists.Where(s.options, func(option string) bool {
		return strings.Contains(option, "gtid") || strings.Contains(option, "innodb")
	})
}

func (h pairHistory) run() {
	t, former, promoted := h.t, h.primary, h.replica
	h.commit(former, 60)
	h.await("SELECT COUNT(*) FROM shop.orders", fmt.Sprint(h.rows))
	beforeFailover := h.backUpAs(former, "before")

	promoted.run(t, "STOP REPLICA; RESET REPLICA ALL")
	h.commit(former, 3)
	tail := h.archiveLogs(former, "logs/former")
	time.Sleep(time.Second)

	beforeReset, logs := h.stage(promoted, "failover", tail)
	for _, backup := range beforeFailover { // either branch may be meant, if GTIDs connect them
		if rows, ok := h.ours(backup, tail, logs); ok {
			assert.Equal(t, h.vendors(backup, tail), rows, backup)
		}
	}

	time.Sleep(time.Second)
	promoted.resetLogs(t)
	seeds, logs := h.stage(promoted, "reset", tail)
	for _, backup := range beforeReset {
		_, ok := h.ours(backup, logs)
		assert.False(t, ok, "%s is continued across the reset", backup)
	}

	for i, seed := range seeds[len(seeds)/2:] {
		h.restore(former, seed)
		h.stage(former, fmt.Sprint("rebuilt", i), logs)
	}
	h.checkTarget(former)
}

// commit writes transactions whose order matters.
func (h pairHistory) commit(s *plainServer, n int) {
	for range n {
		h.rows++
		s.run(h.t, fmt.Sprintf("BEGIN; INSERT INTO shop.orders VALUES (%d, REPEAT('x', %[1]d %% 37)); UPDATE shop.orders SET note = %[1]d WHERE id = 1; COMMIT", h.rows))
	}
}

func (s *plainServer) resetLogs(t *testing.T) {
	s.run(t, prose.Either(s.isMySQL(), "RESET BINARY LOGS AND GTIDS", "RESET MASTER"))
}

func (s *plainServer) tool(name string) string {
	return s.client + prose.If(!s.isMySQL() && name != "", "-") + name + " --no-defaults "
}

func (h pairHistory) backUpAs(s *plainServer, name string) []string {
	base := filepath.Join(h.folder, "backups", name)
	mustShell(h.t, `mkdir -p "${1%/*}" && `+s.tool("dump")+`-S "$2" -A --single-transaction --master-data=2 -r "$1.sql"`, base, s.path("s"))
	if s.isMySQL() {
		return []string{base + ".sql"}
	}
	mustShell(h.t, s.tool("backup")+`--backup -u root -S "$2" --target-dir="$1"`, base, s.path("s"))
	return []string{base + ".sql", base}
}

// stage backs a server up at once and after some writes, and restores each backup with its logs, and with those of the other server too.
func (h pairHistory) stage(s *plainServer, name, otherLogs string) (made []string, logs string) {
	made = h.backUpAs(s, name+"-first")
	h.commit(s, 3)
	made = append(made, h.backUpAs(s, name+"-second")...)
	time.Sleep(time.Second)
	h.commit(s, 70) // past the number in gtid_slave_pos
	logs = h.archiveLogs(s, "logs/of"+name)

	for _, backup := range made {
		want := h.vendors(backup, logs)
		require.Equal(h.t, h.orders(s), want, backup)
		alone, _ := h.ours(backup, logs)
		assert.Equal(h.t, want, alone, backup)

		if beside, ok := h.ours(backup, logs, otherLogs); ok {
			assert.Equal(h.t, want, beside, "%s, with %s", backup, otherLogs)
		}
	}
	return made, logs
}

func (h pairHistory) orders(s *plainServer) []string {
	rows, err := column(s.db, "SELECT COUNT(*), BIT_XOR(CRC32(CONCAT(id, ' ', note))) FROM shop.orders")
	require.NoError(h.t, err)
	return rows
}

func (h pairHistory) restore(s *plainServer, backup string) {
	if filepath.Ext(backup) == ".sql" {
		s.resetLogs(h.t)
		mustShell(h.t, s.tool("")+`-S "$2" < "$1"`, backup, s.path("s"))
		return
	}
	s.stop(h.t)
	mustShell(h.t, `rm -r "$2" && cp -a "$1" "$2" && `+s.tool("backup")+`--prepare --target-dir="$2"`, backup, s.path("data"))
	s.start(h.t)
}

var statedPosition = regexp.MustCompile(`(?:_LOG_FILE=|filename )'(bin\.\d+)', (?:\w+_LOG_POS=|position ')(\d+)`)

// vendors restores a backup, and replays the logs from the position that it states.
func (h pairHistory) vendors(backup, logs string) []string {
	record := backup
	if infos, _ := filepath.Glob(filepath.Join(backup, "*backup_info")); len(infos) > 0 {
		record = infos[0]
	}
	text, err := os.ReadFile(record)
	require.NoError(h.t, err)
	at := statedPosition.FindStringSubmatch(string(text))

	h.restore(h.spare, backup)
	decode := h.spare.tool("binlog") + prose.If(!h.spare.isMySQL(), "--skip-gtid-strict-mode ")
	mustShell(h.t, `cd "$1" && `+decode+`--start-position="$3" $(ls | sed -n "/$2/,\$p") | `+h.spare.tool("")+`-S "$4"`, logs, at[1], at[2], h.spare.path("s"))
	return h.orders(h.spare)
}

// ours loads the table as of the point that verify offers. ok is false if it offers no replay, or asks for a choice.
func (h pairHistory) ours(paths ...string) (rows []string, ok bool) {
	defer func() { h.t.Logf("restored=%t %v", ok, lists.Map(paths, filepath.Base)) }()
	var result verify.Result
	_, output, _ := cli.Run(h.t, append([]string{"verify", "-o", "json"}, paths...)...)
	require.NoError(h.t, json.Unmarshal(output, &result))
	point := result.Backups.Newest
	if point.Transactions == 0 || point.Undecided != "" {
		return nil, false
	}

	status, sql, stderr := cli.Run(h.t, append([]string{"dump", "--table", "shop.orders", "--until", fmt.Sprintf("%s:%d", point.LogFile, point.LogOffset)}, paths...)...)
	require.LessOrEqual(h.t, status, 1, stderr)
	h.spare.run(h.t, "DROP DATABASE IF EXISTS shop")
	require.NoError(h.t, h.load(h.spare, sql))
	return h.orders(h.spare), true
}

func (h pairHistory) load(s *plainServer, sql []byte, options ...string) error {
	client := exec.CommandContext(h.t.Context(), s.client, append([]string{"--no-defaults", "-S", s.path("s")}, options...)...)
	client.Stdin = bytes.NewReader(sql)
	if out, err := client.CombinedOutput(); err != nil {
		return fmt.Errorf("%w: %s", err, out)
	}
	return nil
}

// checkTarget loads both kinds of undo on an unrelated server with the same ID and rows, and then on the right one.
func (h pairHistory) checkTarget(s *plainServer) {
	t := h.t
	backup := h.backUpAs(s, "last")[0]
	h.restore(h.spare, backup)
	h.spare.resetLogs(t)
	h.spare.run(t, "SET GLOBAL server_id = 1")
	want := h.orders(s)

	for _, mistake := range []string{"TRUNCATE shop.orders", "UPDATE shop.orders SET note = 'wrong'"} {
		status, err := column(s.db, prose.Either(s.isMySQL(), "SHOW BINARY LOG STATUS", "SHOW MASTER STATUS"))
		require.NoError(t, err)
		at := strings.Join(strings.Fields(strings.Trim(status[0], "[]"))[:2], ":")
		s.run(t, mistake)
		h.spare.run(t, mistake)

		out := filepath.Join(t.TempDir(), "undo")
		cli.Run(t, "undo", backup, h.archiveLogs(s, "logs/last"), "--from", at, "--to", at, "--out", out)
		sql, err := os.ReadFile(filepath.Join(out, "undo.sql"))
		require.NoError(t, err)

		wrong := h.orders(h.spare)
		require.ErrorContains(t, h.load(h.spare, sql), replay.AnyServer)
		_ = h.load(h.spare, sql, "--force") // its status differs by client
		assert.Equal(t, wrong, h.orders(h.spare))

		require.NoError(t, h.load(h.spare, sql, "--init-command="+replay.AnyServer))
		require.NoError(t, h.load(s, sql))
		assert.Equal(t, [][]string{want, want}, [][]string{h.orders(h.spare), h.orders(s)})
	}
}

// TestDirectoryTarget has two unrelated servers with the same ID and GTIDs, and nightly copies of their data directories.
func TestDirectoryTarget(t *testing.T) {
	if *replicaServer == "" {
		t.Skip("a trial that runs only with -replicas: see docs/dev/trials-backups.md")
	}

	h, copies := pairHistory{pair: &pair{t: t}}, t.TempDir()
	own, other := startPlainServer(t, *replicaServer), startPlainServer(t, *replicaServer)
	for name, s := range map[string]*plainServer{"production": own, "staging": other} {
		s.run(t, "CREATE DATABASE shop; CREATE TABLE shop.orders (id INT PRIMARY KEY, note TEXT); INSERT INTO shop.orders VALUES (1, '"+name+"')")
		s.stop(t)
		for _, night := range []string{"2026-03-01", "2026-03-02"} {
			require.NoError(t, os.CopyFS(filepath.Join(copies, name, night), os.DirFS(s.path("data"))))
		}
		s.start(t)
	}
	want, unchanged := h.orders(own), h.orders(other)
	own.run(t, "DELETE FROM shop.orders")

	_, sql, _ := cli.Run(t, "dump", filepath.Join(copies, "production", "2026-03-02"), "--table", "shop.orders", "--replace")
	require.ErrorContains(t, h.load(other, sql), replay.AnyServer)
	assert.Equal(t, unchanged, h.orders(other))

	require.NoError(t, h.load(other, sql, "--init-command="+replay.AnyServer))
	require.NoError(t, h.load(own, sql))
	assert.Equal(t, [][]string{want, want}, [][]string{h.orders(own), h.orders(other)})

	_, _, refusal := cli.Run(t, "transactions", copies)
	assert.Contains(t, refusal, "production/2026-03-02", "the logs of either server may be meant")
	for _, name := range []string{"production/2026-03-02", "staging/2026-03-01"} {
		_, list, _ := cli.Run(t, "transactions", copies, "--node", name)
		assert.Contains(t, string(list), name)
	}
}
