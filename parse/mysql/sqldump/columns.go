package sqldump

import (
	"bytes"
	"cmp"
	"regexp"
	"slices"
	"strings"
)

// A column is what decides whether a server accepts a table and its rows.
type column struct {
	name     string
	dataType string
	length   int    // 0 unless its type states one
	charset  string // "" if it has that of its table

	isGenerated, isVirtual, isInvisible, isJSON bool
}

// maxColumns is the limit of the servers.
const maxColumns = 4096

var (
	columnType    = regexp.MustCompile(`^ (\w+)(?:\((\d{1,5}))?`)
	columnCharset = regexp.MustCompile(` (?:CHARACTER SET |CHARSET=)(\w+)`)
)

// noteColumn takes a line of a definition, as SHOW CREATE TABLE prints it.
func (t *table) noteColumn(line []byte) {
	if !hasPrefix(line, "  ") || len(t.columns) == maxColumns {
		return
	}
	name, rest := cutName(line[len("  "):])
	m := columnType.FindSubmatch(rest)
	isKey := slices.Contains(keyWords, name) && hasPrefix(line, "  "+name) // a name has no quotes with --skip-quote-names
	if m == nil || name == "" || isKey {
		return
	}

	words := withoutQuoted(rest)
	c := column{name: name, dataType: string(m[1]), length: toInt(string(m[2])), charset: submatch(columnCharset, words)}
	c.isGenerated = bytes.Contains(words, []byte(" GENERATED ALWAYS AS ("))
	c.isVirtual = c.isGenerated && !bytes.Contains(words, []byte(") STORED"))
	c.isInvisible = bytes.Contains(words, []byte(" INVISIBLE"))
	c.isJSON = c.dataType == "json"
	t.columns = append(t.columns, c)
}

// withoutQuoted removes the strings and names of a line: a comment or a default may have any words.
func withoutQuoted(line []byte) (words []byte) {
	for at := 0; at < len(line); at++ {
		if line[at] == '\'' || line[at] == '`' {
			at = closingQuote(line, at)
		} else {
			words = append(words, line[at])
		}
	}
	return words
}

// maxRecord is the largest record of InnoDB in a page of 16 KiB.
const maxRecord = 8126

// isTooWide reports whether InnoDB's strict mode refuses the table with the default size of pages. It adds up the least that the server
// reserves for each column (MariaDB/server storage/innobase/handler/ha_innodb.cc dict_index_t::record_size_info).
func (t *table) isTooWide(charset string) bool {
	const header = 5 + 6 + 7 // with the transaction and its undo record
	size := header
	for _, c := range t.columns {
		if !c.isVirtual {
			size += c.reservedBytes(cmp.Or(c.charset, charset))
		}
	}
	return t.isInnoDB && size > maxRecord
}

var (
	fixedSizes = map[string]int{
		"smallint": 2, "mediumint": 3, "int": 4, "bigint": 8, "float": 4, "double": 8, "date": 3, "time": 3, "datetime": 5, "timestamp": 4,
	}
	characterSizes = map[string]int{"utf8": 3, "utf8mb3": 3, "utf8mb4": 4}
)

func (c column) reservedBytes(charset string) int {
	// A value that may be longer than 255 bytes can move to other pages, and leaves a reference.
	const longestInline, reference = 255, 21

	size := c.length
	switch {
	case strings.HasSuffix(c.dataType, "char"):
		size *= cmp.Or(characterSizes[charset], 1)
	case strings.HasSuffix(c.dataType, "binary"):
	case strings.HasSuffix(c.dataType, "text"), strings.HasSuffix(c.dataType, "blob"), c.isJSON:
		return reference
	default:
		return cmp.Or(fixedSizes[c.dataType], 1)
	}

	switch {
	case size > longestInline:
		return reference
	case strings.HasPrefix(c.dataType, "var"):
		return size + 1
	}
	return size
}

// endDefinition takes the last line of a definition. Only the columns of a table whose values are checked are needed afterwards.
func (p *parser) endDefinition(t *table, line []byte) {
	t.defaultCharset = submatch(columnCharset, withoutQuoted(line))
	if p.WideTable.Table == "" && t.isTooWide(t.defaultCharset) {
		p.WideTable = t.name
	}

	if len(p.tables) == 1 { // it may be that of a TabReader
		return
	}
	for _, c := range t.columns {
		if c.isGenerated || c.isJSON || c.isBinary() {
			return
		}
	}
	t.columns = nil
}
