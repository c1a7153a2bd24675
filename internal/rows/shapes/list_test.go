package shapes

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// add takes a statement, or "ROWS COUNT" for a delete from d.t without its text.
func add(r *Reader, text string) {
	var count int
	if n, _ := fmt.Sscanf(text, "ROWS %d", &count); n == 0 {
		r.Add(new(rowlog.NewStatement(text, 0, 1)), nil)
		return
	}

	const id = "\x01\x00\x00\x00\x00\x00\x01\x00"
	m, err := rowlog.ParseTableMap(&binlog.Event{Type: binlog.TableMapType, Body: []byte(id + "\x01d\x00\x01t\x00\x01\x01\x00\x00")})
	if err == nil {
		r.Add(&binlog.Event{Type: 25, Body: []byte(id + "\x01\xff" + strings.Repeat("\x00\x07", count))}, m)
	}
}

func list(filter Filter, inOrder bool, transactions ...string) (lines []string) {
	r := NewReader(nil)
	l := NewList(filter, inOrder, func(line string) { lines = append(lines, line) })
	for i, text := range transactions {
		for statement := range strings.SplitSeq(text, "; ") {
			add(r, statement)
		}
		l.Add(&Transaction{Bound: fmt.Sprint(i), Label: fmt.Sprint("at ", i), Time: time.Unix(int64(i), 0), Statements: r.Take()})
	}
	l.Finish()
	return lines
}

func busyLog() (transactions []string) {
	for i := range 20 {
		transactions = append(transactions, fmt.Sprintf("INSERT INTO t VALUES (%d, 'secret'); UPDATE n SET a = a + 1 WHERE id = %[1]d", i), "ROWS 1")
		if i%4 == 0 {
			transactions = append(transactions, "ROWS 200")
		}
	}
	return append(transactions, "UPDATE t SET a = 0 WHERE b = 1", "ROWS 1")
}

func TestRareAndLargeShapesComeFirst(t *testing.T) {
	lines := list(Filter{}, false, busyLog()...)
	require.Len(t, lines, 6)
	assert.Regexp(t, `^--shape \w+ --min-rows 100 --from 2 --to 38  5 times.*1000 deleted.*LARGE DELETE$`, lines[1])
	assert.Regexp(t, `^at 45 .*UPDATE t SET a = \? WHERE b = \?$`, lines[2])
	assert.Regexp(t, `--from 1 --to 46  21 times`, lines[5])
	assert.NotContains(t, strings.Join(lines, "\n"), "secret")
}

func TestAShapeSelectsItsTransactions(t *testing.T) {
	large := strings.Fields(list(Filter{}, false, busyLog()...)[1])[1]
	assert.Len(t, list(Filter{IDs: []string{large}}, false, busyLog()...), 26)
	assert.Len(t, list(Filter{IDs: []string{large}, MinRows: 100}, false, busyLog()...), 5)
	assert.Len(t, list(Filter{}, true, busyLog()...), 47)
}

func TestAnImportIsApartFromTheInsertsOfItsShape(t *testing.T) {
	transactions := append(busyLog(), "INSERT INTO t VALUES (1, 'a')"+strings.Repeat(", (1, 'a')", 150))
	assert.Regexp(t, `^at 47 .*INSERT INTO t`, list(Filter{}, false, transactions...)[1])
}

func TestAShortListKeepsItsOrder(t *testing.T) {
	lines := list(Filter{}, false, "ROWS 1", "BEGIN; INSERT INTO t VALUES (1); DELETE FROM t; COMMIT")
	require.Len(t, lines, 2)
	assert.Regexp(t, `^at 1 .*DELETE FROM t  <== DELETE ALL$`, lines[1])
}

func TestStagingIsNotListed(t *testing.T) {
	const stage = "lastwrite_0123abcd_1"
	assert.Empty(t, list(Filter{}, false, "CREATE DATABASE "+stage, "DELETE FROM "+stage+".t", "DROP TABLE "+stage+".t", "DROP DATABASE IF EXISTS "+stage))
	assert.Len(t, list(Filter{}, false, "DROP TABLE "+stage+".t, d.t", "RENAME TABLE "+stage+".t TO d.t", "DROP DATABASE lastwrite_notes"), 3)
}
