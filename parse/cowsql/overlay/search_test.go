package overlay

import (
	"bytes"
	"database/sql"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/parse/cowsql"
	"github.com/lastwrite/lastwrite/parse/cowsql/sqlite"
)

// A recorder runs statements with SQLite, and logs the pages that each changes as one entry.
type recorder struct {
	*testing.T
	file    string
	db      *sql.DB
	image   []byte
	content []byte // of all logged pages
	index   uint64
}

func newRecorder(t *testing.T) *recorder {
	r := &recorder{T: t, file: filepath.Join(t.TempDir(), "test.db")}
	var err error
	r.db, err = sql.Open("sqlite", r.file+"?_pragma=synchronous(0)")
	require.NoError(t, err)
	t.Cleanup(func() { r.db.Close() })
	r.run(`CREATE TABLE items (id INTEGER PRIMARY KEY AUTOINCREMENT, name TEXT); CREATE TABLE tags (name TEXT); CREATE INDEX by_name ON tags (name);
		CREATE TABLE parents (id INTEGER PRIMARY KEY); CREATE TABLE children (parent REFERENCES parents); INSERT INTO items (name) VALUES ('first')`)
	return r
}

func (r *recorder) run(statements ...string) Run {
	run := Run{Stretch: Stretch{First: r.index + 1, File: "segment", To: len(statements)}, Follows: true}
	for position, statement := range statements {
		_, err := r.db.Exec(statement)
		require.NoError(r, err)
		image, err := os.ReadFile(r.file)
		require.NoError(r, err)
		clear(image[24:28]) // in WAL mode, the change counter does not make each transaction write page 1
		clear(image[92:96])

		t := Transaction{Position: position}
		for number := uint64(1); pageOf(image, number) != nil; number++ {
			if page := pageOf(image, number); !bytes.Equal(page, pageOf(r.image, number)) {
				t.Pages = append(t.Pages, Page{Number: number, CRC: cowsql.CRC(0, page), Offset: int64(len(r.content))})
				r.content = append(r.content, page...)
			}
		}
		run.Transactions = append(run.Transactions, t)
		r.image = image
		r.index++
	}
	return run
}

func pageOf(image []byte, number uint64) []byte {
	if number > uint64(len(image)/pageSize) {
		return nil
	}
	return image[(number-1)*pageSize:][:pageSize]
}

func (r *recorder) items(count int) Run {
	return r.run(slices.Repeat([]string{"INSERT INTO items (name) VALUES ('item')"}, count)...)
}

func (r *recorder) snapshot() *Base {
	return &Base{Name: "snapshot", Image: sqlite.ImageOf(r.image), Index: r.index, HasIndex: true}
}

func (r *recorder) dump() *Base {
	return &Base{Name: "dump", Image: sqlite.ImageOf(r.image), PrecedesStart: true}
}

func (r *recorder) search(bases []*Base, runs ...Run) Result {
	for i := range runs {
		runs[i].Follows = i > 0 && runs[i-1].Last()+1 == runs[i].First
	}
	log := &Log{Runs: runs, Read: func(_ string, page Page, content []byte) error {
		copy(content, r.content[page.Offset:])
		return nil
	}}
	result, err := log.Search(bases)
	require.NoError(r, err)
	return result
}

func (r *recorder) rows(s *State, table string) int {
	return len(r.column(s, table, sqlite.RowID))
}

func TestGapIsNeverProven(t *testing.T) {
	r := newRecorder(t)
	snapshot := r.snapshot()
	before := r.items(3)
	r.items(2)
	result := r.search([]*Base{snapshot}, before, r.items(4))

	assert.Equal(t, 10, r.rows(result.Best, "items"))
	assert.False(t, result.Best.IsProven)
	assert.Equal(t, 4, r.rows(result.Proven, "items"))
}

func TestDumpIsLinkedOnlyByItsNextID(t *testing.T) {
	for missing, isProven := range map[int]bool{0: true, 1: false} {
		r := newRecorder(t)
		snapshot := r.snapshot()
		r.run("INSERT INTO parents VALUES (1)")
		dump := r.dump()
		r.items(missing)
		result := r.search([]*Base{snapshot, dump}, r.items(3))

		assert.Equal(t, 1, r.rows(result.Best, "parents"))
		assert.Equal(t, 4+missing, r.rows(result.Best, "items"))
		assert.Equal(t, isProven, result.Best.IsProven)
	}
}

func TestOlderEntriesAreNotLaidOverADump(t *testing.T) {
	r := newRecorder(t)
	older := r.run("INSERT INTO parents VALUES (1)", "INSERT INTO items (name) VALUES ('old')")
	r.run("INSERT INTO parents VALUES (2)", "INSERT INTO items (name) VALUES ('lost')")
	matching := r.items(3)
	dump := r.dump()
	result := r.search([]*Base{dump}, older, matching, r.items(2))

	assert.True(t, result.Best.IsProven)
	assert.Equal(t, 2, r.rows(result.Best, "parents"))
	assert.Equal(t, 8, r.rows(result.Best, "items"))
}

// A start has closed the last run under the indexes of a missing one. The snapshot with that run passes the check, and lacks a row.
func TestRenumberedRun(t *testing.T) {
	r := newRecorder(t)
	snapshot := r.snapshot()
	first := r.items(2)
	lost := r.run("INSERT INTO parents VALUES (1)", "INSERT INTO items (name) VALUES ('lost')")
	dump := r.dump()
	renumbered := r.items(3)
	renumbered.First = lost.First

	result := r.search([]*Base{snapshot, dump}, first, renumbered)
	assert.True(t, result.Best.IsProven)
	assert.Equal(t, 1, r.rows(result.Best, "parents"))

	dump.Image.Put(2, make([]byte, pageSize))
	dump.Image.Put(4, make([]byte, pageSize))
	assert.Equal(t, 3, r.rows(r.search([]*Base{snapshot, dump}, first, renumbered).Proven, "items"), "even a useless dump shows the gap")
}

func TestIndexesAreRebuilt(t *testing.T) {
	tag := func(name string) string {
		return fmt.Sprintf("INSERT INTO tags VALUES (printf('%%.200c', '%s'))", name)
	}
	r := newRecorder(t)
	r.run(slices.Concat(slices.Repeat([]string{tag("a")}, 50), slices.Repeat([]string{tag("z")}, 50))...)
	snapshot := r.snapshot()
	r.run(tag("a"))
	result := r.search([]*Base{snapshot}, r.run(tag("z")))

	assert.Equal(t, 102, r.rows(result.Best, "tags"))
	assert.True(t, result.Best.IsReindexed)
	assert.False(t, result.Best.IsProven)
}

func TestABaseWithoutAPlaceHidesNoLaterState(t *testing.T) {
	r := newRecorder(t)
	r.file = filepath.Join(t.TempDir(), "without-ids.db")
	require.NoError(t, r.db.Close())
	r.db, _ = sql.Open("sqlite", r.file)
	r.run("CREATE TABLE parents (id INTEGER PRIMARY KEY)")
	snapshot := r.snapshot()
	r.run("INSERT INTO parents VALUES (1)")

	result := r.search([]*Base{snapshot, {Name: "foreign", Image: snapshot.Image}}, r.run("INSERT INTO parents VALUES (2)"))
	assert.Equal(t, 2, r.rows(result.Best, "parents"))
}
