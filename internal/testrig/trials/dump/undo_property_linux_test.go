//go:build trials

package dump

import (
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/realserver"
)

var undoDraws = flag.Int("undos", 6, "how many mistakes TestUndoAccountsForEveryRow draws")

// An undoDraw is a parent p and a child c, a mistake, and later writes. Each row has a tag that no statement changes.
type undoDraw struct {
	*liveTrial
	*rand.Rand
	history []string // for the message of a failure
}

// taggedRows has the values of the rows, by their tags.
type taggedRows map[string]string

func (r taggedRows) differences(other taggedRows) (tags []string) {
	both := maps.Clone(r)
	maps.Copy(both, other)
	return slices.DeleteFunc(slices.Sorted(maps.Keys(both)), func(tag string) bool { return r[tag] == other[tag] })
}

// A laterStatement has run on live, and then on control.
type laterStatement struct {
	template, start string
	written         []string // tags, in either database
}

func (d *undoDraw) oneOf(choices ...string) string { return choices[d.IntN(len(choices))] }

// fill replaces each # by a digit from 1 to 6.
func (d *undoDraw) fill(template string) string {
	for strings.Contains(template, "#") {
		template = strings.Replace(template, "#", fmt.Sprint(1+d.IntN(6)), 1)
	}
	return template
}

func (d *undoDraw) schema() string {
	const refers = ", FOREIGN KEY (x) REFERENCES p (id)"
	keys := d.oneOf(", PRIMARY KEY (id)", ", PRIMARY KEY (id)", ", PRIMARY KEY (x, id)", "")
	actions := []string{"", refers, refers + " ON DELETE CASCADE", refers + " ON DELETE CASCADE ON UPDATE CASCADE"}
	if !strings.Contains(keys, "x") {
		actions = append(actions, refers+" ON DELETE SET NULL ON UPDATE SET NULL")
	}

	columns := "tag INT, id INT, x INT, n " + d.oneOf("INT", "VARCHAR(9)", "DECIMAL(5, 2)", "FLOAT")
	return fmt.Sprintf("CREATE TABLE p (%s, PRIMARY KEY (id)%s); CREATE TABLE c (%[1]s%[3]s);\n", columns, d.oneOf("", ", UNIQUE (x)"), keys+d.oneOf(actions...)) +
		d.fill("INSERT INTO p VALUES (11, 1, 1, #), (12, 2, 2, #), (13, 3, 3, #), (14, 4, 4, NULL);\n"+
			"INSERT INTO c VALUES (21, 1, 1, #), (22, 2, 1, #), (23, 3, 2, #), (24, 4, 3, NULL)")
}

func (d *undoDraw) mistake() string {
	table, where := d.oneOf("p", "c"), d.oneOf("", " WHERE id <= #", " WHERE n <> #")
	return d.fill(d.oneOf(
		"UPDATE "+table+" SET n = n + 1"+where, "UPDATE "+table+" SET n = #"+where, "UPDATE p SET x = x + 10, n = #"+where, "UPDATE c SET x = #"+where,
		"UPDATE "+table+" SET id = id + 10"+where, "UPDATE "+table+" SET id = id - 1"+where+" ORDER BY id",
		"DELETE FROM "+table+where, "DELETE FROM c; DELETE FROM p"+where, "TRUNCATE c",
		"INSERT INTO p VALUES (15, 5, 5, #), (16, 6, 6, #); INSERT INTO c VALUES (25, 5, 5, #), (26, 6, 6, #)"))
}

func (d *undoDraw) laterTemplate(number int) string {
	table := d.oneOf("p", "c")
	where := map[string]string{"p": " WHERE tag = 1#", "c": " WHERE tag = 2#"}[table]
	return d.oneOf("UPDATE "+table+" SET n = n - 1"+where, "UPDATE "+table+" SET n = #"+where, "UPDATE "+table+" SET x = #"+where,
		"UPDATE "+table+" SET id = id + 20"+where, "DELETE FROM "+table+where, fmt.Sprintf("INSERT INTO %s VALUES (%d, #, #, #)", table, 100+number))
}

func (d *undoDraw) tagged(database string) taggedRows {
	const query = "SELECT tag, CONCAT_WS(' ', id, QUOTE(x), QUOTE(n)) FROM "
	rows := taggedRows{}
	for _, row := range d.source.pairs(d.T, query+database+".p UNION ALL "+query+database+".c") {
		require.NotContains(d, rows, row[0], "a row exists twice")
		rows[row[0]] = row[1]
	}
	return rows
}

// try runs statements as one transaction. It returns where that starts in the log, "" if the server has rejected it or logged nothing.
func (d *undoDraw) try(database, statements string) (start string) {
	p := d.source.position(d.T)
	d.hold("USE "+database, fmt.Sprint("SET sql_log_bin = ", database == "live"), "BEGIN")
	for statement := range strings.SplitSeq(statements, "; ") {
		if _, err := d.session.ExecContext(d.Context(), statement); err != nil {
			d.hold("ROLLBACK")
			return ""
		}
	}
	if d.hold("COMMIT"); p == d.source.position(d.T) {
		return ""
	}

	m := firstTransaction.FindStringSubmatch(d.sql(fmt.Sprintf("SHOW BINLOG EVENTS IN '%s' FROM %d", p.file, p.offset)))
	if m == nil {
		return ""
	}
	d.history = append(d.history, statements)
	return p.file + ":" + m[1]
}

