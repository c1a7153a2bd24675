package dump_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/realserver"
)

// loadPastErrors loads SQL in the database shop in both ways that continue after an error, and returns the messages of each.
// The session must be writable and hold no table lock afterwards.
func (s *server) loadPastErrors(user, sql string) map[string]string {
	s.Helper()
	sql += "\nSTART TRANSACTION; DELETE FROM shop.customers WHERE 0; SELECT CONCAT('usable ', ROW_COUNT() = 0); ROLLBACK;\n"
	file := filepath.Join(s.TempDir(), "load.sql")
	require.NoError(s, os.WriteFile(file, []byte(sql), 0o600))

	messages := map[string]string{}
	for how, input := range map[string]string{"--skip-abort-source-on-error": "source " + file + "\n", "--force": sql} {
		args := append(s.node.Client(), "--user="+user, how, "shop")
		client := exec.CommandContext(s.Context(), args[0], args[1:]...)
		client.Stdin = strings.NewReader(input)
		out, _ := client.CombinedOutput() // the status depends on the client's release
		messages[how] = string(out)
		assert.Contains(s, messages[how], "usable 1", how)
		assert.Contains(s, messages[how], "lastwrite: the load has failed", how)
	}
	return messages
}

func TestAClientThatContinuesAfterErrorsChangesNoLiveTable(t *testing.T) {
	t.Parallel()
	s := &server{t, realserver.Available(t).NewCluster(t, 1, realserver.Options{Binlog: true}).Nodes[0]}
	require.NoError(t, s.node.StartAlone(t.Context()))
	s.sql(`CREATE DATABASE shop; USE shop; CREATE TABLE customers (id INT PRIMARY KEY, balance INT); INSERT INTO customers VALUES (1, 100), (2, 100);
		CREATE TRIGGER floor BEFORE INSERT ON customers FOR EACH ROW SET NEW.balance = GREATEST(0, NEW.balance);
		CREATE USER owner@localhost, builder@localhost; GRANT ALL ON shop.* TO owner@localhost, builder@localhost;
		GRANT ALL ON ` + "`lastwrite%`" + `.* TO builder@localhost; SET GLOBAL binlog_format = ROW, GLOBAL log_bin_trust_function_creators = 1`)
	backup := t.TempDir()
	dump, err := exec.CommandContext(t.Context(), "mariadb-dump", append(s.socketArgs(), "--master-data=2", "--routines", "--databases", "shop")...).Output()
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(filepath.Join(backup, "shop.sql"), dump, 0o600))

	s.sql(`USE shop; INSERT INTO customers VALUES (3, 100); SET binlog_format = STATEMENT;
		SET STATEMENT lock_wait_timeout = 5 FOR UPDATE customers SET balance = balance - (SELECT 10)`)
	status := strings.Fields(s.sql("SHOW MASTER STATUS"))
	s.sql("UPDATE shop.customers SET balance = 7 WHERE id = 1; FLUSH BINARY LOGS")
	log, err := os.ReadFile(filepath.Join(s.node.Dir, status[0]))
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(filepath.Join(backup, status[0]), log, 0o600))
	args := []string{"dump", backup, "--table", "shop.customers", "--until", status[0] + ":" + status[1]}
	copied, _ := run(t, 0, append(args, "--into", "copy")...)
	replaced, _ := run(t, 0, append(args, "--replace")...)
	created, _ := run(t, 0, args...)

	const triggers = "SHOW TRIGGERS FROM shop"
	assertUnchanged := func(user, sql, cause string) {
		t.Helper()
		before := []any{s.state(), s.sql(triggers)}
		for how, messages := range s.loadPastErrors(user, sql) {
			assert.Regexp(t, cause, messages, how)
		}
		assert.Equal(t, before, []any{s.state(), s.sql(triggers)}, cause)
	}
	dropStage := func() {
		for _, name := range strings.Fields(s.sql("SHOW DATABASES LIKE 'lastwrite%'")) {
			s.sql("DROP DATABASE " + name)
		}
	}

	// The owner cannot create the stage. The builder can, but may not run row events.
	assertUnchanged("owner", copied, "Access denied .* to database 'lastwrite_")
	assertUnchanged("owner", replaced, "Access denied .* to database 'lastwrite_")
	assertUnchanged("builder", replaced, "BINLOG REPLAY")
	dropStage()

	s.sql("DROP TRIGGER shop.floor")
	assertUnchanged("root", created, "shop.customers exists")

	// Without its rows saved, the table is not changed.
	failingCopy := strings.Replace(replaced, "INSERT INTO `shop`.`customers_replaced_", "INSERT INTO `shop`.`missing_", 1)
	require.NotEqual(t, replaced, failingCopy)
	live := s.state()["customers"]
	s.loadPastErrors("root", failingCopy)
	assert.Equal(t, live, s.state()["customers"])
	dropStage()
	for table := range s.state() {
		if table != "customers" {
			s.sql("DROP TABLE shop." + table)
		}
	}

	s.sql(replaced)
	assert.Equal(t, "1\t90\n2\t90\n3\t90\n", s.sql("SELECT * FROM shop.customers"))
	s.sql("INSERT INTO shop.customers VALUES (4, 1)")
	assertUnchanged("root", replaced, "it has the rows that an earlier load saved")
}

// socketArgs returns the options of the node's client that other programs take too.
func (s *server) socketArgs() (args []string) {
	for _, arg := range s.node.Client() {
		if arg == "--no-defaults" || strings.HasPrefix(arg, "--socket") || strings.HasPrefix(arg, "--user") {
			args = append(args, arg)
		}
	}
	return args
}
