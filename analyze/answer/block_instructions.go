package answer

import (
	"slices"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/phrase"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// first returns all that has to be checked, read or saved before the steps. It leaves what is due later to do.
func first(c *analyze.Cluster) []analyze.BlockLine {
	parts := &c.Answer.Parts
	all := lines(parts.First...)
	if len(parts.Serving) > 0 {
		all = append(all, withRerun(c, parts.MayServe, "Then analyze again"))
	} else {
		all = append(all, lines(parts.MayServe)...)
	}

	due, _ := preconditions(c)
	all = append(all, due...)
	all = append(all, lines(lists.Distinct(referrals(c), referralText)...)...)

	if phrase.IsUndecided(&c.Answer) {
		return all
	}
	for _, x := range c.Answer.Inspect {
		all = append(all, analyze.BlockLine{Text: phrase.Invitation(x), Run: x.Run})
	}
	if len(c.Answer.Save) > 0 {
		all = append(all, analyze.BlockLine{Text: phrase.SaveBeforeSteps, Run: strings.Join(c.Answer.Save, "\n")})
	}
	return all
}

func referralText(r analyze.Referral) string {
	if r.IsPrecondition {
		return r.Warning
	}
	return "Read lastwrite explain " + r.Finding + prose.If(r.Reason != "", ": %s", r.Reason) + "."
}

// referrals are those of the plan that the answer follows.
func referrals(c *analyze.Cluster) []analyze.Referral {
	notices := phrase.StepNotices(c)
	return lists.Where(c.Answer.Parts.Referrals, func(r analyze.Referral) bool { return slices.Contains(notices, r.Warning) })
}

// withRerun ends a check of the servers with the command for those that are up, if there is one.
func withRerun(c *analyze.Cluster, check, condition string) analyze.BlockLine {
	switch ifUp := c.Answer.Parts.IfUp; {
	case ifUp == "", len(c.MayServe) > 0: // Next has that command
		return analyze.BlockLine{Text: check}
	case c.Plans[0].Code != "": // the paths are pseudonyms
		return analyze.BlockLine{Text: check + " " + condition + ", with --running."}
	default:
		return analyze.BlockLine{Text: check + " " + condition + ":", Run: ifUp}
	}
}

// preconditions words the rows of the outline that have no number. Those that are not due at the beginning name their step.
func preconditions(c *analyze.Cluster) (due, later []analyze.BlockLine) {
	if !HasOutline(c) {
		return nil, nil
	}

	rows := phrase.Outline(phrase.NumberedSteps(c))
	for i, r := range rows {
		isDoneByScript := r.IsRepair && c.Plans[0].Script != "" // the typed steps have it
		serving := c.Answer.Parts.Serving
		isAsked := r.AsksServer && len(lists.Where(r.Nodes, func(node string) bool { return slices.Contains(serving, node) })) == len(r.Nodes)
		if isNumbered(r) || isInFirst(c, r.Fix) || isDoneByScript || isAsked {
			continue
		}

		step := dueTime(rows[:i], rows[i:])
		when := lists.Where([]string{prose.If(r.IsRepair, "without the script"), step}, func(s string) bool { return s != "" })
		switch where := HostsOf(c, r); where {
		case "here":
		case allHosts:
			when = append(when, "on all nodes")
		default:
			when = append(when, "on "+where)
		}

		what := r.What
		if r.Fix != "" {
			what = prose.Clause(r.Fix)
		}
		line := analyze.BlockLine{Text: phrase.Instruction(prose.If(len(when) > 0, "%s: ", strings.Join(when, ", ")) + what)}
		if r.AsksServer && len(serving) == 0 {
			line = withRerun(c, line.Text, "Otherwise, analyze again")
		}

		// The check of the servers decides whether this is the right plan at all.
		if step == "" || r.AsksServer {
			due = append(due, line)
		} else {
			later = append(later, line)
		}
	}
	return due, later
}

func isNumbered(r phrase.OutlineRow) bool { return r.First > 0 }

// dueTime says where a precondition lies between two lists of rows, "" if no step precedes it.
func dueTime(before, after []phrase.OutlineRow) string {
	earlier := lists.Where(before, isNumbered)
	if len(earlier) == 0 {
		return ""
	}

	switch done, next := earlier[len(earlier)-1].Last, lists.First(after, isNumbered).First; {
	case next == 0:
		return "after step " + strconv.Itoa(done)
	case next <= done:
		return "during step " + strconv.Itoa(next)
	default:
		return "before step " + strconv.Itoa(next)
	}
}

// isInFirst reports whether the parts of the answer have a task already.
func isInFirst(c *analyze.Cluster, task string) bool {
	return task != "" && task == c.Answer.Parts.Fix
}

// do returns the plan in words, the tasks that are due during its steps, and those that precede the first command.
func do(c *analyze.Cluster) []analyze.BlockLine {
	p := c.Answer.Parts
	if len(c.MayServe) > 0 && !phrase.IsUndecided(&c.Answer) {
		p.Do = "If all members are down: " + prose.Clause(p.Do)
	}
	all := lines(prose.Paragraph(prose.Ended(p.Do), c.Answer.Reason))

	for _, option := range p.Options {
		if option.Does != "" {
			all = append(all, lines("Option "+option.Name+": "+prose.Ended(option.Does))...)
		}
	}

	_, later := preconditions(c)
	tasks, _ := inlineCommands(c)
	return slices.Concat(all, lines(p.Later...), later, tasks)
}

// next returns what to type.
func next(c *analyze.Cluster) []analyze.BlockLine {
	if HasOutline(c) {
		shortcut := NextCommand(&c.Plans[0])
		all := append(whyNoScript(c), analyze.BlockLine{Text: shortcut.Text, Run: shortcut.Run})
		if offersCopies(c) {
			all = append(all, analyze.BlockLine{Text: "It has the repairs. To also get the repaired directories, run instead:", Run: c.Plans[0].Repair})
		}
		return withServingPlan(c, all)
	}
	if LeavesOffersToSteps(c) {
		return []analyze.BlockLine{{Text: phrase.TypeTheSteps, Run: c.Plans[0].See}}
	}
	if HasSteps(c) {
		return lines("Follow the steps of this report.")
	}

	_, typed := inlineCommands(c)
	return typed
}

// whyNoScript explains the typed steps of Next. The other commands there lead to a script themselves.
func whyNoScript(c *analyze.Cluster) []analyze.BlockLine {
	p := &c.Plans[0]
	if p.Code != "" || p.Script != "" || p.Fetch != "" {
		return nil
	}
	return lines(prose.If(c.Answer.Parts.NoScript != "", "There is no script: %s", prose.Ended(c.Answer.Parts.NoScript)))
}

// withServingPlan puts the plan for a majority that may still serve before the commands for one that is down.
func withServingPlan(c *analyze.Cluster, ifDown []analyze.BlockLine) []analyze.BlockLine {
	if len(c.MayServe) == 0 {
		return ifDown
	}

	serving := analyze.BlockLine{Text: "If " + prose.Join(c.MayServe) + " serve, use this plan:", Run: c.Plans[0].See + runningFlags(c.MayServe)}
	ifDown[0].Text = "Only if all members are down: " + prose.Clause(ifDown[0].Text)
	return append([]analyze.BlockLine{serving}, ifDown...)
}

// offersCopies reports whether the input consists of copies whose files the first plan repairs.
func offersCopies(c *analyze.Cluster) bool {
	plan := &c.Plans[0]
	if plan.Repair == "" || NextCommand(plan).Run != plan.Script {
		return false
	}

	isOnHost := slices.ContainsFunc(c.Nodes, func(n *analyze.Node) bool { return n.Observed.Stopped })
	return !isOnHost && c.System != "galera" // a bootstrap only edits one line
}

// NextCommand returns the shortest way to execute a plan.
func NextCommand(plan *analyze.Plan) phrase.Shortcut {
	switch {
	case plan.Code != "":
		return phrase.Shortcuts(plan)[0]
	case plan.StopFirst != "":
		return phrase.Shortcut{Text: phrase.StopForScript, Run: plan.StopFirst}
	case plan.Script != "":
		return phrase.Shortcut{Text: "Write a script that checks each host, asks, and runs the steps:", Run: plan.Script}
	case plan.Fetch != "":
		return phrase.Shortcut{Text: phrase.FetchForScript, Run: plan.Fetch}
	}
	return phrase.Shortcut{Text: phrase.TypeTheSteps, Run: plan.See}
}

// inlineCommands returns the commands of an answer that are few enough for its block: the tasks at their beginning, and the rest.
func inlineCommands(c *analyze.Cluster) (tasks, rest []analyze.BlockLine) {
	if HasSteps(c) {
		return nil, nil
	}

	list := commandsOf(&c.Answer)
	for i, line := range offers(c) {
		switch task := list[i].Task(); {
		case isInFirst(c, task):
		case task != "" && len(rest) == 0:
			tasks = append(tasks, line)
		default:
			rest = append(rest, line)
		}
	}
	return tasks, rest
}

// LeavesOffersToSteps reports whether Next names --steps for the LongOffers, which are then the commands of the first plan.
func LeavesOffersToSteps(c *analyze.Cluster) bool {
	isOfPlan := len(c.Plans) > 0 && c.Plans[0].See != "" && len(c.Answer.WaitsFor) == 0
	return isOfPlan && len(LongOffers(c)) > 0
}

// LongOffers returns the commands of an undecided answer that do not fit its block.
func LongOffers(c *analyze.Cluster) []analyze.BlockLine {
	if !phrase.IsUndecided(&c.Answer) || !HasSteps(c) {
		return nil
	}
	return offers(c)
}

// offers returns each command of an answer by itself, after where to type it and what it is for.
func offers(c *analyze.Cluster) []analyze.BlockLine {
	list := commandsOf(&c.Answer)
	all := make([]analyze.BlockLine, len(list))
	for i, x := range list {
		x.Why = phrase.OfferReason(list, i)

		var head []string
		if len(c.Nodes) > 1 && x.Node != "" {
			head = append(head, "on "+x.Node)
		}

		// The reason alone would be no instruction.
		isAction := x.IsBackup || x.Work != nil && x.Server() != analyze.Untouched
		isStep := !phrase.IsUndecided(&c.Answer) && x.Task() == ""
		switch {
		case (isAction || isStep) && x.Does != "":
			head = append(head, x.Does+prose.If(x.Why != "", ". %s", prose.Sentence(x.Why)))
		case x.Why != "":
			head = append(head, x.Why)
		}

		introduction := prose.If(len(head) > 0, "%s:", prose.Sentence(strings.Join(head, ", ")))
		if task := x.Task(); task != "" {
			all[i] = analyze.BlockLine{Text: prose.Paragraph(introduction, phrase.Instruction(task))}
			continue
		}
		all[i] = analyze.BlockLine{Text: prose.Either(introduction != "", introduction, "Run:"), Run: recovery.Pasted(x)}
	}
	return all
}
