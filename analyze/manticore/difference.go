package manticore

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/manticore/ondisk"
	"github.com/lastwrite/lastwrite/analyze/manticore/state"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// A seat is the place of a host in one cluster.
type seat struct {
	g *state.Group
	m *state.Member
}

// A judged host is what Compare gets of a node: the host, and its seats in the
// clusters that Judge put it into.
type judged struct {
	*ondisk.Host
	in []seat
}

var (
	_ analyze.ClusterComparer  = (*judged)(nil)
	_ analyze.ConfiguredModel  = (*judged)(nil)
	_ analyze.DataWitness      = (*judged)(nil)
	_ analyze.LeftoverComparer = (*judged)(nil)
	_ analyze.TableCounter     = (*judged)(nil)
)

// Compare compares every replication cluster that both hosts are in: write sets
// by seqno, and the transactions of each table by TID.
func (System) Compare(_ context.Context, x, y *analyze.Node, _ int) (*analyze.Difference, error) {
	a, b := x.Model.(*judged), y.Model.(*judged)
	d := &analyze.Difference{A: side(a.Host, x), B: side(b.Host, y)}
	lone := func(s seat, other *judged) {
		out := analyze.Section{Title: title(s.g, s.m.UUID), Noun: "seqno", History: analyze.Foreign, Reason: "only " + s.m.NodeName() + " is in it"}
		if s.g.Name != "" && slices.ContainsFunc(other.in, func(o seat) bool { return o.g.Name == s.g.Name }) {
			out.Reason += "; " + other.Name + " is in another cluster with the same name, with different nodes and a different state UUID"
		}
		d.Sections = append(d.Sections, out)
	}
	for _, s := range a.in {
		i := slices.IndexFunc(b.in, func(o seat) bool { return o.g == s.g })
		if i < 0 {
			lone(s, b)
			continue
		}
		other := b.in[i].m
		d.Sections = append(d.Sections, section(s.g, s.m, other))
		if !s.g.Relate(s.m, other).Foreign {
			for _, name := range state.Union(s.m.Tables, other.Tables) {
				d.Sections = append(d.Sections, compareTable(s.g, s.m, other, name))
			}
		}
	}
	for _, s := range b.in {
		if !slices.ContainsFunc(a.in, func(o seat) bool { return o.g == s.g }) {
			lone(s, a)
		}
	}
	return d, nil
}

func side(h *ondisk.Host, n *analyze.Node) analyze.Side {
	s := analyze.Side{Name: n.Name, Path: n.Path}
	s.Facts.Add("server", h.Server, "%s", h.Server)
	return s
}

func title(g *state.Group, uuid string) string {
	return strings.TrimRight(fmt.Sprintf("Cluster %s %s", cmp.Or(g.Name, "without a name,"), uuid), " ,")
}

