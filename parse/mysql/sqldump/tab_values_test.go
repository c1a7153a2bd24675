package sqldump

import (
	"strings"
	"testing"
	"testing/iotest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestConvertedTabValues(t *testing.T) {
	escaper := strings.NewReplacer("\x00", `\0`, "\n", "\\\n", "\t", "\\\t", `\`, `\\`)
	masked := eachHighByte(randomValues(1, 900)[0], func(byte) string { return "?" })

	for name, tt := range map[string]struct {
		charset, dataType, value string
		proven, possible         AlterationKind
		isAssumed, isRaw         bool
	}{
		"bytes":            {charset: "utf8mb4", dataType: "varbinary(8)", value: "\x00\xff?"},
		"no question mark": {charset: "utf8mb4", dataType: "blob", value: "\x00\x01é"},
		"binary job":       {charset: "binary", dataType: "blob", value: masked},
		"latin1 job":       {charset: "latin1", dataType: "blob", value: masked},
		"latin1 text":      {charset: "utf8mb4", dataType: "text CHARACTER SET latin1", value: "\xe9"},
		"wide text":        {charset: "utf8mb4", dataType: "text CHARACTER SET ucs2", value: "\x00a", isRaw: true},
		"narrower UTF-8":   {charset: "utf8mb4", dataType: "text CHARACTER SET utf8mb3", value: "é?"},

		"text in a BLOB":   {charset: "utf8mb4", dataType: "blob", value: "O:1:\"\x00a\x00why?\"", isAssumed: true},
		"narrow job":       {charset: "utf8", dataType: "text", value: "?", isAssumed: true},
		"masked file":      {charset: "utf8mb4", dataType: "blob", value: masked, proven: MaskedByServer},
		"with a surrogate": {charset: "utf8mb4", dataType: "blob", value: masked + "\xed\xa0\x80", proven: MaskedByServer},
		"masked key":       {charset: "utf8mb4", dataType: "varbinary(8)", value: "\x00?'", possible: MaskedByServer},
		"masked bits":      {charset: "utf8mb4", dataType: "bit(8)", value: "?", possible: MaskedByServer},
		"from latin1":      {charset: "utf8mb4", dataType: "text CHARACTER SET latin1", value: "é", possible: ConvertedText},
		"from ucs2":        {charset: "utf8mb4", dataType: "text CHARACTER SET ucs2", value: "a", possible: ConvertedText},
		"beyond latin1":    {charset: "latin1", dataType: "text", value: "?", possible: MaskedByServer},
		"to latin1":        {charset: "latin1", dataType: "text", value: "\xe9", possible: ConvertedText},
	} {
		var reader TabReader
		s, isPrinted, err := reader.ReadDefinition(strings.NewReader("-- MariaDB dump 10.19\n/*!40101 SET NAMES " + tt.charset + " */;\n" +
			"CREATE TABLE `t` (\n  `id` int,\n  `value` " + tt.dataType + "\n) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4;\n"))
		require.NoError(t, err)
		assert.False(t, isPrinted)

		if !tt.isRaw { // the server escapes nothing in UCS-2
			tt.value = escaper.Replace(tt.value)
		}
		rows, _, err := reader.ReadRows(TableName{"shop", "t"}, iotest.OneByteReader(strings.NewReader("1\t\\N\n2\t"+tt.value+"\n")))
		require.NoError(t, err)
		reader.Summarize(s)
		assert.EqualValues(t, 2, rows, name)
		assert.Equal(t, []any{tt.proven, tt.possible, tt.isAssumed}, []any{s.Alteration.Kind, s.PossibleAlteration.Kind, s.MayBeConverted}, name)
	}
}

func TestPrintedOutputOfTab(t *testing.T) {
	const routines = "\n--\n-- Dumping routines for database 'shop'\n--\n"
	for text, want := range map[string]bool{
		routines: true,
		"-- CHANGE MASTER TO MASTER_LOG_FILE='bin.000007', MASTER_LOG_POS=373;\n": true,
		routines + "DELIMITER ;;\nCREATE PROCEDURE `p`()\nbegin":                  false,
		"-- MariaDB dump 10.19\n":                                                 false,
		"":                                                                        false,
	} {
		_, isPrinted, err := new(TabReader).ReadDefinition(strings.NewReader(text))
		require.NoError(t, err)
		assert.Equal(t, want, isPrinted, text)
	}
}
