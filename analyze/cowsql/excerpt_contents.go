package cowsql

import (
	"strings"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// describeListings says whether each listing has a snapshot and open segments, without the last period. Those decide what can be saved.
func describeListings(nodes []*listed) string {
	sentences := lists.Map(lists.GroupBy(nodes, (*listed).contents), func(same []*listed) string {
		names := lists.Map(same, func(l *listed) string { return l.Name })
		subject := prose.Verb(len(same), "The listing of ", "The listings of ") + prose.Join(prose.Shortened(names))
		return subject + prose.Verb(len(same), " has ", " each have ") + same[0].contents()
	})
	return strings.Join(sentences, ". ")
}

func (l *listed) contents() string {
	snapshots := prose.Either(len(l.Pairs) > 0, prose.Count(len(l.Pairs), "snapshot"), "no complete snapshot")
	open := prose.Either(len(l.Open) > 0, prose.Count(len(l.Open), "open segment"), "no open segment")

	// What a partial listing lacks may still be in the directory.
	isPartial := !l.whole || l.cut || !l.showsOpenSegments()
	return snapshots + " and " + open + prose.If(isPartial, ", but may be incomplete")
}
