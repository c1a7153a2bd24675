package answer

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/phrase"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

const (
	fewCommands = 3 // of a plan: they are as short as their outline
	fewOffers   = 5 // of an undecided answer: they fit its block
	fewLines    = 5 // of one command in a block

	allHosts = "all"
)

func commandsOf(a *analyze.Answer) []analyze.Command { return slices.Concat(a.Now, a.Then) }

// HasOutline reports whether the steps are a table of words. That needs another command that prints them in full.
func HasOutline(c *analyze.Cluster) bool {
	if phrase.IsUndecided(&c.Answer) || len(c.Plans) == 0 || c.Plans[0].See == "" {
		return false
	}

	list := commandsOf(&c.Answer)
	return c.Plans[0].Code != "" || len(list) > fewCommands || slices.ContainsFunc(list, needsCare)
}

// OffersScript reports whether Next has the command that writes a script.
func OffersScript(c *analyze.Cluster) bool {
	return HasOutline(c) && c.Plans[0].Script != "" && c.Plans[0].StopFirst == ""
}

// needsCare reports whether a command stops a server or changes files, so that it must be read with its guards.
func needsCare(x analyze.Command) bool {
	return x.Changes || x.Repairs || x.Block != nil || x.Spec.Effect.Has(step.Stops)
}

// HasSteps reports whether the commands stand beside the block, and not in it.
func HasSteps(c *analyze.Cluster) bool {
	list := commandsOf(&c.Answer)
	return HasOutline(c) || len(c.Answer.Choices) == 0 && (len(list) > fewOffers || slices.ContainsFunc(list, isLong))
}

// isLong reports whether a command changes files, or would push the answer off the screen.
func isLong(x analyze.Command) bool {
	return x.Changes || x.Block != nil && strings.Count(recovery.Pasted(x), "\n") >= fewLines
}

// TypedSteps returns the steps with their commands, none if they are in the block or are alternatives.
func TypedSteps(c *analyze.Cluster) []phrase.Step {
	if phrase.IsUndecided(&c.Answer) || !HasSteps(c) {
		return nil
	}
	return phrase.NumberedSteps(c)
}

// Shortcuts returns the alternatives to the typed steps that Next does not name.
func Shortcuts(c *analyze.Cluster) []phrase.Shortcut {
	if len(c.Plans) == 0 || phrase.IsUndecided(&c.Answer) || !HasSteps(c) {
		return nil
	}

	named := prose.If(HasOutline(c), "%s", NextCommand(&c.Plans[0]).Run)
	return lists.Where(phrase.Shortcuts(&c.Plans[0]), func(s phrase.Shortcut) bool { return s.Run != named })
}

// HostsOf names the nodes of a row.
func HostsOf(c *analyze.Cluster, r phrase.OutlineRow) string {
	// "all" would hide an order, also that of several steps in one row.
	isAll := len(r.Nodes) > 1 && slices.Equal(slices.Sorted(slices.Values(r.Nodes)), everyHost(c))
	if isAll && !r.IsOrdered && r.First == r.Last {
		return allHosts
	}
	return strings.Join(r.Nodes, ", ")
}

// everyHost returns the sorted names that a reader takes "all" for: the nodes of the table, and any other host of a step.
func everyHost(c *analyze.Cluster) (names []string) {
	if restore := c.Plans[0].Restore; restore != nil {
		names = slices.Clone(restore.Hosts)
	} else {
		names = lists.Map(c.Nodes, func(n *analyze.Node) string { return n.Name })
	}

	for _, x := range commandsOf(&c.Answer) {
		if x.Node != "" {
			names = append(names, x.Hosts()...)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}
