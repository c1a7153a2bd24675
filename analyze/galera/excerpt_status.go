package galera

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// readStatus takes the position that a running server says. Without a primary
// component it commits nothing, so that this is its end.
func (r *remnant) readStatus() {
	seqno, err := strconv.ParseInt(r.Status["wsrep_last_committed"], 10, 64)
	uuid, ok := galera.ParseUUID(cmp.Or(r.Status["wsrep_local_state_uuid"], r.Status["wsrep_cluster_state_uuid"]))
	if err == nil && ok && !uuid.IsZero() && seqno >= 0 {
		r.uuid, r.seqno, r.from, r.ended = uuid, seqno, "the running server", true
	}
}

func (r *remnant) runs() bool    { return r.Status != nil }
func (r *remnant) primary() bool { return r.Status["wsrep_cluster_status"] == "Primary" }

// unsyncedState explains the state of a running server that is not Synced, "" if its status shows none.
func (r *remnant) unsyncedState() string {
	state := r.Status["wsrep_local_state_comment"]
	meaning := map[string]string{
		"Donor/Desynced": "it sends a state transfer, runs a backup, or has wsrep_desync=ON",
		"Joining":        "it waits for a state transfer",
		"Joined":         "it still applies the writes that it missed",
		"Inconsistent":   "it has left the cluster, and needs an SST",
	}[state]
	return prose.If(meaning != "", "%s is %s: %s.", r.Name, state, meaning)
}

// decideRunning says what to do where servers run that nobody has to start. It
// returns false if they don't tell enough.
func decideRunning(c *analyze.Cluster, nodes []*remnant) (plan.Draft, bool) {
	name := func(r *remnant) string { return r.Name }
	alive := lists.Where(nodes, (*remnant).primary)
	waiting := lists.Where(nodes, func(r *remnant) bool { return !r.primary() })
	switch {
	case len(alive) > 0 && together(alive):
		c.Verdict.Decided, c.Verdict.Recommended, c.Verdict.MostRecent = true, alive[0].Name, lists.Map(alive, name)
		c.Verdict.Reason = prose.Join(c.Verdict.MostRecent) + prose.Verb(len(alive), " is", " are") + " Primary: the cluster is up."
		p := plan.Draft{ID: "join-" + alive[0].Name, Base: alive[0].Name, Kind: analyze.Begin}
		p.Title.Lead = "Do not bootstrap anything: the cluster is alive on " + prose.Join(c.Verdict.MostRecent)
		if len(waiting) > 0 {
			p.Title.Lead += ". Restart " + prose.Join(lists.Map(waiting, name)) + prose.If(len(waiting) > 1, ", one at a time")
		}
		reach := slices.MaxFunc(alive, func(a, b *remnant) int { return cmp.Compare(a.seqno, b.seqno) }).seqno
		for _, r := range waiting {
			if more := r.seqno - reach; more > 0 {
				p.Losses = append(p.Losses, analyze.Loss{Node: r.Name, Entries: uint64(more), From: uint64(reach + 1), To: uint64(r.seqno), Text: prose.Count(more, "transaction") +
					" that the running cluster did not have when this output was copied"})
			}
			p.Preface = append(p.Preface, recovery.Commands([]recovery.Action{{Op: recovery.Restart, Host: r.host(), Why: "wait until " +
				"wsrep_local_state_comment is Synced before you restart the next node"}})...)
		}
		return p, true
	case len(alive) > 0:
		names := prose.Join(lists.Map(alive, name))
		c.Verdict.Reason = "Split brain: " + names + " are Primary in separate components."
		return plan.AskForFiles("Do not bootstrap anything: "+names+" are Primary in separate components, and both may accept "+
			"writes. Stop the applications, and compare the data first", lists.Map(nodes, (*remnant).host)), true
	case slices.ContainsFunc(nodes, func(r *remnant) bool { return !r.runs() || r.seqno < 0 || r.uuid != nodes[0].uuid }):
		return plan.Draft{}, false
	}
	best := slices.MaxFunc(nodes, func(a, b *remnant) int { return cmp.Compare(a.seqno, b.seqno) })
	c.Verdict.Decided, c.Verdict.Recommended = true, best.Name
	c.Verdict.MostRecent = lists.Map(lists.Where(nodes, func(r *remnant) bool { return r.seqno == best.seqno }), name)
	c.Verdict.Reason = fmt.Sprintf("All nodes are non-Primary, and %s is the most advanced, at %s.", best.Name, prose.Seqno(best.seqno))
	actions := []recovery.Action{
		pcBootstrap(best.host(), "make this node Primary. Run this on one node only, and only if all other members are certainly down. "+
			"If MariaDB answers with error 1210, use SET GLOBAL wsrep_provider_pc_bootstrap=ON"),
		{Op: recovery.Check, Host: best.host(), Later: true, Text: recovery.SQL("SHOW STATUS LIKE %s", "wsrep_cluster_status"), Expect: recovery.Said{Query: recovery.SQL("SHOW STATUS LIKE %s", "wsrep_cluster_status"), Value: "Primary"}, Why: "continue only if it prints Primary. The others join automatically; restart any that are not Synced after a few minutes, one at a time"},
	}
	return plan.Draft{
		ID: "continue-from-" + best.Name, Base: best.Name, Kind: analyze.Begin, Actions: actions,
		Title: plan.Title{Lead: "Make " + best.Name + " Primary with pc.bootstrap. No restart is needed"},
	}, true
}

// together reports whether nodes that say Primary are in one component: of
// several, each is smaller than all of them.
func together(alive []*remnant) bool {
	return !slices.ContainsFunc(alive, func(r *remnant) bool {
		size, err := strconv.Atoi(r.Status["wsrep_cluster_size"])
		return err == nil && size < len(alive) || r.uuid != alive[0].uuid
	})
}
