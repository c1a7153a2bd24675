//go:build trials

package backups

import (
	"encoding/json"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/kit/lists"
)

var (
	undos      = flag.Int("undos", 0, "number of mistakes that are undone from binary logs")
	undoServer = flag.String("undo-server", "mariadbd", "the program of their server: mariadbd, or the path of a mysqld")
)

// The tables of the application. Each has the columns id, price and note.
var undoTables = map[string]string{
	"plain":    "(id INT PRIMARY KEY AUTO_INCREMENT, price INT, note VARCHAR(50), body TEXT, made DATETIME(3) DEFAULT '2026-03-01 10:00:00.123')",
	"child":    "(id INT PRIMARY KEY, price INT, note VARCHAR(50), owner INT DEFAULT 1, FOREIGN KEY (owner) REFERENCES owners (id))",
	"watched":  "(id INT PRIMARY KEY, price INT, note VARCHAR(50) CHARACTER SET latin1)",
	"computed": "(id INT PRIMARY KEY, price INT, note VARCHAR(50), gross DECIMAL(12, 2) AS (price * 1.19) VIRTUAL)",
	"keyless":  "(id INT, price INT, note VARCHAR(50))",
}

// An undoRound has the application twice. The mistake never happens to the control, and its writes are not logged.
type undoRound struct {
	*plainServer
	t             *testing.T
	random        *rand.Rand
	live, control string
}

func (r *undoRound) exec(database, statement string) {
	_, err := r.db.ExecContext(r.t.Context(), fmt.Sprintf("SET sql_log_bin = %t; USE %s; %s", database == r.live, database, statement))
	require.NoError(r.t, err, statement)
}

func (r *undoRound) both(format string, args ...any) {
	r.exec(r.live, fmt.Sprintf(format, args...))
	r.exec(r.control, fmt.Sprintf(format, args...))
}

func (r *undoRound) rows(database, columns, table string) []string {
	lines, err := column(r.db, fmt.Sprintf("SELECT %s FROM %s.%s ORDER BY id", columns, database, table))
	require.NoError(r.t, err)
	return lines
}

// TestUndoFromLogs makes a mistake, writes on, and reverses the mistake on the running server. The result must be that of the control.
func TestUndoFromLogs(t *testing.T) {
	if *undos == 0 {
		t.Skip("a long trial that runs only with -undos: see docs/dev/trials-backups.md")
	}
	t.Logf("seed %d", *seed)
	server := startPlainServer(t, *undoServer)
	defer keepIfFailed(t, server.dir)
	for number := range *undos {
		random := rand.New(rand.NewPCG(*seed, uint64(number)))
		table := pick(random, "plain", "child", "watched", "computed", "keyless")
		mistake := pick(random, "UPDATE %s SET price = 0", "UPDATE %s SET price = price * 2 WHERE id > 5", "DELETE FROM %s WHERE id > 20")
		input := pick(random, "data", "data", "files", "compressed")
		t.Run(fmt.Sprintf("%02d %s from %s", number, fmt.Sprintf(mistake, table), input), func(t *testing.T) {
			r := &undoRound{plainServer: server, t: t, random: random, live: fmt.Sprint("live", number), control: fmt.Sprint("control", number)}
			r.create(table)
			r.exec(r.live, fmt.Sprintf(mistake, table))
			r.writeOn(table)
			r.undoAndCompare(table, input)
		})
	}
}

func (r *undoRound) create(table string) {
	_, err := r.db.ExecContext(r.t.Context(), "CREATE DATABASE "+r.live+"; CREATE DATABASE "+r.control)
	require.NoError(r.t, err)
	r.both("CREATE TABLE owners (id INT PRIMARY KEY); INSERT INTO owners VALUES (1); CREATE TABLE audit (id INT); CREATE TABLE %s %s", table, undoTables[table])
	var values []string
	for id := 1; id <= 40; id++ {
		values = append(values, fmt.Sprintf("(%d, %d, 'café %d')", id, 1+r.random.IntN(1000), id))
	}
	r.both("INSERT INTO %s (id, price, note) VALUES %s", table, strings.Join(values, ", "))
	if table == "watched" {
		r.both("CREATE TRIGGER counts AFTER INSERT ON watched FOR EACH ROW INSERT INTO audit VALUES (NEW.id)")
	}
	if r.client != "mariadb" && r.random.IntN(4) > 0 { // otherwise the table is so new that its file may lack its definition
		r.exec(r.control, "FLUSH TABLES "+r.live+"."+table+", "+r.live+".owners FOR EXPORT; UNLOCK TABLES")
	}
}

