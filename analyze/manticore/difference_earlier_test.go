package manticore_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
)

func TestTransactionsSinceAnOutage(t *testing.T) {
	type state struct {
		uuid                         string
		epoch, seqno, tid, documents int
	}
	nodeAt := func(s state) *analyze.Node {
		change := func(n *node) {
			n.clusters[0] = cluster{name: "posts", uuid: s.uuid, seqno: s.seqno, epoch: s.epoch, tables: []string{"t1"}}
			n.tables["t1"] = table{tid: s.tid, documents: s.documents}
		}
		return one(t, three(posts(1, 0, change), posts(2, 0, change), posts(3, 0, change))).Nodes[0]
	}
	earlier := nodeAt(state{uuidA, 2, 31, 30, 7})

	for name, c := range map[string]struct {
		now         state
		count       int64
		isExplained bool
	}{
		"unchanged":                     {state{uuidA, 2, 31, 30, 7}, 0, true},
		"written":                       {state{uuidA, 2, 36, 35, 9}, 5, true},
		"a new history":                 {state{uuidB, 2, 5, 35, 9}, 5, true},
		"a new history on older tables": {state{uuidB, 2, 9, 35, 9}, 5, false},
		"a seqno that was only written": {state{uuidA, 2, 31, 25, 7}, -1, false},
		"other documents":               {state{uuidA, 2, 31, 30, 6}, 0, false},
		"a replaced table":              {state{uuidA, 4, 36, 35, 9}, 0, false},
	} {
		count, isExplained := nodeAt(c.now).Model.(interface {
			TransactionsSince(cluster string, earlier *analyze.Node) (int64, bool)
		}).TransactionsSince("posts", earlier)
		assert.Equal(t, c.count, count, name)
		assert.Equal(t, c.isExplained, isExplained, name)
	}
}
