package command

import (
	"context"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/docs/messages"
	"github.com/lastwrite/lastwrite/internal/secret"
	"github.com/lastwrite/lastwrite/parse/plain"
	"github.com/lastwrite/lastwrite/report/escape"
)

// shownEvents is how many of a log's last events are listed.
const shownEvents = 12

// openLog opens the argument of explain if it is a log: a file, or "-".
func openLog(ctx context.Context, env Env, args []string) (log io.ReadCloser, ok bool, err error) {
	if len(args) != 1 {
		return nil, false, nil
	}
	if args[0] == standardInput && env.Stdin != nil {
		return io.NopCloser(plain.NewReader(env.Stdin)), true, nil
	}
	if strings.Contains(args[0], "\n") {
		return io.NopCloser(strings.NewReader(args[0])), true, nil
	}
	if info, err := os.Stat(args[0]); err != nil || !info.Mode().IsRegular() {
		return nil, false, nil // a message
	}
	f, err := os.Open(args[0])
	if err != nil {
		return nil, false, &exit{ExitUsage, err}
	}
	return struct {
		io.Reader
		io.Closer
	}{plain.NewReader(cancellable{ctx, f}), f}, true, nil
}

// explainLog returns the Markdown about a whole log: what came last, and the
// answer to what most likely caused it.
func explainLog(r io.Reader) (string, error) {
	log, err := messages.ReadLog(r)
	if err != nil {
		return "", &exit{ExitUsage, err}
	}
	if log.Cause == nil && len(log.Events) == 0 && log.Run.Family == "" && log.Run.Error == nil {
		return "", usage("no page explains any of the %d lines; is it the log of a database server?", log.Lines)
	}
	var b strings.Builder
	b.WriteString(logDiagnosis(log))
	if log.Served {
		b.WriteString("\nThe log ends while the server was up: it is still running, or it was killed (power, memory, `kill -9`).\n")
	}
	if len(log.Events) == 0 {
		return b.String(), nil
	}
	b.WriteString("\n## What the log says, the latest last\n\n")
	from := max(0, len(log.Events)-shownEvents)
	if from > 0 {
		fmt.Fprintf(&b, "- … %d earlier\n", from)
	}
	for _, e := range log.Events[from:] {
		what := "a start"
		if e.Answer != nil {
			what = e.Answer.Title
		}
		times := prose.If(e.Lines > 1, " (%d lines)", e.Lines)
		when := prose.If(!e.Time.IsZero(), "%s, ", e.Time.Format("Jan 02 15:04:05"))
		fmt.Fprintf(&b, "- %sline %d: %s%s\n", when, e.Line, what, times)
	}
	return b.String(), nil
}

// logDiagnosis returns the line that matters most, with its page.
func logDiagnosis(log *messages.Log) string {
	run := log.Run
	quote := func(lead string, q *messages.Quote) string { return quotedLine(lead, log.LineOf(q), q.Text, q.Answer) }
	switch {
	case run.Cause != nil:
		return quote(run.Summary()+" The cause is in", &run.Cause.Quote)
	case run.State == messages.NonPrimary && run.Error != nil:
		return quote(run.Summary()+" It lost quorum in", run.Error)
	case run.Error != nil:
		return quote("The first error of the last failure is", run.Error)
	case run.PeerCause != nil:
		return quote("Another node could not join this one because "+run.PeerCause.Clause+". The cause is in", &run.PeerCause.Quote)
	case log.Cause == nil:
		return "# No known error is in this log\n"
	case log.IsOver(log.Cause):
		return fmt.Sprintf("# The last start succeeded\n\nAn earlier failure is over (line %d: %s).\n", log.Cause.Line, log.Cause.Answer.Title)
	}
	return quotedLine("The first error of the last failure is", log.Cause.Line, secret.Redact(log.Cause.Text), log.Cause.Answer)
}

func quotedLine(lead string, number int64, line string, answer *messages.Answer) string {
	line = strings.ReplaceAll(escape.Text(line), "```", "'''") // which ends a block of Markdown
	return fmt.Sprintf("%s line %d:\n\n```\n%s\n```\n\n%s", lead, number, line, answerPage(answer))
}
