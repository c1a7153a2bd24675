package sqlout

import (
	"io"
	"io/fs"
)

// The halves of a statement that returns no row. It is valid in each dialect, since the source is not known yet.
const (
	guardStart = "SELECT 0 FROM (SELECT 'lastwrite: this statement fails unless a dump follows') AS guard WHERE (\n"
	guardEnd   = "0);\n"
)

// Guard makes the load of an output fail from now on, until a Writer has finished its SQL there. A client takes an empty input
// for success, and the checks before the first row can end with a refusal, or be killed.
//
// It returns the text with which that Writer has to start. A terminal gets nothing. A failed write recurs with the SQL itself.
func Guard(f File) (end string) {
	if _, start, ok := asFile(f); ok {
		_, _ = f.WriteAt([]byte(placeholder), start) // the SQL overwrites it
		return ""
	}

	info, err := f.Stat()
	if err != nil || info.Mode()&fs.ModeDevice != 0 {
		return ""
	}
	_, _ = io.WriteString(f, guardStart)
	return guardEnd
}

// Guarded is an output on which Guard may have been called.
type Guarded interface {
	// TakeGuardEnd returns the result of Guard once, and then "".
	TakeGuardEnd() string
}
