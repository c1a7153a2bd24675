package plans

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/wesql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/wesql/state"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/optionfile"
)

// These are the steps of WeSQL's guide "Rebuild a WeSQL Cluster Data Node": find the leader, demote the lost node, prepare my.cnf,
// start the node as a learner, and rejoin it. A step that the member list shows as done is left out.

// lostMembers returns the addresses without a directory that a new data node can take. After the guide's second step
// the address is that of a learner, or of a former member.
func lostMembers(g *state.Group) []string {
	if _, absent := g.Unknown(); len(absent) > 0 || slices.ContainsFunc(g.Servers(), (*ondisk.Model).Serves) {
		return absent
	}
	isAbsent := func(address string) bool {
		return strings.Contains(address, ":") && !slices.ContainsFunc(g.Servers(), func(m *ondisk.Model) bool { return m.Own() == address })
	}
	if lost := lists.Where(g.Options.Lost, isAbsent); len(lost) > 0 {
		return lost
	}
	if learners := lists.Where(g.Learners, isAbsent); len(learners) > 0 || !g.HasOnlyLoggers() {
		return learners
	}

	// Of several, any may have been a logger, so the operator has to name the data node.
	if dropped := lists.Where(g.DroppedAddresses(), isAbsent); len(dropped) == 1 {
		return dropped
	}
	return nil
}

// rebuildBesideSurvivors starts the quorum that is left, and adds the new node h to it. top has the longest log.
func rebuildBesideSurvivors(g *state.Group, top *ondisk.Model, h *recovery.Host, address string) []recovery.Action {
	alive := g.Servers()
	down := lists.Where(alive, func(m *ondisk.Model) bool { return !m.Node.Running })
	starts := do.OnEach(hosts(down), do.Start{Why: "skip this if it is running. The cluster needs a quorum"})
	if g.Moved() {
		starts = restartsAtNewAddresses(g, alive)
	}
	leaders, find := findLeader(g, top)
	removal, isListed := removeLost(g, leaders, address)

	start := startWith(h, forceChange(g, g.AddressNow(address)), "it starts as a learner, and restores its tables from the object store")
	out := slices.Concat(starts, []recovery.Action{find}, removal, emptied(g, h, address), []recovery.Action{start})
	out = append(out, rejoin(g, leaders, h, g.AddressNow(address), isListed)...)
	if hasNoUnit(h) { // the options of its start are in no file, and end with the process
		return out
	}
	return append(out, dropOptions(h), confirmDataNode(g, h)) // not while it applies its log: see serving
}

// removeLost takes the vote from a lost member. isListed says that its replacement is then a known learner.
func removeLost(g *state.Group, leaders []*recovery.Host, address string) (removal []recovery.Action, isListed bool) {
	listed := g.ListedAddress(address)
	isListed = slices.Contains(g.Addr, address) || slices.Contains(g.Learners, address)
	if slices.Contains(g.Addr, address) {
		removal = callOnLeader(leaders, "downgrade_follower", listed, hasRole(leaders, listed, "Follower"), "demote the lost node to a learner")
	}
	if isListed && listed != g.AddressNow(address) {
		isLearner := hasRole(leaders, listed, "Learner")
		removal = append(removal, callOnLeader(leaders, "drop_learner", listed, isLearner, "remove its old address from the cluster")...)
		isListed = false
	}
	return removal, isListed
}

// replaceLogger has the steps of the guide for a lost logger, which is initialized instead of restored.
func replaceLogger(g *state.Group, base *ondisk.Model, h *recovery.Host, address string) []recovery.Action {
	leaders, find := findLeader(g, base)
	removal, isListed := removeLost(g, leaders, address)
	now := g.AddressNow(address)
	return slices.Concat([]recovery.Action{find}, removal, startNewLogger(g, h, now), promote(g, leaders, h, now, isListed))
}

