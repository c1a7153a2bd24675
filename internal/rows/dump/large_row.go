package dump

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/kit/prose"
)

// Hexadecimal doubles a value, so a row of 9 MB would exceed the default packet, in which it fits as mariadb-dump writes it.
// The bytes of such a row therefore go into variables first, in statements of their own.
const (
	largeRow    = defaultPacketLimit / 2 // the text from which a chunk is divided
	pieceDigits = 2 << 20                // of one variable
	shortDigits = 256                    // a literal up to this length stays in its row
)

// rowStart precedes each row of a chunk. A literal has no line break.
const rowStart = ",\n"

// An inserter writes the INSERT statements of one table.
type inserter struct {
	out       *output
	head      string // precedes the rows
	isLenient bool

	longestStatement, longestValue int // in bytes; the value is one of a large row
}

// writeChunk takes rows of which only the last can be large, because a scan hands its output over as soon as that is long.
func (w *inserter) writeChunk(chunk []byte) error {
	if len(chunk) < largeRow {
		return w.insert(chunk)
	}

	last := bytes.LastIndex(chunk, []byte(rowStart))
	if last > 0 {
		if err := w.insert(chunk[:last]); err != nil {
			return err
		}
	}
	return w.insertLarge(chunk[last:])
}

func (w *inserter) insert(rows []byte) error {
	w.longestStatement = max(w.longestStatement, len(w.head)+len(rows))
	w.out.sql("%s", w.head)
	err := w.out.writeChunk(rows[len(","):])
	w.out.sql(";\n%s", prose.If(w.isLenient, "SHOW WARNINGS;\n"))
	w.out.countError()
	return err
}

func (w *inserter) insertLarge(row []byte) error {
	var short []byte
	var variables []string
	for {
		before, digits, after := cutLongLiteral(row)
		if short, row = append(short, before...), after; digits == nil {
			break
		}

		w.requirePacket(len(digits) / 2)
		first := len(variables)
		for piece := range slices.Chunk(digits, pieceDigits) {
			variables = append(variables, fmt.Sprint("@lastwrite_piece_", len(variables)+1))
			w.out.sql("SET %s = X'%s';\n", variables[len(variables)-1], piece)
			w.out.countError()
		}
		short = fmt.Appendf(short, "CONCAT(%s)", strings.Join(variables[first:], ","))
	}

	err := w.insert(short)
	if len(variables) > 0 {
		w.out.sql("SET %s = NULL;\n", strings.Join(variables, " = NULL, "))
	}
	return err
}

// requirePacket stops the load where CONCAT would only warn, and return NULL (MariaDB/server sql/item_strfunc.cc Item_func_concat::append_value).
func (w *inserter) requirePacket(size int) {
	w.longestValue = max(w.longestValue, size)
	w.out.sql("SET SESSION sql_mode = IF(@@max_allowed_packet >= %d, @@SESSION.sql_mode, 'lastwrite: the server needs a max_allowed_packet of %dM');\n",
		size, packetFor(size))
	w.out.countError()
}

// note says which setting the load needs, "" if the defaults do.
func (w *inserter) note() string {
	switch {
	case w.longestStatement >= defaultPacketLimit:
		return fmt.Sprintf("to load it, client and server need a max_allowed_packet of %dM", packetFor(max(w.longestStatement, w.longestValue)))
	case w.longestValue > defaultPacketLimit:
		return fmt.Sprintf("to load it, the server needs a max_allowed_packet of %dM", packetFor(w.longestValue))
	}
	return ""
}

// packetFor returns the MiB of a packet that has room for some bytes.
func packetFor(size int) int { return size>>20 + 2 }

// cutLongLiteral divides a row at its first long hexadecimal literal. Without one, before is the row, and digits is nil.
func cutLongLiteral(row []byte) (before, digits, after []byte) {
	for i := 0; i < len(row); i++ {
		if row[i] != '\'' {
			continue
		}

		// After the name of a character set, only a literal is valid.
		isValue := bytes.HasSuffix(row[:i], []byte(",X")) || bytes.HasSuffix(row[:i], []byte("(X"))
		end := closingQuote(row, i)
		if isValue && end-i > shortDigits && end < len(row) {
			return row[:i-len("X")], row[i+1 : end], row[end+1:]
		}
		i = end
	}
	return row, nil, nil
}

// closingQuote takes a doubled quote for the end of one string and the start of another.
func closingQuote(row []byte, opening int) int {
	i := opening + 1
	for ; i < len(row) && row[i] != '\''; i++ {
		if row[i] == '\\' {
			i++
		}
	}
	return i
}
