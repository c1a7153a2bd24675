package startlog

import (
	"encoding/json"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/catalogue"
	"github.com/lastwrite/lastwrite/fixtures"
)

func linesOf(t testing.TB, file, text string) []Line {
	lines, err := ReadLines(file, strings.NewReader(text), int64(len(text)))
	require.NoError(t, err)
	return lines
}

func TestExcerptLeadsToTheSameConclusions(t *testing.T) {
	for _, name := range []string{
		"expired-certificate", "dns", "port-4567-joiner", "port-4567-member", "port-4568-hanging", "port-4568-donor", "incus-pool-patch",
		"loopback-joiner", "cluster-name-joiner", "cluster-name-member", "sst-password-joiner", "sst-password-donor", "no-quorum",
	} {
		whole := NewHistory("", linesOf(t, name, string(fixtures.Log(t, name))))
		stored := whole.Excerpt().History(whole.Last().Family)
		assert.Len(t, stored.Attempts, len(whole.Attempts), name)
		assert.Equal(t, whole.LastRun(), stored.LastRun(), name)
	}
}

func TestExcerptHasNoSecretsOrRows(t *testing.T) {
	const at = "2026-03-01  4:00:00 0 "
	log := at + "[Note] WSREP: Synchronized with group, ready for connections\n" + at + "[ERROR] a serving server mentions PLANTED\n" +
		at + "[Note] Starting MariaDB 11.8.9 as process 1\n" + at + "[Note] a note mentions PLANTED\n"
	for _, message := range []string{
		"unknown variable 'wsrep_sst_auht=sst:PLANTED'",
		"Process completed with error: wsrep_sst_mariabackup --role 'joiner' --auth 'sst:PLANTED' --mysqld-args --vault-t=PLANTED",
		"failed with MYSQL_PWD=PLANTED", "failed: mariadb -uroot -pPLANTED", "failed with VAULT_TOKEN=PLANTED", "failed: backup --password PLANTED",
		"Slave SQL: Could not execute Write_rows_v1 event on table a.b; Duplicate entry 'PLANTED' for key 'PRIMARY'",
		"Slave SQL: Error 'x' on query. Default database: 'a'. Query: 'CALL p(PLANTED)'",
		"InnoDB: Record in index was not found on update: TUPLE (info_bits=0, 2 fields): {[7]PLANTED",
		"1064 check the manual for the right syntax to use near 'PLANTED' at line 1",
	} {
		log += at + "[ERROR] " + message + "\n"
	}
	log += "  'PLANTED', 'payment failed');\n" + at + "[ERROR] Aborting\n"
	stored, err := json.Marshal(NewHistory("", linesOf(t, "log", log)).Excerpt())
	require.NoError(t, err)
	assert.Empty(t, regexp.MustCompile(`.{0,30}PLANTED`).FindAllString(string(stored), -1))
	assert.Contains(t, string(stored), "wsrep_sst_auht")
}

func TestJournalAndLogFileAreOneAttempt(t *testing.T) {
	journal := "2026-03-01T06:00:00+02:00 h systemd[1]: Starting mysql.service - Percona XtraDB Cluster...\n" +
		"2026-03-01T06:01:30+02:00 h systemd[1]: mysql.service: start operation timed out. Terminating.\n" +
		"2026-03-01T06:01:30+02:00 h systemd[1]: mysql.service: Failed with result 'timeout'.\n"
	file := "2026-03-01T04:00:00.5Z 0 [System] [MY-010116] [Server] mysqld (mysqld 8.0.40) starting as process 7\n" +
		"2026-03-01T04:01:30.5Z 0 [ERROR] [MY-010119] [Server] Aborting\n"
	h := NewHistory("galera", MergeJournal(linesOf(t, "journal", journal), linesOf(t, "error.log", file)))
	require.Len(t, h.Attempts, 1)
	assert.Equal(t, Manager, h.Last().EndedBy)
	assert.Equal(t, "8.0.40", h.Last().Version)
	assert.Equal(t, "journal", h.Last().Cause.File)
}

