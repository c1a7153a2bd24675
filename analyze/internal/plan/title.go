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
	Lead      prose.Text   // instructions before the clauses, without the last period; Tell adds the other sentences
	Condition prose.Text   // "If the segment is permanently lost"
	Before    []prose.Text // clauses for what precedes the replacement of nodes; "" is ignored
	After     []prose.Text // and for what follows it
	Later     []prose.Text // for the preparation of Draft.Joiners, which precedes the last clause of After
	Unchanged prose.Text   // follows a start that needs no preparation: " as they are"
	Sequel    prose.Text   // further instructions, with their own punctuation
	Suffix    prose.Text   // with its own punctuation

	Keeps  prose.Text // see analyze.TitleParts
	IfLost []string   // see analyze.TitleParts

	opening []passage // precede Lead
	closing []passage // precede Suffix
}

// A passage is a part of a title, with its purpose.
type passage struct {
	text    prose.Text
	purpose purpose
}

type purpose int

const (
	instructs    purpose = iota
	contrasts            // an instruction that tells a plan from a better one
	states               // what is the matter
	namesMissing         // the same, about a missing file
	requires             // a precondition
	repeats              // a forbidden command says it too
)

func (p passage) isInstruction() bool { return p.purpose == instructs || p.purpose == contrasts }

// Told returns a title that begins with sentences on what is the matter.
func (t Title) Told(state prose.Text) Title {
	t.Tell(state)
	return t
}

// Tell puts sentences on what is the matter in front of a title.
func (t *Title) Tell(state prose.Text) { t.open(state, states) }

// TellMissing is Tell for the sentence that says which file is missing.
func (t *Title) TellMissing(state prose.Text) { t.open(state, namesMissing) }

// Require puts a precondition in front of a title.
func (t *Title) Require(instruction prose.Text) { t.open(instruction, requires) }

// Instruct puts an instruction in front of a title.
func (t *Title) Instruct(instruction prose.Text) { t.open(instruction, instructs) }

func (t *Title) open(text prose.Text, p purpose) {
	if text != "" {
		t.opening = slices.Concat([]passage{{text, p}}, t.opening)
	}
}

// Remark puts sentences on what is the matter at the end of a title.
func (t *Title) Remark(state prose.Text) { t.close(state, states) }

// Repeat ends a title with a sentence that a forbidden command says too.
func (t *Title) Repeat(sentence prose.Text) { t.close(sentence, repeats) }

// Contrast ends a title with a clause that tells its plan from a better one. The clause has its own punctuation.
func (t *Title) Contrast(clause prose.Text) { t.close(clause, contrasts) }

// DropContrasts reverses Contrast, for a plan that is the first after all.
func (t *Title) DropContrasts() {
	t.closing = lists.Where(t.closing, func(p passage) bool { return p.purpose != contrasts })
}

func (t *Title) close(text prose.Text, p purpose) {
	if text != "" {
		t.closing = slices.Concat(t.closing, []passage{{t.Suffix, instructs}, {text, p}})
		t.Suffix = ""
	}
}

// Opening returns all sentences before the clauses, without the last period.
func (t Title) Opening() prose.Text {
	text := t.Lead
	for _, p := range slices.Backward(t.opening) {
		text = prose.Then(p.text, text)
	}
	return text
}

// SetOpening replaces them with instructions.
func (t *Title) SetOpening(lead prose.Text) { t.Lead, t.opening = lead, nil }

// NamesMissingFile reports whether the title has a sentence from TellMissing.
func (t Title) NamesMissingFile() bool { return len(t.texts(namesMissing)) > 0 }

func (t Title) ending() (text prose.Text) {
	for _, p := range t.closing {
		text += prose.If(!p.isInstruction(), ". ") + p.text
	}
	return text + t.Suffix
}

func (t Title) texts(purposes ...purpose) (texts []prose.Text) {
	for _, p := range slices.Concat(t.opening, t.closing) {
		if slices.Contains(purposes, p.purpose) {
			texts = append(texts, p.text)
		}
	}
	return texts
}

// parts divides the title that compose returns.
func (t Title) parts(fixes []string, replaced []replacement) analyze.TitleParts {
	parts := analyze.TitleParts{
		IsDivided: true, State: distinct(t.texts(states, namesMissing)), First: t.texts(requires),
		Account: prose.Ended(cmp.Or(t.texts(namesMissing)...)), Keeps: t.Keeps, IfLost: t.IfLost,
	}

	t.opening, t.closing = lists.Where(t.opening, passage.isInstruction), lists.Where(t.closing, passage.isInstruction)
	parts.Do, parts.Preparation, _ = t.compose(fixes, replaced)
	return parts
}

// compose returns the title, and its two halves if something precedes the last clause.
func (t Title) compose(fixes []string, replaced []replacement) (title, preparation, start prose.Text) {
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
		fixes, changes = append(slices.Clip(fixes), prose.Sentence(changes[0])), changes[1:]
	}
	clauses := distinct(slices.Concat([]string{strings.Join(fixes, ". ")}, changes, after))
	if len(clauses) == 0 {
		return strings.TrimPrefix(t.Opening()+t.ending(), ". "), "", ""
	}

	last := len(clauses) - 1
	text := prose.Sentence(strings.Join(clauses[:max(last, 1)], ", "))
	if t.Condition != "" {
		text = t.Condition + ", " + prose.Clause(text)
	}
	text = prose.Then(t.Opening(), text)
	if last == 0 {
		return text + t.Unchanged + t.Sequel + t.ending(), "", ""
	}
	start = ", then " + clauses[last] + t.Sequel + t.ending()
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
