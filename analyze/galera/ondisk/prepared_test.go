package ondisk

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

func TestHoles(t *testing.T) {
	position := func(seqno int64) innodb.Position { return innodb.Position{UUID: galera.UUID{1}, Seqno: seqno} }
	prepared := func(seqno int64, committed bool) innodb.Prepared {
		return innodb.Prepared{Position: position(seqno), Committed: committed}
	}
	for name, tt := range map[string]struct {
		found  innodb.Recovery
		logged []uint64
		want   []uint64
	}{
		"one before the prepared one": {innodb.Recovery{Settled: position(197), Position: position(199), Prepared: []innodb.Prepared{prepared(199, true)}}, []uint64{196, 197, 198, 199}, []uint64{198}},
		"none":                        {innodb.Recovery{Settled: position(197), Position: position(199), Prepared: []innodb.Prepared{prepared(198, true), prepared(199, true)}}, []uint64{197, 198, 199}, nil},
		"a view change between":       {innodb.Recovery{Settled: position(197), Position: position(199), Prepared: []innodb.Prepared{prepared(199, true)}}, []uint64{197, 199}, nil},
		"prepared and rolled back":    {innodb.Recovery{Settled: position(197), Position: position(199), Prepared: []innodb.Prepared{prepared(198, false), prepared(199, true)}}, []uint64{199}, []uint64{198}},
		"rolled back at the end":      {innodb.Recovery{Settled: position(197), Position: position(198), Prepared: []innodb.Prepared{prepared(198, true), prepared(199, false)}}, []uint64{198}, nil},
		"lost at the end":             {innodb.Recovery{Settled: position(197), Position: position(197)}, []uint64{197, 198, 199}, nil},
		"another history":             {innodb.Recovery{Settled: innodb.Position{UUID: galera.UUID{2}, Seqno: 5}, Position: position(199), Prepared: []innodb.Prepared{prepared(199, true)}}, []uint64{198, 199}, nil},
		"no position before":          {innodb.Recovery{Settled: innodb.Position{Seqno: -1}, Position: position(199), Prepared: []innodb.Prepared{prepared(199, true)}}, []uint64{198, 199}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			r := resolver{logged: map[uint64]bool{}}
			for _, s := range tt.logged {
				r.logged[s] = true
			}
			tt.found.Bound = innodb.Exact
			assert.Equal(t, tt.want, r.holes(&tt.found))
			tt.found.Bound = innodb.AtLeast
			assert.Empty(t, r.holes(&tt.found))
		})
	}
}