// section compares what two members say of their cluster.
func section(g *state.Group, a, b *state.Member) analyze.Section {
	s := analyze.Section{Title: title(g, a.UUID), Noun: "seqno"}
	r := g.Relate(a, b)
	ahead := "neither"
	s.History = analyze.OneHistory
	switch {
	case r.Foreign:
		s.History, s.Reason = analyze.Foreign, fmt.Sprintf("the state UUID of %s is %s", b.NodeName(), cmp.Or(b.UUID, "missing"))
		return s
	case r.Fork != nil && r.Fork.Table != "":
		s.History, s.Reason = analyze.Forked, fmt.Sprintf("they have different transactions from TID %s "+
			"of table %s on", prose.Number(r.Fork.At), r.Fork.Table)
	case r.Fork != nil:
		s.History, s.Reason = analyze.Forked, fmt.Sprintf("they received different write sets from %s on", prose.Seqno(r.Fork.At))
	case r.Diverged:
		s.History, s.Reason = analyze.Forked, "each has transactions that the other does not"
	case r.MayHaveForked:
		s.History, s.Reason = analyze.Undecided, g.WhyUndecided(a, b)
	case !r.OK && r.Truncate != "":
		s.History, s.Reason = analyze.Undecided, fmt.Sprintf("the TIDs are equal, but table %s was truncated on one of them, and it is unknown "+
			"which is newer", r.Truncate)
	case !r.OK && a.Revision() != b.Revision():
		s.History, s.Reason = analyze.Undecided, g.WhyUndecided(a, b)
	case !r.OK:
		s.History, s.Reason = analyze.Undecided, "a table has no usable TID, and at least one seqno is not exact"
	case r.Order > 0:
		ahead, s.Reason = "a", fmt.Sprintf("%s has all transactions of %s, and more", a.NodeName(), b.NodeName())
	case r.Order < 0:
		ahead, s.Reason = "b", fmt.Sprintf("%s has all transactions of %s, and more", b.NodeName(), a.NodeName())
	default:
		s.Reason = "both are at the same position"
	}
	if s.History != analyze.OneHistory {
		ahead = ""
	}
	s.Facts.Add("ahead", ahead, "")
	tellSeqno(g, a, &s.Facts, "seqno_a")
	tellSeqno(g, b, &s.Facts, "seqno_b")
	if x, y := a.Cache, b.Cache; x != nil && y != nil && x.UUID == y.UUID && min(x.LastOwn(), y.LastOwn()) > 0 {
		firstA, lastA := x.OwnRun()
		firstB, lastB := y.OwnRun()
		first, last := max(firstA, firstB), min(lastA, lastB)
		if first <= last {
			s.Common = &analyze.Interval{First: uint64(first), Last: uint64(last)}
			s.Equal, s.Different = x.Own.Compare(y.Own, first, last)
			s.Unknown = uint64(last-first) + 1 - s.Equal - s.Different
		}
		if at, ok := x.Own.FirstDifference(y.Own); ok {
			s.First = uint64(at)
		}
		s.OnlyA, s.OnlyB = received(a, lastB), received(b, lastA)
	}
	s.Identical = ahead == "neither" && s.First == 0 && len(s.OnlyA)+len(s.OnlyB) == 0
	return s
}

// received is what the write-set cache holds after a seqno.
func received(m *state.Member, after int64) []analyze.Only {
	if m.Cache.LastOwn() <= after {
		return nil
	}
	only := analyze.Interval{First: uint64(after + 1), Last: uint64(m.Cache.LastOwn())}
	return []analyze.Only{{Interval: only, Why: "received", Text: fmt.Sprintf("only %s received %s", m.NodeName(), prose.Range("seqno", only.First, only.Last))}}
}

// tellSeqno says what the files of a member tell about its seqno, the best
// source first.
func tellSeqno(g *state.Group, m *state.Member, facts *analyze.Facts, key string) {
	seqno, proven, _ := g.Seqno(m)
	var parts []string
	add := func(format string, args ...any) { parts = append(parts, fmt.Sprintf(format, args...)) }
	switch m.Member {
	case "no":
		add("left the cluster")
	case "unknown":
		add("may no longer be a member")
	}
	saved, applied := int64(-1), int64(-1)
	if m.State != nil {
		saved = m.State.Seqno
		applied = saved
	}
	if m.Memory != nil {
		applied = max(applied, m.Memory.Seqno)
	}
	switch {
	case saved >= 0 && (!proven || seqno == saved):
		add("%s in grastate.dat", prose.Seqno(saved))
	case proven:
		add("%s according to its tables", prose.Seqno(seqno))
	default:
		add("its tables do not prove a seqno")
	}
	switch {
	case m.State == nil:
		add("no grastate.dat")
	case saved < 0:
		add("grastate.dat has %s (%s)", prose.Number(saved), prose.Either(m.IsUp(), "running", "crashed"))
	case proven && seqno != saved:
		add("grastate.dat has %s", prose.Number(saved))
	}
	if m.Memory != nil {
		add("shared memory has %s", prose.Number(m.Memory.Seqno))
	}
	if c := m.Cache; c != nil && c.LastOwn() > 0 {
		add("received up to %s", prose.Number(c.LastOwn()))
	}
	if m.Why != "" && m.Member != "no" {
		add("does not count: %s", m.Why)
	}
	if proven && applied > seqno {
		add("its tables lack %s that it applied", prose.Count(applied-seqno, "write set"))
	}
	value := ""
	if proven {
		value = fmt.Sprint(seqno)
	}
	facts.Add(key, value, "%s: %s", m.NodeName(), strings.Join(parts, ", "))
}

