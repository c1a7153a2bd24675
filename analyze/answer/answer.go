package answer

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/catalog"
	"github.com/lastwrite/lastwrite/analyze/phrase"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/kit/wallclock"
)

// Answer is what a person is to do about a cluster. It is made from the first
// plan and from nothing else that could say something different. given are the
// paths that were analysed, as arguments; options is what was said about them,
// made with Line, for the command lines that analyse them again; several says
// that they hold more than one cluster.
func Answer(c *analyze.Cluster, given []string, options string, several bool) analyze.Answer {
	return AnswerRequest(c, recovery.Request{Paths: given, PlanFlags: options}, several)
}

// AnswerRequest is Answer for a caller that knows which commands take which of its flags.
func AnswerRequest(c *analyze.Cluster, given recovery.Request, several bool) analyze.Answer {
	a := &draft{Answer: analyze.Answer{Now: []analyze.Command{}, Then: []analyze.Command{}, Never: append([]analyze.Command{}, c.Never...), WaitsFor: []string{}}}
	a.headline.causes = lead(c)
	decide(a, c, given, several)
	a.headline.closeSide(nodesToClose(c, a.Kind), a.Kind)
	a.Headline = a.headline.text(c)
	a.Parts = a.headline.parts(c)
	explainNoScript(c, &a.Parts)
	a.Loses = withEarlierLosses(c, a.Loses)
	return a.Answer
}

// decide fills in an answer from the cluster's own verdict and plans.
func decide(a *draft, c *analyze.Cluster, given recovery.Request, several bool) {
	v := &c.Verdict
	if c.Unread != nil {
		askToReadAll(a, c.Unread, given.Line("analyze"))
		return
	}
	if isIntactServer(c) {
		a.Kind = analyze.Fine
		a.headline.say("It belongs to no cluster.", "If it is a standalone server, start it as usual. Otherwise, find the data directories of the cluster.")
		a.Loses = lossOfIntactServer()
		return
	}
	if len(c.Plans) == 0 && !v.Provisional {
		a.Kind = analyze.Restore
		a.headline.say(prose.Either(c.IsSingleServer(), "The database cannot be repaired from these files.", "No node can be repaired."), "Restore from a backup.")
		a.Loses = unstated("data loss is unknown: no node can be started")
		if !slices.ContainsFunc(c.Nodes, hasData) {
			answerWithoutPosition(a, c)
		}
		a.headline.instruct(lastResort(c))
		a.Inspect = offerDump(c, "", given)
		a.Now = append(lists.Map(c.StartFailures, causeFix), askForBackup(c)...)
		return
	}
	r := rerun{Request: given, analysis: given.Line("analyze")}
	if len(c.Plans) > 0 && c.Plans[0].Chosen {
		r.PlanFlags += recovery.Line(" --plan %s", c.Plans[0].ID)
	}
	if several {
		r.cluster = recovery.Line(" --cluster %s", c.ID)
	}
	r.finishPlans(c)
	p := &analyze.Plan{} // with what was given nothing can be started
	if len(c.Plans) > 0 {
		p = &c.Plans[0]
	}
	a.Kind, a.headline.action, a.Loses = cmp.Or(p.Kind, analyze.Repair), p.Title, LossesOf(c, p)
	a.headline.do, a.headline.title = p.Instructions(), p.Parts

	waits := v.Provisional && !p.NeedsOnlyMajority
	if waits {
		a.Kind, a.WaitsFor = analyze.Wait, v.Missing
	}
	sought := p.Kind == analyze.Wait && p.Sought // the plan itself says what is missing
	ways := toChooseFrom(c, p)
	switch {
	case waits && !sought:
		r.askForMissing(a, c)
		offerRejoin(a, c)
	case len(ways) > 1:
		r.askToChoose(a, c, ways)
	default:
		r.follow(a, c, p)
	}
}

