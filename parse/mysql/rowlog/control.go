package rowlog

import "bytes"

// A Control is what a statement does to its transaction.
type Control uint8

// The controls.
const (
	NoControl Control = iota // any other statement
	Begin
	Commit
	Rollback
	Savepoint
	RollbackToSavepoint
	XAEnd
	XACommit
	XARollback
	XAOther // such as XA START
)

// controlPrefixes are followed by the name of a savepoint or an XA transaction.
var controlPrefixes = []struct {
	text    []byte
	control Control
}{
	{[]byte("SAVEPOINT "), Savepoint}, {[]byte("ROLLBACK TO "), RollbackToSavepoint},
	{[]byte("XA END "), XAEnd}, {[]byte("XA COMMIT "), XACommit}, {[]byte("XA ROLLBACK "), XARollback},
	{[]byte("XA START "), XAOther}, {[]byte("XA "), XAOther},
}

// Control returns what s does to its transaction, and the name that it has for that. The server composes these texts itself, so they have
// no comments and one spelling (MariaDB/server sql/log.cc binlog_savepoint_set, binlog_commit_flush_trx_cache).
func (s *Statement) Control() (_ Control, name []byte) {
	switch string(s.Text) {
	case "BEGIN":
		return Begin, nil
	case "COMMIT":
		return Commit, nil
	case "ROLLBACK":
		return Rollback, nil
	}

	for _, prefix := range controlPrefixes {
		if name, ok := bytes.CutPrefix(s.Text, prefix.text); ok {
			return prefix.control, name
		}
	}
	return NoControl, nil
}

// IsBoundary reports whether s only starts or commits a transaction.
func (s *Statement) IsBoundary() bool {
	c, _ := s.Control()
	return c == Begin || c == Commit
}

// IsSavepoint reports whether s sets a savepoint or rolls back to one.
func (s *Statement) IsSavepoint() bool {
	c, _ := s.Control()
	return c == Savepoint || c == RollbackToSavepoint
}
