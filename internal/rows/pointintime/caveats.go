package pointintime

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// Caveats returns sentences about where the result may differ from the source, although every change is replayed.
func (p *Plan) Caveats() (sentences []string) {
	list := func(tables []*table) string {
		return prose.JoinFirst(lists.Map(tables, func(t *table) string { return t.name().String() }), prose.MostNamed)
	}

	assuming := lists.Where(p.tables, func(t *table) bool { return t.assumedCollation != "" })
	for _, collation := range lists.Distinct(assuming, func(t *table) string { return t.assumedCollation }) {
		sentences = append(sentences, fmt.Sprintf("No file states the default of the database that %s took. It is assumed to be%s, as in the dumped tables. "+
			"To state it, give dump --definition a file with its CREATE DATABASE.",
			list(lists.Where(assuming, func(t *table) bool { return t.assumedCollation == collation })), collation))
	}

	if lacking := lists.Where(p.tables, (*table).lacksHistory); len(lacking) > 0 {
		sentences = append(sentences, "The history of "+list(lacking)+" from before the dump is lost: the dump was made without --dump-history.")
	}

	for _, o := range p.schema.objects {
		if slices.Contains(p.Objects, &o.Object) && o.mayHaveOtherColumns() {
			sentences = append(sentences, "The view "+o.Name.String()+" selects * of a table that was altered later, and gets its present columns.")
		}
	}
	return sentences
}

// Losses returns sentences about the selected tables and objects that do not reach the point. It follows ReadLater.
func (p *Plan) Losses() (sentences []string) {
	written := lists.Where(p.Unreplayed(), func(t UnreplayedTable) bool { return t.IsWritten })
	if names := lists.Map(written, func(t UnreplayedTable) string { return t.Name.String() }); len(names) > 0 {
		sentences = append(sentences, "The logged changes of "+prose.JoinFirst(names, prose.MostNamed)+" are lost: only tables of InnoDB can be replayed.")
	}

	for _, o := range lists.Where(p.Objects, func(o *Object) bool { return o.Skipped != "" }) {
		sentences = append(sentences, fmt.Sprintf("The %s %s is left out: %s.", o.Kind, o.Name, o.Skipped))
	}
	return sentences
}

// UsesSystemZone reports whether the load needs to be told the time zone on another server than the source.
func (p *Plan) UsesSystemZone() bool { return p.inSystemZone() > 0 }
