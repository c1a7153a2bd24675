package pointintime

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/internal/feature/backups"
	"github.com/lastwrite/lastwrite/internal/feature/tables"
	"github.com/lastwrite/lastwrite/internal/format/rowlog"
	"github.com/lastwrite/lastwrite/parse/binlog"
)

// newTracer has the chain country <- customer <- orders, and a table whose trigger writes orders. Every column is a TINYINT.
func newTracer(patterns string, isComplete bool) *tracer {
	b := &Backup{Name: "full", Position: backups.Offset{Log: "bin"}, IsComplete: isComplete, CollationOf: func(string) string { return " COLLATE 'x'" }}
	for name, body := range map[string]string{
		"country":  "(id INT, a INT)",
		"customer": "(id INT, a INT, FOREIGN KEY (a) REFERENCES country (id) ON DELETE CASCADE)",
		"orders":   "(id INT, a INT, FOREIGN KEY (a) REFERENCES customer (id) ON DELETE SET NULL ON UPDATE CASCADE)",
		"cart":     "(id INT, a INT)",
		"other":    "(id INT, a INT)",
	} {
		if isComplete || name == "orders" {
			b.Tables = append(b.Tables, &BackupTable{Name: Name{"d", name}, Statements: []string{"CREATE TABLE " + name + " " + body}})
		}
	}
	b.Objects = []*Object{
		{Kind: triggerKind, Name: Name{"d", "g"}, Table: "cart", Create: "CREATE TRIGGER g AFTER DELETE ON cart FOR EACH ROW CALL pay()"},
		{Kind: "procedure", Name: Name{"d", "pay"}, Create: "CREATE PROCEDURE pay() UPDATE orders SET a = 1"},
	}
	t := &tracer{schema: newSchema(b, tables.NewSelection([]string{patterns})), end: b.Position, prepared: map[string]backups.Offset{}}
	t.noteIfExact()
	return t
}

// events returns those of a statement in the database d, or of "ROWS TABLE OPERATION IMAGES".
func events(text string) []rowlog.Event {
	var table, operation, images string
	if n, _ := fmt.Sscanf(text, "ROWS %s %s %s", &table, &operation, &images); n < 3 {
		const status = "\x04\x2d\x00\x2d\x00\x2d\x00" // utf8mb4
		return []rowlog.Event{{Type: binlog.QueryType, Body: []byte("\x00\x00\x00\x00\x00\x00\x00\x00\x01\x00\x00\x07\x00" + status + "d\x00" + text)}}
	}
	const id = "\x01\x00\x00\x00\x00\x00\x00\x00"
	before, after, isUpdate := strings.Cut(images, ">")
	width := string(rune(len(before)))
	rows := id + width + "\xff\x00" + before
	if isUpdate {
		rows = id + width + "\xff\xff\x00" + before + "\x00" + after
	}
	names := "\x01d\x00" + string(rune(len(table))) + table + "\x00"
	return []rowlog.Event{
		{Type: binlog.TableMapType, Body: []byte(id + names + width + strings.Repeat("\x01", len(before)) + "\x00\x00")},
		{Type: map[string]binlog.Type{"insert": 23, "update": 24, "delete": 25}[operation], Body: []byte(rows)},
	}
}

// apply makes each part of a history one group, which ends at the offset that counts them.
func (t *tracer) apply(history string) {
	for i, text := range strings.Split(history, "; ") {
		g := &backups.EventGroup{Start: backups.Offset{Log: "bin", Bytes: int64(i)}, End: backups.Offset{Log: "bin", Bytes: int64(i + 1)}}
		for _, e := range events(text) {
			_ = t.Event(&e, g) // it returns no error
		}
		t.EndGroup(g)
	}
}

