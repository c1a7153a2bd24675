package recovery

import (
	"fmt"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/steps/shell"
)

// Line builds a command line. The format is this program's own text; every
// value goes through Quote, so that a name from an archive can never become a
// command. It is the only way to make a line of a plan.
func Line(format string, values ...any) string {
	quoted := make([]any, len(values))
	for i, v := range values {
		switch v := v.(type) {
		case string:
			quoted[i] = Quote(v)
		case int, int64, uint64:
			quoted[i] = v
		default:
			quoted[i] = Quote(fmt.Sprint(v))
		}
	}
	return fmt.Sprintf(format, quoted...)
}

// Quote writes text as one word of a POSIX shell, as it is where that is safe.
func Quote(text string) string { return shell.Quote(text) }

// Words writes each text as one word of a shell.
func Words(list []string) string {
	out := make([]string, len(list))
	for i, text := range list {
		out[i] = Quote(text)
	}
	return strings.Join(out, " ")
}

// Patiently repeats a line until it succeeds, for five minutes at most. log is
// the command that shows why it does not. Only the first error is printed.
func Patiently(code shell.Code, log string) shell.Code {
	const retry = `timeout 5m sh -c '"$@" || until "$@" 2>/dev/null; do sleep 2; done' -`
	return shell.Or(shell.Via(retry, code), shell.Group(fail("timed out after 5 minutes. Check "+log+", then retry")))
}

// SQL builds a statement. Every value becomes a string literal that MySQL and
// SQLite read alike; a backslash or a control character, which they do not,
// makes a hexadecimal literal.
func SQL(format string, values ...string) string {
	literals := make([]any, len(values))
	for i, v := range values {
		literals[i] = "'" + strings.ReplaceAll(v, "'", "''") + "'"
		if strings.ContainsFunc(v, func(r rune) bool { return r == '\\' || r < ' ' || r == 0x7f }) {
			literals[i] = fmt.Sprintf("x'%x'", v)
		}
	}
	return fmt.Sprintf(format, literals...)
}

func Commandf(format string, values ...any) shell.Code { return shell.Cmd(Line(format, values...)) }