// findLeader returns the hosts that may lead, and the step that tells which one does.
func findLeader(g *state.Group, asked *ondisk.Model) ([]*recovery.Host, recovery.Action) {
	if leader := g.Leader(); leader != nil && !g.Moved() {
		h := leader.Host()
		stillLeads := local("CURRENT_LEADER", leader.Own())
		stillLeads.Slow = false // no election is pending
		return []*recovery.Host{h}, do.Check{
			SQL: leaderQuery, Expect: stillLeads,
			Why: "confirm that this node is still the leader: CURRENT_LEADER is " + leader.Own() + ". Otherwise collect again",
		}.On(h)
	}
	find := awaitAnyLeader(asked.Host())
	find.Why = "find the leader: CURRENT_LEADER has its address"
	return hosts(lists.Where(g.Servers(), g.Votes)), find
}

// rejoin makes a voter of a data node that runs as a learner.
func rejoin(g *state.Group, leaders []*recovery.Host, h *recovery.Host, address string, isListed bool) []recovery.Action {
	out := promote(g, leaders, h, address, isListed)
	if len(loggersThatKeepTheLead(g)) > 0 && !hasVotingDataNode(g) {
		out = append(out, callOnLeader(leaders, "change_leader", address, hasRole(leaders, address, "Follower"), "hand the leadership to the data node")...)
	}
	return append(out, confirmDataNode(g, h))
}

// loggersThatKeepTheLead returns the voters that serve no client, and yet do not hand over to a data node
// (plugin/raft_replication/raft/consensus/algorithm/paxos.cc leaderTransferIfNecessary_).
func loggersThatKeepTheLead(g *state.Group) []*ondisk.Model {
	return lists.Where(g.Servers(), func(m *ondisk.Model) bool {
		isOn, isSet := optionfile.ParseBool(m.Option(autoLeaderTransfer))
		return isSet && !isOn && m.Logger() && g.Votes(m)
	})
}

const autoLeaderTransfer = "raft_replication_auto_leader_transfer"

// warnOfLeadingLoggers is for a plan that leaves the choice of the leader to an election.
func warnOfLeadingLoggers(g *state.Group, d *plan.Draft) {
	loggers := lists.Map(loggersThatKeepTheLead(g), func(m *ondisk.Model) string { return m.Name })
	dataNode := lists.First(g.Servers(), func(m *ondisk.Model) bool { return g.Votes(m) && !m.Logger() && m.Own() != "" })
	if len(loggers) == 0 || dataNode == nil || !slices.ContainsFunc(d.Actions, func(a recovery.Action) bool { return a.Op == recovery.Start }) {
		return
	}
	d.Warnings = append(d.Warnings, fmt.Sprintf("%s is off on %s. If a logger becomes the leader, no node serves clients until you run this there: %s.",
		autoLeaderTransfer, prose.Join(loggers), call(nil, "change_leader", g.AddressNow(dataNode.Own()), "").Text))
}

func hasVotingDataNode(g *state.Group) bool {
	return slices.ContainsFunc(g.Servers(), func(m *ondisk.Model) bool { return m.Serves() && g.Votes(m) })
}

// promote gives a running learner its vote, once it has caught up.
func promote(g *state.Group, leaders []*recovery.Host, h *recovery.Host, address string, isListed bool) (out []recovery.Action) {
	if !isListed {
		onlyOnLeader := prose.If(len(leaders) > 1, " WHERE SERVER_ID > 0") // the sum of no rows is NULL
		isUnlisted := globalMembers + onlyOnLeader + recovery.SQL(" HAVING SUM(IP_PORT = %s) = 0", address)
		out = callOnLeader(leaders, "add_learner", address, isUnlisted, "add the node as a learner")
	}

	// upgrade_learner would also promote a node that the leader has never reached: see admit.
	caughtUp := local("IF(CURRENT_LEADER = '', 0, LAST_LOG_INDEX)", "")
	caughtUp.AtLeast = sharedEnd(g)
	out = append(out, do.Check{
		SQL: leaderQuery, Expect: caughtUp,
		Why: fmt.Sprintf("continue when the learner has caught up: it has a CURRENT_LEADER, and LAST_LOG_INDEX is at least %s", prose.Number(caughtUp.AtLeast)),
	}.On(h))

	isLearner := hasRole(leaders, address, "Learner")
	return append(out, callOnLeader(leaders, "upgrade_learner", address, isLearner, "promote the learner to a follower. On error 6, retry")...)
}

