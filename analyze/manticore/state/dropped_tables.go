package state

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze/manticore/ondisk"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// droppedTables returns the tables that a stopped host has taken out of its cluster because it could not load them. A normal stop saves
// that in manticore.json, and leaves the revision as it is (measured with 29.2.2). The files of such a table have had no write since,
// so they still count for the host's position.
func droppedTables(p *ondisk.Part, peers []*ondisk.Part) (dropped []string) {
	h := p.Host
	if p.Revision().IsZero() || h.Node.Observed.Running {
		return nil
	}
	isDropped := func(name string) bool {
		t := h.Tables[name]
		return t != nil && (t.Refused != "" || h.Refusal(name) != "") && !slices.Contains(p.Entry.Tables, name)
	}
	for _, o := range peers {
		if o.Revision() == p.Revision() {
			dropped = Union(dropped, lists.Where(o.Entry.Tables, isDropped))
		}
	}
	return dropped
}
