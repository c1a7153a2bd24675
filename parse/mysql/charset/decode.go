package charset

import (
	"bytes"
	"slices"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/japanese"
	"golang.org/x/text/encoding/korean"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/traditionalchinese"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/encoding/unicode/utf32"
)

var encodings = map[string]encoding.Encoding{
	"latin1": charmap.Windows1252, "latin2": charmap.ISO8859_2, "latin5": charmap.ISO8859_9, "latin7": charmap.ISO8859_13,
	"greek": charmap.ISO8859_7, "hebrew": charmap.ISO8859_8, "koi8r": charmap.KOI8R, "koi8u": charmap.KOI8U, "tis620": charmap.Windows874,
	"cp1250": charmap.Windows1250, "cp1251": charmap.Windows1251, "cp1256": charmap.Windows1256, "cp1257": charmap.Windows1257,
	"cp850": charmap.CodePage850, "cp852": charmap.CodePage852, "cp866": charmap.CodePage866, "macroman": charmap.Macintosh,
	"sjis": japanese.ShiftJIS, "cp932": japanese.ShiftJIS, "ujis": japanese.EUCJP, "eucjpms": japanese.EUCJP, "euckr": korean.EUCKR,
	"gb2312": simplifiedchinese.GBK, "gbk": simplifiedchinese.GBK, "gb18030": simplifiedchinese.GB18030, "big5": traditionalchinese.Big5,
	"ucs2": unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM), "utf16": unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM),
	"utf16le": unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM), "utf32": utf32.UTF32(utf32.BigEndian, utf32.IgnoreBOM),
}

// Decode converts text to UTF-8, and may return b itself. ok is false for byte strings, invalid text and a few rare character sets.
func (c *Collation) Decode(b []byte) (text []byte, ok bool) {
	switch {
	case c.Charset == "utf8mb4" || c.Charset == "utf8mb3":
		return b, utf8.Valid(b)
	case c.IsBinary() || c.Charset == "swe7": // swe7 has letters in place of brackets
		return nil, false
	case c.MinBytes == 1 && !slices.ContainsFunc(b, func(b byte) bool { return b >= utf8.RuneSelf }):
		return b, true
	case encodings[c.Charset] == nil:
		return nil, false
	}
	text, err := encodings[c.Charset].NewDecoder().Bytes(b)
	return text, err == nil && !bytes.ContainsRune(text, utf8.RuneError)
}

// Encode reverses Decode, and leaves a byte string as it is.
func (c *Collation) Encode(text string) (encoded string, ok bool) {
	if e := encodings[c.Charset]; e != nil {
		encoded, err := e.NewEncoder().String(text)
		return encoded, err == nil
	}
	_, ok = c.Decode([]byte(text))
	return text, ok || c.IsBinary()
}