// writeOn changes only rows that no mistake deletes, so that both copies get the same writes.
func (r *undoRound) writeOn(table string) {
	for i := range r.random.IntN(8) {
		switch r.random.IntN(6) {
		case 0:
			r.both("UPDATE %s SET price = %d WHERE id = %d", table, 5000+i, 1+r.random.IntN(20))
		case 1:
			r.both("UPDATE %s SET note = 'later' WHERE id = %d", table, 1+r.random.IntN(20))
		case 2:
			r.both("DELETE FROM %s WHERE id = %d", table, 1+r.random.IntN(20))
		case 3:
			r.exec(r.live, "FLUSH LOCAL BINARY LOGS")
		default:
			r.both("INSERT INTO %s (id, price, note) VALUES (%d, 7, 'new')", table, 100+i)
		}
	}
}

var listedMistake = regexp.MustCompile(`(?m)^--until (\S+) .* \d\d (updated|deleted)`)

func (r *undoRound) undoAndCompare(table, input string) {
	t := r.t
	paths := []string{r.path("data")}
	switch input {
	case "files":
		paths, _ = filepath.Glob(r.path("data/bin.*[0-9]"))
	case "compressed":
		paths = []string{t.TempDir()}
		mustShell(t, `cp "$1"/bin.*[0-9] "$2" && gzip -1 "$2"/*`, r.path("data"), paths[0])
	}
	status, list := lastwrite(slices.Concat([]string{"transactions", "--table", r.live + "." + table}, paths)...)
	require.Zero(t, status, list)
	require.Contains(t, list, "lastwrite undo ")
	position := listedMistake.FindStringSubmatch(list)[1]

	out := filepath.Join(t.TempDir(), "undo")
	status, page := lastwrite(slices.Concat([]string{"undo", "--from", position, "--to", position, "--out", out}, paths)...)
	require.LessOrEqual(t, status, 1, page)
	var summary struct {
		Withheld int `json:"withheld_rows"`
	}
	manifest, err := os.ReadFile(filepath.Join(out, "MANIFEST.json"))
	require.NoError(t, err)
	require.NoError(t, json.Unmarshal(manifest, &summary))

	before := r.rows(r.live, "*", table)
	output, err := shell(t, `"$1" --no-defaults -uroot -S "$2" < "$3"`, r.client, r.path("s"), filepath.Join(out, "undo.sql"))
	if input == "data" && strings.Contains(output, "outdated definition") { // as the message advises
		require.Equal(t, before, r.rows(r.live, "*", table))
		t.Log("outdated definition")
		r.undoAndCompare(table, "files")
		return
	}
	if status == 0 {
		require.NoError(t, err, output)
	} else {
		require.Contains(t, output, "the load has reached its end but is incomplete")
	}

	require.Equal(t, r.rows(r.control, "id, note", table), r.rows(r.live, "id, note", table), "a later write is lost, or a row is missing:\n%s", page)
	require.Equal(t, r.rows(r.control, "id", "audit"), r.rows(r.live, "id", "audit"), "a trigger has fired")
	want := r.rows(r.control, "*", table)
	differing := lists.Where(r.rows(r.live, "*", table), func(row string) bool { return !slices.Contains(want, row) })
	require.LessOrEqual(t, len(differing), summary.Withheld, "%q\n%s", differing, page)
	if input == "data" && r.client == "mariadb" && table != "keyless" {
		require.Empty(t, differing, "a known key lets each column be reversed by itself")
	}
	for _, row := range differing {
		require.Contains(t, row, "later", "only a row whose other column was changed may keep the mistake:\n%s", page)
	}
	t.Logf("status %d, %d withheld, %d differ", status, summary.Withheld, len(differing))
}
