package tablediff

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/objectdef"
)

// An Object is the comparison of a view, a trigger, a routine or an event.
type Object struct {
	analyze.Section

	either *objectdef.Object
}

// compareObjects leaves out the kinds that the files of one side cannot show.
func (c *comparison) compareObjects() {
	pairs := map[string][2]*objectdef.Object{}
	c.unread = slices.Compact(slices.Sorted(slices.Values(slices.Concat(c.Sides[0].UnreadKinds(), c.Sides[1].UnreadKinds(), []string{"accounts"}))))
	for side, catalog := range c.Sides {
		for _, o := range catalog.Objects(c.Selection) {
			if !slices.Contains(c.unread, o.Class()+"s") {
				pair := pairs[o.String()]
				pair[side] = o
				pairs[o.String()] = pair
			}
		}
	}
	for _, title := range slices.Sorted(maps.Keys(pairs)) {
		o := &Object{either: cmp.Or(pairs[title][0], pairs[title][1])}
		o.Section = analyze.Section{Title: title, Noun: "definition"}
		o.History, o.Reason = c.relate(pairs[title])
		c.objects = append(c.objects, o)
	}
}

func (c *comparison) relate(pair [2]*objectdef.Object) (analyze.Relation, string) {
	for side, o := range pair {
		if o != nil && o.Err != nil {
			return analyze.Apart, fmt.Sprintf("on %s, %s", c.Sides[side].Node, o.Err)
		}
	}
	if missing := slices.Index(pair[:], nil); missing >= 0 {
		return analyze.Diverged, "only " + c.Sides[1-missing].Node + " has it"
	}
	if pair[0].Comparable() != pair[1].Comparable() {
		return analyze.Diverged, "the definitions differ"
	}
	return analyze.OneHistory, "the definitions are equal"
}

// qualifyObject accepts a difference if a replicated statement replaces or drops the object.
func (w *writeSets) qualifyObject(o *Object) {
	d := o.either
	seqno := max(w.objectStatements[ddl.NewName(d.Database, d.Name)], w.rowStatements[ddl.NewName(d.Database, "")])
	if d.Kind == objectdef.Trigger {
		seqno = max(seqno, w.removals[ddl.NewName(d.Database, d.Table)])
	}
	switch {
	case o.History != analyze.Diverged:
	case seqno > 0:
		o.History = analyze.OneHistory
		o.Reason = fmt.Sprintf("%s, after a replicated statement at %s", o.Reason, prose.Seqno(seqno))
	case w.unknown != "":
		o.History = analyze.Undecided
		o.Facts.Add("doubt", w.unknown, "Reason: %s.", w.unknown)
	default:
		o.Different = 1
	}
	o.Identical = o.History == analyze.OneHistory
}
