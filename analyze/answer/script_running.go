package answer

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// NoScriptFor is NoScript for a plan of c. It also refuses a restore that ends before its point, and a script that
// would stop a server which was seen running and which the script cannot ask whether it serves clients.
func NoScriptFor(c *analyze.Cluster, p *analyze.Plan) string {
	if base := recovery.NodeNamed(c, p.Base); base != nil && base.IsExcerpt {
		return "a script recognizes each node by its data files, and only state files or positions were provided. " +
			"For a script, pass the data directories, or a collection"
	}

	if slices.ContainsFunc(c.Nodes, recovery.IsOwnedByUnit) {
		return recovery.OwnedByUnits + ", and a script cannot hold or start them"
	}

	if why := whyInstanceHasNoScript(c); why != "" {
		return why
	}

	// No test could let such a script continue: without the volume it may lose the newest data, and with it the analysis is outdated.
	lacksVolume := func(n *analyze.Node) bool { return n.Status.LacksVolume() && !isLeftAlone(p, p.Commands, n.Name) }
	if n := lists.First(c.Nodes, lacksVolume); n != nil {
		return "a volume of " + n.Name + " is not mounted, and may have newer data. Mount it, or remove its obsolete line from /etc/fstab. Then collect again"
	}

	if recovery.StopsServing(p.Commands) && !slices.ContainsFunc(p.Commands, isStart) {
		return "the plan stops the cluster, and only the next analysis can start it"
	}

	// A script reports success at its end, so the transactions that it left out would go unnoticed.
	if base := recovery.NodeNamed(c, p.Base); p.Restore != nil && base != nil && base.BackupSet != nil {
		if shortfall := base.BackupSet.Shortfall; shortfall != "" {
			return shortfall
		}
	}

	for _, command := range p.Commands {
		if command.Work == nil || command.Server() != analyze.Stops {
			continue
		}
		for _, site := range command.Work.Sites {
			if servesAnotherHistory(recovery.NodeNamed(c, site.Node), p) {
				return "a script does not stop a searchd that accepts writes, as on " + site.Node + ". For a script, stop it yourself, and collect again"
			}

			canAsk := site.Probe != nil && site.Probe.Protocol != ""
			runs := func(n *analyze.Node) bool { return n.Name == site.Node && n.Observed.Running }
			if !canAsk && slices.ContainsFunc(c.Nodes, runs) {
				return "the server of " + site.Node + " is running, and a script cannot check whether it serves clients"
			}
		}
	}
	return NoScript(p)
}

// servesAnotherHistory reports whether a plan resets a running Manticore node once its stop has shown that no client has written.
func servesAnotherHistory(n *analyze.Node, p *analyze.Plan) bool {
	return n != nil && n.System == "manticore" && slices.ContainsFunc(p.Basis, func(x analyze.Premise) bool {
		return x.ID == analyze.LatestState && x.Subject == n.Name && x.Support == analyze.Shown
	})
}

// whyInstanceHasNoScript refuses all servers under units such as mariadb@a: a script reads the peers and the log from the options of the package's unit.
func whyInstanceHasNoScript(c *analyze.Cluster) string {
	for _, n := range c.Nodes {
		model, ok := n.Model.(analyze.InstanceModel)
		if !ok {
			continue
		}
		switch unit, possible := model.Instance(); {
		case unit != "":
			return n.Name + " is the instance " + unit + ", and a script handles only the unit of the package"
		case len(possible) > 0:
			return n.Name + " may be the instance " + strings.Join(possible, " or ") + ", but the steps are for the unit of the package. " +
				"For the right steps, use lastwrite collect, or copy /etc with only that data directory, under its full path"
		}
	}
	return ""
}
