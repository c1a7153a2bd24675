package invocation

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/catalog"
	"github.com/lastwrite/lastwrite/analyze/pipeline"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/systems"
	"github.com/lastwrite/lastwrite/internal/analysis/conclude"
	"github.com/lastwrite/lastwrite/internal/backups/choice"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/internal/rows/handback"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/report"
)

// An Analysis is one run over the inputs, with its report.
type Analysis struct {
	Args       []Argument
	Options    *InputOptions
	List       *pathlist.List
	Choice     *choice.Choice
	Inputs     []*pathlist.Input
	Described  []report.Input // in the same order
	Result     *pipeline.Result
	Document   *report.Document
	Incomplete bool
	Undecided  error // lists the backups of which a restore needs one, nil if there is no such choice

	PacksOwnOutput bool // the command writes the repaired files anyway, and adds them to its script itself

	Others []analyze.Cluster // that were not chosen; a way out may need their files
}

// Analyse opens the paths, runs all families and builds the report. Whoever
// gets it closes it.
func Analyse(ctx context.Context, env Env, args []Argument, o *InputOptions) (_ *Analysis, err error) {
	var chain *report.Custody
	if o.Custody {
		chain = custody(env)
	}
	a := &Analysis{Args: args, Options: o}
	defer func() {
		if err != nil {
			a.Close()
		}
	}()
	if family := FamilyOf(o.System); family != o.System {
		o.System, o.product = family, strings.ToLower(o.System)
	}
	if o.System != "" && !slices.Contains(Families(), o.System) {
		return nil, Usage("--system %s: must be one of %s", o.System, strings.Join(Families(), ", "))
	}
	if o.Host != "" && !slices.Contains(recovery.Kinds(), o.Host) {
		return nil, Usage("--host %s: must be one of %s\n"+hostNameHint, o.Host, strings.Join(recovery.Kinds(), ", "))
	}
	if err := o.checkRestoreTargets(); err != nil {
		return nil, err
	}
	hosts := recovery.HostOptions{Kind: recovery.Kind(o.Host), Namespace: o.Namespace}
	if hosts.Namespace != "" {
		hosts.Kind = cmp.Or(hosts.Kind, recovery.Kubernetes)
		if !hosts.Kind.HasPods() {
			return nil, Usage("--namespace is for pods, not for --host %s", o.Host)
		}
	}
	if err := a.openInputs(ctx, env, o); err != nil {
		return nil, err
	}
	hosts = hosts.Or(recovery.ParseHostOptions(a.CollectedHostKind()))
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
		return pipeline.Run(ctx, lists.Map(a.Inputs, (*pathlist.Input).Source), systems.All(), analyze.Options{
			System: o.System, Server: o.Server, Lost: o.Lost, Running: o.Running, Deep: deep, Choose: o.Choose, Host: host,
			Product: o.product, RanksOnly: o.RowUse == MemberRows, SkipsUsage: o.SkipsUsage || o.RowUse == NoRows,
			Names: o.Names, Omitted: a.Choice.Omitted, Target: target, SkipsTable: o.SkipsTable, Onto: o.restoreTargets(),
			Members: o.Members, Addresses: o.Addresses, Uncollected: a.FailedTargets(), Database: database, ReadReplay: handback.Reader(ctx),
			Rows: o.RowUse.reader(ctx, env), SkipsWriteSets: o.SkipsWriteSets, PageBudget: o.pageBudget(), Earlier: o.Earlier.PositionsInOutage(),
			TempFile: source.NewTempFile,
		})
	}
	if o.BeforeAnalysis != nil {
		o.BeforeAnalysis(a, func() (*pipeline.Result, error) { return run(false) })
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
		if err := a.OpenFiles(ctx, env, "the plan", nil); err != nil {
			return nil, err
		}
		result, err = run(o.Deep)
	}
	if err != nil {
		return nil, &Exit{ExitUsage, err}
	}
	if database != nil && (len(result.Clusters) != 1 || result.Clusters[0].System != "cowsql") {
		return nil, Usage("--database needs the directories of exactly one cowsql or dqlite cluster")
	}
	if target != nil && (len(result.Clusters) != 1 || result.Clusters[0].System != "cowsql") {
		return nil, Usage("--cluster-yaml needs the directories of exactly one cowsql or dqlite cluster")
	}
	a.Result = result
	if err := a.requireOneKey(); err != nil {
		return nil, err
	}
	if again := a.optionsForVacantNodes(env, o); again != nil {
		a.Close()
		return Analyse(ctx, env, args, again)
	}
	if again := a.optionsForPlainCopies(); again != nil {
		a.Close()
		return Analyse(ctx, env, args, again)
	}
	if o.PrintsSteps {
		if err := a.refuseRepeatedNodes(args); err != nil {
			return nil, err
		}
	}
	for _, name := range o.Running {
		if a.Node(name) == nil {
			return nil, a.unknownNode("--running", name)
		}
	}
	var listed []report.Input
	for _, in := range a.Inputs {
		d, err := in.Check(ctx)
		if err != nil {
			return nil, &Exit{ExitIncomplete, err}
		}
		a.Described = append(a.Described, d)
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
	n, incomplete := a.InputNotes()
	for _, in := range a.Inputs {
		if text := InLog(ctx, in, result.Clusters); text != "" {
			n = append(n, report.Note{Severity: analyze.Warning, Path: in.Path(), Text: text})
		}
	}
	if ctx.Err() != nil {
		return nil, context.Cause(ctx)
	}
	if err := o.checkMembers(env, slices.Concat(result.Clusters, a.Others), incomplete); err != nil {
		return nil, err
	}
	if chain != nil {
		if err := finishCustody(ctx, env, chain, a.Inputs); err != nil {
			return nil, err
		}
	}
	a.Incomplete, a.Document = incomplete, report.New(ReportTool(), listed, result.Clusters, n, catalog.Catalog{})
	a.Document.SetCustody(chain)
	a.Document.HasPseudonyms = slices.ContainsFunc(a.Inputs, conclude.IsStrictBundle)
	a.Document.TicketFlags = a.ticketFlags()
	if v := a.Choice.Verification; v != nil {
		a.Document.Backups = v.Backups
	}
	return a, nil
}

