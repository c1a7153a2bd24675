package answer

import (
	"maps"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// WhyKept words the reason for the backup of a directory that a transfer may overwrite.
func WhyKept(danger string, bytes int64) string {
	return danger + ". The copy needs " + prose.Size(bytes) + "; without that space, copy it to another host instead"
}

const crashRecoveryAdvice = "Crash recovery rewrites data files, as in any start. If a snapshot is quick, take one first."

// A backup is the request to copy the data directory of one node.
type backup struct {
	node *analyze.Node
	risk risk
}

// addBackups asks for a backup of each directory that is at risk and not in the input. p must have a point of no return.
func (s assembly) addBackups(p *analyze.Procedure) {
	changes := map[string][]analyze.Command{}
	for _, x := range lists.Where(p.Commands, changesData) {
		for _, name := range affectedNodes(x) {
			changes[name] = append(changes[name], x)
		}
	}

	before := map[int][]backup{}
	var unprotected []*analyze.Node
	for _, n := range s.cluster.Nodes {
		if risk := s.riskOf(n, changes[n.Name]); risk != noRisk {
			at := backupIndex(n, p.Commands)
			before[at] = append(before[at], backup{n, risk})
		} else if lacksCopy(n) && len(changes[n.Name]) > 0 {
			unprotected = append(unprotected, n)
		}
	}

	for _, at := range slices.Backward(slices.Sorted(maps.Keys(before))) {
		p.Commands = slices.Insert(p.Commands, at, backupCommand(before[at], p.Commands, at))
	}
	p.Advice = s.precautions(unprotected)
}

func changesData(x analyze.Command) bool {
	return x.Changes && !recovery.IsStop(x) || isIrreversible(x)
}

func affectedNodes(x analyze.Command) []string {
	if x.Work == nil {
		return x.Hosts()
	}
	return slices.Concat(x.Hosts(), x.Spec.Reach.Starts)
}

// backupIndex returns the command that the backup of a node precedes. That is the first change of the plan, which follows
// the stops. For a joiner it is its first change after the others serve: earlier edits keep their originals.
func backupIndex(n *analyze.Node, commands []analyze.Command) int {
	first := slices.IndexFunc(commands, changesData)
	own := slices.IndexFunc(commands, func(x analyze.Command) bool {
		return (isIrreversible(x) || x.Later && changesData(x)) && slices.Contains(affectedNodes(x), n.Name)
	})
	if own < 0 || !commands[own].Later || commands[own].Work == nil {
		return first
	}

	// A server that still runs joins as soon as the others serve, and so does one that a cluster manager starts.
	isManaged := func(site analyze.Site) bool {
		return recovery.Kind(site.Kind).HasAgent() || recovery.Kind(site.Kind).HasPods()
	}
	if mayRunAfter(n, commands[:first]) || slices.ContainsFunc(commands[own].Work.Sites, isManaged) {
		return first
	}
	return own
}

// mayRunAfter reports whether the server of a node was seen running, and none of the commands stops it.
func mayRunAfter(n *analyze.Node, commands []analyze.Command) bool {
	stopsIt := func(x analyze.Command) bool { return recovery.IsStop(x) && slices.Contains(x.Hosts(), n.Name) }
	return (n.Observed.Running || n.Observed.IsUp()) && !slices.ContainsFunc(commands, stopsIt)
}

// backupCommand words the backups that precede commands[at].
func backupCommand(backups []backup, commands []analyze.Command, at int) analyze.Command {
	nodes := lists.Map(backups, func(b backup) *analyze.Node { return b.node })
	how := "Copy it to another disk, or take a snapshot."
	if slices.ContainsFunc(nodes, func(n *analyze.Node) bool { return mayRunAfter(n, commands[:at]) }) {
		how = "Take a snapshot: a copy of the files of a running server is not consistent."
	}

	return recovery.WithTask(analyze.Command{
		Node: strings.Join(lists.Map(backups, backup.name), ", "),
		Does: "back up the data directory" + totalSize(nodes...), Why: backupReason(backups),
		Later: commands[at].Later, IsBackup: true,
	}, step.Saves, how)
}

func (b backup) name() string { return b.node.Name }

// backupReason names the nodes only if their risks differ.
func backupReason(backups []backup) string {
	risks := lists.Distinct(backups, func(b backup) risk { return b.risk })
	if len(risks) == 1 {
		return string(risks[0])
	}

	return strings.Join(lists.Map(risks, func(r risk) string {
		names := lists.Map(lists.Where(backups, func(b backup) bool { return b.risk == r }), backup.name)
		return "on " + prose.Join(names) + " " + string(r)
	}), "; ")
}

// totalSize returns the size of data directories in parentheses, "" unless all are known.
func totalSize(nodes ...*analyze.Node) string {
	var total int64
	for _, n := range nodes {
		if n.DataBytes <= 0 || n.IsExcerpt || n.LacksTables && !n.Bundled {
			return ""
		}
		total += n.DataBytes
	}
	return " (" + prose.Size(total) + prose.If(len(nodes) > 1, " in all") + ")"
}

// precautions returns the advice about the nodes that the steps change without a backup.
func (s assembly) precautions(nodes []*analyze.Node) (advice []string) {
	recovers := func(n *analyze.Node) bool {
		return (n.Live || n.Ending == analyze.EndingUnclean) && !n.Observed.IsUp() && s.plan.FateOf(n.Name) == analyze.FateKept
	}
	hasOwnAdvice := func(x analyze.Command) bool { return x.Work != nil && x.Spec.Effect.Has(step.Recovers) }
	if slices.ContainsFunc(nodes, recovers) && !slices.ContainsFunc(s.plan.Commands, hasOwnAdvice) {
		advice = append(advice, crashRecoveryAdvice)
	}
	return advice
}
