package wesql

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// plans offers ways out: one that goes on from the newest log, or, where that
// is not decided, one for every branch; and the rebuild of what is lost.
func (g *group) plans() []analyze.Plan {
	if p, ok := g.askForTheRest(); ok {
		return []analyze.Plan{p}
	}
	if p, ok := g.putBack(); ok {
		return []analyze.Plan{p}
	}
	var out []analyze.Plan
	offer := func(m *model) {
		if m == nil || m.Layout != layoutServer || slices.ContainsFunc(out, func(p analyze.Plan) bool { return p.Base == m.Name }) {
			return
		}
		if p, ok := g.plan(m); ok {
			out = append(out, p)
		}
	}
	if g.verdict.Decided {
		if p, ok := g.planWithIntactTables(); ok {
			out = append(out, p)
		} else {
			offer(g.top())
		}
		rest := slices.Clone(g.servers()) // equals, if no directory can be made of that one, then the next best
		slices.SortStableFunc(rest, func(a, b *model) int { return order(b, a) })
		for _, m := range rest {
			if len(out) == 0 && m.serves() && g.top().Layout == layoutServer {
				offer(m)
			}
		}
	} else {
		for _, b := range g.branches {
			offer(slices.MaxFunc(b, order))
		}
	}
	for _, m := range g.nodes {
		if g.options.Choose == m.Name {
			offer(m)
		}
	}
	served := slices.ContainsFunc(g.servers(), (*model).serves)
	switch p, ok := g.rebuild(); {
	case ok && served:
		return append(out, p)
	case ok: // loggers alone serve nobody
		return append([]analyze.Plan{p}, out...)
	case !served && g.source() == nil && !g.verdict.Provisional:
		if len(g.servers()) == 0 || slices.ContainsFunc(g.servers(), func(m *model) bool { return m.Node.Role != roleLogger }) {
			return nil
		}
		return []analyze.Plan{{ // the loggers of a cluster whose data node is gone
			ID: "give-the-store", Kind: analyze.Wait, Warnings: []string{}, Loses: []analyze.Loss{}, Unproven: "loggers have no tables",
			Title: "Leave " + prose.Join(names(g.servers())) + " unchanged, and add a copy of the object store: a new data node gets its tables from there",
		}}
	}
	return out
}

// planWithIntactTables is the plan for a most advanced node whose tables may keep uncommitted
// rows: a voter with intact tables leads with its log, provided that this loses no entry.
func (g *group) planWithIntactTables() (analyze.Plan, bool) {
	if !g.top().Problems.Has(uncommittedRows) {
		return analyze.Plan{}, false
	}
	intact := lists.Where(g.servers(), func(m *model) bool { return m.serves() && g.votes(m) && !m.Problems.Has(uncommittedRows) })
	slices.SortStableFunc(intact, func(a, b *model) int { return order(b, a) })
	for _, m := range intact {
		if p, ok := g.plan(m); ok && len(p.Loses) == 0 {
			return p, true
		}
	}
	return analyze.Plan{}, false
}

// askForTheRest is the plan for nodes of which only one half was given: the data
// directory, or the directory of the log beside it.
func (g *group) askForTheRest() (p analyze.Plan, ok bool) {
	noLog, noData := true, true
	for _, m := range g.servers() {
		noLog = noLog && len(m.Chain) == 0 && m.rows() != nil
		logAlone := !m.HasAuto && !m.tablespaces() && m.Engine == nil
		noData = noData && len(m.Chain) > 0 && logAlone
	}
	missing, given := "the consensus log", "data directory"
	if noData {
		missing, given = "the data directory", "log"
	}
	if noLog == noData { // of no server, or of none alike
		return p, false
	}
	p = analyze.Plan{ID: "give-the-rest", Kind: analyze.Wait, Warnings: []string{}, Loses: []analyze.Loss{}, Unproven: "only the " + given +
		" of each node was provided"}
	p.Title = fmt.Sprintf("Do not start anything yet: copy %s of %s too", missing, prose.Join(names(g.servers())))
	p.Commands = recovery.Commands(recovery.Each(hosts(g.servers()), recovery.Action{
		Op: recovery.Run, Text: "grep -rsE '^[[:space:]]*(datadir|log[-_]bin)' /etc/my.cnf /etc/mysql", Why: "find the data directory and the log, then " +
			"copy a directory that contains both",
	}))
	return p, true
}

// putBack is the plan for nodes whose files of InnoDB somebody renamed or moved:
// what they hold is told once the files are back.
func (g *group) putBack() (p analyze.Plan, ok bool) {
	p = analyze.Plan{ID: "put-back", Kind: analyze.Wait, Warnings: []string{}, Loses: []analyze.Loss{}, Unproven: "the moved files were not read"}
	var actions []recovery.Action
	var whose []*model
	for _, m := range g.servers() {
		x := m.lacks()
		if x == nil || x.State != "missing" || x.File == m.in("mysql") { // many files begin like that folder
			continue
		}
		if from := m.Renamed(m.Data, path.Base(x.File)); from != "" {
			h := m.host()
			actions = append(actions, recovery.Action{Op: recovery.Rename, Host: h, Path: m.place(h, from), To: m.place(h, x.File), Why: "the file was " +
				"renamed or moved, and the server does not start without it"})
			whose = append(whose, m)
		}
	}
	p.Title = "Do not start anything yet: restore the moved files of " + prose.Join(names(whose)) + ", and analyze new copies"
	p.Commands = recovery.Commands(actions)
	return p, len(whose) > 0
}

