package handback_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

// TestReplayInAnotherSession: another account replays, on a server with another sql_mode.
func TestReplayInAnotherSession(t *testing.T) {
	t.Parallel()
	const objects = "SELECT body FROM mysql.proc WHERE db = 'shop'; SELECT * FROM mysql.roles_mapping"
	s := newStage(t, fastServer())
	s.start("")
	s.sql(shop + "INSERT INTO settings VALUES (1, 'old'); CREATE USER creator@localhost; GRANT ALL ON *.* TO creator@localhost WITH GRANT OPTION")
	s.save("old")
	s.start("old")
	s.force(read(t, "testdata/sessions.sql"), "--user=creator")
	want := s.state() + s.sql(objects)
	assert.Contains(t, want, "/* kept */")
	s.save("new")
	out := extract(t, 0, s.path("new"), s.path("old"), "--node", "new", "--not-in", "old", "--out", s.path("out"))
	assert.Equal(t, 7, strings.Count(read(t, s.path("out", "replay.sql")), "seems to have failed"), out)
	for form, script := range s.forms("out", "new", "old") {
		s.start("old")
		s.sql("SET sql_mode = 'ORACLE,EMPTY_STRING_IS_NULL,NO_BACKSLASH_ESCAPES,PAD_CHAR_TO_FULL_LENGTH';\n" + script)
		assert.Equal(t, want, s.state()+s.sql(objects), form)
	}

	s.start("old")
	s.sql("UPDATE shop.settings SET note = 'OLD'")
	_, err := s.node.SQL(t.Context(), read(t, s.path("out", "replay.sql")))
	assert.ErrorContains(t, err, "was changed since; stopped at seqno ")
	assert.Equal(t, "OLD\n", s.sql("SELECT note FROM shop.settings"))
}
