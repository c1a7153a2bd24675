package command

import "errors"

// A leftBehind is an error after which partial output remains.
type leftBehind struct {
	err     error
	remains string // says what is partial, in one or more lines
}

func (e *leftBehind) Error() string { return e.err.Error() + "\n" + e.remains }

func (e *leftBehind) Unwrap() error { return e.err }

// withRemainsOf returns an error that takes the place of an earlier one, and still says what is partial.
func withRemainsOf(earlier, err error) error {
	if partial, ok := errors.AsType[*leftBehind](earlier); ok {
		return &leftBehind{err, partial.remains}
	}
	return err
}

// isOnlyStatus reports whether a command has finished its work, and has only a status to add.
func isOnlyStatus(err error) bool {
	e, ok := errors.AsType[*exit](err)
	return ok && e.err == nil
}

// interruption replaces the error of a command that a signal has ended.
func interruption(err error) error {
	remains := "nothing was left behind"
	if partial, ok := errors.AsType[*leftBehind](err); ok {
		remains = partial.remains
	}
	return &exit{ExitInterrupted, errors.New("interrupted; " + remains)}
}
