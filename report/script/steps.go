package script

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/phrase"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

const quotedCodeDirective = "# shellcheck disable=SC1003,SC2016 # conditions and shown commands are quoted text\n"

// writeSteps writes the steps, with the same numbers and words as on the screen.
func (r *Recovery) writeSteps(b *bytes.Buffer, plan *schedule, shared sharedCommands) {
	sites := plan.members
	var legend []string
	for i, s := range sites {
		legend = append(legend, fmt.Sprintf("%d is %s", i+1, r.text(s.Node)))
	}

	fmt.Fprintf(b, "\n# The steps: number, hosts and description. Host %s.\n%ssteps() {\n", strings.Join(legend, ", "), quotedCodeDirective)
	if plan.earlierCommands > 0 {
		fmt.Fprintf(b, "count=%d\n", plan.earlierCommands)
	}

	if len(plan.steps) == 0 {
		b.WriteString("true\n")
	}

	backups := r.backupRequests()
	for i, s := range plan.steps {
		if i > 0 {
			b.WriteString("\n")
		}
		if backup, isDue := backupBefore(backups, s.Number); isDue {
			fmt.Fprintf(b, "expect_backup %d %s %s\n\n", s.Number, nodeNumbers(backup.nodes, sites), recovery.Quote(r.text(backup.text)))
		}
		if !slices.ContainsFunc(s.Commands, func(c analyze.Command) bool { return !c.Work.Helps }) {
			fmt.Fprintf(b, "# Step %d only prepares a shell for typed commands.\n", s.Number)
			continue
		}
		if s.Commands[0].Work.Confirms != nil {
			fmt.Fprintf(b, "# Step %d is the confirmation. Every host ends with it: see the expected result.\n", s.Number)
			continue
		}
		actions := separateActions(s)
		what, isItemized := overview(&s, actions)
		fmt.Fprintf(b, "step %d %s %s%s\n", s.Number, nodeNumbers(r.stepNodes(&s), sites), recovery.Quote(r.text(what)), order(&s, r.Plan))
		for _, a := range actions {
			if isItemized {
				fmt.Fprintf(b, "action %s\n", recovery.Quote(r.text(a.Text)))
			}
			for _, c := range a.Commands {
				b.WriteString(shared.call(notation(c, s.Check)))
			}
		}
	}
	b.WriteString("}\n")
}

// scriptedCommands returns the commands that a script runs, in the order in which it numbers their notes.
func scriptedCommands(steps []phrase.Step) (commands []analyze.Command) {
	for _, s := range steps {
		if s.Commands[0].Work.Confirms == nil {
			commands = append(commands, lists.Where(s.Commands, func(c analyze.Command) bool { return !c.Work.Helps })...)
		}
	}
	return commands
}

// separateActions returns the actions of a step. A script asks before a start by itself, also if people paste it with an edit.
func separateActions(s phrase.Step) []phrase.Action {
	s.Commands = lists.Where(s.Commands, func(c analyze.Command) bool { return !c.Work.Helps }) // a script has these functions
	s.Commands = lists.Map(s.Commands, func(c analyze.Command) analyze.Command {
		if c.Server() >= analyze.Starts {
			c.Block = nil
		}
		return c
	})
	return s.Actions()
}

// overview returns the heading of a step. If the step has several named actions, the heading
// only lists them, and isItemized is true: each is then explained in front of its commands.
func overview(s *phrase.Step, actions []phrase.Action) (heading string, isItemized bool) {
	names := lists.Map(actions, phrase.Action.Heading)
	if len(actions) == 1 && s.Commands[0].Work.Helps {
		return strings.TrimSuffix(actions[0].Text, "."), false
	}
	if len(names) < 2 || slices.Contains(names, "") {
		return s.What, false
	}
	return strings.Join(names, "; "), true
}

// notation returns the lines with which the engine runs a command, "" if only a typing person needs it.
func notation(c analyze.Command, isCheck bool) string {
	if c.Work.Helps {
		return ""
	}

	var b bytes.Buffer
	b.WriteString(prose.If(c.Spec.IsHarmless(), "unasked\n"))
	b.WriteString(prose.If(c.Spec.Traits.Has(step.IsCompared), "compared\n"))
	b.WriteString(prose.If(isManual(c), "manual\n"))
	b.WriteString(prose.If(c.Spec.Traits.Has(step.NeedsNetwork), "kind network\n"))
	describeWork(&b, &c)

	code := restoreCode(&b, &c, cmp.Or(c.Spec.Code.Script, c.Run))
	end := "END"
	for slices.Contains(strings.Split(code, "\n"), end) {
		end += "_"
	}
	fmt.Fprintf(&b, "run %s <<'%s'\n%s\n%s\n", how(&c, isCheck), end, code, end)
	return b.String()
}

