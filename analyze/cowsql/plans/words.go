package plans

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/checks"
	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// word gives the plan its commands and the title that says what they do.
func word(g *state.Group, p *draft, fixes []fix) {
	wordFixes(g, p, fixes)
	joining := g.Joining()
	if len(joining) == 0 {
		return
	}
	p.Title.Unchanged = ""
	p.Title.Suffix = fmt.Sprintf(", then %s: %s", prose.Join(state.Names(joining)), prose.Verb(len(joining), "it joins by itself", "they join by themselves"))
	start := removeFormerEntries(g, p.base)
	if len(start) > 0 {
		p.Title.Suffix = ", " + removalClause(g) + ", then start " + prose.Join(state.Names(joining))
	}
	for _, m := range joining {
		start = append(start, do.Start{Later: true, Why: "do this once " + p.Base +
			" is up. The node is empty and will receive all data from " + p.Base}.On(m.Host()))
	}
	p.Actions = append(p.Actions, start...)
	if p.Placement != nil {
		p.Placement = append(p.Placement, start...)
	}
}

func wordFixes(g *state.Group, p *draft, fixes []fix) {
	var names, whole, mended []string
	for _, f := range fixes {
		names = append(names, f.Name())
		switch {
		case f.From != nil:
			whole = append(whole, f.Name())
		case f.needed():
			mended = append(mended, f.Name())
		}
	}
	start := startAll(len(names))
	if len(startRest(g)) > 0 { // the steps start more nodes than the table shows
		start = "start all members"
	} else if slices.ContainsFunc(g.Absent, func(s cowsql.Server) bool { return s.Role == cowsql.Spare }) ||
		slices.ContainsFunc(g.Members, func(m *state.Member) bool { return m.Node.Member == "no" }) {
		start = "start " + plan.NodeLabel(names...)
	}
	actions, out := inPlace(g, fixes)
	p.Actions, p.Title.After = actions, []string{start}
	switch {
	case len(whole)+len(mended) == 0:
		p.ID, p.Kind, p.Title.Unchanged = "start", analyze.Begin, prose.Verb(len(names), " as it is", " as they are")
		if len(names) == 1 {
			p.Title.After = []string{prose.Either(checks.HangsAlone(fixes[0].Member), "restart ", "start ") + plan.NodeLabel(names[0])}
			p.Actions = requireData(fixes[0].Member, actions)
		}
		if len(p.Steps) > 0 && len(g.Serving) == 0 { // for other hosts
			p.Placement = placement(g, p, names)
		}
		if slices.ContainsFunc(g.Members, startsOnlyIfCowsql) {
			p.Title.SetOpening("If your application uses dqlite (ldd or its go.mod tells), analyze again with --server dqlite")
			p.Title.Condition = "If it uses cowsql"
			p.Title.Tell("The files have a fault that stops dqlite, but not cowsql")
		}
		return
	case len(whole) == 0:
		title, refersToFiles := mendTitle(fixes, mended)
		if p.Title.Before = []string{title}; len(names) == 1 && refersToFiles { // "it" would be the file
			p.Title.After = []string{"start the node"}
		}
	case len(mended) > 0:
		p.Title.Before = []string{repairTitle(mended)}
	}
	p.Kind = analyze.Edit
	if out {
		p.Kind = analyze.Repair
	}
	p.Placement = placement(g, p, names)
}

// startsOnlyIfCowsql reports whether cowsql was merely assumed, and every other library fails on this directory.
func startsOnlyIfCowsql(m *state.Member) bool {
	return m.Assumed && m.Load.Starts() && !slices.ContainsFunc(m.Others, func(o *ondisk.Load) bool { return o.Starts() })
}

func startAll(nodes int) string {
	switch nodes {
	case 1:
		return "start it"
	case 2:
		return "start both nodes"
	}
	return "start all " + prose.Count(nodes, "node")
}

func repairTitle(names []string) string { return "Repair " + plan.NodeLabel(names...) }

