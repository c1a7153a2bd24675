package shapes

import (
	"fmt"
	"strings"
)

// Effect describes what a transaction has changed, and when. It is the same in the cache of a Galera node and in the binary log of any
// node, because an applier logs the times of the events that it gets (MariaDB/server sql/log_event_server.cc Rows_log_event::do_apply_event).
func Effect(statements []*Statement) string {
	var queries []string
	var first uint32
	var rows rowCounts
	for i, s := range statements {
		if i == 0 {
			first = s.time
		}
		if s.isQuery {
			queries = append(queries, s.ID)
		}
		rows.add(s.rows)
	}
	return fmt.Sprint(first, " ", strings.Join(queries, " "), " ", rows.String())
}

// A Numbered is a transaction in the cache of a Galera node.
type Numbered struct {
	Seqno  uint64
	Effect string
}

// A Cached is a selection in such a cache.
type Cached struct {
	Selected []Numbered
	Later    []uint64 // the seqnos of the later transactions that change rows of the same tables
	Settled  uint64   // the node has applied all seqnos up to this one
}
