package handback_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
)

// A forkSchema is one database with randomly drawn features. Its IDs are in a range of their own.
type forkSchema struct {
	random *rand.Rand
	name   string
	base   int // of its numbers

	keyTypes map[string]string // by table
	features map[string]bool
}

const forkRows = 60 // in each table before the fork

func pick(r *rand.Rand, choices ...string) string { return choices[r.IntN(len(choices))] }

func drawSchema(seed uint64) *forkSchema {
	r := rand.New(rand.NewPCG(seed, 0))
	f := &forkSchema{r, fmt.Sprintf("fork%d", seed), int(seed%1000+1) * 100000, map[string]string{}, map[string]bool{}}
	for _, table := range []string{"customers", "orders", "items", "products"} {
		f.keyTypes[table] = pick(r, "INT", "INT", "UUID", "VARCHAR(20)")
	}
	for _, feature := range []string{"sequence", "trigger", "generated", "period", "migration", "unchecked"} {
		f.features[feature] = r.IntN(2) == 0
	}
	return f
}

// id returns the expression for the key of a row with a number.
func (f *forkSchema) id(table string, number any) string {
	switch f.keyTypes[table] {
	case "UUID":
		return fmt.Sprintf("CONCAT('%08x-5b7e-11d2-9a44-', LPAD(%v, 12, 0))", f.base, number)
	case "INT":
		return fmt.Sprintf("%d + %v", f.base, number)
	}
	return fmt.Sprintf("CONCAT('%s%d-', %v, '%s')", pick(f.random, "k", "K"), f.base, number, pick(f.random, "", "", " "))
}

// forkReferences are the foreign keys: child, column, parent.
var forkReferences = [][3]string{{"orders", "customer", "customers"}, {"items", "orderid", "orders"}, {"items", "product", "products"}}

// forkColumns are the compared columns of each table.
var forkColumns = map[string]string{
	"customers": "id, email, mark", "products": "id, mark", "orders": "id, customer, mark, twice", "items": "id, orderid, product, serial, mark",
	"posts": "*", "tags": "*", "invoices": "*", "bookings": "*", "audit": "*", "migrations": "*", "journal": "*",
}

func (f *forkSchema) create() string {
	r, b := f.random, new(strings.Builder)
	add := func(format string, args ...any) { fmt.Fprintf(b, format+";\n", args...) }
	table := func(name, columns string) {
		for _, k := range forkReferences {
			if k[0] == name {
				columns += fmt.Sprintf(", %s %s, FOREIGN KEY (%[1]s) REFERENCES %[3]s (id) ON DELETE %s ON UPDATE %s", k[1], f.keyTypes[k[2]], k[2],
					pick(r, "CASCADE", "CASCADE", "SET NULL", "RESTRICT"), pick(r, "CASCADE", "RESTRICT"))
			}
		}
		add("CREATE TABLE %s (id %s PRIMARY KEY, mark VARCHAR(30) DEFAULT ''%s)", name, f.keyTypes[name], columns)
	}
	add("CREATE DATABASE %s COLLATE %s; USE %[1]s", f.name, pick(r, "utf8mb4_general_ci", "utf8mb4_unicode_ci", "latin1_swedish_ci"))
	table("customers", ", email "+pick(r, "VARCHAR(60) UNIQUE", "TEXT UNIQUE", "VARCHAR(60), UNIQUE (email(14))"))
	table("products", "")
	generated := map[bool]string{true: " AS (LENGTH(mark) / 7) " + pick(r, "STORED", "VIRTUAL")}[f.features["generated"]]
	table("orders", ", twice DECIMAL(12, 4)"+generated)
	table("items", ", serial INT"+pick(r, "", " UNIQUE"))
	add("CREATE TABLE posts (id INT AUTO_INCREMENT PRIMARY KEY, mark VARCHAR(30)) AUTO_INCREMENT %d", f.base+10000)
	add("CREATE TABLE tags (mark VARCHAR(30) PRIMARY KEY, post INT, post_mark VARCHAR(30))")
	add("CREATE SEQUENCE numbers START %d INCREMENT 0 CACHE %d", f.base+20000, r.IntN(5))
	add("CREATE TABLE invoices (mark VARCHAR(30) PRIMARY KEY, number INT)")
	add("CREATE TABLE bookings (mark VARCHAR(30) PRIMARY KEY, room INT, s DATE, e DATE, PERIOD FOR p (s, e), UNIQUE (room, p WITHOUT OVERLAPS))")
	add("CREATE TABLE audit (mark VARCHAR(30)); CREATE TABLE migrations (mark VARCHAR(30) PRIMARY KEY); CREATE TABLE journal LIKE migrations")
	rows := fmt.Sprintf("FROM seq_1_to_%d", forkRows)
	add("INSERT INTO customers (id, email) SELECT %s, CONCAT('old', seq) %s", f.id("customers", "seq"), rows)
	add("INSERT INTO products (id) SELECT %s %s", f.id("products", "seq"), rows)
	add("INSERT INTO orders (id, customer) SELECT %s, %s %s", f.id("orders", "seq"), f.id("customers", "1 + seq DIV 2"), rows)
	add("INSERT INTO items (id, orderid, product, serial) SELECT %s, %s, %s, %d + seq %s",
		f.id("items", "seq"), f.id("orders", "1 + seq DIV 2"), f.id("products", "1 + seq % 40"), f.base+30000, rows)
	if f.features["trigger"] {
		add("CREATE TRIGGER audited AFTER UPDATE ON %s FOR EACH ROW INSERT INTO audit VALUES (NEW.mark)", pick(r, "customers", "orders", "items"))
	}
	return b.String()
}

