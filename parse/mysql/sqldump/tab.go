package sqldump

import (
	"io"
	"regexp"
)

var firstTable = regexp.MustCompile("(?m)^(?:-- Table structure for table |CREATE TABLE )`([^`]+)`")

// FirstTable returns the first table that the head of a dump defines, "" if there is none. With --tab, each file is named after it.
func FirstTable(head []byte) string { return submatch(firstTable, head) }

// CountTextRows counts the rows in a file of SELECT INTO OUTFILE with the default separators, and reports whether its last row is complete.
func CountTextRows(r io.Reader) (rows int64, isComplete bool, err error) {
	buffer := make([]byte, 1<<16)
	isEscaped := false
	isComplete = true
	for err == nil {
		var n int
		n, err = r.Read(buffer)
		for _, c := range buffer[:n] {
			isComplete = c == '\n' && !isEscaped
			isEscaped = c == '\\' && !isEscaped
			if isComplete {
				rows++
			}
		}
	}
	if err == io.EOF {
		err = nil
	}
	return rows, isComplete, err
}