// Subject returns the analysis as package conclude takes it.
func (a *Analysis) Subject() *conclude.Analysis {
	return &conclude.Analysis{Inputs: a.Inputs, Result: a.Result, Others: a.Others}
}

// conclude turns the flags into the request that completes the answer.
func (a *Analysis) conclude(ctx context.Context, o *InputOptions) (err error) {
	request := conclude.Request{
		CommandLine:        a.request(),
		Directories:        a.Directories,
		Lost:               o.Lost,
		HasNewAddresses:    len(o.Addresses) > 0 || o.ClusterYAML != "",
		Plan:               o.Plan,
		RecognizesRepaired: o.Repaired && len(o.Lost) == 0,
		Previous:           o.Earlier,
		LoneArchive:        a.Choice.LoneArchive,
	}
	if o.Cluster != "" {
		if request.Cluster, err = findCluster(a.Result.Clusters, o.Cluster); err != nil {
			return err
		}
	}

	// A dump that cannot replace a server is no node, and has a note that says what to do with it.
	isDumpChosen := a.Node(o.Choose) == nil && slices.Contains(a.Choice.Backups, o.Choose) || a.Choice.Directories != nil
	if o.ShowsChoice && o.Choose != "" && o.Plan == "" && !isDumpChosen {
		if a.Node(o.Choose) == nil {
			return a.unknownNode("--choose", o.Choose)
		}
		request.Base = o.Choose
	}
	if o.Earlier != nil {
		request.PreviousInputs = a.previousInputs()
	}
	if o.Outage != nil {
		request.Outage = o.Outage.Subject()
	}
	subject := a.Subject()
	err = conclude.Run(ctx, subject, request)
	a.Others = subject.Others
	missing, isMissing := errors.AsType[*conclude.NoPlanError](err)
	switch {
	case !isMissing:
		return err
	case o.Plan == "":
		return a.NoPlanFrom(o.Choose, missing.Available)
	case missing.IsTied:
		return Usage("--plan %s fits several plans, whose nodes differ only in their names\n"+
			"look up the report's node in the file that ends with %s, and select its plan: %s", o.Plan, KeySuffix, OneOf(missing.Available))
	case strings.HasPrefix(o.Plan, report.PlanCodePrefix):
		return Usage("--plan %s does not fit these inputs: a node has changed, or the report was made from other nodes or with other flags\n"+
			"pass the same nodes and flags, with their real names, or send a new bundle", o.Plan)
	}
	return Usage("unknown plan %q; available: %s", o.Plan, OneOf(missing.Available))
}