// isIntactServer reports whether the input is one server without Galera that was shut down, and in whose files no check has found an error.
func isIntactServer(c *analyze.Cluster) bool {
	if len(c.Plans) > 0 || !c.ShowsNoCluster || !c.IsSingleServer() || c.Unread != nil {
		return false
	}

	n := c.Nodes[0]
	isFaultless := !slices.ContainsFunc(c.Findings, isError) && !hasDamagedRows(n) && !hasFailed(n)
	isAtRest := n.Ending == analyze.EndingClean && !n.Observed.Running
	return isFaultless && isAtRest && n.Start.Outcome == analyze.Clean && n.Role != "replica"
}

// lastResort says how Incus and LXD get their instances back if the database is gone for good.
// A member's local.db has to go too: with it, the daemon waits for its cluster.
func lastResort(c *analyze.Cluster) string {
	tool := phrase.ImportCommand(c)
	return prose.If(tool != "", `If the database is gone for good, stop the daemon on each host, rename its directory "database", and start it. `+
		`Then "%s" imports that host's instances and volumes from their storage pools.`, tool)
}

// answerWithoutPosition is for inputs in which no node has a position in a cluster.
func answerWithoutPosition(a *draft, c *analyze.Cluster) {
	standalone := lists.Where(c.Nodes, func(n *analyze.Node) bool { return n.Standalone })
	if len(standalone) == 0 {
		areSpares := len(c.Nodes) > 0 && !slices.ContainsFunc(c.Nodes, func(n *analyze.Node) bool { return n.Role != "spare" })
		a.headline.say(prose.Either(areSpares, "A spare has no copy of the database.", "The input contains no data."),
			"Find the data directories, or restore from a backup.")
		return
	}

	// A start without InnoDB's files may create a new, empty database, and one on a damaged redo log overwrites the rest of it.
	if len(lists.Where(standalone, hasDamagedRows)) == len(standalone) {
		a.headline.say("Files of the database are missing or damaged.", "Find intact ones before any start, or restore from a backup.")
		a.Loses = unstated("data loss is unknown: files of the database are missing or damaged")
		return
	}

	start := prose.Either(slices.ContainsFunc(c.Findings, isError), "fix the errors below before any start", "start it as usual")
	a.headline.say("The input has tables, but no cluster position.",
		"If it is a standalone server, "+start+". Otherwise, find the data directories of the cluster.")
	if len(c.Nodes) == 1 && c.Nodes[0].Role == "replica" {
		a.headline.say("It is an asynchronous replica, so its source may have later writes.", prose.Sentence(start)+", and then check SHOW REPLICA STATUS.")
	}
	a.Loses = unstated("data loss is unknown: no node has a cluster position")
}

// finishPlans adds what every plan needs and no family knows. It changes no fate, loss, proof or title.
func (r *rerun) finishPlans(c *analyze.Cluster) {
	addCauseFixes(c)
	addConfirmations(c)
	r.offerSteps(c)
	recovery.AddNotes(c)
	offerSaves(c, r.Request)
	offerReplays(c, r.Request)
	r.assembleProcedures(c)
	noteGuessedPaths(c)

	for i := range c.Plans {
		r.finishFallbacks(c, &c.Plans[i])
	}
}

// askToReadAll answers for a cluster with unread files. analysis is the command line of this run.
func askToReadAll(a *draft, u *analyze.Unread, analysis string) {
	a.Kind = analyze.Wait
	a.headline.say(u.Summary, "")
	a.Loses = unstated("data loss is unknown: some files could not be read")
	a.Never = append(a.Never, analyze.Command{Why: "start or bootstrap any node before every file has been read"})
	switch {
	case u.Denied && u.Bundled:
		a.headline.instruct("Create the bundle again, and run with sudo.")
	case u.Denied:
		a.headline.instruct("Run with sudo.")
		a.Now = append(a.Now, analyze.Command{Run: "sudo " + analysis})
	default:
		a.headline.instruct("Make a complete copy, and analyze that.")
	}
}

func hasData(n *analyze.Node) bool { return n.Position.Index > 0 }

