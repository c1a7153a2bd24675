package report

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// environmentCaveats returns what the steps of an answer assume about the hosts, and whether they were ever run on such hosts.
func environmentCaveats(a *analyze.Answer) []analyze.Caveat {
	notes := analyze.Notes(slices.Concat(a.Now, a.Then))
	return lists.Map(notes, func(note string) analyze.Caveat { return analyze.Caveat{Kind: analyze.CaveatEnvironment, Text: note} })
}
