//go:build trials

package loopback

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/testrig/realserver"
	"github.com/lastwrite/lastwrite/internal/testrig/trials/oracle"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// recover carries out a plan, and holds its loss statement against the ledger.
func (tr *trial) recover(action operatorAction) (recovered bool) {
	nodes := lists.Where(tr.cluster.Nodes, func(n *realserver.Node) bool { return n != action.omitted })
	var o analyze.Options
	if action.omitted != nil {
		o.Lost = []string{action.omitted.Name}
	}
	before := tr.TempDir()
	defer os.RemoveAll(before)
	saved := lists.Map(nodes, func(n *realserver.Node) string {
		require.NoError(tr, realserver.CopyDir(tr.Context(), n.Home, filepath.Join(before, n.Name)))
		return filepath.Join(before, n.Name)
	})
	plan, ok := tr.choosePlan(tr.analyze(nodes, o), action)
	if !ok {
		tr.violatef(saved, "no plan can be carried out")
		return false
	}
	tr.notef("plan %s: %s; loses %v %s", plan.ID, plan.Title, lists.Map(plan.Loses, func(l analyze.Loss) string { return l.Text }), plan.Unproven)
	if err := tr.carryOut(plan); err != nil {
		tr.violatef(saved, "the plan fails: %v", err)
		return false
	}
	if n := action.omitted; n != nil {
		require.NoError(tr, n.Adopt(tr.Context(), tr.TempDir()))
		require.NoError(tr, n.Join(tr.Context()))
	}
	violations := tr.totals[violationsKey]
	tr.checkLosses(plan, action, saved)
	for _, n := range tr.cluster.Nodes {
		tr.removeOriginals(n)
		tr.sql(n, "SET GLOBAL wsrep_provider_options = 'evs.suspect_timeout=PT5M'")
	}
	return tr.totals[violationsKey] == violations
}

// removeOriginals removes what the steps have set aside, as the operator does once everything is checked.
func (tr *trial) removeOriginals(n *realserver.Node) {
	originals, err := filepath.Glob(n.Dir + ".*")
	require.NoError(tr, err)
	for _, dir := range originals {
		require.NoError(tr, os.RemoveAll(dir))
	}
}

// choosePlan decides as an operator does: the first plan, unless the report asks for a
// choice, for lost files, or for a comparison of schemas that another plan avoids.
func (tr *trial) choosePlan(c analyze.Cluster, action operatorAction) (analyze.Plan, bool) {
	plans := lists.Where(c.Plans, func(p analyze.Plan) bool {
		needsFiles := action.damaged != nil && p.Base == action.damaged.Name && len(p.Loses) > 0
		return p.Kind != analyze.Wait && !p.Sought && !needsFiles
	})
	if len(plans) == 0 {
		return analyze.Plan{}, false
	}
	plan := plans[0]
	if !c.Verdict.Decided {
		plan = pick(tr.random, plans...)
	}
	if i := slices.IndexFunc(plans, func(p analyze.Plan) bool { return p.ID == plan.ID+"-others-empty" }); i >= 0 {
		plan = plans[i]
	}
	return plan, true
}

// hostFunctions adapt the printed commands: the servers of a trial do not run as mysql, have their own option files, and have no
// units. They are down while the files are changed.
const hostFunctions = `chown() { :; }; systemctl() { echo ActiveState=inactive; }; ` +
	`mariadbd() { PATH=$PATH:/usr/sbin command mariadbd --defaults-file="$PWD/my.cnf" "$@"; }; `

