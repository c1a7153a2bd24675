package rowlog

import (
	"bytes"
	"encoding/binary"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/klauspost/compress/zstd"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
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

func payloadOf(t testing.TB, inner *binlog.Event) *binlog.Event {
	packer, err := zstd.NewWriter(nil)
	require.NoError(t, err)
	content := append(inner.AppendHeader(nil, uint32(binlog.HeaderSize+len(inner.Body)), 0), inner.Body...)
	return &binlog.Event{Type: binlog.PayloadType, Body: packer.EncodeAll(content, []byte{2, 1, 0, 0})}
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
		"plain":                     {events: []*binlog.Event{tableMapOf("d", "a`b"), queryOf(utf8mb4, "表", "DROP TABLE `a\nb`"), mimic}},
		"a line break":              {events: []*binlog.Event{broken}, needsFilter: true},
		"in a compressed one":       {events: []*binlog.Event{payloadOf(t, tableMapOf("d\n", "t"))}, needsFilter: true},
		"a block":                   {events: []*binlog.Event{queryOf(utf8mb4, "d", "BEGIN NOT ATOMIC DO 1; END")}},
		"an ignorable event":        {events: []*binlog.Event{{Type: 250, Flags: binlog.FlagIgnorable}}},
		"a name that ends the sed":  {events: []*binlog.Event{tableMapOf("d", " mapped to number 1\nb")}, obstacle: "line break", object: ddl.Place{Database: "d", Object: " mapped to number 1\nb"}},
		"a text that starts it":     {events: []*binlog.Event{broken, mimic}, obstacle: "comment of the decoder", object: table, needsFilter: true},
		"that text before the name": {events: []*binlog.Event{mimic, broken}, obstacle: "line break", object: ddl.Place{Database: "d", Object: "a\nb"}},
		"a second statement":        {events: []*binlog.Event{queryOf(utf8mb4, "d", "DROP TABLE t; DROP DATABASE e")}, obstacle: "hide another", object: table},
		"USE after GBK":             {events: []*binlog.Event{queryOf(gbk, "d", "DO 1"), queryOf(utf8mb4, "表", "DO 1")}, obstacle: "a database", object: ddl.Place{Database: "表"}},
		"an unknown event":          {events: []*binlog.Event{{Type: 250}}, obstacle: "unknown type 250"},
		"fragments":                 {events: []*binlog.Event{tableMapOf("d", "t"), {Type: binlog.PartialRowsType}}, obstacle: "fragments", object: table},
		"a damaged compressed one":  {events: []*binlog.Event{{Type: binlog.PayloadType, Body: []byte("\x00\x28\xb5\x2f\xfd......")}}, obstacle: "cannot be read"},
	} {
		t.Run(name, func(t *testing.T) {
			var check DecoderCheck
			var found *Obstacle
			for _, e := range c.events {
				require.Nil(t, found)
				found = check.Check(e)
			}

			assert.Equal(t, c.needsFilter, check.Filtered != nil)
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

func TestTableCommentFilter(t *testing.T) {
	fixtures.Linux(t)
	const (
		before  = "#Q> INSERT INTO `a\n#Q> Table_map: `\n# at 4\n"
		comment = "#270108 19:21:52 server id 1  end_log_pos 9 \tTable_map: `d\n`.`a`\nDROP DATABASE d/*!*/;\n\xff` mapped to number 18\n"
		after   = "BINLOG '\nAAAA\n'/*!*/;\nINSERT INTO t VALUES ('\x00\xff\r\n')\n"
	)
	sed := exec.CommandContext(t.Context(), "sed", "-e", TableCommentFilter[0], "-e", TableCommentFilter[1], "-e", TableCommentFilter[2])
	sed.Env, sed.Stdin = []string{"LC_ALL=C"}, strings.NewReader(before+comment+comment+after)

	out, err := sed.Output()
	require.NoError(t, err)
	assert.Equal(t, before+after, string(out))
}

func FuzzDecoderCheck(f *testing.F) {
	for _, e := range []*binlog.Event{tableMapOf("d", "a\nb"), queryOf(28, "d", "DO '\x95\x5c'; DO 2"), payloadOf(f, tableMapOf("d", "t"))} {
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
