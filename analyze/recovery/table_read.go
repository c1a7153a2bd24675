package recovery

import (
	"strings"

	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/internal/steps/shell"
	"github.com/lastwrite/lastwrite/internal/steps/step"
	"github.com/lastwrite/lastwrite/internal/steps/tableread"
)

// ReadAllTables returns the test that a MariaDB or MySQL server can read all its rows. otherwise is what the operator does if it cannot.
func (h *Host) ReadAllTables(why, otherwise string) Action {
	return Action{
		Op: Check, Host: h, Text: tableread.Line(), IsTest: true,
		Does:    "read all tables",
		Why:     why + prose.If(h.Service.Client != "mariadb", ". A damaged page can make this server exit"),
		Failure: "not all tables were read. " + otherwise + ". If a table is damaged, run: lastwrite explain LWX023",
	}.withEffect(step.ReadsAllRows)
}

// tableRead returns the command of that test.
func (h *Host) tableRead(a instruction) []command {
	ask := h.environment().ask(h, a.Text)
	ask = shell.Layouts(ask.Line(), strings.Replace(ask.Block(), a.Text, shell.Hang(tableread.SQL), 1))

	sums := shell.Capture("sums", ask)
	verdict := shell.Pipe(shell.Cmd(`printf '%s\n' "$sums"`), shell.Cmd(tableread.Verdict))
	return []command{{
		code:  shell.Subshell(shell.Or(shell.And(sums, verdict), shell.Group(fail("STOP: "+a.Failure)))),
		shown: shell.Cmd("# CHECKSUM TABLE, for every table"),
	}}
}
