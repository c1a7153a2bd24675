package rowlog

import (
	"encoding/base64"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
)

func filtered(t *testing.T, filter []string, text string) string {
	fixtures.Linux(t)
	var args []string
	for _, part := range filter {
		args = append(args, "-e", part)
	}
	sed := exec.CommandContext(t.Context(), "sed", args...)
	sed.Env, sed.Stdin = []string{"LC_ALL=C"}, strings.NewReader(text)

	out, err := sed.Output()
	require.NoError(t, err)
	return string(out)
}

func TestTableCommentFilter(t *testing.T) {
	const (
		before  = "#Q> INSERT INTO `a\n#Q> Table_map: `\n# at 4\n"
		comment = "#270108 19:21:52 server id 1  end_log_pos 9 \tTable_map: `d\n`.`a`\nDROP DATABASE d/*!*/;\n\xff` mapped to number 18\n"
		after   = "BINLOG '\nAAAA\n'/*!*/;\nINSERT INTO t VALUES ('\x00\xff\r\n')\n"
	)
	assert.Equal(t, before+after, filtered(t, TableCommentFilter, before+comment+comment+after))
}

// printed returns an event as the decoder prints it.
func printed(time uint32, kind binlog.Type, body string) string {
	h := binlog.Header{Time: time, Type: kind}
	text := base64.StdEncoding.EncodeToString(append(h.AppendHeader(nil, uint32(binlog.HeaderSize+len(body)), 0), body...))
	return strings.Join(regexp.MustCompile(".{1,76}").FindAllString(text, -1), "\n") + "\n"
}

func TestTableMapFilter(t *testing.T) {
	const end = "'/*!*/;\n"
	for i, start := range []string{"\nBINLOG '\n", "\nSET @binlog_fragment_0 ='\n", "\nBINLOG '\n", "\nBINLOG '\n"} {
		time := uint32(i) << 24 // its last bits share a character with the type
		fillsItsLines := strings.Repeat("m", 2*bytesInLine-binlog.HeaderSize)
		maps := printed(time, binlog.TableMapType, "short") + printed(time, binlog.TableMapType, fillsItsLines)
		first := printed(time, binlog.PartialRowsType, "\x02\x00\x00\x00\x01\x00\x00\x00\x01"+strings.Repeat("a", 99))
		last := printed(time, binlog.PartialRowsType, "\x02\x00\x00\x00\x02\x00\x00\x00\x00b")
		rows := printed(time, binlog.WriteRowsV1Type+binlog.Type(i%3), "rows")

		fragments := "#2701 \tPartial_rows (1 / 2):\n" + start + maps + rows + first + end + "#2701 \tPartial_rows (2 / 2):\n" + start + maps + last + end
		repaired := fragments + start + maps + rows + end
		for _, filter := range [][]string{TableMapFilter, slices.Concat(TableCommentFilter, TableMapFilter)} {
			assert.Equal(t, repaired+repaired, filtered(t, filter, strings.Repeat(fragments+start+rows+end, 2)))
			assert.Equal(t, repaired, filtered(t, filter, repaired))
		}
	}
}
