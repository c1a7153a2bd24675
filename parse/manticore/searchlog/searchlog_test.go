package searchlog

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/manticore"
)

// searchd 29.2.2 wrote the files in testdata while it ran workload.sql. With replay.sql, another server got equal tables.

func load(t testing.TB, name string) []byte {
	b, err := os.ReadFile("testdata/" + name)
	require.NoError(t, err)
	return b
}

func schemaOf(t testing.TB, table string) *Schema {
	if table == "alerts" { // a percolate table
		return &Schema{}
	}
	s, err := ReadSchema(bytes.NewReader(load(t, table+".meta")))
	require.NoError(t, err)
	return s
}

const firstSeqno = 4 // of the workload's writes

func writeSets(t testing.TB) (list [][]byte) {
	file := bytes.NewReader(load(t, "galera.cache"))
	cache, err := galera.ReadCache(file, "galera.cache", file.Size())
	require.NoError(t, err)
	require.NoError(t, cache.EachHead(file, file.Size(), func(e galera.Entry, data []byte) {
		if e.Seqno >= firstSeqno {
			list = append(list, bytes.Clone(data))
		}
	}))
	return list
}

func records(t testing.TB, table string) (list [][]byte) {
	b := load(t, table+".binlog")
	log, err := manticore.ReadLog(bytes.NewReader(b), bytes.NewReader(b), table, int64(len(b)))
	require.NoError(t, err)
	require.NoError(t, manticore.EachTransaction(bytes.NewReader(b), log, func(x *manticore.Transaction) error {
		list = append(list, x.Payload)
		return nil
	}))
	return list
}

func TestWriteSetsBecomeSQL(t *testing.T) {
	var out strings.Builder
	for i, data := range writeSets(t) {
		changes, err := DecodeWriteSet(data, schemaOf(t, manticore.WriteSetTable(data)))
		require.NoError(t, err)
		fmt.Fprintf(&out, "/* seqno %d */\n", firstSeqno+i)
		for _, c := range changes {
			statements, err := c.SQL("posts")
			require.NoError(t, err)
			fmt.Fprintln(&out, strings.Join(statements, "\n"))
		}
	}
	assert.Equal(t, string(load(t, "replay.sql")), out.String())
}

func TestRecordsEqualWriteSets(t *testing.T) {
	s, afterTruncation := schemaOf(t, "items"), writeSets(t)[2:]
	matched := map[int][]int64{6: {5}, 7: {1, 2}} // the log has IDs instead of a condition
	require.Len(t, records(t, "items"), 9)
	for i, payload := range records(t, "items") {
		got, err := DecodeRecord("items", payload, s)
		require.NoError(t, err)
		want, err := DecodeWriteSet(afterTruncation[i], s)
		require.NoError(t, err)
		if matched[i] != nil {
			want[0].Updates[0].IDs, want[0].Updates[0].Where = matched[i], ""
		}
		assert.Equal(t, want[0], got, "record %d", i)
	}
}

func TestLoggedStoredQueries(t *testing.T) {
	list := records(t, "alerts")
	added, err := DecodeRecord("alerts", list[0], &Schema{})
	require.NoError(t, err)
	require.Len(t, added.Documents, 3)
	assert.Contains(t, added.Documents[0].Columns, Column{"filters", "(`qty` > 3 OR `sku` = 'x')"})
	_, err = DecodeRecord("alerts", list[2], &Schema{})
	assert.Error(t, err, "a deletion by tags")
}

// The record is built after columnarrt.cpp.
func TestColumnarAttributes(t *testing.T) {
	payload := []byte{loggedCommit, 2, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1}
	for _, part := range []any{
		uint32(4),
		typeBigint, int64(-1), uint32(2), []int64{7, 8},
		typeBool, int64(1), uint32(2), []byte{0, 1},
		typeString, uint32(2), []int64{1, 3}, uint32(3), []byte("abc"),
		typeMulti, uint32(2), []int32{1, 3}, uint32(3), []uint32{4, 5, 6},
		byte(0),
	} {
		payload, _ = binary.Append(payload, binary.LittleEndian, part)
	}
	column := func(name string, kind attributeType) attribute {
		return attribute{Name: name, Type: kind, Flags: attributeColumnar}
	}
	s := &Schema{Attributes: []attribute{column("id", typeBigint), column("b", typeBool), column("s", typeString), column("m", typeMulti)}}
	c, err := DecodeRecord("t", payload, s)
	require.NoError(t, err)
	assert.Equal(t, Document{8, []Column{{"id", uint64(8)}, {"b", int64(1)}, {"s", "bc"}, {"m", []int64{5, 6}}}}, c.Documents[1])
}

func TestNothingIsGuessed(t *testing.T) {
	assert.Equal(t, []string{"body"}, schemaOf(t, "notes").UnstoredFields())
	assert.Empty(t, schemaOf(t, "items").UnstoredFields(), "an attribute holds the text of label")
	_, err := DecodeRecord("items", records(t, "items")[0], schemaOf(t, "notes"))
	require.ErrorIs(t, err, errSchema)
	for _, c := range []Change{
		{Table: "t; DROP TABLE u", Truncate: true},
		{Table: "t", Updates: []Update{{Set: []Column{{"a` = 1; `b", int64(1)}}, IDs: []int64{1}}}},
		{Table: "t", Documents: []Document{{Columns: []Column{{"a", "x\x00y"}}}}},
	} {
		_, err := c.SQL("posts")
		assert.Error(t, err, "%v", c)
	}
}

func FuzzDecode(f *testing.F) {
	meta := load(f, "items.meta")
	for _, list := range [][][]byte{writeSets(f), records(f, "items"), records(f, "alerts")} {
		for _, data := range list {
			f.Add(data, meta)
			f.Add(data[:len(data)*2/3], meta)
		}
	}
	f.Fuzz(func(t *testing.T, data, meta []byte) {
		s, _ := ReadSchema(bytes.NewReader(meta))
		changes, err := DecodeWriteSet(data, s)
		if err != nil {
			changes = nil
		}
		if c, err := DecodeRecord("items", data, s); err == nil {
			changes = append(changes, c)
		}
		for _, c := range changes {
			if statements, err := c.SQL("posts"); err == nil {
				require.NotContains(t, strings.Join(statements, ""), "\n")
			}
		}
	})
}
