package frm

import (
	_ "embed"
	"fmt"
	"path"
	"regexp"
	"strconv"
	"strings"
	"sync"
)

// letterCodeList has the code point and the code of each letter for which CONVERT(letter USING filename) returns three bytes.
//
//go:embed letter_codes.txt
var letterCodeList string

var letterCodes = sync.OnceValues(func() (map[rune]string, map[string]rune) {
	codes, letters := map[rune]string{}, map[string]rune{}
	for entry := range strings.FieldsSeq(letterCodeList) {
		r, _ := strconv.ParseUint(entry[:4], 16, 16) // the list is ours
		codes[rune(r)], letters[entry[4:]] = entry[4:], rune(r)
	}
	return codes, letters
})

// FileName returns the name under which the server stores a database or a table.
func FileName(name string) string {
	codes, _ := letterCodes()
	var b strings.Builder
	for _, r := range name {
		switch digit, letter := r >= '0' && r <= '9', r|0x20 >= 'a' && r|0x20 <= 'z'; {
		case digit || letter || r == '_':
			b.WriteRune(r)
		case codes[r] != "":
			b.WriteString(codes[r])
		default:
			fmt.Fprintf(&b, "@%04x", r)
		}
	}
	return b.String()
}

var encodedRune = regexp.MustCompile(`@([0-9a-f]{4}|[0-z]{2})`)

// TableOfFile returns the table that a name such as "shop/orders#P#p0.ibd" belongs to. In table names, "#" and "." are encoded.
func TableOfFile(file string) (database, table string) {
	database, table = path.Split(file)
	if at := strings.IndexAny(table, "#."); at > 0 {
		table = table[:at]
	} else { // a temporary table, such as #sql-alter-1
		table = strings.TrimSuffix(table, path.Ext(table))
	}
	return NameOfFile(strings.TrimSuffix(database, "/")), NameOfFile(table)
}

// NameOfFile reverses FileName (MariaDB/server strings/ctype-utf8.c my_mb_wc_filename).
func NameOfFile(file string) string {
	if !strings.Contains(file, "@") {
		return file
	}

	_, letters := letterCodes()
	return encodedRune.ReplaceAllStringFunc(file, func(code string) string {
		if r, err := strconv.ParseUint(code[1:], 16, 16); err == nil && len(code) == len("@0000") {
			return string(rune(r))
		}
		if r, ok := letters[code]; ok {
			return string(r)
		}
		return strings.TrimSuffix(code, "@@@") // follows the names that Windows reserves
	})
}
