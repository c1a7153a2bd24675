package paste

import (
	"bytes"
	"path"
	"regexp"
	"strings"
)

var (
	// prefix is what pdsh and ansible ("db1: "), compose ("db-1  | "), Swarm ("db.1.TASK@host | "), grep ("db1/grastate.dat:", "db1.log:"),
	// stern ("db-1 mariadb ") and other viewers of pods ("db-1/mariadb: ") print before each line. Others write a name before the time of a log.
	prefix = hosts.Rule(`^(?:([\w.-]+(?:\.\w+\.\w+@[\w.-]+)?)(?:: | +\| )|` +
		`(/?[\w.-]+/[\w./-]*|[\w.-]+[._-]grastate(?:\.dat)?|[\w.-]+\.(?:log|err|txt)):(?:\d+:)?|` +
		`(?:\[pod/)?([\w.-]+-\d+)(?: ›)?[ /][\w-]+\]? )(.*)|^([A-Za-z][\w.-]*)[ \t]+(\d{4}-\d\d-\d\d[ T].*)`)
	// swarmTask matches SERVICE.SLOT.TASK@HOST (docker/cli cli/command/service/logs.go taskFormatter.format).
	swarmTask = regexp.MustCompile(`^(.+)\.(\w+)\.\w+@(.+)$`)
	// savedLog matches the name of a log. Its group is empty unless the name tells the node.
	savedLog = regexp.MustCompile(`(?i)^(.*?)(?:[-_.]?(?:error|mariadbd?|mysqld?|galera|searchd|wsrep_recovery))*\.(?:log|err|txt)$`)
	// telling is how a state file, a listing or a log goes on after the prefix.
	telling = regexp.MustCompile(`^(# GALERA|_?WSREP|--wsrep|uuid: |seqno: |my_uuid: |total \d|[-d][rwx-]{9}|\d{4}-\d\d-\d\d[ T])`)
	// announced is what stern says of the containers that it follows.
	announced = []byte(" › ")
)

// prefixOf splits a line into the host that its prefix names and what follows. ok is
// false if it has none.
func prefixOf(line []byte) (host string, rest []byte, ok bool) {
	m := prefix.Groups(hosts.Look(bytes.TrimRight(line, "\r\n")))
	if m == nil {
		return "", nil, false
	}
	if savedLog.MatchString(m[1]) { // the blank after grep's colon is the indentation of the line
		m[1], m[2], m[4] = "", m[1], " "+m[4]
	}

	host = m[1] + m[3] + m[5]
	task, log := swarmTask.FindStringSubmatch(host), savedLog.FindStringSubmatch(path.Base(m[2]))
	switch {
	case task != nil && task[2] == "0": // a global service has one task on each host
		host = task[3]
	case task != nil: // each restart is a new task, and a slot that moves gets another volume
		host = task[1] + "." + task[2] + "-" + task[3]
	case log != nil && log[1] != "" && !strings.Contains(m[2], "grastate"):
		host = log[1]
	case log != nil && !strings.Contains(m[2], "/") && !strings.Contains(m[2], "grastate"): // several logs of one node
		return "", nil, false
	case strings.HasPrefix(m[2], "/") || strings.Contains(path.Base(m[2]), "grastate"):
		host = nodeOf(m[2])
	case m[2] != "":
		host, _, _ = strings.Cut(m[2], "/")
		if path.Ext(m[2]) == "" { // a container and no file: grep adds no blank
			m[4] = strings.TrimPrefix(m[4], " ")
		}
	}
	return host, []byte(m[4] + m[6]), true
}

// prefixed reports whether nearly every line names its host first.
func prefixed(block []byte) bool {
	const nearly = 10 // of eleven lines
	with, without, found := 0, 0, false
	each(block, func(line []byte) {
		_, rest, ok := prefixOf(line)
		switch {
		case ok:
			with++
			found = found || telling.Match(rest)
		case !bytes.Contains(line, announced):
			without++
		}
	})
	return found && with >= nearly*without
}

// collector returns the host that a line of syslog or the journal is from, "" for
// another line: "Dec 24 13:22:05 db1 mariadbd[1234]: ", or with the time in ISO form.
func collector(line []byte) string {
	switch {
	case len(line) < len("Dec 24 13:22:05 a b: "):
		return ""
	case syslogTime(line):
		line = line[len("Dec 24 13:22:05 "):]
	case dated(line) && line[10] == 'T':
		_, line, _ = bytes.Cut(line, []byte(" "))
	default:
		return ""
	}
	host, line, _ := bytes.Cut(line[:min(len(line), 256)], []byte(" "))
	program, _, _ := bytes.Cut(line, []byte(" "))
	if !bytes.HasSuffix(program, []byte(":")) || !isWord(host) || !isWord(program[:1]) {
		return ""
	}
	return string(host)
}

// syslogTime reports whether a line has blanks and colons where "Dec 24 13:22:05 " does.
func syslogTime(line []byte) bool {
	return line[6] == ' ' && line[9] == ':' && line[12] == ':' && line[15] == ' '
}

// isWord reports whether a name of a host or program may begin like this.
func isWord(s []byte) bool {
	if len(s) == 0 {
		return false
	}
	c := s[0] | 0x20 // the small letter
	return 'a' <= c && c <= 'z'
}
