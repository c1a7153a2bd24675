package wesql

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/parse/optionfile"
)

// These are the steps of WeSQL's guide "Rebuild a WeSQL Cluster Data Node": find the leader, demote the lost node, prepare my.cnf,
// start the node as a learner, and rejoin it. A step that the member list shows as done is left out.

// lostMembers returns the addresses without a directory that a new data node can take. After the guide's second step
// the address is that of a learner, or of a former member.
func (g *group) lostMembers() []string {
	if _, absent := g.unknown(); len(absent) > 0 || slices.ContainsFunc(g.servers(), (*model).serves) {
		return absent
	}
	isAbsent := func(address string) bool {
		return strings.Contains(address, ":") && !slices.ContainsFunc(g.servers(), func(m *model) bool { return m.own() == address })
	}
	if lost := lists.Where(g.options.Lost, isAbsent); len(lost) > 0 {
		return lost
	}
	if learners := lists.Where(g.learners, isAbsent); len(learners) > 0 || !g.hasOnlyLoggers() {
		return learners
	}

	// Of several, any may have been a logger, so the operator has to name the data node.
	if dropped := lists.Where(g.droppedAddresses(), isAbsent); len(dropped) == 1 {
		return dropped
	}
	return nil
}

// rebuildBesideSurvivors starts the quorum that is left, and adds the new node h to it. top has the longest log.
func (g *group) rebuildBesideSurvivors(top *model, h *recovery.Host, address string) []recovery.Action {
	alive := g.servers()
	down := lists.Where(alive, func(m *model) bool { return !m.Node.Running })
	starts := do.OnEach(hosts(down), do.Start{Why: "skip this if it is running. The cluster needs a quorum"})
	if g.moved() {
		starts = g.restartsAtNewAddresses(alive)
	}
	leaders, find := g.findLeader(top)
	removal, isListed := g.removeLost(leaders, address)

	start := startWith(h, g.forceChange(g.addressNow(address)), "it starts as a learner, and restores its tables from the object store")
	out := slices.Concat(starts, []recovery.Action{find}, removal, g.emptied(h, address), []recovery.Action{start})
	out = append(out, g.rejoin(leaders, h, g.addressNow(address), isListed)...)
	if hasNoUnit(h) { // the options of its start are in no file, and end with the process
		return out
	}
	return append(out, dropOptions(h), g.confirmDataNode(h)) // not while it applies its log: see serving
}

// removeLost takes the vote from a lost member. isListed says that its replacement is then a known learner.
func (g *group) removeLost(leaders []*recovery.Host, address string) (removal []recovery.Action, isListed bool) {
	listed := g.listedAddress(address)
	isListed = slices.Contains(g.addr, address) || slices.Contains(g.learners, address)
	if slices.Contains(g.addr, address) {
		removal = callOnLeader(leaders, "downgrade_follower", listed, hasRole(leaders, listed, "Follower"), "demote the lost node to a learner")
	}
	if isListed && listed != g.addressNow(address) {
		isLearner := hasRole(leaders, listed, "Learner")
		removal = append(removal, callOnLeader(leaders, "drop_learner", listed, isLearner, "remove its old address from the cluster")...)
		isListed = false
	}
	return removal, isListed
}

// replaceLogger has the steps of the guide for a lost logger, which is initialized instead of restored.
func (g *group) replaceLogger(base *model, h *recovery.Host, address string) []recovery.Action {
	leaders, find := g.findLeader(base)
	removal, isListed := g.removeLost(leaders, address)
	now := g.addressNow(address)
	return slices.Concat([]recovery.Action{find}, removal, g.startNewLogger(h, now), g.promote(leaders, h, now, isListed))
}

// findLeader returns the hosts that may lead, and the step that tells which one does.
func (g *group) findLeader(asked *model) ([]*recovery.Host, recovery.Action) {
	if leader := g.leader(); leader != nil && !g.moved() {
		h := leader.host()
		stillLeads := local("CURRENT_LEADER", leader.own())
		stillLeads.Slow = false // no election is pending
		return []*recovery.Host{h}, do.Check{
			SQL: leaderQuery, Expect: stillLeads,
			Why: "confirm that this node is still the leader: CURRENT_LEADER is " + leader.own() + ". Otherwise collect again",
		}.On(h)
	}
	find := awaitAnyLeader(asked.host())
	find.Why = "find the leader: CURRENT_LEADER has its address"
	return hosts(lists.Where(g.servers(), g.votes)), find
}

// rejoin makes a voter of a data node that runs as a learner.
func (g *group) rejoin(leaders []*recovery.Host, h *recovery.Host, address string, isListed bool) []recovery.Action {
	out := g.promote(leaders, h, address, isListed)
	if len(g.loggersThatKeepTheLead()) > 0 && !g.hasVotingDataNode() {
		out = append(out, callOnLeader(leaders, "change_leader", address, hasRole(leaders, address, "Follower"), "hand the leadership to the data node")...)
	}
	return append(out, g.confirmDataNode(h))
}

