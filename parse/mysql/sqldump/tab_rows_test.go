package sqldump

import (
	"strings"
	"testing"
	"testing/iotest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestRowsOfTabAreSplitByTheirColumns(t *testing.T) {
	const rowEnd = "timestamp(6) GENERATED ALWAYS AS ROW END"

	for name, tt := range map[string]struct {
		server, dataType, rows string
		count                  int64
		obstacle               ObstacleKind
		isTruncated            bool
	}{
		"second byte":      {dataType: "text CHARACTER SET sjis", rows: "1\t\x95\\\n2\t\x95\\\\\n\n", count: 2},
		"raw bits":         {dataType: "bit(8)", rows: "1\t\n\n2\t\t\n3\t\\\n4\t\\N\n", count: 4},
		"escaped bits":     {server: "9.6.0", dataType: "bit(8)", rows: "1\t\\\n\n2\t\\0\n", count: 2},
		"wide backslash":   {dataType: "text CHARACTER SET utf16le", rows: "1\t\x0f\\\n", count: 1},
		"current row":      {dataType: rowEnd, rows: "1\t2038-01-19 03:14:07.999999\n", count: 1},
		"truncated":        {dataType: "bit(8)", rows: "1\t\n", isTruncated: true},
		"unescaped bits":   {server: "5.7.44", dataType: "bit(8)", rows: "1\t\n\n", count: 2, obstacle: MisfitRows},
		"wide line break":  {dataType: "text CHARACTER SET ucs2", rows: "1\t\x4e\n\n", count: 2, obstacle: WideText},
		"commas":           {dataType: "text", rows: "1,a\n", count: 1, obstacle: MisfitRows},
		"quotes":           {dataType: "text", rows: "1\t\"a\"\n2\t\\N\n", count: 2, obstacle: EnclosedValues},
		"some quotes":      {dataType: "text", rows: "1\t\"a\"\n2\tb\r\n", count: 2},
		"past row":         {dataType: rowEnd, rows: "1\t2026-01-01 00:00:00.000000\n", count: 1, obstacle: PastRows},
		"missing sequence": {dataType: "int DEFAULT nextval(`shop`.`s`)", rows: "1\t1\n", count: 1, obstacle: MissingSequence},
	} {
		header := "-- MariaDB dump 10.19\n"
		if tt.server != "" {
			header += "-- Server version\t" + tt.server + "\n"
		}

		var reader TabReader
		s, _, err := reader.ReadDefinition(strings.NewReader(header + "/*!40101 SET NAMES binary */;\n" +
			"CREATE TABLE `t` (\n  `id` int,\n  `value` " + tt.dataType + "\n) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4;\n"))
		require.NoError(t, err)

		count, isComplete, err := reader.ReadRows(TableName{"shop", "t"}, iotest.OneByteReader(strings.NewReader(tt.rows)))
		require.NoError(t, err)
		reader.Summarize(s)
		assert.Equal(t, []any{tt.count, tt.obstacle, tt.isTruncated}, []any{count, s.Obstacle.Kind, !isComplete}, name)
	}
}