// carryOut runs the printed commands that change files, and plays the service manager.
func (tr *trial) carryOut(plan analyze.Plan) error {
	replay := tr.prepareReplay(plan)
	for _, c := range plan.Commands {
		nodes := lists.Where(tr.cluster.Nodes, func(n *realserver.Node) bool { return c.On(n.Name) })
		var err error
		switch {
		case plan.Replay != nil && c.Spec.Object.Takes == ".":
			err = replay(nodes[0])
		case c.Changes:
			for i := 0; i < len(nodes) && err == nil; i++ {
				paths := strings.NewReplacer("/var/lib/mysql", nodes[i].Dir, " /var/lib ", " "+filepath.Dir(nodes[i].Dir)+" ")
				err = nodes[i].Shell(tr.Context(), hostFunctions+paths.Replace(c.Run))
			}
		case c.Server() == analyze.Forms:
			err = tr.startAsUnit(nodes, "--wsrep-new-cluster")
		case c.Server() == analyze.Starts && c.Later: // joiners start one at a time
			for i := 0; i < len(nodes) && err == nil; i++ {
				err = tr.startAsUnit(nodes[i : i+1])
			}
		case c.Server() == analyze.Starts:
			err = tr.startAsUnit(nodes)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// launchAsUnit starts a node as its unit does. The recovered position matters only if grastate.dat has no seqno.
func (tr *trial) launchAsUnit(n *realserver.Node, args ...string) error {
	if state, err := realserver.ReadState(n.Dir); err == nil && state.Seqno < 0 && !tr.redHatUnit {
		position, _, err := n.Recover(tr.Context(), n.Dir)
		if err != nil {
			return err
		}
		args = append(slices.Clone(args), "--wsrep-start-position="+position.String())
	}
	return n.Launch(args...)
}

// startAsUnit starts nodes together, and waits until they are synced.
func (tr *trial) startAsUnit(nodes []*realserver.Node, args ...string) error {
	for _, n := range nodes {
		if err := tr.launchAsUnit(n, args...); err != nil {
			return err
		}
	}
	for _, n := range nodes {
		if err := n.WaitSynced(tr.Context()); err != nil {
			return err
		}
	}
	return nil
}

// checkLosses compares the ledgers of the nodes with the acknowledged writes. A killed process loses no commit, so
// only the operator can destroy one: by an action, or by choosing among encrypted nodes whose positions are unknown.
func (tr *trial) checkLosses(plan analyze.Plan, action operatorAction, saved []string) {
	stated, counted := 0, plan.Unproven == ""
	replicated := lists.Where(plan.Loses, func(l analyze.Loss) bool { return !l.Unreplicated })
	for _, l := range replicated {
		stated, counted = stated+int(l.Entries-l.Uncounted), counted && l.Entries > 0
	}
	claim := "a loss without a number"
	switch {
	case counted && len(plan.Loses) == 0:
		claim = "nothing is lost"
	case counted && len(replicated) == 0:
		claim = "nothing is lost but MyISAM and Aria rows"
	case counted:
		claim = "a counted loss"
	}
	tr.totals["plans carried out"]++
	tr.totals["plans carried out, "+claim]++
	ledgers := lists.Map(tr.cluster.Nodes, func(n *realserver.Node) string {
		ids, err := n.SQL(tr.Context(), "SET wsrep_sync_wait = 15; SELECT id FROM app.ledger ORDER BY id")
		if err != nil {
			return err.Error()
		}
		return ids
	})
	missing := tr.ledger.missingFrom(ledgers[0])
	tr.totals["acknowledged writes looked up"] += len(tr.ledger.acknowledged)
	var protected []int64
	if action.keepsWrites && !tr.options.Encrypted {
		protected = tr.ledger.acknowledged
	}
	if len(slices.Compact(ledgers)) > 1 {
		tr.violatef(saved, "after the plan the nodes have different rows")
	} else if err := oracle.CheckLoss(analyze.Losses{Known: counted, Entries: uint64(stated), Text: claim}, missing, protected); err != nil {
		tr.violatef(saved, "%v", err)
	}
	tr.ledger.acknowledged = slices.DeleteFunc(tr.ledger.acknowledged, func(id int64) bool { return slices.Contains(missing, id) })
}