// A rerun is the end of a command line that analyses the same again.
type rerun struct {
	recovery.Request
	analysis string // the whole command line, without a choice of plan or cluster
	cluster  string // chooses one of several clusters, "" for the only one
}

func (r *rerun) line(command string) string {
	return r.Line(command) + r.cluster
}

// planFlag selects a plan on a command line. A chosen plan needs none, nor does the first of a decided verdict.
func planFlag(c *analyze.Cluster, i int) string {
	isDecided := c.Verdict.Decided || c.IsLoneRestore()
	isDefault := i == 0 && isDecided && len(toChooseFrom(c, &c.Plans[0])) < 2 && !c.IsRankedByPrevious
	if isDefault || c.Plans[i].Chosen {
		return ""
	}
	return recovery.Line(" --plan %s", c.Plans[i].ID)
}

// offerSteps gives each plan the command lines that print its steps, and that write
// them as a script.
func (r *rerun) offerSteps(c *analyze.Cluster) {
	r.IsRestore = r.IsRestore || c.IsLoneRestore()
	for i := range c.Plans {
		p := &c.Plans[i]
		if len(p.Commands) == 0 {
			continue
		}
		plan := planFlag(c, i)
		p.See = r.line("analyze") + plan + " --steps"
		p.Export = r.WithoutRestore().Line("plan") + r.cluster + plan + " -o PLAN.json"
		hasCopies := len(p.Steps) > 0 && !p.NeedsServer
		repairsFiles := touched(p) == analyze.Edit || touched(p) == analyze.Repair && p.Replay == nil && p.Restore == nil
		if hasCopies && repairsFiles && !c.Verdict.Provisional {
			p.Repair = r.line("repair") + plan + " --out repaired"
		}
		if (!c.Verdict.Provisional || p.NeedsOnlyMajority) && NoScriptFor(c, p) == "" {
			p.Script = r.line("plan") + plan + r.ScriptOutput()
		}
	}
}

// toChooseFrom are the plans of which a person has to choose one.
func toChooseFrom(c *analyze.Cluster, first *analyze.Plan) []analyze.Plan {
	switch {
	case first.Kind == analyze.Wait && first.Base == "": // what it asks for comes before any choice
		return nil
	case first.Replay != nil: // it keeps what each of the others would lose
		return nil
	case c.Verdict.Decided:
		return lists.Where(c.Plans, func(p analyze.Plan) bool { return p.Kind == analyze.Choose })
	}
	return lists.Where(c.Plans, func(p analyze.Plan) bool { return !p.Secondary })
}

// askForMissing answers with what else has to be given. The commands of a plan that
// may lose data are not the first thing to see.
func (r *rerun) askForMissing(a *draft, c *analyze.Cluster) {
	missing, best := c.Verdict.Missing, c.Verdict.Recommended
	members := prose.If(!slices.ContainsFunc(missing, untypable), "%s ", prose.Verb(len(missing), "member", "members"))
	instruction := fmt.Sprintf("Do not start anything yet: %s%s %s not provided and may be ahead.",
		members, prose.Join(lists.Map(missing, c.MemberLabel)), prose.Verb(len(missing), "was", "were"))
	if len(missing) == 1 && len(c.Verdict.OneOf) > 0 {
		n := max(c.Verdict.Unidentified, 1)
		instruction = fmt.Sprintf("Do not start anything yet: %s not provided and may be ahead. The files do not show which of %s %s.",
			prose.Verb(n, "one member was", prose.Count(n, "member")+" were"), prose.Join(c.Verdict.OneOf), prose.Verb(n, "it is", "they are"))
	}
	a.headline.say("", instruction)
	if best != "" && len(c.Nodes) > 1 {
		a.headline.title.State = []string{mostAdvancedSoFar(c)}
		a.headline.mention(mostAdvancedSoFar(c))
	}
	if slices.ContainsFunc(missing, untypable) {
		a.Now = append(a.Now, analyze.Command{Run: r.WithPaths(r.Paths).Line("analyze") + " NAME=DIRECTORY", Why: "once you have the missing data " +
			"directory or a bundle of it, run"})
		return
	}
	data := slices.DeleteFunc(slices.Clone(r.Paths), func(arg string) bool { // a text about it is not enough
		name, _, _ := strings.Cut(arg, "=")
		return slices.Contains(missing, name)
	})
	whole := r.WithPaths(data).Line("analyze")
	for _, m := range missing {
		whole += recovery.Line(" %s=DIRECTORY", m)
	}
	a.Now = append(a.Now, analyze.Command{Run: whole, Why: "once you have the missing data directories or bundles, run"})
	a.Then = append(a.Then, declareLost(r.Line("analyze"), missing))
}

