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

func (s *SQL) countError() {
	if s.isStaged {
		s.w.WriteString(CountError)
	}
}
