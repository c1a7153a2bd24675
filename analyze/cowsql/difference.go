package cowsql

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// shownPages is how many page numbers of an entry are told.
const shownPages = 12

// Compare compares the logs of two nodes entry by entry. The databases are not
// looked at.
func (System) Compare(ctx context.Context, x, y *analyze.Node, limit int) (*analyze.Difference, error) {
	a, b := x.Model.(*state.Model), y.Model.(*state.Model)
	s := analyze.Section{Title: "Logs", Noun: "entry"}
	d := &analyze.Difference{A: side(a), B: side(b)}
	rebuilt := findRebuild(a, b)
	if rebuilt != nil {
		s.RebuiltAt, s.RebuiltFrom = rebuilt.index, rebuilt.source
	}
	rebuilt = cmp.Or(rebuilt, findRebuild(b, a))

	// Each copy of a single server is judged by itself.
	areRelated := x.Judged == y.Judged || state.Related(state.NewCard(x), state.NewCard(y))
	if !areRelated && rebuilt == nil && !isEarlierStateOf(a, b) && !isEarlierStateOf(b, a) {
		s.History, s.Reason = analyze.Foreign, fmt.Sprintf("%s and %s belong to different clusters", x.Name, y.Name)
		d.Sections = append(d.Sections, s)
		return d, nil
	}
	both := state.Relation{From: max(a.Log.First, b.Log.First), To: min(a.Log.Last, b.Log.Last)}
	if both.From > 0 && both.Overlap() {
		s.Common = &analyze.Interval{First: both.From, Last: both.To}
		both.Compare(a.Log, b.Log)
	}
	diffs := both.Diffs
	s.Equal = both.Equal
	fork := uint64(0) // first index after which nothing is equal
	if n := len(diffs); n > 0 {
		s.First, s.Last = diffs[0].First, diffs[n-1].Last
		if (s.Equal > 0 || rebuilt != nil) && diffs[n-1].Last == both.To {
			fork = diffs[n-1].First
		}
	}
	for _, r := range diffs {
		s.Different += r.Last - r.First + 1
	}
	switch {
	case s.Equal == 0 && rebuilt != nil:
		s.History, s.Reason = analyze.OneHistory, fmt.Sprintf("%s was rebuilt from %s", rebuilt.node, rebuilt.source)
		if s.Different > 0 {
			s.History = analyze.Forked
		}
	case s.Equal == 0 && s.Different > 0:
		s.History, s.Reason = analyze.Foreign, fmt.Sprintf("none of the %s in both logs is identical, although their configurations belong to the "+
			"same cluster; if a file is missing before the open segments, all their entries have wrong indexes: "+
			"see lastwrite analyze", prose.Count(s.Different, "entry"))
		d.Sections = append(d.Sections, s)
		return d, nil
	case s.Equal == 0:
		s.History, s.Reason = analyze.Apart, "the logs share no index"
	case fork > 0:
		s.History, s.Reason = analyze.Forked, fmt.Sprintf("entry %s is the last one in common", prose.Number(fork-1))
	case s.Different > 0:
		s.History, s.Reason = analyze.Diverged, "identical entries follow, so term and index do not reveal the difference"
	default:
		s.History, s.Reason = analyze.OneHistory, "all entries that are in both logs are identical"
	}
	for _, r := range diffs {
		if r.First == fork {
			r.Last = fork // nothing after it is the same
		}
		for index := r.First; index <= r.Last && (limit == 0 || len(s.Differences) < limit); index++ {
			p := analyze.Pair{At: index}
			_, errA := entries(a, ctx, index, index, func(s string) { p.A = s })
			_, errB := entries(b, ctx, index, index, func(s string) { p.B = s })
			if err := cmp.Or(errA, errB); err != nil {
				return nil, err
			}
			s.Differences = append(s.Differences, p)
		}
	}
	var err error
	if s.OnlyA, err = only(a, ctx, b, fork); err != nil {
		return nil, err
	}
	if s.OnlyB, err = only(b, ctx, a, fork); err != nil {
		return nil, err
	}
	counts := func(o analyze.Only) bool { return o.Why != "compacted" }
	s.Identical = s.History == analyze.OneHistory && s.Equal > 0 && !slices.ContainsFunc(s.OnlyA, counts) && !slices.ContainsFunc(s.OnlyB, counts)
	d.Sections = append(d.Sections, s)
	return d, nil
}

func side(m *state.Model) analyze.Side {
	s := analyze.Side{Name: m.Node.Name, Path: m.Node.Path}
	if m.Log.Last == 0 {
		s.Facts.Add("log", "", "no log entries")
	} else {
		s.Facts.Add("log", fmt.Sprintf("%d-%d", m.Log.First, m.Log.Last), "log from %s to %s, last term %d", prose.Number(m.Log.First), prose.Number(m.Log.Last), m.Node.Position.Term)
	}
	return s
}

