package wesql

import (
	"encoding/binary"
	"maps"

	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// dictionarySpace is the tablespace mysql.ibd (MySQL
// storage/innobase/include/dict0dict.h s_dict_space_id).
const dictionarySpace = 0xfffffffe

// A Replay follows the raft rows through a redo log, as a start of InnoDB does
// after a crash: what is in mysql.ibd can be older by many transactions.
type Replay struct {
	rows    Rows
	file    string // the redo log, which is the evidence for what it changes
	meta    int64  // offset in mysql.ibd of the page of consensus_info
	applier int64  // offset there of the row of consensus_applier_info
	workers map[int64]uint64
}

// NewReplay begins with the rows as they are in mysql.ibd, that of
// consensus_info among them.
func NewReplay(x *Rows, file string) *Replay {
	r := &Replay{rows: *x, file: file, meta: x.Meta.Offset / pageSize * pageSize, applier: x.AppliedAt.Offset}
	meta := *x.Meta
	r.rows.Meta = &meta
	if x.workers != nil {
		r.workers = maps.Clone(x.workers.applied)
	}
	return r
}

// Add takes the records of the next mini-transaction.
func (r *Replay) Add(records []byte) {
	if m := FindMeta(r.file, records); m != nil { // a row whose texts got another length is written again
		m.Learners = r.rows.Meta.Learners
		r.rows.Meta = m
	}
	innodb.Changes(records, func(c innodb.Change) {
		if c.Space == dictionarySpace && c.Row != nil {
			r.update(int64(c.Page)*pageSize, int64(c.At), c.Row)
		}
	})
}

// update takes over new values of a row at an offset of a page.
func (r *Replay) update(page, at int64, row []innodb.Value) {
	const (
		firstColumn  = 3 // after key, transaction and roll pointer
		appliedIndex = firstColumn + 1
	)
	x := &r.rows
	_, worker := r.workers[page+at]
	for _, v := range row {
		switch {
		case page == r.meta:
			columns := x.Meta.Columns(&x.Meta.ConfigIndex)
			if i := v.Field - firstColumn; i >= 0 && i < len(columns) {
				set(columns[i].To, v.Data)
				x.Meta.Span = parse.Span{File: r.file, Field: "consensus_info"}
			}
		case v.Field != appliedIndex:
		case x.HasApplied && page+at == r.applier:
			set(&x.Applied, v.Data)
			x.AppliedAt = parse.Span{File: r.file, Field: "consensus_applier_info"}
		case worker:
			applied := uint64(0)
			set(&applied, v.Data)
			r.workers[page+at] = applied
		}
	}
}

// set stores the value of a column in a *uint64 or a *string. NULL is 0 or "".
func set(to any, data []byte) {
	switch to := to.(type) {
	case *string:
		*to = string(data)
	case *uint64:
		*to = 0
		if len(data) == 8 {
			*to = binary.BigEndian.Uint64(data)
		}
	}
}

// Rows returns the rows as the log leaves them.
func (r *Replay) Rows() *Rows {
	x := r.rows
	x.Highest = 0
	for _, applied := range r.workers {
		x.Highest = max(x.Highest, applied)
	}
	x.workers = &workerRows{r.workers}
	return &x
}
