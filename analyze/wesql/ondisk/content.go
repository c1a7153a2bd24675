package ondisk

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/interrupt"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/wesql"
)

// Describe reads the log files again and says what is in the runs that only m
// holds, and in one side of each pair. Of a bundle there are no files.
func (m *Model) Describe(ctx context.Context, only []analyze.Only, pairs []analyze.Pair, side func(*analyze.Pair) *string, limit int) error {
	if m.Stored != nil {
		for i := range only {
			only[i].More = []string{"their content is not in the bundle"}
		}
		for i := range pairs {
			*side(&pairs[i]) = "not in the bundle"
		}
		return nil
	}
	wanted := lists.Map(only, func(o analyze.Only) analyze.Interval { return o.Interval })
	for _, p := range pairs {
		wanted = append(wanted, analyze.Interval{First: p.At, Last: p.At})
	}
	runs := make([]content, len(only))
	err := m.Entries(ctx, wanted, func(e *wesql.Entry, file string, at int64) {
		for i := range pairs {
			if pairs[i].At == e.Index {
				*side(&pairs[i]) = describeEntry(e, file, at)
			}
		}
		for i := range only {
			if only[i].First <= e.Index && e.Index <= only[i].Last {
				runs[i].add(e, limit)
			}
		}
	})
	for i := range runs {
		only[i].Holds, only[i].More = runs[i].counts(), runs[i].more()
	}
	return err
}

// Entries reads the files with entries in one of the wanted intervals, and calls
// f for each whole entry that a start reads.
func (m *Model) Entries(ctx context.Context, wanted []analyze.Interval, f func(e *wesql.Entry, file string, at int64)) error {
	read := func(name string, offset int64, l *ledger) error { // offset of the file in the log
		if !slices.ContainsFunc(l.Runs, func(r Run) bool {
			return slices.ContainsFunc(wanted, func(w analyze.Interval) bool { return w.First <= r.Last() && r.First <= w.Last })
		}) {
			return nil
		}
		in, err := m.FS.Open(name)
		if err != nil {
			return err
		}
		defer in.Close()
		_, err = wesql.ReadLog(interrupt.Reader(ctx, in), nil, name, m.Sizes[name], wesql.Options{Offset: offset, Visit: func(e *wesql.Entry) {
			if e.Complete && !e.Behind {
				f(e, name, e.Offset-offset)
			}
		}})
		return err
	}
	if m.Layout == LayoutStore {
		for _, x := range m.Store.Slices {
			if x.Joined && x.read.Ledger != nil {
				if err := read(x.Path, max(x.From, 0), x.read.Ledger); err != nil {
					return err
				}
			}
		}
		return nil
	}
	for _, l := range m.Chain {
		inLog := l.Listed && !l.Missing || l.Bridge
		if inLog && l.Log != nil && l.Log.HasFirst && l.Ledger != nil {
			if err := read(l.Path, 0, l.Ledger); err != nil {
				return err
			}
		}
	}
	return nil
}

// A kind says in a few words what an entry is.
type kind string

const (
	membershipChange kind = "membership change"
	largeEvent       kind = "large event"
	largeEnd         kind = "end of a large transaction"
)

func kindOf(e *wesql.Entry) kind {
	switch {
	case e.Change != nil, e.Flag&wesql.FlagConfig != 0:
		return membershipChange
	case e.Flag&wesql.FlagBlobEnd != 0:
		return largeEvent
	case e.Flag&wesql.FlagBlob != 0:
		return "filler of a large event"
	case e.Flag&wesql.FlagLargeEnd != 0:
		return largeEnd
	case e.Flag&wesql.FlagLarge != 0:
		return "part of a large transaction"
	case e.HasXID:
		return "transaction"
	case e.XA:
		return "prepared XA transaction"
	case e.Empty:
		return "no-op of a new leader"
	case e.DDL:
		return "statement"
	}
	return "other"
}

// describeEntry says everything but the content.
func describeEntry(e *wesql.Entry, file string, at int64) string {
	out := fmt.Sprintf("term %d, %s", e.Term, kindOf(e))
	out += prose.If(e.Change != nil, " (%s)", e.Change)
	out += fmt.Sprintf(", %s", prose.Size(e.End-e.Offset))
	out += prose.If(e.Time != 0, ", %s", written(e.Time))
	out += fmt.Sprintf(", %s at byte %d", file, at)
	out += prose.If(e.Bad != 0, ", bad checksum")
	return out
}

func written(seconds uint32) string {
	return time.Unix(int64(seconds), 0).UTC().Format("2006-01-02 15:04:05 UTC")
}

// A content is what a run of entries holds.
type content struct {
	transactions, statements, members, noOps, parts, other, unfinished, bytes uint64

	terms    []uint64
	from, to uint32 // seconds since 1970, 0 if no entry tells
	changes  []string
}

func (c *content) add(e *wesql.Entry, limit int) {
	what := kindOf(e)
	switch {
	case what == membershipChange:
		c.members++
	case !e.EndsTransaction() || what == largeEvent:
		c.parts++
	case e.HasXID, e.XA, what == largeEnd:
		c.transactions++
	case e.Empty:
		c.noOps++
	case e.DDL:
		c.statements++
	default:
		c.other++
	}
	if c.unfinished++; e.EndsTransaction() {
		c.unfinished = 0
	}
	c.bytes += uint64(e.End - e.Offset)
	if !slices.Contains(c.terms, e.Term) {
		c.terms = append(c.terms, e.Term)
	}
	if e.Time != 0 {
		if c.from == 0 || e.Time < c.from {
			c.from = e.Time
		}
		c.to = max(c.to, e.Time)
	}
	if e.Change != nil && (limit == 0 || len(c.changes) < limit) {
		c.changes = append(c.changes, fmt.Sprintf("entry %s: %s", prose.Number(e.Index), e.Change))
	}
}

func (c *content) counts() []analyze.Count {
	return analyze.Counts(analyze.Count{Noun: "transaction", N: c.transactions}, analyze.Count{Noun: "schema change", N: c.statements},
		analyze.Count{Noun: "membership change", N: c.members}, analyze.Count{Noun: "no-op", N: c.noOps},
		analyze.Count{Noun: "transaction part", N: c.parts}, analyze.Count{Noun: "other entry", N: c.other}, analyze.Count{Noun: "byte", N: c.bytes})
}

func (c *content) more() (out []string) {
	if len(c.terms) > 0 {
		text := fmt.Sprintf("%s %d", prose.Verb(len(c.terms), "term", "terms"), c.terms[0])
		if last := c.terms[len(c.terms)-1]; last != c.terms[0] {
			text += fmt.Sprintf(" to %d", last)
		}
		if c.from != 0 {
			text += ", written " + written(c.from)
			text += prose.If(c.to != c.from, " to %s", written(c.to))
		}
		out = append(out, text)
	}
	if c.unfinished > 0 {
		out = append(out, "the last transaction is incomplete: "+prose.Count(c.unfinished, "entry"))
	}
	return append(out, c.changes...)
}
