//go:build trials

package backups

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"
)

const (
	nightsOfSite = 60
	nightsOfLife = nightsOfSite + 15 // leaves room for a later fault of a weekly job, also after a holiday
)

// An application is the drawn script of one site. Night N precedes day N, and day 0 is a Monday.
type application struct {
	random *rand.Rand
	start  time.Time

	restsOnWeekends  bool
	holiday          int // the first day of a week without writes
	hasMonthlyTables bool
	queue, staging   string

	setup     []string
	days      [nightsOfLife][]string // statements
	databases [nightsOfLife][]string // in each night
	removals  []removal

	today     int
	features  []*feature
	unused    []string // names for new tables
	extras    []string // "KIND name" of the objects that a release may drop
	month     time.Time
	project   string           // a short-lived database
	leftovers map[int][]string // the tables to drop on a day
}

// A removal is an intended drop or purge.
type removal struct {
	day  int
	name string
}

// A feature is a table of shop that releases change.
type feature struct {
	name    string
	former  []string // its earlier names
	columns []string // those that releases have added
	perDay  int
}

// The names of people have characters that only utf8mb4 holds, and tokens and scans are binary.
const applicationSchema = `CREATE DATABASE blog CHARACTER SET utf8mb4; USE blog;
CREATE TABLE posts (id INT PRIMARY KEY AUTO_INCREMENT, title VARCHAR(80), body TEXT);
INSERT INTO posts (title, body) SELECT CONCAT('Post ', seq), REPEAT(MD5(seq), 3) FROM seq_1_to_25;

CREATE DATABASE crm CHARACTER SET utf8mb4; USE crm;
CREATE TABLE contacts (id INT PRIMARY KEY AUTO_INCREMENT, name VARCHAR(80), last_call DATETIME);
CREATE TABLE calls (id INT PRIMARY KEY AUTO_INCREMENT, contact INT NOT NULL, note TEXT, FOREIGN KEY (contact) REFERENCES contacts (id));
INSERT INTO contacts (name) SELECT CONCAT('Søren ', seq) FROM seq_1_to_120;
INSERT INTO calls (contact, note) SELECT seq, LEFT(MD5(seq), 12) FROM seq_1_to_90;
CREATE TRIGGER call_made AFTER INSERT ON calls FOR EACH ROW UPDATE contacts SET last_call = NOW() WHERE id = NEW.contact;
CREATE VIEW never_called AS SELECT id, name FROM contacts WHERE last_call IS NULL;

CREATE DATABASE shop CHARACTER SET utf8mb4; USE shop;
CREATE TABLE countries (id INT PRIMARY KEY, name VARCHAR(40));
CREATE TABLE customers (id INT PRIMARY KEY AUTO_INCREMENT, name VARCHAR(80), token BINARY(16));
CREATE TABLE products (id INT PRIMARY KEY, title VARCHAR(80), price DECIMAL(8,2));
CREATE TABLE orders (id INT PRIMARY KEY AUTO_INCREMENT, customer INT NOT NULL, state VARCHAR(10), placed DATETIME,
	FOREIGN KEY (customer) REFERENCES customers (id));
CREATE TABLE order_lines (id INT PRIMARY KEY AUTO_INCREMENT, order_id INT NOT NULL, product INT NOT NULL,
	FOREIGN KEY (order_id) REFERENCES orders (id) ON DELETE CASCADE, FOREIGN KEY (product) REFERENCES products (id));
CREATE TABLE payments (id INT PRIMARY KEY AUTO_INCREMENT, amount DECIMAL(8,2), scan BLOB);
CREATE TABLE order_history (id INT PRIMARY KEY AUTO_INCREMENT, order_id INT, state VARCHAR(10), changed DATETIME);
CREATE TABLE logins (id INT PRIMARY KEY AUTO_INCREMENT, customer INT, seen DATETIME);
CREATE TABLE baskets (id INT PRIMARY KEY AUTO_INCREMENT, customer INT);
INSERT INTO countries SELECT seq, LEFT(MD5(seq), 10) FROM seq_1_to_40;
INSERT INTO customers (name, token) SELECT CONCAT('Zoë ', seq, IF(seq % 25, '', ' 🌻')), UNHEX(MD5(seq)) FROM seq_1_to_150;
INSERT INTO products SELECT seq, CONCAT('Article ', seq), seq * 1.5 FROM seq_1_to_60;
INSERT INTO orders (customer, state, placed) SELECT 1 + seq % 150, 'sent', NOW() - INTERVAL seq DAY FROM seq_1_to_300;
INSERT INTO order_lines (order_id, product) SELECT id, 1 + id % 60 FROM orders;
INSERT INTO payments (amount, scan) SELECT seq, UNHEX(SHA1(seq)) FROM seq_1_to_80;
INSERT INTO order_history (order_id, state, changed) SELECT id, state, placed FROM orders;
INSERT INTO logins (customer, seen) SELECT seq % 150, NOW() - INTERVAL seq % 14 DAY FROM seq_1_to_250;
CREATE TRIGGER order_changed AFTER UPDATE ON orders FOR EACH ROW
	INSERT INTO order_history (order_id, state, changed) VALUES (NEW.id, NEW.state, NOW());
CREATE TRIGGER price_floor BEFORE UPDATE ON products FOR EACH ROW SET NEW.price = GREATEST(NEW.price, 1);
CREATE VIEW open_orders AS SELECT id, customer FROM orders WHERE state = 'new';
CREATE VIEW cheap_products AS SELECT id, title FROM products WHERE price < 10;
CREATE FUNCTION gross(net DECIMAL(8,2)) RETURNS DECIMAL(8,2) DETERMINISTIC RETURN net * 1.19;
CREATE PROCEDURE send_orders() UPDATE orders SET state = 'sent' WHERE state = 'new';
CREATE PROCEDURE count_orders() SELECT COUNT(*) FROM orders;
CREATE EVENT forget_logins ON SCHEDULE EVERY 1 DAY DO DELETE FROM logins WHERE seen < NOW() - INTERVAL 14 DAY`

