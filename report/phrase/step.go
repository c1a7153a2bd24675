package phrase

import (
	"cmp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
)

// A Step is what is done on some hosts before anything is done on others. Every
// page and script has the same steps with the same numbers.
type Step struct {
	Number   int
	Where    string   // the nodes, as a list, or another place
	Nodes    []string // "" for one that is no host of a node
	What     string   // one or more sentences without the last full stop
	Commands []analyze.Command
	Check    bool // one goes on only if the answer is what What says
	Together bool // its nodes do it at the same time
}

// Sequence puts the commands of a plan or an answer into steps.
func Sequence(list []analyze.Command) []Step {
	var out []Step
	for i, c := range list {
		if i == 0 || !joins(c, list[i-1]) {
			nodes := nodesOf(c)
			out = append(out, Step{Number: len(out) + 1, Where: place(c), Nodes: nodes, Check: c.Check, Together: !c.Later && len(nodes) > 1 && server(c) >= analyze.Starts})
		}
		s := &out[len(out)-1]
		s.Commands = append(s.Commands, c)
	}
	for i := range out {
		out[i].What = what(out[i].Commands)
	}
	return out
}

// joins reports whether a command belongs to the step of the one before it. On
// several hosts no server is started or stopped before all of them are ready.
func joins(c, last analyze.Command) bool {
	same := slices.Equal(nodesOf(c), nodesOf(last)) && c.Later == last.Later && c.Remote == last.Remote
	alone := len(nodesOf(c)) < 2
	quiet := server(c) == server(last) && (server(c) == analyze.Untouched || c.Why == last.Why)
	checked := c.Check || last.Check || last.Preliminary
	return same && !checked && (alone || quiet)
}

// nodesOf are the nodes that a command is for.
func nodesOf(c analyze.Command) []string {
	if c.Work == nil {
		return c.Nodes()
	}
	return lists.Map(c.Work.Sites, func(s analyze.Site) string { return s.Node })
}

func server(c analyze.Command) analyze.ServerWork {
	if c.Work == nil {
		return analyze.Untouched
	}
	return c.Work.Server
}

// place names where a command is to be run.
func place(c analyze.Command) string {
	switch {
	case c.Remote && c.Node != "":
		return c.Node + " (with kubectl)"
	case c.Node == "":
		return "this machine"
	}
	return c.Node
}

// what says what commands do, each with its reasons.
func what(list []analyze.Command) string {
	type task struct {
		does string
		whys []string
	}
	var tasks []task
	for _, c := range list {
		i := slices.IndexFunc(tasks, func(t task) bool { return t.does == c.Does })
		if i < 0 {
			i, tasks = len(tasks), append(tasks, task{does: c.Does})
		}
		why := strings.TrimSuffix(c.Why, ".")
		said := slices.ContainsFunc(tasks, func(t task) bool { return slices.Contains(t.whys, why) })
		if why != "" && !said {
			tasks[i].whys = append(tasks[i].whys, why)
		}
	}
	text, reasoned := "", false
	for _, t := range tasks {
		switch {
		case text == "":
			text = t.does // it follows the name of a host
		case t.does == "":
		case reasoned:
			text += ". Then " + t.does
		default:
			text += ", then " + t.does
		}
		for i, why := range t.whys {
			switch {
			case text == "":
				text = prose.Sentence(why)
			case i == 0 && len(tasks) > 1 && t.does != "" && !strings.Contains(why, ":"):
				text += ": " + why // which of the tasks it is about
			default:
				text += ". " + prose.Sentence(why)
			}
		}
		reasoned = len(t.whys) > 0
	}
	return cmp.Or(text, "run this")
}
