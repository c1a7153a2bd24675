package command

import (
	"errors"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/rows"
)

// withRemainsOf returns an error that takes the place of an earlier one, and still says what is partial.
func withRemainsOf(earlier, err error) error {
	if partial, ok := errors.AsType[*rows.LeftBehind](earlier); ok {
		return &rows.LeftBehind{Err: err, Remains: partial.Remains}
	}
	return err
}

// isOnlyStatus reports whether a command has finished its work, and has only a status to add.
func isOnlyStatus(err error) bool {
	e, ok := errors.AsType[*invocation.Exit](err)
	return ok && e.Err == nil
}

// interruption replaces the error of a command that a signal has ended.
func interruption(err error) error {
	remains := "nothing was left behind"
	if partial, ok := errors.AsType[*rows.LeftBehind](err); ok {
		remains = partial.Remains
	}
	return &invocation.Exit{Status: invocation.ExitInterrupted, Err: errors.New("interrupted; " + remains)}
}
