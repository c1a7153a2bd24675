package report

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
)

// withoutCommands returns a copy of d, whose names are pseudonyms, that nobody can paste into a real host: its guards
// would pass, and its edits would write the invented names. original is d before they were replaced.
func (d *Document) withoutCommands(original *Document) *Document {
	out := *d
	out.Clusters = slices.Clone(d.Clusters)
	for i := range out.Clusters {
		withholdCommands(&out.Clusters[i], &original.Clusters[i], d.TicketFlags)
	}
	return &out
}

func withholdCommands(c, original *analyze.Cluster, flags string) {
	c.Plans = slices.Clone(c.Plans)
	selectors := map[string]string{} // by the ID of the plan
	for i := range c.Plans {
		p := &c.Plans[i]
		if len(p.Commands) == 0 {
			continue
		}
		p.Code = PlanCode(original, &original.Plans[i])
		p.See = "lastwrite analyze PATH..." + flags + " --plan " + p.Code + " --steps"
		p.Script, p.StopFirst = "", ""
		p.Fetch = ""
		p.Repair = ""
		p.Commands = withoutCode(p.Commands)
		p.Procedure.Commands = withoutCode(p.Procedure.Commands)
		p.Procedure.Fallbacks = nil
		selectors[p.ID] = p.See
	}

	a := &c.Answer
	a.Choices = slices.Clone(a.Choices)
	a.Now = slices.Clone(a.Now)
	for i, choice := range a.Choices {
		at := slices.IndexFunc(a.Now, func(x analyze.Command) bool { return x.Run == choice.Run })
		if selector := selectors[choice.Plan]; selector != "" && at >= 0 {
			a.Choices[i].Run = selector
			a.Now[at].Run = selector
		}
	}
	text := "The names and addresses in this report are pseudonyms."
	if slices.ContainsFunc(slices.Concat(a.Now, a.Then), changesHost) {
		a.Now = withoutCode(a.Now)
		a.Then = withoutCode(a.Then)
		text += " The steps lack their commands, which would write pseudonyms into real files."
	}
	c.Caveats = slices.Concat([]analyze.Caveat{{Kind: analyze.CaveatPseudonyms, Text: text}}, c.Caveats)
}

func changesHost(c analyze.Command) bool {
	return c.Changes || c.Repairs || c.Work != nil && c.Server() != analyze.Untouched
}

// withoutCode returns a copy of commands that only says what each does, and why.
func withoutCode(commands []analyze.Command) []analyze.Command {
	commands = slices.Clone(commands)
	for i := range commands {
		if c := &commands[i]; c.Task() == "" {
			c.Run = ""
			c.Block = nil
		}
	}
	return commands
}
