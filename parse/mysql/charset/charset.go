// Package charset describes the collations and character sets of MariaDB and MySQL.
package charset

import (
	_ "embed"
	"strconv"
	"strings"
	"sync"
)

// A Collation is a character set with an order.
type Collation struct {
	Name, Charset      string
	MinBytes, MaxBytes int // of a character
}

// collationList has the IDs below 2048 that information_schema lists in MariaDB 11.8 or MySQL 8.4.
//
//go:embed collations.txt
var collationList string

var namesByID = sync.OnceValue(func() map[uint16]string {
	names := map[uint16]string{}
	for line := range strings.Lines(collationList) {
		number, name, _ := strings.Cut(strings.TrimSpace(line), " ")
		id, _ := strconv.ParseUint(number, 10, 16) // the list is ours
		names[uint16(id)] = name
	}
	addUCA1400(names)
	return names
})

// addUCA1400 adds MariaDB's collations whose ID consists of the character set, the language and three flags.
func addUCA1400(names map[uint16]string) {
	languages := []string{
		"", "icelandic_", "latvian_", "romanian_", "slovenian_", "polish_", "estonian_", "spanish_", "swedish_", "turkish_", "czech_", "danish_",
		"lithuanian_", "slovak_", "spanish2_", "roman_", "persian_", "esperanto_", "hungarian_", "sinhala_", "german2_", 23: "vietnamese_", "croatian_",
	}
	variants := []string{"ai_ci", "ai_cs", "as_ci", "as_cs", "nopad_ai_ci", "nopad_ai_cs", "nopad_as_ci", "nopad_as_cs"}
	for c, charset := range []string{"utf8mb3", "utf8mb4", "ucs2", "utf16", "utf32"} {
		for l, language := range languages {
			for v, variant := range variants {
				if l == 0 || language != "" {
					names[uint16(2048+c<<8+l<<3+v)] = charset + "_uca1400_" + language + variant
				}
			}
		}
	}
}

// widths has the least and the most bytes of a character, unless both are 1.
var widths = map[string][2]int{
	"big5": {1, 2}, "cp932": {1, 2}, "euckr": {1, 2}, "gb2312": {1, 2}, "gbk": {1, 2}, "sjis": {1, 2}, "eucjpms": {1, 3}, "ujis": {1, 3}, "gb18030": {1, 4},
	"utf8mb3": {1, 3}, "utf8mb4": {1, 4}, "ucs2": {2, 2}, "utf16": {2, 4}, "utf16le": {2, 4}, "utf32": {4, 4},
}

// ByID returns a collation. The two servers agree on all names except the Croatian ones.
func ByID(id uint16, isMySQL bool) (c Collation, ok bool) {
	c.Name, ok = namesByID()[id]
	if isMySQL {
		c.Name = strings.Replace(c.Name, "_mysql561", "", 1)
	}
	c.Charset, _, _ = strings.Cut(c.Name, "_")
	c.MinBytes, c.MaxBytes = max(1, widths[c.Charset][0]), max(1, widths[c.Charset][1])
	return c, ok
}

// IsBinary reports whether strings are bytes instead of text.
func (c *Collation) IsBinary() bool { return c.Charset == "binary" }

// ASCII encodes a space or a comma.
func (c *Collation) ASCII(b byte) []byte {
	if c.Charset == "utf16le" {
		return []byte{b, 0}
	}
	return append(make([]byte, c.MinBytes-1), b)
}

// Find returns the ID of a collation, or that of some collation of a character set.
func Find(name string) (id uint16, ok bool) {
	prefix := strings.Replace(strings.ToLower(name)+"_", "utf8_", "utf8mb3_", 1)
	for candidate, full := range namesByID() {
		if strings.HasPrefix(full+"_", prefix) && (!ok || candidate < id) {
			id, ok = candidate, true
		}
	}
	return id, ok
}
