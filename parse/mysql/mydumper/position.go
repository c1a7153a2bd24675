package mydumper

import (
	"regexp"
	"strconv"
	"strings"
)

// A Position is the place of a dump in the binary log of its own server. It is zero if the metadata states none.
type Position struct {
	File   string
	Offset int64
	GTIDs  string // a list of MariaDB, or a set of MySQL
}

// The releases spell it in three ways (mydumper/mydumper: write_snapshot_info in src/mydumper_start_dump.c of 0.12.7 and
// src/mydumper_working_thread.c of 0.14.5, and src/mydumper/mydumper_working_thread.c of 1.0, which may write it as a comment).
// A replica also has a section with the same keys for its source.
var (
	ownSection   = regexp.MustCompile(`^(SHOW MASTER STATUS:|\[master\]|\[source\])$`)
	otherSection = regexp.MustCompile(`^(SHOW |\[)`)
	positionKey  = regexp.MustCompile(`^(?i)[#\s]*(Log|Pos|GTID|File|Position|Executed_Gtid_Set|SOURCE_LOG_FILE|SOURCE_LOG_POS) ?[:=] ?(.*)$`)
)

// A positionReader gets the lines of the metadata.
type positionReader struct {
	Position
	isInSection bool
	gtids       strings.Builder
	hasMore     bool // MySQL breaks a set after each comma
}

func (r *positionReader) add(line string) {
	line = strings.TrimSpace(line)
	m := positionKey.FindStringSubmatch(line)
	switch {
	case otherSection.MatchString(line):
		r.isInSection = ownSection.MatchString(line) && r.File == ""
		r.hasMore = false
	case !r.isInSection:
	case m != nil:
		r.set(strings.ToLower(m[1]), strings.Trim(m[2], `"' `))
	case r.hasMore:
		r.addGTIDs(strings.Trim(line, `"`))
	}
}

func (r *positionReader) set(key, value string) {
	switch key {
	case "log", "file", "source_log_file":
		r.File = value
	case "pos", "position", "source_log_pos":
		r.Offset, _ = strconv.ParseInt(value, 10, 64) // without a number, there is no position
	default:
		r.addGTIDs(value)
	}
}

func (r *positionReader) addGTIDs(text string) {
	if r.gtids.Len() < maxLine && text != "(null)" {
		r.gtids.WriteString(text)
	}
	r.hasMore = strings.HasSuffix(text, ",")
}

func (r *positionReader) result() Position {
	if r.File == "" || r.Offset <= 0 {
		return Position{}
	}
	return Position{File: r.File, Offset: r.Offset, GTIDs: r.gtids.String()}
}
