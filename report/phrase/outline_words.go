package phrase

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/internal/step"
)

const stagedSuffix = ".recovery-staged"

// onlyStages reports whether a command prepares a repaired file that a later one installs.
func onlyStages(c analyze.Command) bool {
	return step.Of(c).Kind == step.Stage && step.Of(c).Object.Takes != ""
}

// outlineHeading returns what an outline says about a command. text is its heading among the other commands of its block.
func outlineHeading(c analyze.Command, text string) step.Heading {
	if own := step.Of(c).Heading; text != "" && text == own.Text {
		return step.Heading{Text: cmp.Or(own.Short, own.Text), Verb: own.Verb, File: own.File}
	}
	return step.Heading{Text: cmp.Or(text, prose.Clause(strings.TrimSuffix(Lead(sentence(cmp.Or(c.Task(), c.Why))), ".")))}
}

// joinHeadings joins the headings of a step. Neighbours that do the same to single files share their verb.
func joinHeadings(headings []step.Heading) string {
	headings = lists.Distinct(headings, func(h step.Heading) step.Heading { return h })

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

func changesFiles(c analyze.Command) bool { return c.Changes && server(c) == analyze.Untouched }

// changeSummary names several changes of files by what they change.
func changeSummary(changes []analyze.Command) string {
	const mostNames = 3
	var names []string
	for _, c := range lists.Where(changes, func(c analyze.Command) bool { return c.Work != nil }) {
		for _, file := range c.Work.Files {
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

// withStartOrder says in a few words how several servers have to be started.
func (r OutlineRow) withStartOrder() OutlineRow {
	order := ""
	switch {
	case len(r.Nodes) < 2:
	case r.order == analyze.OneAtATime:
		order = ", one at a time"
	case r.order == analyze.AllTogether:
		order = ", all together"
	}
	r.What += order
	r.Brief += order
	return r
}