// mendTitle says what is done where a single kind of change is enough. refersToFiles tells that a following "it" could mean a file.
func mendTitle(fixes []fix, names []string) (title string, refersToFiles bool) {
	ops := map[recovery.Op]int{}
	var files []string // of the nodes that rename only one
	for _, f := range fixes {
		one := len(f.Edits)+len(f.Fixes) == 0 && len(names) == 1
		rename, isOnlyRename := f.onlyRename()
		switch {
		case f.IsBackup() && len(names) == 1:
			return "Install the backup " + f.Name(), false
		case len(names) == 1 && f.Home() != f.Data && (f.Whole || !one):
			return fmt.Sprintf("Repair %s and install it as %s on %s", f.SourceName(), path.Base(f.Home()), plan.NodeLabel(names[0])), true
		case f.Whole:
			return repairTitle(names), false
		case one && len(f.Lists) > 0:
			return "Fix " + path.Base(f.Lists[0].File) + " on " + plan.NodeLabel(names[0]), false
		case one && f.Home() != f.Data:
			return fmt.Sprintf("Rename %s to %s on %s", f.SourceName(), path.Base(f.Home()), plan.NodeLabel(names[0])), true
		case len(names) == 1 && isOnlyRename:
			return singleEditTitle(rename, plan.NodeLabel(names[0])), true
		case isOnlyRename:
			files = append(files, fileInTitle(rename.file))
		case f.Home() != f.Data:
			ops[recovery.Rename]++
		}
		for _, a := range f.Fixes {
			ops[a.Op]++
		}
		for _, e := range f.Edits {
			ops[e.op]++
		}
	}
	switch renamed, aside := ops[recovery.Rename], ops[recovery.SetAside]; {
	case len(ops) > 1:
	case renamed > 0:
		return fmt.Sprintf("Rename %s on %s", prose.Count(renamed, "file"), plan.NodeLabel(names...)), true
	case aside > 0 && aside == len(files) && len(lists.Distinct(files, path.Base)) == 1:
		return fmt.Sprintf("Rename %s on %s so that the server ignores it", files[0], plan.NodeLabel(names...)), true
	case aside == len(files) && aside == len(names):
		for i := range files {
			files[i] += " on " + names[i]
		}
		return "Rename " + prose.Join(files) + " so that the servers ignore them", true
	case aside > 0:
		return fmt.Sprintf("Rename %s%s on %s so that the server ignores %s",
			prose.Count(aside, "file"), prose.If(len(names) > 1, " in total"), plan.NodeLabel(names...), prose.Verb(aside, "it", "them")), true
	}
	return repairTitle(names), false
}

// onlyRename returns the edit of a fix that renames one file and does nothing else.
func (f fix) onlyRename() (edit, bool) {
	edits := slices.Concat(f.Edits, lists.Map(f.Fixes, func(a recovery.Action) edit { return edit{op: a.Op, file: a.Path, to: a.To} }))
	if len(edits) != 1 || f.Home() != f.Data {
		return edit{}, false
	}
	return edits[0], edits[0].op == recovery.SetAside || edits[0].op == recovery.Rename
}

// singleEditTitle names the one file that a plan renames or moves.
func singleEditTitle(e edit, node string) string {
	file := path.Base(e.file)
	switch {
	case e.op == recovery.SetAside:
		return fmt.Sprintf("Rename %s on %s so that the server ignores it", fileInTitle(file), node)
	case path.Base(e.to) == file:
		return fmt.Sprintf("Move %s back into the data directory of %s", fileInTitle(file), node)
	case segmentFileName.MatchString(path.Base(e.to)):
		return "Correct the name of a log file on " + node
	}
	return fmt.Sprintf("Rename %s to %s on %s", fileInTitle(file), path.Base(e.to), node)
}

var segmentFileName = regexp.MustCompile(`^(\d+|open)-\d+$`)

// fileInTitle names a file for someone who knows the product, and not Raft. The steps have the names of segments and snapshots.
func fileInTitle(file string) string {
	name := path.Base(file)
	switch {
	case segmentFileName.MatchString(name):
		return "a log file"
	case strings.HasPrefix(name, "snapshot-"):
		return "a snapshot file"
	}
	return "the file " + prose.Name(name)
}

// askForSide names the members of each side of a fork; "" if no side has several.
func askForSide(g *state.Group) string {
	sides := lists.Where(g.Sides(), func(side []*state.Member) bool { return len(side) > 1 })
	if g.ForkReason() == "" || len(sides) == 0 {
		return ""
	}
	text := lists.Map(sides, func(side []*state.Member) string {
		return fmt.Sprintf("%s %s on the same side as %s. ", prose.Join(state.Names(side[1:])), prose.Verb(len(side)-1, "is", "are"), side[0].Name())
	})
	return strings.Join(text, "") + "First find out which side the application was writing to."
}
