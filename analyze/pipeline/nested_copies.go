package pipeline

import (
	"cmp"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse"
)

// keptOnPurpose matches the names of the directories that servers, recoveries and people make for another state.
var keptOnPurpose = regexp.MustCompile(`(?i)^\.|backup|recovery|(^|[^a-z])(bak|bkp|old|orig|saved?)([^a-z]|$)`)

// withoutNestedCopies withdraws the verdict and the plans if the copy of a node contains a later one. cp -r and scp -r
// put their source inside a destination that exists, so the copies of a second outage land in those of the first.
func (r *run) withoutNestedCopies(c *analyze.Cluster) {
	var outer, inner []string
	for _, n := range r.readNodesOf(c) {
		dir := r.nestedCopy(n)
		if dir == "" {
			continue
		}

		where := path.Join(n.Node.Path, dir)
		outer = append(outer, n.Node.Name)
		inner = append(inner, where)
		var found analyze.Findings
		found.Add("LWX019", n.Node.Name, analyze.Quote(n.Node.Name, parse.Span{File: dir}, "a second data directory"),
			"%s is a second data directory inside this one, and may be the newer copy.", where)
		c.Findings = append(c.Findings, found.Found...)
	}
	if len(outer) == 0 {
		return
	}

	verb := prose.Verb(len(outer), " contains", " each contain")
	state := prose.Join(outer) + verb + " a second data directory (" + prose.Join(inner) + "), as a repeated cp -r leaves it"
	const title = "Copy each node into a new, empty directory, and analyze again. If the inner one is on the server too, leave it out of the copy"
	ask := analyze.RequestInstead(&analyze.Plan{}, title, "the copies may be from an earlier outage").Stating(state)
	ask.ID = "copy-again"
	ask.Never = []analyze.Command{{Why: "edit, start or bootstrap any node by the positions in this report"}}
	c.Plans = []analyze.Plan{ask}
	c.Never = nil
	c.Verdict = analyze.Verdict{MostRecent: []string{}, Reason: "the positions may be those of an earlier outage"}
}

// nestedCopy returns the subdirectory of a node's copy that may be a later copy of it, "" if there is none.
func (r *run) nestedCopy(n analyze.ReadNode) string {
	seen := &n.Node.Observed
	if seen.Facts != nil || seen.Running || seen.Stopped { // it is the server's own directory
		return ""
	}

	fsys := r.sources[n.Node.Input].FS()
	entries := analyze.List(fsys, n.Candidate.Dir)
	files := lists.Where(entries, func(e fs.DirEntry) bool { return e.Type().IsRegular() })
	for _, e := range entries {
		if !e.IsDir() || keptOnPurpose.MatchString(e.Name()) {
			continue
		}
		if dir := path.Join(n.Candidate.Dir, e.Name()); r.isLaterCopy(fsys, dir, n, files) {
			return e.Name()
		}
	}
	return ""
}

func (r *run) isLaterCopy(fsys fs.FS, dir string, outer analyze.ReadNode, outerFiles []fs.DirEntry) bool {
	// A family that searches inside its nodes has read that directory, so the positions decide.
	inner := lists.First(r.result.Read, func(n analyze.ReadNode) bool {
		return n.System == outer.System && n.Node.Input == outer.Node.Input && holdsData(dir, n.Candidate)
	})
	if inner.Node != nil {
		x, y := inner.Node.Position, outer.Node.Position
		return !inner.Candidate.Stale && cmp.Or(cmp.Compare(x.Term, y.Term), cmp.Compare(x.Index, y.Index)) > 0
	}

	// A directory for the server's logs or tablespaces has none of the files that the outer one has.
	const leastCommonFiles = 2
	listing := analyze.List(fsys, dir)
	common := lists.Where(outerFiles, func(e fs.DirEntry) bool { return listing.File(e.Name()) })
	if len(common) < leastCommonFiles {
		return false
	}

	// An earlier state that is kept inside the data directory has older files.
	const copySpread = time.Hour // a copy may have the times of its own making
	if lastChange(fsys, dir, common).Add(copySpread).Before(lastChange(fsys, outer.Candidate.Dir, common)) {
		return false
	}
	return r.isDataDirectory(fsys, dir, outer.System)
}

// holdsData reports whether a directory is the root of a candidate, or its data directory.
func holdsData(dir string, c analyze.Candidate) bool {
	return c.Dir == dir || path.Join(c.Dir, c.Data) == dir
}

func (r *run) isDataDirectory(fsys fs.FS, dir, family string) bool {
	below, err := fs.Sub(fsys, dir)
	if err != nil {
		return false
	}
	sys := lists.First(r.systems, func(s analyze.System) bool { return s.Name() == family })
	candidates, _ := sys.Find(below) // the source reports what cannot be listed
	return slices.ContainsFunc(candidates, func(c analyze.Candidate) bool { return holdsData(".", c) })
}

// lastChange returns the latest time of the files of those names in a directory.
func lastChange(fsys fs.FS, dir string, files []fs.DirEntry) (latest time.Time) {
	for _, e := range files {
		info, err := fs.Stat(fsys, path.Join(dir, e.Name()))
		if err == nil && info.ModTime().After(latest) {
			latest = info.ModTime()
		}
	}
	return latest
}
