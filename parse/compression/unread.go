package compression

import (
	"bytes"
	"encoding/binary"
)

// Unread returns the program whose compression a file begins with, if no decoder here reads that. It is "" otherwise.
func Unread(head []byte) string {
	for _, known := range []struct{ magic, program string }{
		{"\x1f\x9d", "compress"},
		{"LZIP\x01", "lzip"},
		{"\x89LZO\x00\r\n\x1a\n", "lzop"},
		{"LRZI\x00", "lrzip"},
		{"BZ3v1", "bzip3"},
		{"7kSt\xa0\x31\x83\xd3", "zpaq"},
		{"\xff\x06\x00\x00sNaPpY", "snappy"},
		{"\xff\x06\x00\x00S2sTwO", "s2"},
	} {
		if bytes.HasPrefix(head, []byte(known.magic)) && (known.program != "compress" || hasCodeSize(head)) {
			return known.program
		}
	}

	if isLZMA(head) {
		return "lzma"
	}
	return ""
}

// hasCodeSize tests the third byte of a .Z file, because other files begin with its two bytes by chance: block mode, and codes of 9 to 16 bits.
func hasCodeSize(head []byte) bool { return len(head) > 2 && head[2] >= 0x80+9 && head[2] <= 0x80+16 }

// isLZMA recognizes a format without a signature by its usual header: the default properties, a dictionary in units of 64 KiB,
// a size that is unknown or below 256 TiB, and the zero that begins the data (xz doc/lzma-file-format.txt).
func isLZMA(head []byte) bool {
	const headerSize = 13
	if len(head) <= headerSize || !bytes.HasPrefix(head, []byte("\x5d\x00\x00")) || head[headerSize] != 0 {
		return false
	}
	dictionary, size := binary.LittleEndian.Uint32(head[1:]), int64(binary.LittleEndian.Uint64(head[5:]))
	return dictionary > 0 && (size == -1 || size > 0 && size < 1<<48)
}
