// Package frm reads table definitions from the .frm files of MariaDB and MySQL 5.7
// (MariaDB/server sql/table.cc TABLE_SHARE::init_from_binary_frm_image).
package frm

import "bytes"

// MaxSize is more than any .frm file has.
const MaxSize = 4 << 20

// WithoutVersion returns a file of MariaDB without the UUID that each rewrite of it changes.
func WithoutVersion(file []byte) []byte {
	const start, end = headerSize + 2, headerSize + 2 + 16
	if len(file) < end || string(file[headerSize:start]) != "\x00\x10" {
		return file
	}
	return append(bytes.Clone(file[:start]), file[end:]...)
}
