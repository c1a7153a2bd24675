package replay

import (
	"bufio"
	_ "embed"
	"fmt"
	"strings"

	"github.com/lastwrite/lastwrite/internal/rows/sqlout"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// Row changes are not idempotent: a table without a key takes the same row twice. So a
// resumable script records its progress on the server, in the transactions that it replays.
// Each block first advances that record from the seqno of the block before, and fails if the
// record has another value.

//go:embed resume.sh
var resumeScript string

// blockMark starts the comment line before each block. No other line of a script can start
// like it: literals have no line breaks, and statements with "$$" are written in hexadecimal.
const blockMark = "-- $$ "

// A Resumable is an SQL script with the shell script that runs it. After an interruption that
// continues with the first block that was not committed.
type Resumable struct {
	sql      *SQL
	id       string // of its row in the progress table
	start    int64  // the seqno before the first block
	previous int64  // of the last block
	pending  bool   // the current block is not one transaction
}

// NewResumable makes s resumable. Its blocks are of a history, from the seqno first on.
func NewResumable(s *SQL, history galera.UUID, first int64) *Resumable {
	s.isResumable = true
	return &Resumable{sql: s, id: fmt.Sprintf("%s:%d", history, first), start: first - 1, previous: first - 1}
}

// Mark precedes the heading of a block.
func (r *Resumable) Mark(seqno int64) {
	fmt.Fprintf(r.sql.w, "\n%s%d", blockMark, seqno)
	r.sql.described = !r.sql.format.IsMariaDB() // the blocks before may be skipped; that of MySQL precedes them
}

// Begin follows the heading. A block with statements commits more than once, so it is recorded as pending first.
func (r *Resumable) Begin(seqno int64, hasStatements bool) {
	if r.pending = hasStatements; r.pending {
		r.advance(fmt.Sprintf("pending = %d", seqno), 0)
		r.sql.Commit()
		return
	}
	r.advance(fmt.Sprintf("seqno = %d", seqno), 0)
}

// End follows the last change of a block, and commits it.
func (r *Resumable) End(seqno int64) {
	if r.pending {
		r.advance(fmt.Sprintf("seqno = %d, pending = 0", seqno), seqno)
	}
	r.sql.Commit()
	r.previous = seqno
}

func (r *Resumable) advance(assignments string, pending int64) {
	r.sql.begin()
	fmt.Fprintf(r.sql.w, "UPDATE mysql.lastwrite_replay SET %s WHERE id = '%s' AND seqno = %d AND pending = %d;\nEXECUTE %s;\n",
		assignments, r.id, r.previous, pending, expectOneRow)
}

// Finish ends the SQL, and writes the shell script. Unless missing is "", that fails at its end like EndPartial.
func (r *Resumable) Finish(shell *bufio.Writer, missing string) {
	r.sql.w.WriteString("\n" + blockMark + "end\n")
	check := ""
	if missing != "" { // it has no character that the shell expands
		check = strings.TrimSpace(sqlout.MySQL.FailAsPartial(missing))
	}
	values := fmt.Sprintf(`id=%s start=%d last=%d partial="%s"`, r.id, r.start, r.previous, check)
	shell.WriteString(strings.Replace(resumeScript, "id='' start=0 last=0 partial=''", values, 1))
}
