package logs

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestPlaceOfASeqno(t *testing.T) {
	l := &Log{file: &file{Name: "bin.000001"}}
	at := func(bytes int64) Offset { return Offset{l.Name, bytes} }
	before := Transaction{Start: 50, End: 100, XID: 10, Log: l}
	after := func(xid uint64) Transaction { return Transaction{Start: 300, End: 400, XID: xid, Log: l} }
	twoChanges := []Offset{at(200), at(300)}

	for name, tt := range map[string]struct {
		Crossing
		want Offset
	}{
		"its own transaction":         {Crossing{10, before, after(13), twoChanges}, at(100)},
		"the first schema change":     {Crossing{11, before, after(13), twoChanges}, at(200)},
		"the last schema change":      {Crossing{12, before, after(13), twoChanges}, at(300)},
		"a view":                      {Crossing{11, before, after(14), nil}, at(100)},
		"a view among schema changes": {Crossing{11, before, after(14), twoChanges}, Offset{}},
		"just before the logs":        {Crossing{12, Transaction{}, after(13), nil}, at(300)},
		"long before the logs":        {Crossing{5, Transaction{}, after(13), nil}, Offset{}},
	} {
		assert.Equal(t, tt.want, tt.Place(), name)
	}
}
