package command

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/catalog"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/pipeline"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/systems"
	"github.com/lastwrite/lastwrite/internal/feature/choice"
	"github.com/lastwrite/lastwrite/internal/feature/conclude"
	"github.com/lastwrite/lastwrite/internal/feature/handback"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/report"
)

// An analysis is one run over the inputs, with its report.
type analysis struct {
	args       []argument
	options    *inputOptions
	list       *pathlist.List
	choice     *choice.Choice
	inputs     []*pathlist.Input
	described  []report.Input // in the same order
	result     *pipeline.Result
	document   *report.Document
	incomplete bool
	undecided  error // lists the backups of which a restore needs one, nil if there is no such choice

	packsOwnOutput bool // the command writes the repaired files anyway, and adds them to its script itself

	others []analyze.Cluster // that were not chosen; a way out may need their files
}

// analyse opens the paths, runs all families and builds the report. Whoever
// gets it closes it.
func analyse(ctx context.Context, env Env, args []argument, o *inputOptions) (_ *analysis, err error) {
	var chain *report.Custody
	if o.Custody {
		chain = custody(env)
	}
	a := &analysis{args: args, options: o}
	defer func() {
		if err != nil {
			a.close()
		}
	}()
	if family := familyOf(o.System); family != o.System {
		o.System, o.product = family, strings.ToLower(o.System)
	}
	if o.System != "" && !slices.Contains(families(), o.System) {
		return nil, usage("--system %s: must be one of %s", o.System, strings.Join(families(), ", "))
	}
	if o.Host != "" && !slices.Contains(recovery.Kinds(), o.Host) {
		return nil, usage("--host %s: must be one of %s\n"+hostNameHint, o.Host, strings.Join(recovery.Kinds(), ", "))
	}
	if err := o.checkRestoreTargets(); err != nil {
		return nil, err
	}
	hosts := recovery.HostOptions{Kind: recovery.Kind(o.Host), Namespace: o.Namespace}
	if hosts.Namespace != "" {
		hosts.Kind = cmp.Or(hosts.Kind, recovery.Kubernetes)
		if !hosts.Kind.HasPods() {
			return nil, usage("--namespace is for pods, not for --host %s", o.Host)
		}
	}
	if err := a.openInputs(ctx, env, o); err != nil {
		return nil, err
	}
	hosts = hosts.Or(recovery.ParseHostOptions(a.collectedHostKind()))
	if hosts.Context, err = a.kubeContext(); err != nil {
		return nil, err
	}
	host := hosts.String()
	database, err := readDatabaseFile(o.Database)
	if err != nil {
		return nil, err
	}
	target, err := readTargetMembers(o.ClusterYAML)
	if err != nil {
		return nil, err
	}
	run := func(deep bool) (*pipeline.Result, error) {
		return pipeline.Run(ctx, lists.Map(a.inputs, (*pathlist.Input).Source), systems.All(), analyze.Options{
			System: o.System, Server: o.Server, Lost: o.Lost, Running: o.Running, Deep: deep, Choose: o.Choose, Host: host,
			Product: o.product, RanksOnly: o.rows == memberRows, SkipsUsage: o.skipsUsage || o.rows == noRows,
			Names: o.names, Omitted: a.choice.Omitted, Target: target, SkipsTable: o.skipsTable, Onto: o.restoreTargets(),
			Members: o.Members, Addresses: o.Addresses, Uncollected: a.failedTargets(), Database: database, ReadReplay: handback.Reader(ctx),
			Rows: o.rows.reader(ctx, env), SkipsWriteSets: o.skipsWriteSets, PageBudget: o.pages, Earlier: o.previous.PositionsInOutage(),
		})
	}
	if o.beforeAnalysis != nil {
		o.beforeAnalysis(a, func() (*pipeline.Result, error) { return run(false) })
	}
	result, err := run(o.Deep)
	if err == nil && o.addPorts(result.Clusters) { // only the files have the ports
		result, err = run(o.Deep)
	}
	if err == nil {
		var backup string
		if backup, err = a.baseOfRestore(result.Clusters); err != nil {
			return nil, err
		}
		if base := cmp.Or(o.Choose, backup, conclude.BaseOfUnofferedPlan(result.Clusters, o.Plan)); base != o.Choose {
			o.Choose = base
			result, err = run(o.Deep)
		}
	}
	if err == nil && a.canSupplyDatabase(result) {
		if err := a.openFiles(ctx, env, "the plan", nil); err != nil {
			return nil, err
		}
		result, err = run(o.Deep)
	}
	if err != nil {
		return nil, &exit{ExitUsage, err}
	}
	if database != nil && (len(result.Clusters) != 1 || result.Clusters[0].System != "cowsql") {
		return nil, usage("--database needs the directories of exactly one cowsql or dqlite cluster")
	}
	if target != nil && (len(result.Clusters) != 1 || result.Clusters[0].System != "cowsql") {
		return nil, usage("--cluster-yaml needs the directories of exactly one cowsql or dqlite cluster")
	}
	a.result = result
	if again := a.optionsForVacantNodes(env, o); again != nil {
		a.close()
		return analyse(ctx, env, args, again)
	}
	if again := a.optionsForPlainCopies(); again != nil {
		a.close()
		return analyse(ctx, env, args, again)
	}
	if o.printsSteps {
		if err := a.refuseRepeatedNodes(args); err != nil {
			return nil, err
		}
	}
	for _, name := range o.Running {
		if a.node(name) == nil {
			return nil, a.unknownNode("--running", name)
		}
	}
	var listed []report.Input
	for _, in := range a.inputs {
		d, err := in.Check(ctx)
		if err != nil {
			return nil, &exit{ExitIncomplete, err}
		}
		a.described = append(a.described, d)
		if in.Stored == nil || in.Stored.Number == 0 {
			listed = append(listed, d)
		}
	}
	if err := a.conclude(ctx, o); err != nil {
		return nil, err
	}
	if err := a.requireRestore(); err != nil {
		return nil, err
	}
	a.logVetoes(env)
	n, incomplete := a.inputNotes()
	for _, in := range a.inputs {
		if text := inLog(ctx, in, result.Clusters); text != "" {
			n = append(n, report.Note{Severity: analyze.Warning, Path: in.Path(), Text: text})
		}
	}
	if ctx.Err() != nil {
		return nil, context.Cause(ctx)
	}
	if err := o.checkMembers(env, slices.Concat(result.Clusters, a.others), incomplete); err != nil {
		return nil, err
	}
	if chain != nil {
		if err := finishCustody(ctx, env, chain, a.inputs); err != nil {
			return nil, err
		}
	}
	a.incomplete, a.document = incomplete, report.New(reportTool(), listed, result.Clusters, n, catalog.Catalog{})
	a.document.SetCustody(chain)
	a.document.HasPseudonyms = slices.ContainsFunc(a.inputs, conclude.IsStrictBundle)
	a.document.TicketFlags = a.ticketFlags()
	if v := a.choice.Verification; v != nil {
		a.document.Backups = v.Backups
	}
	return a, nil
}

