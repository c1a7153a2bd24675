//go:build trials

package raft

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost/clusters"
	"github.com/lastwrite/lastwrite/internal/testrig/trials/oracle"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// recover executes a plan and holds its loss statement against the ledger. It reports whether the cluster is back.
func (tr *trial) recover(action operatorAction) bool {
	tr.members = without(tr.members, action.omitted...)
	set := tr.copyMembers(tr.members)
	defer set.remove()
	c, flags := tr.choosePlan(set, lostFlags(action.omitted))
	if len(c.Plans) == 0 || len(c.Plans[0].Commands) == 0 || c.Answer.Kind == analyze.Restore {
		tr.notef("no plan: %s", c.Answer.Headline)
		if action.name == "none" || c.Answer.Loses.Known {
			tr.violatef(set.dirs, "there is no plan to execute")
		}
		tr.totals["outages without a plan, "+action.name]++
		return false
	}
	plan := c.Plans[0]
	tr.notef("analyze %s: %s (%s)", strings.Join(flags, " "), c.Answer.Headline, c.Answer.Loses.Text)
	if err := tr.execute(plan, set, flags, action); err != nil {
		tr.violatef(set.dirs, "the plan fails: %v", err)
		return false
	}
	var dropped []string
	if action.name != "none" {
		dropped = tr.dropFormerMembers(c)
	}
	stored, err := tr.awaitService()
	if err != nil {
		tr.violatef(set.dirs, "the cluster does not serve after the plan: %v", err)
		return false
	}
	if len(dropped) > 0 {
		listed, err := tr.cluster.Members(tr.Context(), tr.members[0])
		require.NoError(tr, err)
		if wrong := stillMembers(dropped, listed); len(wrong) > 0 {
			tr.violatef(set.dirs, "the report calls %v no members, and the daemon lists them", wrong)
		}
	}
	tr.totals["plans executed"]++
	tr.totals["plans executed, after the action: "+action.name]++
	tr.checkLosses(c.Answer.Loses, stored, set, action)
	tr.forgetLostMembers()
	if err := tr.confirmOnline(plan, action); err != nil {
		tr.violatef(set.dirs, "after the plan: %v", err)
		return false
	}
	// The operator removes the originals once the cluster is back.
	require.NoError(tr, testhost.Each(tr.members, func(h *testhost.Host) error { return h.Run(tr.Context(), "rm -rf "+databaseDir+"/*.before-recovery*") }))
	return true
}

// confirmOnline waits until all members are online. Incus sometimes sends no heartbeats after a plain start. That is
// the daemon's fault only if no file was changed, and if a second start on the same files brings every member online.
func (tr *trial) confirmOnline(plan analyze.Plan, action operatorAction) error {
	err := tr.awaitOnline()
	if err == nil || action.name != "none" || slices.ContainsFunc(plan.Commands, func(c analyze.Command) bool { return c.Changes }) {
		return err
	}
	tr.notef("restarting the daemons: %v", err)
	tr.totals["plain starts that were repeated for lack of heartbeats"]++
	if err := testhost.Each(tr.members, func(h *testhost.Host) error { return h.Run(tr.Context(), "systemctl restart --no-block incus.service") }); err != nil {
		return err
	}
	return tr.awaitOnline()
}

func raftAddress(h *testhost.Host) string { return h.Address + ":8443" }

func lostFlags(hosts []*testhost.Host) []string {
	return analyze.Gather(hosts, func(h *testhost.Host) []string { return []string{"--lost", raftAddress(h)} })
}

func (tr *trial) formerMembers() []*testhost.Host {
	return lists.Where(tr.cluster.Hosts(), func(h *testhost.Host) bool { return !slices.Contains(names(tr.members), h.Name) })
}

// dropFormerMembers gives up the hosts that are no members in the kept log, which has lost the entry of their join.
func (tr *trial) dropFormerMembers(c analyze.Cluster) (dropped []string) {
	for _, h := range tr.members {
		if slices.ContainsFunc(c.Nodes, func(n *analyze.Node) bool { return n.Name == h.Name && n.Member == "no" }) && !tr.cluster.IsStarted(h) {
			tr.notef("%s is no longer a member", h.Name)
			tr.members = without(tr.members, h)
			dropped = append(dropped, h.Name)
			require.NoError(tr, h.PowerOff())
		}
	}
	return dropped
}

// stillMembers returns the hosts that were given up on the word of the report, although the daemon lists them.
func stillMembers(dropped []string, listed []clusters.Member) []string {
	return lists.Where(dropped, func(name string) bool {
		return slices.ContainsFunc(listed, func(m clusters.Member) bool { return m.Name == name })
	})
}

func TestStillMembers(t *testing.T) {
	listed := []clusters.Member{{Name: "server1"}, {Name: "server2"}}
	require.Empty(t, stillMembers([]string{"server3"}, listed))
	require.Equal(t, []string{"server2"}, stillMembers([]string{"server2", "server3"}, listed))
}