// compareTable compares the transactions of one table. What comes before the
// binary logs is in the files of the table, and only counted.
func compareTable(g *state.Group, a, b *state.Member, name string) analyze.Section {
	s := analyze.Section{Title: "Table " + name, Noun: "TID", History: analyze.OneHistory}
	logs := state.CompareLogs(a.Host, b.Host, name)
	if s.Equal, s.Different = logs.Equal, logs.Different; logs.Last > 0 {
		s.Common = &analyze.Interval{First: logs.First, Last: logs.Last}
	}
	alike := tellTable(a, name, &s.Facts, "tid_a")
	alike = tellTable(b, name, &s.Facts, "tid_b") && alike
	x, y := a.Host.Tables[name], b.Host.Tables[name]
	if x == nil || y == nil || !counted(x) || !counted(y) {
		s.History, s.Reason = analyze.Undecided, "the TIDs are not comparable"
		return s
	}
	switch {
	case g.HasEarlierLife(a, b, name), g.HasEarlierLife(b, a, name):
		earlier := prose.Either(x.Whole > y.Whole, a.NodeName(), b.NodeName())
		s.Reason = fmt.Sprintf("it was replaced after %s had left, so its TIDs are not comparable", earlier)
		return s
	case logs.Rows && (a.HasSkipped(name, b) || b.HasSkipped(name, a)):
		short := prose.Either(a.HasSkipped(name, b), a.NodeName(), b.NodeName())
		s.Reason = fmt.Sprintf("%s has skipped transactions, and has the later ones under lower TIDs from %s on", short, prose.Number(logs.At))
	case logs.Rows:
		s.History, s.First = analyze.Forked, logs.At
		s.Reason = fmt.Sprintf("all transactions differ from TID %s to %s, the last one that both "+
			"binlogs have", prose.Number(logs.At), prose.Number(logs.Last))
	case tableHistory(g, a, b, name) != analyze.OneHistory:
		s.History = tableHistory(g, a, b, name)
		s.Reason = prose.Either(s.History == analyze.Forked, "both wrote", "both may have written") + " to it on their own, so its TIDs are not comparable"
		return s
	case x.Whole == y.Whole:
		s.Reason = fmt.Sprintf("TID %s on both", prose.Number(x.Whole))
	default:
		s.Reason = fmt.Sprintf("TID %s on %s, TID %s on %s", prose.Number(x.Whole), a.NodeName(), prose.Number(y.Whole), b.NodeName())
	}
	s.OnlyA, s.OnlyB = logged(a.Host, name, g.Alone(a, b, name), x.Whole), logged(b.Host, name, g.Alone(b, a, name), y.Whole)
	sameTIDs := x.Whole == y.Whole && x.Start == y.Start
	s.Identical = alike && !logs.Rows && s.Different == 0 && sameTIDs
	if doubt := uncountedDifference(g, a, b, name); doubt != "" && !logs.Rows {
		s.Identical, s.Reason = false, s.Reason+doubt
	}
	return s
}

// uncountedDifference returns a clause about what the TIDs of a table do not count, "" if they count all that differs.
func uncountedDifference(g *state.Group, a, b *state.Member, name string) string {
	x, y := a.IntactDocuments(name), b.IntactDocuments(name)
	areCounted, counts := x != nil && y != nil, ""
	if areCounted {
		counts = fmt.Sprintf("%s has %s, and %s has %s", a.NodeName(), prose.Count(*x, "document"), b.NodeName(), prose.Number(*y))
	}

	later := "one of them"
	if r := g.Relate(a, b); r.OK && r.Order != 0 && !r.MayHaveForked {
		later = prose.Either(r.Order > 0, a.NodeName(), b.NodeName())
	}

	switch {
	case areCounted && *x == 0 && *y == 0:
	case state.MayDifferByFiles(a, b, name):
		return ", but a bulk import, a TRUNCATE or an ALTER CLUSTER may have reached only " + later + prose.If(areCounted, ": %s", counts)
	case areCounted && *x != *y && a.Host.Held(name) == b.Host.Held(name):
		return ", but " + counts + prose.If(*x == 0 || *y == 0, "; a TRUNCATE raises no TID")
	}
	return ""
}

