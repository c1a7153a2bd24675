package planaudit

import (
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/audit"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
)

// stopsOf returns the stops before the first start, in their order.
func stopsOf(p *analyze.Plan) (stops []audit.StopStep) {
	procedure := p.Followed()
	for _, c := range procedure.Commands {
		if c.Work == nil || c.Server() == analyze.Untouched {
			continue
		}

		// A cluster manager stops all servers with one command, in an order that no plan chooses.
		hasManager := c.Remote || slices.ContainsFunc(c.Work.Sites, func(s analyze.Site) bool { return recovery.Kind(s.Kind).HasAgent() })
		if c.Server() != analyze.Stops || hasManager {
			return stops
		}

		isFinal := 0 < procedure.NoReturn && procedure.NoReturn <= c.Step
		if len(p.Procedure.Commands) == 0 { // the steps have no numbers yet
			isFinal = c.LetsServerWrite()
		}
		if !c.Spec.Traits.Has(step.InTurn) {
			stops = append(stops, audit.StopStep{Nodes: c.Hosts(), IsFinal: isFinal})
			continue
		}
		for _, node := range c.Hosts() {
			stops = append(stops, audit.StopStep{Nodes: []string{node}, IsFinal: isFinal})
		}
	}
	return stops
}

const savedDump = "db.bin.before-stop"

// daemonStop matches the commands after which Incus or LXD has written db.bin.
var daemonStop = regexp.MustCompile(`\b(systemctl|snap) (stop|restart|mask --now|disable --now)\b[^;&|]*\b(incus|lxd)\b`)

// dumpEffects returns the stops of a daemon that no copy of db.bin precedes.
func dumpEffects(commands []analyze.Command) (effects []audit.Effect) {
	isSaved := map[string]bool{}
	for _, c := range commands {
		parts := daemonStop.Split(c.Run, 2)
		for _, node := range c.Hosts() {
			isSaved[node] = isSaved[node] || strings.Contains(parts[0], savedDump)
			if len(parts) > 1 && !isSaved[node] {
				effects = append(effects, audit.Effect{Node: node, Kind: audit.RewriteDump})
			}
		}
	}
	return effects
}
