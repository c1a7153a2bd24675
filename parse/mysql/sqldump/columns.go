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

	isNullable bool
	isPeriod   bool // the server sets it to the start or the end of a version
	isRowEnd   bool

	hasQuestionInMember, hasQuestionInDefault bool
	highestInMember                           byte
}

func (c column) hasMembers() bool { return c.dataType == "enum" || c.dataType == "set" }

func (c column) isText() bool {
	return strings.HasSuffix(c.dataType, "char") || strings.HasSuffix(c.dataType, "text") || c.hasMembers()
}

// isAddress reports whether the server takes a binary string for the bytes of a value, although it prints that as text.
func (c column) isAddress() bool {
	return c.dataType == "uuid" || c.dataType == "inet4" || c.dataType == "inet6"
}

// isChecked reports whether the column matters after the definition of its table.
func (c column) isChecked() bool {
	mayBeInexact := c.isRounded() || c.isInvisible || c.hasQuestionInMember || c.hasQuestionInDefault
	mayBeRefused := c.isGenerated || c.isJSON || c.isAddress()
	return mayBeInexact || mayBeRefused || c.isBinary()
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
	c.isNullable = !bytes.Contains(words, []byte(" NOT NULL"))
	c.isPeriod = bytes.Contains(words, []byte(" GENERATED ALWAYS AS ROW "))
	c.isRowEnd = bytes.Contains(words, []byte(" GENERATED ALWAYS AS ROW END"))
	c.noteStrings(rest)

	t.columns = append(t.columns, c)
	t.hasBareNames = t.hasBareNames || !hasPrefix(line, "  `")
}

// noteStrings looks at the members and the default in the definition of a column.
func (c *column) noteStrings(definition []byte) {
	isInMembers := c.hasMembers()
	for at := 0; at < len(definition); at++ {
		isInMembers = isInMembers && definition[at] != ')'
		if definition[at] != '\'' {
			continue
		}

		end := min(closingQuote(definition, at), len(definition))
		text := definition[at:end]
		if isInMembers {
			c.hasQuestionInMember = c.hasQuestionInMember || bytes.ContainsRune(text, '?')
			c.highestInMember = max(c.highestInMember, slices.Max(text))
		} else if strings.HasSuffix(c.dataType, "char") && bytes.HasSuffix(definition[:at], []byte(" DEFAULT ")) {
			c.hasQuestionInDefault = bytes.ContainsRune(text, '?')
		}
		at = end
	}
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
	t.isVersioned = bytes.Contains(withoutQuoted(line), []byte(" WITH SYSTEM VERSIONING"))
	if p.WideTable.Table == "" && t.isTooWide(t.defaultCharset) {
		p.WideTable = t.name
	}

	// The rows of a single table may follow in another file.
	if len(p.tables) > 1 && !slices.ContainsFunc(t.columns, column.isChecked) {
		t.columns = nil
	}
}
