package pointintime

import (
	"cmp"
	"math"
	"slices"
)

// Time is counted in groups of events, from 1. A table that is only staged to replay another one is dropped between two of them.
const forever = math.MaxInt

// A fault is the first group that cannot be replayed.
type fault struct {
	group int // 0 for the backup
	text  string
}

// A dependency says that the changes of a table cannot be replayed without another one.
type dependency struct {
	on     *table
	onRows bool // else its definition is enough
	*fault      // the first such change
	last   int
}

// A need says up to which group a table has to be staged.
type need struct {
	rows, definition int // rows is 0 if the definition is enough
	by               *table
	because          *fault
}

func (s *schema) depend(t, on *table, onRows bool, describe func() string) {
	if t == on {
		return
	}
	// Other tables only matter now if a selected one depends on them in this same group.
	s.isChanged = s.isChanged || t.isSelected && !on.isSelected
	for i, d := range t.dependencies {
		if d.on == on && d.onRows == onRows {
			t.dependencies[i].last = s.groups
			return
		}
	}
	t.dependencies = append(t.dependencies, dependency{on, onRows, s.faultHere(describe()), s.groups})
}

// needsOf returns some tables and all that they depend on, in the order of the backup and the logs.
func needsOf(wanted []*table) (needed []*table, needs map[*table]*need) {
	needs = map[*table]*need{}
	for _, t := range wanted {
		needs[t] = &need{rows: forever, definition: forever}
	}
	needed = slices.Clone(wanted)
	for queue := slices.Clone(wanted); len(queue) > 0; queue = queue[1:] {
		t := queue[0]
		for _, d := range t.dependencies {
			until := needs[t].definition
			if d.onRows {
				until = needs[t].rows
			}
			if d.group > until {
				continue
			}
			if needs[d.on] == nil {
				needs[d.on] = &need{by: t, because: d.fault}
				needed = append(needed, d.on)
			}
			if needs[d.on].extend(min(d.last, until), d.onRows) {
				queue = append(queue, d.on)
			}
		}
	}
	slices.SortFunc(needed, func(a, b *table) int { return cmp.Compare(a.number, b.number) })
	return needed, needs
}

func (n *need) extend(until int, withRows bool) (isLonger bool) {
	before := *n
	if n.definition = max(n.definition, until); withRows {
		n.rows = max(n.rows, until)
	}
	return *n != before
}

// whyNotReplayable returns the first reason why some tables cannot be reproduced, "" if there is none.
func whyNotReplayable(wanted []*table) string {
	var first *fault
	var culprit *table
	needed, needs := needsOf(wanted)
	for _, t := range needed {
		consider := func(f *fault, until int) {
			if f == nil || until == 0 || f.group > until {
				return
			}
			if first == nil || f.group < first.group || f.group == first.group && needs[t].by == nil {
				first, culprit = f, t
			}
		}
		consider(t.fault, needs[t].rows)
		consider(t.definitionFault, needs[t].definition)
	}
	if first == nil {
		return ""
	}

	text := first.text
	for t := culprit; needs[t].by != nil; t = needs[t].by {
		text = needs[t].because.text + ". " + t.name().String() + ": " + text
	}
	return text
}
