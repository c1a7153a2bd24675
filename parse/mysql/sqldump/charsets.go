package sqldump

import (
	"regexp"
	"unicode/utf8"

	"github.com/lastwrite/lastwrite/parse/mysql/charset"
	"github.com/lastwrite/lastwrite/parse/mysql/sqltext"
)

// A dump is read as a client in UTF-8 reads it. In another character set, a healthy one can look damaged (measured with MariaDB 10.11).

// noteForeignText is for a broken statement. In GBK, Big5 and Shift JIS, a backslash can be the second byte of a character.
func (p *parser) noteForeignText() {
	if p.Flaw.Kind == "" && sqltext.DoubleByteTest(p.charset) != nil {
		p.UnreadCharset = p.charset
	}
}

// noteForeignName is for rows without a table. mysqldump writes CREATE TABLE in UTF-8, and INSERT in the character set of the dump.
func (p *parser) noteForeignName(name TableName) {
	if p.Flaw.Kind == "" && !utf8.ValidString(name.Table) && isNarrower(p.charset, "utf8") {
		p.UnreadCharset = p.charset
	}
}

// setClient has no group for a variable, which switches back.
var setClient = regexp.MustCompile(`^(?:/\*!\d+ )?SET character_set_client *= *(\w*)`)

// decoded returns a definition in UTF-8, to read its names. mysqldump writes tables in UTF-8, but views and stored programs in the
// character set of the client that created them. Text that cannot be decoded stays as it is.
func (s syntax) decoded(definition string) string {
	if s.switchedCharset == "" || isUTF8(s.switchedCharset) {
		return definition
	}

	id, isKnown := charset.Find(s.switchedCharset)
	collation, _ := charset.ByID(id, false)
	if text, ok := collation.Decode([]byte(definition)); ok && isKnown {
		return string(text)
	}
	return definition
}
