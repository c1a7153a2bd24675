package cowsql

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// word gives the plan its commands and the title that says what they do.
func (g *group) word(p *draft, fixes []fix) {
	g.wordFixes(p, fixes)
	joining := g.joining()
	if len(joining) == 0 {
		return
	}
	endTitle(&p.Plan, fmt.Sprintf(", then %s: %s by %s", prose.Join(names(joining)), prose.Verb(len(joining), "it joins", "they join"),
		prose.Verb(len(joining), "itself", "themselves")))
	var start []recovery.Action
	for _, m := range joining {
		start = append(start, recovery.Action{Op: recovery.Start, Host: m.host(), Later: true, Why: "do this once " + p.Base +
			" is up. The node is empty and will receive all data from " + p.Base})
	}
	p.Commands = append(p.Commands, recovery.Commands(start)...)
	if p.Placement != nil {
		p.Placement = append(p.Placement, recovery.Commands(start)...)
	}
}

// thenStart gives a plan a title that says what is done, and then who is started.
func thenStart(p *analyze.Plan, does, start string) {
	p.Does, p.Start = does, ", then "+start
	p.Title = p.Does + p.Start
}

// beginTitle puts something before a plan's title.
func beginTitle(p *analyze.Plan, first string) {
	if strings.HasSuffix(first, ", ") {
		p.Title, p.Does = prose.Clause(p.Title), prose.Clause(p.Does)
	}
	p.Title = first + p.Title
	if p.Start != "" {
		p.Does = first + p.Does
	}
}

// endTitle adds to the end of a plan's title.
func endTitle(p *analyze.Plan, more string) {
	p.Title += more
	if p.Start != "" {
		p.Start += more
	}
}

func (g *group) wordFixes(p *draft, fixes []fix) {
	var names, whole, mended []string
	for _, f := range fixes {
		names = append(names, f.name())
		switch {
		case f.From != nil:
			whole = append(whole, f.name())
		case f.needed():
			mended = append(mended, f.name())
		}
	}
	start := startAll(len(names))
	if len(g.startRest()) > 0 { // the steps start more nodes than the table shows
		start = "start all members"
	} else if slices.ContainsFunc(g.members, func(m *member) bool { return m.Node.Member == "no" }) {
		start = "start " + nodeLabel(names...)
	}
	commands, out := g.inPlace(p, fixes)
	p.Commands = commands
	update := fixTitle(p.preparations())
	if manual := fixTitle(p.manualRepairs()); manual != update && manual != "" {
		update += ". " + manual
	}
	switch {
	case len(whole)+len(mended) == 0 && update != "":
		p.ID, p.Kind = "start", analyze.Begin
		if slices.ContainsFunc(fixActions(p.preparations()), func(a recovery.Action) bool { return a.Edits != "" }) {
			p.Kind = analyze.Edit
		}
		thenStart(&p.Plan, update, start)
		return
	case len(whole)+len(mended) == 0:
		p.ID, p.Kind, p.Title = "start", analyze.Begin, "Start "+nodeLabel(names[0])
		if len(names) > 1 {
			p.Title = prose.Sentence(start)
		}
		if len(g.joining()) == 0 { // else the title goes on
			p.Title += prose.Verb(len(names), " as it is", " as they are")
		}
		if slices.ContainsFunc(g.members, (*member).startsOnlyIfCowsql) {
			beginTitle(&p.Plan, "If your application uses dqlite, analyze again with --server dqlite. If it uses cowsql, ")
		}
		return
	case len(whole) > 0 && len(mended) > 0:
		thenStart(&p.Plan, fmt.Sprintf("%s, rebuild %s from %s", repairTitle(mended), prose.Join(whole), p.Base), start)
	case len(whole) > 0:
		thenStart(&p.Plan, fmt.Sprintf("Rebuild %s from %s", prose.Join(whole), p.Base), start)
	default:
		title, refersToFiles := mendTitle(fixes, mended)
		if len(names) == 1 && refersToFiles { // "it" would be the file
			start = "start the node"
		}
		thenStart(&p.Plan, title, start)
	}
	if update != "" {
		beginTitle(&p.Plan, update+". ")
	}
	p.Kind = analyze.Edit
	if out {
		p.Kind = analyze.Repair
	}
	p.Placement = g.placement(p, names)
}

