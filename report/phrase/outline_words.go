package phrase

import (
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
)

// The names of Raft's files and of Manticore's shared memory mean nothing to the reader of an outline. The commands have them.
var (
	segmentInHeading  = regexp.MustCompile(`log segment \S+( to (\d+|open)-\d+)?`)
	snapshotInHeading = regexp.MustCompile(`snapshot-\d+-\d+-\d+\S*`)
	segmentFile       = regexp.MustCompile(`^(\d+|open)-\d+$`)
	sharedMemoryFile  = regexp.MustCompile(`mcrpl_\w+`)
)

const sharedMemory = "the shared memory"

// withoutNumberedNames replaces such names in a heading by their kinds.
func withoutNumberedNames(heading string) string {
	heading = segmentInHeading.ReplaceAllString(heading, "a log file")
	heading = snapshotInHeading.ReplaceAllString(heading, "a snapshot file")
	heading = sharedMemoryFile.ReplaceAllString(heading, sharedMemory)
	return strings.Replace(heading, "the repaired a ", "a repaired ", 1)
}

// An outline says what is done, and leaves it to the steps to say how.
var (
	emptying = regexp.MustCompile(`^rename .* and create an empty directory in its place`)
	details  = strings.NewReplacer("seqno into grastate.dat, and set safe_to_bootstrap: 1", "seqno", "seqno into grastate.dat", "seqno",
		", and rename the old one", "", "flush the received files to disk", "flush to disk")
)

const stagedSuffix = ".recovery-staged"

// onlyStages reports whether a command prepares a repaired file that a later one installs.
func onlyStages(c analyze.Command) bool {
	w := c.Work
	return w != nil && w.Takes != "" && len(w.Files) == 1 && strings.HasSuffix(w.Files[0], stagedSuffix)
}

func inFewerWords(heading string) string {
	return details.Replace(emptying.ReplaceAllString(heading, "set the data aside"))
}

// withStateKeys says what an edit of grastate.dat sets. It omits positions, so that the edits of several nodes share a row.
func withStateKeys(heading string, w *analyze.Work) string {
	if heading != "edit grastate.dat" || w == nil || len(w.Sets) == 0 {
		return heading
	}

	keys := lists.Map(w.Sets, func(line string) string {
		key, value, _ := strings.Cut(line, ":")
		if value = strings.TrimSpace(value); key == "safe_to_bootstrap" || value == "-1" {
			return key + ": " + value
		}
		return "the " + key
	})
	return "set " + prose.Join(keys) + " in grastate.dat"
}

// joinHeadings joins the headings of a step. Neighbours that do the same to single files share their verb.
func joinHeadings(headings []string) string {
	type clause struct {
		verb  string // "" if text is the entire heading
		texts []string
	}
	var clauses []clause
	for _, heading := range distinct(headings) {
		next := clause{texts: []string{heading}}
		for _, verb := range []string{"back up ", "edit ", "remove ", "rename ", "write "} {
			if file, ok := strings.CutPrefix(heading, verb); ok && !strings.Contains(file, " ") {
				next = clause{verb: verb, texts: []string{file}}
			}
		}
		if last := len(clauses) - 1; last >= 0 && next.verb != "" && clauses[last].verb == next.verb {
			clauses[last].texts = append(clauses[last].texts, next.texts...)
			continue
		}
		clauses = append(clauses, next)
	}
	return strings.Join(lists.Map(clauses, func(c clause) string { return c.verb + prose.Join(c.texts) }), "; ")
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
	name := path.Base(file)
	switch {
	case slices.ContainsFunc(sites, func(s analyze.Site) bool { return s.Data == path.Clean(file) }):
		return dataDirectory
	case segmentFile.MatchString(name):
		return "the log"
	case snapshotInHeading.MatchString(name):
		return "a snapshot"
	case sharedMemoryFile.MatchString(name):
		return sharedMemory
	}
	return name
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
