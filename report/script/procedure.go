package script

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/report/phrase"
	"github.com/lastwrite/lastwrite/report/text"
)

// A backupRequest is the one precondition that a script cannot meet by itself.
type backupRequest struct {
	before int // the number of the next step, 0 if no backup is needed
	nodes  []string
	text   string
}

func (r *Recovery) backupRequest(sites []analyze.Site) backupRequest {
	commands := r.Plan.Procedure.Commands
	at := slices.IndexFunc(commands, func(c analyze.Command) bool { return c.IsBackup })
	if at < 0 {
		return backupRequest{}
	}

	backup := commands[at]
	next := lists.First(commands[at:], func(c analyze.Command) bool { return c.Step > 0 })
	nodes := lists.Where(lists.Map(sites, func(s analyze.Site) string { return s.Node }), backup.On)
	if len(nodes) == 0 { // a cluster manager starts them
		nodes = next.Hosts()
	}

	words := backup.Does + ". " + phrase.Instruction(backup.Why) + " " + backup.Task()
	if slices.ContainsFunc(commands[:at], func(c analyze.Command) bool { return c.Step == next.Step }) { // a script asks between steps
		words += " The stop is part of the next step, so use a snapshot if a server runs."
	}
	return backupRequest{before: next.Step, nodes: nodes, text: words}
}

// noReturn writes what the script says at the point of no return.
func (r *Recovery) noReturn(b *bytes.Buffer) {
	p := &r.Plan.Procedure
	notice := recovery.Quote(r.text(strings.TrimSpace(phrase.NoReturn + " " + p.WayOut)))
	fmt.Fprintf(b, "# shellcheck disable=SC2016 # it is only printed\nno_return=%d no_return_notice=%s\n", p.NoReturn, notice)
}

// happened returns the lines that describe the outage, unless the headline does that.
func (r *Recovery) happened() []string {
	a := &r.Cluster.Answer
	if a.Happened == "" || a.Remainder != "" {
		return nil
	}
	return text.Wrap(a.Happened, tableWidth)
}
