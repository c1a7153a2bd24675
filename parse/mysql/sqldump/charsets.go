package sqldump

import (
	"unicode/utf8"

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
