package pointintime

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/internal/rows/tables"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
)

// newTracer has the chain country <- customer <- orders, and a table whose trigger writes orders. Every column is a TINYINT.
func newTracer(patterns string, isComplete bool) *tracer {
	b := &Backup{Name: "full", Position: logs.Offset{Log: "bin"}, IsComplete: isComplete, HasTriggers: true}
	b.CollationOf = func(string) string { return " COLLATE 'x'" }
	for name, body := range map[string]string{
		"country":  "(id INT, a INT)",
		"customer": "(id INT, a INT, FOREIGN KEY (a) REFERENCES country (id) ON DELETE CASCADE)",
		"orders":   "(id INT, a INT, FOREIGN KEY (a) REFERENCES customer (id) ON DELETE SET NULL ON UPDATE CASCADE)",
		"cart":     "(id INT, a INT)",
		"other":    "(id INT AUTO_INCREMENT, a INT)",
	} {
		if isComplete || name == "orders" {
			b.Tables = append(b.Tables, &BackupTable{Name: Name{"d", name}, Statements: []string{"CREATE TABLE " + name + " " + body}})
		}
	}
	b.Objects = []*Object{
		{Kind: triggerKind, Name: Name{"d", "g"}, Table: "cart", Create: "CREATE TRIGGER g AFTER DELETE ON cart FOR EACH ROW CALL pay()"},
		{Kind: "function", Name: Name{"d", "note"}, Create: "CREATE FUNCTION note() RETURNS INT BEGIN INSERT INTO other (a) VALUES (1); RETURN 1; END"},
		{Kind: "procedure", Name: Name{"d", "pay"}, Create: "CREATE PROCEDURE pay() UPDATE orders SET a = 1"},
	}
	for _, o := range b.Objects {
		o.Script = func(create string) string { return create + ";\n" }
	}
	t := &tracer{schema: newSchema(b, tables.NewSelection([]string{patterns})), end: b.Position, prepared: map[string]logs.Offset{}}
	t.noteIfExact()
	return t
}

// events returns those of a statement in the database d, or of "ROWS TABLE OPERATION IMAGES".
func events(text string) []binlog.Event {
	var table, operation, images string
	if n, _ := fmt.Sscanf(text, "ROWS %s %s %s", &table, &operation, &images); n < 3 {
		const status = "\x04\x2d\x00\x2d\x00\x2d\x00" // utf8mb4
		return []binlog.Event{{Type: binlog.QueryType, Body: []byte("\x00\x00\x00\x00\x00\x00\x00\x00\x01\x00\x00\x07\x00" + status + "d\x00" + text)}}
	}
	const id = "\x01\x00\x00\x00\x00\x00\x00\x00"
	before, after, isUpdate := strings.Cut(images, ">")
	width := string(rune(len(before)))
	rows := id + width + "\xff\x00" + before
	if isUpdate {
		rows = id + width + "\xff\xff\x00" + before + "\x00" + after
	}
	names := "\x01d\x00" + string(rune(len(table))) + table + "\x00"
	return []binlog.Event{
		{Type: binlog.TableMapType, Body: []byte(id + names + width + strings.Repeat("\x01", len(before)) + "\x00\x00")},
		{Type: map[string]binlog.Type{"insert": 23, "update": 24, "delete": 25}[operation], Body: []byte(rows)},
	}
}

// apply makes each part of a history one group, which ends at the offset that counts them.
func (t *tracer) apply(history string) {
	for i, text := range strings.Split(history, "; ") {
		g := &logs.EventGroup{Start: logs.Offset{Log: "bin", Bytes: int64(i)}, End: logs.Offset{Log: "bin", Bytes: int64(i + 1)}}
		for part := range strings.SplitSeq(text, " + ") {
			for _, e := range events(part) {
				_ = t.Event(&e, g) // it returns no error
			}
		}
		t.EndGroup(g)
	}
}

