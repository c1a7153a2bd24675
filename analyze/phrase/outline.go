package phrase

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// An OutlineRow says in a few words what one step does, or several steps in a row that do the same on different nodes.
type OutlineRow struct {
	First, Last int // the numbers of the steps
	Nodes       []string
	What        string
	Brief       string // What, with the changes of files as one
	Fix         string // the whole task, if the row only removes the cause of a failed start
	IsRepair    bool   // it writes repaired copies
	AsksServer  bool   // it only checks whether a server is up
	IsNoReturn  bool
	IsOrdered   bool // the order of Nodes matters

	sequence // rows that differ in it stay apart
}

// A sequence says how the nodes of a row depend on each other.
type sequence struct {
	order   analyze.StartOrder
	starts  bool
	inTurn  bool
	isLater bool
}

// Number returns the number of the step, the range of the steps, or a dash for a precondition.
func (r OutlineRow) Number() string {
	if r.First == 0 {
		return "-"
	}
	return strconv.Itoa(r.First) + prose.If(r.Last > r.First, "-%d", r.Last)
}

// Outline returns the steps without their commands and reasons. The check of a start belongs to that start.
func Outline(steps []Step) (rows []OutlineRow) {
	var single []OutlineRow
	passed := 0 // the first step that has no row yet
	for i := range steps {
		s := &steps[i]
		if len(lists.Where(s.Commands, onlyPreparesShell)) == len(s.Commands) { // only typed steps need it
			passed = cmp.Or(passed, s.Number)
			continue
		}
		isBetween := len(single) > 0 && single[len(single)-1].First > 0 && i < len(steps)-1
		if isBetween && s.checksStartOf(&steps[i-1]) {
			last := &single[len(single)-1]
			last.Last = s.Number
			last.What += ", and check"
			last.Brief += ", and check"
			continue
		}
		row := s.outline()
		if s.isContinued {
			row.What, row.Brief = "continued: "+row.What, "continued: "+row.Brief
		}
		if s.Number > 0 {
			row.First = cmp.Or(passed, s.Number)
			passed = 0
		}
		single = append(single, row)
	}
	for _, row := range single {
		last := len(rows) - 1
		if last < 0 || !rows[last].isLike(row) {
			rows = append(rows, row)
			continue
		}
		rows[last].Last = row.Last
		rows[last].Nodes = distinct(slices.Concat(rows[last].Nodes, row.Nodes))
	}

	for i, r := range rows {
		hasPartner := i > 0 && rows[i-1].sequence == r.sequence || i+1 < len(rows) && rows[i+1].sequence == r.sequence
		rows[i] = r.withOrder(hasPartner)
	}
	return rows
}

func onlyPreparesShell(c analyze.Command) bool {
	return c.Spec.Kind == step.Define || c.Work != nil && c.Work.Helps
}

// checksStartOf reports whether a step only asks the servers that the previous one has started. Any other check is a
// precondition of what follows, and keeps its own row.
func (s *Step) checksStartOf(previous *Step) bool {
	isOther := func(c analyze.Command) bool { return c.Spec.Kind != step.Check && c.Spec.Kind != step.Join }
	starts := slices.ContainsFunc(previous.Commands, func(c analyze.Command) bool { return c.LetsServerWrite() })
	return starts && !slices.ContainsFunc(s.Commands, isOther) && slices.Equal(s.Nodes, previous.Nodes)
}

func (r OutlineRow) isLike(next OutlineRow) bool {
	// Where no words state the order of several starts, their numbers do.
	if r.starts && r.order == analyze.InAnyOrder {
		return false
	}

	isSameWork := r.What == next.What && r.Fix == next.Fix && r.sequence == next.sequence
	return isSameWork && (r.First == 0) == (next.First == 0) && !next.IsNoReturn
}

// startOrder returns how the hosts of a start depend on each other. Joiners take turns, as in recover.sh.
func startOrder(c analyze.Command) analyze.StartOrder {
	if c.Order == analyze.InAnyOrder && c.Later && !c.Remote && len(c.Hosts()) > 1 {
		return analyze.OneAtATime
	}
	return c.Order
}

func distinct(texts []string) []string {
	return lists.Distinct(texts, func(text string) string { return text })
}

func (s *Step) outline() OutlineRow {
	row := OutlineRow{First: s.Number, Last: s.Number, IsNoReturn: slices.ContainsFunc(s.Commands, isNoReturn)}
	row.Nodes = lists.Map(s.Nodes, func(node string) string { return cmp.Or(node, "here") })
	if s.Commands[0].Repairs {
		row.What = "write repaired copies, and bring them to the hosts"
		row.Brief, row.IsRepair = row.What, true
		return row
	}
	if first := &s.Commands[0]; len(s.Commands) == 1 && first.Preliminary && !first.Check {
		row.Fix = first.Task()
	}
	row.AsksServer = len(s.Commands) == 1 && s.Commands[0].AsksServer

	for _, c := range s.Commands {
		row.inTurn = row.inTurn || c.Spec.Traits.Has(step.InTurn)
		if server(c) >= analyze.Starts || c.Order != analyze.InAnyOrder { // a start that no script can run has no Work
			row.starts, row.order, row.isLater = true, startOrder(c), c.Later
		}
	}

	var parts []outlinePart
	hasMainWork := len(lists.Where(s.Commands, onlyStages)) < len(s.Commands)
	for _, a := range s.Actions() {
		for i, text := range headingsOf(a.Commands) {
			c := a.Commands[i]
			if onlyPreparesShell(c) {
				continue
			}
			if heading := outlineHeading(c, text); heading.Text != "" && !(hasMainWork && onlyStages(c)) {
				parts = append(parts, outlinePart{c, heading})
			}
		}
	}
	row.What = joinHeadings(lists.Map(parts, func(p outlinePart) step.Heading { return p.heading }))
	row.Brief = joinBriefly(parts)
	return row
}
