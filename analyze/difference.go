package analyze

import (
	"fmt"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// A Difference is how two nodes of one family compare. Each part of it is a
// sentence for people, with its numbers beside it for scripts.
type Difference struct {
	A        Side      `json:"a"`
	B        Side      `json:"b"`
	Sections []Section `json:"sections"`
	Facts    Facts     `json:"facts"` // about the pair
}

// Identical reports whether nothing that counts differs.
func (d *Difference) Identical() bool {
	for i := range d.Sections {
		if !d.Sections[i].Identical {
			return false
		}
	}
	return len(d.Sections) > 0
}

// A Side is one of the two nodes.
type Side struct {
	Name  string `json:"name"`
	Path  string `json:"path"`
	Facts Facts  `json:"facts"`
}

// A Relation says whether two nodes have one history.
type Relation string

// The relations.
const (
	OneHistory Relation = "same"      // one side may hold more of it
	Forked     Relation = "forked"    // the histories part for good
	Diverged   Relation = "diverged"  // equal content follows what differs
	Undecided  Relation = "undecided" // neither one history nor a fork is proven
	Apart      Relation = "unknown"   // there is nothing that both hold
	Foreign    Relation = "none"      // other histories, whose numbers do not compare
)

// A Section compares one thing that both nodes number: a log, a write-set
// cache, the transactions of a table.
type Section struct {
	Title     prose.Text `json:"title"` // "" for the only one
	Noun      string     `json:"noun"`  // what is numbered: entry, seqno, TID
	History   Relation   `json:"history"`
	Reason    prose.Text `json:"reason"` // for History, without a full stop
	Identical bool       `json:"identical"`

	Common    *Interval `json:"common"` // numbers that both sides reach
	Equal     uint64    `json:"equal"`
	Different uint64    `json:"different"`
	Unknown   uint64    `json:"unknown"`          // that cannot be compared
	First     uint64    `json:"first_difference"` // 0 if there is none
	Last      uint64    `json:"-"`                // the last difference of Raft logs

	// RebuiltAt is the index at which a repair gave B the data of A in place of its entries, 0 if none did. RebuiltFrom names that data.
	RebuiltAt   uint64 `json:"-"`
	RebuiltFrom string `json:"-"`

	Differences []Pair `json:"differences"` // as many as asked for
	OnlyA       []Only `json:"only_a"`
	OnlyB       []Only `json:"only_b"`
	Facts       Facts  `json:"facts"`
}

// An Interval is a run of numbers, both ends included.
type Interval struct {
	First uint64 `json:"first"`
	Last  uint64 `json:"last"`
}

// An Only is a run that one side holds and the other does not.
type Only struct {
	Interval
	Why   string   `json:"why"`   // one word for scripts
	Text  string   `json:"text"`  // the whole sentence
	Holds []Count  `json:"holds"` // what is in it
	More  []string `json:"more"`  // sentences about what is in it
}

// A Count is how many things there are of one kind.
type Count struct {
	Noun string `json:"noun"` // singular; "byte" for a size
	N    uint64 `json:"n"`
	// IsOverhead means that the count alone proves no write of a client: view changes and their size.
	IsOverhead bool `json:"-"`
}

// Counts returns the counts that are not 0.
func Counts(all ...Count) []Count {
	return lists.Where(all, func(c Count) bool { return c.N > 0 })
}

// A Pair is one number under which the sides hold different content.
type Pair struct {
	At  uint64 `json:"at"`
	Why string `json:"why"` // one word for scripts, "" if nothing tells
	A   string `json:"a"`   // kind, size and place of what each side holds, never the content
	B   string `json:"b"`
}

// A Fact is a sentence for people, "" for none, with a value for scripts.
type Fact struct {
	Key   string `json:"key"`
	Value string `json:"value"`
	Text  string `json:"text"`
}

// Facts is a list of facts in the order in which they are told.
type Facts []Fact

// Add adds a fact whose text is made of format and args.
func (f *Facts) Add(key string, value any, format string, args ...any) {
	*f = append(*f, Fact{key, fmt.Sprint(value), fmt.Sprintf(format, args...)})
}

// Without returns the numbers of list that other does not have. Both are
// sorted, and the intervals of each do not touch.
func Without(list, other []Interval) (out []Interval) {
	for _, s := range list {
		ends := false
		for _, o := range other {
			if o.Last < s.First || o.First > s.Last {
				continue
			}
			if o.First > s.First {
				out = append(out, Interval{s.First, o.First - 1})
			}
			if ends = o.Last >= s.Last; ends {
				break
			}
			s.First = o.Last + 1
		}
		if !ends {
			out = append(out, s)
		}
	}
	return out
}

// A TermRange is a run of entries of one term.
type TermRange struct {
	Term  uint64 `json:"term"`
	First uint64 `json:"first"`
	Last  uint64 `json:"last"`
}

// JoinTerms adds the next range to a list, to the last one if that goes on.
func JoinTerms(list []TermRange, r TermRange) []TermRange {
	if n := len(list) - 1; n >= 0 && list[n].Term == r.Term && list[n].Last+1 == r.First {
		list[n].Last = r.Last
		return list
	}
	return append(list, r)
}
