package phrase

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/internal/step"
)

// An OutlineRow says in a few words what one step does, or several steps in a row that do the same on different nodes.
type OutlineRow struct {
	First, Last int // the numbers of the steps
	Nodes       []string
	What        string
	Brief       string // What, with the changes of files as one
	IsCheck     bool
	IsNoReturn  bool

	order analyze.StartOrder // rows that differ in it stay apart
	waits string             // likewise: what a start has to wait for
}

// Number returns the number of the step, the range of the steps, or a dash for a precondition.
func (r OutlineRow) Number() string {
	if r.First == 0 {
		return "-"
	}
	return strconv.Itoa(r.First) + prose.If(r.Last > r.First, "-%d", r.Last)
}

// Outline returns the steps without their commands and reasons. A check between two steps belongs to the one before it.
func Outline(steps []Step) (rows []OutlineRow) {
	var single []OutlineRow
	passed := 0 // the first step that has no row yet
	for i := range steps {
		s := &steps[i]
		if s.Commands[0].Work != nil && s.Commands[0].Work.Helps && len(s.Commands) == 1 { // only typed steps need it
			passed = cmp.Or(passed, s.Number)
			continue
		}
		isBetween := len(single) > 0 && single[len(single)-1].First > 0 && i < len(steps)-1 && !s.Commands[0].Preliminary
		if s.Check && isBetween && !steps[i-1].Check && slices.Equal(s.Nodes, steps[i-1].Nodes) {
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
	return lists.Map(rows, OutlineRow.withStartOrder)
}

func (r OutlineRow) isLike(next OutlineRow) bool {
	isSameWork := r.What == next.What && r.order == next.order && r.waits == next.waits
	return isSameWork && (r.First == 0) == (next.First == 0) && !next.IsNoReturn
}

// WithoutChecks drops the rows that only check. The next row takes their numbers, so that no step seems to be missing.
func WithoutChecks(rows []OutlineRow) (kept []OutlineRow) {
	first := 0
	for _, r := range rows {
		first = cmp.Or(first, r.First)
		if r.IsCheck {
			continue
		}
		if r.First == 0 { // a precondition takes no number
			kept = append(kept, r)
			continue
		}
		if first < r.First {
			r.First = first
			r.What = "check, then " + r.What
			r.Brief = "check, then " + r.Brief
		}
		kept = append(kept, r)
		first = 0
	}
	return kept
}

// FirstRows returns the first n rows, and one more that counts the steps of the others.
//
// Deprecated: a page shows all of an outline, or none of it.
func FirstRows(rows []OutlineRow, n int) []OutlineRow {
	if len(rows) <= n+1 {
		return rows
	}

	rest := OutlineRow{First: rows[n].First, Last: rows[len(rows)-1].Last}
	rest.What = "(" + prose.Count(rest.Last-rest.First+1, prose.Either(n > 0, "more step", "step")) + ")"
	rest.Brief = rest.What
	return append(slices.Clone(rows[:n]), rest)
}

func distinct(texts []string) []string {
	return lists.Distinct(texts, func(text string) string { return text })
}

func (s *Step) outline() OutlineRow {
	row := OutlineRow{First: s.Number, Last: s.Number, IsCheck: s.Check, IsNoReturn: slices.ContainsFunc(s.Commands, isNoReturn)}
	row.Nodes = lists.Map(s.Nodes, func(node string) string { return cmp.Or(node, "here") })
	switch first := &s.Commands[0]; {
	case s.Check && first.Preliminary:
		row.What = cmp.Or(first.Does, "check whether the server is up")
	case s.Check:
		row.What = cmp.Or(first.Does, "check the result")
	case first.Repairs:
		row.What = "write repaired copies, and bring them to the hosts"
	}
	if row.What != "" {
		row.Brief = row.What
		return row
	}

	var all []step.Heading
	var brief []string
	hasMainWork := len(lists.Where(s.Commands, onlyStages)) < len(s.Commands)
	changes := lists.Where(s.Commands, func(c analyze.Command) bool { return changesFiles(c) && !onlyStages(c) })
	for _, a := range s.Actions() {
		for i, text := range headingsOf(a.Commands) {
			c := a.Commands[i]
			heading := outlineHeading(c, text)
			if heading.Text == "" || hasMainWork && onlyStages(c) {
				continue
			}
			all = append(all, heading)
			if len(changes) > 1 && changesFiles(c) {
				heading.Text = changeSummary(changes)
			}
			brief = append(brief, heading.Text)
			if server(c) >= analyze.Starts {
				row.order = c.Order
				row.waits = Lead(c.Why)
			}
		}
	}
	row.What = joinHeadings(all)
	row.Brief = strings.Join(distinct(brief), "; ")
	return row
}

// Condensed returns steps that only stop and start servers in fewer lines. A stop loses its reason, a start keeps the first
// sentence of it, which has the order, and neighbours that then read the same share a heading.
func Condensed(steps []Step) (out []Step) {
	isSame := func(a, b analyze.Command) bool { return a.Run == b.Run && a.Does == b.Does && a.Why == b.Why }
	for _, s := range steps {
		s.Commands = slices.Clone(s.Commands)
		for i := range s.Commands {
			if c := &s.Commands[i]; c.Does != "" && server(*c) != analyze.Untouched {
				c.Why = prose.If(server(*c) != analyze.Stops, "%s", Lead(c.Why))
			}
		}
		if last := len(out) - 1; last >= 0 && !s.Commands[0].Remote && slices.EqualFunc(out[last].Commands, s.Commands, isSame) {
			out[last].Where += ", " + s.Where
			out[last].last = s.Number
			continue
		}
		out = append(out, s)
	}
	return out
}
