package manticore

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// A begin is who begins which cluster.
type begin map[*group]*member

// plans offers ways out. The clusters of the same hosts are started together:
// each of their directories is written once, for all clusters that it is in.
func (g *group) plans(all []*group) []analyze.Plan {
	neighbours := g.neighbours(all)
	if newer := analyze.Gather(neighbours, (*group).newer); len(newer) > 0 {
		return []analyze.Plan{analyze.NeedsNewer(lists.Distinct(newer, (*member).name))}
	}
	out := []analyze.Plan{}
	offer := func(w *member) bool { // reports whether the plan is among out
		if w == nil || w.Entry == nil || !w.Counts {
			return false
		}
		b := begin{g: w}
		for _, o := range neighbours {
			if o != g && o.verdict.Decided {
				b[o] = o.member(o.verdict.Recommended)
			}
		}
		p, ok := g.plan(w, b, neighbours)
		if ok && !slices.ContainsFunc(out, func(q analyze.Plan) bool { return q.ID == p.ID }) {
			out = append(out, p)
		}
		return ok
	}
	if g.verdict.Decided {
		w := g.member(g.verdict.Recommended)
		if !offer(w) {
			_ = slices.ContainsFunc(g.maxima, offer)
		}
		if w.Problems.Has(unservedTable) {
			_ = slices.ContainsFunc(g.serving(), offer)
		}
	} else {
		var offered []*member
		for _, m := range g.maxima {
			equal := func(o *member) bool { r := g.relate(o, m); return r.OK && r.Order == 0 }
			if !slices.ContainsFunc(offered, equal) && offer(m) {
				offered = append(offered, m)
			}
		}
		slices.SortStableFunc(out, func(a, b analyze.Plan) int { return cmp.Compare(weight(a), weight(b)) })
	}
	if g.options.Choose != "" {
		offer(g.member(g.options.Choose))
	}
	if p, ok := g.planWithoutLists(); ok && len(out) == 0 {
		out = append(out, p)
	}
	return out
}

// weight is how many entries a plan loses. What was not counted weighs more
// than any number.
func weight(p analyze.Plan) (n uint64) {
	for _, l := range p.Loses {
		if l.Entries == 0 {
			return math.MaxUint64
		}
		n += l.Entries
	}
	return n
}

// serving returns the members whose tables a start all serves, in the order of
// the ranking.
func (g *group) serving() []*member {
	ranked := lists.Map(slices.Concat(g.ranks(g.counted())...), g.member)
	return lists.Where(ranked, func(m *member) bool { return !m.Problems.Has(unservedTable) })
}

// neighbours returns the clusters that are tied to this one by hosts, itself
// among them.
func (g *group) neighbours(all []*group) []*group {
	out := []*group{g}
	for i := 0; i < len(out); i++ {
		for _, o := range all {
			if !slices.Contains(out, o) && slices.ContainsFunc(o.members, func(m *member) bool {
				n := out[i].memberOn(m.Host)
				return m.Entry != nil && n != nil && n.Entry != nil
			}) {
				out = append(out, o)
			}
		}
	}
	slices.SortFunc(out, func(a, b *group) int { return slices.Index(all, a) - slices.Index(all, b) })
	return out
}