// workload returns the statements of one side, some of which fail. A transaction that changes a row records its mark in the journal.
func (f *forkSchema) workload(side string) string {
	b := new(strings.Builder)
	fmt.Fprintf(b, "connect %s;\nSET NAMES utf8mb4;\n", f.name)
	for i := range 10 + f.random.IntN(40) {
		mark := fmt.Sprintf("%s_%s_%02d", side, f.name, i)
		if f.features["migration"] && f.random.IntN(40) == 0 {
			change := pick(f.random, "ALTER TABLE customers ADD %s INT", "ALTER TABLE products ADD %s INT FIRST", "CREATE TABLE %s (%[1]s INT)")
			fmt.Fprintf(b, change+"; BEGIN; INSERT INTO migrations VALUES ('%[1]s'); INSERT INTO journal VALUES ('%[1]s'); COMMIT;\n", mark)
			continue
		}
		fmt.Fprintf(b, "SET @mark = '%s', foreign_key_checks = 1; BEGIN; SET @changed = 0;\n", mark)
		for range 1 + f.random.IntN(5)/4 {
			fmt.Fprintf(b, "%s; SET @changed = @changed OR ROW_COUNT() > 0, foreign_key_checks = 1;\n", f.statement())
		}
		b.WriteString("INSERT INTO journal SELECT @mark FROM DUAL WHERE @changed; COMMIT;\n")
	}
	return b.String()
}

func (f *forkSchema) statement() string {
	r := f.random
	number := func() int { return 1 + r.IntN(1+r.IntN(forkRows+20)) } // low numbers are contended
	old := func(table string) string { return f.id(table, number()) }
	fresh := func(table string) string {
		return f.id(table, []int{number(), forkRows + number(), forkRows + number()}[r.IntN(3)])
	}
	table, k := pick(r, "customers", "orders", "items", "products"), forkReferences[r.IntN(len(forkReferences))]
	email := fmt.Sprintf("'%s%d-%d%s'", pick(r, "rene", "RENÉ"), r.IntN(10), f.base, pick(r, "", " ", "@example.org"))
	insertChild := fmt.Sprintf("INSERT INTO %s (id, %s, mark) SELECT %s, id, @mark FROM %s WHERE id = %s", k[0], k[1], fresh(k[0]), k[2], old(k[2]))
	update := fmt.Sprintf("UPDATE %s SET mark = @mark WHERE id = %s", table, old(table))
	remove := fmt.Sprintf("DELETE FROM %s WHERE id = %s", table, old(table))
	choices := []string{
		insertChild, insertChild, update, update, update, remove, remove,
		fmt.Sprintf("INSERT INTO customers (id, email, mark) VALUES (%s, %s, @mark)", fresh("customers"), email),
		fmt.Sprintf("UPDATE customers SET email = %s, mark = @mark WHERE id = %s", email, old("customers")),
		fmt.Sprintf("UPDATE %s SET id = %s, mark = @mark WHERE id = %s", table, fresh(table), old(table)),
		fmt.Sprintf("UPDATE %s SET %s = %s, mark = @mark WHERE id = %s", k[0], k[1], old(k[2]), old(k[0])),
		fmt.Sprintf("UPDATE items SET serial = %d, mark = @mark WHERE id = %s", f.base+30000+number(), old("items")),
		"INSERT INTO posts (mark) VALUES (@mark)",
		"INSERT INTO tags SELECT @mark, id, mark FROM posts ORDER BY id DESC LIMIT 1",
	}
	for _, optional := range [][2]string{
		{"unchecked", "SET foreign_key_checks = 0; " + insertChild},
		{"sequence", pick(r, "INSERT INTO invoices VALUES (@mark, NEXTVAL(numbers))", "SET @n = NEXTVAL(numbers); INSERT INTO invoices VALUES (@mark, @n)")},
		{"period", fmt.Sprintf("INSERT INTO bookings VALUES (@mark, %d, '2026-01-%d', '2026-01-%d')", f.base+40000+r.IntN(6), 1+r.IntN(15), 10+r.IntN(15))},
	} {
		if f.features[optional[0]] {
			choices = append(choices, optional[1])
		}
	}
	return pick(r, choices...)
}

// dump returns the queries for all rows.
func (f *forkSchema) dump() (queries string) {
	for table, columns := range forkColumns {
		queries += fmt.Sprintf("SELECT '%s.%s', %s FROM %[1]s.%[2]s t;\n", f.name, table, strings.Replace(columns, "*", "t.*", 1))
	}
	return queries
}

// violations returns the queries for everything that must not exist after a replay.
func (f *forkSchema) violations() string {
	queries := "USE " + f.name + `; SET @next = NEXTVAL(numbers);
SELECT 'attached to another post', t.mark FROM tags t LEFT JOIN posts p ON p.id = post WHERE NOT p.mark <=> post_mark;
SELECT 'a number is used twice', MAX(mark) FROM invoices GROUP BY number HAVING COUNT(*) > 1 OR number >= @next;
SELECT 'recorded and not applied', mark FROM migrations
  WHERE BINARY mark NOT IN (SELECT column_name FROM information_schema.columns WHERE table_schema = DATABASE());
`
	for _, k := range forkReferences {
		queries += fmt.Sprintf("SELECT 'dangling', DATABASE(), c.* FROM %s c WHERE %s NOT IN (SELECT id FROM %s);\n", k[0], k[1], k[2])
	}
	return queries
}
