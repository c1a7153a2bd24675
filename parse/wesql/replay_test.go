package wesql

import (
	"encoding/binary"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// termSeven is a record of the redo log that sets current_term of the row at
// offset 140 of page 5 of mysql.ibd to 7.
func termSeven() []byte {
	b := []byte{70, 0xfd, 0xff, 0xfe, 5} // an update in place, tablespace, page
	b = append(b, 1, 0)                  // an index without a description
	b = append(b, 0, 1)                  // flags, where the server's own fields are
	b = append(b, make([]byte, 7+1+4)...)
	b = binary.BigEndian.AppendUint16(b, 140)
	b = append(b, 0, 1, 4, 8) // one field: the fifth, with 8 bytes
	return binary.BigEndian.AppendUint64(b, 7)
}

func rowsAt140() *Rows {
	return &Rows{Meta: &Meta{Span: parse.Span{File: "mysql.ibd", Offset: 5*pageSize + 140}, Info: Info{Term: 3, Members: "10.0.0.1:13306@1"}}}
}

// TestReplay: the log has a newer term than the tablespace, and is the evidence
// for it.
func TestReplay(t *testing.T) {
	before := rowsAt140()
	r := NewReplay(before, "#ib_redo1")
	r.Add(append(termSeven(), 31))
	after := r.Rows().Meta
	assert.EqualValues(t, 7, after.Term)
	assert.Equal(t, "10.0.0.1:13306@1", after.Members)
	assert.Equal(t, "#ib_redo1", after.File)
	assert.EqualValues(t, 3, before.Meta.Term, "what was read stays as it was")
}

// FuzzReplay: damaged records change nothing, or something, and end.
func FuzzReplay(f *testing.F) {
	f.Add(termSeven())
	f.Add(append([]byte{30, 0, 5, 0, 56, 0, 24}, "MySQLXid\x01\x00\x00\x00\x00\x00\x00\x00\x09\x00\x00\x00\x00\x00\x00\x00"...))
	f.Fuzz(func(t *testing.T, records []byte) {
		r := NewReplay(rowsAt140(), "#ib_redo1")
		r.Add(records)
		assert.NotNil(t, r.Rows().Meta)
		var shared innodb.Transactions
		shared.Add(records)
		assert.LessOrEqual(t, len(shared.Newest), len(records))
	})
}
