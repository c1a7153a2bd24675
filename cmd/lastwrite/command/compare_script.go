package command

import (
	"errors"
	"fmt"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/kit/escape"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/report/script"
)

var errNothingToCompare = errors.New("no script was written: --compare needs a collection with two Galera members that are Primary, on hosts or in containers\n" +
	"for copies of stopped nodes, run: lastwrite diff --tables DIR1 DIR2")

// writeComparison writes the script that compares the rows of running members, and says how to run it.
func writeComparison(a *invocation.Analysis, env invocation.Env, o *planOptions) (err error) {
	found := lists.Where(a.Result.Clusters, func(c analyze.Cluster) bool { return len(c.Comparable) > 0 })
	switch {
	case len(found) == 0:
		return &invocation.Exit{Status: invocation.ExitFindings, Err: errNothingToCompare}
	case len(found) > 1:
		ids := lists.Map(found, func(c analyze.Cluster) string { return c.ID })
		return invocation.Usage("several clusters are running: select %s with --cluster", invocation.OneOf(ids))
	}

	r := script.Comparison("lastwrite "+invocation.Version(), &found[0])
	if r.SSH, err = sshTargets(a, o.SSH, r.Plan, false); err != nil {
		return err
	}
	if origins := a.Subject().Origins(); len(origins) > 0 {
		r.Replan.Source = path.Base(origins[0].Dir)
	}
	if err := saveScript(o.Output, r); err != nil {
		return err
	}

	nodes := lists.Map(r.Bystanders, func(s analyze.Site) string { return s.Node })
	where, run := comparisonUse(r, o.Output)
	invocation.PrintFolded(env, "", escape.Text("written to "+o.Output+". It compares the rows of "+prose.Join(nodes)+", and changes no data. "+where+":"))
	fmt.Fprintf(env.Stdout, "  %s\n", escape.Text(run))
	return a.Status("never")
}

// comparisonUse says where the comparison runs, and returns the command line for there.
func comparisonUse(r *script.Recovery, file string) (where, run string) {
	lacksTarget := func(s analyze.Site) bool { return r.SSH[s.Node] == "" }
	switch {
	case !slices.ContainsFunc(r.Bystanders, lacksTarget):
		return "Run it here; it reaches the hosts with ssh", recovery.Line("sh %s", file)
	case recovery.MayShareHost(r.Bystanders):
		return "Run it as root on the host of the containers", recovery.Line("sh %s", file)
	}

	run = recovery.Line("sh %s", file)
	for _, s := range lists.Where(r.Bystanders, lacksTarget) {
		run += recovery.Line(" --ssh %s", s.Node+"=HOST")
	}
	return "Run it here, with the ssh target of each node", run
}