// choosePlan takes the first plan, or a random one if the answer asks for a choice.
// It returns the analysis in which that plan is the first, and the flags for it.
func (tr *trial) choosePlan(set copySet, flags []string) (analyze.Cluster, []string) {
	c := tr.analyze(set.dirs, flags...)[0]
	// A log that has lost its end can list members again that an earlier round gave up.
	if former := lists.Where(tr.formerMembers(), func(h *testhost.Host) bool { return slices.Contains(c.Answer.WaitsFor, raftAddress(h)) }); len(former) > 0 {
		flags = append(flags, lostFlags(former)...)
		c = tr.analyze(set.dirs, flags...)[0]
	}
	executable := lists.Where(c.Plans, func(p analyze.Plan) bool { return len(p.Commands) > 0 })
	needsFlag := c.Answer.Kind == analyze.Choose || c.Answer.Kind == analyze.Wait || !c.Verdict.Decided
	if len(executable) == 0 || !needsFlag {
		return c, flags
	}
	tr.notef("the first answer: %s", c.Answer.Headline)
	plan := executable[0]
	if c.Answer.Kind == analyze.Choose {
		plan = pick(tr.random, executable...)
	}
	flags = append(flags, "--plan", plan.ID)
	return tr.analyze(set.dirs, flags...)[0], flags
}

// execute runs the printed commands verbatim on their hosts.
func (tr *trial) execute(plan analyze.Plan, set copySet, flags []string, action operatorAction) error {
	if slices.ContainsFunc(plan.Commands, func(c analyze.Command) bool { return strings.Contains(c.Run, "OUT/") }) {
		if err := tr.deliverRepairedCopies(set, flags); err != nil {
			return err
		}
	}
	for _, c := range plan.Commands {
		hosts := lists.Where(tr.members, func(h *testhost.Host) bool { return c.On(h.Name) })
		isForLostHosts := action.name != "none" && slices.ContainsFunc(tr.formerMembers(), func(h *testhost.Host) bool { return c.On(h.Name) || c.On(raftAddress(h)) })
		if len(hosts) == 0 && !isForLostHosts {
			return fmt.Errorf("a command is for %q, which is no provided member: %s", c.Node, c.Run)
		}
		ctx, cancel := context.WithTimeout(tr.Context(), serviceTimeout)
		err := testhost.Each(hosts, func(h *testhost.Host) error {
			if c.Check { // an operator repeats a check that timed out on a busy host
				return testhost.Retry(ctx, serviceTimeout, func(ctx context.Context) error { return h.Run(ctx, c.Run) })
			}
			return h.Run(ctx, c.Run)
		})
		cancel()
		if err != nil {
			return err
		}
	}
	return nil
}

func (tr *trial) deliverRepairedCopies(set copySet, flags []string) error {
	planFile, out := filepath.Join(tr.scratch, "PLAN.json"), filepath.Join(tr.scratch, "OUT")
	defer os.Remove(planFile)
	defer os.RemoveAll(out)
	for _, args := range [][]string{append([]string{"plan", "-o", planFile}, flags...), {"repair", planFile, "--out", out}} {
		if said, failed, err := tr.lastwrite(append(args, set.dirs...)...); err != nil || failed && args[0] == "repair" {
			return fmt.Errorf("lastwrite %s: %w\n%s", args[0], err, said)
		}
	}
	return testhost.Each(tr.members, func(h *testhost.Host) error { return tr.cluster.Deliver(tr.Context(), out, h) })
}

// awaitService waits until every member accepts a write, and returns the writes that each of them then lists.
func (tr *trial) awaitService() (stored [][]string, err error) {
	for _, h := range tr.members {
		if !tr.cluster.IsStarted(h) {
			return nil, fmt.Errorf("the plan does not start %s", h.Name)
		}
		if err := testhost.Retry(tr.Context(), serviceTimeout, func(ctx context.Context) error { return tr.cluster.CreateProfile(ctx, h) }); err != nil {
			return nil, err
		}
	}
	for _, h := range tr.members {
		profiles, err := tr.cluster.Profiles(tr.Context(), h)
		if err != nil {
			return nil, err
		}
		stored = append(stored, profiles)
	}
	return stored, nil
}

// checkLosses compares the writes that the members list with the ledger. Raft syncs every entry, so only the
// operator's action can destroy one.
func (tr *trial) checkLosses(stated analyze.Losses, stored [][]string, set copySet, action operatorAction) {
	acknowledged, err := tr.cluster.Ledger.Read()
	require.NoError(tr, err)
	acknowledged = clusters.Missing(acknowledged, tr.lost)
	tr.totals["acknowledged writes looked up"] += len(acknowledged)
	var missing []string
	for _, profiles := range stored {
		missing = append(missing, clusters.Missing(clusters.Missing(acknowledged, profiles), missing)...)
	}
	tr.lost = append(tr.lost, missing...)
	tr.totals["plans executed, "+oracle.FormOf(stated)]++
	tr.notef("%d of %d acknowledged writes are missing", len(missing), len(acknowledged))
	var protected []string
	if action.name == "none" {
		protected = acknowledged
	}
	if err := oracle.CheckLoss(stated, missing, protected); err != nil {
		tr.violatef(set.dirs, "%v", err)
	}
}