// writeLater keeps from control what the log does not have, as under ROW a statement that has changed nothing.
func (d *undoDraw) writeLater() (later []laterStatement) {
	for i := range d.IntN(9) {
		template := d.laterTemplate(i)
		statement, live, control := d.fill(template), d.tagged("live"), d.tagged("control")
		if start := d.try("live", statement); start != "" {
			d.try("control", statement)
			later = append(later, laterStatement{template, start, append(live.differences(d.tagged("live")), control.differences(d.tagged("control"))...)})
		}
	}
	return later
}

// writtenByNamed returns the tags that the statements in the summary have written. It names each shape by its first position.
func (d *undoDraw) writtenByNamed(later []laterStatement) (tags []string) {
	var manifest struct {
		Staged struct {
			Later struct{ Writes []struct{ First string } }
		}
	}
	text, err := os.ReadFile(filepath.Join(d.dir, "undo", "MANIFEST.json"))
	require.NoError(d, err)
	require.NoError(d, json.Unmarshal(text, &manifest))

	isNamed := map[string]bool{}
	for _, s := range later {
		if isNamed[s.template] || slices.Contains(manifest.Staged.Later.Writes, struct{ First string }{s.start}) {
			isNamed[s.template] = true
			tags = append(tags, s.written...)
		}
	}
	return tags
}

func (d *undoDraw) listed(output string) (tags []string) {
	for _, m := range withheldTable.FindAllStringSubmatch(output, -1) {
		tags = append(tags, strings.Fields(d.sql("SELECT tag FROM "+m[2]))...)
	}
	return tags
}

// check returns the outcome.
func (d *undoDraw) check(format string, isPhysical bool) string {
	d.history = []string{d.schema()}
	if d.open(d.history[0]); isPhysical {
		d.shell(`rm backup/live.sql; mariadb-backup --no-defaults --backup --user=root --socket="$1" --datadir=source --target-dir=backup/full`, d.source.socket)
	}
	d.hold("SET binlog_format = " + format)
	start := ""
	for maps.Equal(d.tagged("live"), d.tagged("control")) {
		start = d.try("live", d.mistake())
	}
	afterMistake := d.tagged("live")
	later := d.writeLater()
	d.archive()

	sql, screen := d.undo(start, start)
	before, control := d.tagged("live"), d.tagged("control")
	output, err := d.client(sql)
	d.history = append(d.history, screen, output)
	after := d.tagged("live")
	if len(later) == 0 {
		require.Equal(d, control, after, "nothing conflicts")
	}
	if err != nil {
		require.Equal(d, before, after)
		require.Regexp(d, "nothing was changed: live.c has no primary key", output)
		return "refused"
	}

	for tag := range before {
		if control[tag] != "" || afterMistake[tag] == "" {
			assert.Contains(d, after, tag, "only a row that the mistake has inserted may go")
		}
	}
	for tag := range afterMistake {
		assert.False(d, before[tag] == "" && after[tag] != "", "the row %s was deleted later, and is back", tag)
	}

	// A later insert stays, even if control has rejected it.
	wrong := slices.DeleteFunc(after.differences(control), func(tag string) bool { return len(tag) == 3 && control[tag] == "" })
	listed := d.listed(output)
	assert.True(d, !d.isPartial || len(listed) > 0, "status 1, and nothing is withheld")
	assert.Subset(d, slices.Concat([]string{}, listed, d.writtenByNamed(later)), wrong, "live %v, control %v", after, control)
	switch {
	case len(wrong) == 0:
		return equal
	case slices.ContainsFunc(wrong, func(tag string) bool { return !slices.Contains(listed, tag) }):
		return "named"
	}
	return "listed"
}

// Each row equals that of a database without the mistake, or the load lists it, or a later statement that the summary names has written it.
func TestUndoAccountsForEveryRow(t *testing.T) {
	t.Parallel()
	shared := newLiveTrial(t)
	canBackUp := *mySQLDir == "" && realserver.Available(t).CanBackUp()
	outcomes := map[string]int{}
	for i := range *undoDraws {
		t.Run(fmt.Sprint(i), func(t *testing.T) {
			d := &undoDraw{liveTrial: shared.in(t), Rand: rand.New(rand.NewPCG(*seed, uint64(i)))}
			defer func() {
				if t.Failed() {
					t.Log(strings.Join(d.history, "\n"))
				}
			}()
			outcomes[d.check([]string{"ROW", "MIXED"}[i%2], i%3 == 2 && canBackUp)]++
		})
	}
	t.Log(outcomes)
}