// declareLost returns the command that repeats an analysis without some members.
func declareLost(analysis string, members []string) analyze.Command {
	for _, m := range members {
		analysis += recovery.Line(" --lost %s", m)
	}
	why := fmt.Sprintf("only if %s %s permanently lost, run", prose.Join(members), prose.Verb(len(members), "is", "are"))
	return analyze.Command{Run: analysis, Why: why}
}

// mostAdvancedSoFar names the nodes that share the first rank.
func mostAdvancedSoFar(c *analyze.Cluster) string {
	tied := c.Verdict.MostRecent
	isBounded := func(n *analyze.Node) bool { return slices.Contains(tied, n.Name) && n.Position.Bound != analyze.Exact }
	switch {
	case len(tied) < 2 || !slices.Contains(tied, c.Verdict.Recommended):
		return "Node " + prose.Name(c.Verdict.Recommended) + " is the most advanced so far."
	case c.Units.Seqnos && slices.ContainsFunc(c.Nodes, isBounded):
		return "The files do not show which of " + prose.Join(lists.Map(tied, prose.Name)) + " is the most advanced so far."
	case len(tied) == len(c.Nodes):
		return "The analyzed nodes are equally advanced."
	}
	return "Nodes " + prose.Join(lists.Map(tied, prose.Name)) + " are the most advanced so far."
}

// untypable reports whether nobody can type what is missing as the name of a node. It
// can be "1 of a, b and c", too.
func untypable(name string) bool {
	return strings.ContainsFunc(name, func(r rune) bool { return unicode.IsControl(r) || unicode.IsSpace(r) })
}

// askToChoose answers with what a person has to decide.
func (r *rerun) askToChoose(a *draft, c *analyze.Cluster, ways []analyze.Plan) {
	a.Kind = analyze.Choose
	decision, costs := choices(c, ways)
	a.headline.say("", "Your decision: "+decision)
	a.headline.describeOptions(c, ways)
	a.Loses = unstated("each choice loses the writes that only the other side has")
	if areOptions(ways) { // states of one node need not be two sides: one can have all that the other has
		a.Loses = unstated("the loss depends on the option")
	}
	base := ways[0].Base
	if i := slices.IndexFunc(ways, func(p analyze.Plan) bool { return p.Base != base && p.Base != "" }); i > 0 && base != "" && !areOptions(ways) {
		questions := lists.Map(ways, func(p analyze.Plan) string { return p.AskFirst })
		a.headline.question = cmp.Or(append(questions, whichUsed(c.Parted))...)
		a.headline.mention(a.headline.question)
		a.Now = append(a.Now, compareSides(c, r.Request, base, ways[i].Base)...)
	}
	a.headline.mention(strings.TrimSpace(costs))
	for _, p := range ways {
		a.Now = append(a.Now, analyze.Command{Run: r.line("analyze") + recovery.Line(" --plan %s", p.ID), Why: "to see the steps " + choiceLabel(&p, ways) + ", run"})
		a.Choices = append(a.Choices, analyze.Choice{Plan: p.ID, Loses: LossesOf(c, &p), Run: a.Now[len(a.Now)-1].Run})
	}
	start := prose.Either(c.IsSingleServer(), "start the server", "start or bootstrap any node")
	a.Never = append(a.Never, analyze.Command{Why: start + " before you have decided"})
}