func drawApplication(random *rand.Rand, start time.Time) *application {
	a := &application{
		random: random, start: start, holiday: nightsOfLife, leftovers: map[int][]string{},
		restsOnWeekends:  random.IntN(2) == 0,
		hasMonthlyTables: random.IntN(3) == 0,
		queue:            oneOf(random, "outgoing_mail", "webhooks", "print_orders", "notifications"),
		staging:          oneOf(random, "supplier_prices", "bank_lines", "stock_feed"),
		extras:           []string{"VIEW cheap_products", "TRIGGER price_floor", "PROCEDURE count_orders"},
		unused: strings.Fields(`coupons reviews wishlists shipments returns suppliers invoices tags banners vouchers ratings bundles refunds carriers
			surveys referrals brands stores pickups rebates labels parcels quotes reminders contracts licences regions tariffs badges gifts`),
	}
	if random.IntN(2) == 0 {
		a.holiday = 7 * (2 + random.IntN(6))
	}

	a.install()
	for a.today = range nightsOfLife {
		a.databases[a.today] = []string{"blog", "crm", "shop"}
		if a.project != "" {
			a.databases[a.today] = append(a.databases[a.today], a.project)
		}
		if a.worksOn(a.today) {
			a.liveADay()
		}
	}
	return a
}

// at returns a time of day after the first day.
func (a *application) at(day, hour int) time.Time {
	return time.Date(a.start.Year(), a.start.Month(), a.start.Day()+day, hour, 0, 0, 0, a.start.Location())
}

func isWorkingDay(day int) bool { return day%7 < 5 }

func (a *application) worksOn(day int) bool {
	isHoliday := day >= a.holiday && day < a.holiday+7
	return !isHoliday && (isWorkingDay(day) || !a.restsOnWeekends)
}

// worksBetween reports whether the data of two nights differ.
func (a *application) worksBetween(earlier, later int) bool {
	for day := earlier; day < later; day++ {
		if a.worksOn(day) {
			return true
		}
	}
	return false
}

func (a *application) do(format string, args ...any) {
	a.days[a.today] = append(a.days[a.today], fmt.Sprintf(format, args...))
}

func (a *application) remove(name, format string, args ...any) {
	a.removals = append(a.removals, removal{a.today, name})
	a.do(format, args...)
}

// install draws the setup, which precedes the first night.
func (a *application) install() {
	a.do("%s", applicationSchema)
	a.do("CREATE TABLE %s (id INT PRIMARY KEY AUTO_INCREMENT, payload VARCHAR(40))", a.queue)
	a.do("CREATE TABLE %s (id INT PRIMARY KEY, amount DECIMAL(8,2))", a.staging)
	for range 4 {
		a.fill(a.addFeature(), oneOf(a.random, 0, 12, 60, 200))
	}

	a.month = a.start.AddDate(0, 0, 1-a.start.Day())
	for age := 0; a.hasMonthlyTables && age < 3; age++ {
		a.addMonth(a.month.AddDate(0, -age, 0))
		a.do("INSERT INTO %s (page) SELECT seq FROM seq_1_to_200", monthlyTable(a.month.AddDate(0, -age, 0)))
	}
	a.setup, a.days[0] = a.days[0], nil
}

