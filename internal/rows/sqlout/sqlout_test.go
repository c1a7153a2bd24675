package sqlout

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// In these texts, a ^ follows each beginning that the scanner finds. It may miss one that fails, but must find no other.
func TestFailingBeginnings(t *testing.T) {
	for _, c := range []struct {
		dialect Dialect
		marked  string
	}{
		{MySQL, "D^ROP TABLE a_old;\nU^SE `a(,'`;\n"},
		{MySQL, "I^NSERT t VALUES (^1^,^'^)^'),^\n(^2^);\n"},
		{MySQL, "S^ET @a = '^b^''^c^\\^'^;^';\n"},
		{MySQL, "-- it's (a, b\n# (\nD^O 1--1,^ /* ', */ 2;"},
		{MySQL, "/*M! SET a = 1, b = (2) */;\n/*!40101 SET a = 1,^ b = 2 */;"},
		{MySQL, "\nDELIMITER ;;\nRENAME TABLE a TO b,^ c TO d;\nEXECUTE e;;\nD^ELIMITER ;\nD^O 0;"},
		{MySQL, "D^O (^\n--^ ^)^\n0^);"},
		{SQLite, "S^ELECT '^\\^',^ [a,(] --,\n;"},
	} {
		text := strings.ReplaceAll(c.marked, "^", "")
		var got strings.Builder
		for end := 1; end <= len(text); end++ {
			got.WriteByte(text[end-1])
			if s := newScanner(c.dialect); s.lastFailure([]byte(text), end) == end {
				got.WriteByte('^')
			}
		}
		assert.Equal(t, c.marked, got.String())
	}
}

// writes records each write.
type writes []string

func (w *writes) Write(p []byte) (int, error) {
	*w = append(*w, string(p))
	return len(p), nil
}

func longScript() string {
	before, after := MySQL.AroundComments()
	rows := "INSERT INTO t VALUES\n" + strings.Repeat("(1,'a'),\n", 50_000) + "(2,'" + strings.Repeat(`\'`, 9000) + "');\n"
	return "-- head\n" + rows + strings.Repeat("DROP TABLE t_old;\n", 900) + before + strings.Repeat("-- a row\n", 2000) + after + rows + "-- end\n"
}

func TestEachWriteOfAStreamIsAtomicAndFails(t *testing.T) {
	for _, keepsPages := range []bool{false, true} {
		checkPieces(t, keepsPages)
	}
}

func checkPieces(t *testing.T, keepsPages bool) {
	var pieces writes
	w := New(&pieces, MySQL)
	w.target.(*stream).keepsPages = keepsPages
	for line := range strings.Lines(longScript()) {
		w.WriteString(line)
	}
	require.NoError(t, w.Finish())
	require.Equal(t, longScript(), strings.Join(pieces, ""))

	var pages []string
	for _, piece := range pieces[:len(pieces)-1] {
		assert.True(t, len(piece) <= atomicWrite || keepsPages && len(piece)%atomicWrite == 0, "a write of %d bytes", len(piece))
		for page := range slices.Chunk([]byte(piece), atomicWrite) {
			pages = append(pages, string(page))
		}
	}
	assert.Equal(t, keepsPages, len(pages) >= len(pieces))

	written := ""
	for _, piece := range pages {
		written += piece
		statement := written[strings.LastIndex(written, ";")+1:]
		isOpen := strings.Count(statement, "(") > strings.Count(statement, ")")
		assert.True(t, isOpen || strings.HasSuffix(statement, ",") || len(strings.TrimSpace(statement)) == 1, "it ends with %q", piece[max(0, len(piece)-40):])
	}
	assert.LessOrEqual(t, len(pieces[len(pieces)-1]), atomicWrite)
}

func TestAStreamKeepsTextWithoutAFailingEndTogether(t *testing.T) {
	comments := strings.Repeat("-- a comment\n", 3*atomicWrite)
	var pieces writes
	w := New(&pieces, MySQL)
	w.WriteString("DO 1;\n" + comments + "DO 2;\n" + comments)
	require.NoError(t, w.Finish())
	assert.Equal(t, writes{"D", "O 1;\n" + comments + "D", "O 2;\n" + comments}, pieces)
}

func TestAbortOfAStream(t *testing.T) {
	const failure = "SET SESSION sql_mode = IF(0, @@SESSION.sql_mode, 'lastwrite: it?s cut');\n"
	abort := func(text string) string {
		var pieces writes
		w := New(&pieces, MySQL)
		w.WriteString(text)
		require.NoError(t, w.Abort("it's, cut"))
		return strings.Join(pieces, "")
	}

	assert.Equal(t, "DROP DATABASE stage;\n\n"+failure, abort("DROP DATABASE stage;\n"))
	assert.Equal(t, failure, abort("DELETE FROM t"), "a part of a statement must not run")
	assert.Regexp(t, `[(,1]$`, abort("INSERT INTO t VALUES (1)"+strings.Repeat(",(1)", bufferSize)))
}

func TestAFileFailsAtItsStartUntilItIsFinished(t *testing.T) {
	for _, text := range []string{"", "DO 0;\n", longScript()} {
		name := filepath.Join(t.TempDir(), "out.sql")
		content := func() string {
			b, err := os.ReadFile(name)
			require.NoError(t, err)
			return string(b)
		}
		f, err := os.Create(name)
		require.NoError(t, err)
		defer f.Close()
		f.WriteString("-- earlier\n")

		w := New(f, MySQL)
		w.WriteString(text)
		require.NoError(t, w.Flush())
		assert.False(t, w.CanLoadPartly())
		assert.True(t, content() == "-- earlier\n" || strings.HasPrefix(content(), "-- earlier\n"+placeholder), "%.100s", content())

		require.NoError(t, w.Finish())
		f.WriteString("-- later\n")
		assert.Equal(t, "-- earlier\n"+text+"-- later\n", content())
	}
}

func TestAFileThatAppendsIsAStream(t *testing.T) {
	f, err := os.OpenFile(filepath.Join(t.TempDir(), "out.sql"), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	require.NoError(t, err)
	defer f.Close()
	assert.True(t, New(f, MySQL).CanLoadPartly())
}
