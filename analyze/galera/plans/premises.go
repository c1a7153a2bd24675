package plans

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/checks"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/restore"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

const copyAgain = "provide the present directory of each member, copied after its server has stopped"

// premises returns what every plan that continues from base rests on, apart from the comparisons of the nodes.
func premises(g *state.Group, base *state.Model) []analyze.Premise {
	return slices.Concat(membersPremises(g, base), outsideWritesPremises(g, base), durabilityPremises(g, base), []analyze.Premise{filesPremise(base)})
}

// membersPremises say whether a member may be ahead without a directory that shows it.
func membersPremises(g *state.Group, base *state.Model) []analyze.Premise {
	claim := analyze.MembersPresent.Of("")
	if base.IsPrimary() && slices.Contains(g.Up, base) {
		return []analyze.Premise{claim.Shown(base.Name()+" is in a Primary Component, which has every acknowledged write", base.ServerEvidence())}
	}
	var premises []analyze.Premise
	if restored := g.RestoredMembers(); len(restored) > 0 && len(g.Up) == 0 {
		doubt := prose.Join(state.PeerNames(restored)) + " may have been ahead; " + whyOutdated(g, restored)
		premises = append(premises, analyze.LatestState.Of("").Unknown(doubt).EndedBy(copyAgain))
	} else if suspects := g.SuspectedCopies(base); len(suspects) > 0 && len(g.Up) == 0 {
		premises = append(premises, analyze.LatestState.Of("").Unknown(fmt.Sprintf(
			"%s did not leave the cluster last, and the directory of %s may be an older backup", base.Name(), strings.Join(state.Names(suspects), " or "))).EndedBy(copyAgain))
	}
	view := g.NewestView()
	switch why := g.Unseen(); {
	case why != "":
		return append(premises, claim.Unknown(why).EndedByLookUp())
	case g.Verdict.Provisional:
		missing := g.Verdict.Missing
		return append(premises, claim.Unknown(prose.Join(missing)+prose.Verb(len(missing), " was", " were")+" not provided").InGeneral())
	case len(g.AbsentFromCommonHistory(base)) > 0:
		absent := g.AbsentFromCommonHistory(base)
		why := prose.Join(absent) + " may have been ahead before the cluster UUIDs differed, and " + prose.Verb(len(absent), "was", "were") + " not provided"
		return append(premises, claim.Unknown(why).EndedBy("provide all members"))
	case len(g.Missing) == 0 && len(g.NotGiven()) > 0:
		return append(premises, claim.Assumed("no member has later writes than the backup"))
	case view != nil && g.HasPresumedArbitrator(view):
		return append(premises, claim.Standing("the unnamed member of the newest view is the arbitrator: all other nodes of wsrep_cluster_address were provided"))
	case view != nil:
		return append(premises, claim.Shown("each data node of the newest view was provided",
			analyze.Quote(g.Holder(view), view.Source, "members: "+prose.Join(state.PeerNames(view.Members)))))
	case base.Clean() && base.State != nil && base.State.SafeToBootstrap:
		return append(premises, claim.Shown(base.Name()+" left the cluster last", base.At(base.State.SafeField.Span, "safe_to_bootstrap: 1")))
	case g.HasAllReplicas():
		return append(premises, claim.Shown("each pod of the MariaDB resource was provided", checks.ResourceEvidence(g, "spec.replicas", fmt.Sprint(len(g.Nodes)))))
	}

	noOthers := claim.Assumed(restore.NoOthers).EndedBy("provide the other members, or an error log that names them")
	noOthers.Advice = "add the servers' error logs, which name all members, or the directory of any other member"
	return append(premises, noOthers)
}

// whyOutdated explains why the directories of members end before what their peers saw of them.
func whyOutdated(g *state.Group, members []ondisk.Peer) string {
	dirs := lists.Where(g.Nodes, func(m *state.Model) bool { return slices.ContainsFunc(members, m.Is) })
	switch {
	case slices.ContainsFunc(dirs, (*state.Model).IsUp):
		return "the other nodes saw a later position than the files show"
	case slices.ContainsFunc(dirs, func(m *state.Model) bool { return m.Node.Observed.Leftovers.HasData() }):
		return "only a directory that an earlier recovery has set aside is left of " + prose.Join(state.PeerNames(members))
	case slices.ContainsFunc(dirs, func(m *state.Model) bool { return m.FlushesLate() && !m.Clean() }):
		return "the last commits did not reach the disk (innodb_flush_log_at_trx_commit is not 1), or the copy is older"
	}
	return "you provided only an older backup or snapshot of " + prose.Join(state.PeerNames(members))
}

// outsideWritesPremises say whether a node other than the base may have rows that no seqno counts.
func outsideWritesPremises(g *state.Group, base *state.Model) []analyze.Premise {
	premises := []analyze.Premise{analyze.NoOutsideWrites.Of("").Standing("no session or server wrote with wsrep_on=OFF, unless a log shows it")}
	for _, m := range g.Nodes {
		claim := analyze.NoOutsideWrites.Of(m.Name())
		peer := lists.First(g.Nodes, func(o *state.Model) bool { return g.HaveSameData(m, o) && (m == base || o == base) })
		if peer != nil {
			premises = append(premises, claim.Shown(m.Name()+" has the same rows as "+peer.Name(), m.RowsEvidence()))
			continue
		}
		if g.OnlyLacksWriteSets(m, base) {
			continue
		}

		switch {
		case m.Condition.Usable() && m.SwitchedOff() && !m.HasLoggedRunsWithoutGalera() && !m.IsUp():
			premises = append(premises, claim.Unknown(m.Name()+" may have written without replication: wsrep_on is off in its option file, "+
				"and no error log covers that time", m.At(m.Layout.Server.WsrepOn.At, "wsrep_on")...).EndedBy(state.CompareRows))
		case m == base:
		case m.Log.Upgraded != nil && m.Condition.Usable(): // mysql_upgrade_info shows an upgrade, and not that nothing else wrote
			premises = append(premises, claim.Assumed("no application wrote to "+m.Name()+" while it was upgraded without Galera",
				m.At(m.Log.Upgraded.Span, m.Log.Upgraded.Quote)...).EndedBy(state.CompareRows))
		}
		if m != base && m.MayBeVotedOut() {
			premises = append(premises, votedOutPremise(g, m, base))
		}
	}
	return premises
}

func filesPremise(m *state.Model) analyze.Premise {
	claim := analyze.FilesComplete.Of(m.Name())
	switch {
	case m.IsUp():
		return claim.Standing("the running server of " + m.Name() + " has its table files")
	case m.Engine.Listed && len(m.Lost) > 0:
		return claim.Standing(m.Name() + " has its tablespaces, except those that the findings name")
	case m.Engine.Listed:
		return claim.Shown(m.Name()+" has the tablespaces that its dictionary lists", m.Whole(m.Layout.SystemFile("ibdata1"), "data dictionary"))
	}
	return claim.Standing(m.Name() + " has all its tablespaces; its dictionary could not be read, so they were compared with its definitions and its peers")
}
