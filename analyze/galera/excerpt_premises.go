package galera

import (
	"cmp"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/restore"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// withRemnants gives a draft that was made from state files and recovered positions its premises. Such evidence
// shows positions, but not that a stopped node still holds its data.
func withRemnants(d plan.Draft, nodes []*remnant) plan.Draft {
	d.Uncopied = lists.Map(nodes, func(r *remnant) string { return r.Name })
	base := lists.First(nodes, func(r *remnant) bool { return r.Name == d.Base })

	members := analyze.MembersPresent.Of("").Assumed(restore.NoOthers)
	if base.isLastMember(nodes) {
		text := base.Name + " left the cluster last, or all members of its last view were provided"
		members = analyze.MembersPresent.Of("").Shown(text, base.stated())
	}

	files := analyze.FilesComplete.Of(base.Name).Assumed("the data files of " + base.Name + " (not checked) are intact")
	d.Premises = []analyze.Premise{
		members, files, base.durability(),
		analyze.NoOutsideWrites.Of("").Standing("no session or server wrote with wsrep_on=OFF"),
	}
	for _, r := range lists.Where(nodes, func(r *remnant) bool { return r != base }) {
		d.Premises = append(d.Premises, r.sharedHistory(base))
	}
	return d
}

func (r *remnant) stated() []analyze.Evidence { return r.Quote(cmp.Or(r.from, "."), r.summary()) }

func (r *remnant) durability() analyze.Premise {
	claim := analyze.CommitsDurable.Of("")
	if r.from == "grastate.dat" || r.end.isStopped {
		return claim.Shown(r.Name+" was shut down", r.stated())
	}
	return claim.Standing("innodb_flush_log_at_trx_commit had its default of 1; no option file was provided")
}

func (r *remnant) sharedHistory(base *remnant) analyze.Premise {
	claim := analyze.InHistory.Of(r.Name)
	if r.safe() {
		return claim.AssumedOfSubject("accepted no writes while separated from "+base.Name, r.stated()...)
	}
	return claim.Standing(base.Name+" continued the history that "+r.Name+" left", r.stated()...)
}
