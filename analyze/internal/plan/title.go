package plan

import (
	"cmp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// A Title has the parts of a headline that the strategy knows. Build adds the fixes and the
// nodes that are emptied, reset or rebuilt, and joins the clauses as "a, b, then c".
type Title struct {
	Lead      string   // sentences before the instruction, without the last period
	Condition string   // "If the segment is permanently lost"
	Before    []string // clauses for what precedes the replacement of nodes; "" is ignored
	After     []string // and for what follows it
	Later     []string // for the preparation of Draft.Joiners, which precedes the last clause of After
	Unchanged string   // follows a start that needs no preparation: " as they are"
	Sequel    string   // further instructions, with their own punctuation
	Suffix    string   // with its own punctuation

	MissingFile string   // the sentence of Lead that says which file is missing, without its period
	State       []string // the other sentences of Lead that give no instruction
	First       []string // and those that are preconditions
	Keeps       string   // see analyze.TitleParts
	Repeated    string   // a sentence of Sequel that a forbidden command says too
	IfLost      []string // see analyze.TitleParts
}

// Tell puts sentences on what is the matter in front of a title.
func (t *Title) Tell(state string) {
	t.Lead = state + prose.If(t.Lead != "", ". %s", t.Lead)
	t.State = slices.Concat([]string{state}, t.State)
}

// Require puts a precondition in front of a title.
func (t *Title) Require(instruction string) {
	t.Lead = instruction + prose.If(t.Lead != "", ". %s", t.Lead)
	t.First = slices.Concat([]string{instruction}, t.First)
}

func (t Title) parts(referrals []analyze.Referral) analyze.TitleParts {
	state := distinct(append(slices.Clone(t.State), t.MissingFile))
	account := prose.If(t.MissingFile != "", "%s.", t.MissingFile)
	return analyze.TitleParts{State: state, Account: account, First: t.First, Keeps: t.Keeps, Repeated: t.Repeated, IfLost: t.IfLost, Referrals: referrals}
}

// compose returns the title, and its two halves if something precedes the last clause.
func (t Title) compose(fixes []string, replaced []replacement) (title, preparation, start string) {
	changes, later := distinct(t.Before), distinct(t.Later)
	for _, r := range replaced {
		if r.isLater {
			later = append(later, r.clause())
		} else {
			changes = append(changes, r.clause())
		}
	}
	after := distinct(t.After)
	after = slices.Insert(after, max(0, len(after)-1), later...)

	if len(changes) > 0 {
		fixes, changes = append(fixes, prose.Sentence(changes[0])), changes[1:]
	}
	clauses := distinct(slices.Concat([]string{strings.Join(fixes, ". ")}, changes, after))
	if len(clauses) == 0 {
		return t.Lead + t.Suffix, "", ""
	}
	last := len(clauses) - 1
	text := prose.Sentence(strings.Join(clauses[:max(last, 1)], ", "))
	if t.Condition != "" {
		text = t.Condition + ", " + prose.Clause(text)
	}
	text = prose.If(t.Lead != "", "%s. ", t.Lead) + text
	if last == 0 {
		return text + t.Unchanged + t.Sequel + t.Suffix, "", ""
	}
	start = ", then " + clauses[last] + t.Sequel + t.Suffix
	return text + start, text, start
}

// A replacement is a group of nodes whose data is discarded in the same way.
type replacement struct {
	fate   analyze.Fate
	source string
	nodes  []string

	isLater bool // all of them are among Draft.Joiners
}

func (d *Draft) replacements() (groups []replacement) {
	seen := map[string]bool{} // a host can be in several clusters
	for _, n := range analyze.Gather(d.withSiblings(), func(d Draft) []Node { return d.Nodes }) {
		if !n.Fate.IsReplaced() || seen[n.Name] {
			continue
		}
		source := cmp.Or(n.Source, d.Base)
		at := slices.IndexFunc(groups, func(r replacement) bool { return r.fate == n.Fate && r.source == source })
		if at < 0 {
			at, groups = len(groups), append(groups, replacement{fate: n.Fate, source: source, isLater: true})
		}
		groups[at].nodes, seen[n.Name] = append(groups[at].nodes, n.Name), true
		groups[at].isLater = groups[at].isLater && slices.Contains(d.Joiners, n.Name)
	}
	return groups
}

func (r replacement) clause() string {
	switch r.fate {
	case analyze.FateEmptied:
		return "empty " + NodeLabel(r.nodes...)
	case analyze.FateReset:
		return "reset " + NodeLabel(r.nodes...)
	}
	return "rebuild " + prose.Join(r.nodes) + " from " + r.source
}

// forbidEarlyStarts forbids starting a node on the data that the plan discards, unless a check
// has done so with a more specific reason.
func (d *Draft) forbidEarlyStarts(replaced []replacement, forbidden []recovery.Action) (never []analyze.Command) {
	hasData := func(node string) bool {
		return !slices.ContainsFunc(d.servers, func(n *analyze.Node) bool { return n.Name == node && n.Empty })
	}

	for _, r := range replaced {
		nodes := lists.Where(r.nodes, func(node string) bool {
			return !slices.ContainsFunc(forbidden, func(a recovery.Action) bool { return a.Op == recovery.Start && a.Host.Node == node })
		})

		// A node without data that is only to be emptied asks for a full copy as it is.
		hasOldData := slices.ContainsFunc(nodes, hasData)
		if hasOldData || len(nodes) > 0 && r.fate != analyze.FateEmptied {
			why := prose.Either(hasOldData, "it would use its old data", "it has no data yet")
			never = append(never, recovery.NeverStart(nodes, "before it is "+string(r.fate), why))
		}
	}
	return never
}

// NodeLabel names nodes in a title, with the word "node" if a name needs quotes.
func NodeLabel(names ...string) string {
	quoted := lists.Map(names, prose.Name)
	return prose.If(!slices.Equal(quoted, names), "%s ", prose.Verb(len(names), "node", "nodes")) + prose.Join(quoted)
}