// subject returns the analysis as package conclude takes it.
func (a *analysis) subject() *conclude.Analysis {
	return &conclude.Analysis{Inputs: a.inputs, Result: a.result, Others: a.others}
}

// conclude turns the flags into the request that completes the answer.
func (a *analysis) conclude(ctx context.Context, o *inputOptions) (err error) {
	request := conclude.Request{
		CommandLine:        a.request(),
		Directories:        a.directories,
		Lost:               o.Lost,
		HasNewAddresses:    len(o.Addresses) > 0 || o.ClusterYAML != "",
		Plan:               o.Plan,
		RecognizesRepaired: o.Repaired && len(o.Lost) == 0,
		Previous:           o.previous,
		LoneArchive:        a.choice.LoneArchive,
	}
	if o.Cluster != "" {
		if request.Cluster, err = findCluster(a.result.Clusters, o.Cluster); err != nil {
			return err
		}
	}
	if o.showsChoice && o.Choose != "" && o.Plan == "" {
		if a.node(o.Choose) == nil {
			return a.unknownNode("--choose", o.Choose)
		}
		request.Base = o.Choose
	}
	if o.previous != nil {
		request.PreviousInputs = a.previousInputs()
	}
	if o.outage != nil {
		request.Outage = o.outage.subject()
	}
	subject := a.subject()
	err = conclude.Run(ctx, subject, request)
	a.others = subject.Others
	missing, isMissing := errors.AsType[*conclude.NoPlanError](err)
	switch {
	case !isMissing:
		return err
	case o.Plan == "":
		return a.noPlanFrom(o.Choose, missing.Available)
	case missing.IsTied:
		return usage("--plan %s fits several plans, whose nodes differ only in their names\n"+
			"look up the report's node in the file that ends with %s, and select its plan: %s", o.Plan, keySuffix, oneOf(missing.Available))
	case strings.HasPrefix(o.Plan, report.PlanCodePrefix):
		return usage("--plan %s does not fit these inputs: a node has changed, or the report was made from other nodes or with other flags\n"+
			"pass the same nodes and flags, with their real names, or send a new bundle", o.Plan)
	}
	return usage("unknown plan %q; available: %s", o.Plan, oneOf(missing.Available))
}

// close releases the inputs.
func (a *analysis) close() {
	if a.list != nil {
		a.list.Close()
	}
}

// answered is the exit status of commands that print the answer: a cluster of
// which a member may be ahead that was not given has none yet.
func (a *analysis) answered(failOn string) error {
	// A majority may start without such a member, but its ranking is still incomplete.
	isIncomplete := func(c analyze.Cluster) bool {
		return c.Answer.Kind == analyze.Wait || len(c.Plans) > 0 && c.Plans[0].NeedsOnlyMajority
	}
	if slices.ContainsFunc(a.document.Clusters, isIncomplete) {
		return &exit{ExitIncomplete, nil}
	}

	endsEarly := func(c analyze.Cluster) bool { return len(c.Plans) > 0 && shortfallOf(&c, &c.Plans[0]) != "" }
	if !a.incomplete && failOn != "never" && slices.ContainsFunc(a.result.Clusters, endsEarly) {
		return &exit{ExitFindings, nil}
	}
	return a.status(failOn)
}

// shortfallOf says why a plan restores less than its logs have, or than was asked for. It is "" for any other plan.
func shortfallOf(c *analyze.Cluster, p *analyze.Plan) string {
	base := lists.First(c.Nodes, func(n *analyze.Node) bool { return n.Name == p.Base })
	if p.Restore == nil || base == nil || base.BackupSet == nil {
		return ""
	}
	return base.BackupSet.Shortfall
}

// status is the exit status that the report asks for.
func (a *analysis) status(failOn string) error {
	if a.incomplete {
		return &exit{ExitIncomplete, nil}
	}
	for _, c := range a.document.Clusters {
		if cmp.Or(c.Incident, &analyze.Incident{}).Recovery.HasFailed() && failOn != "never" {
			return &exit{ExitFindings, nil}
		}
		for _, f := range c.Findings {
			if failOn == "error" && f.Severity == "error" || failOn == "warning" && f.Severity != "info" {
				return &exit{ExitFindings, nil}
			}
		}
	}
	return nil
}