// Close releases the inputs.
func (a *Analysis) Close() {
	if a.List != nil {
		a.List.Close()
	}
}

// Answered is the exit status of commands that print the answer: a cluster of
// which a member may be ahead that was not given has none yet.
func (a *Analysis) Answered(failOn string) error {
	// A majority may start without such a member, but its ranking is still incomplete.
	isIncomplete := func(c analyze.Cluster) bool {
		return c.Answer.Kind == analyze.Wait || len(c.Plans) > 0 && c.Plans[0].NeedsOnlyMajority
	}
	if slices.ContainsFunc(a.Document.Clusters, isIncomplete) {
		return &Exit{ExitIncomplete, nil}
	}

	endsEarly := func(c analyze.Cluster) bool { return len(c.Plans) > 0 && ShortfallOf(&c, &c.Plans[0]) != "" }
	if !a.Incomplete && failOn != "never" && slices.ContainsFunc(a.Result.Clusters, endsEarly) {
		return &Exit{ExitFindings, nil}
	}
	return a.Status(failOn)
}

// ShortfallOf says why a plan restores less than its logs have, or than was asked for. It is "" for any other plan.
func ShortfallOf(c *analyze.Cluster, p *analyze.Plan) string {
	base := lists.First(c.Nodes, func(n *analyze.Node) bool { return n.Name == p.Base })
	if p.Restore == nil || base == nil || base.BackupSet == nil {
		return ""
	}
	return base.BackupSet.Shortfall
}

// Status is the exit status that the report asks for.
func (a *Analysis) Status(failOn string) error {
	if a.Incomplete {
		return &Exit{ExitIncomplete, nil}
	}
	for _, c := range a.Document.Clusters {
		if cmp.Or(c.Incident, &analyze.Incident{}).Recovery.HasFailed() && failOn != "never" {
			return &Exit{ExitFindings, nil}
		}
		for _, f := range c.Findings {
			if failOn == "error" && f.Severity == "error" || failOn == "warning" && f.Severity != "info" {
				return &Exit{ExitFindings, nil}
			}
		}
	}
	return nil
}

func ReportTool() report.Tool { return report.Tool{Name: "lastwrite", Version: Version()} }

// Nodes returns every node once, by name: one host may be in several clusters.
func (a *Analysis) Nodes() []*analyze.Node { return a.Subject().Nodes() }

func NodeName(n *analyze.Node) string { return n.Name }

// NoPlanFrom refuses --choose, with the gravest finding about that node as the reason.
func (a *Analysis) NoPlanFrom(node string, available []string) error {
	findings := analyze.Gather(a.Result.Clusters, func(c analyze.Cluster) []analyze.Finding { return c.Findings })
	gravest := lists.First(findings, func(f analyze.Finding) bool { return f.Node == node && f.Severity != analyze.Info })
	page, isKnown := catalog.Get(gravest.ID)
	reason := prose.If(isKnown, "\n%s: %s (lastwrite explain %s)", node, page.Title, gravest.ID)
	return Usage("no plan continues from %q; available: %s%s", node, OneOf(available), reason)
}

// Node finds a node of the result by its name.
func (a *Analysis) Node(name string) *analyze.Node { return a.Subject().Node(name) }

// DescribeProduct says what a node is, as a clause. A standalone server is no node of the family that reads it.
func DescribeProduct(n *analyze.Node) string {
	if n.Standalone {
		return n.Name + " is a standalone " + n.ProductName() + " server"
	}
	return n.Name + " is a " + n.System + " node"
}
