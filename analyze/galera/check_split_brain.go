package galera

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// checkHistories reports histories that diverged or cannot be compared.
func checkHistories(g *group) (found check.Problems) {
	uuids := lists.Distinct(g.histories, func(h history) galera.UUID { return h.UUID })
	named := lists.Where(uuids, func(u galera.UUID) bool { // LWG009 describes the others
		return !slices.ContainsFunc(g.nodes, func(m *model) bool { return m.UUID == u && m.stoppedUnnamed() })
	})
	if len(named) > 1 {
		found = append(found, g.differentHistories(named))
	}
	list := g.usable()
	told := map[string]bool{}
	for i, a := range list {
		for _, b := range list[i+1:] {
			switch r := g.relation(a, b); {
			case r.fork() || r.mayFork():
				key := fmt.Sprint(r.Diverge, r.fork(), r.A, r.B)
				if !told[key] {
					told[key] = true
					found = append(found, g.forkProblem(a, b, r))
				}
			case r.Diverge == 0:
				if why := g.suspicion(a, b); why != "" {
					found = append(found, check.New("LWG016", "", append(a.anything(), b.anything()...),
						"%s Their write-set caches have no seqno in common that could be compared. Compare the tables before you delete one of them.",
						why))
				}
			}
		}
	}
	return found
}

// side returns the nodes that committed the same as a where it differs from b.
func (g *group) side(a, b *model, r relation) []string {
	return names(lists.Where(g.usable(), func(m *model) bool {
		with := g.relation(m, b)
		differsAsA := g.conflict(m, b) && with.Diverge == r.Diverge && with.A == r.A
		return m == a || !g.conflict(m, a) && differsAsA
	}))
}

// differentHistories shows where each history comes from and when.
func (g *group) differentHistories(uuids []galera.UUID) check.Problem {
	var evidence []analyze.Evidence
	var parts []string
	for _, u := range uuids {
		var reach []string
		for _, m := range g.nodes {
			if m.UUID == u {
				reach = append(reach, fmt.Sprintf("%s (%s)", m.name(), m.reach()))
				evidence = append(evidence, m.positionEvidence()...)
			}
		}
		parts = append(parts, fmt.Sprintf("%s, begun %s: %s", u, began(u), prose.Join(reach)))
	}
	text := strings.Join(parts, "; ") + "."
	for _, m := range g.nodes {
		for _, u := range uuids {
			older, dated := u.Time()
			younger, alsoDated := m.UUID.Time()
			before := !dated || !alsoDated || older.Before(younger) // else an older copy lies beside a later log
			if slices.Contains(m.Log.Histories, u) && u != m.UUID && before {
				text += fmt.Sprintf(" The error log of %s shows that it belonged to %s before: its data was taken over into the younger history, whose seqnos count from 0 again.", m.name(), u)
			}
		}
	}
	return check.New("LWG014", "", evidence,
		"The data belongs to %d histories: %s Seqnos of different histories say nothing about each other; the smaller number may be "+
			"the newer data. Whichever is continued, nodes of the other history lose their own transactions in a full state transfer.",
		len(uuids), text)
}

// began is the wall-clock time at which a history was made: group UUIDs are of
// version 1.
func began(u galera.UUID) string {
	t, ok := u.Time()
	if !ok {
		return "at an unknown time (no server made this UUID)"
	}
	return t.Format(time.RFC3339)
}

func (g *group) forkProblem(a, b *model, r relation) check.Problem {
	evidence := append(a.eventEvidence(r.Diverge), b.eventEvidence(r.Diverge)...)
	since := fmt.Sprintf("up to %s both hold the same write sets, from %s on different ones", prose.Seqno(r.Diverge-1), prose.Number(r.Diverge))
	if r.Open {
		since = fmt.Sprintf("all write sets that both caches still hold differ, from %s on; they may have diverged earlier", prose.Seqno(r.Diverge))
	}
	if r.fork() {
		text := ""
		for _, pair := range [][2]*model{{a, b}, {b, a}} {
			if pair[0].joinAsIs(pair[1]).How == ist {
				text = fmt.Sprintf(" The provider compares numbers only: %s would join %s incrementally, silently, and keep its different rows.", pair[0].name(), pair[1].name())
			}
		}
		x, y := g.side(a, b, r), g.side(b, a, relation{Diverge: r.Diverge, A: r.B})
		return check.New("LWG015", "", evidence,
			"%s on one side and %s on the other have one group UUID, and %s. From there on %s committed %s, %s committed %s. "+
				"A number does not decide between them: a person has to, and the other side's transactions are lost unless they are saved "+
				"first.%s", prose.Join(x), prose.Join(y), since, prose.Join(x), r.A, prose.Join(y), r.B, text)
	}
	return check.New("LWG016", "", evidence,
		"%s and %s have one group UUID, and %s. It is not known whether both committed theirs: %s is at %s, %s at %s.",
		a.name(), b.name(), since, a.name(), a.reach(), b.name(), b.reach())
}

// eventEvidence quotes the cache at a seqno.
func (m *model) eventEvidence(seqno uint64) []analyze.Evidence {
	e, ok := m.Cache.at(seqno)
	if !ok {
		return m.whole(m.Layout.Cache, "")
	}
	return m.at(parse.Span{File: m.Cache.File, Offset: e.Offset(), Length: int64(e.Size), Field: "seqno " + strconv.FormatUint(seqno, 10)}, fmt.Sprintf("%s, digest %016x", kindOf(e), e.Digest))
}

func kindOf(e galera.Entry) string {
	if e.Type() == galera.WriteSetAction && e.TOI() {
		return "schema change"
	}
	return e.Type().String()
}
