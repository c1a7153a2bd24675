package independence

import (
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// Serials has the numbers that one side inserted into columns in which none of them repeats. Most draws
// from a sequence leave no event, so in a database with sequences any such column may have its numbers.
type Serials map[serialColumn]map[uint64]int64 // seqnos by number; nil once a number has repeated

type serialColumn struct {
	table  ddl.Name
	column int
}

func (r *Row) eachSerial(visit func(serialColumn, uint64)) {
	if r.Definition == nil || r.Definition.IsSequence {
		return
	}
	for i, v := range r.current(r.After) {
		isWide := r.columns[i].Type == rowlog.Long || r.columns[i].Type == rowlog.LongLong
		if isWide && v.Unsigned() != 0 && r.differsIn(i) && !r.isReference(i) {
			visit(serialColumn{r.Name, i}, v.Unsigned())
		}
	}
}

// Add records the numbers that a change writes.
func (s Serials) Add(r Row, seqno int64) {
	r.eachSerial(func(c serialColumn, number uint64) {
		switch numbers, isSeen := s[c]; {
		case !isSeen:
			s[c] = map[uint64]int64{number: seqno}
		case numbers[number] > 0:
			s[c] = nil
		case numbers != nil:
			numbers[number] = seqno
		}
	})
}

// Find visits the columns in which a change would repeat a number.
func (s Serials) Find(r Row, visit func(c Claim, seqno int64)) {
	r.eachSerial(func(c serialColumn, number uint64) {
		if seqno := s[c][number]; seqno > 0 {
			visit(Claim{Cause: Sequence, Columns: []int{c.column}, Image: r.After}, seqno)
		}
	})
}