var histories = []struct {
	tables, history string
	isPartial       bool
	auxiliary       string // the other tables whose rows are staged, sorted
	refusal         string // "" if the end is exact
	latest          int64
}{
	{history: "ROWS orders delete 11; ROWS customer update 11>12; ALTER TABLE orders ADD b INT; ROWS orders insert 123"},
	{history: "ROWS other delete 11; ROWS customer delete 11", auxiliary: "customer"},
	{history: "ROWS customer update 11>21", auxiliary: "country customer"},
	{history: "ALTER TABLE customer ADD b INT FIRST; ROWS customer update 111>211"},
	{history: "ALTER TABLE customer ADD b INT FIRST; ROWS customer update 111>121", auxiliary: "country customer"},
	{history: "ROWS country delete 11", auxiliary: "country customer"},
	{tables: "orders,customer", history: "ROWS customer delete 11"},
	{tables: "customer", history: "ROWS customer update 11>21"},
	{history: "RENAME TABLE customer TO client; ALTER TABLE client CHANGE id number INT"},
	{history: "ROWS other delete 11", isPartial: true, refusal: "does not define its parent d.customer"},

	{history: "INSERT INTO other SELECT * FROM orders; UPDATE d.orders SET a = 1; UPDATE customer SET a = 1 WHERE id = 2"},
	{history: "UPDATE customer SET a = 1, id = 2", auxiliary: "country customer"},
	{history: "INSERT IGNORE INTO orders VALUES (1, 1)", auxiliary: "customer"},
	{history: "DELETE FROM cart WHERE id = 1", auxiliary: "cart"},
	{history: "INSERT INTO cart VALUES (1, 1); DROP TRIGGER g; DELETE FROM cart WHERE id = 1; INSERT INTO customer VALUES (1, 1)"},
	{history: "CREATE VIEW v AS SELECT orders.a FROM orders, cart; UPDATE v SET a = 1", auxiliary: "cart"},
	{history: "SET STATEMENT lock_wait_timeout = 5 FOR UPDATE orders SET a = (SELECT MAX(a) FROM cart)", auxiliary: "cart"},
	{history: "SET STATEMENT a = 1, b = 2, c = 3, d = 4, e = 5 FOR DELETE FROM cart WHERE id = 1", auxiliary: "cart"},
	{history: "SET STATEMENT a = 1 FOR ALTER TABLE orders ADD b INT DEFAULT RAND()", refusal: "values that are not logged"},
	{history: "UPDATE other o JOIN orders USING (id) SET o.a = 1", auxiliary: "other"},
	{history: "UPDATE orders SET a = (SELECT MAX(a) FROM cart); UPDATE cart SET a = UUID(); DROP TABLE cart", auxiliary: "cart"},
	{history: "UPDATE cart SET a = UUID(); UPDATE orders SET a = (SELECT MAX(a) FROM cart)", refusal: "d.cart: it may have been changed", latest: 1},
	{history: "CREATE FUNCTION f() RETURNS INT BEGIN DELETE FROM orders LIMIT 1 END; SELECT `d`.`f`()", refusal: "uses LIMIT", latest: 1},
	{history: "CREATE FUNCTION f() RETURNS INT BEGIN DELETE FROM orders END; CREATE TABLE n SELECT f()", refusal: "CREATE TABLE ... SELECT", latest: 1},
	{history: "SELECT `d`.`unknown`()", refusal: "whose written table was not found"},
	{history: "ROWS orders insert 11; MERGE INTO elsewhere", refusal: "whose written table was not found", latest: 1},
	{history: "CREATE FUNCTION f() RETURNS INT BEGIN CREATE TEMPORARY TABLE n (a INT) END; SELECT `d`.`f`(); SELECT `d`.`note`()"},
	{history: "ALTER INSTANCE ROTATE INNODB MASTER KEY; # a comment; DROP SPATIAL REFERENCE SYSTEM 5; CREATE TEMPORARY TABLE n SELECT 1"},
	{history: "DELETE post FROM post; SAVEPOINT `a`; RELEASE SAVEPOINT `a`; SET PASSWORD FOR u = 'x'; REPAIR TABLE cart"},
	{history: "DELETE post FROM post", isPartial: true, refusal: "whose definition or triggers full lacks"},
	{history: "UPDATE orders SET a = note()", refusal: "numbers rows of d.other"},
	{history: "ANALYZE TABLE orders; ANALYZE FORMAT=JSON DELETE FROM orders WHERE a = @@port", refusal: "system variable", latest: 1},
	{history: "LOAD DATA INFILE 'f' REPLACE INTO TABLE `cart`", refusal: "uses a file"},
	{history: "CREATE TABLE copy SELECT * FROM orders"},
	{history: "UPDATE orders SET a = RAND()", refusal: "RAND"},
	{history: "UPDATE orders SET a = DATABASE()", refusal: "DATABASE"},
	{history: "UPDATE orders SET a = (SELECT 1 FROM live.prices)", refusal: "live.prices: it is not in full"},
	{history: "UPDATE orders d SET a = d.cart", refusal: "may be a table or a column"},
	{history: "DELETE IGNORE FROM customer", refusal: "ignores errors"},
	{history: "ALTER TABLE orders ALTER a SET DEFAULT UUID(); INSERT INTO orders (id) VALUES (1)", refusal: "may use a default", latest: 1},
	{history: "INSERT INTO orders VALUES (1, CONCAT(1, NOW())); INSERT INTO blog.post VALUES (1)", isPartial: true},
	{history: "INSERT INTO other VALUES (1, 1)", isPartial: true, refusal: "whose definition or triggers full lacks"},
	{history: "INSERT INTO orders VALUES (1, unknown(1))", isPartial: true, refusal: "d.unknown"},
	{tables: "n", history: "CREATE TABLE n (a INT); ALTER TABLE n ADD serial CHAR(9); ROWS n insert 11"},
	{tables: "n", history: "CREATE TABLE n (a INT); ROWS n insert 1 + COMMIT", refusal: "not InnoDB", latest: 1},
	{tables: "n", history: "CREATE TABLE n (a INT); UPDATE n SET a = 1 + COMMIT"},
	{history: "XA COMMIT X'61',X'',1", refusal: "prepared before the backup"},

	{history: "ROWS orders insert 11; DROP TABLE `orders`; ROWS other insert 11", refusal: "d.orders was dropped at bin:1", latest: 1},
	{history: "FLUSH TABLES; DROP DATABASE d", refusal: "was dropped", latest: 1},
	{history: "DROP TEMPORARY TABLE IF EXISTS orders"},
	{history: "DROP TABLE IF EXISTS Orders", refusal: "may be another table"},
	{history: "DELETE FROM orders LIMIT 1; CREATE TABLE n LIKE orders; RENAME TABLE orders TO o, n TO orders"},
	{history: "DELETE FROM other LIMIT 1; RENAME TABLE orders TO o, other TO orders", refusal: "without row events", latest: 1},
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
			needed, needs := needsOf(tr.selected)
			auxiliary := lists.Map(lists.Where(needed, func(t *table) bool { return !t.isSelected && needs[t].rows > 0 }), func(t *table) string { return t.table })
			assert.Equal(t, h.auxiliary, strings.Join(slices.Sorted(slices.Values(auxiliary)), " "), h.history)
			continue
		}
		assert.Contains(t, reasons, h.refusal, h.history)
		if h.latest < 0 {
			assert.Zero(t, tr.latest, h.history)
		} else {
			assert.Equal(t, logs.Offset{Log: "bin", Bytes: h.latest}, tr.latest, h.history)
		}
	}
}