// plan makes the plan that begins every cluster of b with its member.
func (g *group) plan(w *member, b begin, neighbours []*group) (analyze.Plan, bool) {
	p := analyze.Plan{ID: "continue-from-" + w.name(), Base: w.name(), Server: g.options.Server, Warnings: []string{}, Loses: []analyze.Loss{}}
	hosts := lists.Distinct(analyze.Gather(neighbours, func(o *group) []*member { return o.members }), func(m *member) *host { return m.Host })
	slices.SortFunc(hosts, func(a, b *host) int { return strings.Compare(a.Name, b.Name) })
	dirs, refused := b.write(hosts, neighbours)
	for _, m := range b {
		if m != nil && refused[m.Host] != "" {
			return p, false
		}
	}
	for _, h := range hosts {
		i := slices.IndexFunc(dirs, func(d *directory) bool { return d.host == h })
		if i < 0 {
			p.Steps = append(p.Steps, analyze.Step{Op: analyze.LeaveOut, Node: h.Name, File: ".", Because: refused[h]})
			if !h.inNone() {
				p.Warnings = append(p.Warnings, fmt.Sprintf("No directory is written for %s: %s. "+
					"Add it back later with an empty data directory.", h.Name, refused[h]))
			}
			continue
		}
		p.Steps = append(p.Steps, dirs[i].steps...)
		p.Promise = append(p.Promise, dirs[i].promise...)
		p.Warnings = append(p.Warnings, dirs[i].warnings...)
	}
	for _, o := range neighbours {
		x := b[o]
		if x == nil {
			p.Warnings = append(p.Warnings, fmt.Sprintf("Cluster %s is not changed: its most advanced node is undecided.", o.name))
			continue
		}
		for _, d := range dirs {
			if d.host == x.Host {
				p.Loses = append(p.Loses, d.short(x)...)
			}
		}
		o.losses(&p, x)
		if why := o.unseen(); why != "" && o.verdict.Decided {
			p.Unproven = why
		}
		if proof := o.prove(&p, x, dirs); o == g {
			p.Proof = proof
		} else {
			p.Unproven = cmp.Or(p.Unproven, o.unknownLoss(proof))
		}
		if !slices.ContainsFunc(p.Promise, func(q analyze.Promise) bool { return q.Node == x.name() && q.Cluster == o.name }) {
			p.Warnings = append(p.Warnings, fmt.Sprintf("The seqno of %s is not proven, so %s gets a new state UUID and every other node "+
				"needs an SST.", x.name(), o.name))
		}
		if list := o.verdict.Missing; len(list) > 0 {
			cost := fmt.Sprintf("Keep it from starting until %s is Primary on %s: it could bootstrap its own cluster.", o.name, x.name())
			if o.verdict.Provisional {
				cost = "If it is ahead, its transactions are lost with this plan."
			}
			p.Warnings = append(p.Warnings, fmt.Sprintf("%s of %s %s not provided. %s", prose.Sentence(prose.Join(list)), o.name,
				prose.Verb(len(list), "was", "were"), cost))
		}
	}
	r := procedure{plan: &p, dirs: dirs, begin: b, groups: neighbours}
	r.commands()
	begun := lists.Where(neighbours, func(o *group) bool { return b[o] != nil })
	first := func(o *group) string { return b[o].name() }
	what := prose.Join(lists.Map(lists.Distinct(begun, first), func(node string) string {
		list := lists.Where(begun, func(o *group) bool { return first(o) == node })
		return prose.Join(lists.Map(list, func(o *group) string { return `"` + o.name + `"` })) + " on " + node
	}))
	switch {
	case p.Kind == analyze.Begin:
		p.ID, p.Title = "start", "Start cluster "+what+" normally"
	case len(dirs) == 1:
		p.Title = "Bootstrap cluster " + what + " alone"
	default:
		p.Title = "Stop all nodes, bootstrap cluster " + what + ", then start the others"
	}
	for _, o := range neighbours {
		if o.verdict.Decided { // else it is said for the whole cluster
			p.Never = append(p.Never, o.never(b[o])...)
		}
	}
	if first := neighbours[0]; first != g && first.verdict.Decided && g.verdict.Decided {
		p.Title = fmt.Sprintf("Follow the plan of cluster %s: it bootstraps %s too", first.name, g.name)
		p.Commands, p.Placement, p.Never = nil, nil, nil
	}
	return p, true
}

// losses notes what other members hold that the chosen one does not.
func (g *group) losses(p *analyze.Plan, w *member) {
	p.Loses = append(p.Loses, w.Problems.Losses()...)
	for i, m := range g.members {
		if m == w {
			continue
		}
		r := g.relate(w, m)
		if m.Counts && r.OK && r.Order >= 0 {
			continue
		}
		for _, name := range union(m.Tables, w.Tables) {
			t := m.Host.Tables[name]
			if t == nil || !t.Known {
				continue
			}
			if r.Foreign {
				p.Loses = append(p.Loses, analyze.Loss{Node: m.name(), Text: fmt.Sprintf("the rows that exist only in its table %s, which cannot be "+
					"counted because the histories differ", name)})
				continue
			}
			if from := g.alone(m, w, name); t.Whole >= from {
				text := fmt.Sprintf("%s of table %s%s", prose.Range("transaction", from, t.Whole), name, m.Host.documents(name, from, t.Whole))
				if m.Member == "no" {
					p.Warnings = append(p.Warnings, fmt.Sprintf("%s left the cluster and accepted local writes: "+
						"%s remain only in its own directory.", m.name(), text))
					continue
				}
				var counted int64 // of a member of the same history
				for _, o := range g.members[:i] {
					if o != w && o.Counts && g.relate(o, m).OK {
						counted = max(counted, min(o.Host.held(name), t.Whole)-max(from, g.alone(o, w, name))+1)
					}
				}
				p.Loses = append(p.Loses, analyze.Loss{Node: m.name(), Entries: uint64(t.Whole - from + 1), Text: text, Uncounted: uint64(counted)})
			}
		}
	}
	if s, ok := g.surviving(); ok && s.member != w {
		p.Loses = append(p.Loses, analyze.Loss{
			Node: s.member.name(), Entries: s.count(), From: uint64(s.first), To: uint64(s.last),
			Text: prose.Range("write set", s.first, s.last) + ", which only its galera.cache contains", Select: analyze.SelectSalvage,
		})
	}
}

// never is what must not be done before w, the node to begin with, serves; nil
// for before anything is decided.
func (g *group) never(w *member) []analyze.Command {
	if !g.orderMatters() {
		return []analyze.Command{}
	}
	why := "the node could bootstrap itself with a new cluster UUID"
	if last, lacks := g.behind(); last != nil {
		why = fmt.Sprintf("the node could bootstrap itself, and cluster %q would lose up to %s", g.name, prose.Count(lacks, "transaction"))
	}
	within := ""
	if w != nil {
		within = "before " + w.name() + " is up"
	}
	others := lists.Where(g.asking(), func(m *member) bool { return m != w })
	hosts := lists.Map(others, func(m *member) *recovery.Host { return m.Host.onHost() })
	return recovery.Commands(recovery.Each(hosts, recovery.Action{Op: recovery.Start, Within: within, Why: why}))
}
