package phrase

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// Outcome returns what a start comes to, as the end of a sentence whose
// subject is the node or its server.
func Outcome(s *analyze.Start) string {
	if s.Outcome == analyze.Discards && s.Discards != nil {
		return "starts, but silently drops " + Range(s.Discards.Entries, s.Discards.From, s.Discards.To)
	}
	if s.Closed() {
		return "starts, but does not join the cluster"
	}
	return outcome(s.Outcome)
}

// ShortOutcome returns what a start comes to in the space of a table cell.
func ShortOutcome(s *analyze.Start) string {
	if s.Outcome == analyze.Discards && s.Discards != nil {
		return "drops " + prose.Count(s.Discards.Entries, "entry")
	}
	switch {
	case s.Closed():
		return "does not join"
	case s.Outcome == analyze.Discards:
		return "drops data"
	case s.Outcome == analyze.Clean:
		return "starts"
	case s.Outcome == analyze.Unknown:
		return "unknown"
	}
	return outcome(s.Outcome)
}

func outcome(o analyze.Outcome) string {
	return cmp.Or(map[analyze.Outcome]string{
		analyze.Clean: "starts with all its data", analyze.Discards: "starts, but silently drops entries", analyze.Refuses: "refuses to start",
		analyze.Crashes: "crashes", analyze.Hangs: "hangs",
	}[o], "may or may not start")
}

// Each puts a word in front of an outcome that several nodes have, so that it
// can be read after their names.
func Each(nodes []string, outcome string) string {
	if len(nodes) > 1 {
		return "each " + outcome
	}
	return outcome
}

// Range returns "36 entries (114 to 149)".
func Range(entries, from, to uint64) string {
	out := "entries"
	if entries > 0 {
		out = prose.Count(entries, "entry")
	}
	switch {
	case to == 0:
		return out
	case from == to:
		return fmt.Sprintf("%s (%s)", out, prose.Number(from))
	default:
		return fmt.Sprintf("%s (%s to %s)", out, prose.Number(from), prose.Number(to))
	}
}

// An Other is the forecast of another implementation, with the nodes that it
// holds for.
type Other struct {
	Nodes []string
	analyze.OtherStart
}

// Others returns what other implementations do where it differs.
func Others(nodes ...*analyze.Node) []Other {
	var out []Other
	for _, n := range nodes {
		for _, o := range n.Start.Others {
			i := slices.IndexFunc(out, func(other Other) bool { return other.OtherStart == o })
			if i < 0 {
				i, out = len(out), append(out, Other{OtherStart: o})
			}
			out[i].Nodes = append(out[i].Nodes, n.Name)
		}
	}
	return out
}

// Text returns what o comes to, after the names of its nodes.
func (o *Other) Text() string { return Each(o.Nodes, outcome(o.Outcome)+" under "+o.Server) }

// changeGroup is changes of one sort.
type changeGroup struct {
	op, kind string
	list     []analyze.Change
}

// Changes returns one line for every sort of thing that a start does to the
// directory. Files of one kind share a line.
func Changes(changes []analyze.Change) []string {
	var lines []string
	for _, g := range grouped(changes) {
		if len(g.list) == 1 {
			lines = append(lines, g.verb()+" "+changed(g.list[0]))
			continue
		}
		lines = append(lines, g.verb()+" "+prose.Count(len(g.list), g.kind)+": "+strings.Join(lists.Map(g.list, changed), ", "))
	}
	return lines
}

const closing = "truncate and rename" // what happens to an open segment that is closed

func grouped(changes []analyze.Change) []changeGroup {
	var groups []changeGroup
	for i, c := range changes {
		if c.Op == "rename" && i > 0 && changes[i-1].Op == "truncate" && changes[i-1].File == c.File {
			c.Op = closing
		}
		if c.Op == "truncate" && i+1 < len(changes) && changes[i+1].Op == "rename" && changes[i+1].File == c.File {
			continue
		}
		kind := kindOf(c.File)
		at := slices.IndexFunc(groups, func(g changeGroup) bool { return g.op == c.Op && g.kind == kind })
		if at < 0 {
			at, groups = len(groups), append(groups, changeGroup{c.Op, kind, nil})
		}
		groups[at].list = append(groups[at].list, c)
	}
	return groups
}

func (g changeGroup) verb() string {
	verbs := map[string]string{"remove": "removes", "rename": "renames", "truncate": "truncates", closing: "truncates and renames", "create": "creates"}
	return cmp.Or(verbs[g.op], g.op)
}

func changed(c analyze.Change) string {
	if c.To != "" {
		return c.File + " to " + c.To
	}
	return c.File
}

// kindOf names the kind of a file of a raft directory by its name.
func kindOf(file string) string {
	base := file[strings.LastIndexByte(file, '/')+1:]
	switch {
	case strings.HasPrefix(base, "open-"):
		return "open segment"
	case closedSegment.MatchString(base):
		return "closed segment"
	case strings.HasPrefix(base, "snapshot-"):
		return "snapshot file"
	case strings.HasPrefix(base, "tmp-"):
		return "temporary file"
	default:
		return "file"
	}
}

var closedSegment = regexp.MustCompile(`^\d{16}-\d{16}$`)