func TestRunsOfAMistake(t *testing.T) {
	for _, c := range []struct {
		history, tables string
		selected        []int64
		want            string // the tables of each run, or a part of the refusal
	}{
		{history: "UPDATE other SET a = 1; UPDATE cart SET a = 1", selected: []int64{1}, want: "[cart]"},
		{history: "DELETE FROM country", selected: []int64{0}, tables: "country", want: "[country customer orders]"},
		{history: "ROWS customer delete 11", selected: []int64{0}, want: "[customer orders]"},
		{history: "DELETE FROM cart", selected: []int64{0}, want: "[cart orders]"},
		{history: "DELETE FROM cart", selected: []int64{0}, tables: "cart", want: "[cart]"},
		{history: "TRUNCATE other", selected: []int64{0}, want: "[other]"},

		{history: "UPDATE cart SET a = 1; UPDATE other SET a = 1; UPDATE cart SET a = 2", selected: []int64{0, 2}, want: "[cart]"},
		{history: "UPDATE cart SET a = 1; ROWS cart insert 11; UPDATE cart SET a = 2", selected: []int64{0, 2}, want: "[cart] [cart]"},
		{history: "UPDATE cart SET a = 1; UPDATE other SET a = 1; UPDATE other SET a = 2", selected: []int64{0, 2}, want: "[cart] [other]"},
		{history: "UPDATE cart SET a = 1; UPDATE cart SET a = 2; UPDATE other SET a = 2", selected: []int64{0, 2}, want: "[cart] [other]"},
		{history: "UPDATE orders SET a = 1; ROWS customer delete 11; UPDATE orders SET a = 2", selected: []int64{0, 2}, want: "[orders] [orders]"},
		{history: "UPDATE cart SET a = 1; TRUNCATE cart; UPDATE cart SET a = 2", selected: []int64{0, 2}, want: "[cart] [cart]"},

		{history: "DROP TABLE cart", selected: []int64{0}, want: "d.cart was dropped"},
		{history: "ALTER TABLE cart DROP a", selected: []int64{0}, want: "d.cart was altered"},
		{history: "UPDATE cart SET a = 1; ALTER TABLE cart ADD b INT; UPDATE cart SET a = 2", selected: []int64{0, 2}, want: "d.cart was altered"},
		{history: "UPDATE cart SET a = UUID(); UPDATE cart SET a = 1", selected: []int64{1}, want: "uses UUID"},
		{history: "MERGE INTO elsewhere", selected: []int64{0}, want: "whose written table was not found"},
		{history: "UPDATE cart SET a = 1 + ROLLBACK", selected: []int64{0}, want: "is not committed"},
		{history: "UPDATE cart SET a = 1", selected: []int64{0, 5}, want: "do not have the selected transactions"},
	} {
		mistake := Mistake{Starts: lists.Map(c.selected, func(n int64) logs.Offset { return logs.Offset{Log: "bin", Bytes: n} })}
		if c.tables != "" {
			mistake.Tables = tables.NewSelection([]string{c.tables})
		}
		tr := newTracer("", true)
		tr.schema = newUndoSchema(tr.backup, mistake)
		tr.apply(c.history)

		_, runs, reasons := tr.findRuns()
		if len(reasons) > 0 {
			assert.Contains(t, strings.Join(reasons, "\n"), c.want, c.history)
			continue
		}
		assert.Equal(t, c.want, strings.Join(lists.Map(runs, func(r *run) string {
			return fmt.Sprint(slices.Sorted(slices.Values(lists.Map(r.tables, func(t *table) string { return t.table }))))
		}), " "), c.history)
	}
}

func TestObjectsAreThoseOfThePoint(t *testing.T) {
	tr := newTracer("basket,pay,v", true)
	tr.apply("CREATE TRIGGER h BEFORE INSERT ON cart FOR EACH ROW SET NEW.a = 1; DROP TRIGGER d.g; ALTER TABLE cart RENAME basket; CREATE VIEW v AS SELECT 1")
	var found []string
	for _, o := range tr.selectedObjects() {
		found = append(found, fmt.Sprint(o.Name.Object, " ", o.Skipped != "", " ", strings.Contains(o.Create, "ON `basket`")))
	}
	assert.Equal(t, []string{"pay false false", "h false true", "v false false"}, found)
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
