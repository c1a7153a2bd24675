package phrase

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

const stagedSuffix = ".recovery-staged"

// onlyStages reports whether a command prepares a repaired file that a later one installs.
func onlyStages(c analyze.Command) bool {
	return c.Spec.Kind == step.Stage && c.Spec.Object.Takes != ""
}

// outlineHeading returns what an outline says about a command. text is its heading among the other commands of its block.
func outlineHeading(c analyze.Command, text string) step.Heading {
	own := c.Spec.Heading
	switch workloads := c.Spec.Reach.Workloads; {
	case c.Work != nil && c.Work.Confirms != nil:
		return step.Heading{Text: "check the result"}
	case isCauseFix(c):
		return step.Heading{Text: prose.If(c.Spec.Traits.Has(step.IsFallback), "only if the bootstrap fails: ") + firstClause(c.Task())}
	case workloads != "":
		return step.Heading{Text: text + ", which also stops " + workloads}
	case text == own.Text && own.Short+own.Text != "": // they differ after a redaction, which the step does not get
		return step.Heading{Text: cmp.Or(own.Short, own.Text), Verb: own.Verb, File: own.File}
	}
	return step.Heading{Text: cmp.Or(text, firstClause(cmp.Or(c.Task(), c.Why)))}
}

// isCauseFix reports whether a command is the step that removes the cause of a failed start.
func isCauseFix(c analyze.Command) bool {
	return c.Preliminary && !c.Check && c.Step > 0 && c.Task() != ""
}

// firstClause returns the first sentence of a text, in the form of a heading.
func firstClause(text string) string {
	return prose.Clause(strings.TrimSuffix(Lead(sentence(text)), "."))
}

// joinHeadings joins the headings of a step. Neighbours that do the same to single files share their verb.
func joinHeadings(headings []step.Heading) string {
	headings = slices.Compact(headings)

	var clauses, files []string
	for i, h := range headings {
		if i > 0 && h.Verb != "" && h.Verb == headings[i-1].Verb {
			files = append(files, h.File)
			clauses[len(clauses)-1] = h.Verb + " " + prose.Join(files)
		} else {
			clauses, files = append(clauses, h.Text), []string{h.File}
		}
	}
	return strings.Join(clauses, "; ")
}

// An outlinePart is one command of a row.
type outlinePart struct {
	command analyze.Command
	heading step.Heading
}

// joinBriefly names neighbouring changes of files as one. It never joins them across another command: a backup has to stay in front of its change.
func joinBriefly(parts []outlinePart) string {
	var clauses []string
	var changes []analyze.Command
	for _, p := range parts {
		if changesFiles(p.command) {
			changes = append(changes, p.command)
		} else {
			changes = nil
		}

		if len(changes) > 1 {
			clauses[len(clauses)-1] = changeSummary(changes)
		} else {
			clauses = append(clauses, p.heading.Text)
		}
	}
	return strings.Join(slices.Compact(clauses), "; ")
}

func changesFiles(c analyze.Command) bool { return c.Changes && server(c) == analyze.Untouched }

// changeSummary names several changes of files by what they change.
func changeSummary(changes []analyze.Command) string {
	const mostNames = 3
	var names []string
	for _, c := range lists.Where(changes, func(c analyze.Command) bool { return c.Work != nil }) {
		for _, file := range c.Spec.Object.Files {
			names = append(names, fileLabel(file, c.Work.Sites))
		}
	}
	names = distinct(names)
	switch {
	case slices.Contains(names, dataDirectory):
		return "replace " + dataDirectory
	case len(names) == 0:
		return "make " + prose.Count(len(changes), "change") + " to the files"
	case len(names) > mostNames:
		example := lists.First(names, func(name string) bool { return strings.Contains(name, ".") }) // a word alone would not read as a name
		return "change " + prose.Count(len(names), "file") + prose.If(example != "", ", such as %s", example)
	}
	return "change " + prose.Join(names)
}

const dataDirectory = "the data directory"

// fileLabel names a file that a command changes. A copy next to it counts as the file itself.
func fileLabel(file string, sites []analyze.Site) string {
	file, _, _ = strings.Cut(file, analyze.Aside)
	file = strings.TrimSuffix(file, stagedSuffix)
	if slices.ContainsFunc(sites, func(s analyze.Site) bool { return s.Data == path.Clean(file) }) {
		return dataDirectory
	}
	return step.NameOf(file).PartOf
}

// withOrder says in a few words how several servers have to be stopped and started. hasPartner means that a neighbouring row has the same sequence.
func (r OutlineRow) withOrder(hasPartner bool) OutlineRow {
	areSeveral := len(r.Nodes) > 1
	r.IsOrdered = areSeveral && (r.inTurn || r.order == analyze.OneAtATime)

	order := prose.If(r.IsOrdered, ", one at a time in this order")
	switch {
	case r.order != analyze.AllTogether:
	case r.IsOrdered:
		order += ", but start them all together"
	case areSeveral:
		order = ", all together"
	case hasPartner:
		order = ", together with the others"
	}

	r.What += order
	r.Brief += order
	return r
}
