package messages

import (
	"io"
	"time"

	"github.com/lastwrite/lastwrite/internal/diagnosis/startlog"
)

// The results of reading a log.
type (
	Cause     = startlog.Cause
	Diagnosis = startlog.Diagnosis
	Event     = startlog.Event
	Level     = startlog.Level
	Log       = startlog.Log
	Quote     = startlog.Quote
	Run       = startlog.Run
	State     = startlog.State
)

// The levels of a line.
const (
	Note    = startlog.Note
	Warning = startlog.Warning
	Error   = startlog.Error
)

// The states of a server at the end of its log.
const (
	UnknownState = startlog.UnknownState
	Starting     = startlog.Starting
	Running      = startlog.Running
	NonPrimary   = startlog.NonPrimary
	Disconnected = startlog.Disconnected
	Stopping     = startlog.Stopping
	Stopped      = startlog.Stopped
	Failed       = startlog.Failed
	Crashed      = startlog.Crashed
)

// Harmless reports whether a line reports neither an error nor a loss.
//
// Deprecated: the words of an unknown line do not show that it is harmless. Use Find, and Answer.Normal.
func Harmless(line string) bool { return startlog.Harmless(line) }

// ReadLog reads a log of any size. The error is about reading, never about content.
func ReadLog(r io.Reader) (*Log, error) { return startlog.ReadLog(r) }

// LastRun returns how the last start in a log went. It reads from the end.
func LastRun(r io.ReaderAt, size int64) (*Run, error) {
	history, err := startlog.Read(r, size)
	if err != nil {
		return nil, err
	}
	return history.LastRun(), nil
}

// LastServedRun returns the last run in which the server was up, or nil, and the time at which it last changed its state.
//
// Deprecated: use analyze.LastRun.Served.
func LastServedRun(r io.ReaderAt, size int64) (run *Run, changed time.Time, err error) {
	history, err := startlog.Read(r, size)
	if served := history.Served(); served != nil {
		return &served.Run, served.Changed, nil
	}
	return nil, changed, err
}
