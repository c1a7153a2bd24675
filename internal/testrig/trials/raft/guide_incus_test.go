//go:build trials

package raft

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/testrig/postmortem"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost/clusters"
	"github.com/lastwrite/lastwrite/internal/testrig/trials/operator"
	"github.com/lastwrite/lastwrite/internal/testrig/trials/oracle"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// A walker follows lxc/incus doc/howto/cluster_recover.md on three members.
type walker struct {
	*testing.T
	cluster  *clusters.Incus
	desk     *operator.Desk
	members  []*testhost.Host
	asked    int
	followed map[string]oracle.Contents // what the answer after each step has led to
}

// TestIncusGuide asks lastwrite after every step. Each answer is followed on clones, and the guide itself is the control.
func TestIncusGuide(t *testing.T) {
	if !*walksGuides {
		t.Skip("the guides are walked only with -guides")
	}
	w := newWalker(t)
	w.changeAddresses()
	w.recoverQuorum()
}

func newWalker(t *testing.T) *walker {
	program := newSeries(t).program
	w := &walker{T: t, cluster: clusters.NewIncus(), followed: map[string]oracle.Contents{}}
	w.cluster.Relocate(filepath.Join(testhost.WorkDir(), "raft-guide"))
	require.NoError(t, w.cluster.Destroy(), "the hosts of an interrupted run")
	t.Cleanup(func() { assert.NoError(t, w.cluster.Destroy()) })
	require.NoError(t, w.cluster.Up(t.Context(), 3))
	w.members = w.cluster.Hosts()

	var err error
	w.desk, err = operator.NewDesk(cmp.Or(*keep, postmortem.TempDir(t)), program, func(string) {})
	require.NoError(t, err)
	return w
}

func (w *walker) write(hosts ...*testhost.Host) {
	for _, h := range hosts {
		require.NoError(w, testhost.Retry(w.Context(), serviceTimeout, func(ctx context.Context) error { return w.cluster.CreateProfile(ctx, h) }))
	}
}

func (w *walker) contents(h *testhost.Host) (contents oracle.Contents) {
	require.NoError(w, testhost.Retry(w.Context(), serviceTimeout, func(ctx context.Context) (err error) {
		if contents.Writes, err = w.cluster.Profiles(ctx, h); err == nil {
			contents.Rows, err = w.cluster.Rows(ctx, h)
		}
		return err
	}))
	return contents
}

// ask collects the members, and analyzes them.
func (w *walker) ask(step, flags string) operator.Report {
	w.asked++
	dir := fmt.Sprint("incident-", w.asked)
	require.NoError(w, w.desk.Connect(w.Context(), w.members))
	out, _ := w.desk.Shell(w.Context(), "lastwrite collect --ssh "+strings.Join(names(w.members), ",")+" --out "+dir)
	r, err := w.desk.Analyze(w.Context(), dir+flags)
	require.NoError(w, err, out)
	w.Logf("%s: %s (%s)", step, r.Answer.Headline, r.Answer.Loses.Text)
	return r
}

// askAndFollow follows the answer on clones of the stopped members. Afterwards those have to serve, and to pass a check.
func (w *walker) askAndFollow(step, flags, check string) operator.Report {
	r := w.ask(step, flags)
	network, err := w.cluster.Clone(w.Context(), w.cluster.Dir+"-clones")
	defer func() { assert.NoError(w, network.Destroy()) }()
	require.NoError(w, err)
	clones, err := network.Named(names(w.members)...)
	require.NoError(w, err)
	require.NoError(w, testhost.Each(clones, func(h *testhost.Host) error { return h.Boot(w.Context()) }))

	require.NoError(w, w.desk.Connect(w.Context(), clones))
	require.NoError(w, w.desk.Run(w.Context(), "rm -rf PLAN.json OUT"))
	isForLostHost := func(c analyze.Command) bool { return c.Node != "" && !slices.ContainsFunc(names(clones), c.On) }
	r.Answer.Now = slices.DeleteFunc(r.Answer.Now, isForLostHost)
	r.Answer.Then = slices.DeleteFunc(r.Answer.Then, isForLostHost)
	require.NoError(w, w.desk.Follow(w.Context(), r, false), step)
	require.NoError(w, testhost.Each(clones, func(h *testhost.Host) error { return h.Run(w.Context(), "incus admin waitready --timeout=120", check) }), step)
	w.followed[step] = w.contents(clones[0])
	return r
}

