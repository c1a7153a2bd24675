package command

import (
	"cmp"
	"fmt"
	"io"
	"strings"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/backups/accepted"
	"github.com/lastwrite/lastwrite/kit/escape"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/report"
)

var alarmLabels = map[string]string{report.Late: "LATE  ", report.Changed: "CHANGED  ", report.Gap: "GAP   ", report.BackupBad: "BAD   "}

// printAlarms prints what fails the jobs of a folder, which may be nil.
func (o *verifyOptions) printAlarms(env invocation.Env, w io.Writer, folder *report.Backups) {
	if folder == nil {
		return
	}

	count := 0
	for _, s := range worstFirst(folder.Series) {
		for _, a := range s.Alarms {
			if count++; o.limit(count, maxRemarks) == count {
				fmt.Fprint(w, invocation.FoldedFor(env, cmp.Or(alarmLabels[a.Word], "warn  "), escape.Text(a.Text+".")))
				o.printAcceptance(env, w, a.Accept, s.FactsFile)
			}
		}
	}
	printHidden(w, count-o.limit(count, maxRemarks), "alarm")
}

// printAcceptance never folds a line, because it is copied into the file.
func (o *verifyOptions) printAcceptance(env invocation.Env, w io.Writer, lines []string, file string) {
	if len(lines) == 0 {
		return
	}

	condition := prose.Either(strings.HasPrefix(lines[0], string(accepted.Retired)), "If it has ended", "To accept that")
	text := fmt.Sprintf("%s, add %s to %s:", condition, prose.Verb(len(lines), "this line", "these lines"), file)
	fmt.Fprint(w, invocation.FoldedFor(env, "      ", escape.Text(text)))
	shown := o.limit(len(lines), maxRemarks)
	for _, line := range lines[:shown] {
		fmt.Fprintln(w, "        "+escape.Text(line))
	}
	printHidden(w, len(lines)-shown, "line")
}