// tableHistory says whether a fork of the cluster affects a table whose binlogs do not show one.
func tableHistory(g *state.Group, a, b *state.Member, name string) analyze.Relation {
	r := g.Relate(a, b)
	mayBeForked := r.Fork != nil || r.MayHaveForked || r.Diverged && a.UUID != b.UUID
	if !mayBeForked || a.Member == "no" || b.Member == "no" {
		return analyze.OneHistory
	}
	x, knownA := g.Suffix(a, b)
	y, knownB := g.Suffix(b, a)
	switch {
	case knownA && a.LeftAlone(name, x), knownB && b.LeftAlone(name, y):
		return analyze.OneHistory
	case knownA && knownB && a.Wrote(name, x) && b.Wrote(name, y):
		return analyze.Forked
	}
	return analyze.Undecided
}

func counted(t *ondisk.Table) bool { return t.Meta != nil && t.Known }

// tellTable says what is special about the member's copy of a table, and reports
// whether nothing is.
func tellTable(m *state.Member, name string, facts *analyze.Facts, key string) bool {
	before := len(*facts)
	t := m.Host.Tables[name]
	switch {
	case t == nil:
		facts.Add(key, "", "%s does not have it", m.NodeName())
		return false
	case m.Member != "no" && !m.Replicates(name):
		facts.Add(key, "", "%s does not replicate it in this cluster", m.NodeName())
	case t.Refused != "":
		facts.Add(key, "", "%s does not load it: %s", m.NodeName(), t.Refused)
	case !counted(t):
		facts.Add(key, "", "%s has no usable TID for it", m.NodeName())
	}
	if counted(t) && t.Start < t.Whole {
		facts.Add(key, t.Start, "a start of %s drops %s", m.NodeName(), prose.Range("TID", max(t.Start, 0)+1, t.Whole))
	}
	for _, l := range m.Host.Logs {
		for _, x := range l.Behind {
			if !l.Missing && x.Name == name && x.Transactions > 0 && int64(x.Last) > t.Whole {
				facts.Add(key, x.Last, "%s also has %s after the damage, which "+
					"searchd never reads", m.NodeName(), prose.Range("TID", max(x.First, uint64(max(t.Whole, 0))+1), x.Last))
			}
		}
	}
	return len(*facts) == before
}

// logged looks in the logs for the transactions of a table from one TID to
// another, nil if these are none.
func logged(h *ondisk.Host, name string, first, last int64) []analyze.Only {
	if first = max(first, 1); first > last {
		return nil
	}
	s := analyze.Interval{First: uint64(first), Last: uint64(last)}
	n, found, size, exact := s.Last-s.First+1, uint64(0), uint64(0), true
	for _, l := range h.Logs {
		for i := range l.Tables {
			x := &l.Tables[i]
			from, to := max(x.First, s.First), min(x.Last, s.Last)
			switch {
			case l.Missing || x.Name != name || x.Transactions == 0 || from > to:
			case x.Digests.Step != 1: // of a long log some were kept
				exact = false
				found += to - from + 1
			default:
				for tid, d := range x.Digests.All {
					if from <= tid && tid <= to {
						found, size = found+1, size+uint64(d.Size)
					}
				}
			}
		}
	}
	where := "all in its log"
	switch {
	case found == 0:
		where = "not in its log, saved in the table"
	case !exact:
		where, size = "some in its log", 0
	case found < n:
		where = fmt.Sprintf("%d in its log, the others saved in the table", found)
	}
	return []analyze.Only{{
		Interval: s, Why: "behind", Text: fmt.Sprintf("only %s has %s (%s)", h.Name, prose.Range("TID", s.First, s.Last), where),
		Holds: analyze.Counts(analyze.Count{Noun: "transaction", N: n}, analyze.Count{Noun: "byte", N: size}),
	}}
}
