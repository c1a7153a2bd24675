package pipeline

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/clutter"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse"
)

// An UnreadFile is a file or directory that exists and could not be read completely.
type UnreadFile struct {
	Path   string // within the input, slash separated; "." if any of its files may be affected
	Cause  string
	Denied bool // root could read it
	// Stray is true for an entry that no server made, such as an archive member with an
	// invalid name. Outside a node's directory it hides no node.
	Stray bool
}

// A DiagnosingSource also reports why files could not be read.
type DiagnosingSource interface {
	analyze.Source
	UnreadFiles() []UnreadFile
}

// A TolerantSource can be told that a file is not needed, and then does not list it as unread.
type TolerantSource interface {
	DiagnosingSource
	DoWithout(name string)
}

// An unreadPlace is a node with unread files, or an unread path that may hide a node.
type unreadPlace struct {
	node    *analyze.Node // nil outside the nodes' directories
	name    string
	files   []UnreadFile
	bundled bool
}

// unreadPlaces attributes the unread files of all inputs to the nodes.
func (r *run) unreadPlaces() (places []unreadPlace) {
	for i, src := range r.sources {
		nodes := lists.Where(r.result.Read, func(n analyze.ReadNode) bool { return n.Node.Input == i })
		files := r.unreadFiles(i)
		for _, n := range nodes {
			if own := lists.Where(files, func(f UnreadFile) bool { return contains(n.Node, f) }); len(own) > 0 {
				places = append(places, unreadPlace{n.Node, n.Node.Name, own, isStored(src)})
			}
		}
		for _, f := range files {
			inNode := slices.ContainsFunc(nodes, func(n analyze.ReadNode) bool { return contains(n.Node, f) })
			if !inNode && !f.Stray {
				places = append(places, unreadPlace{nil, path.Join(src.Path(), f.Path), []UnreadFile{f}, isStored(src)})
			}
		}
	}
	return places
}

// unreadFiles returns the unread files of an input, each once. Older bundles and other sources list clutter too.
func (r *run) unreadFiles(source int) []UnreadFile {
	src := r.sources[source]
	files := lists.Map(src.Unread(), func(name string) UnreadFile { return UnreadFile{Path: name, Cause: "read error"} })
	if s, ok := src.(DiagnosingSource); ok {
		files = s.UnreadFiles()
	}
	if len(files) == 0 { // else these are their consequences
		files = r.failures[source]
	}
	files = lists.Where(files, func(f UnreadFile) bool { return !clutter.Is(f.Path) })
	slices.SortStableFunc(files, func(a, b UnreadFile) int { return cmp.Compare(a.Path, b.Path) })
	return slices.CompactFunc(files, func(a, b UnreadFile) bool { return a.Path == b.Path })
}

func contains(n *analyze.Node, f UnreadFile) bool {
	if f.Path == "." {
		return !f.Stray
	}
	return n.Dir == "." || f.Path == n.Dir || strings.HasPrefix(f.Path, n.Dir+"/")
}

// withoutUnread withdraws the conclusions about a cluster whose files could not all be
// read. A parser takes an unreadable file for a missing or empty one, so the node looks
// older or more damaged than it is, and an unreadable directory like a missing member.
func withoutUnread(c *analyze.Cluster, all []unreadPlace) {
	places := lists.Where(all, func(p unreadPlace) bool { return p.node == nil || slices.ContainsFunc(c.Nodes, p.is) })
	if len(places) == 0 {
		return
	}
	c.Findings = lists.Where(c.Findings, func(f analyze.Finding) bool {
		return f.Node != "" && !slices.ContainsFunc(places, func(p unreadPlace) bool { return p.node != nil && p.name == f.Node })
	})
	for _, p := range places {
		c.Findings = append(c.Findings, p.finding())
	}
	for _, n := range c.Nodes {
		if n.Lacks = ""; slices.ContainsFunc(places, func(p unreadPlace) bool { return p.is(n) }) {
			n.Start = analyze.Start{Outcome: analyze.Unknown, Server: n.Start.Server, Why: n.Start.Why}
			n.Position, n.Picture, n.Damage, n.Empty = analyze.Position{History: n.Position.History, Bound: analyze.None}, nil, nil, false
		}
	}
	for i := range c.Histories {
		c.Histories[i].Ranking = nil
	}
	c.Unread = summarize(places)
	c.Verdict, c.Plans, c.Never = analyze.Verdict{Reason: c.Unread.Summary}, nil, nil
}

// is compares names, because a Manticore host has a Node of its own in each cluster.
func (p unreadPlace) is(n *analyze.Node) bool { return p.node != nil && p.name == n.Name }

func (p unreadPlace) finding() analyze.Finding {
	var found analyze.Findings
	if p.node == nil {
		found.Add("LWX006", "", analyze.Quote("", parse.Span{File: p.name}, p.files[0].Cause),
			"%s could not be read (%s). It may contain the most advanced node.", p.name, p.files[0].Cause)
		return found.Found[0]
	}
	evidence := analyze.Gather(p.files[:min(len(p.files), analyze.MaxQuoted)], func(f UnreadFile) []analyze.Evidence {
		return analyze.Quote(p.name, parse.Span{File: cmp.Or(strings.TrimPrefix(strings.TrimPrefix(f.Path, p.node.Dir+"/"), "./"), ".")}, f.Cause)
	})
	found.Add("LWX006", p.name, evidence, "The position of %s is unknown, and it may be the most advanced node.", p.name)
	return found.Found[0]
}

func summarize(places []unreadPlace) *analyze.Unread {
	const mostNamed = 3
	u := &analyze.Unread{Denied: true}
	var parts, causes []string
	for _, p := range places {
		part := p.name
		if p.node != nil && p.files[0].Path != "." && p.files[0].Path != p.node.Dir {
			part = prose.Count(len(p.files), "file") + " of " + p.name
		}
		parts = append(parts, part)
		u.Bundled = u.Bundled || p.bundled
		for _, f := range p.files {
			u.Denied = u.Denied && f.Denied
			causes = append(causes, f.Cause)
		}
	}
	if len(parts) > mostNamed+1 {
		parts = append(parts[:mostNamed], fmt.Sprintf("%d more", len(parts)-mostNamed))
	}
	u.Summary = fmt.Sprintf("Cannot read %s (%s).", prose.Join(parts), causes[0])
	return u
}