func (a *application) liveADay() {
	a.do("USE shop")
	a.rotateMonths()
	a.trade()
	a.passThrough()
	if isWorkingDay(a.today) {
		a.maintain()
	}

	a.do("USE crm; INSERT INTO contacts (name) VALUES ('Inès %d')", a.today)
	a.do("INSERT INTO calls (contact, note) SELECT 1 + (seq * %d) %% 120, 'called' FROM seq_1_to_%d", a.today, 1+a.random.IntN(5))
	if a.random.IntN(6) == 0 {
		a.do("INSERT INTO blog.posts (title, body) VALUES ('News %d', REPEAT('text ', 20))", a.today)
	}
	if a.project != "" {
		a.do("INSERT INTO %s.answers (choice) VALUES (%d)", a.project, a.today)
	}
}

// trade writes the rows that are meant to stay.
func (a *application) trade() {
	orders := 3 + a.random.IntN(10)
	a.do("CALL send_orders()")
	a.do("INSERT INTO customers (name, token) VALUES ('Jürgen %d%s', UNHEX(MD5('day %[1]d')))", a.today, oneOf(a.random, "", "", " 🚲"))
	a.do("INSERT INTO orders (customer, state, placed) SELECT 1 + (seq * %d) %% 150, 'new', NOW() FROM seq_1_to_%d", a.today, orders)
	a.do("INSERT INTO order_lines (order_id, product) SELECT id, 1 + id %% 60 FROM open_orders")
	a.do("INSERT INTO payments (amount, scan) SELECT gross(seq), UNHEX(SHA1(seq + %d)) FROM seq_1_to_%d", 100*a.today, 1+orders/3)
	if a.random.IntN(4) == 0 {
		a.do("DELETE FROM orders WHERE state = 'new' ORDER BY id LIMIT 1")
	}

	for _, f := range a.features {
		a.fill(f, a.random.IntN(f.perDay+1))
	}
}

// passThrough writes the tables whose rows come and go.
func (a *application) passThrough() {
	a.do("INSERT INTO logins (customer, seen) SELECT seq, NOW() FROM seq_1_to_%d", 10+a.random.IntN(20))
	a.do("DELETE FROM logins WHERE seen < NOW() - INTERVAL 14 DAY")
	a.do("DELETE FROM baskets; INSERT INTO baskets (customer) SELECT seq FROM seq_1_to_%d", 15+a.random.IntN(60))

	// The queue is nearly empty at night, unless its worker has stalled.
	waiting := oneOf(a.random, 0, 0, 0, 1, 2, 5)
	if a.random.IntN(15) == 0 {
		waiting = 80 + a.random.IntN(200)
	}
	a.do("INSERT INTO %s (payload) SELECT LEFT(MD5(seq), 8) FROM seq_1_to_20; DELETE FROM %[1]s", a.queue)
	if waiting > 0 {
		a.do("INSERT INTO %s (payload) SELECT LEFT(MD5(seq), 8) FROM seq_1_to_%d", a.queue, waiting)
	}

	// A file arrives on Tuesdays, and is booked on the next day.
	switch a.today % 7 {
	case 1:
		a.do("INSERT INTO %s SELECT seq, seq + %d FROM seq_1_to_%d", a.staging, a.today, 100+a.random.IntN(150))
	case 2:
		a.do("UPDATE products p JOIN %s s USING (id) SET p.price = s.amount; TRUNCATE TABLE %[1]s", a.staging)
	}
}

func monthlyTable(month time.Time) string { return month.Format("visits_2006_01") }

func (a *application) addMonth(month time.Time) {
	a.do("CREATE TABLE %s (id INT PRIMARY KEY AUTO_INCREMENT, page INT)", monthlyTable(month))
}

// rotateMonths keeps the visits of three months.
func (a *application) rotateMonths() {
	if !a.hasMonthlyTables {
		return
	}

	if a.at(a.today, 12).Month() != a.month.Month() {
		a.month = a.month.AddDate(0, 1, 0)
		a.addMonth(a.month)
		expired := monthlyTable(a.month.AddDate(0, -3, 0))
		a.remove("shop."+expired, "DROP TABLE %s", expired)
	}
	a.do("INSERT INTO %s (page) SELECT seq FROM seq_1_to_%d", monthlyTable(a.month), 4+a.random.IntN(10))
}

func (a *application) fill(f *feature, rows int) {
	if rows > 0 {
		a.do("INSERT INTO %s (label, created) SELECT LEFT(MD5(CONCAT('%[1]s', seq, %d)), 10), NOW() FROM seq_1_to_%d", f.name, a.today, rows)
	}
}