// compareWithControl compares the results of all answers with the cluster that the guide has recovered.
func (w *walker) compareWithControl() {
	acknowledged, err := w.cluster.Ledger.Read()
	require.NoError(w, err)
	control := w.contents(w.members[0])
	for step, contents := range w.followed {
		assert.Empty(w, contents.Lacks(acknowledged), step)
		assert.NoError(w, contents.CheckAgainst(control, acknowledged), step)
	}
	clear(w.followed)
}

func (w *walker) changeAddresses() {
	require.NoError(w, w.cluster.AwaitOnline(w.Context(), w.members, serviceTimeout))
	w.write(w.members...)
	for i, h := range w.members {
		require.NoError(w, w.cluster.Stop(w.Context(), h))
		if i == 0 { // so that the logs have different lengths
			w.write(w.members[1:]...)
		}
	}
	assert.Empty(w, oracle.Doubt(w.askAndFollow("the daemons are stopped", "", "true").Answer))

	var r operator.Report
	for _, h := range w.members {
		require.NoError(w, h.Run(w.Context(), w.cluster.EditMembers("s/:8443/:9443/")))
		r = w.askAndFollow("cluster edit on "+h.Name, "", `[ "$(incus cluster list -f csv | grep -c :9443)" = 3 ]`)
		assert.Empty(w, oracle.Doubt(r.Answer))
	}

	require.NoError(w, testhost.Each(w.members, func(h *testhost.Host) error { return h.Run(w.Context(), startAndWait) }))
	require.NoError(w, w.cluster.AwaitOnline(w.Context(), w.members, serviceTimeout))

	// The guide's start can make the members that were behind skip a transaction. The answer before it must have said so.
	if started := w.ask("the daemons are started", ""); hasFinding(started, "LWC041") {
		assert.True(w, hasFinding(r, "LWC072"), "no warning has preceded the divergence")
	} else {
		assert.Empty(w, oracle.Alarm(started.Answer, started.Findings))
	}
	w.compareWithControl()
}

func (w *walker) recoverQuorum() {
	w.write(w.members...)
	listed, err := w.cluster.Members(w.Context(), w.members[0])
	require.NoError(w, err)
	leader := lists.First(listed, func(m clusters.Member) bool { return slices.Contains(m.Roles, "database-leader") }).Name
	survivor := lists.First(w.members, func(h *testhost.Host) bool { return h.Name == leader })
	lost := without(w.members, survivor)
	require.NoError(w, testhost.Each(lost, (*testhost.Host).PowerOff))
	w.members = []*testhost.Host{survivor}
	flags := " --lost " + strings.Join(names(lost), " --lost ")
	removal := "for name in " + strings.Join(names(lost), " ") + "; do incus cluster remove --force --yes $name || exit; done" // the guide's last step

	require.NoError(w, survivor.Run(w.Context(), "incus admin cluster list-database", killDaemon))
	w.askAndFollow("the survivor is stopped", flags, removal)
	require.NoError(w, survivor.Run(w.Context(), w.cluster.RecoverFromQuorumLoss()))
	w.askAndFollow("recover-from-quorum-loss", flags, removal)

	require.NoError(w, survivor.Run(w.Context(), startAndWait))
	assert.Empty(w, w.ask("the survivor is started", flags).Plans[0].Steps, "nothing is left to repair")
	require.NoError(w, survivor.Run(w.Context(), removal))
	w.compareWithControl()

	r := w.ask("the lost members are removed", "")
	assert.Empty(w, oracle.Alarm(r.Answer, r.Findings))
}

func hasFinding(r operator.Report, id string) bool {
	return slices.ContainsFunc(r.Findings, func(f analyze.Finding) bool { return f.ID == id })
}
