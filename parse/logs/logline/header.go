package logline

import "bytes"

// A Level is the severity in the header of a line.
type Level uint8

// The levels.
const (
	NoLevel Level = iota
	Note
	Warning
	Error
	Fatal
)

// A Header is what precedes a message of MariaDB, MySQL or garbd.
type Header struct {
	Stamp  Stamp // the server's own, unless only that of the journal has a zone
	Level  Level
	System string // "Galera", "WSREP", "InnoDB", "Server", "" if not named
}

// Split separates the header of a line from its message.
func Split(line []byte) (h Header, message []byte) {
	h.Stamp, message = cutStamp(line)
	if h.Stamp.IsSet() {
		var inner Stamp
		if inner, message = cutStamp(afterStream(message)); inner.IsSet() { // the first was that of a container runtime
			h.Stamp = inner
		}
	}
	if rest, ok := afterSyslog(message, h.Stamp.IsSet()); ok {
		var inner Stamp
		if inner, message = cutStamp(rest); inner.IsSet() && (inner.HasZone || !h.Stamp.HasZone) {
			h.Stamp = inner
		}
	}
	return h.splitLevel(message)
}

func cutStamp(text []byte) (Stamp, []byte) {
	stamp := numericStamp(text)
	if !stamp.IsSet() {
		return stamp, text
	}
	return stamp, bytes.TrimLeft(text[stamp.End:], " ")
}

// afterStream takes off the name of the stream that Kubernetes logs after its time.
func afterStream(b []byte) []byte {
	if bytes.HasPrefix(b, []byte("stdout F ")) || bytes.HasPrefix(b, []byte("stderr F ")) {
		return b[len("stdout F "):]
	}
	return b
}

// splitLevel takes the thread, the level and MySQL 8's codes off a message.
func (h Header) splitLevel(message []byte) (Header, []byte) {
	rest := bytes.TrimLeft(message, " ")
	thread := bytes.TrimLeft(rest, "0123456789")
	bracket := bytes.TrimLeft(thread, " ")
	if level, after, ok := bracketWord(bracket); ok {
		if h.Level = levelOf(level); h.Level != NoLevel {
			if code, more, ok := bracketWord(after); ok && bytes.HasPrefix(code, []byte("MY-")) {
				after = more
				if system, more, ok := bracketWord(after); ok {
					h.System, after = string(system), more
				}
			}
			return h, after
		}
	}
	for _, l := range []struct {
		word  string
		level Level
	}{{"INFO: ", Note}, {"WARN: ", Warning}, {"ERROR: ", Error}, {"FATAL: ", Fatal}} {
		if after, ok := bytes.CutPrefix(rest, []byte(l.word)); ok {
			h.Level, h.System = l.level, "Galera"
			return h, after
		}
	}
	if !h.Stamp.IsSet() {
		return h, message
	}
	return h, rest
}

// bracketWord takes "[word] " off.
func bracketWord(b []byte) (word, rest []byte, ok bool) {
	if len(b) == 0 || b[0] != '[' {
		return nil, b, false
	}
	end := bytes.IndexByte(b[:min(len(b), 32)], ']')
	if end < 0 {
		return nil, b, false
	}
	return b[1:end], bytes.TrimLeft(b[end+1:], " "), true
}

func levelOf(word []byte) Level {
	switch string(word) {
	case "Note", "System", "Info", "Information":
		return Note
	case "Warning":
		return Warning
	case "ERROR", "Error":
		return Error
	}
	return NoLevel
}

// afterSyslog returns what is after "host program[123]: " or, when the
// time was not parsed, after "Nov 21 23:51:00 host program[123]: ".
func afterSyslog(b []byte, dated bool) ([]byte, bool) {
	head := b[:min(len(b), 160)]
	at := bytes.Index(head, []byte("]: "))
	if at < 0 {
		return b, false
	}
	open := bytes.LastIndexByte(head[:at], '[')
	if open < 1 || len(bytes.Trim(head[open+1:at], "0123456789")) != 0 || at == open+1 {
		return b, false
	}
	if blanks := bytes.Count(head[:open], []byte(" ")); dated && blanks > 3 || !dated && blanks < 2 {
		return b, false
	}
	return b[at+3:], true
}