// maintain does what people do. A year has about 100 migrations, three purges, and one or two short-lived databases.
func (a *application) maintain() {
	for day := range a.today + 1 {
		for _, table := range a.leftovers[day] {
			a.remove("shop."+table, "DROP TABLE %s", table)
		}
		delete(a.leftovers, day)
	}

	if a.today%7 == 3 {
		for range 1 + a.random.IntN(3) {
			a.migrate()
		}
	}
	if a.random.IntN(85) == 0 {
		a.remove("shop.order_history", "DELETE FROM order_history WHERE changed < NOW() - INTERVAL 10 DAY")
	}

	switch {
	case a.project == "" && a.random.IntN(120) == 0:
		a.project = "survey_" + a.newName()
		a.do("CREATE DATABASE %s CHARACTER SET utf8mb4; CREATE TABLE %[1]s.answers (id INT PRIMARY KEY AUTO_INCREMENT, choice INT)", a.project)
	case a.project != "" && a.random.IntN(20) == 0:
		a.remove(a.project, "DROP DATABASE %s", a.project)
		a.project = ""
	}
}

// migrate draws one step of a release. Most steps add something.
func (a *application) migrate() {
	f, column := oneOf(a.random, a.features...), fmt.Sprintf("field_%d_%d", a.today, len(a.days[a.today]))

	switch percent := a.random.IntN(100); {
	case percent < 20:
		a.addFeature()
	case percent < 35:
		a.do("ALTER TABLE %s ADD %s INT NOT NULL DEFAULT 0", oneOf(a.random, "customers", "orders", "payments"), column)
	case percent < 45:
		a.do("CREATE OR REPLACE VIEW open_orders AS SELECT id, customer, %d AS revision FROM orders WHERE state = 'new'", a.today)
	case percent < 55:
		a.changeOnline(f, column)
	case percent < 61:
		old := f.name
		f.name, f.former = a.newName(), append(f.former, old)
		a.do("RENAME TABLE %s TO %s", old, f.name)
	case percent < 66 && len(a.features) > 2:
		a.features = slices.DeleteFunc(a.features, func(other *feature) bool { return other == f })
		a.remove("shop."+f.name, "DROP TABLE %s", f.name)
		for _, name := range f.former {
			a.removals = append(a.removals, removal{a.today, "shop." + name})
		}
	case percent < 68 && len(a.extras) > 0:
		i := a.random.IntN(len(a.extras))
		kind, name, _ := strings.Cut(a.extras[i], " ")
		a.extras = slices.Delete(a.extras, i, i+1)
		a.remove("shop."+name, "DROP %s %s", kind, name)
	case percent < 78 && len(f.columns) > 0:
		a.do("ALTER TABLE %s RENAME COLUMN %s TO %s", f.name, f.columns[0], column)
		f.columns[0] = column
	case percent < 88 && len(f.columns) > 0:
		a.do("ALTER TABLE %s DROP COLUMN %s", f.name, f.columns[0])
		f.columns = f.columns[1:]
	default:
		a.do("ALTER TABLE %s ADD %s VARCHAR(20), ADD INDEX (%[2]s)", f.name, column)
		f.columns = append(f.columns, column)
	}
}

func (a *application) newName() string {
	i := a.random.IntN(len(a.unused))
	name := a.unused[i]
	a.unused = slices.Delete(a.unused, i, i+1)
	return name
}

func (a *application) addFeature() *feature {
	f := &feature{name: a.newName(), columns: []string{"remark"}, perDay: oneOf(a.random, 0, 1, 3, 8)}
	a.features = append(a.features, f)
	a.do("CREATE TABLE %s (id INT PRIMARY KEY AUTO_INCREMENT, label VARCHAR(40), created DATETIME, remark VARCHAR(40))", f.name)
	return f
}

// changeOnline swaps a table with a changed copy. pt-online-schema-change drops the old one at once, and gh-ost leaves that to people.
func (a *application) changeOnline(f *feature, column string) {
	old := fmt.Sprintf("_%s_%s_del", f.name, a.at(a.today, 12).Add(time.Duration(len(a.days[a.today]))*time.Second).Format("20060102150405"))
	copied := strings.Join(append([]string{"id", "label", "created"}, f.columns...), ", ")
	a.do("CREATE TABLE _%s_new LIKE %[1]s; ALTER TABLE _%[1]s_new ADD %s INT", f.name, column)
	a.do("INSERT INTO _%s_new (%s) SELECT %[2]s FROM %[1]s", f.name, copied)
	a.do("RENAME TABLE %s TO %s, _%[1]s_new TO %[1]s", f.name, old)
	f.columns = append(f.columns, column)

	if a.random.IntN(2) == 0 {
		a.do("DROP TABLE %s", old)
		return
	}
	day := a.today + 1 + a.random.IntN(6)
	a.leftovers[day] = append(a.leftovers[day], old)
}
