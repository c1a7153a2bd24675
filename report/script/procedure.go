package script

import (
	"slices"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/phrase"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/report/text"
)

// A backupRequest is the one precondition that a script cannot meet by itself.
type backupRequest struct {
	before int // the number of the next step
	nodes  []string
	text   string
}

// backupRequests returns at most one request for a step. A plan without a loss asks for all its backups at once.
func (r *Recovery) backupRequests() (requests []backupRequest) {
	for at, c := range r.Plan.Procedure.Commands {
		if !c.IsBackup {
			continue
		}

		request := r.backupRequest(at)
		if last := len(requests) - 1; last >= 0 && r.canAskTogether(requests[last], request) {
			requests[last].nodes = append(requests[last].nodes, request.nodes...)
			requests[last].text += " On " + c.Node + ", " + request.text
			continue
		}
		requests = append(requests, request)
	}
	return requests
}

func (r *Recovery) canAskTogether(first, second backupRequest) bool {
	// A copy is consistent only after the stop of its server.
	hasStopBetween := r.has(func(c analyze.Command) bool { return isStop(c) && first.before <= c.Step && c.Step < second.before })

	// --yes stops at such a request, so the other nodes have to serve by then.
	isForTransfer := slices.ContainsFunc(second.nodes, func(node string) bool { return r.Plan.TransferTo(node).IsOverwritten })
	return first.before == second.before || !r.Plan.DestroysData() && !hasStopBetween && !isForTransfer
}

func backupBefore(requests []backupRequest, step int) (request backupRequest, isDue bool) {
	request = lists.First(requests, func(b backupRequest) bool { return b.before == step })
	return request, request.text != ""
}

func (r *Recovery) backupRequest(at int) backupRequest {
	commands := r.Plan.Procedure.Commands
	backup := commands[at]
	next := lists.First(commands[at:], func(c analyze.Command) bool { return c.Step > 0 })
	nodes := lists.Where(lists.Map(Sites(r.Plan), func(s analyze.Site) string { return s.Node }), backup.On)
	if len(nodes) == 0 { // a cluster manager starts them
		nodes = next.Hosts()
	}

	words := backup.Does + ". " + phrase.Instruction(backup.Why) + " " + backup.Task()
	if slices.ContainsFunc(commands[:at], func(c analyze.Command) bool { return c.Step == next.Step }) { // a script asks between steps
		words += " The stop is part of the next step, so use a snapshot if a server runs."
	}
	return backupRequest{before: next.Step, nodes: nodes, text: words}
}

// followed returns the procedure with the way out that this script has.
func (r *Recovery) followed() *analyze.Procedure {
	p := r.Plan.Followed()
	if bases := lists.Map(r.fallbacks(), func(p analyze.Plan) string { return p.Base }); len(bases) > 0 {
		p.WayOut = "If the joint start fails, this script offers a bootstrap of " + strings.Join(bases, " or ") + ", which loses no more."
	}
	return p
}

// noReturnSettings returns the point of no return, and what the script says there.
func (r *Recovery) noReturnSettings() []setting {
	p := r.followed()
	return []setting{
		{name: "no_return", value: strconv.Itoa(p.NoReturn)},
		{name: "no_return_notice", value: r.text(strings.TrimSpace(phrase.NoReturn + " " + p.WayOut))},
	}
}

// happened returns the lines that describe the outage, unless the headline does that.
func (r *Recovery) happened() []string {
	a := &r.Cluster.Answer
	if a.Happened == "" || a.Parts.TellsWhatHappened {
		return nil
	}
	return text.Wrap(a.Happened, tableWidth)
}
