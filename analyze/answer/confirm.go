package answer

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// addConfirmations ends every plan that starts servers with a check of the result.
func addConfirmations(c *analyze.Cluster) {
	for i := range c.Plans {
		p := &c.Plans[i]
		if p.ID == recovery.AskForFilesID { // its starts are conditional, and the members are not known
			continue
		}
		var base analyze.Position
		if at := slices.IndexFunc(c.Nodes, func(n *analyze.Node) bool { return n.Name == p.Base }); at >= 0 {
			base = c.Nodes[at].Position
		}
		p.Commands, p.Placement = withConfirmation(c, p.Commands, base), withConfirmation(c, p.Placement, base)
	}
}

// withConfirmation appends the final check to commands whose servers can be queried. base
// is the position of the node whose data is kept.
func withConfirmation(cluster *analyze.Cluster, commands []analyze.Command, base analyze.Position) []analyze.Command {
	if slices.ContainsFunc(commands, func(c analyze.Command) bool { return c.Work != nil && c.Work.Confirms != nil }) {
		return commands
	}
	started, members, remote := recovery.StartedSites(commands)
	sites := lists.Where(started, func(s analyze.Site) bool { return s.Probe != nil && s.Probe.Status != "" })
	if len(sites) == 0 {
		return commands
	}
	probe := sites[0].Probe
	// Containers and pods each have their own command line: one of them is enough for a person.
	sites = lists.Where(sites, func(s analyze.Site) bool { return s.Probe.Status == probe.Status })
	target := &analyze.Target{Members: members}
	check := analyze.Command{
		Node:  strings.Join(lists.Map(sites, func(s analyze.Site) string { return s.Node }), ", "),
		Later: true, Check: true, Remote: remote, Work: &analyze.Work{Sites: sites, Confirms: target},
	}
	code := probe.StatusCode
	switch {
	case probe.Protocol == analyze.GaleraProtocol:
		expected := []string{"Primary"}
		// A node that has joined under the zero UUID reports the size 0 until the next change of the membership (measured with MariaDB 11.8).
		showsSize := members > 1 && !joinsUnderZeroUUID(commands, base)
		if showsSize {
			expected = append(expected, fmt.Sprintf("size %d or more", members))
		}
		if position := expectedPosition(commands, base); position > 0 {
			target.History, target.Position = base.History, position
			expected = append(expected, "UUID "+base.History, fmt.Sprintf("last_committed %d or more", position))
		}
		check.Why = prose.If(members > 1, "within a minute, ") + "expect " + prose.Join(expected)
		if probe.Units == "" && showsSize { // only the start of a unit blocks until its node has joined
			code = awaitMembers(probe.BareStatus, members)
		}
		if isComposeStack(cluster) {
			check.Why += ". The stack does not come back by itself after docker compose down and up: collect and analyze again then"
		}
	case probe.Protocol == analyze.ManticoreProtocol: // some of the started hosts may be in other clusters only
		isStarted := func(n *analyze.Node) bool {
			return n.Member == "yes" && slices.ContainsFunc(started, func(s analyze.Site) bool { return s.Node == n.Name })
		}
		target.Cluster, target.Members = cluster.Name, len(lists.Where(cluster.Nodes, isStarted))
		check.Why = "confirm that this command prints synced. A state transfer can delay that"
	case members > 1:
		code = shell.And(code, shell.Cmd(probe.Members))
		check.Why = fmt.Sprintf("confirm that the %d started members are ONLINE", members)
	default:
		check.Why = "confirm that the daemon is ready. This command must succeed"
	}
	return append(slices.Clip(commands), recovery.WithCode(check, step.Reads, code))
}

// countsFromZero reports whether a node is under the zero UUID, or in a new Manticore history. Seqno 0 does not mean that it is empty there.
func countsFromZero(n *analyze.Node) bool {
	return isZeroUUID(n.Position.History) || n.System == "manticore" && n.Running && n.Position.Index == 0
}

func isZeroUUID(history string) bool {
	return strings.Contains(history, "-") && strings.Trim(history, "0-") == ""
}

func joinsUnderZeroUUID(commands []analyze.Command, base analyze.Position) bool {
	forms := func(c analyze.Command) bool { return c.Work != nil && c.Server() == analyze.Forms }
	return isZeroUUID(base.History) && !slices.ContainsFunc(commands, forms)
}

// isComposeStack reports whether Compose starts several members. After a clean stop they wait for a bootstrap, which none of them does.
func isComposeStack(c *analyze.Cluster) bool {
	return len(lists.Where(c.Nodes, func(n *analyze.Node) bool {
		return n.Member != "no" && n.Observed.Start != nil && n.Observed.Start.Compose != nil
	})) > 1
}

// awaitMembers returns a line that prints the status of a Galera cluster once it has a number
// of members, or fails after five minutes.
func awaitMembers(status shell.Code, members int) shell.Code {
	hasAll := shell.Cmd(recovery.Line(`[ "$(echo "$s" | awk '/_size/ { print $2 }')" -ge %d ] 2>/dev/null`, members))
	attempt := shell.Seq(shell.And(status.Between("s=$(", " 2>&1)"), hasAll, shell.Cmd("break")), shell.Cmd("sleep 2"))
	return shell.Seq(shell.Loop(shell.Cmd("for i in $(seq 150)"), attempt), shell.Cmd(`echo "$s"`),
		shell.Say("[ $i != 150 ] || ! echo", "timed out after 5 minutes: check the logs of the missing nodes"))
}

// expectedPosition returns the seqno that a Galera cluster must reach in the history of
// base, 0 if the plan guarantees none. A plan that bootstraps a node says so in its check
// of that node; nodes that restore their Primary Component continue from base.
func expectedPosition(commands []analyze.Command, base analyze.Position) uint64 {
	if strings.Trim(base.History, "0-") == "" { // a bootstrap creates a new history
		return 0
	}
	bootstrapped := false
	for _, c := range commands {
		if c.Work == nil {
			continue
		}
		if bootstrapped && c.Spec.DemandedPosition() > 0 {
			return c.Spec.DemandedPosition()
		}
		bootstrapped = bootstrapped || c.Server() == analyze.Forms
	}
	if bootstrapped || base.Bound != analyze.Exact && base.Bound != analyze.AtLeast {
		return 0
	}
	return base.Index
}
