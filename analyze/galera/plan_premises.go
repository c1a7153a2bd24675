package galera

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/internal/ondisk"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

const copyAgain = "provide the present directory of each member, copied after its server has stopped"

// premises returns what every plan that continues from base rests on, apart from the comparisons of the nodes.
func (g *group) premises(base *model) []analyze.Premise {
	return slices.Concat(g.membersPremises(base), g.outsideWritesPremises(base), g.durabilityPremises(base), []analyze.Premise{base.filesPremise()})
}

// membersPremises say whether a member may be ahead without a directory that shows it.
func (g *group) membersPremises(base *model) []analyze.Premise {
	claim := analyze.MembersPresent.Of("")
	if base.isPrimary() && slices.Contains(g.up, base) {
		return []analyze.Premise{claim.Shown(base.name()+" is in a Primary Component, which has every acknowledged write", base.serverEvidence())}
	}
	var premises []analyze.Premise
	if restored := g.restoredMembers(); len(restored) > 0 && len(g.up) == 0 {
		doubt := prose.Join(peerNames(restored)) + " may have been ahead; " + g.whyOutdated(restored)
		premises = append(premises, analyze.LatestState.Of("").Unknown(doubt).EndedBy(copyAgain))
	} else if suspects := g.suspectedCopies(base); len(suspects) > 0 && len(g.up) == 0 {
		premises = append(premises, analyze.LatestState.Of("").Unknown(fmt.Sprintf(
			"%s did not leave the cluster last, and the directory of %s may be an older backup", base.name(), strings.Join(names(suspects), " or "))).EndedBy(copyAgain))
	}
	view := g.newestView()
	switch why := g.unseen(); {
	case why != "":
		return append(premises, claim.Unknown(why).EndedBy(analyze.LookUpLastWrites))
	case g.verdict.Provisional:
		missing := g.verdict.Missing
		return append(premises, claim.Unknown(prose.Join(missing)+prose.Verb(len(missing), " was", " were")+" not provided").InGeneral())
	case len(g.absentFromCommonHistory(base)) > 0:
		absent := g.absentFromCommonHistory(base)
		why := prose.Join(absent) + " may have been ahead before the cluster UUIDs differed, and " + prose.Verb(len(absent), "was", "were") + " not provided"
		return append(premises, claim.Unknown(why).EndedBy("provide all members"))
	case len(g.missing) == 0 && len(g.notGiven()) > 0:
		return append(premises, claim.Assumed("no member has later writes than the backup"))
	case view != nil && g.hasPresumedArbitrator(view):
		return append(premises, claim.Standing("the unnamed member of the newest view is the arbitrator: all other nodes of wsrep_cluster_address were provided"))
	case view != nil:
		return append(premises, claim.Shown("each data node of the newest view was provided",
			analyze.Quote(g.holder(view), view.Source, "members: "+prose.Join(peerNames(view.Members)))))
	case base.clean() && base.State != nil && base.State.SafeToBootstrap:
		return append(premises, claim.Shown(base.name()+" left the cluster last", base.at(base.State.SafeField.Span, "safe_to_bootstrap: 1")))
	case g.hasAllReplicas():
		return append(premises, claim.Shown("each pod of the MariaDB resource was provided", g.resourceEvidence("spec.replicas", fmt.Sprint(len(g.nodes)))))
	}

	noOthers := claim.Assumed(recovery.NoOthers).EndedBy("provide the other members, or an error log that names them")
	noOthers.Advice = "add the servers' error logs, which name all members, or the directory of any other member"
	return append(premises, noOthers)
}

// whyOutdated explains why the directories of members end before what their peers saw of them.
func (g *group) whyOutdated(members []ondisk.Peer) string {
	dirs := lists.Where(g.nodes, func(m *model) bool { return slices.ContainsFunc(members, m.is) })
	switch {
	case slices.ContainsFunc(dirs, (*model).isUp):
		return "the other nodes saw a later position than the files show"
	case slices.ContainsFunc(dirs, func(m *model) bool { return m.flushesLate() && !m.clean() }):
		return "the last commits did not reach the disk (innodb_flush_log_at_trx_commit is not 1), or the copy is older"
	}
	return "you provided only an older backup or snapshot of " + prose.Join(peerNames(members))
}

// outsideWritesPremises say whether a node other than the base may have rows that no seqno counts.
func (g *group) outsideWritesPremises(base *model) []analyze.Premise {
	premises := []analyze.Premise{analyze.NoOutsideWrites.Of("").Standing("no session or server wrote with wsrep_on=OFF, unless a log shows it")}
	for _, m := range g.nodes {
		claim := analyze.NoOutsideWrites.Of(m.name())
		peer := lists.First(g.nodes, func(o *model) bool { return g.haveSameData(m, o) && (m == base || o == base) })
		if peer != nil {
			premises = append(premises, claim.Shown(m.name()+" has the same rows as "+peer.name(), m.rowsEvidence()))
			continue
		}
		switch {
		case m.Condition.usable() && m.switchedOff() && !m.hasLoggedRunsWithoutGalera() && !m.isUp():
			premises = append(premises, claim.Unknown(m.name()+" may have written without replication: wsrep_on is off in its option file, "+
				"and no error log covers that time", m.at(m.Layout.Server.WsrepOn.At, "wsrep_on")...).EndedBy(compareRows))
		case m == base:
		case m.Log.Upgraded != nil && m.Condition.usable(): // mysql_upgrade_info shows an upgrade, and not that nothing else wrote
			premises = append(premises, claim.Assumed("no application wrote to "+m.name()+" while it was upgraded without Galera",
				m.at(m.Log.Upgraded.Span, m.Log.Upgraded.Quote)...).EndedBy(compareRows))
		}
		if m != base && m.mayBeVotedOut() {
			premises = append(premises, g.votedOutPremise(m, base))
		}
	}
	return premises
}

func (m *model) filesPremise() analyze.Premise {
	claim := analyze.FilesComplete.Of(m.name())
	switch {
	case m.isUp():
		return claim.Standing("the running server of " + m.name() + " has its table files")
	case m.Engine.Listed && len(m.Lost) > 0:
		return claim.Standing(m.name() + " has its tablespaces, except those that the findings name")
	case m.Engine.Listed:
		return claim.Shown(m.name()+" has the tablespaces that its dictionary lists", m.whole(m.Layout.SystemFile("ibdata1"), "data dictionary"))
	}
	return claim.Standing(m.name() + " has all its tablespaces; its dictionary could not be read, so they were compared with its definitions and its peers")
}
