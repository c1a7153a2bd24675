package manticore

import (
	"io"
	"slices"
	"strings"
	"time"

	redaction "github.com/lastwrite/lastwrite/kit/secret"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/logs/loghistory"
	"github.com/lastwrite/lastwrite/parse/logs/logline"
)

// Limits of the server's log.
const (
	logMaxLine  = 2048 // bytes kept of a line
	logMaxLines = 128  // newest lines kept
)

// A LogLine is one line of searchd.log that says something about starts,
// replication or the transaction log.
type LogLine struct {
	parse.Span
	Time string `json:"time"` // as written, the server's zone
	Text string `json:"text"` // without time, thread, secrets and rows
}

// A ServerLog is what a searchd.log tells.
type ServerLog struct {
	File    string    `json:"file"`
	Version string    `json:"version"` // of the last start, as written: "6.2.12 dc5144d35@230822"
	Starts  int       `json:"starts"`
	Clean   bool      `json:"clean"`  // the last start ended with "shutdown complete"
	Listen  []string  `json:"listen"` // addresses of the API since the last start, "host:port"
	Lines   []LogLine `json:"lines"`  // of the newest ones

	End string `json:"end,omitempty"` // the time of the last line, if a kept line reports a full disk or a lock
}

// told are the beginnings of the lines that are kept, beside the first of a start. Queries are in
// query.log; what a crash dump quotes is not kept.
func told() []string {
	return []string{
		"shutdown complete", "caught SIG", "FATAL: binlog", "WARNING: binlog", "binlog: table ", "binlog: replay",
		"WARNING: cluster", "WARNING: Cluster", "WARNING: no nodes found", "WARNING: no clusters to start", "WARNING: remote version check failed",
		"WARNING: self-bootstrap", "WARNING: unknown table", "WARNING: duplicate paths", "WARNING: versions mismatch", "WARNING: replication connection failed",
		"WARNING: can not start cluster", "WARNING: It may not be safe", "It may not be safe to bootstrap", "FATAL: replication", "replication binlog",
		"WARNING: loading ", "WARNING: no wsrep provider", "WARNING: server_id conflict", "WARNING: Failed to prepare for incremental state transfer", "WARNING: moving position backwards",
		"FATAL: failed to use JSON config", "failed to use JSON config", "WARNING: Unable to load header", "WARNING: table '",
		"WARNING: Detected wrong count",
	}
}

// ReadServerLog reads a searchd.log as a stream. The error is for reading.
func ReadServerLog(in io.Reader, file string) (*ServerLog, error) {
	l := &ServerLog{File: file}
	err := l.readFile(in, file)
	l.redact()
	return l, err
}

// ReadServerHistory reads the logs of a server, and returns the one whose last kept line is the latest. It is nil
// if none has such a line. The history records the errors.
func ReadServerHistory(history *loghistory.History) (latest *ServerLog) {
	var logs []*ServerLog
	history.Read(func(text loghistory.Text) error {
		if text.IsFirst {
			logs = append(logs, &ServerLog{})
		}
		return logs[len(logs)-1].readFile(text, text.Name)
	})

	for _, l := range logs {
		if len(l.Lines) > 0 && (latest == nil || !l.lastTime().Before(latest.lastTime())) {
			latest = l
		}
	}
	if latest != nil {
		latest.File = latest.Lines[len(latest.Lines)-1].File
		latest.redact()
	}
	return latest
}

func (l *ServerLog) lastTime() time.Time {
	at, _ := time.Parse(time.ANSIC, l.Lines[len(l.Lines)-1].Time) // a log without times is the oldest
	return at
}

func (l *ServerLog) readFile(in io.Reader, file string) error {
	l.File = file
	prefixes := told()
	lines := parse.NewLines(in, logMaxLine)
	for text, at, size, ok := lines.Next(); ok; text, at, size, ok = lines.Next() {
		l.line(strings.TrimRight(string(text), "\r"), at, size, prefixes)
	}
	return lines.Err
}

func (l *ServerLog) redact() {
	for i := range l.Lines {
		l.Lines[i].Text = redaction.RedactLine(l.Lines[i].Text)
	}
}

// line notes one line: "[time] [thread] text".
func (l *ServerLog) line(line string, at, n int64, prefixes []string) {
	rest, ok := strings.CutPrefix(line, "[")
	if !ok {
		return
	}
	stamp, rest, ok := strings.Cut(rest, "] ")
	if !ok || len(stamp) > 40 {
		return
	}
	if strings.HasPrefix(rest, "[") {
		if _, rest, ok = strings.Cut(rest, "] "); !ok {
			return
		}
	}
	if l.End != "" || isHostError(rest) {
		l.End = stamp
	}
	if at, ok := strings.CutPrefix(rest, "listening on "); ok {
		address, protocol, _ := strings.Cut(at, " for ")
		if strings.HasPrefix(protocol, "sphinx") && !strings.Contains(address, " ") && len(l.Listen) < maxListen {
			l.Listen = append(l.Listen, address)
		}
		return
	}
	version, isStart := logline.SearchdVersion(rest)
	isTold := func(text string) bool {
		return slices.ContainsFunc(prefixes, func(p string) bool { return strings.HasPrefix(text, p) })
	}
	if isHostError(rest) { // a flood of these must not displace the other lines
		l.Lines = slices.DeleteFunc(l.Lines, func(old LogLine) bool { return isHostError(old.Text) && !isTold(old.Text) })
	} else if !isStart && !isTold(rest) {
		return
	}
	if isStart {
		l.Version = version
		l.Starts++
		l.Listen = nil
		l.Clean = false
	}
	if rest == "shutdown complete" {
		l.Clean = true
	}
	if len(l.Lines) == logMaxLines {
		l.Lines = append(l.Lines[:0], l.Lines[1:]...)
	}
	l.Lines = append(l.Lines, LogLine{parse.Span{File: l.File, Offset: at, Length: n}, stamp, rest})
}

// isHostError reports whether a message is about a full disk, or about the lock of another searchd.
func isHostError(text string) bool {
	isError := strings.HasPrefix(text, "WARNING: ") || strings.HasPrefix(text, "FATAL: ")
	return isError && strings.Contains(text, "No space left on device") || strings.HasPrefix(text, "FATAL: failed to lock")
}

// FinalError returns the last line about a full disk or a lock, unless the server started after it or ran on for ten minutes.
func (l *ServerLog) FinalError() (LogLine, bool) {
	for _, line := range slices.Backward(l.Lines) {
		if _, isStart := logline.SearchdVersion(line.Text); isStart {
			break
		}
		if isHostError(line.Text) {
			at, atErr := time.Parse(time.ANSIC, line.Time)
			end, endErr := time.Parse(time.ANSIC, l.End)
			isReleased := l.Clean && strings.Contains(line.Text, "failed to lock") && end.After(at)
			return line, atErr == nil && endErr == nil && end.Sub(at) < 10*time.Minute && !isReleased
		}
	}
	return LogLine{}, false
}
