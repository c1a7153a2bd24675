// Package sqlitedump reads the output of "incus admin sql global .dump", and of the same command of LXD and for the local database
// (lxc/incus internal/server/db/query/dump.go). It has the form of the dumps of SQLite's shell. Read keeps no statement and no row.
package sqlitedump

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"io"
	"regexp"

	"github.com/lastwrite/lastwrite/parse/text/plain"
)

// A Summary describes a dump.
type Summary struct {
	Rows       map[string]int64 // of each table that it creates
	IsComplete bool             // it ends with COMMIT, without which nothing of it is loaded
	BrokenLine int64            // where the first statement begins that the command cannot have written, 0 if there is none
	Lines      int64
}

// Database returns "local" for the dump of a member's own database, and otherwise "global".
func (s *Summary) Database() string {
	if _, isLocal := s.Rows["raft_nodes"]; isLocal {
		return "local"
	}
	return "global"
}

const (
	name = `["']?(\w+)["']?`
	// maxKept is how much of a statement is kept, and maxTables bounds the memory for names.
	maxKept, maxTables = 256, 1 << 16
)

var (
	// header has the table in which the daemon counts its updates. It creates that first (internal/server/db/schema/query.go).
	header = regexp.MustCompile(`^PRAGMA foreign_keys=OFF;\s+BEGIN TRANSACTION;\s+CREATE TABLE (?:IF NOT EXISTS )?"?schema"? \(\s*` +
		`id +INTEGER[^,]*,\s*version +INTEGER NOT NULL,\s*updated_at +DATETIME`)

	createTable    = regexp.MustCompile(`^CREATE TABLE (?:IF NOT EXISTS )?` + name)
	insert         = regexp.MustCompile(`^INSERT INTO ` + name + ` VALUES ?\(`)
	otherStatement = regexp.MustCompile(`^(CREATE |PRAGMA |BEGIN TRANSACTION$|DELETE FROM sqlite_sequence$|ANALYZE )`)
	triggerEnd     = regexp.MustCompile(`^(?i)END$`)
)

// Recognize reports whether a file starts like such a dump.
func Recognize(head []byte) bool { return header.Match(plain.DecodedBytes(head)) }

// A statement is the text up to a semicolon.
type statement struct {
	start   []byte
	line    int64
	values  int  // one more than the commas in its outermost parentheses
	isSound bool // its parentheses match, and it has no zero byte
}

type reader struct {
	*Summary
	in          *bufio.Reader
	values      map[string]int // in each row of a table
	isInTrigger bool
}

// Read reads a dump to its end. With an error, the summary is of the part before it.
func Read(dump io.Reader) (*Summary, error) {
	r := &reader{Summary: &Summary{Rows: map[string]int64{}}, in: bufio.NewReader(plain.Decoded(dump)), values: map[string]int{}}
	for {
		s, err := r.next()
		if errors.Is(err, io.EOF) {
			r.IsComplete = r.IsComplete && len(s.start) == 0
			return r.Summary, nil
		} else if err != nil {
			r.IsComplete = false
			return r.Summary, err
		}

		if !r.add(s) || !s.isSound {
			r.BrokenLine = cmp.Or(r.BrokenLine, s.line)
		}
	}
}

// add counts a statement, and reports whether a dump can have it here.
func (r *reader) add(s statement) bool {
	r.IsComplete = string(s.start) == "COMMIT"
	if r.isInTrigger { // its body has semicolons
		r.isInTrigger = !triggerEnd.Match(s.start)
		return !r.IsComplete
	}

	if m := insert.FindSubmatch(s.start); m != nil {
		return r.addRow(string(m[1]), s.values)
	}
	if m := createTable.FindSubmatch(s.start); m != nil && len(r.Rows) < maxTables {
		_, exists := r.Rows[string(m[1])]
		r.Rows[string(m[1])] = 0
		return !exists
	}
	r.isInTrigger = bytes.HasPrefix(s.start, []byte("CREATE TRIGGER "))
	return r.IsComplete || otherStatement.Match(s.start)
}

func (r *reader) addRow(table string, values int) bool {
	if _, exists := r.Rows[table]; !exists {
		return table == "sqlite_sequence" || table == "sqlite_stat1" // SQLite creates them itself
	}

	r.Rows[table]++
	r.values[table] = cmp.Or(r.values[table], values)
	return values == r.values[table]
}

// next reads up to a semicolon outside of strings and comments.
func (r *reader) next() (s statement, _ error) {
	s.values, s.isSound = 1, true
	var closing byte // ends the current string or comment
	for depth := 0; ; {
		c, err := r.in.ReadByte()
		if err != nil {
			return s, err
		}
		if c == '\n' {
			r.Lines++
		}
		s.isSound = s.isSound && c != 0

		switch {
		case closing != 0:
			if c == closing {
				closing = 0
			}
		case c == '\'', c == '"', c == '`':
			closing = c
		case c == '-' && r.isNext('-'):
			closing = '\n'
		case c == '(':
			depth++
		case c == ')':
			depth--
		case c == ',' && depth == 1:
			s.values++
		case c == ';':
			s.isSound = s.isSound && depth == 0
			return s, nil
		}

		if len(s.start) == 0 {
			s.line = r.Lines + 1
		}
		isLeadingSpace := len(s.start) == 0 && 0 < c && c <= ' '
		if !isLeadingSpace && closing != '\n' && len(s.start) < maxKept {
			s.start = append(s.start, c)
		}
	}
}

func (r *reader) isNext(c byte) bool {
	next, _ := r.in.Peek(1) // the next read has the error
	return len(next) == 1 && next[0] == c
}
