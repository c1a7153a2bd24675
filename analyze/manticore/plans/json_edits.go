package plans

import (
	"cmp"
	"encoding/json"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/manticore"
)

// setMember returns the edit that gives a member of a cluster's entry a value. at is empty if the entry has no such member.
func setMember(c *manticore.Cluster, name string, at parse.Span, value any) edit {
	text, _ := json.Marshal(value) // strings always have a text
	if at.Length > 0 {
		return edit{at.Offset, at.Length, string(text)}
	}
	return edit{c.Span.Offset + 1, 0, `"` + name + `":` + string(text) + ","}
}

// tablesOf returns the tables that the host replicates in a cluster, with those that it has dropped.
func (d *directory) tablesOf(c *manticore.Cluster) []string {
	for _, g := range d.groups {
		if m := g.MemberOn(d.host); m != nil && m.Entry == c {
			return slices.Concat(c.Tables, m.Tables[len(m.Stored):])
		}
	}
	return c.Tables
}

// editedParts returns the content of a node's file after some edits.
func editedParts(node, file string, edits []edit) (parts []analyze.Part) {
	slices.SortStableFunc(edits, func(a, b edit) int { return cmp.Compare(a.at, b.at) })
	var at int64
	for _, e := range edits {
		parts = append(parts, analyze.Part{Node: node, File: file, Offset: at, Length: e.at - at}, analyze.Part{Data: []byte(e.insert)})
		at = e.at + e.length
	}
	return append(parts, analyze.Part{Node: node, File: file, Offset: at, Length: -1})
}
