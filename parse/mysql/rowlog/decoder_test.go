package rowlog

import (
	"bytes"
	"encoding/binary"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
)

func tableMapOf(database, table string) *binlog.Event {
	body := slices.Concat(make([]byte, 8), []byte{byte(len(database))}, []byte(database), []byte{0, byte(len(table))}, []byte(table), []byte{0})
	return &binlog.Event{Type: binlog.TableMapType, Body: body}
}

// queryOf returns a statement of a client with a collation.
func queryOf(collation uint16, database, text string) *binlog.Event {
	status := append(binary.LittleEndian.AppendUint16([]byte{4}, collation), 0, 0, 0, 0)
	fixed := make([]byte, 13)
	fixed[8], fixed[11] = byte(len(database)), byte(len(status))
	return &binlog.Event{Type: binlog.QueryType, Body: slices.Concat(fixed, status, []byte(database), []byte{0}, []byte(text))}
}

func TestDecoderCheck(t *testing.T) {
	const utf8mb4, gbk = 45, 28
	broken, mimic := tableMapOf("d", "a\nb"), queryOf(utf8mb4, "d", "INSERT INTO t VALUES ('\n#1 Table_map: `')")
	table := ddl.Place{Database: "d", Object: "t"}

	for name, c := range map[string]struct {
		events      []*binlog.Event // only the last one may be an obstacle
		obstacle    string
		object      ddl.Place
		needsFilter bool
	}{
		"plain":                      {events: []*binlog.Event{tableMapOf("d", "a`b"), queryOf(utf8mb4, "表", "DROP TABLE `a\nb`"), mimic}},
		"a line break":               {events: []*binlog.Event{broken}, needsFilter: true},
		"a block":                    {events: []*binlog.Event{queryOf(utf8mb4, "d", "BEGIN NOT ATOMIC DO 1; END")}},
		"an ignorable event":         {events: []*binlog.Event{{Type: 250, Flags: binlog.FlagIgnorable}}},
		"a name that ends the sed":   {events: []*binlog.Event{tableMapOf("d", " mapped to number 1\nb")}, obstacle: "line break", object: ddl.Place{Database: "d", Object: " mapped to number 1\nb"}},
		"a text that starts it":      {events: []*binlog.Event{broken, mimic}, obstacle: "comment of the decoder", object: table, needsFilter: true},
		"that text before the name":  {events: []*binlog.Event{mimic, broken}, obstacle: "line break", object: ddl.Place{Database: "d", Object: "a\nb"}},
		"a second statement":         {events: []*binlog.Event{queryOf(utf8mb4, "d", "DROP TABLE t; DROP DATABASE e")}, obstacle: "hide another", object: table},
		"USE after GBK":              {events: []*binlog.Event{queryOf(gbk, "d", "DO 1"), queryOf(utf8mb4, "表", "DO 1")}, obstacle: "a database", object: ddl.Place{Database: "表"}},
		"an unknown event":           {events: []*binlog.Event{{Type: 250}}, obstacle: "unknown type 250"},
		"a compressed one, unopened": {events: []*binlog.Event{{Type: binlog.PayloadType}}, obstacle: "Transaction_payload"},
	} {
		t.Run(name, func(t *testing.T) {
			var check DecoderCheck
			var found *Obstacle
			for _, e := range c.events {
				require.Nil(t, found)
				found = check.Check(e)
			}

			assert.Equal(t, c.needsFilter, check.BrokenName != nil)
			if c.obstacle == "" {
				assert.Nil(t, found)
				return
			}
			require.NotNil(t, found)
			assert.Contains(t, found.Event, c.obstacle)
			assert.Equal(t, c.object, ddl.Place{Database: found.Object.Database, Object: found.Object.Object})
		})
	}
}

func TestDecoderCheckOfFragments(t *testing.T) {
	id := make([]byte, 8)
	m, rows := tableMapOf("d", "t"), &binlog.Event{Type: binlog.WriteRowsV1Type, Body: id}
	joined := &binlog.Event{Type: binlog.WriteRowsV1Type, Body: id, IsJoined: true}
	mimic := queryOf(45, "d", "INSERT INTO t VALUES ('\n#1 Partial_rows (2 / 2):\n')")
	unclear := tableMapOf("d", "t")
	unclear.Body = append(unclear.Body, make([]byte, 80)...)
	unclear.Body[bytesInLine-binlog.HeaderSize+4] = byte(binlog.PartialRowsType)

	for name, c := range map[string]struct {
		events                 []*binlog.Event // only the last one may be an obstacle
		needsFilter, isRefused bool
	}{
		"rows before fragments":         {events: []*binlog.Event{m, rows, joined, joined}},
		"rows of the next statement":    {events: []*binlog.Event{mimic, unclear, joined, m, rows}},
		"rows after fragments":          {events: []*binlog.Event{m, joined, rows}, needsFilter: true},
		"compressed rows after them":    {events: []*binlog.Event{m, joined, {Type: binlog.FirstCompressedRowsType, Body: id}}, needsFilter: true},
		"a text that starts the filter": {events: []*binlog.Event{m, joined, rows, mimic}, needsFilter: true, isRefused: true},
		"that text before":              {events: []*binlog.Event{mimic, m, joined, rows}, isRefused: true},
		"a name that starts it":         {events: []*binlog.Event{queryOf(45, "a\nBINLOG x\nb", "DO 1"), m, joined, rows}, isRefused: true},
		"a map like a fragment":         {events: []*binlog.Event{unclear, m, joined, rows}, isRefused: true},
		"that map in an earlier group":  {events: []*binlog.Event{unclear, {Type: binlog.GTIDType}, m, joined, rows}, needsFilter: true},
		"a fragment that is not joined": {events: []*binlog.Event{m, {Type: binlog.PartialRowsType}}, isRefused: true},
	} {
		t.Run(name, func(t *testing.T) {
			var check DecoderCheck
			var found *Obstacle
			for _, e := range c.events {
				require.Nil(t, found)
				found = check.Check(e)
			}
			assert.Equal(t, c.needsFilter, check.Fragmented != nil)
			assert.Equal(t, c.isRefused, found != nil)
		})
	}
}

func FuzzDecoderCheck(f *testing.F) {
	for _, e := range []*binlog.Event{tableMapOf("d", "a\nb"), queryOf(28, "d", "DO '\x95\x5c'; DO 2"), tableMapOf("d", strings.Repeat("\xac", 64))} {
		f.Add(uint8(e.Type), e.Body)
	}
	f.Fuzz(func(t *testing.T, kind uint8, body []byte) {
		original := bytes.Clone(body)
		if o := new(DecoderCheck).Check(&binlog.Event{Type: binlog.Type(kind), Body: body}); o != nil {
			require.NotEmpty(t, o.Event)
		}
		require.Equal(t, original, body)
	})
}