// end is the highest index that the node speaks of: a snapshot stands for all
// entries up to its own.
func end(m *state.Model) uint64 {
	end := m.Log.Last
	for _, s := range m.Pairs {
		end = max(end, s.Index)
	}
	return end
}

// only describes the entries that m has and other has not. From fork on, if
// that is not 0, all entries are a side's own.
func only(m *state.Model, ctx context.Context, other *state.Model, fork uint64) (out []analyze.Only, err error) {
	type part struct {
		why, text   string
		first, last uint64
	}
	var parts []part
	last := end(other)
	first := cmp.Or(other.Log.First, last+1)
	for _, s := range analyze.Without(spans(m.Log), spans(other.Log)) {
		if fork > 0 {
			s.Last = min(s.Last, fork-1)
		}
		parts = append(parts,
			part{"compacted", "the log of %s starts after that", s.First, min(s.Last, first-1)},
			part{"missing", "missing or unreadable in the log of %s", max(s.First, first), min(s.Last, last)},
			part{"behind", "the log of %s ends before that", max(s.First, last+1), s.Last})
	}
	if fork > 0 {
		parts = append(parts, part{"forked", "%s has different entries from there on", fork, m.Log.Last})
	}
	for _, p := range parts {
		if p.first > p.last {
			continue
		}
		o := analyze.Only{Interval: analyze.Interval{First: p.first, Last: p.last}, Why: p.why}
		o.Text = fmt.Sprintf("only %s has %s ("+p.text+")", m.Node.Name, prose.Range("entry", p.first, p.last), other.Node.Name)
		if p.why != "compacted" {
			c, err := entries(m, ctx, p.first, p.last, func(string) {})
			if err != nil {
				return nil, err
			}
			o.Holds, o.More = c.counts(), c.databases()
		}
		out = append(out, o)
	}
	return out, nil
}

// spans returns the runs of indexes at which the log has entries.
func spans(h *ondisk.History) (out []analyze.Interval) {
	for _, s := range h.Stretches {
		if n := len(out); n > 0 && out[n-1].Last+1 == s.First {
			out[n-1].Last = s.Last()
		} else {
			out = append(out, analyze.Interval{First: s.First, Last: s.Last()})
		}
	}
	return out
}

// A content is what a run of entries holds.
type content struct {
	transactions                            map[string]uint64 // by database
	barriers, configurations, other, unread uint64
}

// entries reads the entries from first to last again, counts them, and tells
// each in one line.
func entries(m *state.Model, ctx context.Context, first, last uint64, tell func(text string)) (*content, error) {
	c := &content{transactions: map[string]uint64{}}
	v := state.View{M: m}
	artificial := v.Artificial()
	return c, v.Walk(first, last, func(e state.EntryView) error {
		if err := ctx.Err(); err != nil {
			return err
		}
		text := fmt.Sprintf("term %d, %s, %s", e.Term, e.Type, prose.Size(e.Size))
		switch {
		case e.Type == cowsql.Barrier:
			c.barriers++
		case e.Type == cowsql.Change:
			c.configurations++
		case m.Kept:
			c.unread++
		default:
			body, damage, err := v.Command(e)
			if err != nil {
				return err
			}
			text += c.command(body, damage != nil)
		}
		if slices.Contains(artificial, e.Index) {
			text += ", written by a recovery"
		}
		tell(text)
		return nil
	})
}

// command counts a command and describes it.
func (c *content) command(b cowsql.CommandBody, damaged bool) string {
	switch {
	case damaged:
		c.other++
		return ", unreadable"
	case b.Type != cowsql.CommandFrames:
		c.other++
		return strings.TrimRight(fmt.Sprintf(", %s %s", b.Type, b.Database), " ")
	case b.Commit:
		c.transactions[b.Database]++
	default:
		c.other++
	}
	pages := make([]string, 0, shownPages+1)
	for i, n := range b.Pages {
		if i == shownPages {
			pages = append(pages, fmt.Sprintf("%d more", len(b.Pages)-i))
			break
		}
		pages = append(pages, fmt.Sprint(n))
	}
	return fmt.Sprintf(", database %s, %s %s", b.Database, prose.Verb(len(b.Pages), "page", "pages"), prose.Join(pages))
}

func (c *content) counts() []analyze.Count {
	all := uint64(0)
	for _, n := range c.transactions {
		all += n
	}
	return analyze.Counts(analyze.Count{Noun: "transaction", N: all}, analyze.Count{Noun: "unread command", N: c.unread},
		analyze.Count{Noun: "other command", N: c.other}, analyze.Count{Noun: "configuration", N: c.configurations}, analyze.Count{Noun: "barrier", N: c.barriers})
}

// databases says how many transactions changed each of several databases.
func (c *content) databases() (out []string) {
	if len(c.transactions) < 2 {
		return nil
	}
	for _, name := range slices.Sorted(maps.Keys(c.transactions)) {
		out = append(out, fmt.Sprintf("%s on database %s", prose.Count(c.transactions[name], "transaction"), name))
	}
	return out
}