var histories = []struct {
	tables, history string
	isPartial       bool
	refusal         string // "" if the end is exact
	latest          int64
}{
	{history: "ROWS orders delete 11; ROWS customer update 11>12; ALTER TABLE orders ADD b INT; ROWS orders insert 123"},
	{history: "ROWS other delete 11; ROWS customer delete 11", refusal: "add d.customer to --table", latest: 1},
	{history: "ROWS customer update 11>21", refusal: "after an update in d.customer"},
	{history: "ALTER TABLE customer ADD b INT FIRST; ROWS customer update 111>211; ROWS customer update 111>121", refusal: "cascade", latest: 2},
	{history: "ROWS country delete 11", refusal: "after a delete in d.country"},
	{tables: "orders,customer", history: "ROWS customer delete 11"},
	{tables: "orders,customer", history: "ROWS country delete 11", refusal: "add d.country"},
	{tables: "orders,customer", history: "ROWS customer update 11>21", refusal: "add d.country"},
	{tables: "customer", history: "ROWS customer update 11>21"},
	{history: "RENAME TABLE customer TO client", refusal: "followed the rename"},
	{history: "ALTER TABLE customer CHANGE id number INT", refusal: "followed the rename of a column"},
	{history: "ROWS other delete 11", isPartial: true, refusal: "does not define its parent d.customer"},

	{history: "INSERT INTO other SELECT * FROM orders; UPDATE d.orders SET a = 1", refusal: "without row events", latest: 1},
	{history: "DELETE FROM cart WHERE id = 1", refusal: "without row events"},
	{history: "DROP TRIGGER g; DELETE FROM cart WHERE id = 1; INSERT INTO customer VALUES (1, 1)"},
	{history: "CREATE VIEW v AS SELECT * FROM orders; UPDATE v SET a = 1", refusal: "without row events", latest: 1},
	{history: "CREATE FUNCTION f() RETURNS INT BEGIN DELETE FROM orders END; SELECT `d`.`f`()", refusal: "without row events", latest: 1},
	{history: "UPDATE other o JOIN orders USING (id) SET o.a = 1", refusal: "without row events"},
	{history: "INSERT INTO other VALUES (1, 1)", isPartial: true, refusal: "without row events"},
	{history: "XA COMMIT X'61',X'',1", refusal: "prepared before the backup"},

	{history: "ROWS orders insert 11; DROP TABLE `orders`; ROWS other insert 11", refusal: "d.orders was dropped at bin:1", latest: 1},
	{history: "FLUSH TABLES; DROP DATABASE d", refusal: "was dropped", latest: 1},
	{history: "DROP TEMPORARY TABLE IF EXISTS orders"},
	{history: "DROP TABLE IF EXISTS Orders", refusal: "may be another table"},
	{history: "DELETE FROM orders; CREATE TABLE n LIKE orders; RENAME TABLE orders TO o, n TO orders"},
	{history: "DELETE FROM other; RENAME TABLE orders TO o, other TO orders", refusal: "without row events", latest: 1},
	{history: "ALTER TABLE orders ADD b INT DEFAULT RAND()", refusal: "values that are not logged"},
	{history: "ALTER TABLE other EXCHANGE PARTITION p WITH TABLE orders", refusal: "moves rows"},
	{history: "ROWS orders insert 11; ROWS orders insert 111", refusal: "other columns", latest: 1},
	{tables: "late", history: "ROWS late insert 11", refusal: "is not in full", latest: -1},
	{tables: "late", history: "CREATE TABLE IF NOT EXISTS late (a INT)", isPartial: true, refusal: "may have existed", latest: -1},
}

func TestRefusals(t *testing.T) {
	for _, h := range histories {
		if h.tables == "" {
			h.tables = "orders"
		}
		tr := newTracer(h.tables, !h.isPartial)
		tr.apply(h.history)
		reasons := strings.Join(tr.whyInexact(), "\n")
		if h.refusal == "" {
			assert.Empty(t, reasons, h.history)
			continue
		}
		assert.Contains(t, reasons, h.refusal, h.history)
		if h.latest < 0 {
			assert.Zero(t, tr.latest, h.history)
		} else {
			assert.Equal(t, backups.Offset{Log: "bin", Bytes: h.latest}, tr.latest, h.history)
		}
	}
}

func TestObjectsAreThoseOfThePoint(t *testing.T) {
	tr := newTracer("basket,pay,v", true)
	tr.apply("CREATE TRIGGER h BEFORE INSERT ON cart FOR EACH ROW SET NEW.a = 1; DROP TRIGGER d.g; ALTER TABLE cart RENAME basket; CREATE VIEW v AS SELECT 1")
	var found []string
	for _, o := range tr.selectedObjects() {
		found = append(found, fmt.Sprint(o.Name.Object, " ", o.Skipped != "", " ", strings.Contains(o.Create, "ON `basket`")))
	}
	assert.Equal(t, []string{"pay false false", "h false true", "v true false"}, found)
}

func FuzzTrace(f *testing.F) {
	for _, h := range histories {
		f.Add(h.history)
	}
	f.Fuzz(func(t *testing.T, history string) {
		tr := newTracer("orders", true)
		tr.apply(history)
		assert.Equal(t, tr.isExact, len(tr.whyInexact()) == 0)
		tr.selectedObjects()
	})
}
