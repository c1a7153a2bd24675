package sqldump

import (
	"bytes"
	"io"
	"math/rand/v2"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// dumpOfValues returns a dump of one table, whose second column has a type and some values.
func dumpOfValues(dataType string, values ...string) string {
	escaper := strings.NewReplacer("\x00", `\0`, "\n", `\n`, "\r", `\r`, "\x1a", `\Z`, `\`, `\\`, `'`, `\'`, `"`, `\"`)
	dump := "-- MariaDB dump 10.19\n-- Host: db1    Database: shop\n/*!40101 SET NAMES utf8mb4 */;\n" +
		"CREATE TABLE `t` (\n  `note` text,\n  `value` " + dataType + " NOT NULL\n) ENGINE=InnoDB;\n"
	for _, value := range values {
		dump += "INSERT INTO `t` VALUES ('Größe \ufffd',_binary '" + escaper.Replace(value) + "');\n"
	}
	return dump + "-- Dump completed\n"
}

func randomValues(count, length int) (values []string) {
	source := rand.NewChaCha8([32]byte{})
	for range count {
		value := make([]byte, length)
		_, _ = source.Read(value) // it cannot fail
		values = append(values, string(value))
	}
	return values
}

func eachHighByte(text string, replace func(byte) string) string {
	var out strings.Builder
	for _, c := range []byte(text) {
		if c < 0x80 {
			out.WriteByte(c)
		} else {
			out.WriteString(replace(c))
		}
	}
	return out.String()
}

func TestAlteredValues(t *testing.T) {
	keys, files := dumpOfValues("binary(16)", randomValues(20, 16)...), dumpOfValues("blob", randomValues(3, 200)...)
	for name, tt := range map[string]struct {
		dump string
		want AlterationKind
	}{
		"keys":             {keys, ""},
		"files":            {files, ""},
		"padded keys":      {dumpOfValues("binary(4)", "a\x00\x00\x00", "'\\\n\x00", "\ufffd\x01"), ""},
		"text in a BLOB":   {dumpOfValues("blob", strings.Repeat("\ufffd", 90)+"\n", "O:1:\"\x00a\x00\ufffd\ufffd\"", "???\x1b[0m"), ""},
		"framed text":      {dumpOfValues("blob", "\x01\x02\x03\x04"+strings.Repeat("a long text with one \ufffd ", 20)), ""},
		"garbled by users": {dumpOfValues("blob", string([]rune(randomValues(1, 200)[0])), "\xff"), ""},

		"decoded keys":  {string([]rune(keys)), ReplacedBytes},
		"decoded files": {string([]rune(files)), ReplacedBytes},
		"decoded bits":  {string([]rune(dumpOfValues("bit(8)", "\x80"))), LongValues},
		"from latin1":   {eachHighByte(keys, func(c byte) string { return string(rune(c)) }), LongValues},
		"dropped bytes": {strings.ToValidUTF8(keys, ""), ShortValues},
		"to ASCII":      {eachHighByte(files, func(byte) string { return "?" }), MaskedBytes},
	} {
		for _, r := range []io.Reader{strings.NewReader(tt.dump), iotest.OneByteReader(strings.NewReader(tt.dump))} {
			s, err := Read(r)
			require.NoError(t, err)
			assert.Zero(t, s.Flaw, name)
			assert.Equal(t, tt.want, s.Alteration.Kind, name)
		}
	}
	assert.Equal(t, Alteration{ReplacedBytes, 8, TableName{"shop", "t"}, "value"}, read(t, []byte(string([]rune(files)))).Alteration)
	assert.Zero(t, read(t, sample(t)).Alteration)
}

func TestEncodingCheck(t *testing.T) {
	for text, isInvalid := range map[string]bool{"aä€😀z": false, "a\xe2\x82z": true, "\xf0\x9f\x98€": true, "\x80": true} {
		for size := 1; size <= len(text); size++ {
			var check encodingCheck
			for rest := bytes.NewBufferString(text); rest.Len() > 0; {
				check.add(rest.Next(size))
			}
			assert.Equal(t, isInvalid, check.isInvalid, "%q in parts of %d", text, size)
		}
	}
}
