package sqltext

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

var hazardCases = []struct {
	text   string
	syntax Syntax
	want   Hazard
}{
	{text: `INSERT INTO t VALUES ('it\'s; /*!*/; \\', "a""b", \N) # o'clock`},
	{text: "CREATE TABLE `a\nb/*!*/;#``\\c` (a INT DEFAULT (1--1)) /*!50100 PARTITION BY KEY () */ /* it's */;  -- end"},
	{text: "SELECT /*+ QB_NAME(`select#1`) SET_VAR(sort_buffer_size = '1M') */ 2*/*c*/3"},
	{text: "CREATE TABLE t (\ndelimiter INT) /* a /* b */"},
	{text: `PROGRAM BEGIN SELECT CONCAT('a=\'', x, '\';'); SELECT 'it\'s'; END`},
	{text: `PROGRAM BEGIN SELECT 'C:\'; SELECT 'D:\'; END`, syntax: Syntax{LacksEscapes: true}},
	{text: "SELECT '\x95\x5c'", syntax: Syntax{Charset: "sjis"}},
	{text: "SELECT /*M! ' */ 1", syntax: Syntax{IsMySQL: true}},
	{text: "SELECT [order] FROM t"},
	{text: "PROGRAM BEGIN /*+-------+\n| a/b |\n+-------+*/ DO 1; END"},
	{text: "PROGRAM BEGIN\ndelimiter: LOOP DO 1 /* a */\n; END LOOP; END"},

	{text: "SELECT '\x95\x5c'", want: Unterminated},
	{text: "use `\xe8\xa1\xa8`", syntax: Syntax{Charset: "gbk"}, want: Unterminated},
	{text: "SELECT 1 /* a", want: Unterminated},
	{text: "SELECT /*! 1", want: Unterminated},
	{text: "PROGRAM BEGIN DO 1 /*!*/; END", want: ClientCommand},
	{text: `SELECT 1 \C gbk`, want: ClientCommand},
	{text: "SELECT 1\x00", want: ClientCommand},
	{text: `SELECT 1 "a\", '"'`, syntax: Syntax{HasANSIQuotes: true}, want: UnclearName},
	{text: "SELECT [a'], ''", want: UnclearName},
	{text: "SELECT [a]]'], ''", want: UnclearName},
	{text: "SELECT 1 --/**/ '\n; DROP DATABASE d; #'", want: UnclearComment},
	{text: "SELECT 1 --\x01 ' '", want: UnclearComment},
	{text: "SELECT /*! /* */ 'a */ ' */", want: UnclearComment},
	{text: "SELECT /*M! 2 */* 3", want: UnclearComment},
	{text: "SELECT /*+ \n' */ 1", want: UnclearComment},
	{text: "PROGRAM DO 1 /* 99999 /* */ ; DROP DATABASE d; # */", want: UnclearComment},
	{text: "SELECT 1 +\ndelimiter -\n- '\n'", want: UnclearComment},
	{text: `SELECT 'a\'; DROP DATABASE d; -- '`, syntax: Syntax{LacksEscapes: true}, want: SecondCommand},
	{text: `PROGRAM SELECT 'a\'; DROP DATABASE d; -- '`, syntax: Syntax{LacksEscapes: true}, want: SecondCommand},
	{text: `PROGRAM SELECT 'a\', '; DROP DATABASE d; -- '`, want: SecondCommand},
}

func TestFindHazard(t *testing.T) {
	for _, c := range hazardCases {
		isProgram := func() bool { return strings.HasPrefix(c.text, "PROGRAM") }
		assert.Equal(t, c.want, c.syntax.FindHazard([]byte(c.text), isProgram), "%q", c.text)
	}
}

func TestProgramsOfDumps(t *testing.T) {
	const trigger = "/*!50003 CREATE*/ /*!50003 TRIGGER t BEFORE INSERT ON a FOR EACH ROW /* why */ BEGIN DO 'it\\'s'; DO 2; END */"
	assert.False(t, Syntax{}.MayHideInProgram([]byte(trigger)))
	assert.True(t, Syntax{}.MayHideInProgram([]byte(strings.Replace(trigger, "DO 2", "DO 2 --/**/ ''", 1))))
	assert.True(t, Syntax{LacksEscapes: true}.MayHideInProgram([]byte(`CREATE PROCEDURE p() SELECT 'a\'; DROP DATABASE d; -- '`)))

	assert.True(t, Syntax{}.HasCRLFInName([]byte("CREATE TABLE `a\r\nb` (a INT)")))
	assert.False(t, Syntax{}.HasCRLFInName([]byte("CREATE TABLE `a` (\r\n`b` INT COMMENT '`\r\n`')")))
}

func TestMayBeOfOtherMode(t *testing.T) {
	for text, want := range map[string]bool{
		`CREATE TABLE t (a INT) COMMENT 'a\'; DROP DATABASE d; -- '`: true,
		`PROGRAM SELECT 'a\'; DROP DATABASE d; -- '`:                 true,
		`CREATE TABLE t (a INT) COMMENT 'it\'s'`:                     true,
		`PROGRAM BEGIN SELECT 'C:\'; SELECT 'D:\'; END`:              false,
		`CREATE TABLE t (a INT) COMMENT ';';`:                        false,
		`CREATE TABLE t ([a'] INT) COMMENT ';'`:                      false, // only a client misreads it
	} {
		isProgram := func() bool { return strings.HasPrefix(text, "PROGRAM") }
		assert.Equal(t, want, Syntax{LacksEscapes: true}.MayBeOfOtherMode([]byte(text), isProgram), text)
	}
}

// FuzzFindHazard requires that an accepted text leaves nothing open, so that a statement after it is seen as one.
func FuzzFindHazard(f *testing.F) {
	for _, c := range hazardCases {
		f.Add(c.text, c.syntax.LacksEscapes, c.syntax.HasANSIQuotes, c.syntax.Charset)
	}
	f.Fuzz(func(t *testing.T, text string, lacksEscapes, hasANSIQuotes bool, charset string) {
		x := Syntax{LacksEscapes: lacksEscapes, HasANSIQuotes: hasANSIQuotes, Charset: charset}
		never := func() bool { return false }
		if x.FindHazard([]byte(text), never) == "" {
			require.Equal(t, SecondCommand, x.FindHazard([]byte(text+"\n ; DO 1"), never))
		}
	})
}