// sharedEnd returns the last index that the log of each voter reaches, and so that of any leader.
func sharedEnd(g *state.Group) uint64 {
	voters := lists.Where(g.Servers(), func(m *ondisk.Model) bool { return g.Votes(m) && m.Log.HasEntries })
	if len(voters) == 0 {
		return 1
	}
	return slices.Min(lists.Map(voters, func(m *ondisk.Model) uint64 { return m.Log.Index }))
}

func confirmDataNode(g *state.Group, h *recovery.Host) recovery.Action {
	if hasVotingDataNode(g) {
		return do.Check{SQL: leaderQuery, Why: "confirm that LAST_APPLY_INDEX reaches that of the leader"}.On(h)
	}
	confirm := serving(h)
	confirm.Why = "confirm that ROLE becomes Leader and SERVER_READY_FOR_RW becomes Yes. Until then, do not stop it or change a logger"
	return confirm
}

// globalMembers lists the members only on the leader. Any other node returns one row of zeros and empty texts
// (plugin/raft_replication/i_s_consensus.cc fill_wesql_cluster_global). If a plan has a call for only one host, that row must
// satisfy its condition: the call then fails on a former leader, and is not skipped as done.
const globalMembers = "SELECT 1 FROM information_schema.wesql_cluster_global"

func hasRole(leaders []*recovery.Host, address, role string) string {
	return globalMembers + " WHERE " + prose.If(len(leaders) == 1, "SERVER_ID = 0 OR ") + recovery.SQL("IP_PORT = %s AND ROLE = %s", address, role)
}

// callOnLeader runs a procedure on that of the hosts which leads. A script does so where the statement in when returns a row.
func callOnLeader(leaders []*recovery.Host, procedure, address, when, why string) []recovery.Action {
	a := call(nil, procedure, address, prose.Either(len(leaders) > 1, "only on the leader: "+why, why+". If this node no longer leads, collect again"))
	a.When = when
	a.Promotes = true
	return recovery.Each(leaders, a)
}

// unpromotedDataNode returns the data node of a cluster whose voters are all loggers, nil for other clusters.
// No client gets an answer until it votes, because a learner cannot lead.
func unpromotedDataNode(g *state.Group) *ondisk.Model {
	if slices.ContainsFunc(g.Servers(), func(m *ondisk.Model) bool { return g.Votes(m) && !m.Logger() }) || len(g.Verdict.Missing) > 0 {
		return nil
	}
	return lists.First(g.Servers(), func(m *ondisk.Model) bool { return m.Serves() && !m.Logger() && m.Own() != "" && !g.Votes(m) })
}

// finishRebuild adds the guide's last step to a plan that starts such a data node, or finds it running.
func (w *restart) finishRebuild(d *plan.Draft) {
	g := w.group
	m := unpromotedDataNode(g)
	if m == nil || w.alone() || !slices.Contains(w.starting(), m) {
		return
	}
	voters := lists.Where(w.starting(), g.Votes)
	if len(voters) == 0 {
		return
	}

	if !slices.ContainsFunc(g.Servers(), func(o *ondisk.Model) bool { return !o.Node.Running }) && d.Kind != analyze.Repair {
		d.Actions = nil
		d.Kind = analyze.Begin
		d.Title = plan.Title{}
		d.Title.Tell("The data node " + m.Name + " is running, but has no vote, so no node serves clients")
	}
	leaders, find := findLeader(g, voters[0])
	steps := append([]recovery.Action{find}, rejoin(g, leaders, m.Host(), m.Own(), slices.Contains(g.Learners, m.Own()))...)
	if len(d.Actions) > 0 {
		steps = afterwards(steps)
	}
	d.Actions = append(d.Actions, steps...)
	if len(d.Placement) > 0 {
		d.Placement = append(d.Placement, steps...)
	}
	d.Title.After = append(d.Title.After, "rejoin "+m.Name+" with upgrade_learner")
}
