package source

import (
	"bytes"
	"io"
	"slices"

	"github.com/lastwrite/lastwrite/parse/compression"
	"github.com/lastwrite/lastwrite/parse/mysql/xbstream"
)

// The containers of a Form.
const (
	Tar    = "tar"
	Zip    = "zip"
	Stream = "xbstream" // of mbstream and xbstream
)

// A Form says how the files of a tree are packed, for the commands that unpack them.
type Form struct {
	// Compressions are those of the whole file, the outer one first: gzip, bzip2, xz, zstd or lz4.
	Compressions []string
	Container    string // "" for a directory
	Members      string // the compression of each file in a backup that was made with --compress: qpress, lz4 or zstd
	// IsOneRun says that a stream ends as mariadb-backup ends it, so that nobody has packed it from files of different runs.
	IsOneRun bool
}

// Form returns how the tree is packed. It is zero for a plain directory.
func (t *Tree) Form() Form {
	if a, ok := t.store.(*archive); ok {
		return a.form
	}
	return Form{}
}

// sniff tells what a file is from its first block: a container, a compression, a description of
// a format that is not read, or "".
func sniff(head []byte) string {
	const firstName = 30 // of the first member of a zip archive
	if len(head) > firstName {
		name := head[firstName:]
		if bytes.HasPrefix(name, []byte("[Content_Types].xml")) || bytes.HasPrefix(name, []byte("mimetypeapplication/vnd.oasis")) {
			return "an office document, which is not read; save it as plain text"
		}
	}
	for _, known := range []struct{ magic, format string }{
		{xbstream.Magic, Stream},
		{"PK\x03\x04", Zip},
		{"PK\x05\x06", Zip}, // without members
		{"PK\x07\x08", "the first part of a split zip archive, which is not read"},
		{"7z\xbc\xaf\x27\x1c", "a 7-Zip archive, which is not read"},
		{"Rar!\x1a\x07", "a RAR archive, which is not read"},
		{"SQLite format 3\x00", "a SQLite database"},
	} {
		if bytes.HasPrefix(head, []byte(known.magic)) {
			return known.format
		}
	}
	if name := compression.Of(head); name != "" {
		return name
	}
	if isTarHeader(head) {
		return Tar
	}
	if program := compression.Unread(head); program != "" {
		return "compressed with " + program + ", which is not read"
	}
	return ""
}

// firstBlock returns the bytes that sniff needs. A read error recurs when the file is read.
func firstBlock(r io.ReaderAt) []byte {
	head := make([]byte, tarBlock)
	n, _ := r.ReadAt(head, 0)
	return head[:n]
}

// isReadableArchive reports whether a file starts like an archive of a supported format.
func isReadableArchive(x *extent) bool {
	format := sniff(firstBlock(x))
	return slices.Contains([]string{Tar, Zip, Stream}, format) || decompressors[format] != nil
}