// startsOnlyIfCowsql reports whether cowsql was merely assumed, and every other library fails on this directory.
func (m *member) startsOnlyIfCowsql() bool {
	return m.Assumed && m.Load.starts() && !slices.ContainsFunc(m.Others, func(o *load) bool { return o.starts() })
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

func repairTitle(names []string) string { return "Repair " + nodeLabel(names...) }

// nodeLabel names nodes in a title, with the word "node" if a name needs quotes.
func nodeLabel(names ...string) string {
	quoted := lists.Map(names, prose.Name)
	return prose.If(!slices.Equal(quoted, names), "%s ", prose.Verb(len(names), "node", "nodes")) + prose.Join(quoted)
}

// mendTitle says what is done where a single kind of change is enough. refersToFiles tells that a following "it" could mean a file.
func mendTitle(fixes []fix, names []string) (title string, refersToFiles bool) {
	ops := map[recovery.Op]int{}
	for _, f := range fixes {
		one := len(f.Edits)+len(f.Fixes) == 0 && len(names) == 1
		rename, isOnlyRename := f.onlyRename()
		switch {
		case f.Whole:
			return repairTitle(names), false
		case one && len(f.Lists) > 0:
			return "Fix " + path.Base(f.Lists[0].File) + " on " + nodeLabel(names[0]), false
		case one && f.home() != f.Data:
			return fmt.Sprintf("Rename %s to %s on %s", path.Base(f.Data), path.Base(f.home()), nodeLabel(names[0])), false
		case len(names) == 1 && isOnlyRename:
			return singleEditTitle(rename, nodeLabel(names[0])), true
		case f.home() != f.Data:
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
		return fmt.Sprintf("Rename %s on %s", prose.Count(renamed, "file"), nodeLabel(names...)), true
	case aside > 1 && aside == len(names):
		return fmt.Sprintf("Rename one file on each of %s so that the server ignores it", nodeLabel(names...)), true
	case aside > 0:
		return fmt.Sprintf("Rename %s%s on %s so that the server ignores %s",
			prose.Count(aside, "file"), prose.If(len(names) > 1, " in total"), nodeLabel(names...), prose.Verb(aside, "it", "them")), true
	}
	return repairTitle(names), false
}

// onlyRename returns the edit of a fix that renames one file and does nothing else.
func (f fix) onlyRename() (edit, bool) {
	edits := slices.Concat(f.Edits, lists.Map(f.Fixes, func(a recovery.Action) edit { return edit{op: a.Op, file: a.Path, to: a.To} }))
	if len(edits) != 1 || f.home() != f.Data {
		return edit{}, false
	}
	return edits[0], edits[0].op == recovery.SetAside || edits[0].op == recovery.Rename
}

// singleEditTitle names the one file that a plan renames or moves.
func singleEditTitle(e edit, node string) string {
	file := path.Base(e.file)
	switch {
	case e.op == recovery.SetAside:
		return fmt.Sprintf("Rename the file %s on %s so that the server ignores it", prose.Name(file), node)
	case path.Base(e.to) == file:
		return fmt.Sprintf("Move the file %s back into the data directory of %s", file, node)
	}
	return fmt.Sprintf("Rename the file %s to %s on %s", file, path.Base(e.to), node)
}

// askForSide names the members of each side of a fork; "" if no side has several.
func (g *group) askForSide() string {
	sides := lists.Where(g.sides(), func(side []*member) bool { return len(side) > 1 })
	if g.forkReason() == "" || len(sides) == 0 {
		return ""
	}
	text := lists.Map(sides, func(side []*member) string {
		return fmt.Sprintf("%s %s on the same side as %s. ", prose.Join(names(side[1:])), prose.Verb(len(side)-1, "is", "are"), side[0].name())
	})
	return strings.Join(text, "") + "First find out which side the application was writing to."
}