// follow answers with the steps of a plan.
func (r *rerun) follow(a *draft, c *analyze.Cluster, p *analyze.Plan) {
	if a.Kind == analyze.Choose { // and a person chose this one
		a.Kind = touched(p)
	}
	a.Never, a.Save = append(slices.Clone(p.Never), a.Never...), p.Save
	a.Inspect = append(offerDump(c, p.Base, r.Request), offerTableDiffs(c, p, r.Request)...)
	looksStopped := a.Loses.Kind == analyze.LosesNothing && hasOnlyRoutineCondition(p)
	isLossless := a.Loses.Known && a.Loses.Entries == 0 || looksStopped
	if a.Kind == analyze.Begin && isLossless && healthy(c) && !slices.ContainsFunc(c.Nodes, recovery.IsRunning) {
		isUnchecked := slices.ContainsFunc(c.Nodes, func(n *analyze.Node) bool { return n.IsDatabaseUnchecked })
		state := prose.Either(isUnchecked, "The log is intact.", "The database is fine.")
		a.Kind, a.headline.action = analyze.Fine, state+" "+p.Title
		a.headline.title.State = slices.Concat([]string{state}, a.headline.title.State)
	}
	last := len(lists.Where(c.Nodes, hasData)) == 1 && p.Base != "" && !slices.ContainsFunc(c.Nodes, countsFromZero) // no other provided node has the data
	loses := a.Loses.Entries > 0 || p.Unproven != ""
	changed := a.Kind != analyze.Fine && a.Kind != analyze.Begin
	if last && loses && changed && !p.Sought {
		other := "a backup or another member with more complete data"
		if c.IsSingleServer() {
			other = "a backup with more complete data"
		} else if p.Restored {
			other = "a member that still has its data"
		}
		a.headline.otherCopy = other
	}

	commands := p.Procedure.Commands
	later := slices.IndexFunc(commands, func(x analyze.Command) bool { return x.Later })
	if later < 0 {
		later = len(commands)
	}
	a.Now = append(a.Now, commands[:later]...)
	a.Then = append(a.Then, commands[later:]...)
	if lost := p.Parts.IfLost; len(lost) > 0 {
		a.Then = append(a.Then, declareLost(r.analysis, lost))
	}

	newInterruption(c, p.Commands).qualify(&a.headline, r.analysis)
	if len(a.headline.causes) > 0 {
		a.headline.askForFix(c, commands)
	}
}

// hasOnlyRoutineCondition reports whether a plan assumes no more than it would for any directory that was stopped cleanly.
func hasOnlyRoutineCondition(p *analyze.Plan) bool {
	conditions := lists.Where(p.Basis, func(x analyze.Premise) bool { return x.Support == analyze.Assumed && !x.Standing })
	return len(conditions) > 0 && !slices.ContainsFunc(conditions, func(x analyze.Premise) bool { return !x.IsRoutine })
}

// whichUsed asks what decides a split brain: the data tells how much each side
// wrote, and not which of it mattered to anybody.
func whichUsed(parted wallclock.Time) string {
	if parted.IsZero() {
		return "First find out which side the application was writing to."
	}
	return "First find out which side the application has written to since " + parted.String() + "."
}

// touched says what a plan does to the directories.
func touched(p *analyze.Plan) analyze.AnswerKind {
	switch {
	case TakesCopies(p):
		return analyze.Repair
	case slices.ContainsFunc(p.Commands, func(c analyze.Command) bool { return c.Changes }):
		return analyze.Edit
	}
	return analyze.Begin
}

// healthy reports whether every node starts with everything and nothing is
// wrong.
func healthy(c *analyze.Cluster) bool {
	return !slices.ContainsFunc(c.Nodes, func(n *analyze.Node) bool { return n.Start.Outcome != analyze.Clean }) &&
		!slices.ContainsFunc(c.Findings, func(f analyze.Finding) bool {
			_, severity, _, _ := catalog.Catalog{}.Lookup(f.ID)
			return cmp.Or(string(f.Severity), severity) != string(analyze.Info)
		})
}
