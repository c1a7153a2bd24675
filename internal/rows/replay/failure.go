package replay

// With --force or source, a client continues after an error. So a staged load counts its errors in the session, and tests that count
// before it touches a table of the application.

// StartCountingErrors precedes the first CountError.
const StartCountingErrors = "SET @lastwrite_errors = 0;\n"

// CountError directly follows a statement that must succeed. Neither value shows a failure alone: ROW_COUNT() is also negative
// after a result set, and MariaDB keeps error_count until a statement uses a table.
const CountError = "SET @lastwrite_errors = @lastwrite_errors + (ROW_COUNT() < 0 AND @@error_count > 0);\n"

// HasNoErrors is an SQL condition. It is also false after the client has reconnected, which loses the count.
const HasNoErrors = "@lastwrite_errors <=> 0"

// rollBackAfterFailure precedes each COMMIT of a replay or an undo. After a failed check, the client may have continued with the
// very change that the check was to prevent. That transaction and all later ones are rolled back.
const rollBackAfterFailure = "PREPARE before_commit FROM @before_commit; EXECUTE before_commit;\n"

// noteError directly follows a statement of a replay or an undo that no check follows. See CountError.
const noteError = "SET @before_commit = IF(ROW_COUNT() < 0 AND @@error_count > 0, 'ROLLBACK', @before_commit);\n"

// A deadlock ends the transaction. Without autocommit, the statements after it start another one, which is rolled back too.
const (
	startTransaction  = "SET autocommit = 0; START TRANSACTION;\n"
	restoreAutocommit = "SET autocommit = 1;\n"
)

// A schema change cannot be rolled back, so it runs in a session that is read-only after a failure.
const (
	disarmAfterFailure = "SET @statement = IF(@before_commit <=> 'DO 0', 'DO 0', 'SET SESSION TRANSACTION READ ONLY');\n" + executeStatement
	rearmAfterFailure  = "SET @statement = IF(@before_commit <=> 'DO 0', 'DO 0', 'SET SESSION TRANSACTION READ WRITE');\n" + executeStatement
	executeStatement   = "PREPARE statement FROM @statement; EXECUTE statement;\n"
)

func (s *SQL) countError() {
	if s.isStaged {
		s.w.WriteString(CountError)
	} else {
		s.w.WriteString(noteError)
	}
}

// unlessStaged writes statements that only a script for live tables needs.
func (s *SQL) unlessStaged(statements string) {
	if !s.isStaged {
		s.w.WriteString(statements)
	}
}
