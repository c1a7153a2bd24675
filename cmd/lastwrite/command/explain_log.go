package command

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/docs/messages"
	"github.com/lastwrite/lastwrite/internal/feature/startlog"
	"github.com/lastwrite/lastwrite/internal/input/inventory"
	"github.com/lastwrite/lastwrite/parse/paste"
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
	if args[0] == inventory.StandardInput && env.Stdin != nil {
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
	head, err := io.ReadAll(io.LimitReader(r, paste.MaxPasted+1))
	if err != nil {
		return "", &exit{ExitUsage, err}
	}
	hint := ""
	if len(head) <= paste.MaxPasted {
		head = paste.SeparateMessages(head)
		hint = beyondLogs(head)
	}

	log, err := messages.ReadLog(io.MultiReader(bytes.NewReader(head), r))
	if err != nil {
		return "", &exit{ExitUsage, err}
	}
	d := log.Diagnose()
	if d.Quote == nil && d.Past == nil && !log.Run.WasUp {
		d = log.QuoteLastError()
	}
	isUnexplained := d.Quote == nil && d.Remark == nil && len(log.Events) == 0
	if isUnexplained && hint != "" {
		return "# No line of this text shows a known error\n" + hint, nil
	}
	if isUnexplained && log.Run.Family == "" {
		return "", usage("no page explains any of the %d lines; pass the log of a database server since its last start", log.Lines)
	}
	var b strings.Builder
	b.WriteString(logDiagnosis(d, startlog.EnvironmentOf(d.Family, head)))
	b.WriteString(earlierLoss(log, d))
	b.WriteString(hint)
	if log.Served {
		b.WriteString("\nThe log ends while the server was up: it is still running, it was killed (power failure, out of memory, `kill -9`), " +
			"or the text is cut.\n")
	}
	if len(log.Events) == 0 {
		return b.String(), nil
	}
	b.WriteString("\n## Events in the log, oldest first\n\n")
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

// beyondLogs returns a paragraph if a text has state files or status output, which only analyze reads; "" otherwise.
func beyondLogs(text []byte) string {
	if !slices.ContainsFunc(paste.Parse(text), func(n *paste.Node) bool { return n.State != nil || n.View != nil || n.Status != nil }) {
		return ""
	}
	return "\nThe text has a state file or status output. To have those explained, run `lastwrite analyze FILE`, with the same of every node.\n"
}

// earlierLoss returns the last line at which the node was ahead of its cluster, unless that is the diagnosis; "" if there is none.
func earlierLoss(log *messages.Log, d *messages.Diagnosis) string {
	const page = "ahead-of-cluster"
	for _, e := range slices.Backward(log.Events) {
		if e.Answer != nil && e.Answer.ID == page && (d.Quote == nil || d.Quote.Answer.ID != page) {
			return fmt.Sprintf("\n**Earlier:** at line %d the node had transactions that the cluster did not have. An SST overwrites them. "+
				"`lastwrite analyze LOGFILE` shows how many, and whether that has happened.\n", e.Line)
		}
	}
	return ""
}

// logDiagnosis returns the line that matters most, with its page.
func logDiagnosis(d *messages.Diagnosis, environment startlog.Environment) string {
	switch {
	case d.Past != nil:
		level := prose.Either(d.Past.Level == messages.Error, "an error", "a warning")
		return fmt.Sprintf("# The last run shows no known error\n\n%sBefore that run or its success, the log has %s (line %d: %s).\n\n%s",
			lastState(d), level, d.Past.Line, d.Past.Answer.Title, nextWithoutCause(environment))
	case d.Remark != nil && !d.Remark.Answer.Normal && !d.Remark.IsRoutineNote():
		return remarkPage(d.Remark)
	case d.Quote == nil:
		text := "# This log shows no known error\n\n" + lastState(d) + "A log does not show that the data is intact.\n\n" + nextWithoutCause(environment)
		if d.Remark != nil {
			text += "\n" + remarkPage(d.Remark)
		}
		return text
	case d.Quote.Answer.Unknown:
		return fmt.Sprintf("# No line shows a known cause\n\nNo page explains the error in line %d:\n\n%s%s",
			d.Line, codeBlock(d.Quote.Text), nextWithoutCause(environment))
	}

	lead := "The line that explains most is"
	if d.Cause != nil || d.Run.State == messages.NonPrimary {
		lead = recovery.Trouble{Diagnosis: d}.Sentence() + " See"
	}
	return fmt.Sprintf("%s line %d:\n\n%s%s", lead, d.Line, codeBlock(d.Quote.Text), answerPage(d.Quote.Answer))
}

func remarkPage(e *messages.Event) string {
	return fmt.Sprintf("A page explains line %d:\n\n%s%s", e.Line, codeBlock(e.Text), answerPage(e.Answer))
}

// lastState returns the line that shows the last state of the server, and its meaning, as a paragraph; "" if there is none.
func lastState(d *messages.Diagnosis) string {
	if d.StateLine == nil {
		return ""
	}
	return codeBlock(d.StateLine.Text) + d.StateLine.Meaning() + "\n\n"
}

func codeBlock(line string) string {
	return "```\n" + strings.ReplaceAll(escape.Text(line), "```", "'''") + "\n```\n\n" // three backticks would end it
}