func TestRestartWithinOneSecondIsNoFailedStart(t *testing.T) {
	const at = "2026-03-01T06:00:00+0000 h systemd[1]: "
	const killed = "manticore.service: Main process exited, code=killed, status=9/KILL\n"
	const file = "[Sun Mar  1 06:00:00.761 2026] [146] starting daemon version '13.11.1' ...\n[Sun Mar  1 06:00:00.778 2026] [146] accepting connections\n"
	for name, ending := range map[string]string{
		"stop":  at + "manticore.service: Deactivated successfully.\n" + at + "Stopped manticore.service - Manticore Search Engine.\n",
		"crash": at + killed + at + "manticore.service: Failed with result 'signal'.\n",
	} {
		for _, echo := range []string{"", "2026-03-01T06:00:00+0000 h searchd[146]: starting daemon version '13.11.1' ...\n"} {
			journal := ending + at + "Starting manticore.service - Manticore Search Engine...\n" + echo +
				at + "Started manticore.service - Manticore Search Engine.\n" + "2026-03-01T06:00:09+0000 h systemd[1]: " + killed
			h := NewHistory("manticore", MergeJournal(linesOf(t, "journal", journal), linesOf(t, "searchd.log", file)))
			assert.Empty(t, h.FailedStarts(), name)
			assert.Equal(t, Crashed, h.Last().State, name)
		}
	}
}

func TestKillAfterTheUnitOfSearchdHasStartedIsACrash(t *testing.T) {
	const at = "2026-03-01T06:00:00+0000 h systemd[1]: "
	const starting = at + "Starting manticore.service - Manticore Search Engine...\n" +
		"2026-03-01T06:00:00+0000 h searchd[146]: starting daemon version '13.11.1' ...\n"
	const started = at + "Started manticore.service - Manticore Search Engine.\n"
	const killed = "2026-03-01T06:00:09+0000 h systemd[1]: manticore.service: Main process exited, code=killed, status=9/KILL\n"
	assert.Empty(t, NewHistory("manticore", linesOf(t, "journal", starting+started+killed)).FailedStarts())
	assert.Len(t, NewHistory("manticore", linesOf(t, "journal", starting+killed)).FailedStarts(), 1)
}

func FuzzHistory(f *testing.F) {
	f.Add(string(fixtures.Log(f, "sst-password-donor")))
	f.Add("Mar  1 04:00:00 h systemd[1]: mariadb.service: start operation timed out\n[ERROR] Aborting\n\n[ERROR] Aborting\nLocal state: ")
	f.Fuzz(func(t *testing.T, log string) {
		lines := linesOf(t, "log", log)
		excerpt := NewHistory("", MergeJournal(lines[:len(lines)/2], lines[len(lines)/2:])).Excerpt()
		assert.LessOrEqual(t, len(excerpt.History("").Attempts), len(lines))
	})
}

func TestMessageKeepsAFieldCalledMsg(t *testing.T) {
	const message = "WARNING: '10.0.0.1:9312': receiving failure (errno=111, msg=Connection refused)"
	assert.Equal(t, message, (&Quote{Text: "[Sun Mar  1 04:05:06.123 2026] [812] " + message}).Message())
	assert.Equal(t, "Failed", (&Quote{Text: `time="2026-03-01T04:05:06Z" level=error msg="Failed"`}).Message())
}

func TestWarningsAboutTheJoinAreQuoted(t *testing.T) {
	var clues []clue
	for i, text := range []string{"one", "two", "three", "peer"} {
		clues = append(clues, clue{Quote: Quote{Text: text}, level: Warning, index: i})
	}
	clues[3].Answer = &catalogue.Page{Stages: catalogue.Connecting}
	assert.Equal(t, []Quote{clues[0].Quote, clues[1].Quote, clues[3].Quote}, unusualLines(clues))
}