// plan is the one that goes on from a node.
func (g *group) plan(base *model) (analyze.Plan, bool) {
	p := analyze.Plan{ID: "continue-from-" + base.Name, Base: base.Name, Warnings: []string{}, Loses: []analyze.Loss{}}
	first := &directory{group: g, model: base, base: base}
	if first.make() != "" {
		return p, false
	}
	var dirs []*directory
	for _, m := range g.nodes {
		if m.Layout != layoutServer {
			p.Steps = append(p.Steps, analyze.Step{Op: analyze.LeaveOut, Node: m.Name, File: ".", Because: "the object store is used in place"})
			continue
		}
		d, why := first, ""
		if m != base {
			d = &directory{group: g, model: m, base: base}
			if why = d.make(); why == "" && m.log.Index+1 < base.log.First {
				why = fmt.Sprintf("LWW024: it needs entry %s next, but the log of %s "+
					"starts at %s", prose.Number(m.log.Index+1), base.Name, prose.Number(base.log.First))
			}
		}
		switch {
		case why == "":
		case g.copies(m, base):
			d.copyOf(first, why)
		default:
			d.lost = true
			d.steps = []analyze.Step{{Op: analyze.LeaveOut, Node: m.Name, File: ".", Because: why}}
			p.Warnings = append(p.Warnings, fmt.Sprintf("No directory is written for %s (%s): it is added back as a new node.", m.Name, why))
		}
		p.Steps = append(p.Steps, d.steps...)
		p.Promise = append(p.Promise, d.promise...)
		p.Warnings = append(p.Warnings, d.warnings...)
		dirs = append(dirs, d)
	}
	lead := first.lead()
	first.model = lead
	for _, d := range dirs {
		g.loss(&p, d.model, base, lead.log.Index)
	}
	recovery.CountOnce(p.Loses, func(a, b string) bool { return g.fork(g.named(a), g.named(b)) == nil })
	if g.verdict.Provisional {
		p.Warnings = append(p.Warnings, fmt.Sprintf("%s %s not provided. A member that is ahead loses its extra entries "+
			"with this plan.", prose.Join(g.verdict.Missing), prose.Verb(len(g.verdict.Missing), "was", "were")))
	}
	if len(g.addr) == 0 {
		p.Provided = recovery.NoOthers
	}
	w := &way{group: g, base: lead, dirs: dirs}
	g.configure(&p, w.fill(&p), "IP:PORT")
	w.prove(&p)
	return p, true
}

// loss notes what a node holds that the plan gives up.
func (g *group) loss(p *analyze.Plan, m, base *model, last uint64) {
	if m.Name == base.Name {
		p.Loses = append(p.Loses, base.Problems.Losses()...)
		discloseMissingEnd(p, base)
		return
	}
	if f := g.fork(m, base); f != nil {
		if loser(m, base, f) == m {
			p.Warnings = append(p.Warnings, fmt.Sprintf("%s has entries %s to %s, which were never committed or acknowledged. "+
				"It deletes them when it follows %s.", m.Name, prose.Number(f.Index), prose.Number(m.log.Index), base.Name))
			return
		}
		if f.Index <= m.log.Index {
			p.Loses = append(p.Loses, analyze.Loss{Node: m.Name, Entries: m.log.Index - f.Index + 1, From: f.Index, To: m.log.Index, Text: prose.Range("entry", f.Index, m.log.Index) +
				", written by a separate leader; they remain in the original directory"})
		}
		return
	}
	if m.log.Index > last {
		p.Loses = append(p.Loses, analyze.Loss{Node: m.Name, Entries: m.log.Index - last, From: last + 1, To: m.log.Index, Text: prose.Range("entry", last+1, m.log.Index) +
			", which only this node has"})
	}
	// The last commits of InnoDB do not account for a whole missing file.
	fileMissing := slices.ContainsFunc(m.Problems.With(mayBeAhead), func(x check.Problem) bool { return x.ID == "LWW007" })
	if !base.recovers(m) || fileMissing {
		discloseMissingEnd(p, m)
	}
}

// memberString is the member list as a node at its place is told it.
func (g *group) memberString(m *model) string {
	return g.memberList(g.place0(m))
}

// memberList is the member list as the member at a place is told it.
func (g *group) memberList(place int) string {
	return fmt.Sprintf("%s@%d", strings.Join(lists.Map(g.addr, g.addressNow), ";"), place)
}

// forceChange are the options that replace the membership of a node. Both
// values have to be given: what is not is emptied.
func (g *group) forceChange(info string) string {
	return recovery.Line("--raft-replication-force-change-meta=ON --raft-replication-cluster-id=%s --raft-replication-cluster-info=%s", g.clusterID(), info)
}

// remind are the options that tell a node the members which it forgot, "" if it
// knows them. It begins in a term in which it cannot have voted before.
func (g *group) remind(m *model) string {
	if !m.forgot() || g.place0(m) == 0 {
		return ""
	}
	term := uint64(0)
	for _, o := range g.servers() {
		term = max(term, o.log.Term)
		if r := o.rows(); r != nil {
			term = max(term, r.Term)
		}
	}
	return g.forceChange(g.memberString(m)) + recovery.Line(" --raft-replication-current-term=%s", fmt.Sprint(term+1))
}
