//go:build trials

package manticore

import (
	"context"
	"fmt"
	"regexp"
	"strings"
	"time"

	"github.com/stretchr/testify/require"
)

const schema = `CREATE TABLE items (title TEXT, sku STRING, label STRING ATTRIBUTE INDEXED, price FLOAT, sold BOOL, grade BIT(3), qty INT, big BIGINT,
		added TIMESTAMP, meta JSON, tags MULTI, refs MULTI64, vec FLOAT_VECTOR);
	CREATE TABLE orders (note TEXT, qty INT);
	ALTER CLUSTER posts ADD items; ALTER CLUSTER posts ADD orders`

// documents are the rows of the tables that commit writes to, by "table/id".
type documents map[string]string

// A side is a Primary Component, with the record of what it has acknowledged.
type side struct {
	hosts        []*host
	transactions int       // since the outage began
	documents    documents // after the last of them
	replaced     []string  // the keys of the items that they have inserted or replaced
}

var writtenItem = regexp.MustCompile(`INTO posts:items \([^)]*\) VALUES \((\d+)`)

// commit runs random transactions through a node of a side, and records the result.
func (tr *trial) commit(s *side, transactions int) {
	tr.awaitSynced(s.hosts)
	var statements []string
	for range transactions {
		statements = append(statements, tr.drawTransaction()+";")
	}
	for _, match := range writtenItem.FindAllStringSubmatch(strings.Join(statements, "\n"), -1) {
		s.replaced = append(s.replaced, "items/"+match[1])
	}
	h := pick(tr.random, s.hosts...)
	if tr.oneIn(6) { // it deletes this node's binary log
		statements = append(statements, "FLUSH RAMCHUNK items;")
	}
	tr.notef("%s commits %d transactions", h.Name, transactions)
	tr.story = append(tr.story, statements...)
	tr.query(h, strings.Join(statements, "\n"))
	tr.awaitSynced(s.hosts)
	s.transactions, s.documents = s.transactions+transactions, tr.documents(h, "items", "orders")
}

func (tr *trial) documents(h *host, tables ...string) documents {
	all := documents{}
	for _, table := range tables {
		rows, err := tr.cluster.Rows(tr.Context(), h, table)
		require.NoError(tr, err)
		for row := range strings.Lines(rows) {
			id, _, _ := strings.Cut(row, "\t")
			all[table+"/"+id] = row
		}
	}
	return all
}

// drawTransaction returns statements that make one write set.
func (tr *trial) drawTransaction() string {
	r := tr.random
	tr.lastID++
	id, earlier := tr.lastID, max(1, tr.lastID-1-r.IntN(15))
	switch n := r.IntN(24); {
	case n < 8:
		return tr.item("INSERT", id)
	case n < 11:
		return tr.item("REPLACE", earlier)
	case n < 15:
		return fmt.Sprintf("INSERT INTO posts:orders (id, note, qty) VALUES (%d, %s, %d), (%d, 'second', 1)", id, tr.text(), r.IntN(9), id+1e6)
	case n < 18:
		return fmt.Sprintf("UPDATE posts:items SET qty = %d, big = %d, sku = %s, tags = (%d), meta = %s WHERE id = %d",
			r.IntN(9), -r.Int64(), tr.text(), r.Uint32(), tr.json(), earlier)
	case n < 19:
		return fmt.Sprintf("UPDATE posts:items SET price = %d.5 WHERE id BETWEEN %d AND %d", r.IntN(99), earlier, id)
	case n < 21:
		return fmt.Sprintf("DELETE FROM posts:%s WHERE id = %d", pick(r, "items", "orders"), earlier)
	case n < 23:
		return fmt.Sprintf("BEGIN; DELETE FROM posts:items WHERE id = %d; %s; COMMIT", earlier, tr.item("REPLACE", id))
	}
	return "TRUNCATE TABLE posts:orders"
}

func (tr *trial) item(verb string, id int) string {
	r := tr.random
	if tr.oneIn(6) {
		return fmt.Sprintf("%s INTO posts:items (id) VALUES (%d)", verb, id)
	}
	return fmt.Sprintf("%s INTO posts:items (id, title, sku, label, price, sold, grade, qty, big, added, meta, tags, refs, vec) "+
		"VALUES (%d, %s, %s, %s, %f, %d, %d, %d, %d, %d, %s, (%d, %d), (%d), (%f, %f))", verb, id, tr.text(), tr.text(), tr.text(), r.NormFloat64()*1e4,
		r.IntN(2), r.IntN(8), r.Uint32(), int64(r.Uint64()), r.Uint32(), tr.json(), r.Uint32(), r.IntN(9), int64(r.Uint64()), r.Float32(), -r.Float32())
}

// text returns a string literal. Some are long enough for lengths of two bytes.
func (tr *trial) text() string {
	words := pick(tr.random, "", "red kettle ", `it\'s `, `a\\b `, `line\n\ttwo\r`, "grüne Tasse 茶 🙂", `"; /* x */ -- y`)
	return "'" + strings.Repeat(words, pick(tr.random, 1, 1, 2, 40)) + "'"
}

func (tr *trial) json() string {
	return "'" + pick(tr.random, `{}`, `[1, "a", null]`, `{"a": {"b": [1.5, 2.0], "c": true}, "s": "q\\"\\n é"}`,
		fmt.Sprintf(`{"n": %d, "l": [1, 2], "w": ["x", "%s"]}`, tr.random.Int64(), strings.Repeat("y", 300))) + "'"
}

// underLoad runs a function while clients write to the table "writes" through all nodes. The cluster's ledger records them.
func (tr *trial) underLoad(during func()) {
	ctx, cancel := context.WithCancel(tr.Context())
	done := make(chan error, 1)
	go func() { done <- tr.cluster.Load(ctx) }()
	defer func() {
		cancel()
		require.NoError(tr, <-done)
	}()
	time.Sleep(time.Duration(300+tr.random.IntN(700)) * time.Millisecond)
	during()
}