// loggersThatKeepTheLead returns the voters that serve no client, and yet do not hand over to a data node
// (plugin/raft_replication/raft/consensus/algorithm/paxos.cc leaderTransferIfNecessary_).
func (g *group) loggersThatKeepTheLead() []*model {
	return lists.Where(g.servers(), func(m *model) bool {
		isOn, isSet := optionfile.ParseBool(m.option(autoLeaderTransfer))
		return isSet && !isOn && m.logger() && g.votes(m)
	})
}

const autoLeaderTransfer = "raft_replication_auto_leader_transfer"

// warnOfLeadingLoggers is for a plan that leaves the choice of the leader to an election.
func (g *group) warnOfLeadingLoggers(d *plan.Draft) {
	loggers := lists.Map(g.loggersThatKeepTheLead(), func(m *model) string { return m.Name })
	dataNode := lists.First(g.servers(), func(m *model) bool { return g.votes(m) && !m.logger() && m.own() != "" })
	if len(loggers) == 0 || dataNode == nil || !slices.ContainsFunc(d.Actions, func(a recovery.Action) bool { return a.Op == recovery.Start }) {
		return
	}
	d.Warnings = append(d.Warnings, fmt.Sprintf("%s is off on %s. If a logger becomes the leader, no node serves clients until you run this there: %s.",
		autoLeaderTransfer, prose.Join(loggers), call(nil, "change_leader", g.addressNow(dataNode.own()), "").Text))
}

func (g *group) hasVotingDataNode() bool {
	return slices.ContainsFunc(g.servers(), func(m *model) bool { return m.serves() && g.votes(m) })
}

// promote gives a running learner its vote, once it has caught up.
func (g *group) promote(leaders []*recovery.Host, h *recovery.Host, address string, isListed bool) (out []recovery.Action) {
	if !isListed {
		onlyOnLeader := prose.If(len(leaders) > 1, " WHERE SERVER_ID > 0") // the sum of no rows is NULL
		isUnlisted := globalMembers + onlyOnLeader + recovery.SQL(" HAVING SUM(IP_PORT = %s) = 0", address)
		out = callOnLeader(leaders, "add_learner", address, isUnlisted, "add the node as a learner")
	}

	// upgrade_learner would also promote a node that the leader has never reached: see admit.
	caughtUp := local("IF(CURRENT_LEADER = '', 0, LAST_LOG_INDEX)", "")
	caughtUp.AtLeast = g.sharedEnd()
	out = append(out, do.Check{
		SQL: leaderQuery, Expect: caughtUp,
		Why: fmt.Sprintf("continue when the learner has caught up: it has a CURRENT_LEADER, and LAST_LOG_INDEX is at least %s", prose.Number(caughtUp.AtLeast)),
	}.On(h))

	isLearner := hasRole(leaders, address, "Learner")
	return append(out, callOnLeader(leaders, "upgrade_learner", address, isLearner, "promote the learner to a follower. On error 6, retry")...)
}

// sharedEnd returns the last index that the log of each voter reaches, and so that of any leader.
func (g *group) sharedEnd() uint64 {
	voters := lists.Where(g.servers(), func(m *model) bool { return g.votes(m) && m.log.HasEntries })
	if len(voters) == 0 {
		return 1
	}
	return slices.Min(lists.Map(voters, func(m *model) uint64 { return m.log.Index }))
}

func (g *group) confirmDataNode(h *recovery.Host) recovery.Action {
	if g.hasVotingDataNode() {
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
func (g *group) unpromotedDataNode() *model {
	if slices.ContainsFunc(g.servers(), func(m *model) bool { return g.votes(m) && !m.logger() }) || len(g.verdict.Missing) > 0 {
		return nil
	}
	return lists.First(g.servers(), func(m *model) bool { return m.serves() && !m.logger() && m.own() != "" && !g.votes(m) })
}

// finishRebuild adds the guide's last step to a plan that starts such a data node, or finds it running.
func (w *restart) finishRebuild(d *plan.Draft) {
	g := w.group
	m := g.unpromotedDataNode()
	if m == nil || w.alone() || !slices.Contains(w.starting(), m) {
		return
	}
	voters := lists.Where(w.starting(), g.votes)
	if len(voters) == 0 {
		return
	}

	if !slices.ContainsFunc(g.servers(), func(o *model) bool { return !o.Node.Running }) && d.Kind != analyze.Repair {
		d.Actions = nil
		d.Kind = analyze.Begin
		d.Title = plan.Title{}
		d.Title.Tell("The data node " + m.Name + " is running, but has no vote, so no node serves clients")
	}
	leaders, find := g.findLeader(voters[0])
	steps := append([]recovery.Action{find}, g.rejoin(leaders, m.host(), m.own(), slices.Contains(g.learners, m.own()))...)
	if len(d.Actions) > 0 {
		steps = afterwards(steps)
	}
	d.Actions = append(d.Actions, steps...)
	if len(d.Placement) > 0 {
		d.Placement = append(d.Placement, steps...)
	}
	d.Title.After = append(d.Title.After, "rejoin "+m.Name+" with upgrade_learner")
}
