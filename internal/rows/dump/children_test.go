package dump_test

import (
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/testrig/realserver"
)

const clubs = `CREATE DATABASE club; CREATE DATABASE dues; CREATE DATABASE mail;
	CREATE TABLE club.members (id INT PRIMARY KEY, visits INT);
	CREATE TABLE dues.fees (id INT PRIMARY KEY, member INT, cents INT, FOREIGN KEY (member) REFERENCES club.members (id) ON DELETE CASCADE);
	CREATE TABLE mail.letters (id INT PRIMARY KEY, fee INT, FOREIGN KEY (fee) REFERENCES dues.fees (id) ON DELETE SET NULL);
	USE club; INSERT INTO members SELECT seq, 0 FROM seq_1_to_6; INSERT INTO dues.fees SELECT seq, seq, 100 FROM seq_1_to_6;
	INSERT INTO mail.letters SELECT seq, seq FROM seq_1_to_6`

const rowsOfClubs = "SELECT * FROM club.members ORDER BY id; SELECT * FROM dues.fees ORDER BY id; SELECT * FROM mail.letters ORDER BY id"

// join writes all three databases in one transaction.
func (s site) join(format string) {
	s.sql("SET binlog_format = " + format + `; SET @id = (SELECT MAX(id) + 1 FROM club.members); BEGIN;
		INSERT INTO club.members VALUES (@id, 0); UPDATE club.members SET visits = visits + 1;
		INSERT INTO dues.fees VALUES (@id, @id, 100); UPDATE dues.fees SET cents = cents + 1; INSERT INTO mail.letters VALUES (@id, @id); COMMIT`)
}

func TestAnUndoTakesChildrenFromTheirOwnDumps(t *testing.T) {
	t.Parallel()
	for format, order := range map[string][]string{"ROW": {"dues", "club", "mail"}, "STATEMENT": {"mail", "club", "dues"}} {
		s := newSite(t, realserver.Options{Binlog: true})
		s.sql(clubs)
		for _, database := range order {
			s.dumpEach(database)
			s.join(format)
		}

		want := s.sql(rowsOfClubs)
		at := s.mistake("SET binlog_format = " + format + "; DELETE FROM club.members WHERE id > 3")
		s.archiveLogs()
		sql, summary := s.undo(0, at)
		assert.Contains(t, summary, "dues.fees")
		assert.NotContains(t, summary, "Galera")
		s.pipe(sql)
		assert.Equal(t, want, s.sql(rowsOfClubs), format)
	}
}

func TestAnUndoOfSeveralDatabasesTakesTheDumpOfEach(t *testing.T) {
	t.Parallel()
	s := newSite(t, realserver.Options{Binlog: true})
	s.sql(clubs)
	for _, database := range []string{"mail", "club", "dues"} {
		s.dumpEach(database)
		s.join("ROW")
	}

	want := s.sql(rowsOfClubs)
	at := s.mistake("BEGIN; UPDATE dues.fees SET cents = 0; DELETE FROM club.members WHERE id > 3; COMMIT")
	s.archiveLogs()
	sql, _ := s.undo(0, at)
	s.pipe(sql)
	assert.Equal(t, want, s.sql(rowsOfClubs))
}

func TestAnUndoNamesChildrenWhoseDumpDoesNotFit(t *testing.T) {
	t.Parallel()
	for cause, between := range map[string]string{
		"together with a table of an earlier dump": "DELETE FROM club.members WHERE id = 1",
		"read a table of a later dump":             "SET binlog_format = STATEMENT; UPDATE dues.fees SET cents = (SELECT SUM(visits) FROM club.members)",
		"the schema was changed":                   "ALTER TABLE club.members ADD INDEX (visits)",
	} {
		s := newSite(t, realserver.Options{Binlog: true})
		s.sql(clubs)
		s.dumpEach("dues", "mail")
		s.sql(between + "; UPDATE club.members SET visits = 5")
		s.dumpEach("club")

		at := s.mistake("DELETE FROM club.members WHERE id > 3")
		s.archiveLogs()
		sql, summary := s.undo(0, at)
		assert.Regexp(t, "lead from dues.fees and mail.letters .*"+cause, summary)
		_, err := s.node.SQL(t.Context(), sql)
		require.ErrorContains(t, err, "deletes cascade into dues.fees")
	}
}

func TestAnUndoTakesChildrenFromAnOlderPhysicalBackup(t *testing.T) {
	t.Parallel()
	fixtures.Program(t, "mariadb-backup")
	s := newSite(t, realserver.Options{Binlog: true})
	s.sql(clubs)
	s.shell(s.folder, "mariadb-backup --no-defaults "+s.node.Client()[2]+" --user=root --backup --target-dir="+filepath.Join(s.folder, "full"))
	s.join("ROW")
	s.dumpEach("club")

	want := s.sql(rowsOfClubs)
	at := s.mistake("DELETE FROM club.members WHERE id > 3")
	s.archiveLogs()
	sql, _ := s.undo(0, at)
	s.pipe(sql)
	assert.Equal(t, want, s.sql(rowsOfClubs))
}
