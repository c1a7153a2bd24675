package plans

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// whyStop is why a server is stopped before it is copied again.
const whyStop = "a copy of a running server can miss files"

// copyAgain is the advice for a missing segment: a copy of a running server can miss the files that it renames.
const copyAgain = "If the server was running while you copied its directory, stop it and copy the directory again"

func lookOrCopyAgain(file string) string {
	return "Look for the file " + file + " in the original data directory. " + copyAgain
}

// askForFreshCopy asks for the files that a copy lacks: what is there would start as an
// empty database. Programs write all the time, so that a log without any transaction
// is one whose files were renamed or deleted while somebody copied them.
func askForFreshCopy(w *state.Member, losses []analyze.Loss) plan.Draft {
	title := "This copy has no data, only the member list. Stop the server and take a fresh copy, or look for a backup"
	if len(w.Node.Damage) > 0 {
		title = "No data can be loaded from this copy, because its log is damaged. Look for a backup. " +
			"If there is none, lastwrite extract --salvage may recover rows"
	}
	missing := ""
	if lost := w.Log.Lost; lost != "" {
		missing = "Part of the database's history is missing, and this copy is unusable without it"
		title = lookOrCopyAgain(lost)
	}
	h := w.Host()
	p := plan.Ask("copy-again", title, "the copy is missing its data files", do.Stop{Why: whyStop}.On(h))
	p.Title.TellMissing(missing)
	p.Kind, p.Losses = analyze.Restore, losses
	p.Never = recovery.Commands([]recovery.Action{do.Start{Why: "with this copy it would serve an empty database"}.On(h)})
	return p
}

// askForFirstSegment asks for the first entries of a lone member: without them, and
// without a snapshot, nothing can be made of the others.
func askForFirstSegment(g *state.Group) (plan.Draft, bool) {
	w := g.Members[0]
	if len(g.Members) > 1 || g.Verdict.Provisional || w.Log.First <= 1 {
		return plan.Draft{}, false
	}
	const missing = "The beginning of the database's history is missing, and the rest is unusable without it"
	title := fmt.Sprintf("Look for the file %s or a snapshot in the original data directory. "+copyAgain, cowsql.ClosedName(1, w.Log.First-1))
	p := plan.Ask("copy-again", title, "the start of the log is missing from the copy", do.Stop{Why: whyStop}.On(w.Host()))
	p.Title.TellMissing(missing)
	p.Kind = analyze.Restore
	return p, true
}

// askForLinkTargets asks for the databases that links in the copies lead to.
func askForLinkTargets(g *state.Group) (plan.Draft, bool) {
	linked := lists.Where(g.Members, func(m *state.Member) bool { return m.Layout.Link != "" })
	if len(linked) == 0 {
		return plan.Draft{}, false
	}
	var copies []recovery.Action
	for _, m := range linked {
		h := m.Host()
		if dir := m.Live(h, m.Data); dir != "" {
			copies = append(copies, do.Run{Text: recovery.Line("tar -chf %s %s", m.Name()+".tar", path.Dir(dir)),
				Why: "run this while the server is stopped (-h follows symlinks)"}.With(step.Saves).On(h))
		}
	}
	where := lists.Map(linked, func(m *state.Member) string {
		return fmt.Sprintf("the data directory of %s is a symlink to %s", m.Name(), m.Layout.Link)
	})
	title := "Copy " + prose.Join(state.Names(linked)) + " again and follow symlinks"
	p := plan.Ask("follow-links", title, "a copy has a symlink instead of the database", copies...)
	p.Title.Tell(prose.Sentence(prose.Join(where)) + ", which was not copied")
	p.Sought = true
	return p, true
}

// draftOwnIdentities gives each host the file back that says which member it is. The data
// is the same everywhere, so that it does not matter which directory lies where.
func draftOwnIdentities(g *state.Group, p *draft, fixes []fix) (plan.Draft, bool) {
	next := membership{Servers: g.Reference.Servers}
	nodes := next.nodes()
	var stop, write, start []recovery.Action
	for _, f := range fixes {
		stop = append(stop, do.Stop{Why: "the next steps change the data files"}.On(f.Host()))
		start = append(start, startTogether(f.Host(), len(fixes)))
	}
	m := fixes[0]
	name := ""
	for _, s := range g.Reference.Servers {
		h := hostOf(g, s)
		for _, file := range m.IdentityFiles() {
			lines := strings.Split(strings.TrimSuffix(memberList(file, nodes, s.ID), "\n"), "\n")
			write = append(write, do.Write{Path: m.Live(h, file), Lines: lines, Why: "do this only on the host with " +
				"this address"}.On(h))
			name = file[strings.LastIndexByte(file, '/')+1:]
		}
	}
	p.ID, p.Kind = "own-identities", analyze.Edit
	p.Strategy = "own-identities"
	state := "All nodes have the same " + name
	p.Title = plan.Title{Before: []string{"restore each host's own ID and address"}, After: []string{startAll(len(fixes))}}.Told(state)
	p.Actions, p.Guards, p.Steps, p.Promise = slices.Concat(stop, write, start), func(h *recovery.Host) []recovery.Guard { return unchanged(m.Member, h) }, nil, nil
	p.Manual = true                                                            // the directories are equal: no script knows on which host it runs
	if slices.ContainsFunc(fixes, func(f fix) bool { return f.From != nil }) { // no step here rebuilds a node
		return plan.Draft{}, false
	}
	return p.Draft, p.IsFeasible()
}
