package startlog

import (
	"regexp"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/catalogue"
)

// A fatalSignal ends a server that logs nothing about it. systemd reports its name, and a shell, such as that of galera_recovery, its description.
type fatalSignal struct {
	name, description string // signal(7), strsignal(3)
	id, cause, fix    string // "" if the signal has no single cause
}

var fatalSignals = []fatalSignal{
	{"XFSZ", "File size limit exceeded", "file-size-limit", "a file reached the size limit of the process", "Raise LimitFSIZE of the unit."},
	{"XCPU", "CPU time limit exceeded", "cpu-time-limit", "it reached its limit of CPU time", "Remove LimitCPU from the unit."},
	{"SYS", "Bad system call", "unit-sandbox", "a seccomp filter forbids one of its system calls",
		"Correct SystemCallFilter of the unit, or the seccomp profile of the container."},
	{description: "Killed"}, {description: "Illegal instruction"}, {description: "Segmentation fault"}, {description: "Bus error"},
}

var signalledProcess = regexp.MustCompile(`ain process exited, code=(?:killed|dumped), status=\d+/([A-Z]+)$`)

// signalPage returns the explanation of a line that reports a fatal signal, or nil.
func signalPage(family string, line Line) *catalogue.Page {
	var name []string
	if line.milestone == unitExited {
		name = signalledProcess.FindStringSubmatch(line.Text)
	}
	text := strings.TrimSuffix(strings.TrimSuffix(line.Text, "'"), " (core dumped)")
	for _, s := range fatalSignals {
		before, endsWith := strings.CutSuffix(text, s.description)
		isWholeMessage := endsWith && (before == "" || strings.HasSuffix(before, "]: "))
		switch {
		case !isWholeMessage && (name == nil || name[1] != s.name):
		case s.id == "":
			return unknownError(family)
		default:
			return intervention{Kernel, s.id, s.cause, s.fix}.page(family)
		}
	}
	return nil
}
