package replay

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
	"github.com/lastwrite/lastwrite/parse/mysql/sqltext"
)

// A Sequence is the only row of a sequence, in the order of its columns. A row event replaces all of it.
type Sequence struct{ Next, Min, Max, Start, Increment, Cache, Round int64 }

// SequenceOf decodes the row of a sequence.
func SequenceOf(row []rowlog.Value) (_ Sequence, ok bool) {
	if len(row) != 8 || slices.ContainsFunc(row, func(v rowlog.Value) bool { return len(v.Bytes) == 0 }) {
		return Sequence{}, false
	}
	return Sequence{row[0].Signed(), row[1].Signed(), row[2].Signed(), row[3].Signed(), row[4].Signed(), row[5].Signed(), row[7].Signed()}, true
}

// advanceSequence writes SETVAL, which never sets a sequence back. It returns false for an exhausted
// sequence, whose state only the row event reproduces.
func (s *SQL) advanceSequence(t *Table, row []rowlog.Value) bool {
	q, ok := SequenceOf(row)
	if !ok || q.Next < q.Min || q.Next > q.Max {
		return false
	}
	s.w.WriteString(q.setval(t.name) + ";\n")
	return true
}

func (q Sequence) setval(name string) string {
	return fmt.Sprintf("DO SETVAL(%s, %d, 0, %d)", name, q.Next, q.Round)
}

// Advance adds the statement that moves a sequence at least to q to the outputs that are not nil.
func (q Sequence) Advance(database, sequence string, sql *SQL, log *Binlog) {
	database, isPlainDatabase := sqltext.Identifier(database)
	sequence, isPlainSequence := sqltext.Identifier(sequence)
	if !isPlainDatabase || !isPlainSequence {
		return
	}
	statement := q.setval(database + "." + sequence)
	if sql != nil {
		sql.Heading("Skip the numbers that the other node has handed out.")
		sql.w.WriteString(statement + ";\n")
	}
	if log != nil {
		log.Event(new(rowlog.NewStatement(statement, 0, 1)))
	}
}
