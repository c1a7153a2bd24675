//go:build trials

package raft

import (
	"bytes"
	"cmp"
	"database/sql"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/pierrec/lz4/v4"
	"github.com/stretchr/testify/require"
	_ "modernc.org/sqlite"

	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// The search in this file shares only the decoders of segments and commands with the program. It knows the ledger, and no indexes or ids.

const pageSize = 4096

// A pageSet has the last version of each page of a base or a segment.
type pageSet map[uint64][]byte

// bestByBruteForce lays each sequence of consecutive segments on each base, and returns the least loss of a usable result.
func bestByBruteForce(t *testing.T, bases, segments []pageSet, query string, acknowledged ledger) int {
	file := filepath.Join(t.TempDir(), "state.db")
	least, isTried := len(acknowledged), map[uint32]bool{}
	for _, base := range bases {
		for end := len(segments); end >= 0; end-- {
			for start := end; start >= 0 && least > 0; start-- {
				image := flatten(append([]pageSet{base}, segments[start:end]...))
				sum := crc32.ChecksumIEEE(image)
				if isTried[sum] || len(image) == 0 {
					continue
				}
				isTried[sum] = true

				require.NoError(t, os.WriteFile(file, image, 0o600))
				if values, err := readCopiedTables(file, image, query); err == nil {
					least = min(least, acknowledged.lostIn(values))
				}
			}
		}
	}
	return least
}

func flatten(layers []pageSet) (image []byte) {
	last := pageSet{}
	var size uint64
	for _, layer := range layers {
		for number, page := range layer {
			last[number], size = page, max(size, number)
		}
	}
	if last[1] == nil {
		return nil
	}

	image = make([]byte, size*pageSize)
	for number, page := range last {
		copy(image[(number-1)*pageSize:], page)
	}
	image[18], image[19] = 1, 1 // no WAL
	binary.BigEndian.PutUint32(image[28:], uint32(size))
	return image
}

var segmentName = regexp.MustCompile(`(\d{16}-\d{16}|open-\d+)$`)

// readBasesAndSegments returns the segments in the order of their names, the quarantined ones included.
// With onlyLatest, it returns the newest snapshot and the segments with later entries.
func readBasesAndSegments(t *testing.T, dir string, onlyLatest bool) (bases, segments []pageSet) {
	entries, err := os.ReadDir(dir)
	require.NoError(t, err)
	slices.SortStableFunc(entries, func(a, b os.DirEntry) int {
		return cmp.Compare(segmentName.FindString(a.Name()), segmentName.FindString(b.Name()))
	})

	if onlyLatest {
		entries = afterNewestSnapshot(entries)
	} else {
		bases = []pageSet{{}}
	}
	for _, e := range entries {
		data, err := os.ReadFile(filepath.Join(dir, e.Name()))
		require.NoError(t, err)
		switch name := e.Name(); {
		case name == "db.bin":
			wal, _ := os.ReadFile(filepath.Join(dir, "db.bin-wal")) // it may have none
			bases = append(bases, pagesOfDatabase(data, wal))
		case strings.HasPrefix(name, "snapshot-") && !strings.HasSuffix(name, ".meta"):
			bases = append(bases, pagesOfSnapshot(t, data))
		case segmentName.MatchString(name):
			if pages := pagesOfSegment(t, data); len(pages) > 0 {
				segments = append(segments, pages)
			}
		}
	}
	return bases, segments
}

func afterNewestSnapshot(entries []os.DirEntry) []os.DirEntry {
	indexOf := func(e os.DirEntry) uint64 { return cowsql.ParseName(e.Name()).Index }
	newest := indexOf(slices.MaxFunc(entries, func(a, b os.DirEntry) int { return cmp.Compare(indexOf(a), indexOf(b)) }))
	return slices.DeleteFunc(entries, func(e os.DirEntry) bool {
		last := max(cowsql.ParseName(e.Name()).Last, indexOf(e))
		return last > 0 && last < newest
	})
}

func pagesOfDatabase(main, wal []byte) pageSet {
	const walHeader, frameHeader = 32, 24
	pages := pageSet{}
	for page := range slices.Chunk(main, pageSize) {
		pages[uint64(len(pages)+1)] = page
	}
	for frame := range slices.Chunk(wal[min(len(wal), walHeader):], frameHeader+pageSize) {
		pages[uint64(binary.BigEndian.Uint32(frame))] = frame[frameHeader:]
	}
	return pages
}

// pagesOfSnapshot reads a snapshot with one database: two words, its padded name, and the sizes of its file and of its WAL.
func pagesOfSnapshot(t *testing.T, data []byte) pageSet {
	if data[0] != 1 {
		var err error
		data, err = io.ReadAll(lz4.NewReader(bytes.NewReader(data)))
		require.NoError(t, err)
	}
	sizes := data[16+(bytes.IndexByte(data[16:], 0)/8+1)*8:]
	main, content := binary.LittleEndian.Uint64(sizes), sizes[16:]
	return pagesOfDatabase(content[:main], content[main:])
}

func pagesOfSegment(t *testing.T, data []byte) pageSet {
	segment, err := cowsql.ReadSegment(bytes.NewReader(data), nil, "", int64(len(data)))
	require.NoError(t, err)
	pages := pageSet{}
	for _, e := range segment.All() {
		if e.Type != cowsql.Command {
			continue
		}
		command, damage := cowsql.ParseCommand("", "", 0, data[e.Offset:][:e.Size])
		require.Nil(t, damage)
		for i, number := range command.Pages {
			pages[number] = command.Content[i*pageSize:][:pageSize]
		}
	}
	return pages
}

// readCopiedTables queries a new database with the rows of all tables, and so with new indexes. It fails unless
// the tables are intact, reach each page with rows, and satisfy their constraints.
func readCopiedTables(file string, image []byte, query string) (map[string]string, error) {
	db, err := sql.Open("sqlite", ":memory:")
	if err != nil {
		return nil, err
	}
	defer db.Close()
	db.SetMaxOpenConns(1)
	if _, err := db.Exec("ATTACH ? AS old", file); err != nil {
		return nil, err
	}
	tables, err := queryPairs(db, "SELECT name, sql FROM old.sqlite_master WHERE type = 'table'")
	if err != nil {
		return nil, err
	}

	var rows int
	if err := db.QueryRow("SELECT count(*) FROM old.sqlite_master").Scan(&rows); err != nil {
		return nil, err
	}
	for name, definition := range tables {
		var count, disorder int
		const scan = "SELECT count(*), total(id <= earlier) FROM (SELECT rowid AS id, lag(rowid) OVER () AS earlier FROM old."
		if err := db.QueryRow(scan+name+" NOT INDEXED)").Scan(&count, &disorder); err != nil || disorder > 0 {
			return nil, cmp.Or(err, errors.New("rows are out of order"))
		}
		rows += count
		if !strings.HasPrefix(name, "sqlite_") {
			if _, err := db.Exec(definition + "; INSERT INTO main." + name + " SELECT * FROM old." + name + " NOT INDEXED WHERE true"); err != nil {
				return nil, err
			}
		}
	}

	orphans, err := queryPairs(db, `SELECT "table", parent FROM pragma_foreign_key_check(NULL, 'main')`)
	if err != nil || len(orphans) > 0 || rows != rowsInPages(image) {
		return nil, cmp.Or(err, errors.New("rows have lost their parents or their tables"))
	}
	return queryPairs(db, query)
}

// rowsInPages counts the cells in all leaf pages of tables that are not free.
func rowsInPages(image []byte) (rows int) {
	word := func(at int) int { return int(binary.BigEndian.Uint32(image[at:])) }
	isFree := map[int]bool{}
	for trunk := word(32); trunk > 0 && trunk*pageSize <= len(image) && !isFree[trunk]; trunk = word((trunk - 1) * pageSize) {
		isFree[trunk] = true
		for i := range min(word((trunk-1)*pageSize+4), pageSize/4-2) {
			isFree[word((trunk-1)*pageSize+8+4*i)] = true
		}
	}

	for number := 1; number*pageSize <= len(image); number++ {
		if header := image[max((number-1)*pageSize, 100):]; header[0] == 13 && !isFree[number] {
			rows += int(binary.BigEndian.Uint16(header[3:]))
		}
	}
	return rows
}

func readValues(file, query string) (map[string]string, error) {
	db, err := sql.Open("sqlite", file)
	if err != nil {
		return nil, err
	}
	defer db.Close()
	return queryPairs(db, query)
}

func queryPairs(db *sql.DB, query string) (map[string]string, error) {
	rows, err := db.Query(query)
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	pairs := map[string]string{}
	for rows.Next() {
		var key, value string
		if err := rows.Scan(&key, &value); err != nil {
			return nil, err
		}
		pairs[key] = value
	}
	return pairs, rows.Err()
}
