package handback

import (
	"fmt"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/manticore/searchlog"
)

const documentsFile = "transactions.jsonl"

// A documentChange is one line of documentsFile.
type documentChange struct {
	Table     string           `json:"table"`
	TID       uint64           `json:"tid"`
	Seqno     int64            `json:"seqno,omitempty"` // of a write set, which has no TID
	Operation string           `json:"operation"`       // commit, update, percolate, unknown, or write set
	Documents []map[string]any `json:"documents,omitempty"`
	Deleted   []int64          `json:"deleted,omitempty"`
	SQL       []string         `json:"sql,omitempty"`
	Payload   []byte           `json:"payload"` // as the log or the cache has it
}

func newDocumentChange(t *searchTransaction, statements []string) *documentChange {
	line := &documentChange{Table: t.table, TID: t.tid, Seqno: t.seqno, Operation: "unknown", SQL: statements, Payload: t.payload}
	switch {
	case t.seqno > 0:
		line.Operation = "write set"
	case len(t.payload) > 0 && t.payload[0] <= 2:
		line.Operation = [...]string{"update", "commit", "percolate"}[t.payload[0]]
	}
	if t.problem != nil {
		return line
	}
	for _, c := range t.changes {
		line.Documents, line.Deleted = append(line.Documents, lists.Map(c.Documents, jsonDocument)...), append(line.Deleted, c.Deleted...)
	}
	return line
}

// jsonDocument writes floats as strings, because JSON has no NaN.
func jsonDocument(d searchlog.Document) map[string]any {
	float := func(f float32) string { return fmt.Sprint(f) }
	vector := func(v []float32) []string { return lists.Map(v, float) }
	object := map[string]any{}
	for _, c := range d.Columns {
		switch v := c.Value.(type) {
		case float32:
			object[c.Name] = float(v)
		case []float32:
			object[c.Name] = vector(v)
		case [][]float32:
			object[c.Name] = lists.Map(v, vector)
		default:
			object[c.Name] = v
		}
	}
	return object
}
