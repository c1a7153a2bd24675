package innodb

import (
	"io"
	"io/fs"
)

// Stated reads the beginning of a tablespace: what it says of itself, its size
// among it. A server makes a file longer before it notes the new size there
// (MySQL and MariaDB, storage/innobase/fsp/fsp0fsp.cc
// fsp_try_extend_data_file), so a file that is shorter was cut. ok is false if
// nothing can be read of it.
func Stated(fsys fs.FS, name string) (s Space, size int64, ok bool) {
	in, err := fsys.Open(name)
	if err != nil {
		return s, 0, false
	}
	defer in.Close()
	head := make([]byte, 256)
	n, _ := io.ReadFull(in, head)
	s, ok = ReadSpace(head[:n])
	return s, int64(s.Pages) * int64(s.Physical), ok
}