// describeWork writes what the engine needs to know about the next command besides its code.
func describeWork(b *bytes.Buffer, c *analyze.Command) {
	if kind := kindOf(&c.Spec); kind != "" {
		fmt.Fprintf(b, "kind %s\n", kind)
	}

	code := &c.Spec.Code
	if code.Assumes != "" && len(c.Spec.Object.Files) > 0 {
		fmt.Fprintf(b, "assumes %s\n", recovery.Quote(code.Assumes))
	}
	if code.Shown != "" && c.Work.Restore == nil {
		fmt.Fprintf(b, "shows %s\n", recovery.Quote(code.Shown))
	}
	if code.Repeat != "" {
		fmt.Fprintf(b, "repeats %s\n", recovery.Quote(code.Repeat))
	}
}

// kindOf names the commands that the engine treats in a way of its own, "" for the others.
func kindOf(s *step.Step) string {
	switch {
	case s.Effect.Has(step.Recovers):
		return "recovers"
	case s.Traits.Has(step.IsAdvice):
		return "advice"
	case s.Traits.Has(step.TestsSpace):
		return "space"
	case s.Effect.Has(step.ReadsAllRows):
		return "reads"
	case s.Traits.Has(step.NeedsServer):
		return "client"
	}
	return ""
}

// nodeNumbers returns the script's numbers of nodes, as one word of a shell.
func nodeNumbers(names []string, sites []analyze.Site) string {
	return recovery.Quote(strings.Join(lists.Map(names, func(name string) string {
		return strconv.Itoa(1 + slices.IndexFunc(sites, func(s analyze.Site) bool { return s.Node == name }))
	}), " "))
}

// isForLostMembers reports whether a step only keeps hosts from starting that the plan
// does not use otherwise. They may never be reachable again.
func isForLostMembers(s *phrase.Step, p *analyze.Plan) bool {
	isLaterStop := func(c analyze.Command) bool { return c.Later && c.Server() == analyze.Stops }
	return isLaterStop(s.Commands[0]) && !slices.ContainsFunc(p.Commands, func(c analyze.Command) bool {
		return !isLaterStop(c) && slices.ContainsFunc(s.Nodes, c.On)
	})
}

// order tells when the hosts of a step do it: the word is one of the script's own.
func order(s *phrase.Step, p *analyze.Plan) string {
	c := s.Commands[len(s.Commands)-1]
	switch {
	case c.Work.Sites[0].Volume != nil: // one shell does all
		return ""
	case sendsBackup(&c):
		return " sends"
	case isForLostMembers(s, p):
		return " whenever"
	case c.Spec.Traits.Has(step.InTurn):
		return " turns"
	case s.Together:
		return " together"
	case len(s.Nodes) > 1 && (c.Later || c.Order == analyze.OneAtATime) && c.Server() >= analyze.Starts: // each joins those that serve
		return " turns"
	case slices.ContainsFunc(s.Commands, func(c analyze.Command) bool { return c.Spec.Traits.Has(step.CopiesNode) }):
		return " after"
	}
	return ""
}

// how tells what the script has to look after: the word is one of its own.
func how(c *analyze.Command, check bool) string {
	with := func(word string, values ...string) string {
		if len(values) == 0 || values[0] == "" {
			return word
		}
		return word + " " + recovery.Words(values)
	}
	switch {
	case c.Server() == analyze.Stops:
		return with("stops", c.Spec.Code.Undo)
	case c.Server() == analyze.Starts:
		return with("starts", c.Spec.Code.Until())
	case c.Server() == analyze.Forms:
		return with("forms", c.Spec.Code.Until())
	case c.Spec.Traits.Has(step.ComparesRows):
		return "compares"
	case c.Spec.Traits.Has(step.IsTest):
		return "asks true"
	case check && c.Spec.Traits.Has(step.IsSlow) && c.Spec.Code.Until() != "":
		return with("waits", c.Spec.Code.Until())
	case check:
		return with("asks", c.Spec.Code.Until())
	case c.Spec.Traits.Has(step.EndsReplay):
		return "ends_replay"
	case c.Spec.Traits.Has(step.Moves):
		return with("moves", c.Spec.Object.Files...)
	}
	return with("edits", c.Spec.Object.Files...)
}
