package sqlite

import (
	"bytes"
	"encoding/binary"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
)

func TestReadTables(t *testing.T) {
	rows, damage := ReadTables("local.db", sample(t, "types.db"), nil, "raft_nodes", "made", "v", "absent", "deep")
	require.Empty(t, damage)
	assert.Equal(t, []Row{
		{"id": int64(1), "address": "10.0.0.1:8443", "role": int64(0), "name": "none"},
		{"id": int64(2), "address": "10.0.0.2:8443", "role": int64(0), "name": "none"},
		{"id": int64(5), "address": "10.0.0.5:8443", "role": int64(1), "name": "five"},
	}, rows["raft_nodes"])
	assert.Equal(t, []Row{{"a": int64(7), "d": "seven"}}, rows["made"], "generated columns are left out")
	assert.Len(t, rows["deep"], 45)
	assert.NotContains(t, rows, "v", "a view")
	assert.NotContains(t, rows, "absent")

	for _, name := range []string{"utf16le.db", "utf16be.db"} {
		rows, damage := ReadTables(name, sample(t, name), nil, "config")
		require.Empty(t, damage)
		require.Len(t, rows["config"], 60)
		assert.Equal(t, Row{"id": int64(2), "key": "größe", "value": "𝄞"}, rows["config"][1])
	}
}

func TestReadTablesHonoursWAL(t *testing.T) {
	main, wal := sample(t, "wal.db"), sample(t, "wal.db-wal")
	addresses := func(main, wal []byte) (out []any) {
		rows, _ := ReadTables("local.db", main, wal, "raft_nodes")
		for _, row := range rows["raft_nodes"] {
			out = append(out, row["address"])
		}
		return out
	}
	assert.Equal(t, []any{"new:1", "new:2", "new:3"}, addresses(main, wal))
	assert.Equal(t, []any{"old:1"}, addresses(main, nil))
	assert.Equal(t, []any{"old:1"}, addresses(main, sample(t, "stale.db-wal")[:31]))
	assert.Equal(t, sample(t, "wal.db"), main, "the input is left as it is")
	for n := range wal { // every commit is a whole database
		assert.Len(t, addresses(main, wal[:n]), []int{1, 1, 2}[max(0, n-32)/(24+512)], "prefix %d", n)
	}
	wal[len(wal)-1] ^= 1
	_, damage := ReadTables("local.db", main, wal, "raft_nodes")
	require.Len(t, damage, 1)
	assert.Equal(t, "local.db-wal", damage[0].File)
	assert.Len(t, addresses(main, wal), 2, "the last transaction is lost")
}

// TestReadTablesDamaged cuts and flips: nothing but damage may come of it, and
// no message may hold what is in a row.
func TestReadTablesDamaged(t *testing.T) {
	fixtures.FullTier(t)
	main := bytes.ReplaceAll(sample(t, "types.db"), []byte("key-"), []byte("SECR"))
	read := func(b []byte) int {
		rows, damage := ReadTables("x", b, nil, "deep", "raft_nodes", "keyed")
		for _, d := range damage {
			assert.NotContains(t, d.String(), "SECR")
		}
		assert.LessOrEqual(t, len(rows["deep"]), MaxRows)
		return len(damage)
	}
	for n := 0; n <= len(main)-512; n += 61 {
		assert.NotZero(t, read(main[:n]), "prefix %d", n)
	}
	for i := 0; i < 8*len(main); i += 37 {
		main[i/8] ^= 1 << (i % 8)
		read(main)
		main[i/8] ^= 1 << (i % 8)
	}
}

// TestReadTablesInCircles has every child of a page lead to that page again.
func TestReadTablesInCircles(t *testing.T) {
	b := sample(t, "types.db")
	for at := 512; at < len(b); at += 512 {
		if page := b[at : at+512]; page[0] == tableInterior {
			binary.BigEndian.PutUint32(page[8:], uint32(at/512)+1)
			for i := range int(binary.BigEndian.Uint16(page[3:])) {
				binary.BigEndian.PutUint32(page[binary.BigEndian.Uint16(page[12+2*i:]):], uint32(at/512)+1)
			}
		}
	}
	_, damage := ReadTables("x", b, nil, "deep")
	assert.NotEmpty(t, damage)
}

// TestRealHosts reads the member lists of real hosts.
func TestRealHosts(t *testing.T) {
	for _, node := range fixtures.Open(t, "cowsql", "incus-layout").Nodes {
		b, err := os.ReadFile(filepath.Join(node.Path, "database", "local.db"))
		require.NoError(t, err)
		rows, damage := ReadTables("local.db", b, nil, "raft_nodes", "config")
		require.Empty(t, damage)
		require.Len(t, rows["raft_nodes"], 3)
		for _, row := range rows["raft_nodes"] {
			assert.Contains(t, row["address"], "127.0.0.1:")
		}
		assert.NotEmpty(t, rows["config"])
	}
}

func FuzzReadTables(f *testing.F) {
	f.Add(sample(f, "types.db"), sample(f, "wal.db-wal"))
	f.Add(sample(f, "wal.db"), sample(f, "wal.db-wal"))
	f.Add(sample(f, "stale.db"), sample(f, "stale.db-wal"))
	f.Fuzz(func(t *testing.T, main, wal []byte) {
		rows, _ := ReadTables("x", main, wal, "raft_nodes", "deep", strings.Repeat(`"`, 3))
		for _, list := range rows {
			require.LessOrEqual(t, len(list), MaxRows)
		}
	})
}

func FuzzScanPairs(f *testing.F) {
	f.Add(sample(f, "types.db"), []byte(nil))
	f.Add(sample(f, "wal.db"), sample(f, "wal.db-wal"))
	f.Fuzz(func(t *testing.T, main, wal []byte) {
		for _, pairs := range ScanPairs(main, wal) {
			require.NotEmpty(t, pairs)
		}
	})
}
