package innodb

// A Change is what a record of the redo log of MySQL does to a page. Where it
// writes bytes, or changes a row where it is, these are told.
type Change struct {
	Space, Page uint32
	Deleted     bool   // the whole tablespace is
	Initializes bool   // the former content of the page does not matter
	At          int    // offset in the page, of the bytes or of the row
	Data        []byte // the bytes
	Row         []Value
}

// A Value is a new value of a row.
type Value struct {
	Field int // in the clustered index, whose second and third are the server's own
	Data  []byte
}

// The records that change a row where it is, by release (MySQL
// storage/innobase/include/mtr0types.h MLOG_REC_UPDATE_IN_PLACE,
// MLOG_COMP_REC_UPDATE_IN_PLACE_8027).
const (
	logUpdateOld  = 41
	logUpdate     = 70
	logDelete     = 35        // MLOG_FILE_DELETE
	logTable      = 62        // MLOG_TABLE_DYNAMIC_META
	missingColumn = 1<<32 - 1 // as a length: NULL
)

// Changes calls each for the records of a mini-transaction of MySQL 8.0, in their
// order. The data is valid until each returns.
func Changes(records []byte, each func(Change)) {
	l := logical{mysqlShapes}
	for b := records; len(b) > 0; {
		r, n := l.record(b)
		if n <= 0 {
			return
		}
		b = b[n:]
		c := Change{Space: r.id.space, Page: r.id.number}
		f := fields{b: r.body}
		switch r.kind {
		case 1, 2, 4, 8:
			c.At = int(f.number(2))
			v := f.compressed()
			if r.kind == 8 {
				v = v<<32 | f.number(4)
			}
			for i := int(r.kind) - 1; i >= 0; i-- {
				c.Data = append(c.Data, byte(v>>(8*i)))
			}
		case logString:
			c.At = int(f.number(2))
			f.skip(2)
			c.Data = r.body[f.at:]
		case logUpdate, logUpdateOld:
			c.At, c.Row = f.row(r.kind)
		case logInit, logInitOld:
			c.Initializes = true
		case logDelete:
			c.Deleted = true
		case logEnd, logDummy, logCheckpoint, logTable:
			continue // about no page
		}
		each(c)
	}
}

// row reads a record that changes a row in place (btr/btr0cur.cc
// btr_cur_parse_update_in_place, row/row0upd.cc row_upd_index_parse).
func (f *fields) row(kind byte) (at int, values []Value) {
	if kind == logUpdate {
		f.index()
	} else {
		f.field('i')
	}
	f.skip(1)      // flags
	f.compressed() // where the server's own fields are
	f.skip(7)      // roll pointer
	f.compressed() // transaction
	f.skip(4)      // and the rest of its number
	at = int(f.number(2))
	f.skip(1) // info bits
	for n := f.compressed(); n > 0 && f.at >= 0 && f.at < len(f.b); n-- {
		v := Value{Field: int(f.compressed())}
		length := f.compressed()
		from := f.at
		if length != missingColumn {
			f.skip(length)
		}
		if from < 0 || f.at < from || f.at > len(f.b) {
			break
		}
		v.Data = f.b[from:f.at]
		values = append(values, v)
	}
	return at, values
}
