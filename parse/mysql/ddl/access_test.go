package ddl_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
)

// accesses has < and > around each database.
var accesses = []struct{ text, tables, calls, unrepeatable string }{
	{text: "INSERT LOW_PRIORITY IGNORE INTO <e>.t (a) VALUES (1.5, 'e.t', NOW()) ON DUPLICATE KEY UPDATE t.a = VALUES(a), b = 2", tables: "e.t"},
	{text: "UPDATE <`e`> . /* x */ t x, (u JOIN <e>.v USING (a)) SET <e>.t.a = x.b, c = <e>.f(g(1)) WHERE a IN (1, 2)", tables: "e.t d.u e.v", calls: "e.f d.g"},
	{text: "DELETE a FROM t a LEFT JOIN (SELECT 1, 2 FROM <e>.u, v GROUP BY a, b) w ON 1, <e>.x WHERE EXTRACT(DAY FROM a.b) = @e.t", tables: "d.t e.u d.v e.x"},
	{text: "DELETE FROM t USING t, <e>.u", tables: "d.t d.t e.u"},
	{text: "REPLACE t SELECT REPLACE(a, 'x', 'y') FROM DUAL UNION SELECT a FROM <e>.u FOR UPDATE", tables: "d.t e.u"},
	{text: "CREATE TRIGGER g AFTER UPDATE ON t FOR EACH ROW BEGIN SET NEW.a = 1; CALL <e>.p; SELECT a INTO b FROM <e>.u; END", tables: "e.u", calls: "e.p"},
	{text: "INSERT INTO t TABLE e.u", tables: "d.t", unrepeatable: "a qualified name that is not understood"},
	{text: "UPDATE t SET user = 1, version = @@version", tables: "d.t", unrepeatable: "a system variable"},
	{text: "INSERT INTO t VALUES (NEXT VALUE FOR s)", tables: "d.t", unrepeatable: "a sequence"},
	{text: "SET STATEMENT a = SUBSTR('x' FROM 1 FOR 1), b = 2 FOR /*M! SET STATEMENT c = 3 FOR */ UPDATE <e>.t SET a = (SELECT 1 FROM u)", tables: "e.t d.u"},
	{text: "CREATE PROCEDURE p() BEGIN DO 1; SET STATEMENT a = 1 FOR UPDATE <e>.t SET a = 1; END", tables: "e.t", calls: "d.p"},
	{text: "SET STATEMENT sql_mode = @@global.sql_mode FOR DELETE FROM t", tables: "d.t", unrepeatable: "a system variable"},
	{text: "UPDATE t SET statement = (SELECT 1 FROM u), b = NEXT VALUE FOR s", tables: "d.t d.u", unrepeatable: "a sequence"},
}

func TestParseAccess(t *testing.T) {
	names := func(places []ddl.Place) string {
		var all []string
		for _, p := range places {
			all = append(all, p.Name().String())
		}
		return strings.Join(all, " ")
	}
	for _, c := range accesses {
		text := strings.NewReplacer("<", "", ">", "").Replace(c.text)
		a := ddl.ParseAccess(text, "d")
		assert.Equal(t, []string{c.tables, c.calls, c.unrepeatable}, []string{names(a.Tables), names(a.Calls), a.Unrepeatable}, text)
		assert.Equal(t, strings.ReplaceAll(c.text, "<`e`>", "<e>"), a.Relocate(text, func(database string) string { return "<" + database + ">" }))
	}
}

func TestUnbound(t *testing.T) {
	create := "/*!50003 CREATE*/ /*!50017 DEFINER=`app`@`%`*/ /*!50003 TRIGGER e.g BEFORE DELETE ON e.t FOR EACH ROW DO 1 */"
	assert.Equal(t, "/*!50003 CREATE*/ /*!50017 */ /*!50003 TRIGGER g BEFORE DELETE ON u FOR EACH ROW DO 1 */", ddl.Unbound(create, "u"))
	assert.Equal(t, "DELETE", ddl.TriggerEvent(create))
}

func TestCounterColumn(t *testing.T) {
	for text, want := range map[string]string{
		"CREATE TABLE t (serial INT, ID INT AUTO_INCREMENT) AUTO_INCREMENT = 4": "id", "ALTER TABLE t ADD serial VARCHAR(20), AUTO_INCREMENT = 4": "",
		"ALTER TABLE t ADD COLUMN (a INT, b SERIAL)": "b", "ALTER TABLE t CHANGE a b INT SERIAL DEFAULT VALUE": "b",
	} {
		assert.Equal(t, want, ddl.CounterColumn(text), text)
	}
}

func FuzzAccess(f *testing.F) {
	for _, c := range accesses {
		f.Add(c.text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		a := ddl.ParseAccess(text, "d")
		assert.GreaterOrEqual(t, strings.Count(a.Relocate(text, func(string) string { return "\x01" }), "\x01"), len(a.Databases()))
		ddl.Unbound(text, "t")
		ddl.CounterColumn(text)
		ddl.HasVolatileDefault(text)
	})
}
